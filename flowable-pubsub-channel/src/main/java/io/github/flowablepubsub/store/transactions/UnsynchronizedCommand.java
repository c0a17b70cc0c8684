package io.github.flowablepubsub.store.transactions;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.support.CloseListener;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.flowable.common.engine.impl.cfg.TransactionContext;
import org.flowable.common.engine.impl.cfg.TransactionListener;
import org.flowable.common.engine.impl.cfg.TransactionState;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.interceptor.Session;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transaction context of a command while Spring keeps no synchronizations: in a
 * {@code @TransactionalEventListener}, or under Kafka's transaction manager. Spring would refuse the command's
 * listeners, so this class calls them around the command's {@link OwnTransaction}.
 */
final class UnsynchronizedCommand implements TransactionContext, CloseListener, Session {

    private static final Logger log = LoggerFactory.getLogger(InboxTransactions.class);

    private final CommandContext command;
    private final Connection connection;
    private final ListMultimap<TransactionState, TransactionListener> listeners = ArrayListMultimap.create();
    private boolean committed;

    private UnsynchronizedCommand(CommandContext command, Connection connection) {
        this.command = command;
        this.connection = connection;
    }

    static TransactionContext open(CommandContext command, Connection connection) {
        UnsynchronizedCommand context = new UnsynchronizedCommand(command, connection);
        command.addCloseListener(context);
        command.getSessions().put(UnsynchronizedCommand.class, context);
        return context;
    }

    @Override
    public void addTransactionListener(TransactionState state, TransactionListener listener) {
        listeners.put(state, listener);
    }

    @Override
    public void afterSessionsFlush(CommandContext flushed) {
        call(TransactionState.COMMITTING);
    }

    @Override
    public Integer order() {
        return OwnTransaction.BEFORE_FLOWABLES_COMMIT - 1;
    }

    @Override
    public void commit() {
        committed = true;
        call(TransactionState.COMMITTED);
    }

    @Override
    public void rollback() {
        if (!committed) {
            call(TransactionState.ROLLINGBACK);
            call(TransactionState.ROLLED_BACK);
        }
    }

    @Override
    public void flush() {}

    /** Returns the connection to its pool. The app engine leaves that to a synchronization of Spring. */
    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            log.debug("Can't close the connection", e);
        }
    }

    /** Hides the flushed command from the listeners, because it would not save what their calls to Flowable change. */
    private void call(TransactionState state) {
        Context.removeCommandContext();
        try {
            List.copyOf(listeners.get(state)).forEach(listener -> listener.execute(command));
        } finally {
            Context.setCommandContext(command);
        }
    }
}
