package io.github.flowablepubsub.channel.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests that a node's one-second cache of event definitions never changes what happens to a message. The tests deploy
 * or delete a definition, on the same node or another, while the old definition is cached.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
@Tag("no-missed-wake-up")
class DefinitionChangeTest {

    private static final int FIELDS = 5;
    private static final Duration REMEMBERED = Duration.ofSeconds(1);

    private final Lab lab = Lab.start(TestDatabase.H2);
    private final Node other = Node.start(lab.database, deploying());

    /** Returns the settings of a node that only deploys: it runs neither consumers nor the relay. */
    private PubSubSettings deploying() {
        return Node.settings(lab.server.endpoint())
                .setRelayEnabled(false)
                .setSweepInterval(Duration.ofHours(1))
                .setSubscriberEnabled(false);
    }

    @BeforeAll
    void start() {
        lab.node.deployProcess(Models.PROCESS);
        lab.channel("fixed", "{}");
    }

    @AfterAll
    void stop() {
        other.close();
        lab.close();
    }

    /**
     * Returns an event definition with the fields {@code field0} to {@code field4}. The field with the index
     * {@code correlating} is the correlation parameter. Each test message has all five fields.
     */
    private static String event(String key, int correlating) {
        return "{\"key\": \"%s\", \"payload\": [%s]}"
                .formatted(
                        key,
                        IntStream.range(0, FIELDS)
                                .mapToObj(i -> "{\"name\": \"field%d\", \"type\": \"string\"%s}"
                                        .formatted(i, i == correlating ? ", \"correlationParameter\": true" : ""))
                                .collect(Collectors.joining(", ")));
    }

    private static String message(String value) {
        return IntStream.range(0, FIELDS)
                .mapToObj(i -> "\"field%d\": \"%s-%d\"".formatted(i, value, i))
                .collect(Collectors.joining(", ", "{", "}"));
    }

    /**
     * Deploys an event version that correlates by the field with the given index, and a process that waits for the
     * event. Starts an instance, and returns its id.
     */
    private static String deployAndWait(Node node, String key, int correlating, String value) {
        String process = key + "-" + value;
        node.deployEvents(Map.of(key + ".event", event(key, correlating)));
        node.deployProcess(Models.chain(
                process,
                Models.catchEvent("wait", key)
                        .replace(
                                "name=\"auftragId\" value=\"${auftragId}\"",
                                "name=\"field%d\" value=\"%s-%d\"".formatted(correlating, value, correlating)),
                Models.userTask("afterwards")));
        return node.engine
                .getRuntimeService()
                .startProcessInstanceByKey(process)
                .getId();
    }

    private void channel(String key) {
        lab.channel(key, "{}", "{\"fixedValue\": \"" + key + "\"}");
    }

    /**
     * Deploys an event version that correlates by {@code field0}, and delivers a message so that the node caches this
     * version.
     */
    private void warmUp(String key) {
        channel(key);
        String instance = deployAndWait(lab.node, key, 0, "warm");
        lab.inbox.messageInState(lab.publish(key, message("warm")), "DONE");
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    private void movesAtOnce(String key, String value, int correlating, String instance) {
        InboxTable.Row row = lab.inbox.messageInState(lab.publish(key, message(value)), "DONE");
        assertThat(row.correlationKey()).isEqualTo(value + "-" + correlating);
        assertThat(row.attempts()).isEqualTo(1);
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    @Test
    void anEventVersionDeployedOnAnotherNodeAppliesToTheNextMessage() {
        warmUp("other");
        for (int version = 1; version < FIELDS; version++) {
            movesAtOnce("other", "v" + version, version, deployAndWait(other, "other", version, "v" + version));
        }
    }

    @Test
    void anEventVersionDeployedOnThisNodeAppliesToTheNextMessage() {
        warmUp("own");
        for (int version = 1; version < FIELDS; version++) {
            movesAtOnce("own", "v" + version, version, deployAndWait(lab.node, "own", version, "v" + version));
        }
    }

    /**
     * The message starts waiting while the event correlates by {@code field0}. The receiver appears later, and
     * correlates by {@code field1}.
     */
    @Test
    void aWaitingMessageIsMatchedByTheNewCorrelationParameter() {
        warmUp("renamed");
        String message = lab.publish("renamed", message("new"));
        lab.inbox.messageInState(message, "WAITING");
        String instance = deployAndWait(other, "renamed", 1, "new");
        lab.inbox.messageInState(message, "DONE");
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    /**
     * The message's correlation key and order key come from the cached event version. A new version is deployed before
     * the message is delivered.
     */
    @Test
    void aStoredMessageIsDeliveredWithTheNewestEventVersion() throws SQLException {
        warmUp("between");
        boolean remembered = false;
        for (int version = 1; version < FIELDS; version++) {
            String value = "v" + version;
            String lane = value + "-" + (version - 1);
            lab.inbox.sql("insert into FLW_PUBSUB_LANE (CHANNEL_KEY_, ORDER_KEY_) values ('between', '" + lane + "')");
            String id;
            String instance;
            long stored;
            try (Connection connection = lab.database.source().getConnection();
                    Statement lock = connection.createStatement()) {
                connection.setAutoCommit(false);
                lock.execute("select * from FLW_PUBSUB_LANE where ORDER_KEY_ = '" + lane + "' for update");
                stored = System.nanoTime();
                id = lab.publish("between", message(value));
                assertThat(lab.inbox.messageInState(id, "OPEN").orderKey()).isEqualTo(lane);
                instance = deployAndWait(other, "between", version, value);
                connection.rollback();
            }
            assertThat(lab.inbox.messageInState(id, "DONE").attempts()).isEqualTo(1);
            assertThat(lab.tasks(instance)).isEqualTo(1);
            remembered |= System.nanoTime() - stored < REMEMBERED.toNanos();
        }
        assumeTrue(remembered, "This machine was too slow to deliver a message while the old version was cached");
    }

    @Test
    void theFirstDefinitionOfAPreviouslyUnknownEventAppliesToTheNextMessage() {
        channel("first");
        String unknown = lab.publish("first", message("nothing"));
        assertThat(lab.inbox.messageInState(unknown, "WAITING").reason()).isEqualTo("NO_EVENT_DEFINITION");
        movesAtOnce("first", "v3", 3, deployAndWait(other, "first", 3, "v3"));
    }

    @Test
    void aMessageWaitsIfThisNodeDeletedItsEventDefinition() {
        warmUp("here");
        isUnknownAfterDeletionBy(lab.node, "here");
    }

    @Test
    void aMessageWaitsIfAnotherNodeDeletedItsEventDefinition() {
        warmUp("there");
        isUnknownAfterDeletionBy(other, "there");
    }

    private void isUnknownAfterDeletionBy(Node node, String key) {
        String deployment = Objects.requireNonNull(node.events()
                        .createEventDefinitionQuery()
                        .eventDefinitionKey(key)
                        .singleResult())
                .getDeploymentId();
        // Reading this message fills the node's cache of event definitions.
        lab.inbox.messageInState(lab.publish("fixed", Models.completion("nobody-" + key, 1)), "WAITING");
        node.events().deleteDeployment(deployment);
        String id = lab.publish(key, message("afterwards"));
        InboxTable.Row row = lab.inbox.messageInState(id, "WAITING");
        assertThat(row.reason()).isEqualTo("NO_EVENT_DEFINITION");
        assertThat(row.attempts()).isEqualTo(1);
        assertThat(row.error()).contains(key);
        // once the definition is deployed again, the next message is delivered
        movesAtOnce(key, "v4", 4, deployAndWait(lab.node, key, 4, "v4"));
    }

    /** Simulates a crash after an event subscription is committed, but before the relay is notified of it. */
    @Test
    void aMessageThatPrecedesItsEventDefinitionIsDeliveredEvenIfTheRelayIsNotNotified() {
        channel("unnoticed");
        InboxTable.Row row = lab.inbox.messageInState(lab.publish("unnoticed", message("new")), "WAITING");
        assertThat(row.reason()).isEqualTo("NO_EVENT_DEFINITION");
        lab.inbox.sql("delete from FLW_PUBSUB_MATCH_KEY where INBOX_ID_ = " + row.id());
        String instance = deployAndWait(other, "unnoticed", 0, "new");
        lab.inbox.messageInState(row.messageId(), "DONE");
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }
}
