package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.ManyRows;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a PostgreSQL database whose rows were copied without their sequences, as logical replication does. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MovedDatabaseTest {

    /** Each failed insert uses up an id, so the sequence must not be able to catch up during a test. */
    private static final int COPIED_ROWS = 2000;

    private static final HealthProperties HEALTH =
            new HealthProperties("DOWN", -1, "UP", Duration.ZERO, "UP", Duration.ZERO, "UP");

    private final Lab lab = Lab.start(
            TestDatabase.POSTGRES.create(),
            Map.of(),
            settings -> settings.setDatabasePatience(Duration.ofMillis(300)),
            engine -> engine.setEnableHistoricTaskLogging(true));

    @BeforeAll
    void copyRows() {
        ManyRows rows = new ManyRows(lab.database);
        rows.messages("earlier", COPIED_ROWS, "STATE_ = 'DONE'", "FINISHED_AT_ = current_timestamp");
        rows.insert("FLW_PUBSUB_AUDIT", COPIED_ROWS, "ACTION_ = 'RETRY'", "CHANNEL_KEY_ = 'earlier'");
        rows.insert("ACT_HI_TSK_LOG", COPIED_ROWS, "TASK_ID_ = 'earlier'", "TIME_STAMP_ = current_timestamp");
        lab.node.deployProcess(Models.chain("order", Models.catchEvent("wait"), Models.userTask("billed")));
        lab.server.createTopic("dead");
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @ParameterizedTest
    @CsvSource({
        "stored, afterStore, flw_pubsub_inbox_id__seq",
        "direct, afterCorrelation, flw_pubsub_inbox_id__seq",
        "logged, afterCorrelation, act_hi_tsk_log_id__seq"
    })
    void paymentsWaitWithoutANack_andAreBookedOnceAfterTheStatementInTheLog(
            String channel, String ack, String sequence) {
        lab.channel(
                channel,
                "{\"ack\": \"" + ack + "\"}",
                Lab.FIXED,
                SubscriptionOptions.DEFAULT.withDeadLetterTopic("dead", 5));
        List<String> orders = IntStream.range(0, 5).mapToObj(i -> channel + i).toList();
        List<String> instances =
                orders.stream().map(order -> lab.startOrder("order", order)).toList();
        Lab.eventually("health to be up", () -> health().status().equals("UP"));
        lab.database.update("alter sequence " + sequence + " restart");

        try (LogLines log = new LogLines()) {
            orders.forEach(order -> lab.publish(channel, Models.completion(order, 1)));
            // On a busy machine, health is down for a slow store before that store has failed.
            Lab.eventually("an outcome", () -> {
                var health = health();
                return (health.status().equals("DOWN")
                                && health.details().toString().contains(sequence))
                        || nacks(channel) > 0;
            });

            assertThat(nacks(channel)).isZero();
            assertThat(health().details().toString()).contains(sequence);
            String warning = log.all().stream()
                    .filter(line -> line.startsWith("WARN") && line.contains(sequence))
                    .findFirst()
                    .orElseThrow();
            lab.database.strings(warning.substring(warning.indexOf("select setval")));
        }

        lab.server.awaitEmpty(channel + "-sub", Duration.ofMinutes(1));
        Lab.eventually("the bookings", () -> instances.stream().allMatch(instance -> lab.tasks(instance) == 1));
        Lab.eventually("health to be up", () -> health().status().equals("UP"));
        assertThat(lab.inbox.rows("CHANNEL_KEY_ = '" + channel + "'"))
                .extracting(Row::state)
                .containsExactly("DONE", "DONE", "DONE", "DONE", "DONE");
        assertThat(nacks(channel)).isZero();
        assertThat(lab.server.published("dead")).isEmpty();
    }

    @Test
    void aStoredPaymentIsNotParkedForFlowablesSequence_andIsBookedOnceAfterTheManualsStatements() throws IOException {
        lab.channel("impatient", "{\"retry\": {\"giveUpAfter\": \"PT0S\"}}");
        String instance = lab.startOrder("order", "impatient");
        lab.database.update("alter sequence act_hi_tsk_log_id__seq restart");

        String message = lab.publish("impatient", Models.completion("impatient", 1));
        String failed = "MESSAGE_ID_ = '" + message + "' and LAST_ERROR_ like '%act_hi_tsk_log_id__seq%'";
        Lab.eventually("a failed attempt", () -> !lab.inbox.rows(failed).isEmpty());
        assertThat(lab.inbox.rows(failed)).extracting(Row::state).containsExactly("OPEN");

        Manual.block("docs/databases.md", "sequences").lines().forEach(lab.database::strings);
        lab.inbox.messageInState(message, "DONE");
        assertThat(lab.tasks(instance)).isOne();
    }

    @Test
    void anOperatorLearnsOfTheAuditTrailsSequence_andSucceedsAfterTheManualsStatements() throws IOException {
        lab.channel("repaired", "{}");
        Row parked = lab.inbox.messageInState(lab.publish("repaired", "{"), "PARKED");
        lab.database.update("alter sequence flw_pubsub_audit_id__seq restart");

        assertThat(discard(parked).toString()).contains("flw_pubsub_audit_id__seq", "select setval");

        Manual.block("docs/databases.md", "sequences").lines().forEach(lab.database::strings);
        assertThat(discard(parked)).isInstanceOf(RepairResult.Done.class);
    }

    private RepairResult discard(Row row) {
        var inbox = lab.node.pubsub.inbox();
        return inbox.discard(inbox.get(row.id()).orElseThrow().seen(), "erika", "cut off");
    }

    private long nacks(String channel) {
        return lab.server.stats(channel + "-sub").nacks();
    }

    private PubSubHealth.Report health() {
        return new PubSubHealth(lab.node.pubsub, HEALTH, null).report();
    }
}
