package io.github.flowablepubsub.delivery;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.delivery.InboxDelivery.Next;
import io.github.flowablepubsub.delivery.correlation.Outcome;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.RowChange;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the outcome of a rolled-back delivery to the inbox row in a new transaction, even if the channel was paused
 * meanwhile. During a database outage the write fails too, so no failure is counted against the message. Thread safe.
 */
final class FailureRecorder {

    private static final Logger log = LoggerFactory.getLogger(InboxDelivery.class);

    /**
     * How long to wait for the node that marked a row {@code IN_WORK} to record the failed delivery. After this time,
     * that node is presumed dead.
     */
    private static final Duration CRASH_GRACE_PERIOD = Duration.ofSeconds(1);

    /**
     * How often to try locking the lane. Another node may hold the lock briefly, only to see that the row is marked
     * {@code IN_WORK}.
     */
    private static final int LOCK_TRIES = 5;

    /**
     * The error for a row that is marked {@code IN_WORK} but not locked. It is worded as a guess, because a rollback
     * releases the lock just as a crash does.
     */
    // Stored format: the node whose attempt has failed reads this back from LAST_ERROR_. Never reword.
    private static final String PRESUMED_CRASH =
            "A delivery attempt ended without a result. Its node may have died, stalled or lost the database";

    private static final Outcome ABANDONED =
            Outcome.undelivered(Reason.IN_WORK, ErrorText.withoutDetails(PRESUMED_CRASH));

    private final DeliveryContext context;

    /**
     * The outcomes of this node's deliveries whose database session timed out, by row id. A session timeout unlocks the
     * lane while the process step still runs, so other nodes mistake the timeout for a crash.
     */
    private final Cache<Long, Outcome> timedOut = CacheBuilder.newBuilder()
            .maximumSize(10_000)
            .expireAfterWrite(Duration.ofHours(1))
            .build();

    FailureRecorder(DeliveryContext context) {
        this.context = context;
    }

    Next recordFailure(LaneVisit visit, DeliveryAttempt attempt, Throwable failure) {
        InboxRow row = attempt.message().row();
        Outcome outcome = attempt.outcomeOf(failure);
        if (DatabaseFailures.isSessionTimeout(failure)) {
            // Log the timeout now: if another node has changed the row, the write below records nothing.
            log.warn("A delivery timed out ({}): {}", row.describe(), DatabaseFailures.summary(failure));
            timedOut.put(row.id(), outcome);
        }
        return write(visit, row, outcome);
    }

    /** Records the end of a delivery that has left its row marked {@code IN_WORK}, and its lane unlocked. */
    Next recordAbandoned(LaneVisit visit, InboxRow row) {
        Uninterruptibles.sleepUninterruptibly(CRASH_GRACE_PERIOD);
        return write(visit, row, Objects.requireNonNullElse(timedOut.getIfPresent(row.id()), ABANDONED));
    }

    /** Records the outcome under the lane's lock. Writes nothing if another transaction keeps that lock. */
    private Next write(LaneVisit visit, InboxRow row, Outcome outcome) {
        for (int tries = 1; ; tries++) {
            DeliveryAttempt recording = visit.newAttempt(context);
            Optional<Next> next = recording.inTransaction(
                    visit.mark(),
                    session -> visit.lock(session)
                            ? Optional.of(writeIfUnchanged(session, recording, row, outcome))
                            : Optional.empty());
            if (next.isPresent() || tries == LOCK_TRIES) {
                return next.orElse(Next.in(InboxDelivery.LOCK_RETRY_DELAY));
            }
            Uninterruptibles.sleepUninterruptibly(InboxDelivery.LOCK_RETRY_DELAY);
        }
    }

    private Next writeIfUnchanged(InboxSession session, DeliveryAttempt recording, InboxRow row, Outcome outcome) {
        InboxRow current = readAgain(session, row);
        if (current != null && !isUnchanged(row, current)) {
            current = withdrawPresumedCrash(session, row, current) ? readAgain(session, row) : null;
        }
        if (current == null) {
            return Next.AGAIN;
        }
        RowChange change = recording.begin(current).decide(session, outcome);
        if (outcome.equals(timedOut.getIfPresent(row.id()))) {
            // The timeout must not count towards giveUpAfter, even if another node has recorded it as a crash.
            change = change.failingSince(null);
        }
        return Next.afterChange(current, recording.write(session, change).change());
    }

    private static @Nullable InboxRow readAgain(InboxSession session, InboxRow row) {
        return session.inbox().openRow(row.lane().channel(), row.orderKey(), row.id());
    }

    /**
     * Undoes the crash that another node wrongly recorded for this node's failed attempt, unless the row has changed
     * since. The real failure is then recorded instead, so that the attempt counts only once.
     */
    private static boolean withdrawPresumedCrash(InboxSession session, InboxRow read, InboxRow current) {
        boolean ownAttempt = read.reason() != Reason.IN_WORK;
        if (!ownAttempt || current.reason() != Reason.PROCESS_FAILED || current.attempts() > read.attemptNumber()) {
            return false;
        }
        InboxMessage stored = session.operators().message(read.id());
        RowChange asRead = RowChange.open(read.reason(), read.dueAt(), read.expiresAt(), null)
                .failingSince(read.failedSince())
                .withWaitTimes(read.waiting());
        return stored != null
                && PRESUMED_CRASH.equals(Reason.withoutPayload(stored.reason(), stored.error()))
                && session.inbox().change(current.seen(), read.attempts(), asRead, null, 0) == 1;
    }

    /** Returns whether the row is unchanged since it was read. Clearing its {@code IN_WORK} mark counts as a change. */
    private static boolean isUnchanged(InboxRow read, InboxRow current) {
        return current.seen().equals(read.seen())
                && (read.reason() != Reason.IN_WORK || current.reason() == Reason.IN_WORK);
    }
}
