package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.Reflection;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.lang.reflect.InvocationTargetException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.common.engine.impl.persistence.StrongUuidGenerator;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.cfg.StandaloneProcessEngineConfiguration;
import org.flowable.spring.SpringProcessEngineConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Checks the JDBC calls around one of the plugin's commands, on connections that no pool cleans up. */
@Tag("one-transaction")
@Tag("extended")
class OwnTransactionTest {

    private static final Set<String> WATCHED = Set.of("setAutoCommit", "commit", "rollback", "abort", "close");

    enum Engine {
        MANAGER_OF_ANOTHER_DATABASE,
        EXTERNALLY_MANAGED_WITHOUT_SPRING
    }

    private final Database database = TestDatabase.H2.create();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private volatile String failingCall = "";
    private ProcessEngine engine;
    private InboxTransactions transactions;

    @AfterEach
    void stop() {
        failingCall = "";
        engine.close();
    }

    @ParameterizedTest
    @EnumSource
    void aCommandCommitsOrRollsBackAsAWholeAndRestoresAutoCommit(Engine kind) {
        start(kind);

        assertThatThrownBy(this::writeAndFail).hasStackTraceContaining("after the write");
        assertThat(calls).endsWith("rollback", "setAutoCommit true", "close");
        assertThat(tasks()).isZero();

        transactions.call(session -> write());
        assertThat(calls).endsWith("commit", "setAutoCommit true", "close");
        assertThat(tasks()).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void aFailedCommitIsRolledBackAndSkipsTheCallbacks(Engine kind) {
        start(kind);

        assertThatThrownBy(() -> transactions.call(session -> {
                    AfterCommit.run(() -> calls.add("callback"));
                    failingCall = "commit";
                    return write();
                }))
                .hasRootCauseMessage("commit refused");

        assertThat(calls).doesNotContain("callback").endsWith("rollback", "setAutoCommit true", "close");
        assertThat(tasks()).isZero();
    }

    /** Restoring auto-commit mode would commit the open transaction. */
    @ParameterizedTest
    @EnumSource
    void aConnectionThatCannotRollBackIsAborted(Engine kind) {
        start(kind);
        failingCall = "rollback";

        assertThatThrownBy(this::writeAndFail).hasStackTraceContaining("after the write");

        assertThat(calls).doesNotContain("setAutoCommit true").endsWith("rollback", "abort", "close");
        assertThat(tasks()).isZero();
    }

    @Test
    void anEngineWithItsOwnManagerGetsNoFurtherCall() {
        DataSource source = watched(database.source());
        SpringProcessEngineConfiguration configuration = new SpringProcessEngineConfiguration();
        configuration.setTransactionManager(new DataSourceTransactionManager(source));
        start(configuration, source);

        transactions.call(session -> write());

        // The first commit precedes the isolation level's statement.
        assertThat(calls).containsExactly("setAutoCommit false", "commit", "commit", "setAutoCommit true", "close");
    }

    private void start(Engine kind) {
        if (kind == Engine.MANAGER_OF_ANOTHER_DATABASE) {
            SpringProcessEngineConfiguration configuration = new SpringProcessEngineConfiguration();
            configuration.setTransactionManager(
                    new DataSourceTransactionManager(TestDatabase.H2.create().source()));
            start(configuration, watched(database.source()));
        } else {
            ProcessEngineConfigurationImpl configuration = new StandaloneProcessEngineConfiguration();
            configuration.setTransactionsExternallyManaged(true);
            start(configuration, watched(database.source()));
        }
    }

    private void start(ProcessEngineConfigurationImpl configuration, DataSource source) {
        configuration.setDataSource(source);
        configuration.setBeans(new HashMap<>());
        configuration.setDatabaseSchemaUpdate("true");
        configuration.setDisableIdmEngine(true);
        configuration.setIdGenerator(new StrongUuidGenerator());
        configuration.setEngineName("own" + System.nanoTime());
        configuration.addConfigurator(new PubSubEngineConfigurator(new PubSubSettings().setAutoStart(false)));
        engine = configuration.buildProcessEngine();
        transactions = new InboxTransactions(configuration.getCommandExecutor(), source, (session, row, parked) -> {});
        calls.clear();
    }

    private boolean write() {
        engine.getTaskService().saveTask(engine.getTaskService().newTask());
        return true;
    }

    private void writeAndFail() {
        transactions.call(session -> {
            write();
            Context.getCommandContext().getSession(DbSqlSession.class).flush();
            throw new IllegalStateException("after the write");
        });
    }

    private long tasks() {
        return database.count("ACT_RU_TASK", "1 = 1");
    }

    private DataSource watched(DataSource source) {
        return new DelegatingDataSource(source) {
            @Override
            public Connection getConnection() throws SQLException {
                return watched(super.getConnection());
            }
        };
    }

    private Connection watched(Connection connection) {
        return Reflection.newProxy(Connection.class, (self, method, arguments) -> {
            String name = method.getName();
            if (WATCHED.contains(name)) {
                calls.add(name.equals("setAutoCommit") ? name + " " + arguments[0] : name);
            }
            if (name.equals(failingCall)) {
                throw new SQLException(name + " refused");
            }
            try {
                return method.invoke(connection, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }
}
