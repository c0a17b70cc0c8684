package io.github.flowablepubsub.store.transactions;

import java.sql.Connection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.spring.SpringEngineConfiguration;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Takes part in the thread's Spring transaction. Loaded only for an engine that Spring manages. */
final class SpringTransaction {

    private SpringTransaction() {}

    static boolean isManagedByJta(AbstractEngineConfiguration engine) {
        return managerOf(engine) instanceof JtaTransactionManager;
    }

    private static PlatformTransactionManager managerOf(AbstractEngineConfiguration engine) {
        return ((SpringEngineConfiguration) engine).getTransactionManager();
    }

    /**
     * Returns whether the app has a transaction manager besides the engine's. Within a transaction of that manager,
     * Flowable begins none.
     */
    static boolean hasAnotherManager(AbstractEngineConfiguration engine) {
        ApplicationContext app = ((SpringEngineConfiguration) engine).getApplicationContext();
        List<String> names = app == null ? List.of() : managerNames(app);
        return names.size() > 1 || (names.size() == 1 && !managerOf(engine).equals(singleton(app, names.get(0))));
    }

    /**
     * Returns whether both the engine's manager and another one that keeps callbacks have a transaction on this thread.
     * The callbacks belong to the inner one, and Spring does not reveal which that is.
     */
    static boolean isNestedWithAnotherManagers(AbstractEngineConfiguration engine) {
        ApplicationContext app = ((SpringEngineConfiguration) engine).getApplicationContext();
        return app != null
                && isRunning(engine)
                && managerNames(app).stream()
                        .anyMatch(name -> singleton(app, name) instanceof AbstractPlatformTransactionManager other
                                && other.getTransactionSynchronization()
                                        != AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER
                                && !resourceOf(other).equals(resourceOf(managerOf(engine)))
                                && running(other).isPresent());
    }

    /** Managers of one data source share their transactions, so each reports the other's as running. */
    private static Object resourceOf(PlatformTransactionManager manager) {
        return manager instanceof ResourceTransactionManager shared ? shared.getResourceFactory() : manager;
    }

    /** Names, because creating a manager's bean while the engine is built could close a cycle of beans. */
    private static List<String> managerNames(ApplicationContext app) {
        return List.of(app.getBeanNamesForType(PlatformTransactionManager.class, true, false));
    }

    private static @Nullable Object singleton(ApplicationContext app, String name) {
        return ((SingletonBeanRegistry) app.getAutowireCapableBeanFactory()).getSingleton(name);
    }

    static boolean keepsSynchronizations() {
        return TransactionSynchronizationManager.isSynchronizationActive();
    }

    /** Returns whether the engine's manager has a transaction on this thread. */
    static boolean isRunning(AbstractEngineConfiguration engine) {
        return running(managerOf(engine)).isPresent();
    }

    /** Has the running transaction write its pending changes, such as those of JPA. */
    static void flush(AbstractEngineConfiguration engine) {
        running(managerOf(engine)).ifPresent(TransactionStatus::flush);
    }

    private static Optional<TransactionStatus> running(PlatformTransactionManager manager) {
        try {
            return Optional.of(manager.getTransaction(
                    new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_MANDATORY)));
        } catch (IllegalTransactionStateException none) {
            return Optional.empty();
        }
    }

    /** Returns whether all callers within a transaction get the same connection from this data source. */
    static boolean sharesConnectionsOf(DataSource source) {
        return source instanceof TransactionAwareDataSourceProxy;
    }

    /** Returns the shared connection. Spring then keeps it until the transaction has completed, and closes it itself. */
    static Connection holdConnection(DataSource source) {
        return DataSourceUtils.getConnection(
                Objects.requireNonNull(((TransactionAwareDataSourceProxy) source).getTargetDataSource()));
    }
}
