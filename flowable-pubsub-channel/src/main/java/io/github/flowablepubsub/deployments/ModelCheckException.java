package io.github.flowablepubsub.deployments;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.support.Setting;
import java.util.List;
import java.util.stream.Collectors;
import org.flowable.common.engine.api.FlowableException;

/** Stops the start because the model check has found errors, and its mode is {@code fail}. */
@Internal
public final class ModelCheckException extends FlowableException {

    private static final long serialVersionUID = 1L;

    /** The first line of the report. */
    public static final String SUMMARY =
            "The deployed models do not fit together, and " + Setting.MODEL_CHECK_MODE + " is fail:";

    /** The last line of the report. */
    public static final String NOTE =
            "A file that was renamed or deleted stays deployed until you undeploy it. See docs/model-check.md";

    private final transient List<ModelFinding> errors;

    ModelCheckException(List<ModelFinding> errors) {
        super(errors.stream()
                .map(ModelCheck::describe)
                .collect(Collectors.joining("\n - ", SUMMARY + "\n - ", "\n" + NOTE)));
        this.errors = errors;
    }

    public List<ModelFinding> errors() {
        return errors;
    }
}
