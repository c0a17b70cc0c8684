package io.github.flowablepubsub.store;

import com.google.common.base.Throwables;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.List;
import javax.sql.DataSource;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.jspecify.annotations.Nullable;

/** Takes part in the thread's Spring transaction. It uses reflection, because this module also runs without Spring. */
final class SpringTransaction {

    private static final String ENGINE = "org.flowable.common.spring.SpringEngineConfiguration";
    private static final String MANAGER = "org.springframework.transaction.PlatformTransactionManager";
    private static final String DEFINITION = "org.springframework.transaction.TransactionDefinition";
    private static final String STATUS = "org.springframework.transaction.TransactionStatus";
    private static final String JTA_MANAGER = "org.springframework.transaction.jta.JtaTransactionManager";
    private static final String SHARING_SOURCE = "org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy";
    private static final String CONNECTIONS = "org.springframework.jdbc.datasource.DataSourceUtils";
    private static final String CALLBACK = "org.springframework.transaction.support.TransactionSynchronization";
    private static final String CALLBACKS = CALLBACK + "Manager";

    private SpringTransaction() {}

    static boolean manages(AbstractEngineConfiguration engine) {
        return is(engine, ENGINE);
    }

    static boolean isManagedByJta(AbstractEngineConfiguration engine) {
        return manages(engine) && is(managerOf(engine), JTA_MANAGER);
    }

    private static Object managerOf(AbstractEngineConfiguration engine) {
        return call(type(ENGINE), engine, "getTransactionManager", List.of());
    }

    /** Has the running transaction write its pending changes, such as those of JPA. */
    static void flush(AbstractEngineConfiguration engine) {
        Object[] joinTheRunningOne = {null};
        Object status =
                call(type(MANAGER), managerOf(engine), "getTransaction", List.of(type(DEFINITION)), joinTheRunningOne);
        call(type(STATUS), status, "flush", List.of());
    }

    /** Returns whether all callers within a transaction get the same connection from this data source. */
    static boolean sharesConnectionsOf(DataSource source) {
        return is(source, SHARING_SOURCE);
    }

    /** Returns the shared connection. Spring then keeps it until the transaction has completed, and closes it itself. */
    static Connection holdConnection(DataSource source) {
        Object pool = call(type(SHARING_SOURCE), source, "getTargetDataSource", List.of());
        return (Connection) call(type(CONNECTIONS), null, "getConnection", List.of(DataSource.class), pool);
    }

    /**
     * Registers callbacks that run before all others, and before Spring closes the shared connection. If
     * {@code afterCommit} throws, Spring skips the other callbacks of that kind, and the caller gets the exception.
     */
    static void runFirst(Runnable afterCommit, Runnable afterCompletion) {
        InvocationHandler handler = (self, method, arguments) -> {
            switch (method.getName()) {
                case "afterCommit" -> afterCommit.run();
                case "afterCompletion" -> afterCompletion.run();
                default -> {
                    return answer(self, method.getName(), arguments);
                }
            }
            return null;
        };
        Class<?> callback = type(CALLBACK);
        Object proxy = Proxy.newProxyInstance(callback.getClassLoader(), new Class<?>[] {callback}, handler);
        call(type(CALLBACKS), null, "registerSynchronization", List.of(callback), proxy);
    }

    private static @Nullable Object answer(Object callback, String method, Object[] arguments) {
        return switch (method) {
            case "getOrder" -> Integer.MIN_VALUE;
            case "hashCode" -> System.identityHashCode(callback);
            case "equals" -> callback == arguments[0];
            case "toString" -> "the Pub/Sub channel's own transaction";
            default -> null;
        };
    }

    private static boolean is(Object object, String type) {
        try {
            return Class.forName(type, false, SpringTransaction.class.getClassLoader())
                    .isInstance(object);
        } catch (ClassNotFoundException | LinkageError absent) {
            return false;
        }
    }

    private static Class<?> type(String name) {
        try {
            return Class.forName(name);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("This version of Spring lacks " + name, e);
        }
    }

    private static Object call(
            Class<?> type, @Nullable Object target, String method, List<Class<?>> parameters, Object... arguments) {
        try {
            return type.getMethod(method, parameters.toArray(Class<?>[]::new)).invoke(target, arguments);
        } catch (InvocationTargetException e) {
            Throwables.throwIfUnchecked(e.getTargetException());
            throw new IllegalStateException(e.getTargetException());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("This version of Spring lacks " + type.getName() + "." + method, e);
        }
    }
}
