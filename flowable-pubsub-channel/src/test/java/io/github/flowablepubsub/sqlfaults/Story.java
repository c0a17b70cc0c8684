package io.github.flowablepubsub.sqlfaults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.channel.ChannelPolicy.Ack;
import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.support.Causes;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * The test scenario: the steps that one order takes through a {@link Shop}. Each step returns when its outcome is
 * visible.
 */
final class Story {

    /**
     * One step of the test scenario.
     *
     * @param messages how many messages the step publishes
     * @param nacks how many nacks the step causes without a fault; {@link #UNLIMITED} if the number depends on timing
     */
    record Step(String name, int messages, int nacks, Runnable play) {

        /** Returns whether the message that this step publishes is still unacked when the step ends. */
        boolean leavesMessage() {
            return messages > 0 && nacks == UNLIMITED;
        }
    }

    private static final int UNLIMITED = 100;

    private final Shop shop;
    private final String order;

    /** The expected final state and reason of each published message, by message id. */
    private final Map<String, String> endings = new HashMap<>();

    private final List<String> received = new ArrayList<>();
    private String early;
    private String unreadable;

    Story(Shop shop, String order) {
        this.shop = shop;
        this.order = order;
    }

    /**
     * Returns the steps. With {@code afterCorrelation}, Pub/Sub does the buffering, and nothing is parked or expires.
     */
    List<Step> steps() {
        if (shop.ack == Ack.AFTER_CORRELATION) {
            return List.of(
                    new Step("nack an early message", 1, UNLIMITED, this::nack),
                    new Step("start its instance", 0, UNLIMITED, this::start),
                    new Step("fail, with a successor", 2, 2, this::failWithSuccessor),
                    new Step("drop a copy", 1, 0, this::copy),
                    new Step("deliver and send", 1, 0, this::send));
        }
        return List.of(
                new Step("store and buffer", 1, 0, this::buffer),
                new Step("wake and deliver", 0, 0, this::start),
                new Step("fail, with a successor", 2, 0, this::failWithSuccessor),
                new Step("drop a copy", 1, 0, this::copy),
                new Step("park", 1, 0, this::park),
                new Step("edit", 0, 0, this::edit),
                new Step("deliver and send", 1, 0, this::send),
                new Step("expire", 1, 0, this::expire));
    }

    private void nack() {
        long before = shop.server.stats(Shop.SUBSCRIPTION).nacks();
        early = publishGood("paid");
        until("a nack", () -> shop.server.stats(Shop.SUBSCRIPTION).nacks() > before);
    }

    private void buffer() {
        early = publishGood("paid");
        awaitRow(early, "WAITING NO_MATCH");
    }

    private void start() {
        repeatUntil(
                () -> shop.database.count("ACT_RU_EXECUTION", "BUSINESS_KEY_ = '" + order + "'") > 0, () -> shop.node
                        .engine
                        .getRuntimeService()
                        .startProcessInstanceByKey("order", order, Map.of("auftragId", order, "received", "")));
        awaitRow(early, "DONE null");
    }

    private void failWithSuccessor() {
        shop.flaky.add(text("packed"));
        publishGood("packed");
        awaitRow(publishGood("shipped"), "DONE null");
    }

    private void copy() {
        String copy = publish(body("shipped"));
        until("the ack", () -> shop.server.unacked(Shop.SUBSCRIPTION) == 0);
        assertThat(row(copy)).as("the copy's row").isEmpty();
    }

    private void park() {
        unreadable = publish("{\"type\": \"corrected\", ");
        awaitRow(unreadable, "PARKED UNREADABLE");
    }

    private void edit() {
        long id = shop.inbox.messageInState(unreadable, "PARKED").id();
        PubSubInboxService operator = shop.node.pubsub.inbox();
        repeatUntil(
                () -> shop.database.count("FLW_PUBSUB_AUDIT", "INBOX_ID_ = " + id) > 0,
                () -> operator.editAndRetry(
                        operator.get(id).orElseThrow().seen(),
                        body("corrected").getBytes(UTF_8),
                        Map.of(),
                        "operator",
                        "cut off"));
        received.add(text("corrected"));
        endings.put(unreadable, "DONE null");
        awaitRow(unreadable, "DONE null");
    }

    private void send() {
        int before = shop.server.unacked("invoices-sub");
        publishGood("closed");
        until("the task after the send", () -> {
            assertThat(countOfInstance("ACT_RU_DEADLETTER_JOB", "PROCESS_INSTANCE_ID_"))
                    .isZero();
            return countOfInstance("ACT_RU_TASK", "PROC_INST_ID_") == 1;
        });
        assertThat(shop.server.unacked("invoices-sub")).isGreaterThan(before);
    }

    private void expire() {
        String id = publish(body("cancelled"));
        endings.put(id, "PARKED NO_MATCH");
        awaitRow(id, "PARKED NO_MATCH");
    }

    /** Checks that the order has received each good message once and in order, and that nothing is left behind. */
    void checkEnding() {
        assertThat(shop.database.strings(
                        "select TEXT_ from ACT_RU_VARIABLE where NAME_ = 'received' and PROC_INST_ID_ = " + instance()))
                .containsExactly(String.join(";", received) + ";");
        endings.forEach((id, ending) -> assertThat(row(id)).as(id).containsExactly(ending));

        assertThat(shop.server.unacked("dead-letters-sub")).isZero();
        until(
                "a dead-letter job for each parked message, and no other",
                () -> shop.database.count("ACT_RU_DEADLETTER_JOB", "1 = 1") == shop.database.rows("PARKED"));
        until(
                "a healthy node",
                () -> shop.node.pubsub.consumers().get(0).isUp()
                        && shop.node.pubsub.relayFailure().isEmpty());
    }

    private long countOfInstance(String table, String column) {
        return shop.database.count(table, column + " = " + instance());
    }

    private String instance() {
        return "(select ID_ from ACT_RU_EXECUTION where BUSINESS_KEY_ = '" + order + "')";
    }

    private String text(String event) {
        return order + " " + event;
    }

    private String body(String event) {
        return BillingLab.body(event, order, text(event));
    }

    private String publishGood(String event) {
        String id = publish(body(event));
        received.add(text(event));
        endings.put(id, "DONE null");
        return id;
    }

    private String publish(String body) {
        return shop.server.publish("orders", ByteString.copyFromUtf8(body), Map.of(), order);
    }

    private List<String> row(String messageId) {
        return shop.inbox.rows("MESSAGE_ID_ = '" + messageId + "'").stream()
                .map(row -> row.state() + " " + row.reason())
                .toList();
    }

    private void awaitRow(String messageId, String expected) {
        until("message " + messageId + " as " + expected, () -> row(messageId).contains(expected));
    }

    /**
     * Repeats an engine call until {@code done} confirms that the call took effect, as an application would after a
     * database failure.
     */
    private void repeatUntil(Callable<Boolean> done, Runnable call) {
        until("a call that takes effect", () -> {
            try {
                call.run();
            } catch (RuntimeException e) {
                assertThat(Causes.chain(e)).hasAtLeastOneElementOfType(SQLException.class);
            }
            return done.call();
        });
    }

    static void until(String what, Callable<Boolean> condition) {
        await(what)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(60))
                .atMost(Duration.ofSeconds(90))
                .until(condition);
    }
}
