package io.github.flowablepubsub.publisher;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.lab.Instances;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.ManualJobs;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.migration.ActivityMigrationMapping;
import org.flowable.engine.migration.ProcessInstanceMigrationBuilder;
import org.flowable.job.service.impl.asyncexecutor.AsyncExecutor;
import org.flowable.job.service.impl.persistence.entity.JobEntity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Migrates instances that wait at a send-and-receive task, and counts their requests and bookings. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MigratedRequestsTest {
    private static final String KEY = "name='auftragId' value='${auftragId}'";
    private static final String ASK = Models.sendTask(
                    "ask",
                    "requested",
                    "requests",
                    "<flowable:triggerEventType>orderCompleted</flowable:triggerEventType>"
                            + "<flowable:triggerEventCorrelationParameter " + KEY + "/>")
            .replace("flowable:type", "flowable:triggerable='true' flowable:type");
    private static final String SYNCHRONOUS = ASK.replace(
            "</extensionElements>",
            "<flowable:sendSynchronously>true</flowable:sendSynchronously></extensionElements>");
    private static final String BOOK = Models.service("book", "book");

    private final List<Object> booked = new CopyOnWriteArrayList<>();
    private final Lab lab = Lab.start(
            TestDatabase.H2.create(),
            Map.of("book", (JavaDelegate) execution -> booked.add(execution.getVariable("auftragId"))),
            settings -> settings,
            engine -> engine.setAsyncExecutorActivate(false));
    private final RuntimeService runtime = lab.node.engine.getRuntimeService();
    private final ManagementService management = lab.node.engine.getManagementService();
    private final ManualJobs jobs = new ManualJobs(lab.node.engine);
    private int orders;
    private String key = "";

    @BeforeAll
    void deploy() {
        lab.channel("orders", "{}");
        lab.server.createTopic("requests");
        lab.server.createTopic("others");
        lab.node.deployEvents(Map.of(
                "requested.event", Models.event("requested"),
                "other.event", Models.event("other"),
                "requests.channel", Models.outbound("requests", "{}"),
                "others.channel", Models.outbound("others", "{}")));
    }

    @AfterEach
    void deleteInstances() {
        Instances.deleteAll(lab.node.engine);
        booked.clear();
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void tenOrdersThatAreMigratedTwiceSendTenRequests_withARunningExecutor() {
        AsyncExecutor executor = lab.node.engine.getProcessEngineConfiguration().getAsyncExecutor();
        lab.node.deployProcess(Models.chain("order", ASK, BOOK));
        int before = lab.server.published("requests").size();
        executor.start();
        try {
            List<String> keys = IntStream.range(0, 10).mapToObj(i -> "many" + i).toList();
            List<String> instances =
                    keys.stream().map(each -> lab.startOrder("order", each)).toList();
            awaitNoJob();
            for (int round = 0; round < 2; round++) {
                ProcessInstanceMigrationBuilder migration = migration(ASK);
                instances.forEach(migration::migrate);
                awaitNoJob();
            }
            keys.forEach(each -> lab.complete("orders", each, "DONE"));

            assertThat(lab.server.published("requests")).hasSize(before + 10);
            assertThat(booked).containsExactlyElementsOf(keys);
        } finally {
            executor.shutdown();
        }
    }

    private void awaitNoJob() {
        Lab.eventually("the sends", () -> management.createJobQuery().count() == 0);
    }

    @Test
    void theTimelineShowsTheRequestOnce_alsoAfterTheEnd() {
        String instance = startAndSend(ASK);
        migration(ASK).migrate(instance);

        assertThat(lab.database.strings("select JOB_COUNT_ from ACT_RU_EXECUTION"))
                .containsOnly("0");
        assertThat(sendsInTimeline(instance)).singleElement().isInstanceOf(Timeline.Sent.class);
        assertThatTheReplyIsBooked(1);
        assertThat(sendsInTimeline(instance)).singleElement().isInstanceOf(Timeline.Sent.class);
    }

    private List<Timeline.Entry> sendsInTimeline(String instance) {
        return lab.node.pubsub.inbox().search(instance).entries().stream()
                .filter(entry -> entry instanceof Timeline.Sent || entry instanceof Timeline.Unconfirmed)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnsentRequestGoesOutOnce_underItsFirstEventId(boolean deadLettered) {
        String instance = start(ASK);
        JobEntity first = (JobEntity) management.createJobQuery().singleResult();
        if (deadLettered) {
            management.moveJobToDeadLetterJob(first.getId());
        }

        migration(ASK).migrate(instance);
        migration(ASK).migrate(instance);
        jobs.runAll();
        migration(ASK).migrate(instance);

        assertThatTheReplyIsBooked(1);
        assertThat(requests("requests").get(0).getAttributesOrThrow("flowable-event-id"))
                .startsWith(first.getCorrelationId());
    }

    @Test
    void anEarlierRoundOfALoopDoesNotCountForAnUnsentRequest() {
        String loop = Models.chainOf(ASK, BOOK) + "<boundaryEvent id='late' attachedToRef='ask'><timerEventDefinition>"
                + "<timeDuration>P1D</timeDuration></timerEventDefinition></boundaryEvent>"
                + Models.flow("late", "ask");
        lab.node.deployProcess(Models.definitions("order", loop));
        String instance = startOrder();
        jobs.runAll();
        management.moveTimerToExecutableJob(
                management.createTimerJobQuery().singleResult().getId());
        jobs.runNext();

        migrationTo(Models.definitions("order", loop)).migrate(instance);

        assertThatTheReplyIsBooked(2);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void aSynchronousTaskDoesNotAskAgain(boolean before, boolean after) {
        String instance = startAndSend(before ? SYNCHRONOUS : ASK);

        migration(after ? SYNCHRONOUS : ASK).migrate(instance);
        migration(after ? SYNCHRONOUS : ASK).migrate(instance);

        assertThat(sendsInTimeline(instance)).hasSize(1);
        assertThatTheReplyIsBooked(1);
    }

    @Test
    void aSynchronousTaskSendsAnUnsentRequest() {
        String instance = start(ASK);

        migration(SYNCHRONOUS).migrate(instance);

        assertThatTheReplyIsBooked(1);
    }

    @Test
    void aRenamedTaskDoesNotAskAgain() {
        String instance = startAndSend(ASK);

        migration(ASK.replace("id=\"ask\"", "id=\"request\""))
                .addActivityMigrationMapping(ActivityMigrationMapping.createMappingFor("ask", "request"))
                .migrate(instance);

        assertThatTheReplyIsBooked(1);
    }

    @Test
    void aTokenThatIsMappedToAnotherTaskAsksThere() {
        String model = Models.chain("order", ASK, ASK.replace("id=\"ask\"", "id=\"again\""), BOOK);
        lab.node.deployProcess(model);
        String instance = startOrder();
        jobs.runAll();

        migrationTo(model)
                .addActivityMigrationMapping(ActivityMigrationMapping.createMappingFor("ask", "again"))
                .migrate(instance);

        assertThatTheReplyIsBooked(2);
    }

    @ParameterizedTest
    @CsvSource({">requested<, >other<, 2, 0", ">requests<, >others<, 1, 1", "${auftragId}'/>, ${auftragId}-2'/>, 2, 0"})
    void aRequestWithAnotherEventChannelOrReplyKeyIsSent(String from, String to, int requests, int others) {
        String instance = startAndSend(ASK);

        migration(ASK.replace(from, to)).migrate(instance);
        jobs.runAll();

        assertThat(requests("requests")).hasSize(requests);
        assertThat(requests("others")).hasSize(others);
    }

    @Test
    void ofTwoParcelsOnlyTheUnsentOneIsRequested() {
        String model = "<subProcess id=\"parcels\"><multiInstanceLoopCharacteristics>"
                + "<loopCardinality>2</loopCardinality></multiInstanceLoopCharacteristics><startEvent id='begin'/>"
                + ASK.replace("${auftragId}", "${auftragId}-${loopCounter}")
                + "<sequenceFlow id='toAsk' sourceRef='begin' targetRef='ask'/></subProcess>";
        String instance = start(model);
        jobs.runNext();

        migration(model).migrate(instance);
        jobs.runAll();

        assertThat(lab.server.published("requests"))
                .extracting(PubsubMessage::getOrderingKey)
                .containsOnlyOnce(key + "-0", key + "-1");
        lab.complete("orders", key + "-0", "DONE");
        lab.complete("orders", key + "-1", "DONE");
        jobs.runAll();
        assertThat(booked).containsExactly(key);
    }

    /** Follows "After the migration" in docs/migrated-instances.md. */
    @Test
    void movingTheTokenToItsTaskSendsTheRequestAgain() {
        String instance = startAndSend(ASK);
        migration(ASK).migrate(instance);

        runtime.createChangeActivityStateBuilder()
                .processInstanceId(instance)
                .moveActivityIdTo("ask", "ask")
                .changeState();

        assertThatTheReplyIsBooked(2);
    }

    private String startOrder() {
        key = "order" + ++orders;
        return lab.startOrder("order", key);
    }

    private String start(String task) {
        lab.node.deployProcess(Models.chain("order", task, BOOK));
        return startOrder();
    }

    private String startAndSend(String task) {
        String instance = start(task);
        jobs.runAll();
        return instance;
    }

    private ProcessInstanceMigrationBuilder migration(String task) {
        return migrationTo(Models.chain("order", task, BOOK));
    }

    private ProcessInstanceMigrationBuilder migrationTo(String model) {
        lab.node.deployProcess(model);
        String latest = lab.database
                .strings("select ID_ from ACT_RE_PROCDEF where KEY_ = 'order' order by VERSION_ desc")
                .get(0);
        return lab.node
                .engine
                .getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition(latest);
    }

    private List<PubsubMessage> requests(String topic) {
        return lab.server.published(topic).stream()
                .filter(message -> message.getOrderingKey().equals(key))
                .toList();
    }

    private void assertThatTheReplyIsBooked(int requests) {
        jobs.runAll();
        lab.complete("orders", key, "DONE");

        assertThat(requests("requests")).hasSize(requests);
        assertThat(booked).containsExactly(key);
    }
}
