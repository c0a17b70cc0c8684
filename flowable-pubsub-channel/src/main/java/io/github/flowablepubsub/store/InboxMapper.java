package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.List;
import org.apache.ibatis.annotations.Param;
import org.jspecify.annotations.Nullable;

/**
 * The way of a message through the inbox: stored, found by its due time, claimed under its lane's lock, changed, waiting and
 * opened again. Used inside an engine command; the SQL is in {@code InboxMapper.xml}.
 */
@Internal
public interface InboxMapper {

    // ---- storing, by MessageStore only

    record Known(String messageId, OffsetDateTime publishedAt) {}

    /** Finds those of these messages that are there already. */
    List<Known> known(ChannelId channel, @Param("many") Collection<String> messageIds);

    record Publication(
            String messageId, OffsetDateTime publishedAt, String bodyHash, String attributes, Boolean cleared) {}

    /** Finds the row with this id, and those with ids in this range; see {@link Redeliveries}. */
    List<Publication> publications(ChannelId channel, String id, String first, String last);

    /** Replaces the keys of a row; its deduplication key only if the message has one. */
    int rekey(long id, NewMessage message);

    int insert(@Param("many") List<NewMessage> messages);

    /** Locks those of these messages that nobody else holds. */
    List<Locked> lockMessages(ChannelId channel, Collection<String> messageIds);

    record Locked(Long id, String messageId) {}

    /** Counts so many redeliveries on each of these rows, which are locked. */
    int countDuplicates(Collection<Long> ids, int copies);

    /**
     * A deduplication key, and the message that holds it. It is free when the message's row is gone, was finished longer ago than the
     * window, or was discarded as nobody waited for it.
     */
    record Holder(
            String dedupKey,
            String messageId,
            @Nullable Long rowId,
            @Nullable String bodyHash,
            @Nullable String eventKey,
            Boolean free) {}

    /** Finds those of these deduplication keys that are held, by the database's clock. */
    List<Holder> keyHolders(ChannelId channel, Collection<String> keys, long window);

    /** Takes the deduplication keys of these messages. The caller orders them, so that two writers can't deadlock. */
    int takeKeys(Collection<NewMessage> messages);

    /** Gives back the keys that these messages still hold. Each record names its {@code dedupKey}, or null, and {@code messageId}. */
    int releaseKeys(ChannelId channel, Collection<? extends Record> holders);

    // ---- finding what is due, over all lanes

    /**
     * Where to look for due rows of a channel.
     *
     * @param from not before this time: what lies before it is known to be finished, but as long as a transaction is open
     *     that began earlier, the database has to pass its remains (PostgreSQL)
     */
    record DueFrom(ChannelId channel, OffsetDateTime from) {}

    record DueRow(
            Long id,
            String channelKey,
            String channelTenantId,
            String orderKey,
            MessageState state,
            OffsetDateTime dueAt) {
        public Lane lane() {
            return new Lane(new ChannelId(channelKey, channelTenantId), orderKey);
        }
    }

    /**
     * Finds the oldest due rows of several channels, of each state and channel up to the limit: open ones, and waiting ones whose
     * time has come (expired, or to be looked at again).
     */
    List<DueRow> due(List<DueFrom> channels, int limit);

    OffsetDateTime now();

    /** Finds the next order key after this one that has an open row: one step of a walk over the keys, whatever their backlog. */
    @Nullable
    String nextOrderKey(ChannelId channel, String after);

    // ---- claiming and changing the next message of a lane

    /** Finds those of these lanes that have a lock row. */
    List<String> existingLanes(ChannelId channel, @Param("many") Collection<String> orderKeys);

    /** Makes lock rows; the caller orders them, so that two writers can't wait for each other in a circle. */
    int createLanes(@Param("many") Collection<Lane> lanes);

    /** Locks the lane until the transaction ends. Empty: locked elsewhere, or there is no lock row. */
    List<String> lockLane(Lane lane);

    /** Reads the oldest open row, by publish time, then receipt. Only under the lane's lock. */
    @Nullable
    InboxRow oldestOpen(Lane lane);

    /** Reads one row of a lane if it is open, even while the channel is paused. Only under the lane's lock. */
    @Nullable
    InboxRow openRow(ChannelId channel, String orderKey, long id);

    /** A row's place in its lane. Rows are ordered by publish time, then receipt. */
    record Position(Long id, OffsetDateTime publishedAt, @Nullable String eventKey, Boolean heldBack, Long bodyBytes) {
        public boolean isBefore(OffsetDateTime otherTime, long otherId) {
            return publishedAt.isEqual(otherTime) ? id < otherId : publishedAt.isBefore(otherTime);
        }
    }

    /** Finds the oldest waiting row of the lane's next event key after this one. */
    @Nullable
    Position nextWaiting(Lane lane, String afterEventKey);

    /** Finds the oldest row of the lane that is {@code OPEN}, or that is {@code PARKED}. */
    @Nullable
    Position oldest(Lane lane, MessageState state);

    /** Takes back {@link #mark} and restores this reason, if the row is otherwise as it was seen. */
    int unmark(Seen seen, @Nullable Reason reason);

    /**
     * Changes a row if it still is as it was seen; returns 1 or 0. The only statement that ends a message's way, parks it, or has it
     * wait. See {@link InboxSession#change(InboxRow, RowChange)} for what belongs to it.
     *
     * @param attempts look-ups from now on
     * @param by who wants it, null when no person does
     */
    int change(Seen seen, int attempts, RowChange change, @Nullable String by);

    record Delivered(Long id, String messageId, @Nullable OffsetDateTime finishedAt) {}

    /** Finds delivered messages of this row's channel, tenant, event and key that were stored shortly before it; newest first. */
    List<Delivered> delivered(InboxRow row);

    /** Tells when a message of this row's event and key was delivered last; null when none was. */
    default @Nullable OffsetDateTime lastDelivery(InboxRow row) {
        List<Delivered> found = row.correlationKey() == null || row.eventKey() == null ? List.of() : delivered(row);
        return found.isEmpty() ? null : found.get(0).finishedAt();
    }

    /** Finds messages of this row's channel, tenant, event and key that were stored shortly before it and discarded on expiry; newest first. */
    List<Delivered> expired(InboxRow row);

    /** Returns when a message of this row's event and key was last discarded on expiry; null if none was. */
    default @Nullable OffsetDateTime lastExpiry(InboxRow row) {
        List<Delivered> found = row.correlationKey() == null || row.eventKey() == null ? List.of() : expired(row);
        return found.isEmpty() ? null : found.get(0).finishedAt();
    }

    // ---- waiting for a subscription, and waking up

    record WaitingRow(Long id, String channelKey, String channelTenantId, String orderKey) {
        public Lane lane() {
            return new Lane(new ChannelId(channelKey, channelTenantId), orderKey);
        }
    }

    /** Remembers which subscriptions a waiting row would match, see {@link MatchKeys}. */
    int addMatchKeys(long id, String eventKey, Collection<String> configurations);

    int removeMatchKeys(Collection<Long> ids);

    /** Finds waiting rows after this id that a new subscription matches, see {@link #addMatchKeys}. */
    List<WaitingRow> waitingFor(String eventKey, String configuration, long after, int limit);

    /** Locks those of these rows that are in this state and that nobody else holds, in the order of their ids. */
    List<Long> lock(MessageState state, Collection<Long> ids);

    /** Marks locked rows as {@code IN_WORK}. The end of their delivery removes the mark. */
    int mark(Collection<Long> ids);

    /**
     * Makes waiting rows open and due now; guarded, returns how many. The only statement that opens what waits: one whose time
     * to live is over by now keeps its reason, which tells the relay to park it, whoever opened it and however late. So does one
     * that was held back: its time to live counts from its receipt.
     */
    int open(Collection<Long> ids);

    /** The same for one row. */
    default boolean open(long id) {
        return open(List.of(id)) == 1;
    }

    /** Opens those of these rows that still wait and that nobody else holds; returns their ids. */
    default List<Long> openUnlocked(Collection<Long> ids) {
        List<Long> locked = ids.isEmpty() ? List.of() : lock(MessageState.WAITING, ids);
        if (!locked.isEmpty()) {
            open(locked);
        }
        return locked;
    }

    // ---- held back behind a waiting message of the same event and lane; only under the lane's lock

    /**
     * Sets this row and all open ones of its event behind it to {@code WAITING}, {@code HELD_BACK}. They take no
     * part in what is due and have no next attempt: they are opened one by one, as the one before them is finished.
     */
    default void holdBack(InboxRow row) {
        // By their ids: found by an index, MariaDB would lock the entry behind them too, of another lane.
        for (List<Long> page = openFrom(row, 500); !page.isEmpty(); page = openFrom(row, 500)) {
            hold(page);
        }
    }

    /** Finds open rows of this row's lane and event, from this row on. */
    List<Long> openFrom(InboxRow row, int limit);

    int hold(Collection<Long> ids);

    /** Finds the oldest held-back row of an event in this lane. */
    @Nullable
    Long oldestHeldBack(Lane lane, String eventKey);

    // ---- looking, page by page, for rows that wait though nothing keeps them

    /** Finds the last id of a page of rows that wait for this reason; null when there is none after this one. */
    @Nullable
    Long waitingPageEnd(Reason reason, long after, int limit);

    /** Finds rows that somebody has set to {@code WAITING} without saying what for. */
    List<WaitingRow> waitingWithoutReason(int limit);

    /** Finds rows of a page for which a subscription stands in the engine's table: their wake-up was lost in a crash. */
    List<WaitingRow> missedWakeUps(long after, long end);

    /** Finds rows of a page that wait as their event was unknown, and an event definition of its key is deployed. */
    List<WaitingRow> defined(long after, long end);

    /**
     * Finds rows of a page that wait for an activation, and no receiver that matches is suspended any more: their wake-up was
     * lost in a crash, or the receiver was deleted. Those of plain messages are not told by their keys; see {@link EngineMapper}.
     */
    List<WaitingRow> activated(long after, long end);

    /** Finds rows of a page that are held back, but are the first of their event: what was before them was finished by SQL. */
    List<WaitingRow> heldBackByNothing(long after, long end);
}
