package io.github.flowablepubsub.starter.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.lab.Host;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.lab.Recipes;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Timestamp;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.flowable.engine.ManagementService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Runs the files of {@code docs/recipes/deadline} with Flowable's job executor.
 * {@code -Ddeadline.orders} sets how many orders meet their timers.
 */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DeadlineRecipeTest {
    private static final int ORDERS = Integer.getInteger("deadline.orders", 30);

    private final PubSubServer server = PubSubServer.start();
    private final Database database = TestDatabase.POSTGRES.create();
    private final InboxTable inbox = new InboxTable(database);
    private final Billing billing = new Billing(new CopyOnWriteArrayList<>(), new CopyOnWriteArrayList<>());
    private Node node = startNode();

    /** Simulates an external billing system, whose calls a rollback does not undo. */
    public record Billing(List<String> booked, List<String> cancelled) {
        public void book(String reference, long amount) {
            booked.add(reference);
        }

        public void cancel(String orderId) {
            cancelled.add(orderId);
        }
    }

    @BeforeAll
    void deployRecipe() {
        server.createTopic("payments");
        server.createSubscription("payments-sub", "payments");
        node.deployEvents(Recipes.eventsAndChannels("deadline"));
        node.deployProcess(WaitingRecipe.DEADLINE.file());
        assertThat(node.pubsub.inbox().checkModels()).isEmpty();
    }

    @AfterEach
    void reset() {
        billing.booked().clear();
        billing.cancelled().clear();
    }

    @AfterAll
    void stop() {
        node.close();
        server.close();
    }

    @Test
    void onlyUnpaidOrdersAreCancelledAfterTheNodeWasDownOverTheirDeadline() {
        List<String> paid = startOrders("down", ORDERS);
        List<String> unpaid = startOrders("unpaid", 3);
        node.close();
        paid.forEach(this::pay);
        makeTimersDue();

        node = startNode();

        awaitEnd();
        assertThat(billing.booked()).containsExactlyInAnyOrderElementsOf(paid);
        assertThat(billing.cancelled()).containsExactlyInAnyOrderElementsOf(unpaid);
    }

    @Test
    void anOrderThatIsPaidBeforeItsDeadlineIsBooked() {
        pay(startOrders("early", 1).get(0));

        awaitEnd();
        assertThat(billing.booked()).containsExactly("early1");
        assertThat(billing.cancelled()).isEmpty();
    }

    @Test
    void aPaymentAfterTheCancellationIsParkedAsALeftoverWhenItsAlertIsDue() {
        startOrders("late", 1);
        makeTimersDue();
        awaitEnd();

        InboxTable.Row payment = inbox.messageInState(pay("late1"), "WAITING");
        inbox.age(payment.messageId(), Duration.ofHours(2));

        assertThat(inbox.messageInState(payment.messageId(), "PARKED").reason()).isEqualTo("LEFTOVER");
        assertThat(billing.cancelled()).containsExactly("late1");
        assertThat(billing.booked()).isEmpty();
    }

    /** A forgotten lock would keep an order from ending for an hour. */
    @Test
    void eachOrderWhosePaymentMeetsItsTimerIsEitherBookedOrCancelledOnce() {
        List<String> orders = startOrders("tie", ORDERS);

        orders.forEach(this::payAsTheTimerFires);

        awaitEnd();
        assertThat(Stream.concat(billing.booked().stream(), billing.cancelled().stream()))
                .containsExactlyInAnyOrderElementsOf(orders);
        assertThat(
                        database.strings(
                                "select CORRELATION_KEY_ from FLW_PUBSUB_INBOX where STATE_ = 'DONE' and CORRELATION_KEY_ like 'tie%'"))
                .containsExactlyInAnyOrderElementsOf(billing.booked());
    }

    private void payAsTheTimerFires(String order) {
        ManagementService jobs = node.engine.getManagementService();
        String timer = database.strings(
                        "select t.ID_ from ACT_RU_TIMER_JOB t join ACT_RU_EXECUTION e on e.ID_ = t.PROCESS_INSTANCE_ID_ where e.BUSINESS_KEY_ = '"
                                + order + "'")
                .get(0);
        pay(order);
        until(
                "the payment to be stored",
                () -> database.count("FLW_PUBSUB_INBOX", "CORRELATION_KEY_ = '" + order + "'") == 1);
        try {
            jobs.moveTimerToExecutableJob(timer);
        } catch (RuntimeException lostTheRace) {
            // If the delivery has lost too, its retry removes the timer.
            until(
                    "the delivery to remove the timer",
                    () -> database.count("ACT_RU_TIMER_JOB", "ID_ = '" + timer + "'") == 0);
        }
    }

    /** The executor starts with the app. A later start would unlock the jobs of the first deliveries while they run. */
    private Node startNode() {
        return Node.start(database, Node.settings(server.endpoint()), engine -> {
            engine.setBeans(Map.of("billing", billing, Host.KEEP_EXECUTOR_CONFIGURATION, true));
            engine.getAsyncExecutorConfiguration().setDefaultTimerJobAcquireWaitTime(Duration.ofMillis(200));
            engine.getAsyncExecutorConfiguration().setDefaultAsyncJobAcquireWaitTime(Duration.ofMillis(200));
        });
    }

    private List<String> startOrders(String prefix, int count) {
        List<String> orders =
                IntStream.rangeClosed(1, count).mapToObj(i -> prefix + i).toList();
        orders.forEach(order -> node.engine
                .getRuntimeService()
                .startProcessInstanceByKey("paymentDeadline", order, Map.of("orderId", order)));
        return orders;
    }

    /** The order's id serves as the payment's reference. */
    private String pay(String order) {
        String body = "{\"orderId\": \"%1$s\", \"reference\": \"%1$s\", \"amount\": 100}".formatted(order);
        return server.publish("payments", body, Map.of("eventType", "paymentReceived"));
    }

    private void makeTimersDue() {
        database.update(
                "update ACT_RU_TIMER_JOB set DUEDATE_ = '" + new Timestamp(System.currentTimeMillis() + 2) + "'");
    }

    private void awaitEnd() {
        until("all instances to end", () -> database.count("ACT_RU_EXECUTION", "1 = 1") == 0);
    }

    /** A job whose failure can't be recorded ends its executor thread with an exception, which fails no test. */
    private static void until(String what, Callable<Boolean> condition) {
        await(what)
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofMinutes(1))
                .until(condition);
    }
}
