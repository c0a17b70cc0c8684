package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.guard.NestedCommand;
import io.github.flowablepubsub.store.transactions.MissingTransactions;
import io.github.flowablepubsub.support.CloseListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.flowable.common.engine.impl.cfg.TransactionContext;
import org.flowable.common.engine.impl.cfg.TransactionState;
import org.flowable.common.engine.impl.cfg.standalone.StandaloneMybatisTransactionContext;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;

/**
 * The synchronous sends of one command. They are published in sequence just before the commit, when all steps have run
 * and Flowable has written its rows. A failed publish still rolls the transaction back.
 */
final class BeforeCommit implements CloseListener {

    private static final String ATTRIBUTE = BeforeCommit.class.getName();

    /** The classes through which Spring ends a transaction, and calls its callbacks. */
    private static final Set<String> SPRINGS_COMPLETION = Set.of(
            "org.springframework.transaction.support.AbstractPlatformTransactionManager",
            "org.springframework.transaction.support.TransactionSynchronizationUtils");

    private final TransactionContext transaction;
    private final List<Runnable> sends = new ArrayList<>();

    private BeforeCommit(TransactionContext transaction) {
        this.transaction = transaction;
    }

    /** Runs the send before the current command's transaction commits, or at once outside a transaction. */
    static void run(Runnable send) {
        TransactionContext transaction = Context.getTransactionContext();
        if (transaction == null) {
            send.run();
            return;
        }
        CommandContext command = NestedCommand.outermost(Context.getCommandContext());
        if (command.getAttribute(ATTRIBUTE) == null) {
            BeforeCommit first = new BeforeCommit(transaction);
            command.addAttribute(ATTRIBUTE, first);
            command.addCloseListener(first);
        }
        ((BeforeCommit) command.getAttribute(ATTRIBUTE)).sends.add(send);
    }

    @Override
    public void afterSessionsFlush(CommandContext command) {
        if (MissingTransactions.mayCommitWithoutCallbacks(command, transaction) || !leaveToTransactionManager()) {
            publish();
        }
    }

    /**
     * A managed transaction can outlast the command, as in a {@code @Transactional} method, and may still roll back.
     * Returns false if no transaction manager would call a further callback.
     */
    private boolean leaveToTransactionManager() {
        if (transaction instanceof StandaloneMybatisTransactionContext || isSpringCompleting()) {
            return false;
        }
        try {
            transaction.addTransactionListener(TransactionState.COMMITTING, any -> publish());
            return true;
        } catch (IllegalStateException managerKeepsNoCallbacks) {
            return false;
        }
    }

    /**
     * Returns whether the command runs while Spring ends a transaction, as in a {@code @TransactionalEventListener} or
     * in an entity listener during JPA's last flush. Spring accepts a new callback there, but never calls it, and has no
     * API that reveals this state.
     */
    private static boolean isSpringCompleting() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> SPRINGS_COMPLETION.contains(frame.getClassName())));
    }

    private void publish() {
        sends.forEach(Runnable::run);
    }

    /** Runs after the listeners that may still fail the command, and before those that commit it. */
    @Override
    public Integer order() {
        return 9_000;
    }
}
