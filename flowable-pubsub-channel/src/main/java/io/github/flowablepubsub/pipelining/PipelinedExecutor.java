package io.github.flowablepubsub.pipelining;

import java.sql.SQLException;
import java.util.List;
import org.apache.ibatis.cursor.Cursor;
import org.apache.ibatis.executor.BatchResult;
import org.apache.ibatis.executor.SimpleExecutor;
import org.apache.ibatis.mapping.BoundSql;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.ResultHandler;
import org.apache.ibatis.session.RowBounds;
import org.apache.ibatis.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * MyBatis' usual executor, with deferred writes and prefetched reads. It acts below the session's cache, which so works
 * as ever. Statements reach the database in their sequence: whatever is not deferred sends the deferred writes first.
 */
final class PipelinedExecutor extends SimpleExecutor {

    final DeferredWrites writes;
    final Prefetch prefetch;

    PipelinedExecutor(Configuration configuration, Transaction transaction, BulkInserts inserts) {
        super(configuration, transaction);
        Batches batches = new Batches(configuration, transaction);
        this.writes = new DeferredWrites(batches, inserts);
        this.prefetch = new Prefetch(configuration, batches, this);
    }

    @Override
    public int doUpdate(MappedStatement statement, @Nullable Object parameter) throws SQLException {
        prefetch.forget();
        if (writes.defer(statement, parameter)) {
            return 1;
        }
        writes.send();
        return super.doUpdate(statement, parameter);
    }

    @Override
    @SuppressWarnings({"unchecked", "rawtypes"}) // as in the overridden method, the statement decides the rows' type
    public <E> List<E> doQuery(
            MappedStatement statement,
            @Nullable Object parameter,
            RowBounds bounds,
            @Nullable ResultHandler handler,
            BoundSql sql)
            throws SQLException {
        writes.send();
        List<Object> rows =
                handler == null && RowBounds.DEFAULT.equals(bounds) ? prefetch.answer(statement, sql) : null;
        return rows == null ? super.doQuery(statement, parameter, bounds, handler, sql) : (List<E>) rows;
    }

    @Override
    protected <E> Cursor<E> doQueryCursor(
            MappedStatement statement, @Nullable Object parameter, RowBounds bounds, BoundSql sql) throws SQLException {
        writes.send();
        return super.doQueryCursor(statement, parameter, bounds, sql);
    }

    @Override
    public List<BatchResult> doFlushStatements(boolean isRollback) {
        prefetch.forget();
        if (isRollback) {
            writes.discard();
        }
        writes.send();
        return List.of();
    }
}
