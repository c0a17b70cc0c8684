package io.github.flowablepubsub.store.transactions;

import com.google.common.base.Throwables;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.jspecify.annotations.Nullable;

/** Takes part in the thread's Spring transaction. It uses reflection, because this module also runs without Spring. */
final class SpringTransaction {

    private static final String ENGINE = "org.flowable.common.spring.SpringEngineConfiguration";
    private static final String MANAGER = "org.springframework.transaction.PlatformTransactionManager";
    private static final String BASE_MANAGER =
            "org.springframework.transaction.support.AbstractPlatformTransactionManager";
    private static final String RESOURCE_MANAGER = "org.springframework.transaction.support.ResourceTransactionManager";
    private static final String DEFINITION = "org.springframework.transaction.TransactionDefinition";
    private static final String STATUS = "org.springframework.transaction.TransactionStatus";
    private static final String JTA_MANAGER = "org.springframework.transaction.jta.JtaTransactionManager";
    private static final String SHARING_SOURCE = "org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy";
    private static final String CONNECTIONS = "org.springframework.jdbc.datasource.DataSourceUtils";
    private static final String CALLBACK = "org.springframework.transaction.support.TransactionSynchronization";
    private static final String CALLBACKS = CALLBACK + "Manager";
    private static final String BEANS = "org.springframework.beans.factory.ListableBeanFactory";
    private static final String CONTEXT = "org.springframework.context.ApplicationContext";
    private static final String SINGLETONS = "org.springframework.beans.factory.config.SingletonBeanRegistry";
    private static final String SIMPLE_DEFINITION =
            "org.springframework.transaction.support.DefaultTransactionDefinition";
    private static final String NONE_RUNNING = "org.springframework.transaction.IllegalTransactionStateException";
    private static final int PROPAGATION_MANDATORY = 2;
    private static final int SYNCHRONIZATION_NEVER = 2;
    private static final int STATUS_COMMITTED = 0;

    /** The methods of Spring's {@code TransactionSynchronization} that the plugin uses. */
    interface Callbacks {
        void suspend();

        void resume();

        void beforeCommit();

        void afterCommit();

        void afterCompletion(boolean committed);
    }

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

    /**
     * Returns whether the app has a transaction manager besides the engine's. Within a transaction of that manager,
     * Flowable begins none.
     */
    static boolean hasAnotherManager(AbstractEngineConfiguration engine) {
        Object app = appOf(engine);
        if (app == null) {
            return false;
        }
        List<String> names = managerNames(app);
        return names.size() > 1 || (names.size() == 1 && !managerOf(engine).equals(singleton(app, names.get(0))));
    }

    /**
     * Returns whether both the engine's manager and another one that keeps callbacks have a transaction on this thread.
     * The callbacks belong to the inner one, and Spring does not reveal which that is.
     */
    static boolean isNestedWithAnotherManagers(AbstractEngineConfiguration engine) {
        Object app = appOf(engine);
        return app != null
                && isRunning(engine)
                && managerNames(app).stream()
                        .map(name -> singleton(app, name))
                        .filter(Objects::nonNull)
                        .filter(other ->
                                keepsCallbacks(other) && !resourceOf(other).equals(resourceOf(managerOf(engine))))
                        .anyMatch(other -> running(other).isPresent());
    }

    /** Managers of one data source share their transactions, so each reports the other's as running. */
    private static Object resourceOf(Object manager) {
        return is(manager, RESOURCE_MANAGER)
                ? call(type(RESOURCE_MANAGER), manager, "getResourceFactory", List.of())
                : manager;
    }

    private static boolean keepsCallbacks(Object manager) {
        return is(manager, BASE_MANAGER)
                && !call(type(BASE_MANAGER), manager, "getTransactionSynchronization", List.of())
                        .equals(SYNCHRONIZATION_NEVER);
    }

    private static @Nullable Object appOf(AbstractEngineConfiguration engine) {
        return manages(engine) ? call(type(ENGINE), engine, "getApplicationContext", List.of()) : null;
    }

    /** Names, because creating a manager's bean while the engine is built could close a cycle of beans. */
    private static List<String> managerNames(Object app) {
        List<Class<?>> withoutCreating = List.of(Class.class, boolean.class, boolean.class);
        return List.of(
                (String[]) call(type(BEANS), app, "getBeanNamesForType", withoutCreating, type(MANAGER), true, false));
    }

    private static @Nullable Object singleton(Object app, String name) {
        Object beans = call(type(CONTEXT), app, "getAutowireCapableBeanFactory", List.of());
        return call(type(SINGLETONS), beans, "getSingleton", List.of(String.class), name);
    }

    static boolean keepsSynchronizations() {
        return (Boolean) call(type(CALLBACKS), null, "isSynchronizationActive", List.of());
    }

    /** Returns whether the engine's manager has a transaction on this thread. */
    static boolean isRunning(AbstractEngineConfiguration engine) {
        return running(managerOf(engine)).isPresent();
    }

    /** Has the running transaction write its pending changes, such as those of JPA. */
    static void flush(AbstractEngineConfiguration engine) {
        running(managerOf(engine)).ifPresent(status -> call(type(STATUS), status, "flush", List.of()));
    }

    private static Optional<Object> running(Object manager) {
        try {
            Object join = type(SIMPLE_DEFINITION).getConstructor(int.class).newInstance(PROPAGATION_MANDATORY);
            return Optional.of(call(type(MANAGER), manager, "getTransaction", List.of(type(DEFINITION)), join));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("This version of Spring lacks a constructor of " + SIMPLE_DEFINITION, e);
        } catch (RuntimeException e) {
            if (is(e, NONE_RUNNING)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    static @Nullable Object resource(Object key) {
        return call(type(CALLBACKS), null, "getResource", List.of(Object.class), key);
    }

    static void bind(Object key, Object resource) {
        call(type(CALLBACKS), null, "bindResource", List.of(Object.class, Object.class), key, resource);
    }

    static void unbind(Object key) {
        call(type(CALLBACKS), null, "unbindResourceIfPossible", List.of(Object.class), key);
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
    static void runFirst(Callbacks callbacks) {
        InvocationHandler handler = (self, method, arguments) -> {
            switch (method.getName()) {
                case "suspend" -> callbacks.suspend();
                case "resume" -> callbacks.resume();
                case "beforeCommit" -> callbacks.beforeCommit();
                case "afterCommit" -> callbacks.afterCommit();
                case "afterCompletion" -> callbacks.afterCompletion(arguments[0].equals(STATUS_COMMITTED));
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

    @SuppressWarnings("ReferenceEquality")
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
