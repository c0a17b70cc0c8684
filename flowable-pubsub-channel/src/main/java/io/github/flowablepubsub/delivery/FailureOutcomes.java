package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.channel.UnknownBeanException;
import io.github.flowablepubsub.channel.pipeline.SchemaUnavailableException;
import io.github.flowablepubsub.delivery.DeliveryAttempt.Phase;
import io.github.flowablepubsub.delivery.correlation.Outcome;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.guard.CaughtFailureException;
import io.github.flowablepubsub.guard.LookupMistakeException;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.FailureKind;
import io.github.flowablepubsub.inbox.FailureText;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.DatabaseAdvice;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.HookFailedException;
import io.github.flowablepubsub.support.Causes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Blames the failure of a delivery attempt on the infrastructure, the process or the message. Has no side effects. */
final class FailureOutcomes {

    private static final int MAX_MESSAGES = 10;

    private FailureOutcomes() {}

    /**
     * Returns the outcome of a failed attempt.
     *
     * @param activity where the process failed; null if unknown
     * @param lookup the expression of the channel's look-up, if that failed
     */
    static Undelivered of(
            Throwable failure, FailureKind kind, Phase phase, @Nullable String activity, @Nullable String lookup) {
        if (failure instanceof SchemaUnavailableException) {
            return Outcome.undelivered(Reason.INFRASTRUCTURE_FAILED, messageOnly(failure));
        } else if (failure instanceof LookupMistakeException) {
            return Outcome.undelivered(Reason.PROCESS_FAILED, messageOnly(failure));
        }
        Optional<String> hook = HookFailedException.hookOf(failure);
        boolean inOwnCode = phase != Phase.DELIVERING && hook.isEmpty();
        Optional<String> blamed =
                lookup == null ? hook.map(name -> "The " + name) : Optional.of(FailureText.lookup(lookup));
        String blame = blamed.map(name -> name + " failed: ").orElse("");
        if (inOwnCode && (DatabaseFailures.isTransient(kind) || DatabaseFailures.isDatabasesFault(failure))) {
            return Outcome.undelivered(Reason.INFRASTRUCTURE_FAILED, describe("", failure, activity));
        } else if (DatabaseFailures.isTransient(kind)) {
            return Outcome.undelivered(Reason.INFRASTRUCTURE_FAILED, traced(blame, failure, activity));
        }
        if (inOwnCode && Causes.include(failure, LinkageError.class)) {
            return Outcome.undelivered(
                    Reason.INFRASTRUCTURE_FAILED,
                    traced(
                            "The application's libraries do not fit together; check their versions: ",
                            failure,
                            activity));
        }
        if (inOwnCode && !(failure instanceof RunningDeliveries.DeliveryTimeoutException)) {
            return Outcome.undelivered(
                    Reason.UNREADABLE,
                    traced("The search for receivers failed, and would fail again: ", failure, activity));
        }
        ErrorText text = traced(blame, failure, activity);
        return kind == FailureKind.PERMANENT
                ? Outcome.failedPermanently(text)
                : Outcome.undelivered(Reason.PROCESS_FAILED, text);
    }

    /** Returns the error text of a failure whose message the plugin has written, and which needs no details. */
    private static ErrorText messageOnly(Throwable failure) {
        return ErrorText.withoutDetails(String.valueOf(failure.getMessage()));
    }

    /** Returns the error text with the failure's frames, unless a wrong option explains the failure. */
    private static ErrorText traced(String blame, Throwable failure, @Nullable String activity) {
        return Causes.chain(failure).stream()
                .filter(UnknownBeanException.class::isInstance)
                .findFirst()
                .map(unknown -> describe(blame + unknown.getMessage() + ": ", failure, activity))
                .orElseGet(() ->
                        describe(blame, failure, activity).withFramesOf(failure).withMessages(messages(failure)));
    }

    /**
     * Builds the error text. The summary has the advice, the exception names and the activity, which never quote the
     * body. The details have the exception messages, which may.
     */
    private static ErrorText describe(String blame, Throwable failure, @Nullable String activity) {
        String summary = blame
                + CaughtFailureException.sentenceOf(failure)
                        .map(caught -> caught + ": ")
                        .orElse("")
                + DatabaseAdvice.of(failure).map(advice -> advice + ": ").orElse("")
                + FailureText.chain(failure, activity);
        return new ErrorText(summary, "").withMessages(messages(failure));
    }

    private static List<String> messages(Throwable failure) {
        return Causes.chain(failure).stream()
                .limit(MAX_MESSAGES)
                .map(Throwable::getMessage)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }
}
