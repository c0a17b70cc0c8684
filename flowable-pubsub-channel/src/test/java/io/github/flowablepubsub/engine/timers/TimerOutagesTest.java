package io.github.flowablepubsub.engine.timers;

import static io.github.flowablepubsub.engine.timers.Deadlines.HELD;
import static io.github.flowablepubsub.inbox.ChannelPause.Scope.CONSUMPTION;
import static io.github.flowablepubsub.inbox.ChannelPause.Scope.DELIVERY;
import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.lab.Plug;
import io.github.flowablepubsub.operations.HeldTimer;
import io.github.flowablepubsub.operations.HeldTimer.Cause;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.subscriber.ConsumerStatus.State;
import io.github.flowablepubsub.testdb.TestDatabase;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.flowable.common.engine.impl.runtime.Clock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Lets deadlines pass while their payments are not stored, in ways that only the watermarks show to the node that runs
 * the timers. The lab's own node neither consumes nor runs jobs.
 */
@Tag("extended")
@Tag("slow")
class TimerOutagesTest {

    private static final String WATERMARKS = "FLW_PUBSUB_WATERMARK";

    private enum Role {
        CONSUMER,
        JOBS,
        BOTH
    }

    private record Member(Node node, Plug plug) {

        void stopJobs() {
            node.engine.getProcessEngineConfiguration().getAsyncExecutor().shutdown();
        }

        void awaitConsumer(State state) {
            eventually("the consumer to be " + state, () -> node.pubsub.consumers().stream()
                    .anyMatch(consumer -> consumer.state() == state));
        }
    }

    private final List<Member> members = new ArrayList<>();
    private Lab lab;
    private Deadlines orders;
    private String paid;
    private String unpaid;

    @BeforeEach
    void start() {
        lab = Lab.start(
                TestDatabase.POSTGRES.create(),
                Map.of(),
                settings -> settings.setSubscriberEnabled(false).setRelayEnabled(false),
                engine -> engine.setAsyncExecutorActivate(false));
        orders = new Deadlines(lab);
        lab.server.createTopic("payment");
        lab.node.deployEvents(Map.of("payment.event", Models.event("payment")));
        lab.node.deployProcess(Models.definitions(
                "payment", Deadlines.withDeadline(Deadlines.receive("payment"), Models.userTask("paid"))));
        paid = lab.startOrder("payment", "paid");
        unpaid = lab.startOrder("payment", "unpaid");
    }

    @AfterEach
    void stop() {
        for (Member member : members) {
            member.plug.plugIn();
            member.node.close();
            member.plug.closeConnections();
        }
        lab.close();
    }

    @ParameterizedTest
    @CsvSource({"afterStore, BOTH,", "afterCorrelation, CONSUMER, JOBS", "afterStore, BOTH, BOTH"})
    void paymentsThatAnOutageHasNackedHoldTheirTimersOverTheRetryDelay(String ack, Role first, Role second) {
        subscribe(SubscriptionOptions.DEFAULT.withRetryPolicy(Duration.ofSeconds(12)));
        deploy(lab.node, "payment", ", \"policy\": {\"ack\": \"" + ack + "\"}");
        Stream.of(first, second).filter(role -> role != null).forEach(this::join);
        awaitHealthyTimers();

        members.forEach(member -> member.plug.pull());
        orders.pay("payment", "paid");
        orders.pass(paid, unpaid);
        eventually("the nack", () -> members.stream()
                .flatMap(member -> member.node.pubsub.consumers().stream())
                .anyMatch(consumer -> consumer.nacked() > 0));
        members.forEach(member -> member.plug.plugIn());

        assertOnlyTheUnpaidOrderIsCancelled();
    }

    @Test
    void aPaymentThatTheInboxRefusesHoldsItsTimerOnTheOtherNode() {
        subscribe(SubscriptionOptions.DEFAULT);
        deploy(lab.node, "payment", "");
        join(Role.BOTH);
        join(Role.BOTH);
        awaitHealthyTimers();

        CompletableFuture<Member> receiver = refuseRows();
        orders.pay("payment", "paid");
        eventually("the insert to fail", receiver::isDone);
        receiver.join().stopJobs();
        orders.pass(paid, unpaid);
        assertBothStayHeld();
        members.forEach(member -> member.plug.hook = sql -> {});

        assertOnlyTheUnpaidOrderIsCancelled();
    }

    @Test
    void aConsumerTakesNoPaymentBeforeTheOtherNodesKnowOfIt() {
        subscribe(SubscriptionOptions.DEFAULT);
        deploy(lab.node, "payment", "");
        orders.pay("payment", "paid");
        Plug cutOff = new Plug(lab.database, 20);
        cutOff.hook = sql -> {
            if (sql.toLowerCase(Locale.ROOT).matches("(?s).*into flw_pubsub_(inbox|watermark).*")) {
                throw Plug.unavailable();
            }
        };
        Member newcomer = start(Role.CONSUMER, settings(), cutOff);
        eventually("its first attempt to connect", () -> newcomer.node.pubsub.consumers().stream()
                .anyMatch(consumer -> consumer.state() != State.CONNECTING));

        join(Role.BOTH);
        orders.pass(paid, unpaid);

        assertOnlyTheUnpaidOrderIsCancelled();
    }

    @Test
    void aConsumerAtItsBacklogLimitHoldsTheTimersOfTheNodeThatRunsJobs() {
        subscribe(SubscriptionOptions.DEFAULT);
        deploy(lab.node, "payment", ", \"consumer\": {\"pauseAtBacklog\": 2}");
        Member consumer = join(Role.CONSUMER);
        join(Role.JOBS);
        awaitHealthyTimers();
        orders.pause("payment", DELIVERY);
        for (String order : List.of("a", "b", "c")) {
            lab.startOrder("payment", order);
            orders.pay("payment", order);
        }
        awaitPause(consumer);

        orders.pay("payment", "paid");
        orders.pass(paid, unpaid);
        assertBothStayHeld();
        orders.resume("payment");

        assertOnlyTheUnpaidOrderIsCancelled();
    }

    @Test
    void lateMessagesThatFillTheBacklogDoNotHoldTheirOwnTimersForGood() {
        subscribe(SubscriptionOptions.DEFAULT);
        deploy(lab.node, "payment", ", \"consumer\": {\"pauseAtBacklog\": 1}");
        orders.pause("payment", DELIVERY);
        Member node = join(Role.BOTH);
        orders.pay("payment", "paid");
        orders.pay("payment", "unpaid");
        awaitPause(node);
        orders.pass(paid, unpaid);
        eventually("both timers to be held", () -> lab.database.count("ACT_RU_JOB", HELD) == 2);
        // As after an outage, the payments are later than the deadlines, which are later than the watermark.
        lab.inbox.sql("update FLW_PUBSUB_INBOX set PUBLISHED_AT_ = now() + interval '1 second'");

        orders.resume("payment");

        assertThat(orders.outcome(paid)).containsExactly("cancelled");
        assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
    }

    /** The deadlines pass before the node can notice the outage, and their grace ends after that. */
    @Test
    void timersWaitWhilePubSubIsUnreachable() {
        subscribe(SubscriptionOptions.DEFAULT);
        deploy(lab.node, "payment", "");
        Member node = join(Role.BOTH);
        awaitHealthyTimers();
        lengthen(Duration.ofMinutes(10), paid, unpaid);

        lab.server.failStreams("payment-sub", Status.PERMISSION_DENIED);
        orders.pay("payment", "paid");
        orders.pass(paid, unpaid);
        assertBothStayHeld(Duration.ofSeconds(7));
        awaitCause(node, Cause.CONSUMER);
        lab.server.heal("payment-sub");

        assertOnlyTheUnpaidOrderIsCancelled();
    }

    @Test
    void aKilledNodeHoldsTimersUntilItsLeasesHaveReturned() {
        subscribe(SubscriptionOptions.DEFAULT);
        deploy(lab.node, "payment", "");
        Member killed = join(Role.BOTH, settings().setDatabasePatience(Duration.ofHours(1)));
        awaitHealthyTimers();
        killed.plug.pull();
        orders.pay("payment", "paid");
        eventually("the lease", () -> lab.server.stats("payment-sub").outstanding() == 1);
        orders.pass(paid, unpaid);

        Member survivor = join(Role.BOTH);
        assertBothStayHeld(Duration.ofSeconds(6));
        awaitCause(survivor, Cause.CONSUMER);

        killed.node.pubsub.stop(); // Pub/Sub takes the payment back, and the database hears nothing of it
        assertThat(orders.outcome(paid)).containsExactly("paid");
        lab.database.update("update " + WATERMARKS + " set EXPIRES_AT_ = RECORDED_AT_");
        assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
        eventually("the dead row to be removed", () -> lab.database.count(WATERMARKS, "true") == 1);
    }

    @Test
    void aTimerGetsAHundredthOfItsLengthAsGraceButAtMost90Seconds() {
        subscribe(SubscriptionOptions.DEFAULT);
        deploy(lab.node, "payment", "");
        join(Role.BOTH);
        awaitHealthyTimers();
        String yearLong = lab.startOrder("payment", "yearLong");
        lengthen(Duration.ofDays(365), yearLong);
        lengthen(Duration.ofMinutes(5), unpaid);
        Instant due = Instant.now();

        Deadlines.dueAt(lab.node, Date.from(due), unpaid);
        Deadlines.dueAt(lab.node, Date.from(due.minusSeconds(90)), yearLong);

        assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
        assertThat(Duration.between(due, Instant.now())).isGreaterThan(Duration.ofMillis(2900));
        assertThat(orders.outcome(yearLong)).containsExactly("cancelled");
    }

    @Test
    void aChannelThatIsRenamedWhilePausedHoldsNoTimer() {
        subscribe(SubscriptionOptions.DEFAULT);
        deploy(lab.node, "payment", "");
        Member node = join(Role.BOTH);
        orders.pause("payment", CONSUMPTION);
        awaitPause(node);
        orders.pay("payment", "paid");
        orders.pass(paid, unpaid);
        awaitCause(node, Cause.PAUSE);

        deploy(node.node, "renamed", "");

        assertOnlyTheUnpaidOrderIsCancelled();
    }

    @Test
    void neitherAStoppedNodeNorAClockThatIsAheadHoldsATimer() {
        subscribe(SubscriptionOptions.DEFAULT);
        deploy(lab.node, "payment", "");
        Member stopped = join(Role.CONSUMER);
        join(Role.CONSUMER);
        Member jobs = join(Role.JOBS);
        eventually("both consumers to record", () -> lab.database.count(WATERMARKS, "STATE_ = 'PULLING'") == 2);

        stopped.node.pubsub.stop();
        awaitHealthyTimers();
        eventually("its row to be removed", () -> lab.database.count(WATERMARKS, "true") == 1);

        Clock clock = jobs.node.engine.getProcessEngineConfiguration().getClock();
        clock.setCurrentTime(Date.from(Instant.now().plus(Duration.ofDays(3))));
        try {
            assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
        } finally {
            clock.reset(); // all engines of the JVM share the time
        }
    }

    private void subscribe(SubscriptionOptions options) {
        lab.server.createSubscription("payment-sub", "payment", options);
    }

    private static void deploy(Node node, String key, String more) {
        node.redeployEvents(Map.of(
                key + ".channel", Models.channel(key, "payment-sub", "{}", "{\"fixedValue\": \"payment\"}", more)));
    }

    private PubSubSettings settings() {
        return Node.settings(lab.server.endpoint()).setDatabasePatience(Duration.ofSeconds(1));
    }

    private Member join(Role role) {
        return join(role, settings());
    }

    private Member join(Role role, PubSubSettings settings) {
        Member member = start(role, settings, new Plug(lab.database, 20));
        if (role != Role.JOBS) {
            member.awaitConsumer(State.RUNNING);
        }
        return member;
    }

    private Member start(Role role, PubSubSettings settings, Plug plug) {
        Node node = Node.start(lab.database, settings.setSubscriberEnabled(role != Role.JOBS), engine -> {
            Deadlines.pollOften(engine);
            engine.setDataSource(plug);
            engine.setAsyncExecutorActivate(role != Role.CONSUMER);
        });
        Member member = new Member(node, plug);
        members.add(member);
        return member;
    }

    private void awaitPause(Member member) {
        member.awaitConsumer(State.PAUSED);
        eventually("the streams to end", () -> lab.server.stats("payment-sub").openStreams() == 0);
    }

    /** Shows that timers fire, so that no hold of the start remains. */
    private void awaitHealthyTimers() {
        String order = lab.startOrder("payment", "healthy");
        orders.pass(order);
        assertThat(orders.outcome(order)).containsExactly("cancelled");
    }

    /** Lets each insert into the inbox fail, and returns the node that tries it first. */
    private CompletableFuture<Member> refuseRows() {
        CompletableFuture<Member> first = new CompletableFuture<>();
        members.forEach(member -> member.plug.hook = sql -> {
            if (sql.toLowerCase(Locale.ROOT).contains("into flw_pubsub_inbox")) {
                first.complete(member);
                throw Plug.unavailable();
            }
        });
        return first;
    }

    /** Lets the instances' timers have started so much earlier. */
    private void lengthen(Duration length, String... instances) {
        for (String instance : instances) {
            lab.database.update("update ACT_RU_EXECUTION set START_TIME_ = START_TIME_ - interval '"
                    + length.toSeconds() + " seconds' where PROC_INST_ID_ = '" + instance + "'");
        }
    }

    private void assertBothStayHeld() {
        assertBothStayHeld(Duration.ofSeconds(4));
    }

    /** Only time tells a hold from the moment that a healthy consumer takes to record. */
    private void assertBothStayHeld(Duration time) {
        String cancelled = "PROC_INST_ID_ in ('" + paid + "', '" + unpaid + "')";
        await().during(time)
                .atMost(Duration.ofMinutes(1))
                .failFast("An order was cancelled", () -> lab.database.count("ACT_RU_TASK", cancelled) > 0)
                .until(() -> lab.database.count("ACT_RU_JOB", HELD) == 2);
    }

    private void awaitCause(Member member, Cause cause) {
        eventually(
                "the timer to be held by " + cause, () -> member.node.pubsub.inbox().search(paid).heldTimers().stream()
                        .map(HeldTimer::cause)
                        .anyMatch(cause::equals));
    }

    private void assertOnlyTheUnpaidOrderIsCancelled() {
        assertThat(orders.outcome(paid)).containsExactly("paid");
        assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
    }
}
