package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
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
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a PostgreSQL database whose rows were copied without their sequences, as logical replication does. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MovedDatabaseTest {

    /** Each failed insert uses up an id, so the sequence must not be able to catch up during a test. */
    private static final int COPIED_ROWS = 2000;

    private static final HealthProperties HEALTH =
            new HealthProperties("DOWN", -1, "UP", Duration.ZERO, "UP", Duration.ZERO, "UP");

    private final Lab lab = Lab.start(
            TestDatabase.POSTGRES.create(), Map.of(), settings -> settings.setDatabasePatience(Duration.ofMillis(300)));

    @BeforeAll
    void copyRows() {
        ManyRows rows = new ManyRows(lab.database);
        rows.messages("earlier", COPIED_ROWS, "STATE_ = 'DONE'", "FINISHED_AT_ = current_timestamp");
        rows.insert("FLW_PUBSUB_AUDIT", COPIED_ROWS, "ACTION_ = 'RETRY'", "CHANNEL_KEY_ = 'earlier'");
        lab.node.deployProcess(Models.chain("order", Models.catchEvent("wait"), Models.userTask("billed")));
        lab.server.createTopic("dead");
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    void paymentsWaitWithoutANack_andAreBookedOnceAfterTheStatementInTheLog(String ack) {
        lab.channel(
                ack,
                "{\"ack\": \"" + ack + "\"}",
                Lab.FIXED,
                SubscriptionOptions.DEFAULT.withDeadLetterTopic("dead", 5));
        List<String> orders = IntStream.range(0, 5).mapToObj(i -> ack + i).toList();
        List<String> instances =
                orders.stream().map(order -> lab.startOrder("order", order)).toList();
        Lab.eventually("health to be up", () -> health().status().equals("UP"));
        lab.database.update("alter sequence flw_pubsub_inbox_id__seq restart");

        try (LogLines log = new LogLines()) {
            orders.forEach(order -> lab.publish(ack, Models.completion(order, 1)));
            Lab.eventually("an outcome", () -> health().status().equals("DOWN") || nacks(ack) > 0);

            assertThat(nacks(ack)).isZero();
            assertThat(health().details().toString()).contains("flw_pubsub_inbox_id__seq");
            String warning = log.all().stream()
                    .filter(line -> line.startsWith("WARN") && line.contains("flw_pubsub_inbox_id__seq"))
                    .findFirst()
                    .orElseThrow();
            lab.database.strings(warning.substring(warning.indexOf("select setval")));
        }

        lab.server.awaitEmpty(ack + "-sub", Duration.ofMinutes(1));
        Lab.eventually("the bookings", () -> instances.stream().allMatch(instance -> lab.tasks(instance) == 1));
        Lab.eventually("health to be up", () -> health().status().equals("UP"));
        assertThat(lab.inbox.rows("CHANNEL_KEY_ = '" + ack + "'"))
                .extracting(Row::state)
                .containsExactly("DONE", "DONE", "DONE", "DONE", "DONE");
        assertThat(nacks(ack)).isZero();
        assertThat(lab.server.published("dead")).isEmpty();
    }

    @Test
    void anOperatorLearnsOfTheAuditTrailsSequence_andSucceedsAfterTheManualsStatements() throws IOException {
        lab.channel("repaired", "{}");
        Row parked = lab.inbox.messageInState(lab.publish("repaired", "{"), "PARKED");
        lab.database.update("alter sequence flw_pubsub_audit_id__seq restart");

        assertThat(discard(parked).toString()).contains("flw_pubsub_audit_id__seq", "select setval");

        ManualPage.snippet("databases.md", "sequences").lines().forEach(lab.database::strings);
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
