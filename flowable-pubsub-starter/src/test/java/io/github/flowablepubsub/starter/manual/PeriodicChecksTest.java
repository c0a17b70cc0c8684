package io.github.flowablepubsub.starter.manual;

import static io.github.flowablepubsub.starter.manual.StallApp.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.engine.RuntimeInternals;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.StatementHook.Fault;
import io.github.flowablepubsub.operations.CheckStatus.Kind;
import io.github.flowablepubsub.operations.CheckStatus.State;
import io.github.flowablepubsub.starter.fixtures.Promtool;
import io.github.flowablepubsub.starter.fixtures.Trend;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.flowable.engine.ManagementService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Lets each periodic check of a real app fail or hang, and reads the gauges, health and the alerts. */
@Tag("extended")
@Tag("slow")
@Tag("nothing-stops-the-rest")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PeriodicChecksTest {
    private static final String ASYNC =
            "<serviceTask id=\"bill\" flowable:async=\"true\" flowable:expression=\"${missing}\"/>";

    private static final double ABSENT = -1;

    private final StallApp app = new StallApp(/* delivers= */ true, "warn");
    private Trend healthy = new Trend(Map.of(), Map.of());

    @BeforeEach
    void deploy() {
        RuntimeInternals.setChecksHangAfter(app.runtime, Duration.ofMinutes(1));
        app.inbound(", 'policy': {'expectWithin': 'PT1H', 'cardinality': 'one'}");
        app.deployChannel(Models.outbound("out", "{}"));
        app.deployProcess(Models.chain(app.name(), WAIT));
        app.deployProcess(Models.chain("sends", Models.sendTask("send", "paid", "out", "")));
        app.deployProcess(Models.chain("bills", ASYNC, WAIT));
        Stream.of(Kind.values()).forEach(check -> RuntimeInternals.runCheck(app.runtime, check));
        soon().untilAsserted(() -> assertThat(Kind.values()).allMatch(check -> gauge(check) == 0));
        Map<String, Double> scrape = app.scrape();
        healthy = new Trend(scrape, scrape);
    }

    @AfterEach
    void endIncident() {
        app.endIncident();
    }

    @AfterAll
    void stop() {
        app.close();
    }

    @ParameterizedTest
    @EnumSource
    void aCheckThatFailsIsReported_andTheOthersGoOn(Kind check) throws Exception {
        app.breakChecks(Fault.TIMES_OUT, Set.of(check));
        awaitState(check, State.FAILING);

        assertOnlyThisCheckIsBlind(check, "canceling statement due to statement timeout");
    }

    @ParameterizedTest
    @EnumSource
    void aCheckThatHangsIsReported_andTheOthersGoOn(Kind check) throws Exception {
        app.breakChecks(Fault.HANGS, Set.of(check));
        soon().until(() -> app.statements.hanging() == 1);
        RuntimeInternals.setChecksHangAfter(app.runtime, Duration.ofSeconds(1));
        awaitState(check, State.HANGING);

        assertOnlyThisCheckIsBlind(check, "it is still running");
    }

    private void assertOnlyThisCheckIsBlind(Kind check, String cause) throws Exception {
        stallInEveryWay();
        assertDelivers();
        assertAlertFires(check);
        soon().untilAsserted(() ->
                assertThat(EnumSet.complementOf(EnumSet.of(check))).allMatch(other -> gauge(other) > 0));
        assertThat(gauge(check)).isEqualTo(ABSENT);
        assertThat(app.scrape().values()).noneMatch(value -> value.isNaN());
        soon().untilAsserted(() -> assertThat(checkWarnings())
                .singleElement()
                .asString()
                .contains("the check for " + check.subject() + " has had no result", cause));
        assertThat(app.health.status()).isEqualTo("UP");

        app.statements.end();
        soon().until(() -> gauge(check) > 0 && checkWarnings().isEmpty() && unanswered(check) == 0);
    }

    @Test
    void checksThatFailKeepTheirLastResults_soThatTheirAlertsKeepFiring() {
        stallInEveryWay();
        soon().untilAsserted(() -> assertThat(Kind.values()).allMatch(check -> gauge(check) > 0));

        app.breakChecks(Fault.TIMES_OUT, EnumSet.allOf(Kind.class));
        Stream.of(Kind.values()).forEach(check -> awaitState(check, State.FAILING));

        assertThat(Kind.values()).allMatch(check -> gauge(check) > 0);
        assertThat(app.health.details().get("warnings"))
                .asString()
                .contains(
                        "overdue instances of channel",
                        "stranded instances: 1",
                        "1 dead-lettered sends",
                        "1 dead-lettered jobs");
    }

    @Test
    void whileAllChecksHang_theyHoldTwoConnections_messagesAreDelivered_andHealthShowsNoZero() {
        app.breakChecks(Fault.HANGS, EnumSet.allOf(Kind.class));
        // Longer than the turns of all checks together.
        soon().until(() -> Stream.of(Kind.values()).allMatch(check -> unanswered(check) >= 2 * Kind.values().length));
        RuntimeInternals.setChecksHangAfter(app.runtime, Duration.ZERO);

        assertThat(app.statements.hanging()).isEqualTo(2);
        assertDelivers();
        assertThat(checkWarnings()).hasSameSizeAs(Kind.values());
        Map<?, ?> details = app.health.details();
        assertThat(details.get("overdueInstances")).isEqualTo(Map.of());
        assertThat(details.get("outboundChannels")).isEqualTo(List.of());
        assertThat(details.get("failedJobs")).isEqualTo(Map.of());
    }

    @Test
    void aStartRaisesNothing_butShowsNoZeroBeforeTheFirstResults() throws Exception {
        app.runtime.stop();
        app.breakChecks(Fault.HANGS, EnumSet.allOf(Kind.class));
        app.runtime.start();

        assertThat(checkWarnings()).isEmpty();
        assertThat(Kind.values()).allMatch(check -> gauge(check) == ABSENT);

        app.statements.end();
        soon().untilAsserted(() -> assertThat(Kind.values()).allMatch(check -> gauge(check) == 0));
        assertThat(checkWarnings()).isEmpty();
        Promtool.assumeInstalled();
        soon().untilAsserted(() -> app.observe(() -> {}).assertNothingFires(healthy));
    }

    /** Creates one stall for each check to find. */
    private void stallInEveryWay() {
        app.deployProcess(Models.chain("misspelt", WAIT.replace("auftragId\" value", "auftrag\" value")));
        String overdue = app.start("overdue");
        app.sql.update(
                "update ACT_RU_EVENT_SUBSCR set CREATED_ = dateadd(day, -1, CREATED_) where PROC_INST_ID_ = ?",
                overdue);
        String stranded = app.start("stranded");
        app.sql.update("delete from ACT_RU_EVENT_SUBSCR where PROC_INST_ID_ = ?", stranded);
        app.sql.update("delete from ACT_RU_EXECUTION where PARENT_ID_ = ?", stranded);
        ManagementService jobs = app.engine.getManagementService();
        jobs.moveJobToDeadLetterJob(jobOfNew("sends"));
        jobs.moveJobToDeadLetterJob(jobOfNew("bills"));
        app.sql.update(
                "update ACT_RU_JOB set CREATE_TIME_ = dateadd(day, -1, CREATE_TIME_) where ID_ = ?", jobOfNew("bills"));
    }

    private String jobOfNew(String process) {
        String instance = app.engine
                .getRuntimeService()
                .startProcessInstanceByKey(process, Map.of("auftragId", process))
                .getId();
        return app.engine
                .getManagementService()
                .createJobQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId();
    }

    private void assertDelivers() {
        app.start("paid");
        app.awaitRow("STATE_ = 'DONE' and MESSAGE_ID_ = '" + app.pay("paid") + "'");
    }

    private void assertAlertFires(Kind check) throws Exception {
        Promtool.assumeInstalled();
        soon().until(() -> unanswered(check) > 0);
        Map<String, Double> first = app.scrape();
        double before = unanswered(check);
        soon().until(() -> unanswered(check) > before);
        Trend trend = new Trend(first, app.scrape());
        trend.assertFires(healthy, "CheckFailing", 5, ChronoUnit.MINUTES);
    }

    /** Returns the gauge with which the check's stall alerts. */
    private double gauge(Kind check) {
        return value(
                switch (check) {
                    case OVERDUE_INSTANCES -> "instances_overdue{channel=\"" + app.name() + "\"}";
                    case UNSENT_EVENTS -> "sends{channel=\"out\",state=\"DEAD_LETTERED\"}";
                    case FAILED_JOBS -> "jobs_failed{state=\"DEAD_LETTERED\"}";
                    case LATE_JOBS -> "jobs_pending_age_seconds";
                    case STRANDED_INSTANCES -> "instances_without_token";
                    case MODEL_ERRORS -> "model_errors";
                });
    }

    private double unanswered(Kind check) {
        return value("check_unanswered_seconds{check=\"" + check + "\"}");
    }

    private double value(String series) {
        return app.scrape().getOrDefault("flowable_pubsub_" + series, ABSENT);
    }

    private List<String> checkWarnings() {
        return Objects.requireNonNullElse((List<?>) app.health.details().get("warnings"), List.of()).stream()
                .map(String::valueOf)
                .filter(warning -> warning.startsWith("the check for"))
                .toList();
    }

    private void awaitState(Kind check, State state) {
        soon().until(() -> app.runtime.checkStatus(check).state() == state);
    }

    private static ConditionFactory soon() {
        return await().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(1));
    }
}
