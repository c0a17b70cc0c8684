package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.FilterVerdict;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.pipelining.Pipeline;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.jspecify.annotations.Nullable;

/**
 * Gives access to the inbox's mappers and row changes within one transaction. Do not use a session after its
 * transaction has ended.
 */
@Internal
public final class InboxSession {

    private static final String BEGIN = InboxSession.class.getName() + ".begin";

    private final DbSqlSession session;
    private final ParkedListener listener;
    private final Consumer<Collection<Lane>> relay;
    private final long begin = beginOf(Context.getCommandContext());
    private boolean createdLane;

    InboxSession(DbSqlSession session, ParkedListener listener, Consumer<Collection<Lane>> relay) {
        this.relay = relay;
        this.session = session;
        this.listener = listener;
    }

    /**
     * Returns a session that joins the transaction of a running engine command, such as the command that executes a
     * job. The session notifies no {@link ParkedListener}.
     */
    public static InboxSession of(CommandContext command) {
        return new InboxSession(command.getSession(DbSqlSession.class), (session, rows, parked) -> {}, lanes -> {});
    }

    /**
     * A listener that is notified when rows enter or leave the state {@code PARKED}, in the transaction that changes
     * them.
     */
    public interface ParkedListener {
        void changed(InboxSession session, List<Long> rows, boolean parked);
    }

    public InboxMapper inbox() {
        return session.getCustomMapper(InboxMapper.class);
    }

    public OperatorMapper operators() {
        return session.getCustomMapper(OperatorMapper.class);
    }

    public CleanupMapper cleanup() {
        return session.getCustomMapper(CleanupMapper.class);
    }

    public EngineMapper engine() {
        return session.getCustomMapper(EngineMapper.class);
    }

    public ExecutorMapper executors() {
        return session.getCustomMapper(ExecutorMapper.class);
    }

    public ActionMapper actions() {
        return session.getCustomMapper(ActionMapper.class);
    }

    public InstanceMapper instances() {
        return session.getCustomMapper(InstanceMapper.class);
    }

    public ProgressMapper progress() {
        return session.getCustomMapper(ProgressMapper.class);
    }

    public OrderMapper order() {
        return session.getCustomMapper(OrderMapper.class);
    }

    public TimerMapper timers() {
        return session.getCustomMapper(TimerMapper.class);
    }

    public OutboxMapper outbox() {
        return session.getCustomMapper(OutboxMapper.class);
    }

    public WatermarkMapper watermarks() {
        return session.getCustomMapper(WatermarkMapper.class);
    }

    public ResourceMapper resources() {
        return session.getCustomMapper(ResourceMapper.class);
    }

    CopyMapper copies() {
        return session.getCustomMapper(CopyMapper.class);
    }

    public LeftoverMapper leftovers() {
        return session.getCustomMapper(LeftoverMapper.class);
    }

    public KeyHolderMapper keyHolders() {
        return session.getCustomMapper(KeyHolderMapper.class);
    }

    public VariableMapper variables() {
        return session.getCustomMapper(VariableMapper.class);
    }

    /**
     * Locks a lane until the transaction ends.
     *
     * @return false if another transaction has the lock, or the lock row was missing. A missing row is created: commit
     *     before you retry, because storing messages of this lane blocks until then
     */
    public boolean lock(Lane lane) {
        boolean locked = !inbox().lockLane(lane).isEmpty();
        if (!locked) {
            createIfMissing(lane);
        }
        return locked;
    }

    private void createIfMissing(Lane lane) {
        if (inbox().existingLanes(lane.channel(), List.of(lane.orderKey())).isEmpty()) {
            inbox().createLanes(List.of(lane));
            createdLane = true;
        }
    }

    /** Returns whether a lock has failed only because its row was missing, so that it is free after the commit. */
    public boolean hasCreatedLane() {
        return createdLane;
    }

    /**
     * The result of locking a lane and reading its next message.
     *
     * @param row null if the lane is not locked, has no open row, or its channel is paused
     */
    public record Claim(boolean locked, @Nullable InboxRow row) {
        public static final Claim NOT_LOCKED = new Claim(/* locked= */ false, null);

        public static Claim ofLockedLane(@Nullable InboxRow row) {
            return new Claim(/* locked= */ true, row);
        }
    }

    /** Locks a lane like {@link #lock}, and reads its oldest open row. On PostgreSQL that takes one round trip. */
    public Claim claim(Lane lane) {
        if (!"postgres".equals(session.getSqlSession().getConfiguration().getDatabaseId())) {
            return lock(lane) ? Claim.ofLockedLane(inbox().oldestOpen(lane)) : Claim.NOT_LOCKED;
        }
        List<List<?>> results = inbox().lockLaneAndOldestOpen(lane);
        if (results.get(0).isEmpty()) {
            createIfMissing(lane);
            return Claim.NOT_LOCKED;
        }
        List<?> rows = results.get(1);
        return Claim.ofLockedLane(rows.isEmpty() ? null : (InboxRow) rows.get(0));
    }

    /**
     * Locks a process or case instance until the transaction ends, or fails if it stays locked elsewhere.
     *
     * @return true if this call created the instance's lock row, which means that no other delivery to the instance can
     *     have just committed
     */
    public boolean lockInstance(String instance, InstanceLockMapper.LockTimeout timeout) {
        // This switch is not in a default method of the mapper, because MyBatis would build a method handle for each
        // call.
        InstanceLockMapper locks = session.getCustomMapper(InstanceLockMapper.class);
        int newRows =
                switch (timeout) {
                    case NONE -> locks.tryLock(instance);
                    case SHORT -> locks.lockAfterShortWait(instance);
                    case LONG -> locks.lockAfterLongWait(instance);
                };
        return newRows == 1;
    }

    /**
     * Locks an instance like {@link #lockInstance} without a wait, but leaves the transaction usable if the instance is
     * locked elsewhere.
     *
     * @return whether this transaction has the lock
     */
    public boolean lockInstanceIfFree(String instance) {
        return RecoverableLock.tryLock(session.getCustomMapper(InstanceLockMapper.class), instance);
    }

    /**
     * Writes the result of a delivery attempt. Requires the lock of the row's lane. If the row is no longer
     * {@code OPEN}, the next row of its lane becomes due, so that any node finds that row if this worker stops.
     *
     * @return false if the row has changed since it was read; the caller must roll back
     */
    public boolean change(InboxRow row, RowChange change) {
        requireTransition(row.id(), MessageState.OPEN, change.state());
        Long successor = row.successor();
        if (change.state() != MessageState.OPEN && successor != null && successor != 0) {
            inbox().schedule(successor);
        }
        int attempts = row.attemptsAfter(change);
        if (ChangedRows.isFinished(change) && !row.mayHaveWaited() && row.mayHavePartKeys()) {
            inbox().removeMatchKeys(List.of(row.id()));
        }
        if (!updateAndWake(row.seen(), attempts, change, null)) {
            return false;
        }
        ChangedRows changed = new ChangedRows();
        changed.add(row.seen(), row.lane(), row.eventKey(), row.mayHaveWaited(), change);
        changed.updateDependents(this);
        return true;
    }

    /**
     * Runs the work that writes a delivery's {@link #change}. If that ends with marking the row {@code DONE}, the mark
     * travels with Flowable's writes, and the work runs again if the mark fails.
     */
    public void sendWithFlushIfLast(InboxRow row, RowChange change, Runnable write) {
        if (change.isDelivered() && !row.mayHaveWaited()) {
            Pipeline.current().sendWithFlush(InboxMapper.class.getName() + ".markDelivered", write);
        } else {
            write.run();
        }
    }

    /**
     * Writes an operator's change. Reopening a row resets its attempts. An open or waiting row requires its lane's
     * lock.
     *
     * @param by the operator; null if unknown
     * @return false if the row has changed since it was read; nothing is written then
     */
    public boolean change(InboxMessage row, RowChange change, @Nullable String by) {
        return changeAll(Map.of(row, change), by) == null;
    }

    /**
     * Writes an operator's changes. A row that others yield to must be changed alone: waking them waits for their
     * deliveries, which may wait for another of these rows.
     *
     * @return null, or the first row that has changed since it was read or must be changed alone. The caller must then
     *     roll back, unless that is the only row
     */
    public @Nullable InboxMessage changeAll(Map<InboxMessage, RowChange> changes, @Nullable String by) {
        ChangedRows changed = new ChangedRows();
        for (Map.Entry<InboxMessage, RowChange> entry : changes.entrySet()) {
            InboxMessage row = entry.getKey();
            RowChange change = entry.getValue();
            if (change.state() != MessageState.OPEN || !FilterVerdict.mayBeRevised(row)) {
                requireTransition(row.id(), row.state(), change.state());
            }
            int attempts = change.state() == MessageState.OPEN ? InboxRow.REOPENED : row.attempts();
            boolean updated = changes.size() == 1
                    ? updateAndWake(row.seen(), attempts, change, by)
                    : update(row.seen(), attempts, change, by);
            if (!updated) {
                return row;
            }
            String holdsBack = row.heldBack() ? null : row.eventKey();
            changed.add(row.seen(), row.lane(), holdsBack, /* mayHaveWaited= */ true, change);
        }
        changed.updateDependents(this);
        return null;
    }

    private boolean updateAndWake(Seen seen, int attempts, RowChange change, @Nullable String by) {
        return update(seen, attempts, change, by)
                || (yields().releaseIfAwaited(seen.id()) && update(seen, attempts, change, by));
    }

    /** Fails for a row that others yield to, so that an ordinary row needs no search for them. */
    private boolean update(Seen seen, int attempts, RowChange change, @Nullable String by) {
        long elapsed = elapsedMicros();
        int updated = by == null && change.isDelivered()
                ? inbox().markDelivered(seen, attempts, change.triggered(), elapsed)
                : inbox().change(seen, attempts, change, by, elapsed);
        return updated == 1;
    }

    public Yields yields() {
        return new Yields(this, relay);
    }

    /**
     * Sets this row, and all later open rows of its lane and event, to {@code WAITING} with the reason
     * {@code HELD_BACK}. These rows have no due time. Each row is reopened when its predecessor is finished. Requires
     * the lane's lock.
     */
    public void holdBack(InboxRow row) {
        // Update by id: through a secondary index, MariaDB would also lock the next index entry, which is in another
        // lane.
        for (List<Long> page = inbox().openFrom(row, 500); !page.isEmpty(); page = inbox().openFrom(row, 500)) {
            inbox().hold(page);
            yields().release(page);
        }
    }

    /** Replaces the keys by which {@link OrderMapper#older} finds a row. */
    public void setMatchKeys(long row, List<String> keys) {
        order().setMatchKey(row, KeyedMessage.matchKeyOf(keys));
        order().removePartKeys(row);
        if (keys.size() > 1) {
            order().addPartKeys(row, keys.subList(1, keys.size()));
        }
    }

    /**
     * Opens the oldest message of this event that is held back in the lane. The relay holds the message back again if
     * an older message is still waiting.
     */
    void openHeldBack(Lane lane, String eventKey) {
        Long next = inbox().oldestHeldBack(lane, eventKey);
        if (next != null) {
            inbox().open(next);
        }
    }

    /** Restarts the backoff of the lane's polled messages. Requires the lane's lock. */
    public void restartBackoff(Lane lane) {
        inbox().restartBackoff(lane, elapsedMicros());
    }

    /** Returns the {@code nanoTime} of a command's first session, so that all of them agree on the transaction's age. */
    private static long beginOf(CommandContext command) {
        if (command.getAttribute(BEGIN) instanceof Long first) {
            return first;
        }
        long now = System.nanoTime();
        command.addAttribute(BEGIN, now);
        return now;
    }

    long elapsedMicros() {
        return TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - begin);
    }

    void notifyParkedListener(List<Long> rows, boolean parked) {
        if (!rows.isEmpty()) {
            listener.changed(this, rows, parked);
        }
    }

    static void requireTransition(long rowId, MessageState from, MessageState to) {
        if (!from.successors().contains(to)) {
            throw new IllegalStateException("Inbox row " + rowId + " can't change from " + from + " to " + to
                    + "; allowed: " + from.successors() + ". This is a defect of the caller.");
        }
    }
}
