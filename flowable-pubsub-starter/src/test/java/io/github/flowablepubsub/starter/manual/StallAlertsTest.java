package io.github.flowablepubsub.starter.manual;

import static io.github.flowablepubsub.starter.manual.StallApp.BILL;
import static io.github.flowablepubsub.starter.manual.StallApp.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import com.zaxxer.hikari.HikariDataSource;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.StatementHook.Fault;
import io.github.flowablepubsub.operations.CheckStatus.Kind;
import io.github.flowablepubsub.operations.MessageDraft;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.starter.fixtures.Promtool;
import io.github.flowablepubsub.starter.fixtures.Trend;
import io.grpc.Status;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.flowable.engine.ManagementService;
import org.flowable.job.service.impl.cmd.ExecuteAsyncRunnableJobCmd;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.dao.CannotAcquireLockException;

/**
 * Checks the manual's table of which alert fires for each cause of stalled processing. Reproduces each cause in a real
 * app, and feeds the app's metrics to the plugin's alert rules.
 */
@Tag("extended")
@Tag("slow")
class StallAlertsTest {

    /**
     * A cause of stalled processing from the manual's table, and the expected alert. A table row that lists several
     * reasons yields one record per reason.
     *
     * @param what the name of a {@code Reason} constant, or the row's text if the row names no reason
     * @param alert the name of the expected alert; empty if no alert may fire
     */
    record Stall(String what, String alert, int after, ChronoUnit unit) {}

    /** The table's alerts that report a mistake instead of a stall. */
    private static final Pattern MISTAKE = Pattern.compile("`(ModelErrors|Conflicts|DoubleSubscription)`");

    private static StallApp app;
    private static Trend idle;

    private Trend history = idle;
    private Runnable traffic = () -> {};
    private StallApp observed = app;
    private boolean scraped = true;

    @BeforeAll
    static void start() throws InterruptedException {
        app = new StallApp(/* delivers= */ true);
        Map<String, Double> scrape = app.observe(() -> {}).second();
        idle = new Trend(scrape, scrape);
    }

    @AfterEach
    void endIncident() {
        app.endIncident();
    }

    @AfterAll
    static void stop() {
        app.close();
    }

    static Stream<Stall> table() throws IOException {
        return Files.readAllLines(Path.of("../docs/monitoring.md")).stream()
                .dropWhile(line -> !line.equals("<!-- table: stalls -->"))
                .skip(3)
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> line.split("\\|", -1))
                .filter(cells -> !MISTAKE.matcher(cells[1]).find())
                .flatMap(cells -> {
                    List<String> reasons = find("`([A-Z_]+)`", cells[2]);
                    String alert = String.join("", find("`(\\w+)`", cells[1]));
                    ChronoUnit unit = cells[3].contains("hours") ? ChronoUnit.HOURS : ChronoUnit.MINUTES;
                    int after = alert.isEmpty()
                            ? 0
                            : Integer.parseInt(
                                    find("(\\d+) (?:minute|hour)", cells[3]).get(0));
                    return (reasons.isEmpty() ? List.of(cells[2].strip()) : reasons)
                            .stream().map(what -> new Stall(what, alert, after, unit));
                });
    }

    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void theDocumentedAlertTableCoversEveryReasonWhyAMessageIsNotDelivered() throws IOException {
        List<String> reasons = Stream.of(Reason.values()).map(Reason::name).toList();
        assertThat(table().map(Stall::what)).containsAll(reasons);
    }

    @ParameterizedTest
    @MethodSource("table")
    void eachCauseOfStalledProcessingRaisesTheAlertThatTheDocsListForIt(Stall stall) throws Exception {
        Promtool.assumeInstalled();
        Reason reason = Reason.named(stall.what());
        if (reason == null) {
            play(stall.what());
        } else {
            play(reason);
            app.awaitRow("REASON_ = '" + reason + "'");
        }
        await().pollDelay(Duration.ZERO).untilAsserted(() -> {
            Trend trend = scraped ? observed.observe(traffic) : new Trend(Map.of(), Map.of());
            if (stall.alert().isEmpty()) {
                trend.assertNothingFires(history);
            } else {
                trend.assertFires(history, stall.alert(), stall.after(), stall.unit());
            }
        });
    }

    @Test
    void aMessageBlockedByAHangingStepOfItsInstanceRaisesTheOldestOpenAlert() {
        Promtool.assumeInstalled();
        app.inbound("");
        String parcels =
                "<multiInstanceLoopCharacteristics><loopCardinality>2</loopCardinality></multiInstanceLoopCharacteristics>";
        String steps = Models.chainOf(WAIT.replace("${auftragId}", "P${loopCounter}"), BILL)
                .replace("\"start\"", "\"begin\"")
                .replace("\"end\"", "\"billed\"");
        String instance = app.order("<subProcess id=\"parcels\">" + parcels + steps + "</subProcess>");
        hang("P0");
        long running = app.awaitRow("REASON_ = 'IN_WORK'");
        // Deletes the inbox row of the message whose delivery hangs, so that only the blocked message can raise the
        // alert.
        app.sql.update("delete from FLW_PUBSUB_INBOX where ID_ = ?", running);

        long behind = app.awaitRow("MESSAGE_ID_ = '" + app.pay("P1") + "'");

        await().untilAsserted(() -> assertThat(
                        app.runtime.inbox().diagnose(behind).orElseThrow().toString())
                .contains(instance));
        await().untilAsserted(() -> app.observe(traffic).assertFires(idle, "OldestOpen", 12, ChronoUnit.MINUTES));
    }

    @Test
    void deliveriesThatSucceedAfterTwoRetriesRaiseNoAlert() {
        Promtool.assumeInstalled();
        app.inbound("");
        app.order(WAIT, BILL);
        AtomicInteger calls = new AtomicInteger();
        app.billing = execution -> {
            switch (calls.incrementAndGet() % 3) {
                case 1 -> throw new CannotAcquireLockException("the ledger is locked");
                case 2 -> throw new IllegalStateException("billing is down");
                default -> {}
            }
        };
        await().untilAsserted(() -> app.observe(StallAlertsTest::deliverAnOrder).assertNothingFires(idle));
        assertThat(calls).hasValueGreaterThanOrEqualTo(3);
    }

    @Test
    void aFailingStepIsAWarningInHealth_untilItsMessageIsDelivered() {
        failWith(new IllegalStateException("billing is down"), ", 'policy': {'retry': {'initialDelay': 'PT5M'}}");
        long row = app.awaitRow("REASON_ = 'PROCESS_FAILED'");
        app.sql.update("update FLW_PUBSUB_INBOX set FAILED_SINCE_ = dateadd(hour, -2, FAILED_SINCE_)");

        await().untilAsserted(() -> assertThat(app.health.details().toString())
                .contains("channel " + app.name() + " keeps failing as PROCESS_FAILED"));
        await().until(() -> app.health.status().equals("UP"));

        app.billing = execution -> {};
        app.runtime.inbox().retry(app.runtime.inbox().get(row).orElseThrow().seen(), "erika", null);
        app.awaitRow("STATE_ = 'DONE'");
        await().untilAsserted(() -> assertThat(app.health.details().toString()).doesNotContain("keeps failing"));
    }

    private void play(Reason reason) throws InterruptedException {
        switch (reason) {
            case PROCESS_FAILED -> failWith(new IllegalStateException("billing is down"), "");
            case INFRASTRUCTURE_FAILED -> failWith(new CannotAcquireLockException("the ledger is locked"), "");
            case IN_WORK -> {
                app.inbound("");
                app.order(WAIT, BILL);
                hang("1");
            }
            case NO_MATCH -> receive("", "paid", "{'auftragId': '1'}");
            case NO_EVENT_DEFINITION -> receive("", "unknown", "{}");
            case HELD_BACK -> receive("", "paid", "{'auftragId': '1'}", "{'auftragId': '1', 'text': 'second'}");
            case YIELDING -> cancelBehindAFailingPayment();
            case SUSPENDED -> {
                app.engine.getRuntimeService().suspendProcessInstanceById(app.order(WAIT));
                receive("", "paid", "{'auftragId': '1'}");
            }
            case AMBIGUOUS -> {
                app.order(WAIT);
                app.start("1");
                receive("", "paid", "{'auftragId': '1'}");
            }
            case UNKNOWN_FIELD -> {
                app.order(WAIT.replace(
                        "</extensionElements>",
                        "<flowable:eventOutParameter source='gone' target='gone'/></extensionElements>"));
                receive("", "paid", "{'auftragId': '1'}");
            }
            case MISSING_FIELD -> {
                app.deployProcess(Models.withMessage(
                        app.name(), Models.chainOf(Models.catchMessage("first"), Models.catchMessage("second"))));
                app.start("1");
                receive(
                        ", 'correlation': {'messageNames': {'paid': '%s'}, 'processDefinitionKey': '%s', 'variable': 'auftragId'}"
                                .formatted(Models.MESSAGE, app.name()),
                        "paid",
                        "{'auftragId': '1', 'text': 'first'}",
                        "{'auftragId': '1'}");
            }
            case ERASES_VARIABLE -> {
                String loser = Models.catchEvent("loser", "other")
                        .replace("</ext", "<flowable:eventOutParameter source='id' target='auftragId'/></ext");
                app.deployProcess(Models.definitions(
                        app.name(),
                        Models.chainOf("<eventBasedGateway id=\"either\"/>", WAIT)
                                + loser
                                + Models.flow("either", "loser")));
                app.start("1");
                receive("", "paid", "{'auftragId': '1'}");
            }
            case MISSING_CORRELATION -> {
                app.order(WAIT.replaceFirst("<flowable:eventCorrelationParameter [^>]*>", ""));
                receive("", "paid", "{'auftragId': '1'}");
            }
            case UNREADABLE -> receive("", "paid", "{");
            case NO_CORRELATION_VALUE -> receive("", "paid", "{}");
            case DUPLICATE_CONFLICT ->
                receive(
                        ", 'policy': {'deduplication': {'key': 'correlationKey'}}",
                        "paid",
                        "{'auftragId': '1'}",
                        "{'auftragId': '1', 'text': 'other'}");
            case DEAD_LETTERED -> receive(", 'policy': {'parking': {'onArrival': true}}", "paid", "{'auftragId': '1'}");
            case PARKED_BY_OPERATOR -> {
                play(Reason.NO_MATCH);
                var inbox = app.runtime.inbox();
                long row = app.awaitRow("STATE_ = 'WAITING'");
                await().until(() -> inbox.park(inbox.get(row).orElseThrow().seen(), "erika", "ask the carrier")
                        instanceof RepairResult.Done);
            }
            case LEFTOVER -> {
                app.order(WAIT);
                receive("", "paid", "{'auftragId': '1'}", "{'auftragId': '1', 'text': 'second'}");
                app.awaitRow("STATE_ = 'WAITING'");
                app.start("1");
            }
            case SUBSCRIPTION_GONE -> enterForAWaitThatEnds();
            case FILTERED -> {
                app.inbound(", 'eventFilter': [{'path': '/auftragId'}]");
                app.order(WAIT);
                history = app.observe(StallAlertsTest::deliverAnOrder);
                traffic = () -> app.publish("paid", "{'order_id': '1'}");
                traffic.run();
            }
            case UNIQUE_INSTANCE_EXISTS -> {
                app.deployProcess(
                        Models.definitions(
                                app.name(),
                                """
                        <startEvent id="start"><extensionElements>
                          <flowable:eventType>paid</flowable:eventType>
                          <flowable:startEventCorrelationConfiguration>storeAsUniqueReferenceId</flowable:startEventCorrelationConfiguration>
                        </extensionElements></startEvent>
                        <sequenceFlow sourceRef="start" targetRef="ship"/><userTask id="ship"/>
                        """));
                receive("", "paid", "{'auftragId': '1'}", "{'auftragId': '1'}");
            }
            default -> throw new AssertionError("Add an incident for " + reason);
        }
    }

    private void play(String row) throws Exception {
        ManagementService jobs = app.engine.getManagementService();
        switch (row) {
            case "A message waits for its turn" -> {
                play(Reason.PROCESS_FAILED);
                app.pay("1");
            }
            case "A message keeps being nacked" ->
                failWith(new IllegalStateException("billing is down"), ", 'policy': {'ack': 'afterCorrelation'}");
            case "A channel can't receive" -> {
                app.inbound("");
                app.pubSub.failStreams(app.name(), Status.PERMISSION_DENIED);
            }
            case "A channel has reached `pauseAtBacklog`" ->
                receive(", 'consumer': {'pauseAtBacklog': 1}", "paid", "{'auftragId': '1'}", "{'auftragId': '2'}");
            case "An operator has paused a channel" -> {
                app.inbound("");
                app.runtime.inbox().pause(app.channel(), ChannelPause.Scope.DELIVERY, "erika", "maintenance");
                app.afterwards(() -> app.runtime.inbox().resume(app.channel(), "erika", null));
            }
            case "A message's channel is undeployed" -> {
                play(Reason.PROCESS_FAILED);
                app.awaitRow("REASON_ = 'PROCESS_FAILED'");
                app.undeployChannel();
            }
            case "A send is not attempted" -> sendJob();
            case "Sends keep failing" -> fail(sendJob());
            case "A send is out of retries" -> jobs.moveJobToDeadLetterJob(sendJob());
            case "A [job is due](#late-jobs), but does not finish" -> billingJob();
            case "A [timer is held](delivery.md#timers) for a message" -> holdTimer(jobs);
            case "Jobs keep failing" -> fail(billingJob());
            case "A job is out of retries" -> jobs.moveJobToDeadLetterJob(billingJob());
            case "An instance [has no token](#stranded-instances)" -> {
                app.inbound("");
                String instance = app.order(WAIT);
                app.sql.update("delete from ACT_RU_EVENT_SUBSCR where PROC_INST_ID_ = ?", instance);
                app.sql.update("delete from ACT_RU_EXECUTION where PARENT_ID_ = ?", instance);
            }
            case "An instance [is stuck at a join](#stranded-instances)" -> {
                String join = "<parallelGateway id=\"join\"/><userTask id='skipped'/>" + Models.flow("skipped", "join");
                String instance = app.order(WAIT, join);
                receive("", "paid", "{'auftragId': '1'}");
                await().untilAsserted(
                                () -> assertThat(app.runtime.instanceStatus().tokenCheck())
                                        .asString()
                                        .contains(instance));
            }
            case "A [job is cancelled](#cancelled-jobs) before it has done its work" -> {
                sendJob();
                traffic = () -> app.engine.getRuntimeService().deleteProcessInstance(app.start("2"), "cancelled");
            }
            case "An instance's message never comes" -> {
                app.inbound(", 'policy': {'expectWithin': 'PT0.1S'}");
                app.order(WAIT);
            }
            case "No node delivers" -> {
                observed = new StallApp(/* delivers= */ false);
                app.afterwards(observed);
                observed.inbound("");
                observed.pay("1");
            }
            case "The relay keeps failing" -> {
                app.sql.execute("alter table FLW_PUBSUB_INBOX rename column FAILED_SINCE_ to GONE_");
                app.afterwards(() -> app.awaitRow("STATE_ = 'WAITING'"));
                app.afterwards(
                        () -> app.sql.execute("alter table FLW_PUBSUB_INBOX rename column GONE_ to FAILED_SINCE_"));
                play(Reason.NO_MATCH);
            }
            case "The database is unavailable" -> closeDatabase();
            case "A [periodic check](#periodic-checks) fails or hangs" -> {
                app.breakChecks(Fault.TIMES_OUT, Set.of(Kind.FAILED_JOBS));
                traffic = () ->
                        Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1)); // the gauge has whole seconds
            }
            case "No node runs" -> scraped = false;
            default -> throw new AssertionError("Add an incident for: " + row);
        }
    }

    /** The cancellation has a key of its own, so the payment's lane does not hold it back. */
    private static void cancelBehindAFailingPayment() {
        app.billing = execution -> {
            throw new IllegalStateException("billing is down");
        };
        app.deployProcess(Models.definitions(
                app.name(),
                Models.chainOf("<receiveTask id=\"wait\">" + Models.eventOf("paid") + "</receiveTask>", BILL)
                        + "<boundaryEvent id='cancel' attachedToRef='wait'>"
                        + Models.eventOf("paid").replace("${auftragId}", "cancel") + "</boundaryEvent>"));
        app.start("1");
        receive("", "paid", "{'auftragId': '1'}");
        app.awaitRow("REASON_ = 'PROCESS_FAILED'");
        app.pay("cancel");
    }

    private void holdTimer(ManagementService jobs) throws Exception {
        play("An operator has paused a channel");
        app.deployProcess(Models.definitions(
                app.name(),
                Models.chainOf("<receiveTask id=\"wait\">" + Models.eventOf("paid") + "</receiveTask>")
                        + "<boundaryEvent id='deadline' attachedToRef='wait'><timerEventDefinition>"
                        + "<timeDuration>P1D</timeDuration></timerEventDefinition></boundaryEvent>"));
        String instance = app.start("1");
        app.pay("1");
        app.awaitRow("STATE_ = 'OPEN'");
        String timer = jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId();
        String due = jobs.rescheduleTimeDurationJob(timer, "PT0S").getId();
        jobs.moveTimerToExecutableJob(due);
        var executor =
                app.engine.getProcessEngineConfiguration().getAsyncExecutor().getJobServiceConfiguration();
        jobs.executeCommand(new ExecuteAsyncRunnableJobCmd(due, executor.getJobEntityManager(), executor, false));
        app.afterwards(() -> {
            jobs.createJobQuery().processInstanceId(instance).list().forEach(job -> jobs.executeJob(job.getId()));
            await().until(() -> app.runtime.heldTimers().count() == 0);
        });
        traffic = () -> Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(2)); // the gauge has whole seconds
    }

    private static void receive(String options, String event, String... bodies) {
        app.inbound(options);
        Stream.of(bodies).forEach(body -> app.publish(event, body));
    }

    private static void deliverAnOrder() {
        String order = UUID.randomUUID().toString();
        app.start(order);
        app.awaitRow("STATE_ = 'DONE' and MESSAGE_ID_ = '" + app.pay(order) + "'");
    }

    private static void failWith(RuntimeException failure, String options) {
        app.billing = execution -> {
            throw failure;
        };
        app.order(WAIT, BILL);
        receive(options, "paid", "{'auftragId': '1'}");
    }

    private static void enterForAWaitThatEnds() {
        app.inbound("");
        var inbox = app.runtime.inbox();
        var instances = app.engine.getRuntimeService();
        String instance = app.order(WAIT);
        String wait = instances
                .createEventSubscriptionQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId();
        MessageDraft draft =
                inbox.draft(instance, wait, app.channel(), Map.of()).orElseThrow();
        inbox.pause(app.channel(), ChannelPause.Scope.DELIVERY, "erika", "maintenance");
        inbox.enter(
                app.channel(),
                draft.id(),
                draft.body().getBytes(StandardCharsets.UTF_8),
                draft.attributes(),
                "erika",
                "paid in cash");
        instances.deleteProcessInstance(instance, "cancelled");
        inbox.resume(app.channel(), "erika", null);
    }

    private static void hang(String key) {
        CountDownLatch answer = new CountDownLatch(1);
        app.billing = execution -> Uninterruptibles.awaitUninterruptibly(answer);
        app.afterwards(answer::countDown);
        app.pay(key);
    }

    /** Starts an instance whose send task publishes to a missing topic, and returns the id of the task's job. */
    private static String sendJob() {
        app.deployChannel(Models.outbound(app.name(), "{\"timeout\": \"PT1S\"}"));
        return jobOf(app.order(Models.sendTask("send", "paid", app.name(), "")));
    }

    private static String billingJob() {
        app.inbound("");
        return jobOf(app.order(
                "<serviceTask id=\"bill\" flowable:async=\"true\" flowable:expression=\"${missing}\"/>", WAIT));
    }

    private static String jobOf(String instance) {
        return app.engine
                .getManagementService()
                .createJobQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId();
    }

    private static void fail(String job) {
        assertThatThrownBy(() -> app.engine.getManagementService().executeJob(job))
                .isInstanceOf(RuntimeException.class);
    }

    private static void closeDatabase() throws SQLException {
        HikariDataSource pool = app.context.getBean(HikariDataSource.class);
        Connection connection = pool.getConnection();
        Statement h2 = connection.createStatement();
        h2.execute("set exclusive 2"); // closes all other connections, and refuses new ones
        app.afterwards(() -> app.sql.execute("select 1"));
        app.afterwards(() -> {
            h2.execute("set exclusive 0");
            connection.close();
            pool.getHikariPoolMXBean().softEvictConnections();
        });
    }
}
