package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.support.Texts;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What an operator should know about an order's jobs before entering a message for it. */
final class EntryWarnings {
    private static final int MAX_NAMED = 5;

    private EntryWarnings() {}

    /** Names the unfinished jobs, because Flowable deletes them with a cancelled activity; null if there are none. */
    static @Nullable String ofJobs(Timeline order) {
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
                : "The instance has " + jobs.stream().limit(MAX_NAMED).collect(Collectors.joining(", and "))
                        + (jobs.size() > MAX_NAMED ? ", and more" : "")
                        + ". If this message cancels the activity, its job is deleted, and the step never runs.";
    }

    private static String job(String kind, @Nullable String name, @Nullable String activity) {
        String place = name != null ? name : Objects.requireNonNullElse(activity, "an unknown activity");
        return "a " + kind + " at " + Texts.printable(place);
    }
}
