package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.support.Texts;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What an operator should know about an order's jobs and messages before entering a message for it. */
final class EntryWarnings {
    private static final int MAX_NAMED = 5;

    private EntryWarnings() {}

    /** Adds the warnings to the preview of an entry for this order. */
    static EditPreview addTo(EditPreview preview, Timeline order) {
        return preview.withWarning(ofMessages(preview, order)).withWarning(ofJobs(order));
    }

    /** Names the unfinished messages of the order's other waits, which a cancellation may pass; null if there are none. */
    private static @Nullable String ofMessages(EditPreview preview, Timeline order) {
        Set<String> answered = preview.events().stream()
                .flatMap(event -> event.receivers().stream())
                .map(Subscription::id)
                .collect(Collectors.toSet());
        List<WaitingInstance> others = order.waiting().stream()
                .filter(wait -> !answered.contains(wait.subscription()))
                .toList();
        List<String> messages = order.entries().stream()
                .flatMap(entry -> entry instanceof Timeline.Received message ? Stream.of(message) : Stream.empty())
                .filter(message -> !message.state().successors().isEmpty() && message.resendOf() == null)
                .filter(message -> others.stream().anyMatch(wait -> mayAnswer(message, wait)))
                .map(message -> "the " + Explanation.word(message.state()) + " message "
                        + Texts.printable(String.valueOf(message.event())) + " (row " + message.row() + ")")
                .toList();
        return messages.isEmpty()
                ? null
                : "The instance still waits for " + listed(messages) + ". Have it delivered first:"
                        + " if your entry cancels that wait, the message may never be delivered.";
    }

    private static boolean mayAnswer(Timeline.Received message, WaitingInstance wait) {
        String event = message.messageName() == null ? message.event() : message.messageName();
        return event != null
                && wait.events().contains(event)
                && (wait.byLookup() || Objects.equals(message.correlationKey(), wait.correlationKey()));
    }

    /** Names the unfinished jobs, because Flowable deletes them with a cancelled activity; null if there are none. */
    private static @Nullable String ofJobs(Timeline order) {
        List<String> jobs = Stream.of(
                        order.failedJobs().stream().map(job -> job("failed job", job.activityName(), job.activity())),
                        order.unsent().stream().map(send -> job("pending send", null, send.activity())),
                        order.pendingJobs().stream()
                                .filter(job -> !job.timer())
                                .map(job -> job("pending job", job.activityName(), job.activity())))
                .flatMap(some -> some)
                .distinct()
                .toList();
        return jobs.isEmpty()
                ? null
                : "The instance has " + listed(jobs)
                        + ". If this message cancels the activity, its job is deleted, and the step never runs.";
    }

    private static String listed(List<String> items) {
        return items.stream().limit(MAX_NAMED).collect(Collectors.joining(", and "))
                + (items.size() > MAX_NAMED ? ", and more" : "");
    }

    private static String job(String kind, @Nullable String name, @Nullable String activity) {
        String place = name != null ? name : Objects.requireNonNullElse(activity, "an unknown activity");
        return "a " + kind + " at " + Texts.printable(place);
    }
}
