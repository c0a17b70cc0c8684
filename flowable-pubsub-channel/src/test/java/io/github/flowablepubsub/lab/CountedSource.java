package io.github.flowablepubsub.lab;

import io.github.flowablepubsub.testdb.TestDatabase;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A data source that measures the {@link StatementCost} of a node's statements as they run. On PostgreSQL and H2, each
 * measured statement is first run with {@code EXPLAIN ANALYZE} and rolled back, and then run normally.
 */
public final class CountedSource {

    /** An executed SQL statement, with the name of its thread and its measured cost. */
    public record Counted(String thread, String sql, long cost) {
        public boolean is(String... parts) {
            return List.of(parts).stream().allMatch(sql::contains);
        }
    }

    private record Parameter(Method setter, List<@Nullable Object> values) {}

    private final TestDatabase kind;
    private final DataSource source;
    private final List<Counted> counted = new CopyOnWriteArrayList<>();
    private volatile Predicate<String> threads = thread -> false;

    public CountedSource(TestDatabase kind, DataSource source) {
        this.kind = kind;
        this.source = source;
    }

    /** Starts measuring the SQL statements of threads whose name matches the predicate, until {@link #end}. */
    public void begin(Predicate<String> names) {
        counted.clear();
        threads = names;
    }

    /** Returns the statements measured since {@code begin} was called. */
    public List<Counted> sofar() {
        return List.copyOf(counted);
    }

    public List<Counted> end() {
        threads = thread -> false;
        return sofar();
    }

    public static long total(List<Counted> statements) {
        return statements.stream().mapToLong(Counted::cost).sum();
    }

    public DataSource source() {
        return proxy(DataSource.class, (self, method, args) -> {
            Object result = invoke(source, method, args);
            return method.getName().equals("getConnection") ? connection((Connection) result) : result;
        });
    }

    private Connection connection(@Nullable Connection target) {
        return proxy(Connection.class, (self, method, args) -> {
            Object result = invoke(target, method, args);
            return method.getName().equals("prepareStatement") && target != null && args != null
                    ? statement(target, (PreparedStatement) result, (String) args[0])
                    : result;
        });
    }

    private PreparedStatement statement(Connection connection, @Nullable PreparedStatement target, String sql) {
        List<Parameter> parameters = new ArrayList<>();
        return proxy(PreparedStatement.class, (self, method, args) -> {
            String name = method.getName();
            if (name.startsWith("set") && args != null && args.length >= 2) {
                parameters.add(new Parameter(method, new ArrayList<>(Arrays.asList(args))));
            } else if (name.startsWith("execute")
                    && threads.test(Thread.currentThread().getName())) {
                return counted(connection, sql, parameters, () -> invoke(target, method, args));
            }
            return invoke(target, method, args);
        });
    }

    private interface Execution {
        @Nullable
        Object run() throws Throwable;
    }

    private @Nullable Object counted(Connection connection, String sql, List<Parameter> parameters, Execution execution)
            throws Throwable {
        @Nullable Object[] result = new @Nullable Object[1];
        long cost;
        if (kind == TestDatabase.MARIADB) {
            cost = StatementCost.of(connection, () -> result[0] = execution.run());
        } else {
            if (kind != TestDatabase.H2 && (sql.stripLeading().startsWith("insert") || sql.contains(";insert"))) {
                // Warm up first, because a connection's first insert also reads sequences and foreign keys.
                explained(connection, sql, parameters);
            }
            cost = explained(connection, sql, parameters);
            result[0] = execution.run();
        }
        counted.add(new Counted(
                Thread.currentThread().getName(), sql.replaceAll("\\s+", " ").trim(), cost));
        return result[0];
    }

    private long explained(Connection connection, String sql, List<Parameter> parameters) throws SQLException {
        Savepoint before = connection.setSavepoint();
        long cost = StatementCost.of(kind, connection, sql, statement -> {
            try {
                for (Parameter parameter : parameters) {
                    invoke(statement, parameter.setter(), parameter.values().toArray());
                }
            } catch (Throwable e) {
                throw new SQLException(e);
            }
        });
        connection.rollback(before);
        return cost;
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static @Nullable Object invoke(@Nullable Object target, Method method, @Nullable Object @Nullable [] args)
            throws Throwable {
        try {
            return method.invoke(target, args);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }
}
