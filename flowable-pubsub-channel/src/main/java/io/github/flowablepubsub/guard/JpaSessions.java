package io.github.flowablepubsub.guard;

import io.github.flowablepubsub.support.version.FlowableFields;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.interceptor.Session;
import org.flowable.variable.service.impl.types.EntityManagerSession;
import org.flowable.variable.service.impl.types.EntityManagerSessionImpl;

/**
 * Passes the session for JPA variables between a command and its {@link NestedCommand}s.
 *
 * <p>A session that owns its entity manager must last until the commit, so all commands share it. Under Spring, a
 * session only borrows the entity manager of the current transaction, which may be an inner one. Each command then
 * opens its own session when it needs one, as each call of a subscriber does.
 */
final class JpaSessions {

    private JpaSessions() {}

    static void share(CommandContext outer, CommandContext nested) {
        Session session = outer.getSessions().get(EntityManagerSession.class);
        if (session != null && ownsEntityManager(session)) {
            nested.getSessions().putIfAbsent(EntityManagerSession.class, session);
        }
    }

    /** Moves a shared session to the outer command, so that the nested command neither flushes nor closes it. */
    static void handOver(CommandContext nested, CommandContext outer) {
        Session session = nested.getSessions().get(EntityManagerSession.class);
        if (session != null && ownsEntityManager(session)) {
            nested.getSessions().remove(EntityManagerSession.class);
            outer.getSessions().put(EntityManagerSession.class, session);
        }
    }

    private static boolean ownsEntityManager(Session session) {
        if (!(session instanceof EntityManagerSessionImpl standard)) {
            return true; // the application's own kind, which may lose changes if it is closed before the commit
        }
        return FlowableFields.handlesTransactions(standard) || FlowableFields.closesEntityManager(standard);
    }
}
