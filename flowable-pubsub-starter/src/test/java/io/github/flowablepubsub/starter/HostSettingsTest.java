package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.flowable.common.engine.impl.db.DbSqlSession;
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
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.ClassUtils;

/** Tests the manual's engine settings, and the warnings about others. */
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class HostSettingsTest {

    private static final String NO_DISPATCHER = "The engine's event dispatcher is off";

    private final TestApp testApp = new TestApp();

    @AfterEach
    void stop() {
        testApp.close();
    }

    static class TwoDatabases {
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
            return engine -> engine.setDataSource(flowableDataSource);
        }
    }

    static class WithoutDispatcher {
        @Bean
        EngineConfigurationConfigurer<SpringProcessEngineConfiguration> noEvents() {
            return engine -> engine.setEnableEventDispatcher(false);
        }
    }

    @Test
    void theManualsSecondDataSourceNeedsNoTransactionManager() {
        assumeFalse(
                ClassUtils.isPresent("org.flowable.app.spring.SpringAppEngineConfiguration", null),
                "the manual's bean is for the process starter");
        try (var app = testApp.run(TwoDatabases.class)) {
            TaskService tasks = app.getBean(TaskService.class);
            tasks.saveTask(tasks.newTask());

            assertThatThrownBy(() -> app.getBean(ManagementService.class).executeCommand(command -> {
                        tasks.saveTask(tasks.newTask());
                        command.getSession(DbSqlSession.class).flush();
                        throw new IllegalStateException("after the write");
                    }))
                    .hasStackTraceContaining("after the write");

            JdbcTemplate second = new JdbcTemplate(app.getBean("flowableDataSource", DataSource.class));
            assertThat(second.queryForList("select ID_ from ACT_RU_TASK")).hasSize(1);
        }
    }

    /** The identity engine shares the dispatcher, and switches it on again. */
    @Test
    void theLogWarnsIfTheEventDispatcherIsOff(CapturedOutput log) {
        testApp.run(WithoutDispatcher.class, "--flowable.idm.enabled=false").close();

        assertThat(log.getAll()).containsOnlyOnce(NO_DISPATCHER);
    }

    @Test
    void anOrdinaryAppWithTheManualsH2UrlGetsNoWarning(CapturedOutput log) throws SQLException {
        String url = Manual.block("docs/databases.md", "properties: h2").strip();
        try (var app = testApp.run("--" + url)) {
            assertThat(log).doesNotContain(NO_DISPATCHER);
            try (Connection connection = app.getBean(DataSource.class).getConnection()) {
                var session =
                        (SessionLocal) connection.unwrap(JdbcConnection.class).getSession();
                assertThat(session.getDatabase().getOptimizeReuseResults()).isFalse();
            }
        }
    }
}
