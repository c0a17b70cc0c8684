package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.operations.TableState;
import io.github.flowablepubsub.starter.fixtures.HealthView;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Tests that the health indicator compares the inbox's state with the configured thresholds, and answers even while the
 * database hangs.
 */
class HealthTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final TestApp testApp = new TestApp();

    @AfterEach
    void stop() {
        testApp.close();
    }

    private static HealthView health(ConfigurableApplicationContext app) {
        return new HealthView(app.getBean("flowablePubSubHealthIndicator"));
    }

    private void park() {
        testApp.server.publish("replies", "{\"auftragId\": \"nobody\"}", Map.of());
    }

    @Test
    @Tag("extended")
    void aParkedMessageAddsAHealthWarningButLeavesTheStatusUp() {
        try (ConfigurableApplicationContext app = testApp.run(
                "--flowable.pubsub.policy.buffer.time-to-live=0s",
                "--flowable.pubsub.admin.console-url=https://a/console")) {
            HealthView health = health(app);
            await().atMost(PATIENCE)
                    .until(() -> String.valueOf(health.details().get("table")).contains("parked=0"));
            assertThat(health.details().toString()).contains("relay=running").doesNotContain("warnings");
            park();
            await().atMost(PATIENCE).until(() -> health.details().containsKey("warnings"));
            assertThat(String.valueOf(health.details().get("warnings")))
                    .contains("1 messages are parked, more than 0", "fix the cause");
            assertThat(health.details().get("console")).isEqualTo("https://a/console");
            assertThat(String.valueOf(health.details().get("table"))).contains("parked=1", "oldestOpen=PT0S");
            assertThat(health.status()).isEqualTo("UP");
        }
    }

    @Test
    @Tag("extended")
    void eachExceededLimitSetsItsHealthStatus_andTheWorstStatusWins() {
        try (ConfigurableApplicationContext app = testApp.run(
                "--flowable.pubsub.health.consumer-status=DISCONNECTED",
                "--flowable.pubsub.health.parked-above=-1",
                "--flowable.pubsub.health.oldest-waiting=1h",
                "--flowable.pubsub.health.oldest-waiting-status=LATE",
                "--flowable.pubsub.health.oldest-open=2h",
                "--flowable.pubsub.health.oldest-open-status=OUT_OF_SERVICE",
                "--flowable.pubsub.relay.sweep-interval=1h")) {
            HealthView health = health(app);
            JdbcTemplate rows = app.getBean(JdbcTemplate.class);
            park();
            await().atMost(PATIENCE).until(() -> rows.queryForList("select STATE_ from FLW_PUBSUB_INBOX", String.class)
                    .equals(List.of("WAITING")));
            rows.update("update FLW_PUBSUB_INBOX set RECEIVED_AT_ = timestamp '2020-01-01 00:00:00'");
            await().atMost(PATIENCE).until(() -> health.status().equals("LATE"));
            rows.update("insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, BODY_HASH_, ORDER_KEY_, STATE_,"
                    + " NEXT_ATTEMPT_, ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_) values ('orderReplies', 'm', 'h',"
                    + " 'k', 'OPEN', timestamp '2020-01-01 00:00:00', '{}', CURRENT_TIMESTAMP, CURRENT_TIMESTAMP)");
            await().atMost(PATIENCE).until(() -> health.status().equals("OUT_OF_SERVICE"));
            rows.update("update FLW_PUBSUB_INBOX set STATE_ = 'PARKED'");
            await().atMost(PATIENCE).until(() -> health.status().equals("UP"));
            testApp.server.deleteSubscription("completed-sub");
            await().atMost(PATIENCE).until(() -> health.status().equals("DISCONNECTED"));
        }
    }

    /** Simulates a hanging database with H2's exclusive mode, which blocks all other connections. */
    @Test
    void healthAnswersFromLocalStateWhileTheDatabaseHangs() throws SQLException {
        try (ConfigurableApplicationContext app = testApp.run()) {
            HealthView health = health(app);
            await().atMost(PATIENCE)
                    .until(() -> String.valueOf(health.details().get("table")).contains("parked=0"));
            try (Connection connection = app.getBean(DataSource.class).getConnection();
                    Statement exclusive = connection.createStatement()) {
                exclusive.execute("set exclusive 1");
                try {
                    testApp.server.failStreams("completed-sub", io.grpc.Status.PERMISSION_DENIED);
                    await().atMost(PATIENCE).until(() -> health.status().equals("DOWN"));
                } finally {
                    exclusive.execute("set exclusive 0");
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "parked-above=-2 | flowable.pubsub.health.parked-above is -2, allowed: -1 (never)",
                "parked-status=broken | flowable.pubsub.health.parked-status is broken, allowed: UP, DOWN",
                "oldest-open=-1s | flowable.pubsub.health.oldest-open is PT-1S, allowed: 0 (never)",
                "oldest-waiting=soon | flowable.pubsub.health.oldest-waiting"
            })
    void invalidHealthLimitsFailStartUp(String property, String message) {
        assertThatThrownBy(() ->
                        testApp.run("--flowable.pubsub.health." + property).close())
                .hasStackTraceContaining(message);
    }

    @Test
    void outdatedInboxCountsAreOmittedAndMarkedStale() {
        var old = new TableState.Snapshot(Map.of(), Map.of(), Instant.now().minusSeconds(570), Map.of());
        assertThat(PubSubHealth.table(old)).containsEntry("stale", true).doesNotContainKey("parked");
    }
}
