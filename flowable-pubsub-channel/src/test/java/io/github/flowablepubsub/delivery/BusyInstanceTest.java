package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.FragileSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.eventregistry.api.InboundEventKeyDetector;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests messages for a busy instance, which is an instance that another delivery has locked.
 *
 * <p>A message's text controls the service task that it triggers. A text that starts with "hang" blocks the task until
 * the test releases it, and a duration makes the task sleep. The sweep interval is so long that no delivery can rely on
 * it.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("one-per-instance")
@Tag("nothing-stops-the-rest")
@Tag("spring-boot")
@Tag("extended")
@Tag("slow")
class BusyInstanceTest {

    private static final String BY_TYPE = "{\"jsonField\": \"type\"}";

    /** The {@code text} field of each message whose service task has started, in the order of starting. */
    private final List<String> steps = new CopyOnWriteArrayList<>();

    private final Attempts attempts = new Attempts();

    private final Map<String, CountDownLatch> hanging = new ConcurrentHashMap<>();
    private final AtomicInteger tests = new AtomicInteger();

    /** The correlation key of the current test's broadcasts. */
    private String audience;

    private Lab lab;
    private FragileSource fragile;

    /**
     * The bean that the test's service tasks call. Records the message's text, and blocks or sleeps if the text says
     * so.
     */
    public final class Step {
        public void run(DelegateExecution execution) {
            String text = (String) execution.getVariable("text");
            steps.add(text);
            if (text.startsWith("hang")) {
                Uninterruptibles.awaitUninterruptibly(latch(text));
            } else if (text.startsWith("PT")) {
                Uninterruptibles.sleepUninterruptibly(Duration.parse(text));
            }
        }
    }

    @BeforeAll
    void start() {
        fragile = startLab(Duration.ZERO);
    }

    /** Starts the test fixture, and returns a data source that the test can make fail. */
    private FragileSource startLab(Duration deliveryTimeout) {
        Database database = TestDatabase.H2.create();
        FragileSource source = new FragileSource(database.pool());
        lab = Lab.start(
                database,
                Map.of("step", new Step(), "detector", hangingDetector()),
                settings -> settings.setTracing(attempts)
                        .setSweepInterval(Duration.ofMinutes(10))
                        .setDatabasePatience(Duration.ofSeconds(2))
                        .setDeliveryTimeout(deliveryTimeout),
                engine -> {
                    engine.setDataSource(source.source());
                    // Flowable's job for leaving a multi-instance activity could conflict with the last delivery, whose
                    // retry would run the service task twice.
                    engine.setParallelMultiInstanceAsyncLeave(false);
                    attempts.watch(engine);
                });
        lab.node.deployEvents(Map.of("a.event", Models.event("a"), "all.event", Models.event("all")));
        lab.channel("one", "{}", BY_TYPE)
                .channel("two", "{}", BY_TYPE)
                .channel("news", "{\"cardinality\": \"all\"}", BY_TYPE)
                .channel("moreNews", "{\"cardinality\": \"all\"}", BY_TYPE)
                .channel("direct", "{\"ack\": \"afterCorrelation\"}", BY_TYPE, SubscriptionOptions.ordered());
        channelWithConsumer("capped", "{}", "{\"maxConcurrentDeliveries\": 1}");
        channelWithConsumer("narrow", "{\"ack\": \"afterCorrelation\"}", "{\"maxOutstandingMessages\": 25}");

        lab.node.deployProcess(Models.definitions(
                "listener",
                "<startEvent id=\"start\"/><parallelGateway id=\"fork\"/>" + Bpmn.catching("x", "a") + step("xStep")
                        + Bpmn.catching("y", "all").replace("${auftragId}", "${audience}") + step("yStep")
                        + Bpmn.path("start", "fork", "x", "xStep", "x") + Bpmn.path("fork", "y", "yStep", "y")));
        lab.node.deployProcess(Models.chain(
                "parcels",
                "<subProcess id=\"parcel\"><multiInstanceLoopCharacteristics isSequential=\"false\">"
                        + "<loopCardinality>21</loopCardinality></multiInstanceLoopCharacteristics>"
                        + "<startEvent id=\"packed\"/>"
                        + Bpmn.catching("wait", "a").replace("${auftragId}", "${auftragId}-${loopCounter}")
                        + step("record") + Bpmn.path("packed", "wait", "record") + "</subProcess>"));
        return source;
    }

    /** Returns a key detector that works while a message is stored, and hangs when the relay reads the message. */
    private InboundEventKeyDetector<Object> hangingDetector() {
        return body -> {
            if (Thread.currentThread().getName().startsWith("pubsub-relay")) {
                Uninterruptibles.awaitUninterruptibly(latch("detector"));
            }
            return "a";
        };
    }

    private void channelWithConsumer(String key, String policy, String consumer) {
        lab.server.createTopic(key);
        lab.server.createSubscription(key + "-sub", key);
        lab.node.deployEvents(Map.of(
                key + ".channel", Models.channel(key, key + "-sub", policy, BY_TYPE, ", \"consumer\": " + consumer)));
    }

    private static String step(String id) {
        return "<serviceTask id=\"%s\" flowable:expression=\"${step.run(execution)}\"/>".formatted(id);
    }

    @BeforeEach
    void forgetSteps() {
        audience = "audience" + tests.incrementAndGet();
        steps.clear();
        hanging.clear();
    }

    @AfterEach
    void finishAll() {
        fragile.heal();
        hanging.values().forEach(CountDownLatch::countDown);
        Lab.eventually("the rest", () -> lab.database.rows("OPEN") == 0);
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private CountDownLatch latch(String text) {
        return hanging.computeIfAbsent(text, any -> new CountDownLatch(1));
    }

    private void startListeners(String... orders) {
        for (String order : orders) {
            lab.startProcess("listener", Map.of("auftragId", order, "audience", audience));
        }
    }

    private String publish(String channel, String key, String text) {
        return lab.publish(channel, Bpmn.body("a", key, text));
    }

    private String publishInOrder(String key, String text) {
        return lab.server.publish("direct", ByteString.copyFromUtf8(Bpmn.body("a", key, text)), Map.of(), key);
    }

    private String broadcast(String channel, String text) {
        return lab.publish(channel, Bpmn.body("all", audience, text));
    }

    /** Publishes a broadcast to a busy instance, and returns its id once a relay thread waits for that instance. */
    private String waitingBroadcast(String channel, String text) {
        long others = waitingThreads();
        String message = broadcast(channel, text);
        Lab.eventually("it to wait", () -> waitingThreads() > others);
        return message;
    }

    private void awaitTimeout(String broadcast) {
        Lab.eventually("the wait to time out", () -> attempts.steppedAside.contains(broadcast));
    }

    /** Publishes a message that blocks the service task it triggers. Returns the latch that releases the task. */
    private CountDownLatch hang(String channel, String key) {
        String text = "hang " + key;
        publish(channel, key, text);
        Lab.eventually("the hanging step", () -> steps.contains(text));
        return latch(text);
    }

    /** Publishes 20 messages for a busy instance, and returns their ids once each has had a delivery attempt. */
    private List<String> holdParcels(IntFunction<String> publish) {
        List<String> parcels = IntStream.rangeClosed(1, 20).mapToObj(publish).toList();
        Lab.eventually("all to be tried", () -> attempts.steppedAside.containsAll(parcels));
        return parcels;
    }

    /** Counts nacks on the node, because Google's client can drop the last nacks of a subscriber that stops. */
    private void awaitSubscriberGivingUp(String channel) {
        Lab.eventually("the subscriber to give up", () -> lab.node.pubsub.consumers().stream()
                .anyMatch(consumer -> consumer.channel().key().equals(channel) && consumer.nacked() > 0));
        Lab.eventually("no stream", () -> lab.server.stats(channel + "-sub").openStreams() == 0);
    }

    private void awaitDone(String message) {
        assertThat(lab.inbox.messageInState(message, "DONE").attempts()).isEqualTo(1);
    }

    /** Counts the threads that are waiting for a busy instance. */
    private static long waitingThreads() {
        return Attempts.threadsIn("LocalInstanceLocks.awaitChange");
    }

    private static void awaitWaitingThreads(int count) {
        Lab.eventually(count + " waiting deliveries", () -> waitingThreads() == count);
    }

    @Test
    void onAChannelThatAcksAfterDeliveryMessagesForABusyInstanceAreNotNackedAndBlockNoOthers() {
        lab.startOrder("parcels", "p");
        startListeners("p-other");
        CountDownLatch step = hang("direct", "p-0");
        List<String> parcels = holdParcels(i -> publishInOrder("p-" + i, "parcel"));

        awaitDone(publish("direct", "p-other", "quick"));
        step.countDown();

        parcels.forEach(this::awaitDone);
        assertThat(lab.server.stats("direct-sub").nacks()).isZero();
        assertThat(parcels.stream().mapToInt(attempts::tries).sum()).isLessThan(5 * parcels.size());
    }

    /** The flow-control limit fits the messages for the busy instance, but not their redeliveries as well. */
    @Test
    void redeliveriesAfterASubscriberRestartDoNotExhaustFlowControl() {
        lab.startOrder("parcels", "r");
        startListeners("r-other");
        CountDownLatch step = hang("one", "r-0");
        List<String> parcels = holdParcels(i -> publish("narrow", "r-" + i, "parcel"));

        fragile.refuse(sql -> sql.contains("flw_pubsub_"), new SQLException("gone", "08006"));
        String duringOutage = publish("narrow", "r-other", "during the outage");
        awaitSubscriberGivingUp("narrow");
        lab.server.expireLeases("narrow-sub");
        fragile.heal();

        awaitDone(duringOutage);
        awaitDone(publish("narrow", "r-other", "quick"));
        step.countDown();
        parcels.forEach(this::awaitDone);
        assertThat(steps).filteredOn("parcel"::equals).hasSameSizeAs(parcels);
    }

    @Test
    void aMessageThatWaitsForABusyInstanceIsNotOvertakenByLaterMessagesWithItsOrderingKey() {
        startListeners("held", "free");
        CountDownLatch step = hang("one", "held");
        String first = publishInOrder("held", "first");
        String second = lab.server.publish(
                "direct", ByteString.copyFromUtf8(Bpmn.body("a", "free", "second")), Map.of(), "held");
        Lab.eventually("the first try", () -> attempts.steppedAside.contains(first));
        awaitDone(publishInOrder("free", "another key"));

        step.countDown();

        awaitDone(second);
        assertThat(steps).containsExactly("hang held", "another key", "first", "second");
    }

    @Test
    void afterOneBroadcastTimesOutOnABusyInstanceTheNextBroadcastIsPostponedWithoutBlockingAThread() {
        startListeners("bad", "good");
        CountDownLatch step = hang("one", "bad");
        String first = waitingBroadcast("news", "news");
        awaitTimeout(first);

        startListeners("new");
        String second = broadcast("moreNews", "more news");
        Lab.eventually("the second to step aside", () -> {
            assertThat(waitingThreads()).isZero();
            return attempts.steppedAside.contains(second);
        });
        awaitDone(publish("one", "good", "quick"));
        step.countDown();

        awaitDone(first);
        awaitDone(second);
    }

    @Test
    void aBroadcastThatTimedOutOnABusyInstanceUsesALongerTimeoutOnItsNextAttempt() {
        startListeners("early", "late");
        CountDownLatch early = hang("one", "early");
        String message = waitingBroadcast("news", "news");
        awaitTimeout(message);
        CountDownLatch late = hang("one", "late");
        early.countDown();
        awaitWaitingThreads(1);
        int tries = attempts.steppedAside.count(message);

        // Keep the instance locked for longer than a broadcast's first attempt waits for a lock.
        Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(6));

        assertThat(attempts.steppedAside.count(message))
                .as("tries that have ended")
                .isEqualTo(tries);
        late.countDown();
        awaitDone(message);
    }

    @Test
    void twoWaitingBroadcastsDoNotDeadlockIfANewReceiverAppearsBetweenThem() {
        startListeners("d1", "d2");
        CountDownLatch step = hang("one", "d1");
        String first = waitingBroadcast("news", "news");
        startListeners("d3");
        String second = waitingBroadcast("moreNews", "more news");

        step.countDown();

        awaitDone(first);
        awaitDone(second);
        assertThat(attempts.tries(second))
                .as("tries of the one that is first in line")
                .isEqualTo(1);
    }

    /**
     * A broadcast that cancels all orders waits for one busy instance. A later message must not bill an idle instance
     * before the cancellation reaches it.
     */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aLaterMessageForAnIdleInstanceDoesNotOvertakeAWaitingBroadcast(int receiversOfTheHangingMessage) {
        for (int i = 0; i < receiversOfTheHangingMessage; i++) {
            startListeners(audience + "-busy");
        }
        startListeners(audience + "-free");
        CountDownLatch step = hang("news", audience + "-busy");
        String cancel = broadcast("news", "cancel");
        Lab.eventually("the broadcast's try", () -> waitingThreads() > 0 || attempts.tries(cancel) > 0);
        String bill = publish("one", audience + "-free", "bill");
        Lab.eventually("the later try", () -> attempts.tries(bill) > 0);

        step.countDown();

        awaitDone(cancel);
        awaitDone(bill);
        assertThat(steps).endsWith("cancel", "bill");
    }

    @Test
    void aLaterMessageDoesNotOvertakeTheSecondOfTwoBroadcasts() {
        startListeners("priced", "priced");
        lab.startProcess("listener", Map.of("auftragId", "priced", "audience", "none"));
        startListeners("unpriced");
        CountDownLatch step = hang("news", "priced");
        String cancel = broadcast("news", "cancel");
        Lab.eventually("the broadcast's try", () -> waitingThreads() > 0 || attempts.tries(cancel) > 0);
        String bill = publish("one", "unpriced", "bill");
        Lab.eventually("the later try", () -> attempts.tries(bill) > 0);

        step.countDown();

        awaitDone(cancel);
        awaitDone(bill);
        assertThat(steps).endsWith("cancel", "bill");
    }

    @Test
    void aBroadcastSkipsABusyInstanceThatSubscribedWhileTheBroadcastWaitedForLocks() {
        startListeners("n1", "n2");
        CountDownLatch step = hang("one", "n1");
        String message = waitingBroadcast("news", "news");
        // Let the first attempt time out, because the second attempt waits long enough for a slow machine.
        awaitTimeout(message);
        CountDownLatch next = hang("two", "n2");
        step.countDown();
        awaitWaitingThreads(1);
        startListeners("newcomer");
        var unused = hang("one", "newcomer");

        next.countDown();

        awaitDone(message);
        assertThat(steps).filteredOn("news"::equals).hasSize(2);
    }

    /**
     * The reason {@code IN_WORK} marks a running delivery. If a postponed message kept that reason, another node would
     * conclude that this node had crashed.
     */
    @Test
    void aMessageIsNotMarkedAsInProgressWhileItWaitsForAnInstanceLock() {
        startListeners("m1", "m2");
        var unused = hang("one", "m1");
        String waiting = waitingBroadcast("news", "news");
        lab.startProcess("listener", Map.of("auftragId", "m3", "audience", "none"));

        String later = publish("two", "m3", "hang later");

        Lab.eventually("the mark of a later step", () -> "IN_WORK"
                .equals(lab.inbox.messageInState(later, "OPEN").reason()));
        assertThat(lab.inbox.messageInState(waiting, "OPEN").reason()).isNull();
    }

    /**
     * Parsing a message can exhaust the heap and crash the node. Another node counts that crash as a failed attempt
     * only if the inbox row has the reason {@code IN_WORK}.
     */
    @Test
    void aMessageIsMarkedAsInProgressWhileItsEventKeyDetectorIsStillRunning() {
        lab.channel("detected", "{}", "{\"delegateExpression\": \"${detector}\"}");
        startListeners("read");

        String message = publish("detected", "read", "quick");

        Lab.eventually("the mark", () -> "IN_WORK"
                .equals(lab.inbox.messageInState(message, "OPEN").reason()));
        latch("detector").countDown();
        awaitDone(message);
    }

    @Test
    void aChannelAtItsConcurrencyLimitDoesNotBlockOtherChannelsFromAnIdleInstance() {
        startListeners("shared", "elsewhere");
        CountDownLatch step = hang("one", "shared");
        String first = publish("capped", "shared", "first");
        Lab.eventually("the first to step aside", () -> attempts.steppedAside.contains(first));
        var unused = hang("capped", "elsewhere");
        String second = publish("two", "shared", "second");
        Lab.eventually("the second to step aside", () -> attempts.steppedAside.contains(second));

        step.countDown();

        awaitDone(second);
    }

    /**
     * The 4 s wait for the busy instance plus the broadcast's two service tasks of 1.5 s exceed the 6 s delivery
     * timeout.
     */
    @Test
    void theTimeABroadcastWaitsForABusyInstanceDoesNotCountTowardsTheDeliveryTimeout() {
        Lab withoutTimeout = lab;
        try {
            var unused = startLab(Duration.ofSeconds(6));
            startListeners("t1", "t2");
            publish("one", "t1", "PT4S");
            Lab.eventually("the slow step", () -> steps.contains("PT4S"));

            awaitDone(broadcast("news", "PT1.5S"));
        } finally {
            lab.close();
            lab = withoutTimeout;
        }
    }

    /**
     * Both messages match the same event subscription. The first delivery makes the process loop, which replaces that
     * event subscription with a new one on the same execution.
     */
    @Test
    void twoBroadcastsThatRaceForTheSameLoopingInstancesEachTriggerEveryInstanceOnce() {
        startListeners("l1", "l2");
        String winner = broadcast("news", "hang news");
        Lab.eventually("the hanging step", () -> steps.contains("hang news"));
        String loser = waitingBroadcast("moreNews", "more news");

        latch("hang news").countDown();

        awaitDone(winner);
        awaitDone(loser);
        assertThat(steps).containsExactly("hang news", "hang news", "more news", "more news");
    }
}
