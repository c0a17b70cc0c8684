package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.store.InboxMapper;
import io.github.flowablepubsub.store.InboxMapper.Position;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.Lanes;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which message of a lane is delivered next: the oldest message that has a receiver now. Valid for one
 * transaction, which holds the lane's lock.
 *
 * <p>A message is held back behind an older waiting message of the same event. With {@code order: strict}, any older
 * waiting message holds it back. With {@code laterMessages: wait}, an older parked message does too, except a
 * leftover, which belongs to another instance. A suspected resend holds back nothing.
 *
 * <p>New receivers and operators set rows to {@code OPEN} without the lock, but only the lock's holder makes a row wait
 * or parks it. Reading waiting and parked rows before open rows therefore misses no row.
 */
@Internal
public final class LaneOrder {
    private final InboxSession session;
    private final InboxMapper inbox;
    private final Lane lane;
    private final RegisteredChannel channel;

    /** The rows that hold back all newer messages of the lane, whatever their event. */
    private final List<Position> barriers = new ArrayList<>();

    LaneOrder(InboxSession session, Lane lane, RegisteredChannel channel) {
        this.session = session;
        this.inbox = session.inbox();
        this.lane = lane;
        this.channel = channel;
    }

    public static boolean holdsBackAcrossEvents(RegisteredChannel channel) {
        return isStrict(channel) || waitsForParked(channel);
    }

    private static boolean isStrict(RegisteredChannel channel) {
        return channel.options().strictOrder();
    }

    public static boolean waitsForParked(RegisteredChannel channel) {
        return channel.config().policy().parking().laterMessages() == ChannelPolicy.LaterMessages.WAIT;
    }

    /**
     * Opens the rows that are no longer held back, and returns the lane's oldest open row. Returns null if there is
     * none, or if the channel is paused.
     */
    @Nullable
    InboxRow candidate() {
        release();
        return inbox.oldestOpen(lane);
    }

    /**
     * Schedules the rows that are no longer held back after an operator's change. Runs in the transaction of that
     * change, so that the next sweep of any node finds the rows even if the operator's node has no relay. The caller
     * needs no lock, because the relay holds a row back again if necessary.
     */
    public static void release(InboxSession session, Collection<Lane> lanes, ChannelRegistry channels) {
        List<Lane> known = new ArrayList<>();
        for (Lane lane : lanes) {
            channels.find(lane.channel()).ifPresent(channel -> {
                new LaneOrder(session, lane, channel).release();
                known.add(lane);
            });
        }
        InboxMapper inbox = session.inbox();
        // Update a row only under its lane's lock, or a worker that is delivering the row would fail.
        for (Lane lane : Lanes.filter(Lanes.filter(known, inbox::unscheduledLanes), inbox::lockLanes)) {
            Position next = inbox.oldest(lane, MessageState.OPEN);
            if (next != null) {
                inbox.schedule(next.id());
            }
        }
    }

    private void release() {
        if (holdsBackAcrossEvents(channel)) {
            List<Position> waiting = oldestWaitingOfEachEvent();
            findBarriers(waiting);
            for (Position row : waiting) {
                if (row.heldBack() && !isBehindBarrier(row.publishedAt(), row.id())) {
                    inbox.open(row.id());
                }
            }
        }
    }

    /**
     * Returns the id of the oldest message that holds this one back by strict ordering or {@code laterMessages: wait},
     * or null if there is none.
     */
    public static @Nullable Long barrierOf(InboxSession session, InboxMessage message, RegisteredChannel channel) {
        LaneOrder order = new LaneOrder(session, message.lane(), channel);
        order.findBarriers(order.oldestWaitingOfEachEvent());
        return order.barriers.stream()
                .filter(barrier -> barrier.isBefore(message.publishedAt(), message.id()))
                .min(Comparator.comparing(Position::publishedAt))
                .map(Position::id)
                .orElse(null);
    }

    private void findBarriers(List<Position> waiting) {
        if (UnreadLane.is(lane)) {
            return; // its messages have no key in common, and an operator may have parked one there
        }
        if (isStrict(channel)) {
            waiting.stream().filter(row -> !row.heldBack() && row.keepsPlace()).forEach(barriers::add);
        }
        if (waitsForParked(channel)) {
            Optional.ofNullable(inbox.oldest(lane, MessageState.PARKED)).ifPresent(barriers::add);
        }
    }

    private boolean isBehindBarrier(OffsetDateTime publishedAt, long id) {
        return barriers.stream().anyMatch(barrier -> barrier.isBefore(publishedAt, id));
    }

    /**
     * Returns whether a row must wait behind an older message. A row without an event key is never held back: either
     * its keys are recomputed first, or it cannot be delivered at all.
     */
    boolean isHeldBack(InboxRow candidate) {
        return candidate.isBehindSameEvent()
                || (candidate.eventKey() != null && isBehindBarrier(candidate.publishedAt(), candidate.id()));
    }

    /**
     * Returns whether the candidate may be delivered, which requires that no older message of its lane has a receiver.
     * If an older waiting message has a receiver, sets that message to {@code OPEN}. Call this after finding the
     * candidate's receivers: the transaction that created them may have created receivers for older messages too.
     */
    boolean isNext(InboxRow candidate, Predicate<Position> hasReceiver) {
        if (candidate.othersWaiting() == InboxRow.OthersWaiting.NONE) {
            return true;
        }
        for (Position row : oldestWaitingOfEachEvent()) {
            if (row.isBefore(candidate.publishedAt(), candidate.id()) && hasReceiver.test(row)) {
                inbox.open(row.id());
                return false;
            }
        }
        Position oldest = inbox.oldest(lane, MessageState.OPEN);
        return oldest != null && oldest.id().equals(candidate.id());
    }

    /**
     * Offers the lane's buffered messages to the channel's look-up again, and restarts their backoff, because the
     * delivered message may have led to their receivers. On other channels, new event subscriptions wake them.
     */
    void delivered(InboxRow row) {
        boolean othersWait = row.othersWaiting() != InboxRow.OthersWaiting.NONE;
        // An open successor may be a buffered message whose backoff has just ended.
        if (channel.config().hasLookup() && (othersWait || row.hasSuccessor())) {
            session.restartBackoff(lane);
            if (othersWait) {
                oldestWaitingOfEachEvent().stream()
                        .filter(waiting -> !waiting.heldBack())
                        .forEach(waiting -> inbox.open(waiting.id()));
            }
        }
    }

    /**
     * Returns the oldest waiting row of each event in the lane, and if that is a suspected resend, also the oldest other
     * row. The cost does not grow with the rows that are held back.
     */
    private List<Position> oldestWaitingOfEachEvent() {
        List<Position> rows = new ArrayList<>();
        for (Position row = inbox.nextWaiting(lane, "");
                row != null;
                row = inbox.nextWaiting(lane, Objects.requireNonNull(row.eventKey()))) {
            rows.add(row);
            if (!row.keepsPlace()) {
                Optional.ofNullable(inbox.firstInPlace(lane, Objects.requireNonNull(row.eventKey())))
                        .ifPresent(rows::add);
            }
        }
        return rows;
    }
}
