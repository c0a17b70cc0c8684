package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.modelcheck.ModelFinding.Severity;

/**
 * A setting of a model's element that Flowable ignores.
 *
 * @param eventType the event that the element is meant to receive or send
 */
record IgnoredSetting(
        String element, String eventType, Severity severity, String problem, String consequence, String fix) {}
