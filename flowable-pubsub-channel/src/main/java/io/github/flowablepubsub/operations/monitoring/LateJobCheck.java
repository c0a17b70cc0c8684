package io.github.flowablepubsub.operations.monitoring;

import com.google.common.collect.Comparators;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.operations.InstanceStatus.JobBacklog;
import io.github.flowablepubsub.operations.LateJobs;
import io.github.flowablepubsub.operations.PendingJob;
import io.github.flowablepubsub.operations.instances.PendingJobQuery;
import io.github.flowablepubsub.operations.instances.PendingJobQuery.Found;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.support.Texts;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the pending jobs from one periodic check to the next, and logs each job once when it becomes late. */
final class LateJobCheck implements Check<JobBacklog> {
    private static final Logger log = LoggerFactory.getLogger(LateJobCheck.class);

    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private final Supplier<Set<String>> silentOwners;

    /**
     * Since when each job of the last run has been due, by its correlation id. The job's row can't tell: Flowable resets
     * the creation time whenever it moves a job to another table. Flowable 6.8.0 and 7.0.0 also do so whenever they
     * unlock a job, so the job of a locked instance would never become late.
     */
    private volatile Map<String, Instant> knownSince = Map.of();

    LateJobCheck(InboxTransactions transactions, ChannelRegistry channels, Supplier<Set<String>> silentOwners) {
        this.transactions = transactions;
        this.channels = channels;
        this.silentOwners = silentOwners;
    }

    /** Returns a query that knows how long the jobs of the last run have been due. */
    PendingJobQuery query(InboxSession session) {
        return new PendingJobQuery(session, channels, knownSince, silentOwners.get());
    }

    @Override
    public Findings<JobBacklog> run(Set<String> reported) {
        List<Found> pending = transactions.call(session -> query(session).find(null, LateJobs.MAX_COUNTED));
        knownSince = pending.stream()
                .collect(Collectors.toMap(
                        each -> each.row().correlationId(), each -> each.job().since(), Comparators::min));
        List<Found> late = pending.stream().filter(each -> each.job().late()).toList();
        report(late.stream()
                .filter(each -> !reported.contains(each.row().correlationId()))
                .map(Found::job)
                .toList());
        return new Findings<>(
                pending.isEmpty()
                        ? JobBacklog.NONE
                        : new JobBacklog(pending.get(0).job(), pending.get(0).age(), late.size()),
                late.stream().map(each -> each.row().correlationId()).collect(Collectors.toSet()));
    }

    private static void report(List<PendingJob> fresh) {
        fresh.stream()
                .limit(MAX_NAMED)
                .forEach(job -> log.warn(
                        "Job late: instance {}{} has had a due job since {}. {}. Search for the instance in the console",
                        job.instance(),
                        job.activity() == null ? "" : " at activity " + Texts.printable(job.activity()),
                        job.since(),
                        lockText(job)));
        if (fresh.size() > MAX_NAMED) {
            log.warn("{} more jobs have become late; the console's overview counts them", fresh.size() - MAX_NAMED);
        }
    }

    private static String lockText(PendingJob job) {
        return switch (job.lock()) {
            case JOB -> "The job is locked until " + job.lockedUntil() + ", and may be running";
            case INSTANCE -> "The instance is locked until " + job.lockedUntil();
            case SILENT_NODE -> "A silent node has locked the job or its instance until " + job.lockedUntil();
            case NONE -> "No executor has taken the job";
        };
    }
}
