package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.modelcheck.ModelFinding.Severity;
import io.github.flowablepubsub.support.Texts;
import java.util.List;

/**
 * Identifies a deployed definition.
 *
 * @param tenantId empty for none
 */
@Internal
public record Origin(String file, String tenantId, String key) {

    /**
     * Creates an error about an element of this definition. {@code problem}, {@code consequence} and {@code fix} must
     * be full sentences.
     */
    Problem problem(ModelFinding.Code code, String element, String problem, String consequence, String fix) {
        return problem(Severity.ERROR, code, element, problem, consequence, fix);
    }

    /**
     * Creates a problem about an element of this definition. For the severity {@code HINT}, word the texts as a guess,
     * such as "may be", unless the effect is certain.
     */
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
                null,
                false);
    }

    /** Creates the error that an event has no definition. {@code mistyped} names where its key is written. */
    Problem undefinedEvent(
            ModelFinding.Code code,
            String element,
            String event,
            String consequence,
            List<String> known,
            String mistyped) {
        String fix = Wording.didYouMean(event, known) + "Correct " + mistyped + ", or deploy the event's .event file.";
        return problem(code, element, "Event " + event + " has no definition.", consequence, fix);
    }

    /** Returns whether the finding is about this definition. */
    public boolean has(ModelFinding finding) {
        return finding.file().equals(Texts.printable(file))
                && finding.tenantId().equals(Texts.printable(tenantId))
                && finding.definitionKey().equals(Texts.printable(key));
    }
}
