package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@code IN_WORK} mark that this node has put on a row during one visit to a lane. A mark that outlives the visit is taken for the
 * death of the node, so every other end removes it. Confined to the delivering thread.
 */
final class InWorkMark {

    /** The row as it was before it was marked; null while there is no mark. */
    private @Nullable InboxRow unmarked;

    /** Ends an attempt's registration, and remembers whether its row was marked. */
    void endOf(DeliveryAttempt attempt) {
        if (attempt.end()) {
            unmarked = attempt.row();
        }
    }

    /** Restores the row's reason, by which its failures are counted. Call it under the lane's lock, before the row is read. */
    void remove(InboxSession session) {
        if (unmarked != null) {
            session.inbox().unmark(unmarked.seen(), unmarked.reason());
        }
    }

    /** Removes a mark that no change of the row has replaced. It never waits for another transaction. */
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
