package io.github.flowablepubsub.lab;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** A data source that notifies a listener before and after every connection, statement and commit. */
public final class InterceptedDataSource {

    private InterceptedDataSource() {}

    public enum Kind {
        CONNECT,
        STATEMENT,
        COMMIT
    }

    /**
     * A JDBC call that is about to run or, if {@code done} is true, has run.
     *
     * @param sql the SQL in lower case, with single spaces and without comments; empty for a connect or commit
     * @param texts the values of the statement's text parameters
     * @param transaction the SQL statements of the current transaction so far
     */
    public record Call(Kind kind, String sql, List<String> texts, List<String> transaction, boolean done) {
        public boolean isStatement(String... parts) {
            return kind == Kind.STATEMENT && contains(sql, parts);
        }

        /** Returns whether this call commits a transaction in which one statement contained all these SQL fragments. */
        public boolean isCommitOf(String... parts) {
            return kind == Kind.COMMIT && transaction.stream().anyMatch(statement -> contains(statement, parts));
        }

        private static boolean contains(String text, String... parts) {
            for (String part : parts) {
                if (!text.contains(part)) {
                    return false;
                }
            }
            return true;
        }
    }

    /** A listener that runs on the thread of the JDBC call. It may block, or throw to simulate a database failure. */
    public interface Interceptor {
        void on(Call call) throws SQLException;
    }

    public static DataSource wrap(DataSource source, Interceptor interceptor) {
        return proxy(DataSource.class, (self, method, args) -> {
            if (!method.getName().equals("getConnection")) {
                return invoke(source, method, args);
            }
            interceptor.on(new Call(Kind.CONNECT, "", List.of(), List.of(), false));
            Connection connection = (Connection) invoke(source, method, args);
            return connection(connection, interceptor);
        });
    }

    private static Connection connection(@Nullable Object target, Interceptor interceptor) {
        List<String> statements = new ArrayList<>();
        return proxy(Connection.class, (self, method, args) -> {
            String name = method.getName();
            if (name.equals("prepareStatement") && args != null) {
                Object statement = invoke(target, method, args);
                return statement(statement, normalised((String) args[0]), statements, interceptor);
            }
            if (name.equals("commit")) {
                List<String> transaction = List.copyOf(statements);
                interceptor.on(new Call(Kind.COMMIT, "", List.of(), transaction, false));
                Object result = invoke(target, method, args);
                statements.clear();
                interceptor.on(new Call(Kind.COMMIT, "", List.of(), transaction, true));
                return result;
            }
            if (name.equals("rollback") || name.equals("close")) {
                statements.clear();
            }
            return invoke(target, method, args);
        });
    }

    private static PreparedStatement statement(
            @Nullable Object target, String sql, List<String> statements, Interceptor interceptor) {
        List<String> texts = new ArrayList<>();
        return proxy(PreparedStatement.class, (self, method, args) -> {
            if (method.getName().equals("setString") && args != null && args[1] instanceof String text) {
                texts.add(text);
            }
            if (!method.getName().startsWith("execute")) {
                return invoke(target, method, args);
            }
            interceptor.on(new Call(Kind.STATEMENT, sql, texts, List.copyOf(statements), false));
            Object result = invoke(target, method, args);
            statements.add(sql);
            interceptor.on(new Call(Kind.STATEMENT, sql, texts, List.copyOf(statements), true));
            return result;
        });
    }

    private static String normalised(String sql) {
        return sql.replaceAll("/\\*.*?\\*/", " ").replaceAll("\\s+", " ").trim().toLowerCase(Locale.ROOT);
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
