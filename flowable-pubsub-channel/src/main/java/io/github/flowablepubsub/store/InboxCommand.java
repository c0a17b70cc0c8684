package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.guard.NestedCommand;
import io.github.flowablepubsub.pipelining.PipelinedCommand;
import io.github.flowablepubsub.support.CloseListener;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one transaction of {@link InboxTransactions} as an engine command. The command records whether it reached the
 * commit, because after that point the work may be committed despite an exception.
 */
@Internal
public final class InboxCommand<T> implements Command<T>, CloseListener, PipelinedCommand {

    private static final Logger log = LoggerFactory.getLogger(InboxTransactions.class);
    private static final String ATTRIBUTE = InboxCommand.class.getName();

    private final Function<DbSqlSession, T> work;
    private final boolean pipelined;
    private final List<AfterCommit> callbacks = new ArrayList<>();
    private @Nullable CommandContext context;
    private @Nullable DbSqlSession session;
    private @Nullable T result;
    private boolean flushed;

    InboxCommand(Function<DbSqlSession, T> work) {
        this(work, /* pipelined= */ false);
    }

    InboxCommand(Function<DbSqlSession, T> work, boolean pipelined) {
        this.work = work;
        this.pipelined = pipelined;
    }

    @Override
    public boolean isPipelined() {
        return pipelined;
    }

    /** Remembers a callback for {@link #runSkippedCallbacks}, if the context belongs to an inbox transaction. */
    static void track(@Nullable CommandContext context, AfterCommit callback) {
        if (context != null
                && NestedCommand.outermost(context).getAttribute(ATTRIBUTE) instanceof InboxCommand<?> command) {
            command.callbacks.add(callback);
        }
    }

    @Override
    public T execute(CommandContext current) {
        context = current;
        current.addAttribute(ATTRIBUTE, this);
        current.addCloseListener(this);
        DbSqlSession opened = current.getSession(DbSqlSession.class);
        session = opened;
        T returned = work.apply(opened);
        result = returned;
        return returned;
    }

    /**
     * Returns the work's result if the transaction reached its commit, which may have succeeded or failed; otherwise
     * null.
     */
    @Nullable
    T resultAtCommit() {
        return flushed ? result : null;
    }

    /** Returns the first exception of the command; null if it had none. */
    @Nullable
    Throwable failure() {
        return context == null ? null : context.getException();
    }

    /** Runs the {@link AfterCommit} callbacks that Flowable or Spring skipped because an earlier callback threw. */
    void runSkippedCallbacks() {
        callbacks.forEach(AfterCommit::runOnce);
    }

    /**
     * Forces the rollback. MyBatis skips the rollback if nothing was written through MyBatis, and closing the session
     * would then commit what a process step or hook wrote through JDBC. Under Spring the transaction manager rolls
     * back, and this method does nothing.
     */
    @Override
    public void closeFailure(CommandContext failed) {

        try {
            if (session != null) {
                session.getSqlSession().rollback(true);
            }
        } catch (RuntimeException e) {
            log.debug("The rollback failed; Flowable's own listeners must still run", e);
        }
    }

    @Override
    public void afterSessionsFlush(CommandContext committing) {
        flushed = true;
    }
}
