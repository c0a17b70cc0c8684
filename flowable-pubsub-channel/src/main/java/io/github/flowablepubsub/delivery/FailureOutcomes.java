package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.correlation.LookupMistakeException;
import io.github.flowablepubsub.correlation.Outcome;
import io.github.flowablepubsub.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.delivery.DeliveryAttempt.Phase;
import io.github.flowablepubsub.inbox.FailureKind;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.pipeline.SchemaUnavailableException;
import io.github.flowablepubsub.store.DatabaseAdvice;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.HookFailedException;
import io.github.flowablepubsub.support.Causes;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Blames the failure of a delivery attempt on the infrastructure, the process or the message. Has no side effects. */
final class FailureOutcomes {

    private static final int MAX_MESSAGES = 10;

    private FailureOutcomes() {}

    /**
     * Returns the outcome of a failed attempt.
     *
     * @param activity where the process failed; null if unknown
     */
    static Undelivered of(Throwable failure, FailureKind kind, Phase phase, @Nullable String activity) {
        if (failure instanceof SchemaUnavailableException) {
            return Outcome.undelivered(Reason.INFRASTRUCTURE_FAILED, failure.getMessage() + Reason.MESSAGES + "none");
        } else if (failure instanceof LookupMistakeException) {
            return Outcome.undelivered(Reason.PROCESS_FAILED, failure.getMessage() + Reason.MESSAGES + "none");
        }
        String error = describe(failure, activity);
        Optional<String> hook = HookFailedException.hookOf(failure);
        boolean inOwnCode = phase != Phase.DELIVERING && hook.isEmpty();
        if (DatabaseFailures.isTransient(kind) || (inOwnCode && DatabaseFailures.isDatabasesFault(failure))) {
            return Outcome.undelivered(Reason.INFRASTRUCTURE_FAILED, error);
        }
        if (inOwnCode && Causes.include(failure, LinkageError.class)) {
            return Outcome.undelivered(
                    Reason.INFRASTRUCTURE_FAILED,
                    "The application's libraries do not fit together; check their versions: " + error);
        }
        if (inOwnCode && !(failure instanceof RunningDeliveries.DeliveryTimeoutException)) {
            return Outcome.undelivered(
                    Reason.UNREADABLE, "The search for receivers failed, and would fail again: " + error);
        }
        String text = hook.map(name -> "The " + name + " failed: ").orElse("") + error;
        return kind == FailureKind.PERMANENT
                ? Outcome.failedPermanently(text)
                : Outcome.undelivered(Reason.PROCESS_FAILED, text);
    }

    /**
     * Builds the error text: first the advice, the exception names and the activity, which never quote the body, then
     * {@link Reason#MESSAGES} and the exception messages, which may.
     */
    private static String describe(Throwable failure, @Nullable String activity) {
        String messages = Causes.chain(failure).stream()
                .limit(MAX_MESSAGES)
                .map(Throwable::getMessage)
                .filter(Objects::nonNull)
                .distinct()
                .collect(Collectors.joining("; "));
        return DatabaseAdvice.of(failure).map(advice -> advice + ": ").orElse("")
                + Causes.names(failure)
                + (activity == null ? "" : " at activity " + activity)
                + Reason.MESSAGES
                + messages;
    }
}
