package io.github.flowablepubsub.starter;

import static io.github.flowablepubsub.operations.Sends.State.DEAD_LETTERED;
import static io.github.flowablepubsub.operations.Sends.State.FAILING;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.pubsub.v1.PubsubMessage;
import com.zaxxer.hikari.HikariDataSource;
import io.github.flowablepubsub.crash.TcpProxy;
import io.github.flowablepubsub.operations.Sends;
import io.github.flowablepubsub.server.FaultyPubSub;
import io.github.flowablepubsub.starter.fixtures.HealthView;
import io.grpc.Status;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Calendar;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.UUID;
import org.awaitility.core.ConditionFactory;
import org.flowable.common.engine.impl.util.DefaultClockImpl;
import org.flowable.engine.ManagementService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests send tasks during a Pub/Sub outage. The engine's clock is frozen, so a job is retried only when a test advances
 * the clock.
 */
@Tag("extended")
@Tag("slow")
class SendOutageTest {
    private static final String QUICK = "{\"timeout\": \"PT1S\"}";
    private static final String DATABASE = UUID.randomUUID().toString();

    private static volatile Instant now;

    private static FaultyPubSub pubSub;
    private static TcpProxy network;
    private static SendingApp app;

    @BeforeAll
    static void start() {
        now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        pubSub = new FaultyPubSub();
        network = new TcpProxy(pubSub.server.port());
        app = startNode();
    }

    private static SendingApp startNode() {
        return SendingApp.start(DATABASE, network.endpoint(), new DefaultClockImpl() {
            @Override
            public Date getCurrentTime() {
                return Date.from(now);
            }

            @Override
            public Calendar getCurrentCalendar() {
                return GregorianCalendar.from(now.atZone(ZoneOffset.UTC));
            }
        });
    }

    @AfterEach
    void deleteInstances() {
        var runtime = app.engine().getRuntimeService();
        soon().ignoreExceptions().untilAsserted(() -> runtime.createProcessInstanceQuery()
                .list()
                .forEach(instance -> runtime.deleteProcessInstance(instance.getId(), "the test is over")));
    }

    @AfterAll
    static void stop() throws IOException {
        // Unfreezes Flowable's clock. The app engine set the current time on this test's clock, and a time set on one
        // Flowable clock freezes all Flowable clocks in the JVM.
        new DefaultClockImpl().reset();
        app.close();
        network.close();
        pubSub.server.close();
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofSeconds(45));
    }

    private static void deploy(String name, String publisher, String taskExtensions) {
        pubSub.server.createTopic(name);
        app.deploy(name, publisher, taskExtensions);
    }

    /** Advances the clock, waits until no send job is due or running, and returns the channel's unsent events. */
    private static List<Sends.Send> after(Duration time, String channel) {
        now = now.plus(time);
        ManagementService jobs = app.engine().getManagementService();
        // A due timer job becomes an executable job. Counting in that order can't miss a job that is moving.
        soon().until(() -> jobs.createTimerJobQuery().executable().count() == 0
                && jobs.createJobQuery().count() == 0
                && app.unsent(channel).stream().allMatch(SendOutageTest::isAtRest));
        return app.unsent(channel);
    }

    private static boolean isAtRest(Sends.Send send) {
        Instant next = send.nextAttempt();
        return send.state() == DEAD_LETTERED || (next != null && next.isAfter(now));
    }

    private static void assertStateAfter(Duration time, String channel, Sends.State state) {
        assertThat(after(time, channel)).extracting(Sends.Send::state).containsExactly(state);
    }

    private static void assertGauge(String name, double value, String... tags) {
        MeterRegistry meters = app.context().getBean(MeterRegistry.class);
        soon().untilAsserted(() -> {
            // Reading this gauge, as a scrape would, registers the meters of newly deployed channels.
            meters.get("flowable.pubsub.inbox.away").gauge().value();
            assertThat(meters.find(name).tags(tags).gauges())
                    .extracting(Gauge::value)
                    .containsExactly(value);
        });
    }

    private static long events(List<PubsubMessage> messages) {
        return messages.stream()
                .map(message -> message.getAttributesOrThrow("flowable-event-id"))
                .distinct()
                .count();
    }

    @Test
    void eventsSentDuringAnOutageArePublishedInOrderWithinAMinuteAfterPubSubRecovers() {
        String name = "outage";
        deploy(name, QUICK, "");
        pubSub.refuse(name, Status.UNAVAILABLE);
        app.startOrders(name, 5);
        for (int minutes : new int[] {0, 1, 1, 2, 600}) {
            assertThat(after(Duration.ofMinutes(minutes), name)).hasSize(5).allSatisfy(send -> {
                assertThat(send.state()).isEqualTo(FAILING);
                assertThat(send.error()).contains("check the endpoint");
            });
        }
        assertGauge("flowable.pubsub.sends", 5, "channel", name, "state", "FAILING");
        assertThat(new HealthView(app.context().getBean("flowablePubSubHealthIndicator"))
                        .details()
                        .get("warnings")
                        .toString())
                .contains("outbound channel " + name + " has 5 failing");

        pubSub.heal(name);

        // Sends must resume within a minute. The clock advances only 45 seconds, because Flowable may need the other 15
        // to find the due jobs.
        assertThat(after(Duration.ofSeconds(45), name)).isEmpty();
        assertThat(pubSub.server.published(name).stream()
                        .collect(groupingBy(
                                PubsubMessage::getOrderingKey,
                                mapping(message -> message.getData().toStringUtf8(), toList()))))
                .hasSize(5)
                .allSatisfy((order, bodies) -> assertThat(bodies)
                        .satisfiesExactly(body -> assertThat(body).contains("first"), body -> assertThat(body)
                                .contains("second")));
    }

    @Test
    void aFailingSendIsDeadLetteredAfterADayEvenIfItsNodeIsReplaced_andAManualRetryGetsAnotherDay() {
        deploy("day", QUICK, "");
        pubSub.refuse("day", Status.UNAVAILABLE);
        app.startOrders("day", 1);
        for (int hours : new int[] {0, 1, 1, 21}) {
            assertStateAfter(Duration.ofHours(hours), "day", FAILING);
        }
        SendingApp first = app;
        app = startNode();
        first.close();

        assertStateAfter(Duration.ofHours(1), "day", DEAD_LETTERED);

        assertThat(app.inbox().retrySend(app.unsent("day").get(0).job(), "erika", null))
                .isTrue();
        assertStateAfter(Duration.ZERO, "day", FAILING);
        assertStateAfter(Duration.ofHours(23), "day", FAILING);
        pubSub.heal("day");
        assertThat(after(Duration.ofMinutes(1), "day")).isEmpty();
        assertThat(events(List.of(
                        pubSub.refused("day").get(0),
                        pubSub.server.published("day").get(0))))
                .isOne();
    }

    @Test
    void retryingADeadLetteredSendRestartsItsGiveUpTimeoutDespiteAnEarlierOutage() {
        deploy("mixed", "{\"timeout\": \"PT1S\", \"giveUpAfter\": \"PT1H\"}", "");
        pubSub.refuse("mixed", Status.UNAVAILABLE);
        app.startOrders("mixed", 1);
        assertStateAfter(Duration.ZERO, "mixed", FAILING);
        pubSub.refuse("mixed", Status.PERMISSION_DENIED);
        soon().until(() -> after(Duration.ofMinutes(1), "mixed").get(0).state() == DEAD_LETTERED);
        assertStateAfter(Duration.ofHours(2), "mixed", DEAD_LETTERED);

        pubSub.refuse("mixed", Status.UNAVAILABLE);
        ManagementService jobs = app.engine().getManagementService();
        jobs.moveDeadLetterJobToExecutableJob(app.unsent("mixed").get(0).job(), 1);

        assertStateAfter(Duration.ZERO, "mixed", FAILING);
        assertStateAfter(Duration.ofHours(1), "mixed", DEAD_LETTERED);
    }

    @ParameterizedTest
    @CsvSource({
        "permanent, PERMISSION_DENIED, PT30S, P1D, , 3",
        "zero, UNAVAILABLE, PT1S, PT0S, , 3",
        "cycle, UNAVAILABLE, PT1S, P1D, R2/PT1S, 2"
    })
    void aSendThatThePluginDoesNotRescheduleUsesFlowablesRetries(
            String name, Status.Code code, String timeout, String giveUpAfter, String cycle, int attempts) {
        deploy(
                name,
                "{\"timeout\": \"%s\", \"giveUpAfter\": \"%s\"}".formatted(timeout, giveUpAfter),
                cycle == null
                        ? ""
                        : "<flowable:failedJobRetryTimeCycle>" + cycle + "</flowable:failedJobRetryTimeCycle>");
        pubSub.refuse(name, code.toStatus());
        app.startOrders(name, 1);

        assertStateAfter(Duration.ZERO, name, FAILING);
        for (int attempt = 2; attempt <= attempts; attempt++) {
            assertStateAfter(Duration.ofMinutes(1), name, attempt < attempts ? FAILING : DEAD_LETTERED);
        }
    }

    @Test
    void aManuallyExecutedSendJobKeepsItsRetriesInAnOutage_andAGaugeShowsAPendingSendsAge() {
        deploy("manual", QUICK, "");
        pubSub.refuse("manual", Status.UNAVAILABLE);
        ManagementService jobs = app.engine().getManagementService();
        app.executor().shutdown();
        try {
            app.startOrders("manual", 1);
            now = now.plusSeconds(600);
            assertGauge("flowable.pubsub.sends.pending.age", 600, "channel", "manual");
            String job = app.unsent("manual").get(0).job();

            assertThatThrownBy(() -> jobs.executeJob(job)).hasMessageContaining("can't publish");

            assertThat(jobs.createTimerJobQuery().jobId(job).singleResult().getRetries())
                    .isEqualTo(3);
            assertGauge("flowable.pubsub.sends.pending.age", 0, "channel", "manual");
        } finally {
            app.executor().start();
        }
    }

    @Test
    void aSendSucceedsOnANewConnectionIfTheOldConnectionStopsResponding() {
        deploy("silent", "{}", "");
        app.startOrders("silent", 1);
        soon().until(() -> app.unsent("silent").isEmpty());

        network.freeze();
        app.startOrders("silent", 1);

        soon().until(() -> events(pubSub.server.published("silent")) == 4);
    }

    @Test
    void hangingSendsLeaveTwoDatabaseConnectionsFree() {
        deploy("hanging", "{\"timeout\": \"PT3M\"}", ""); // the sends hang until the topic is healed
        pubSub.refuse("hanging", Status.RESOURCE_EXHAUSTED);
        var pool = app.context().getBean(HikariDataSource.class).getHikariPoolMXBean();

        app.startOrders("hanging", 40);

        try {
            soon().until(() -> events(pubSub.refused("hanging")) >= 7);
            soon().until(() -> pool.getActiveConnections() <= 8 && pool.getThreadsAwaitingConnection() == 0);
        } finally {
            pubSub.heal("hanging");
        }
        assertThat(after(Duration.ZERO, "hanging")).isEmpty();
        assertThat(events(pubSub.server.published("hanging"))).isEqualTo(80);
    }

    @Test
    void sendsFailFastOnAnExhaustedQuota() {
        deploy("quota", "{\"timeout\": \"PT5S\"}", "");
        pubSub.refuse("quota", Status.RESOURCE_EXHAUSTED);

        app.startOrders("quota", 40);

        assertThat(after(Duration.ZERO, "quota")).hasSize(40).allSatisfy(send -> {
            assertThat(send.state()).isEqualTo(FAILING);
            assertThat(send.error()).contains("quota is exhausted");
        });
        assertThat(events(pubSub.refused("quota"))).isLessThan(20);

        pubSub.heal("quota");
        assertThat(after(Duration.ofSeconds(45), "quota")).isEmpty();
        assertThat(events(pubSub.server.published("quota"))).isEqualTo(80);
    }
}
