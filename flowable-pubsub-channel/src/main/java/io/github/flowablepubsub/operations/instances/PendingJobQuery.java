package io.github.flowablepubsub.operations.instances;

import com.google.common.base.Strings;
import com.google.common.collect.Comparators;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.PendingJob;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.ProgressMapper;
import io.github.flowablepubsub.store.ProgressMapper.JobPlace;
import io.github.flowablepubsub.store.ProgressMapper.PendingJobRow;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the jobs that are due, and have neither finished nor failed, within a transaction. */
@Internal
public final class PendingJobQuery {

    private final InboxSession session;
    private final ChannelRegistry channels;
    private final Map<String, Instant> knownSince;
    private final Set<String> silentOwners;
    private final Definitions definitions = new Definitions();
    private final Instant now = WaitQuery.now();

    public record Found(PendingJob job, Duration age, PendingJobRow row, String definition) {}

    /**
     * Creates a query.
     *
     * @param knownSince since when each job of the last periodic check has been due, by its correlation id
     * @param silentOwners the lock owners whose heartbeat has stopped
     */
    public PendingJobQuery(
            InboxSession session, ChannelRegistry channels, Map<String, Instant> knownSince, Set<String> silentOwners) {
        this.session = session;
        this.channels = channels;
        this.knownSince = knownSince;
        this.silentOwners = silentOwners;
    }

    /** Returns the pending jobs of these instances, or with null those of all instances, oldest first. */
    public List<Found> find(@Nullable Collection<String> instances, int limit) {
        if (instances != null && instances.isEmpty()) {
            return List.of();
        }
        ProgressMapper mapper = session.progress();
        Map<String, JobPlace> places = PubSubProcesses.monitored(
                session, channels, mapper.pendingJobPlaces(instances, now, Definitions.hasCases()));
        if (places.isEmpty()) {
            return List.of();
        }
        return mapper.pendingJobsAt(places.keySet(), instances, now, Definitions.hasCases(), limit).stream()
                .map(row -> describe(row, Objects.requireNonNull(places.get(row.place()))))
                .sorted(Comparator.comparing(Found::age).reversed())
                .toList();
    }

    private Found describe(PendingJobRow row, JobPlace place) {
        Instant since = dueSince(row);
        Duration age = Comparators.max(Duration.between(since, now), Duration.ZERO);
        PendingJob.Lock lock = lock(row);
        PendingJob job = new PendingJob(
                row.id(),
                row.instance(),
                place.activity(),
                definitions.activityName(place),
                Strings.nullToEmpty(place.handler()).endsWith("trigger-timer"),
                since,
                lock == PendingJob.Lock.SILENT_NODE || age.compareTo(PendingJob.LATE_AFTER) > 0,
                lock,
                switch (lock) {
                    case JOB -> row.jobLock();
                    case INSTANCE -> row.instanceLock();
                    case SILENT_NODE -> isSilent(row.jobOwner(), row.jobLock()) ? row.jobLock() : row.instanceLock();
                    case NONE -> null;
                });
        return new Found(job, age, row, place.definition());
    }

    /**
     * Returns the later of the creation time and the due date. A timer's date may precede its creation: a model can
     * name a past date, and Flowable creates the timer anew when it activates a suspended instance.
     */
    private Instant dueSince(PendingJobRow row) {
        Instant created = Comparators.min(row.created(), knownSince.getOrDefault(row.correlationId(), row.created()));
        Instant due = row.due();
        // Only a timer that was made executable ahead of its date has a due date in the future.
        return due == null || due.isAfter(now) ? created : Comparators.max(created, due);
    }

    /** The job's own lock takes precedence, because a running exclusive job holds both locks. */
    private PendingJob.Lock lock(PendingJobRow row) {
        if (isSilent(row.jobOwner(), row.jobLock()) || isSilent(row.instanceOwner(), row.instanceLock())) {
            return PendingJob.Lock.SILENT_NODE;
        }
        if (isHeld(row.jobLock())) {
            return PendingJob.Lock.JOB;
        }
        return isHeld(row.instanceLock()) ? PendingJob.Lock.INSTANCE : PendingJob.Lock.NONE;
    }

    private boolean isSilent(@Nullable String owner, @Nullable Instant lockedUntil) {
        return owner != null && silentOwners.contains(owner) && isHeld(lockedUntil);
    }

    private boolean isHeld(@Nullable Instant lockedUntil) {
        return lockedUntil != null && lockedUntil.isAfter(now);
    }
}
