package io.github.flowablepubsub.pipelining;

import io.github.flowablepubsub.support.CloseListener;
import java.util.List;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.interceptor.CommandContextCloseListener;
import org.flowable.common.engine.impl.interceptor.Session;
import org.flowable.variable.service.impl.types.EntityManagerSession;

/**
 * Delimits the flush with which a command ends. Writes are collected from the last listener before the flush until the
 * first one after it, so no listener of the application runs while a write is missing.
 */
final class FlushListener implements CloseListener {

    private final DeferredWrites writes;

    private FlushListener(DeferredWrites writes) {
        this.writes = writes;
    }

    static void addTo(CommandContext command, DeferredWrites writes) {
        FlushListener listener = new FlushListener(writes);
        command.addCloseListener(listener.new Last());
        command.getCloseListeners().add(0, listener); // Flowable's sort keeps it ahead of others with its order
    }

    @Override
    public void afterSessionsFlush(CommandContext command) {
        writes.endFlush();
    }

    @Override
    public void closeFailure(CommandContext command) {
        writes.discard();
    }

    private final class Last implements CloseListener {

        @Override
        public void closing(CommandContext command) {
            List<CommandContextCloseListener> listeners = command.getCloseListeners();
            int last = listeners.size() - 1;
            if (!equals(listeners.get(last))) {
                listeners.add(new Last()); // Flowable goes through the list by index, and so reaches this one too
                return;
            }
            listeners.remove(last); // a nested command would hand it over to the outer one
            if (command.getSessions().get(DbSqlSession.class) instanceof DbSqlSession session
                    && flushesAlone(command)) {
                writes.beginFlush(session.getDbSqlSessionFactory());
            }
        }

        @Override
        public Integer order() {
            return Integer.MAX_VALUE;
        }
    }

    /** Sessions are flushed in no fixed sequence, and that of JPA or of the application may need Flowable's rows. */
    private static boolean flushesAlone(CommandContext command) {
        for (Session session : command.getSessions().values()) {
            if (session instanceof EntityManagerSession || AppCode.is(session)) {
                return false;
            }
        }
        return true;
    }
}
