package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.modelcheck.deployments.ModelCheckException;
import java.util.stream.Collectors;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Makes Spring Boot report the errors of a failed model check instead of a stack trace. */
final class ModelCheckFailureAnalyzer extends AbstractFailureAnalyzer<ModelCheckException> {

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, ModelCheckException cause) {
        String errors = cause.errors().stream().map(error -> "\n\n    " + error).collect(Collectors.joining());
        String entries = cause.errors().stream()
                .map(ModelFinding::ignoreEntry)
                .distinct()
                .map(entry -> "\n    " + entry)
                .collect(Collectors.joining());
        return new FailureAnalysis(
                cause.summary() + errors,
                "Fix each error. If one is intended, add its entry to flowable.pubsub.model-check.ignore:\n" + entries
                        + "\n\n" + cause.note(),
                cause);
    }
}
