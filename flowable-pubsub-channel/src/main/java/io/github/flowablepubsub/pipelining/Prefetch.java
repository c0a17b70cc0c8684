package io.github.flowablepubsub.pipelining;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.ibatis.executor.ErrorContext;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.BoundSql;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.RowBounds;
import org.flowable.common.engine.impl.persistence.entity.Entity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends expected reads behind a query, and answers each of them once, in their sequence. Their entities reach Flowable's cache only if it
 * asks for them. A read that fails is dropped, so that the real query reports the failure.
 */
final class Prefetch {
    private static final Logger log = LoggerFactory.getLogger(Prefetch.class);

    /** A read to send. If it is chained, its statement takes the id from the read before it. */
    private record Planned(BoundStatement statement, boolean chained, BooleanSupplier untouched) {}

    private record Fetched(BoundStatement statement, List<Object> rows, BooleanSupplier untouched) {}

    private final Configuration configuration;
    private final Batches batches;
    private final Executor executor;
    private final List<Fetched> fetched = new ArrayList<>();
    private List<ExpectedRead> expected = List.of();
    private boolean onlyNext;

    Prefetch(Configuration configuration, Batches batches, Executor executor) {
        this.configuration = configuration;
        this.batches = batches;
        this.executor = executor;
    }

    void expect(List<ExpectedRead> reads, boolean onlyNext) {
        this.onlyNext = onlyNext;
        expected = reads;
        fetched.clear();
    }

    /** Drops the results, because a row may have changed. */
    void forget() {
        fetched.clear();
    }

    /** Returns the query's rows; null if the caller must run it. */
    @Nullable
    List<Object> answer(MappedStatement mapped, BoundSql sql) throws SQLException {
        if (!expected.isEmpty()) {
            List<ExpectedRead> reads = expected;
            expected = List.of();
            return BoundStatement.canJoinOthers(mapped) ? fetchBehind(BoundStatement.of(mapped, sql), reads) : null;
        }
        BoundStatement query = null;
        for (int i = 0; i < fetched.size(); i++) {
            Fetched each = fetched.get(i);
            if (each.statement().mapped().equals(mapped)) {
                query = query == null ? BoundStatement.of(mapped, sql) : query;
                if (each.statement().isSameAs(query)) {
                    fetched.subList(0, i + 1).clear(); // a token that loops back must not find the skipped ones
                    return each.untouched().getAsBoolean() ? each.rows() : null;
                }
            }
        }
        if (onlyNext) {
            forget();
        }
        return null;
    }

    private @Nullable List<Object> fetchBehind(BoundStatement query, List<ExpectedRead> reads) throws SQLException {
        List<Planned> planned = plan(reads);
        planned.removeIf(each -> each.statement().isSameAs(query));
        if (planned.isEmpty()) {
            return null;
        }
        List<BoundStatement> statements = new ArrayList<>(List.of(query));
        planned.forEach(each -> statements.add(each.statement()));
        ErrorContext.instance().sql(query.text());
        Batches.Reader<List<Object>> reader = results -> {
            List<Object> rows = rowsOf(query, results);
            keep(planned, results);
            return rows;
        };
        try {
            return onlyNext ? batches.runBriefly(statements, reader) : batches.run(statements, 1, reader);
        } catch (SQLException e) {
            if (!batches.undo()) {
                throw e;
            }
            log.debug("An expected read has failed", e);
            return null;
        }
    }

    private List<Planned> plan(List<ExpectedRead> reads) {
        List<Planned> planned = new ArrayList<>();
        for (ExpectedRead read : reads) {
            if (!configuration.hasStatement(read.statement(), false)) {
                break;
            }
            MappedStatement mapped = configuration.getMappedStatement(read.statement(), false);
            if (!BoundStatement.canJoinOthers(mapped)) {
                break;
            }
            boolean chained = read.parameter() == null;
            BoundStatement statement = chained
                    ? byIdOf(planned.get(planned.size() - 1).statement(), mapped)
                    : BoundStatement.of(mapped, mapped.getBoundSql(read.parameter()));
            planned.add(new Planned(statement, chained, read.untouched()));
        }
        return planned;
    }

    private BoundStatement byIdOf(BoundStatement source, MappedStatement byId) {
        String text = byId.getBoundSql("").getSql().replace("?", "(select ID_ from (" + source.text() + ") s limit 1)");
        BoundSql sql = new BoundSql(configuration, text, source.sql().getParameterMappings(), null);
        return new BoundStatement(byId, sql, source.values());
    }

    private void keep(List<Planned> planned, PreparedStatement results) {
        try {
            for (Planned each : planned) {
                BoundStatement statement = each.statement();
                List<Object> rows = rowsOf(statement, results);
                if (!each.chained()) {
                    fetched.add(new Fetched(statement, rows, each.untouched()));
                } else if (rows.size() == 1 && rows.get(0) instanceof Entity entity) {
                    MappedStatement byId = statement.mapped();
                    fetched.add(new Fetched(
                            BoundStatement.of(byId, byId.getBoundSql(entity.getId())), rows, each.untouched()));
                }
            }
        } catch (SQLException | RuntimeException e) {
            log.debug("Can't map the rows of an expected read", e); // such as a variable of an unknown type
        }
    }

    /** Maps the current result set, and moves on to the next. */
    private List<Object> rowsOf(BoundStatement statement, PreparedStatement results) throws SQLException {
        return configuration
                .newResultSetHandler(executor, statement.mapped(), RowBounds.DEFAULT, null, null, statement.sql())
                .handleResultSets(results);
    }
}
