package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.channel.ChannelPolicy.BufferPolicy;
import io.github.flowablepubsub.channel.ChannelPolicy.TimeToLive;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.ActionMapper;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.jspecify.annotations.Nullable;

/**
 * Computes when a message's time to live ends. The time counts from the message's arrival or the last operator action
 * on it. It restarts whenever something other than a missing receiver has delayed the message: a paused channel, an
 * older parked message, yielding, or earlier deliveries for the same correlation key. Use an object for one transaction only.
 */
final class Expiry {

    /**
     * The tolerance within which two timestamps count as written by one transaction, as when a message expires and the
     * message that it held back becomes due.
     */
    private static final Duration SAME_TRANSACTION = Duration.ofSeconds(1);

    private final InboxSession session;
    private final InboxRow row;
    private final RegisteredChannel channel;
    private final TimeToLive timeToLive;

    Expiry(InboxSession session, InboxRow row, RegisteredChannel channel) {
        this.session = session;
        this.row = row;
        this.channel = channel;
        this.timeToLive =
                timeToLive(row, channel.config().policy(row.eventKey()).buffer());
    }

    private static TimeToLive timeToLive(InboxRow row, BufferPolicy buffer) {
        if (buffer.timeToLiveAttribute() == null) {
            return buffer.of(Map.of());
        }
        try {
            return buffer.of(row.content().attributeMap());
        } catch (RuntimeException e) { // the attributes column was corrupted by manual SQL
            return new TimeToLive(buffer.timeToLive(), "its attributes can't be read");
        }
    }

    TimeToLive timeToLive() {
        return timeToLive;
    }

    /**
     * Returns whether the message expired while waiting, and so gets no further delivery attempt. A message that became
     * {@code OPEN} in time still gets its attempt, however late the relay reaches it. So does a message whose receiver
     * or event definition appeared in time, but whose wake-up was lost or late.
     */
    boolean hasExpiredWaiting(Predicate<OffsetDateTime> hadReceiverAt) {
        if (!row.expired()) {
            return false;
        }
        OffsetDateTime end = end();
        boolean openedInTime = end.isAfter(row.dueAt());
        Predicate<OffsetDateTime> couldGoOnAt = row.reason() == Reason.NO_MATCH ? hadReceiverAt : this::wasDeployedAt;
        return !openedInTime && (row.cleared() || !couldGoOnAt.test(end));
    }

    /**
     * Returns whether the message's event definition was deployed by the given time, in any tenant. The deployment time
     * comes from a node's clock, not the database's. That is safe, because a true result only grants one more delivery
     * attempt.
     */
    private boolean wasDeployedAt(OffsetDateTime time) {
        return row.eventKey() != null
                && CommandContextUtil.getEventRepositoryService()
                        .createDeploymentQuery()
                        .eventDefinitionKey(row.eventKey())
                        .orderByDeploymentTime()
                        .asc()
                        .listPage(0, 1)
                        .stream()
                        .anyMatch(
                                first -> !first.getDeploymentTime().toInstant().isAfter(time.toInstant()));
    }

    /** Returns when the time to live ends. */
    OffsetDateTime end() {
        Duration duration = timeToLive.duration();
        OffsetDateTime end = row.expiresAt() != null && !row.isNewOrReopened()
                ? row.expiresAt()
                : row.waitsFrom().plus(duration);
        if (duration.isZero()) {
            return end;
        }
        List<@Nullable OffsetDateTime> restarts = new ArrayList<>();
        if (row.reason() == Reason.HELD_BACK) {
            restarts.add(releaseFromParked());
            restarts.add(lastRepair());
        } else if (row.reason() == Reason.YIELDING) {
            restarts.add(row.now());
        }
        // The time to live restarts after a delivery for the same correlation key, or a pause of the channel. Both
        // times stay in the database, so query them only when the message would otherwise expire.
        if (!end.isAfter(row.now())) {
            restarts.add(session.inbox().lastDelivery(row));
            restarts.add(session.actions().pauseChangedAt(row.lane().channel()));
        }
        for (OffsetDateTime restart : restarts) {
            if (restart != null && restart.plus(duration).isAfter(end)) {
                end = restart.plus(duration);
            }
        }
        // An older message that was still pending at the end may have led to this message's receiver.
        boolean lacksReceiver = row.reason() != Reason.NO_EVENT_DEFINITION && row.correlationKey() != null;
        OffsetDateTime older =
                lacksReceiver && !end.isAfter(row.now()) ? session.inbox().lastOlderDelivery(row) : null;
        return older != null && older.isAfter(end) ? older.plus(duration) : end;
    }

    /**
     * Returns when the message stopped being held back, if a parked message may have been the blocker; otherwise null.
     * A parked row can be deleted by SQL without a trace. The blocker is therefore assumed to have been parked, unless
     * this message was released by the expiry of an older message for the same receiver.
     */
    private @Nullable OffsetDateTime releaseFromParked() {
        if (!LaneOrder.waitsForParked(channel)) {
            return null;
        }
        OffsetDateTime released = row.dueAt();
        OffsetDateTime expiry = session.inbox().lastExpiry(row);
        return expiry != null && expiry.isAfter(released.minus(SAME_TRANSACTION)) ? null : released;
    }

    /**
     * Returns the time of the last operator action on the row, or null. It is read from the audit table, because
     * holding a row back clears {@code NEXT_ATTEMPT_}, which had that time.
     */
    private @Nullable OffsetDateTime lastRepair() {
        List<AuditEntry> actions = session.actions().auditBy(ActionMapper.AuditColumn.INBOX_ID_, List.of(row.id()), 1);
        return actions.isEmpty() ? null : actions.get(0).at();
    }
}
