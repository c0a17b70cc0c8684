package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.guard.NestedCommand;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.transactions.MissingTransactions;
import io.github.flowablepubsub.support.CloseListener;
import java.util.ArrayList;
import java.util.List;
import org.flowable.common.engine.impl.cfg.TransactionContext;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.common.engine.impl.interceptor.CommandContext;

/** The outbox rows that one command has written. When the command ends, they go to whoever learns of their commit. */
final class CommandSends implements CloseListener {

    private static final String ATTRIBUTE = CommandSends.class.getName();

    private final TransactionContext transaction = Context.getTransactionContext();
    private final List<CallerSends.Send> sends = new ArrayList<>();
    private final CallerSends callers;
    private final boolean isSpringEngine;

    private CommandSends(CallerSends callers, boolean isSpringEngine) {
        this.callers = callers;
        this.isSpringEngine = isSpringEngine;
    }

    static CommandSends of(CommandContext running, CallerSends callers, boolean isSpringEngine) {
        CommandContext command = NestedCommand.outermost(running);
        if (command.getAttribute(ATTRIBUTE) instanceof CommandSends earlier) {
            return earlier;
        }
        CommandSends first = new CommandSends(callers, isSpringEngine);
        command.addAttribute(ATTRIBUTE, first);
        command.addCloseListener(first);
        return first;
    }

    void add(CallerSends.Send send) {
        sends.add(send);
    }

    @Override
    public void closed(CommandContext command) {
        if (MissingTransactions.commitsAtItsEnd(command, transaction)) {
            callers.committed(sends, query -> {
                try {
                    return query.apply(InboxSession.of(command).outbox());
                } finally {
                    // The query has begun a transaction, which must not stay open while Pub/Sub answers.
                    command.getSession(DbSqlSession.class).getSqlSession().rollback(true);
                }
            });
        } else if (isSpringEngine
                && SpringSends.hasCallbacks()
                && !MissingTransactions.mayOutliveCallbacks(transaction)) {
            SpringSends.add(callers, sends);
        } else {
            callers.mayCommitSoon(sends);
        }
    }

    @Override
    public void closeFailure(CommandContext command) {
        callers.abandon(sends);
    }
}
