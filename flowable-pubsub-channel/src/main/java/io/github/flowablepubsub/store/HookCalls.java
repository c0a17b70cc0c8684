package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.guard.CaughtFailures;
import io.github.flowablepubsub.inbox.ArchiveHook;
import io.github.flowablepubsub.inbox.FinishedMessage;
import io.github.flowablepubsub.inbox.FinishedMessages;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.StoreHook;
import io.github.flowablepubsub.support.MessageMdc;
import java.sql.Connection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;

/** Calls the application's hooks in the running transaction. Any failure is thrown as a {@link HookFailedException}. */
@Internal
public final class HookCalls {

    private interface Hook {
        void run() throws Exception;
    }

    private HookCalls() {}

    /** Calls the store hooks for messages of one channel that have just been inserted. */
    public static void storing(List<StoreHook> hooks, InboxSession session, List<NewMessage> messages) {
        if (hooks.isEmpty() || messages.isEmpty()) {
            return;
        }
        NewMessage first = messages.get(0);
        try (MessageMdc mdc = new MessageMdc()) {
            if (messages.size() == 1) {
                mdc.set(first.channel().key(), first.messageId(), first.eventKey(), first.correlationKey());
            } else {
                mdc.set(first.channel().key(), null, null, null);
            }
            for (StoreHook hook : hooks) {
                call("StoreHook", () -> hook.storing(List.copyOf(messages), connection()));
            }
            // If a hook swallowed an SQL error, the transaction may have been rolled back, and the commit would not
            // report that. So check that an inserted row is still there.
            if (session.inbox()
                    .known(first.channel(), Set.of(first.messageId()))
                    .isEmpty()) {
                throw new IllegalStateException("The transaction was rolled back; a hook must throw instead");
            }
        } catch (Exception | Error e) {
            throw failure("StoreHook", e);
        }
    }

    /**
     * Calls the archive hooks for locked rows, before the rows are cleared or deleted. Skips rows that another node has
     * cleared in the meantime.
     */
    public static void archive(List<ArchiveHook> hooks, InboxSession session, List<Long> ids) {
        AtomicBoolean returned = new AtomicBoolean();
        List<FinishedMessage> messages = session.cleanup().uncleared(ids).stream()
                .map(message -> FinishedMessages.of(message, () -> content(session, message, returned.get())))
                .toList();
        if (messages.isEmpty()) {
            return;
        }

        try {
            for (ArchiveHook hook : hooks) {
                call("ArchiveHook", () -> hook.archive(messages, connection()));
            }
        } catch (Exception | Error e) {
            throw failure("ArchiveHook", e);
        } finally {
            returned.set(true);
        }
    }

    private static void call(String name, Hook hook) {
        CaughtFailures.run(name, () -> {
            try {
                hook.run();
            } catch (Exception e) {
                throw failure(name, e);
            }
        });
    }

    private static InboxContent content(InboxSession session, InboxMessage message, boolean hookHasReturned) {
        if (hookHasReturned) {
            throw new IllegalStateException("The transaction of " + message.describe()
                    + " has ended; read its content before the archive hook returns");
        }
        return Objects.requireNonNull(session.operators().content(message.id()), "the row is locked");
    }

    private static Connection connection() {
        return Context.getCommandContext()
                .getSession(DbSqlSession.class)
                .getSqlSession()
                .getConnection();
    }

    private static HookFailedException failure(String hook, Throwable cause) {
        if (cause instanceof HookFailedException failed) {
            return failed;
        } else if (cause instanceof InterruptedException) {
            Thread.currentThread().interrupt();
        }
        return new HookFailedException(hook, cause);
    }
}
