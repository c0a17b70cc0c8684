package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.model.Receiver;

/**
 * Two elements of one process or case whose event subscriptions match the same message.
 *
 * @param first the element at which the finding is reported
 * @param second the competing element; equal to {@code first} if several tokens wait at one element
 * @param certain whether the model proves that both event subscriptions exist at the same time, with the same
 *     correlation values
 */
record CompetingWaits(Receiver first, Receiver second, boolean certain) {}
