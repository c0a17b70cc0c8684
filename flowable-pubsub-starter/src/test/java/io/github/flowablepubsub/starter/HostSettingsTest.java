package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.starter.fixtures.HealthView;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.common.spring.SpringEngineConfiguration;
import org.flowable.engine.ManagementService;
import org.flowable.engine.TaskService;
import org.flowable.spring.SpringProcessEngineConfiguration;
import org.flowable.spring.boot.EngineConfigurationConfigurer;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

/** Tests the warnings about an app's engine settings, and follows their advice. */
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class HostSettingsTest {

    private static final String NO_TRANSACTION = "Flowable's commands run without a transaction";
    private static final String FIX =
            "engine.setTransactionManager(new DataSourceTransactionManager(engine.getDataSource()))";
    private static final String NO_DISPATCHER = "The engine's event dispatcher is off";

    private static final boolean HAS_APP_ENGINE =
            ClassUtils.isPresent("org.flowable.app.spring.SpringAppEngineConfiguration", null);

    private final TestApp testApp = new TestApp();

    @AfterEach
    void stop() {
        testApp.close();
    }

    static class WithoutManager {
        @Bean
        static BeanPostProcessor flowableDatabase() {
            return configuring(engine -> {});
        }
    }

    static class WithManager {
        @Bean
        @Primary
        DataSource primaryDataSource() {
            return TestDatabase.H2.create().source();
        }

        @Bean
        DataSource flowableDataSource() {
            return TestDatabase.H2.create().source();
        }

        @Bean
        EngineConfigurationConfigurer<SpringProcessEngineConfiguration> flowableDatabase(
                @Qualifier("flowableDataSource") DataSource flowableDataSource) {
            return engine -> {
                engine.setDataSource(flowableDataSource);
                engine.setTransactionManager(new DataSourceTransactionManager(engine.getDataSource()));
            };
        }
    }

    static class WithManagerOfAppEngine {
        @Bean
        static BeanPostProcessor flowableDatabase() {
            return configuring(engine -> ((SpringEngineConfiguration) engine)
                    .setTransactionManager(new DataSourceTransactionManager(engine.getDataSource())));
        }
    }

    static class WithoutDispatcher {
        @Bean
        EngineConfigurationConfigurer<SpringProcessEngineConfiguration> noEvents() {
            return engine -> engine.setEnableEventDispatcher(false);
        }
    }

    /** Changes only the configuration that the manual names: the app engine's if there is one. */
    private static BeanPostProcessor configuring(Consumer<AbstractEngineConfiguration> more) {
        String outermost = HAS_APP_ENGINE ? "SpringAppEngineConfiguration" : "SpringProcessEngineConfiguration";
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean.getClass().getSimpleName().equals(outermost)) {
                    var engine = (AbstractEngineConfiguration) bean;
                    engine.setDataSource(TestDatabase.H2.create().source());
                    more.accept(engine);
                }
                return bean;
            }
        };
    }

    @Test
    void logAndHealthWarnOfAnEngineWithoutItsTransactionManager(CapturedOutput log) {
        try (var app = testApp.run(WithoutManager.class)) {
            HealthView health = new HealthView(app.getBean("flowablePubSubHealthIndicator"));

            assertThat(log.getAll()).containsOnlyOnce(NO_TRANSACTION).contains(FIX);
            assertThat(health.details().get("warnings")).asString().contains(NO_TRANSACTION, FIX);
            assertThat(health.status()).isEqualTo("UP");
            assertThat(tasksLeftByAFailedCommand(app)).isOne();
        }
    }

    @Test
    void theAdvisedLineGivesFlowablesCommandsATransactionExceptWithinOneOfThePrimary(CapturedOutput log) {
        assertThat(Manual.block("docs/databases.md", "java: second-data-source"))
                .contains(FIX);
        try (var app = testApp.run(HAS_APP_ENGINE ? WithManagerOfAppEngine.class : WithManager.class)) {
            assertThat(log).doesNotContain(NO_TRANSACTION);
            assertThat(new HealthView(app.getBean("flowablePubSubHealthIndicator")).details())
                    .asString()
                    .doesNotContain(NO_TRANSACTION);
            assertThat(tasksLeftByAFailedCommand(app)).isZero();

            app.getBean(TransactionTemplate.class).executeWithoutResult(primary -> {
                assertThat(tasksLeftByAFailedCommand(app)).isOne();
                primary.setRollbackOnly();
            });
        }
    }

    /** The identity engine shares the dispatcher, and switches it on again. */
    @Test
    void theLogWarnsIfTheEventDispatcherIsOff(CapturedOutput log) {
        testApp.run(WithoutDispatcher.class, "--flowable.idm.enabled=false").close();

        assertThat(log.getAll()).containsOnlyOnce(NO_DISPATCHER);
    }

    @Test
    void anOrdinaryAppWithTheManualsH2UrlGetsNeitherWarning(CapturedOutput log) throws SQLException {
        String url = Manual.block("docs/databases.md", "properties: h2").strip();
        try (var app = testApp.run("--" + url)) {
            assertThat(log).doesNotContain(NO_TRANSACTION, NO_DISPATCHER);
            try (Connection connection = app.getBean(DataSource.class).getConnection()) {
                var session =
                        (SessionLocal) connection.unwrap(JdbcConnection.class).getSession();
                assertThat(session.getDatabase().getOptimizeReuseResults()).isFalse();
            }
        }
    }

    private static long tasksLeftByAFailedCommand(ApplicationContext app) {
        TaskService tasks = app.getBean(TaskService.class);
        assertThatThrownBy(() -> app.getBean(ManagementService.class).executeCommand(command -> {
                    tasks.saveTask(tasks.newTask());
                    command.getSession(DbSqlSession.class).flush();
                    throw new IllegalStateException("after the first write");
                }))
                .hasStackTraceContaining("after the first write");
        return tasks.createTaskQuery().count();
    }
}
