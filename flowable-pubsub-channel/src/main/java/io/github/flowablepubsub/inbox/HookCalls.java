package io.github.flowablepubsub.inbox;

import io.github.flowablepubsub.Internal;
import java.sql.Connection;
import java.util.List;
import java.util.Set;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;

/** Calls the application's hooks in the running transaction. Any failure is thrown as a {@link HookFailedException}. */
@Internal
public final class HookCalls {

    private HookCalls() {}

    /** Call after these messages of one channel were inserted. */
    public static void storing(List<StoreHook> hooks, InboxSession session, List<NewMessage> messages) {
        if (hooks.isEmpty() || messages.isEmpty()) {
            return;
        }
        try {
            for (StoreHook hook : hooks) {
                hook.storing(List.copyOf(messages), connection());
            }
            // A hook that swallows an SQL error may have lost the transaction, and the commit would not report that.
            NewMessage first = messages.get(0);
            if (session.inbox()
                    .known(first.channel(), Set.of(first.messageId()))
                    .isEmpty()) {
                throw new IllegalStateException("The transaction was rolled back; a hook must throw instead");
            }
        } catch (Exception | Error e) {
            throw failure("StoreHook", e);
        }
    }

    /** Call with locked rows, before they are cleared or removed. Skips those that another node has cleared meanwhile. */
    public static void archive(List<ArchiveHook> hooks, InboxSession session, List<Long> ids) {
        List<FinishedMessage> messages = session.operators().uncleared(ids).stream()
                .map(message -> new FinishedMessage(message, session))
                .toList();
        if (messages.isEmpty()) {
            return;
        }

        try {
            for (ArchiveHook hook : hooks) {
                hook.archive(messages, connection());
            }
        } catch (Exception | Error e) {
            throw failure("ArchiveHook", e);
        } finally {
            messages.forEach(FinishedMessage::detach);
        }
    }

    private static Connection connection() {
        return Context.getCommandContext()
                .getSession(DbSqlSession.class)
                .getSqlSession()
                .getConnection();
    }

    private static HookFailedException failure(String hook, Throwable cause) {
        if (cause instanceof InterruptedException) {
            Thread.currentThread().interrupt();
        }
        return new HookFailedException(hook, cause);
    }
}
