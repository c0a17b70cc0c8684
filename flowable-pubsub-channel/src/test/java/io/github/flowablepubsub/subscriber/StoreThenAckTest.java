package io.github.flowablepubsub.subscriber;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.lab.FragileSource;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Guarantees "safe before ack" and "no message is lost": the commit precedes the ack, and every message is acked or
 * nacked.
 */
@Tag("safe-before-ack")
@Tag("no-message-is-lost")
@Tag("spring-boot")
class StoreThenAckTest {

    private static final String SUB = "completed-sub";

    private final PubSubServer server = PubSubServer.start();
    private final Database database = TestDatabase.H2.create();
    private final FragileSource fragile = new FragileSource(database.pool());
    private final InboxTable inbox = new InboxTable(database);
    private @Nullable Node node;

    @AfterEach
    void stop() {
        fragile.heal();
        if (node != null) {
            node.close();
        }
        server.close();
    }

    private void start() {
        server.createTopic("replies");
        server.createSubscription(SUB, "replies");
        restart();
        node().deployEvents(Map.of("e.event", Models.EVENT, "c.channel", Models.channel(SUB)))
                .deployProcess(Models.PROCESS);
        await().until(() -> server.stats(SUB).openStreams() == 1);
    }

    private void restart() {
        PubSubSettings settings = Node.settings(server.endpoint());
        node = Node.start(database, settings, configuration -> configuration.setDataSource(fragile.source()));
    }

    private Node node() {
        return Objects.requireNonNull(node);
    }

    private List<String> publish(int from, int count) {
        List<String> ids = new ArrayList<>();
        for (int i = from; i < from + count; i++) {
            ids.add(server.publish("replies", Models.completion("a" + i, i), Map.of()));
        }
        return ids;
    }

    private void startOrders(int from, int count) {
        for (int i = from; i < from + count; i++) {
            node().engine
                    .getRuntimeService()
                    .startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "a" + i));
        }
    }

    private long tasks() {
        return node().engine.getTaskService().createTaskQuery().count();
    }

    private void awaitStoredOnce(List<String> ids) {
        Lab.eventually("all stored", () -> inbox.count("select count(*) from FLW_PUBSUB_INBOX") >= ids.size());
        server.awaitEmpty(SUB, Duration.ofSeconds(60));
        assertThat(inbox.rows().stream().map(InboxTable.Row::messageId)).containsExactlyInAnyOrderElementsOf(ids);
    }

    /**
     * Runs an outage of a few seconds, and asserts that the consumer acks nothing, loses nothing and does not
     * busy-loop.
     */
    private void outage(Runnable begin) {
        start();
        begin.run();
        List<String> ids = publish(0, 50);
        Lab.eventually("tried and failed", () -> fragile.refusals.get() >= 2);
        long before = fragile.refusals.get();
        long beforeNacks = server.stats(SUB).nacks();
        Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(2)); // let database retries accumulate
        assertThat(fragile.refusals.get() - before)
                .as("a few tries in two seconds")
                .isLessThanOrEqualTo(20L);
        Lab.eventually("tried again", () -> fragile.refusals.get() > before);
        assertThat(server.stats(SUB).nacks() - beforeNacks).isLessThan(500);
        assertThat(server.stats(SUB).acks()).isZero();
        assertThat(inbox.rows()).isEmpty();
        fragile.heal();
        awaitStoredOnce(ids);
        startOrders(0, 50);
        Lab.eventually("each once", () -> tasks() == 50);
    }

    // Regression test for spring-attic/spring-cloud-gcp#2615
    @Test
    @Tag("extended")
    void nothingIsAckedWhileTheDatabaseRefusesInserts() {
        outage(() -> fragile.refuse(FragileSource::storesMessages, new SQLException("gone", "08006")));
    }

    // Regression test for spring-attic/spring-cloud-gcp#2074
    @Test
    void nothingIsAckedWhenTheCommitFails() {
        outage(fragile::failCommits);
    }

    @Test
    void aMessageThatTheDatabaseRejectsDoesNotAffectItsBatch() {
        start();
        // Make the table reject the message for order a25, unless that message is stored without its correlation key.
        inbox.sql("alter table FLW_PUBSUB_INBOX add constraint REFUSED_KEY check (CORRELATION_KEY_ <> 'a25')");
        List<String> ids = publish(0, 50);
        awaitStoredOnce(ids);
        InboxTable.Row raw = inbox.rows("MESSAGE_ID_ = '" + ids.get(25) + "'").get(0);
        assertThat(raw.correlationKey()).isNull();
        assertThat(Objects.requireNonNull(raw.bytes()).toStringUtf8()).isEqualTo(Models.completion("a25", 25));
        startOrders(0, 50);
        Lab.eventually("all correlated, also the raw one", () -> tasks() == 50);
    }

    @Tag("extended")
    @Test
    void batchesAreStoredWithoutWaitingUntilTheyAreFull() {
        start();
        List<String> warm = publish(0, 1);
        awaitStoredOnce(warm);
        long before = fragile.insertingCommits.get();
        List<String> ids = new ArrayList<>(warm);
        ids.addAll(publish(1, 1));
        // No other message follows, so this wait would time out if the consumer stored only full batches.
        await("the single one").until(() -> inbox.rows().size() == 2);
        awaitStoredOnce(ids);
        assertThat(fragile.insertingCommits.get() - before).isEqualTo(1);
        ids.addAll(publish(2, 2000));
        awaitStoredOnce(ids);
        assertThat(fragile.insertingCommits.get() - before).isBetween(5L, 400L);
    }

    // Regression test for camunda/connectors#2280, spinnaker/echo#327
    @Test
    void redeliveriesAreCountedAndAckedWithoutASecondRowOrDelivery() {
        start();
        startOrders(0, 3);
        List<String> ids = publish(0, 3);
        Lab.eventually("moved", () -> tasks() == 3);
        server.awaitEmpty(SUB, Duration.ofSeconds(60));
        for (int i = 1; i <= 3; i++) {
            int times = i;
            server.redeliver(SUB);
            Lab.eventually("counted", () -> inbox.rows().stream().allMatch(row -> row.duplicates() == times));
            server.awaitEmpty(SUB, Duration.ofSeconds(60));
        }
        assertThat(inbox.rows().stream().map(InboxTable.Row::messageId)).containsExactlyInAnyOrderElementsOf(ids);
        assertThat(inbox.rows()).allMatch(row -> row.state().equals("DONE"));
        assertThat(tasks()).isEqualTo(3);
        assertThat(node().pubsub.consumers().get(0).duplicates()).isEqualTo(9);
    }

    // Regression test for google-cloud-java#3065
    @Test
    void redeliveriesAfterLostAcksAreCountedAsDuplicates() {
        start();
        startOrders(0, 5);
        server.loseAcks(SUB, true);
        List<String> ids = publish(0, 5);
        Lab.eventually("moved", () -> tasks() == 5);
        Lab.eventually("acks lost", () -> server.stats(SUB).ignoredAcks() >= 5);
        server.loseAcks(SUB, false);
        server.expireLeases(SUB);
        awaitStoredOnce(ids);
        Lab.eventually("counted", () -> inbox.rows().stream().allMatch(row -> row.duplicates() >= 1));
        assertThat(tasks()).isEqualTo(5);
    }

    // Regression test for google-cloud-java#3752
    @Test
    @Tag("extended")
    void aStopEndsInBoundedTimeAndLosesNoMessage() {
        start();
        startOrders(0, 50);
        List<String> ids = publish(0, 2000);
        Lab.eventually("some stored", () -> !inbox.rows().isEmpty());
        // The manual recommends this grace period for the four steps of a shutdown.
        assertTimeoutPreemptively(Duration.ofMinutes(1), node()::close);
        node = null;
        // Google's client may drop acks at a stop, so a stored message may come again.
        assertThat(server.stats(SUB).acks())
                .as("acks, each of which needs a row")
                .isLessThanOrEqualTo(inbox.count("select count(*) from FLW_PUBSUB_INBOX"));
        // Pub/Sub redelivers a message that was in transit at the stop only after its ack deadline.
        server.expireLeases(SUB);
        restart();
        awaitStoredOnce(ids);
        Lab.eventually("each once", () -> tasks() == 50);
        assertThat(inbox.rows("STATE_ = 'DONE'"))
                .extracting(InboxTable.Row::messageId)
                .containsExactlyInAnyOrderElementsOf(ids.subList(0, 50));
    }
}
