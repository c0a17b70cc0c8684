package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.Texts;

/**
 * Identifies a deployed definition.
 *
 * @param tenantId empty for none
 */
@Internal
public record Origin(String file, String tenantId, String key) {

    /** Describes a problem at one of this definition's elements. Each text is a full sentence. */
    Problem problem(ModelFinding.Code code, String element, String problem, String consequence, String fix) {
        return new Problem(
                new ModelFinding(
                        code,
                        Texts.printable(file),
                        Texts.printable(tenantId),
                        Texts.printable(key),
                        Texts.printable(element),
                        Texts.printable(problem),
                        consequence,
                        Texts.printable(fix)),
                null);
    }
}
