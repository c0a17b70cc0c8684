package io.github.flowablepubsub.channel.capacity;

import java.sql.SQLException;
import java.util.List;
import java.util.OptionalInt;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Finds the maximum size of a connection pool. JDBC has no method for that, and the plugin depends on no pool library,
 * so this class uses reflection.
 */
final class PoolSize {
    /** The names of the pool size getters of HikariCP, MyBatis, DBCP 2, Tomcat, and c3p0 or UCP. */
    private static final List<String> GETTERS = List.of(
            "getMaximumPoolSize", "getPoolMaximumActiveConnections", "getMaxTotal", "getMaxActive", "getMaxPoolSize");

    private static final int MAX_WRAPPERS = 5;

    private PoolSize() {}

    static OptionalInt of(DataSource source) {
        Object pool = hikariWithin(source);
        for (int depth = 0; pool != null && depth < MAX_WRAPPERS; depth++) {
            for (String getter : GETTERS) {
                if (call(pool, getter) instanceof Integer size && size > 0) {
                    return OptionalInt.of(size);
                }
            }
            pool = call(pool, "getTargetDataSource"); // unwraps Spring's data source proxies
        }
        return OptionalInt.empty();
    }

    private static Object hikariWithin(DataSource source) {
        try {
            Class<?> hikari = Class.forName("com.zaxxer.hikari.HikariDataSource");
            return source.isWrapperFor(hikari) ? source.unwrap(hikari) : source;
        } catch (ClassNotFoundException | SQLException | RuntimeException e) {
            return source;
        }
    }

    private static @Nullable Object call(Object target, String getter) {
        try {
            return target.getClass().getMethod(getter).invoke(target);
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }
}
