package io.github.flowablepubsub.store;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.store.InboxMapper.WaitingRow;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Wakes the rows that yield to an older one, in the transaction that changes the older row, on whichever node.
 *
 * <p>A yielding row names the older one in {@code YIELDS_TO_}, and sets that row's {@code AWAITED_} in the same
 * transaction. The guarded update of a row fails while that mark is set, so only then are its followers searched for.
 * The older row's lock decides a race: either its update finds the mark, or the mark finds the row changed.
 */
@Internal
public final class Yields {

    private static final int PAGE = 500;

    private final InboxSession session;
    private final Consumer<Collection<Lane>> relay;

    Yields(InboxSession session, Consumer<Collection<Lane>> relay) {
        this.session = session;
        this.relay = relay;
    }

    /**
     * Marks a row as awaited, and opens it if it is buffered. Never waits for a lock.
     *
     * @return false if the row is changing or has changed, so that no wake-up is promised
     */
    public boolean await(OlderMessage older) {
        if (session.inbox().lock(older.state(), List.of(older.row())).isEmpty()) {
            return false;
        }
        session.order().markAwaited(older.row());
        // Its own wake-up may have skipped the row because of this lock.
        if (older.state() == MessageState.WAITING && session.inbox().open(older.row())) {
            AfterCommit.run(() -> relay.accept(List.of(older.lane())));
        }
        return true;
    }

    /** Wakes the rows that yield to this one, and returns whether it was marked as awaited. */
    boolean releaseIfAwaited(long row) {
        boolean awaited = session.order().clearAwaited(row) == 1;
        if (awaited) {
            release(List.of(row));
        }
        return awaited;
    }

    /** Wakes the rows that yield to one of these, which this transaction must have locked. */
    void release(Collection<Long> rows) {
        for (List<WaitingRow> page : Lists.partition(session.order().yieldingTo(rows), PAGE)) {
            session.order().wake(Lists.transform(page, WaitingRow::id), session.elapsedMicros());
            AfterCommit.run(() -> relay.accept(Lists.transform(page, WaitingRow::lane)));
        }
    }
}
