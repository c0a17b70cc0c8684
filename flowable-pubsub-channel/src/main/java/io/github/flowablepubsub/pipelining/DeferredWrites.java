package io.github.flowablepubsub.pipelining;

import io.github.flowablepubsub.support.Causes;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.apache.ibatis.exceptions.ExceptionFactory;
import org.apache.ibatis.executor.ErrorContext;
import org.apache.ibatis.mapping.MappedStatement;
import org.flowable.common.engine.api.FlowableOptimisticLockingException;
import org.flowable.common.engine.impl.db.DbSqlSessionFactory;
import org.flowable.common.engine.impl.db.HasRevision;
import org.flowable.common.engine.impl.persistence.entity.Entity;
import org.jspecify.annotations.Nullable;

/** Collects the writes of a flush, and sends them together. A miss or a failure throws what it would have thrown alone. */
final class DeferredWrites {

    /** The limits of one batch, far below the driver's 65,535 parameters. A larger statement is sent alone. */
    private static final int MAX_STATEMENTS = 100;

    private static final int MAX_PARAMETERS = 10_000;
    private static final int MAX_BYTES = 1024 * 1024;

    /** Each batch is a subtransaction. A transaction with more than 64 slows down all queries of the server. */
    private static final int MAX_BATCHES = 32;

    /**
     * A write that its caller takes for done.
     *
     * @param guarded the entity whose row the statement must change, if any
     * @param redo the work of {@link #deferring} that made this write, if any
     */
    private record Write(BoundStatement statement, @Nullable Entity guarded, @Nullable Runnable redo) {

        void check(int rows) {
            if (rows == 0 && redo != null) {
                redo.run();
            } else if (rows == 0 && guarded != null) {
                throw new FlowableOptimisticLockingException(
                        guarded + " was updated by another transaction concurrently");
            }
        }
    }

    private record Deferral(String statement, Runnable work) {}

    private final Batches batches;
    private final BulkInserts inserts;
    private List<Write> pending = new ArrayList<>();

    /** Names the entities' statements during a flush; null outside of one. */
    private @Nullable DbSqlSessionFactory flush;

    private @Nullable Deferral deferral;
    private int sentBatches;

    DeferredWrites(Batches batches, BulkInserts inserts) {
        this.inserts = inserts;
        this.batches = batches;
    }

    void beginFlush(DbSqlSessionFactory names) {
        flush = names;
    }

    void endFlush() {
        flush = null;
        send();
    }

    void discard() {
        flush = null;
        pending.clear();
    }

    void deferring(String statement, Runnable work) {
        deferral = new Deferral(statement, () -> {
            try {
                work.run();
            } catch (RuntimeException e) {
                throw Causes.unlogged(e);
            }
        });
        try {
            work.run();
        } finally {
            deferral = null;
        }
    }

    /** Returns whether the write is deferred. If not, the caller must {@link #send} the others before it. */
    boolean defer(MappedStatement mapped, @Nullable Object parameter) {
        Runnable redo = deferral != null && deferral.statement().equals(mapped.getId()) ? deferral.work() : null;
        if ((flush == null && redo == null) || !BoundStatement.canJoinOthers(mapped)) {
            return false;
        }
        BoundStatement statement = inserts.bind(mapped, parameter);
        if (statement.text().contains(";")) {
            return false; // the application's text may hold several statements, which would shift the counts
        }
        deferral = null;
        Entity guarded = parameter instanceof Entity entity && isGuarded(mapped, entity) ? entity : null;
        pending.add(new Write(statement, guarded, redo));
        return true;
    }

    /** Flowable checks the count of an entity's own update, and that of its own delete if it has a revision. */
    private boolean isGuarded(MappedStatement mapped, Entity entity) {
        DbSqlSessionFactory names = flush;
        String name = mapped.getId().substring(mapped.getId().lastIndexOf('.') + 1);
        return names != null
                && (name.equals(names.mapStatement(names.getUpdateStatement(entity)))
                        || (entity instanceof HasRevision
                                && name.equals(names.mapStatement(names.getDeleteStatement(entity.getClass())))));
    }

    void send() {
        if (pending.isEmpty()) {
            return;
        }
        List<Write> writes = pending;
        DbSqlSessionFactory during = flush;
        pending = new ArrayList<>();
        flush = null; // a work that runs again needs real counts
        for (int from = 0; from < writes.size(); ) {
            int to = endOfBatch(writes, from);
            sendTogether(writes.subList(from, to));
            from = to;
        }
        flush = during;
    }

    private static int endOfBatch(List<Write> writes, int from) {
        int limit = Math.min(writes.size(), from + MAX_STATEMENTS);
        long parameters = 0;
        long bytes = 0;
        for (int i = from; i < limit; i++) {
            parameters += writes.get(i).statement().values().size();
            bytes += writes.get(i).statement().size();
            if (i > from && (parameters > MAX_PARAMETERS || bytes > MAX_BYTES)) {
                return i;
            }
        }
        return limit;
    }

    private void sendTogether(List<Write> writes) {
        if (writes.size() == 1 || sentBatches == MAX_BATCHES) {
            writes.forEach(this::sendAlone);
            return;
        }
        sentBatches++;
        int[] counts;
        try {
            counts = batches.run(
                    writes.stream().map(Write::statement).toList(), 0, results -> counts(results, writes.size()));
        } catch (SQLException e) {
            if (!batches.undo()) {
                throw failure(writes.get(0), e);
            }
            writes.forEach(this::sendAlone);
            return;
        }
        for (int i = 0; i < counts.length; i++) {
            writes.get(i).check(counts[i]);
        }
    }

    private static int[] counts(PreparedStatement results, int writes) throws SQLException {
        int[] counts = new int[writes];
        for (int i = 0; i < writes; i++) {
            results.getMoreResults(); // the first result is the savepoint's
            counts[i] = results.getUpdateCount();
        }
        return counts;
    }

    private void sendAlone(Write write) {
        if (write.redo() != null) {
            write.redo().run();
            return;
        }
        try {
            write.check(batches.run(List.of(write.statement()), 1, PreparedStatement::getUpdateCount));
        } catch (SQLException e) {
            throw failure(write, e);
        }
    }

    /** Returns the exception of MyBatis' own session, which names the statement. */
    private static RuntimeException failure(Write write, Exception cause) {
        BoundStatement statement = write.statement();
        try {
            ErrorContext.instance()
                    .resource(statement.mapped().getResource())
                    .activity("setting parameters")
                    .object(statement.mapped().getParameterMap().getId())
                    .sql(statement.text());
            RuntimeException failure =
                    ExceptionFactory.wrapException("Error updating database.  Cause: " + cause, cause);
            return write.redo() == null ? failure : Causes.unlogged(failure);
        } finally {
            ErrorContext.instance().reset();
        }
    }
}
