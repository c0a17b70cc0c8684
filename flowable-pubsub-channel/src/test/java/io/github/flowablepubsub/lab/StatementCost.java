package io.github.flowablepubsub.lab;

import io.github.flowablepubsub.store.InboxFixture;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ibatis.mapping.BoundSql;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.session.SqlSession;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;

/**
 * Runs a statement in its own transaction, and reports its cost as the database counts it: buffers on PostgreSQL, rows
 * on MariaDB and H2. It never measures time.
 */
public final class StatementCost {

    private final InboxFixture fixture;

    public StatementCost(InboxFixture fixture) {
        this.fixture = fixture;
    }

    /** Runs a mapper's statement with these parameters and returns its cost. */
    public long of(Class<?> mapper, String statement, Object parameter) {
        return fixture.call(session -> {
            SqlSession sql = Objects.requireNonNull(Context.getCommandContext())
                    .getSession(DbSqlSession.class)
                    .getSqlSession();
            MappedStatement mapped = sql.getConfiguration().getMappedStatement(mapper.getName() + "." + statement);
            try {
                return cost(sql.getConnection(), mapped, parameter);
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private long cost(Connection connection, MappedStatement mapped, Object parameter) throws SQLException {
        BoundSql bound = mapped.getBoundSql(parameter);
        return of(
                fixture.database.kind(),
                connection,
                bound.getSql(),
                mapped.getLang().createParameterHandler(mapped, parameter, bound)::setParameters);
    }

    /** An action that runs the SQL statement to be measured. */
    public interface Runs {
        void run() throws Throwable;
    }

    /** Sets the parameters of a statement. */
    public interface Parameters {
        void set(PreparedStatement statement) throws SQLException;
    }

    /** Runs any statement on this connection and returns its cost. */
    public static long of(TestDatabase kind, Connection connection, String sql, Parameters parameters)
            throws SQLException {
        try (Statement counters = connection.createStatement();
                PreparedStatement statement = connection.prepareStatement(explained(kind, sql))) {
            if (kind == TestDatabase.MARIADB) {
                counters.execute("flush status");
            }
            parameters.set(statement);
            boolean hasRows = statement.execute();
            long cost = 0;
            for (int i = 0; i < statementsOf(sql).size(); i++) {
                StringBuilder output = new StringBuilder();
                if (i == 0 ? hasRows : statement.getMoreResults()) {
                    try (ResultSet result = statement.getResultSet()) {
                        while (result.next()) {
                            output.append(result.getString(1)).append('\n');
                        }
                    }
                }
                cost += switch (kind) {
                    case MARIADB -> handlerReads(counters);
                    case H2 -> sum(output, "scanCount: (\\d+)");
                    case POSTGRES, POSTGRES_14 ->
                        first(output, "\"Shared Hit Blocks\": (\\d+)")
                                + first(output, "\"Shared Read Blocks\": (\\d+)");
                };
            }
            return cost;
        }
    }

    /** Splits a pipelined batch. Its savepoint and its setting have no plan. */
    private static List<String> statementsOf(String sql) {
        return Stream.of(sql.split(";"))
                .filter(each -> !each.contains("savepoint FLW_PUBSUB_BATCH") && !each.startsWith("set local "))
                .toList();
    }

    private static String explained(TestDatabase kind, String sql) {
        return prefix(kind) + String.join(";" + prefix(kind), statementsOf(sql));
    }

    private static String prefix(TestDatabase kind) {
        return switch (kind) {
            case MARIADB -> "";
            case H2 -> "explain analyze ";
            case POSTGRES, POSTGRES_14 -> "explain (analyze, buffers, format json) ";
        };
    }

    /**
     * Runs the action and returns the rows it read, as the increase of MariaDB's read counters. Resetting the counters
     * instead would commit the transaction.
     */
    public static long of(Connection connection, Runs runs) throws Throwable {
        try (Statement counters = connection.createStatement()) {
            long first = handlerReads(counters);
            long before = handlerReads(counters);
            runs.run();
            long own = before - first;
            return handlerReads(counters) - before - own;
        }
    }

    /**
     * Returns a running total of the rows and index entries that a connection has read. On PostgreSQL, only differences
     * within one transaction are meaningful. Not for H2.
     */
    public static long rowsRead(TestDatabase kind, Connection connection) throws SQLException {
        try (Statement counters = connection.createStatement()) {
            if (kind == TestDatabase.MARIADB) {
                return handlerReads(counters);
            }
            try (ResultSet result = counters.executeQuery("select sum(pg_stat_get_xact_tuples_returned(oid))"
                    + " from pg_class where relnamespace = cast(current_schema() as regnamespace)")) {
                result.next();
                return result.getLong(1);
            }
        }
    }

    private static long handlerReads(Statement counters) throws SQLException {
        long reads = 0;
        try (ResultSet result = counters.executeQuery("show session status like 'Handler_read%'")) {
            while (result.next()) {
                reads += result.getLong(2);
            }
        }
        return reads;
    }

    private static long sum(CharSequence text, String regex) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .sum();
    }

    private static long first(CharSequence text, String regex) {
        Matcher matcher = Pattern.compile(regex).matcher(text);
        if (!matcher.find()) {
            throw new IllegalStateException("No " + regex + " in " + text);
        }
        return Long.parseLong(matcher.group(1));
    }
}
