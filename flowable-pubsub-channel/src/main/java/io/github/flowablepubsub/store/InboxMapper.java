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
 * Statements for a message's life cycle: storing it, finding it when due, claiming it under its lane's lock, changing
 * its state and reopening it when a receiver appears. Use this mapper inside an engine command; the SQL is in
 * {@code InboxMapper.xml}.
 */
@Internal
public interface InboxMapper {

    // ---- storing messages; only MessageStore and its helpers call these statements

    record Known(String messageId, OffsetDateTime publishedAt) {}

    /** Returns the given message ids that the channel has already stored, with their publish times. */
    List<Known> known(ChannelId channel, @Param("many") Collection<String> messageIds);

    record Publication(
            String messageId, OffsetDateTime publishedAt, String bodyHash, String attributes, Boolean cleared) {}

    /**
     * Finds the row with this message id, and the rows with message ids from {@code first} to {@code last}.
     * {@link Redeliveries} compares an incoming message with these rows to tell a redelivery from a reused message id.
     */
    List<Publication> publications(ChannelId channel, String id, String first, String last);

    /** Finds the rows with these message ids that were discarded for lack of a receiver, or filtered and cleared. */
    List<CleanupMapper.Finished> unreceived(ChannelId channel, @Param("many") Collection<String> messageIds);

    /** Appends {@code #discarded-ROW} to the message ids of these rows, so that their messages can be stored again. */
    int releaseMessageIds(Collection<CleanupMapper.Finished> rows);

    /**
     * Replaces a row's tenant and its event, correlation and order keys. Replaces its deduplication key and body hash
     * only if the message has a deduplication key.
     */
    int rekey(long id, NewMessage message);

    int insert(@Param("many") List<KeyedMessage> messages);

    /** Locks the rows with these message ids, skipping those that are locked elsewhere. */
    List<Locked> lockMessages(ChannelId channel, @Param("many") Collection<String> messageIds);

    record Locked(Long id, String messageId) {}

    /** Adds {@code copies} to the duplicate count of each row. The caller must have locked the rows. */
    int countDuplicates(Collection<Long> ids, int copies);

    /**
     * A deduplication key and the message that holds it. The key is free if that message was deleted, was finished
     * before the deduplication window, or was discarded for lack of a receiver.
     *
     * @param original whether the key belongs to the message's content from before an operator's edit
     * @param abandoned whether a repeat is the way to get the message back: an operator has discarded it, or it was
     *     filtered and has lost its body.
     */
    record Holder(
            String dedupKey,
            String messageId,
            @Nullable Long rowId,
            @Nullable String bodyHash,
            @Nullable String eventKey,
            @Nullable String tenantId,
            Boolean original,
            Boolean free,
            Boolean abandoned) {}

    /**
     * Finds the messages that hold these deduplication keys. The deduplication window is in microseconds, measured by
     * the database's clock.
     */
    List<Holder> keyHolders(ChannelId channel, @Param("many") Collection<String> keys, long window);

    /**
     * Inserts the deduplication keys of these messages. The caller sorts the messages by key, so that two writers can't
     * deadlock.
     */
    int takeKeys(Collection<NewMessage> messages);

    /** Replaces the deduplication key that a message holds. */
    int replaceKey(ChannelId channel, Holder holder, String key);

    /**
     * Records the deduplication key that an edited row holds for its original content, so that retention can later
     * release that key.
     */
    int setOriginalKey(long id, String key);

    /**
     * Releases the deduplication keys that these messages still hold. Each record needs the components
     * {@code dedupKey}, which may be null, and {@code messageId}.
     */
    int releaseKeys(ChannelId channel, Collection<? extends Record> holders);

    // ---- finding due rows across all lanes

    /**
     * A channel, and the lower time bound of the query for its due rows.
     *
     * @param from the earliest due time of open rows to read. Earlier rows are known to be finished, but PostgreSQL
     *     would have to scan their dead tuples while an older transaction is open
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
     * Finds the most overdue rows of several channels, up to the limit per channel and state. These are open rows, and
     * waiting rows that have expired or are due for another attempt.
     */
    List<DueRow> due(List<DueFrom> channels, int limit);

    OffsetDateTime now();

    /**
     * Finds the next order key that has an open row; null if there is none. Repeated calls visit each key once, however
     * large its backlog.
     */
    @Nullable
    String nextOrderKey(ChannelId channel, String after);

    // ---- unscheduled rows: open rows that have no due time while they wait behind a row in backoff

    /** Returns the given rows that are open and due, although the oldest open row of their lane is not due yet. */
    List<Long> behindBackoff(Collection<Long> ids);

    /**
     * Clears the due time of open rows, so that the sweep skips them. The caller must have locked the rows and their
     * lanes.
     */
    int unschedule(Collection<Long> ids);

    /** Makes a row due now if it is open and has no due time. */
    int schedule(long id);

    /** A lane's order key, how many of its open rows the query has read, and how many of those rows have a due time. */
    record OpenLane(String orderKey, Long rows, Long scheduled) {}

    /**
     * Reads a page of a channel's open rows, from the first order key beyond {@code after}, and returns their lanes.
     */
    List<OpenLane> openLanes(ChannelId channel, String after, int limit);

    // ---- claiming and changing the next message of a lane

    /** Returns the given order keys whose lane has a lock row. */
    List<String> existingLanes(ChannelId channel, @Param("many") Collection<String> orderKeys);

    /** Inserts the lock rows of these lanes. The caller sorts the lanes, so that two writers can't deadlock. */
    int createLanes(@Param("many") Collection<Lane> lanes);

    /**
     * Locks the lane until the transaction ends. Returns an empty list if the lane is locked elsewhere or has no lock
     * row.
     */
    List<String> lockLane(Lane lane);

    /** Locks lanes like {@link #lockLane}, and returns the order keys of those that it has locked. */
    List<String> lockLanes(ChannelId channel, @Param("many") Collection<String> orderKeys);

    /** Returns the given order keys whose lane's oldest open row has no due time. */
    List<String> unscheduledLanes(ChannelId channel, @Param("many") Collection<String> orderKeys);

    /** Returns the given order keys whose lane has a waiting row. */
    List<String> waitingLanes(ChannelId channel, @Param("many") Collection<String> orderKeys);

    /**
     * Reads the lane's oldest open row, by publish time and then id; null if there is none or the channel is paused.
     * Requires the lane's lock.
     */
    @Nullable
    InboxRow oldestOpen(Lane lane);

    /** Returns the results of {@link #lockLane} and {@link #oldestOpen} in one round trip. Only for PostgreSQL. */
    List<List<?>> lockLaneAndOldestOpen(Lane lane);

    /** Reads one row of a lane if it is open, even while the channel is paused. Requires the lane's lock. */
    @Nullable
    InboxRow openRow(ChannelId channel, String orderKey, long id);

    /**
     * A row's position in its lane. Rows are ordered by publish time, then by row id, which is the order of receipt.
     *
     * @param keepsPlace false for a suspected resend, which holds back no later message
     */
    record Position(
            Long id,
            OffsetDateTime publishedAt,
            @Nullable String eventKey,
            Boolean heldBack,
            Long bodyBytes,
            Boolean keepsPlace) {
        public boolean isBefore(OffsetDateTime otherTime, long otherId) {
            return publishedAt.isEqual(otherTime) ? id < otherId : publishedAt.isBefore(otherTime);
        }
    }

    /**
     * Finds the lane's next event key after {@code afterEventKey} that has waiting rows, and returns that event's
     * oldest waiting row; null if there is none.
     */
    @Nullable
    Position nextWaiting(Lane lane, String afterEventKey);

    /** Finds the lane's oldest waiting row of an event that {@link Position#keepsPlace}. */
    @Nullable
    Position firstInPlace(Lane lane, String eventKey);

    /** Finds the lane's oldest row that is {@code OPEN}, or that is {@code PARKED} and no suspected resend. */
    @Nullable
    Position oldest(Lane lane, MessageState state);

    /**
     * Replaces a row's reason {@code IN_WORK} (delivery in progress) with the given reason, unless the row has
     * otherwise changed since it was read.
     */
    int unmark(Seen seen, @Nullable Reason reason);

    /**
     * Updates a row unless it has changed since it was read, and returns the update count. Only this statement and
     * {@link #markDelivered} finish or park a stored row, or make the row wait for a receiver. Call this statement
     * through {@link InboxSession#change(InboxRow, RowChange)}, which also updates the dependent rows. It skips
     * a row that others yield to, unless that row is to yield itself; see {@link Yields}.
     *
     * @param attempts the new number of delivery attempts
     * @param by the operator who requested the change; null if it is automatic
     * @param elapsed the transaction's age in microseconds. On H2, the statement uses this age to compute the time at
     *     which the triggered process steps ended
     */
    int change(Seen seen, int attempts, RowChange change, @Nullable String by, long elapsed);

    /** Marks a row as delivered by the relay: a cheaper form of {@link #change} with {@link RowChange#delivered}. */
    int markDelivered(Seen seen, int attempts, Triggered triggered, long elapsed);

    /**
     * Records that the backoff of the lane's polled messages starts again now. Requires the lane's lock.
     *
     * @param elapsed the microseconds since the transaction began
     */
    int restartBackoff(Lane lane, long elapsed);

    /** Returns the time of the last {@link #restartBackoff}, or else of the lane's creation. Requires the lane's lock. */
    OffsetDateTime backoffRestart(@Param("lane") Lane lane);

    record Delivered(Long id, String messageId, @Nullable OffsetDateTime finishedAt) {}

    /**
     * Finds delivered messages with this row's channel, tenant, event and correlation key, newest first. Searches only
     * the 100 preceding rows with that correlation key.
     */
    List<Delivered> delivered(InboxRow row);

    /** Returns when the last delivery with this row's event and correlation key ended; null if there was none. */
    default @Nullable OffsetDateTime lastDelivery(InboxRow row) {
        List<Delivered> found = row.correlationKey() == null || row.eventKey() == null ? List.of() : delivered(row);
        return found.isEmpty() ? null : found.get(0).finishedAt();
    }

    /**
     * Returns when the last delivery of an older message in this row's lane ended, whatever its event; null if there was
     * none. Searches only the newest 100 rows with this row's correlation key, which must not be null.
     */
    @Nullable
    OffsetDateTime lastOlderDelivery(InboxRow row);

    /**
     * Finds messages with this row's channel, tenant, event and correlation key that were discarded on expiry, newest
     * first. Searches only the 100 preceding rows with that correlation key.
     */
    List<Delivered> expired(InboxRow row);

    /**
     * Returns when a message with this row's event and correlation key was last discarded on expiry; null if none was.
     */
    default @Nullable OffsetDateTime lastExpiry(InboxRow row) {
        List<Delivered> found = row.correlationKey() == null || row.eventKey() == null ? List.of() : expired(row);
        return found.isEmpty() ? null : found.get(0).finishedAt();
    }

    // ---- rows that wait for an event subscription, and reopening them

    record WaitingRow(Long id, String channelKey, String channelTenantId, String orderKey) {
        public Lane lane() {
            return new Lane(new ChannelId(channelKey, channelTenantId), orderKey);
        }
    }

    /** Records which event subscriptions a waiting row would match; see {@link MatchKeys}. */
    int addMatchKeys(long id, String eventKey, Collection<String> configurations);

    /** Removes the rows' {@link MatchKeys}, and the part keys of {@link KeyedMessage}. */
    int removeMatchKeys(Collection<Long> ids);

    /** Removes only the rows' {@link MatchKeys}. */
    int removeWakeUpKeys(Collection<Long> ids);

    /**
     * Finds a page of the waiting rows that a new event subscription matches, by their {@link MatchKeys}. Skips
     * held-back rows.
     */
    List<WaitingRow> waitingFor(String eventKey, String configuration, long after, int limit);

    int countOpen(Collection<Long> ids);

    /** Locks the given rows that are in this state, in id order. Skips those that are locked elsewhere. */
    List<Long> lock(MessageState state, Collection<Long> ids);

    /**
     * Sets the reason of locked rows to {@code IN_WORK} (delivery in progress). The reason is replaced when the
     * delivery ends.
     */
    int mark(Collection<Long> ids);

    /**
     * Moves those of the given rows that are still {@code WAITING} to {@code OPEN}, makes them due now, and returns
     * their number. An expired row keeps its reason column, so that the relay still treats the row as expired, no
     * matter who opened it or when. A held-back row keeps its reason too, so that its time to live still counts from
     * its receipt.
     */
    int open(Collection<Long> ids);

    /**
     * Moves one row from {@code WAITING} to {@code OPEN} and makes it due now. Returns false if the row is not waiting.
     */
    default boolean open(long id) {
        return open(List.of(id)) == 1;
    }

    /**
     * Moves those of the given rows that are still {@code WAITING} and not locked elsewhere to {@code OPEN}, and
     * returns their ids.
     */
    default List<Long> openUnlocked(Collection<Long> ids) {
        List<Long> locked = ids.isEmpty() ? List.of() : lock(MessageState.WAITING, ids);
        if (!locked.isEmpty()) {
            open(locked);
        }
        return locked;
    }

    // ---- rows held back behind a waiting message of the same event and lane; these need the lane's lock

    /** Finds the ids of this row and the later open rows of its lane and event, oldest first. */
    List<Long> openFrom(InboxRow row, int limit);

    int hold(Collection<Long> ids);

    /** Finds the oldest held-back row of an event in this lane. */
    @Nullable
    Long oldestHeldBack(Lane lane, String eventKey);

    // ---- reopened rows that lack their order key, and are still in a lane of their own

    /**
     * Selects those rows of a channel.
     *
     * @param byParameter whether the channel orders by one correlation parameter, so that a row with a correlation key
     *     may still lack its order key
     */
    record Unread(ChannelId channel, boolean byParameter) {}

    boolean isUnread(Unread which, long id);

    boolean hasUnreadDueAt(Unread which, OffsetDateTime dueAt);

    List<Long> unread(@Param("which") Unread which);

    /** Moves those of the given rows that lack their order key to another lane, and returns their number. */
    int moveUnread(Unread which, Collection<Long> ids, String to);

    /** Changes the order key of a row, if it still is {@code from}. */
    int moveBack(long id, String from, String to);

    // ---- paged scans for rows that are still WAITING although their reason to wait no longer applies

    /**
     * Returns the last id of the next page of rows that wait for this reason; null if there are none beyond
     * {@code after}.
     */
    @Nullable
    Long waitingPageEnd(Reason reason, long after, int limit);

    /** Finds rows that were set to {@code WAITING} by manual SQL, without a reason. */
    List<WaitingRow> waitingWithoutReason(int limit);

    /**
     * Finds event subscriptions that match rows in an id range which still wait with {@code NO_MATCH}. A crash may have
     * kept those rows from being reopened. Returns one subscription per event, correlation hash and tenant.
     */
    List<EngineMapper.Subscribed> missedWakeUps(long after, long end);

    /** Finds the {@code NO_EVENT_DEFINITION} rows in an id range whose event is now deployed. */
    List<WaitingRow> defined(long after, long end);

    /**
     * Finds the {@code SUSPENDED} rows in an id range that no longer have a suspended receiver. Either a crash kept the
     * row from being reopened, or the receiver was deleted. Skips plain BPMN messages, which SQL can't join to their
     * event subscriptions; {@link EngineMapper} has the queries for those messages.
     */
    List<WaitingRow> activated(long after, long end);

    /**
     * Finds the held-back rows in an id range that no longer have an older message to wait for, because that message
     * was finished by manual SQL.
     */
    List<WaitingRow> heldBackWithoutPredecessor(long after, long end);
}
