package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the {@code IN_WORK} mark that this node has put on a row during one visit to a lane. A leftover mark is
 * interpreted as a crash of the node, so the visit must remove it. Confined to the delivering thread.
 */
final class InWorkMark {

    /** The row as it was before it was marked; null while there is no mark. */
    private @Nullable InboxRow unmarked;

    /** Remembers that the row, which is given as it was read, has been marked. */
    void setOn(InboxRow row) {
        unmarked = row;
    }

    boolean isSet() {
        return unmarked != null;
    }

    /**
     * Removes the mark by restoring the row's previous reason, on which its failure count depends. Call it under the
     * lane's lock, before the row is read.
     */
    void remove(InboxSession session) {
        if (unmarked != null) {
            session.inbox().unmark(unmarked.seen(), unmarked.reason());
        }
    }

    /** Removes the mark if no row change has overwritten it. Skips a row that another transaction has locked. */
    void removeLeftover(InboxTransactions transactions) {
        InboxRow row = unmarked;
        if (row != null) {
            transactions.call(session ->
                    session.inbox().lock(MessageState.OPEN, List.of(row.id())).isEmpty()
                            ? 0
                            : session.inbox().unmark(row.seen(), row.reason()));
        }
    }
}
