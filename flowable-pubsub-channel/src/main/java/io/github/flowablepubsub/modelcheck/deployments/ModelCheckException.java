package io.github.flowablepubsub.modelcheck.deployments;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.support.Setting;
import java.util.List;
import java.util.stream.Collectors;
import org.flowable.common.engine.api.FlowableException;

/** Thrown to fail the application's start-up or a deployment when the model check finds errors. */
@Internal
public final class ModelCheckException extends FlowableException {

    private static final long serialVersionUID = 1L;

    private static final String WAY_BACK = "To go back, restart a node of the previous release, which deploys its files"
            + " again. A channel, process or case that this release has added or renamed stays deployed even then. If"
            + " it stops that start, set " + Setting.MODEL_CHECK_MODE + " to warn until you have fixed or retired it."
            + " See docs/model-check.md#a-refused-release";

    private final String summary;
    private final transient List<ModelFinding> errors;
    private final String note;

    private ModelCheckException(String summary, List<ModelFinding> errors, String note) {
        super(errors.stream()
                .map(ModelCheck::describe)
                .collect(Collectors.joining("\n - ", summary + "\n - ", "\n" + note)));
        this.summary = summary;
        this.errors = errors;
        this.note = note;
        setLogged(false); // the caller reports the exception; Flowable would log a stack trace
    }

    static ModelCheckException refusedStart(List<ModelFinding> errors) {
        return new ModelCheckException(
                "The deployed models do not fit together, and " + Setting.MODEL_CHECK_MODE + " is fail:",
                errors,
                "These files stay deployed, and running nodes use them. " + WAY_BACK);
    }

    static ModelCheckException refusedDeployment(List<ModelFinding> errors) {
        return new ModelCheckException(
                "A deployment is refused, because the models would not fit together and " + Setting.MODEL_CHECK_MODE
                        + " is fail:",
                errors,
                "This deployment is rolled back, so running nodes do not get its models. Files that were deployed"
                        + " before it stay deployed, such as this release's channels and events. If you have changed"
                        + " those, see docs/model-check.md#a-refused-release for the way back: it begins with a"
                        + " restart of the previous release.");
    }

    static ModelCheckException newErrors(List<ModelFinding> errors, boolean atStart) {
        String next = atStart
                ? "Files that were deployed before it stay deployed, such as this release's channels and events. To go"
                        + " back, restart a node of the previous release, which deploys its files again."
                : "If it needs a new version of an event or channel, deploy that first.";
        return new ModelCheckException(
                "A deployment is refused, because it brings new errors of the model check:",
                errors,
                "This deployment is rolled back. " + next + " See docs/model-check.md#a-refused-release");
    }

    /** Returns the first line of the exception message. */
    public String summary() {
        return summary;
    }

    public List<ModelFinding> errors() {
        return errors;
    }

    /** Returns the last line of the exception message, which says what stays deployed. */
    public String note() {
        return note;
    }
}
