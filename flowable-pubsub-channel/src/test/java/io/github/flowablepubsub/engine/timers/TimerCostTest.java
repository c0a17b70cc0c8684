package io.github.flowablepubsub.engine.timers;

import static io.github.flowablepubsub.engine.timers.Deadlines.boundary;
import static io.github.flowablepubsub.engine.timers.Deadlines.receive;
import static io.github.flowablepubsub.engine.timers.Deadlines.withDeadline;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.TestKitAccess;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.lab.Allocations;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.ManualJobs;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.StatementHook;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.flowable.engine.ManagementService;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.cfg.StandaloneProcessEngineConfiguration;
import org.flowable.job.api.Job;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Counts what the rule for timers costs. No executor runs, so that the test's thread does the work. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TimerCostTest {

    private static final String PAID = Models.userTask("paid");

    private Lab lab;
    private Deadlines orders;
    private ManagementService jobs;

    @BeforeAll
    void start() {
        lab = Lab.start(
                TestDatabase.H2.create(),
                Map.of(),
                settings -> settings,
                engine -> engine.setAsyncExecutorActivate(false));
        orders = new Deadlines(lab);
        jobs = lab.node.engine.getManagementService();
        orders.deploy("payment", "{}");
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void oneDeadlineOver500ParcelsAllocatesLittle() {
        orders.deployChannel("scan", "{}", event -> event);
        String parcels = "<subProcess id=\"each\"><multiInstanceLoopCharacteristics flowable:collection=\"${all}\""
                + " flowable:elementVariable=\"auftragId\"/><startEvent id=\"s\"/>" + receive("scan")
                + Models.flow("s", "wait") + "</subProcess>";
        lab.node.deployProcess(Models.definitions("parcels", Models.chainOf(parcels, PAID) + boundary("each", true)));
        List<String> all =
                IntStream.range(0, 500).mapToObj(parcel -> "P" + parcel).toList();
        String timer = timerOf(lab.startProcess("parcels", Map.of("all", all)));
        TestKitAccess kit = new TestKitAccess(lab.node.pubsub);
        orders.pause("scan", ChannelPause.Scope.DELIVERY);
        lab.inbox.messageInState(orders.pay("scan", "another"), "OPEN");

        assertThat(Allocations.of(() -> assertThat(kit.holdsTimer(timer)).isFalse()))
                .isLessThan(30_000_000);

        lab.inbox.messageInState(orders.pay("scan", "P499"), "OPEN");
        assertThat(kit.holdsTimer(timer)).isTrue();
    }

    /** Each model's only job leads to the task {@code cancelled}. */
    @Test
    void unrelatedJobsAndTimersCostNoStatement() {
        orders.pause("payment", ChannelPause.Scope.CONSUMPTION);
        Map<String, String> unrelated = Map.of(
                "step", Models.chainOf("<userTask id=\"cancelled\" flowable:async=\"true\"/>"),
                "review", withDeadline(Models.userTask("wait")),
                "foreign", withDeadline(receive("fromKafka")),
                "reminder", Models.chainOf(receive("payment")) + boundary("wait", false),
                "beforeWait", Models.chainOf(Models.userTask("review"), receive("payment")) + boundary("review", true));
        ProcessEngineConfigurationImpl plain = new StandaloneProcessEngineConfiguration();
        TestDatabase.H2.create().configure(plain);
        plain.setEngineName("stock").setDatabaseSchemaUpdate("true");
        plain.addConfigurator(PubSubEngineConfigurator.disabled());
        ProcessEngine stock = plain.buildProcessEngine();
        try {
            unrelated.forEach((key, model) -> assertThat(statementsOfJob(lab.node.engine, key, model))
                    .as(key)
                    .containsExactlyInAnyOrderElementsOf(statementsOfJob(stock, key, model)));
            assertThat(statementsOfJob(lab.node.engine, "ours", withDeadline(receive("payment"))))
                    .anyMatch(sql -> sql.contains("pubsub-timer-hold"));
        } finally {
            stock.close();
            orders.resume("payment");
        }
    }

    /** Runs first, because the others leave channels that are catching up. A called process then costs a statement. */
    @Test
    @Order(1)
    void aMessageCostsOneStatementOnlyIfATimerMayEndItsWait() {
        String call = "<callActivity id=\"wait\" calledElement=\"child\" flowable:inheritVariables=\"true\"/>";
        lab.node.deployProcess(Models.chain("child", receive("payment")));
        String afterwards = Models.chainOf(receive("payment"), PAID) + boundary("paid", true);

        assertThat(timerStatements("plain", Models.chainOf(receive("payment"), PAID)))
                .isZero();
        assertThat(timerStatements("reminded", Models.chainOf(receive("payment"), PAID) + boundary("wait", false)))
                .isZero();
        assertThat(timerStatements("afterwards", afterwards)).isZero();
        assertThat(timerStatements("calling", Models.chainOf(call, PAID))).isZero();
        assertThat(timerStatements("limited", withDeadline(receive("payment"), PAID)))
                .isOne();
        assertThat(timerStatements("limitedCall", withDeadline(call, PAID))).isOne();
    }

    /** Counts the plugin's statements on timers and executors while a payment is delivered. */
    private long timerStatements(String key, String model) {
        lab.node.deployProcess(Models.definitions(key, model));
        lab.startOrder(key, key);
        List<String> statements = new CopyOnWriteArrayList<>();
        StatementHook hook = addHook(lab.node.engine);
        hook.begin(
                StatementHook.Fault.HANGS,
                sql -> Thread.currentThread().getName().startsWith("pubsub-relay") && !statements.add(sql));
        lab.inbox.messageInState(orders.pay("payment", key), "DONE");
        hook.end();
        assertThat(statements).isNotEmpty();
        return statements.stream()
                .filter(sql -> sql.contains("trigger-timer")
                        || sql.contains("SUPER_EXEC_) PARENT_")
                        || sql.contains("ACT_GE_PROPERTY"))
                .count();
    }

    private static StatementHook addHook(ProcessEngine engine) {
        StatementHook hook = new StatementHook();
        engine.getProcessEngineConfiguration()
                .getSqlSessionFactory()
                .getConfiguration()
                .addInterceptor(hook);
        return hook;
    }

    private static List<String> statementsOfJob(ProcessEngine engine, String key, String model) {
        engine.getRepositoryService()
                .createDeployment()
                .addString("p.bpmn20.xml", Models.definitions(key, model))
                .deploy();
        String instance = engine.getRuntimeService()
                .startProcessInstanceByKey(key, Map.of("auftragId", key))
                .getId();
        ManagementService jobs = engine.getManagementService();
        Deadlines.dueAt(jobs, Date.from(Instant.now()), instance);
        jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .list()
                .forEach(timer -> jobs.moveTimerToExecutableJob(timer.getId()));
        Job job = jobs.createJobQuery().processInstanceId(instance).singleResult();
        Thread own = Thread.currentThread();
        List<String> statements = new CopyOnWriteArrayList<>();
        StatementHook hook = addHook(engine);
        hook.begin(StatementHook.Fault.HANGS, sql -> Thread.currentThread().equals(own) && !statements.add(sql));
        new ManualJobs(engine).run(job);
        hook.end();
        return statements;
    }

    private String timerOf(String instance) {
        return jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId();
    }
}
