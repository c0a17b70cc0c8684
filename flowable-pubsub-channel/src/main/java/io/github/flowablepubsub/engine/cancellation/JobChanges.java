package io.github.flowablepubsub.engine.cancellation;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** The jobs that one engine command has cancelled, and those that it has created afterwards. */
final class JobChanges {

    /**
     * What a job is to do.
     *
     * @param event the event that it sends; null for an asynchronous step
     */
    record Work(String instance, String activity, @Nullable String event) {}

    /** By job id, because Flowable can report one cancellation several times. */
    private final Map<String, Work> cancelled = new LinkedHashMap<>();

    private final List<Work> created = new ArrayList<>();
    private boolean migrated;

    void cancelled(String jobId, Work work) {
        cancelled.putIfAbsent(jobId, work);
    }

    void created(Work work) {
        created.add(work);
    }

    void migrated() {
        migrated = true;
    }

    /**
     * Returns the cancelled work that no migration has replaced. A new job replaces only one cancelled job, because a
     * migration can merge tokens. Without a migration, a new job is further work, such as the notice of a cancellation.
     */
    List<Work> dropped() {
        List<Work> dropped = new ArrayList<>(cancelled.values());
        if (migrated) {
            List<Work> unmatched = removeReplaced(dropped, created, (old, now) -> old.activity.equals(now.activity));
            // The migration may have mapped the activity to another id.
            removeReplaced(dropped, unmatched, (old, now) -> Objects.equals(old.event, now.event));
        }
        return dropped;
    }

    /** Removes one matching element of {@code dropped} for each candidate, and returns the candidates without a match. */
    private static List<Work> removeReplaced(List<Work> dropped, List<Work> candidates, BiPredicate<Work, Work> match) {
        List<Work> unmatched = new ArrayList<>();
        for (Work now : candidates) {
            dropped.stream()
                    .filter(old -> old.instance.equals(now.instance) && match.test(old, now))
                    .findFirst()
                    .ifPresentOrElse(dropped::remove, () -> unmatched.add(now));
        }
        return unmatched;
    }
}
