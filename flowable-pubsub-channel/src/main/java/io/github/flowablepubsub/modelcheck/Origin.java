package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.modelcheck.ModelFinding.Severity;
import io.github.flowablepubsub.support.Texts;

/**
 * Identifies a deployed definition.
 *
 * @param tenantId empty for none
 */
@Internal
public record Origin(String file, String tenantId, String key) {

    /** Describes an error at one of this definition's elements. Each text is a full sentence. */
    Problem problem(ModelFinding.Code code, String element, String problem, String consequence, String fix) {
        return problem(Severity.ERROR, code, element, problem, consequence, fix);
    }

    /** Describes a problem at one of this definition's elements. The texts of a hint must read as a guess. */
    Problem problem(
            Severity severity, ModelFinding.Code code, String element, String problem, String consequence, String fix) {
        return new Problem(
                new ModelFinding(
                        code,
                        Texts.printable(file),
                        Texts.printable(tenantId),
                        Texts.printable(key),
                        Texts.printable(element),
                        Texts.printable(problem),
                        Texts.printable(consequence),
                        Texts.printable(fix),
                        severity),
                null);
    }
}
