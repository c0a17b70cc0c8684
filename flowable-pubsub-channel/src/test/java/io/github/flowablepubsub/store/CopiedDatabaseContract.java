package io.github.flowablepubsub.store;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.HeldTimer;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.subscriber.ConsumerStatus;
import io.github.flowablepubsub.testdb.Database;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Starts an app on a copy of a database that has an open order and unsent events. */
abstract class CopiedDatabaseContract {

    private static final String ORDER = Models.definitions(
            "order",
            Models.chainOf(
                            "<receiveTask id=\"wait\">" + Models.eventOf("orderCompleted") + "</receiveTask>",
                            Models.userTask("paid"))
                    + "<boundaryEvent id='deadline' attachedToRef='wait'><timerEventDefinition>"
                    + "<timeDuration>PT5M</timeDuration></timerEventDefinition></boundaryEvent>"
                    + Models.userTask("cancelled")
                    + Models.flow("deadline", "cancelled"));

    private static final String INVOICE = Models.chain(
            "invoice",
            Models.sendTask("row", "sent", "invoices", "<flowable:sendSynchronously>true</flowable:sendSynchronously>"),
            Models.sendTask("job", "sent", "invoices", ""));

    final PubSubServer server = PubSubServer.start();

    abstract Database create();

    /** Copies a database that no node uses. */
    abstract Database copy(Database original);

    @AfterEach
    void stopServer() {
        server.close();
    }

    @Test
    void aCopyNeitherConsumesNorPublishesNorCancels_untilTheManualsStatementConfirmsARestore() {
        Database original = create();
        String order = fill(original, "payments-sub");
        Database copy = copy(original);
        server.publish("payments", Models.completion("4711", 1));

        try (Node node = start(copy, settings())) {
            String refusal = refusalOf(node);
            assertThat(refusal).contains("seems to be a copy", "projects/sample/subscriptions/payments-sub");
            assertThat(refusal).contains(confirmation());
            passDeadline(node, order);
            eventually(
                    "the timer",
                    () -> isHeldForAConsumer(node, order) || !tasks(copy).isEmpty());
            eventually("both sends", () -> !server.published("invoices").isEmpty() || refusedSends(copy) == 2);
            assertThat(server.published("invoices")).isEmpty();
            assertThat(server.unacked("payments-sub")).isOne();
            assertThat(tasks(copy)).isEmpty();

            copy.update(confirmation());

            eventually("the order", () -> !tasks(copy).isEmpty());
            assertThat(tasks(copy)).containsExactly("paid");
            eventually("the sends", () -> unsent(copy) == 0);
            assertThat(server.published("invoices"))
                    .extracting(message -> message.getData().toStringUtf8().contains("row"))
                    .containsExactlyInAnyOrder(true, false);
        }
        try (Node restarted = start(copy, settings())) {
            assertThat(refusalOf(restarted)).isEmpty();
        }
    }

    /** Leaves an order that waits for its payment, an outbox row and a send job. Returns the order's instance. */
    String fill(Database database, String subscription) {
        server.createTopic("payments");
        server.createSubscription(subscription, "payments");
        String order;
        try (Node node = Node.start(database, settings())) {
            node.engine.getProcessEngineConfiguration().getAsyncExecutor().shutdown();
            node.deployEvents(Map.of(
                    "e.event", Models.EVENT,
                    "sent.event", Models.event("sent"),
                    "invoices.channel", Models.outbound("invoices", "{}"),
                    "payments.channel", Models.channel(subscription)));
            node.deployProcess(ORDER).deployProcess(INVOICE);
            assertThat(refusalOf(node)).isEmpty();
            order = startProcess(node, "order");
            startProcess(node, "invoice"); // its topic is missing
            eventually("the failed send", () -> database.count("FLW_PUBSUB_OUTBOX", "FAILURES_ > 0") == 1);
        }
        database.update("update FLW_PUBSUB_OUTBOX set NEXT_ATTEMPT_ = 0");
        database.update("update ACT_RU_JOB set LOCK_OWNER_ = null, LOCK_EXP_TIME_ = null");
        // Without its ordering key's lane, the job publishes by itself.
        database.update("update FLW_PUBSUB_OUTBOX set LANE_ = null");
        server.createTopic("invoices");
        return order;
    }

    PubSubSettings settings() {
        return Node.settings(server.endpoint()).setSweepInterval(Duration.ofMillis(200));
    }

    static Node start(Database database, PubSubSettings settings) {
        return Node.start(database, settings, engine -> {
            engine.getAsyncExecutorConfiguration().setDefaultAsyncJobAcquireWaitTime(Duration.ofMillis(100));
            engine.getAsyncExecutorConfiguration().setDefaultTimerJobAcquireWaitTime(Duration.ofMillis(100));
        });
    }

    static String confirmation() {
        return Manual.block("docs/databases.md", "sql: confirm").strip();
    }

    /** Waits until the node's consumer runs or has an error. Returns that error, or else an empty text. */
    static String refusalOf(Node node) {
        eventually("the consumer", () -> node.pubsub.consumers().stream()
                .anyMatch(consumer -> consumer.state() == ConsumerStatus.State.RUNNING || consumer.error() != null));
        ConsumerStatus consumer = node.pubsub.consumers().get(0);
        assertThat(consumer.isUp()).isEqualTo(consumer.error() == null);
        return Objects.requireNonNullElse(consumer.error(), "");
    }

    static List<String> tasks(Database database) {
        return database.strings("select TASK_DEF_KEY_ from ACT_RU_TASK");
    }

    static long unsent(Database database) {
        return database.count("ACT_RU_EXECUTION", "ACT_ID_ = 'job'") + database.count("FLW_PUBSUB_OUTBOX", "1 = 1");
    }

    private static long refusedSends(Database database) {
        return database.count("FLW_PUBSUB_OUTBOX", "LAST_ERROR_ like '%seems to be a copy%'")
                + database.count("ACT_RU_TIMER_JOB", "EXCEPTION_MSG_ like '%seems to be a copy%'");
    }

    private static String startProcess(Node node, String key) {
        return node.engine
                .getRuntimeService()
                .startProcessInstanceByKey(key, Map.of("auftragId", "4711"))
                .getId();
    }

    private static void passDeadline(Node node, String instance) {
        node.engine.getManagementService().executeCommand(command -> {
            CommandContextUtil.getTimerJobService()
                    .findTimerJobsByProcessInstanceId(instance)
                    .forEach(timer -> timer.setDuedate(Date.from(Instant.now())));
            return null;
        });
    }

    private static boolean isHeldForAConsumer(Node node, String instance) {
        return node.pubsub.inbox().search(instance).heldTimers().stream()
                .anyMatch(timer -> timer.cause() == HeldTimer.Cause.CONSUMER);
    }
}
