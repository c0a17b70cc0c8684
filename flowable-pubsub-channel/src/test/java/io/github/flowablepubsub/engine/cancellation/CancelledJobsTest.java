package io.github.flowablepubsub.engine.cancellation;

import static io.github.flowablepubsub.lab.Models.flow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.events.InboxEvent;
import io.github.flowablepubsub.events.Measures;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.common.engine.api.delegate.event.FlowableEngineEventType;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.migration.ActivityMigrationMapping;
import org.flowable.engine.migration.ProcessInstanceMigrationBuilder;
import org.flowable.eventregistry.api.OutboundEventChannelAdapter;
import org.flowable.job.api.Job;
import org.flowable.job.service.event.impl.FlowableJobEventBuilder;
import org.flowable.job.service.impl.persistence.entity.JobEntityImpl;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The warnings about cancelled jobs. The async executor is off, so a job stays until a test runs it. */
@Tag("extended")
class CancelledJobsTest {

    private static final AtomicInteger TESTS = new AtomicInteger();
    private static final Set<String> DELIVERED = ConcurrentHashMap.newKeySet();
    private static final List<String> STATEMENTS = new ArrayList<>();
    private static final List<String> MEASURED = new CopyOnWriteArrayList<>();
    private static final String LISTENER =
            "<extensionElements><flowable:executionListener event='end' expression='${true}'/></extensionElements>";

    /** The thread whose statements are recorded. */
    private static volatile @Nullable Thread counted;

    private static Lab lab;
    private static RuntimeService runtime;
    private static ManagementService management;

    private final LogLines log = new LogLines();

    /** The key of this test's process, channel and order. */
    private final String key = "order" + TESTS.incrementAndGet();

    /** Each test has its own activity id, because the log limit counts per activity. */
    private final String task = key + "-task";

    @BeforeAll
    static void startLab() {
        ReceiverLookup deleting = message -> {
            String instance = message.attributes().getOrDefault("instance", "");
            return Optional.of(Delivery.toInstance(instance, () -> delete(instance)));
        };
        OutboundEventChannelAdapter<String> elsewhere = (body, headers) -> {};
        Measures measures = new Measures() {
            @Override
            public void sendCancelled() {
                MEASURED.add("Send");
            }

            @Override
            public void stepCancelled() {
                MEASURED.add("Step");
            }
        };
        lab = Lab.start(
                TestDatabase.H2.create(),
                Map.of("deleting", deleting, "elsewhere", elsewhere),
                settings -> settings.setMeasures(measures).setListeners(List.of(event -> {
                    if (event instanceof InboxEvent.Delivered delivered) {
                        DELIVERED.add(delivered.message().messageId());
                    }
                })),
                engine -> {
                    engine.setAsyncExecutorActivate(false);
                    engine.setDataSource(InterceptedDataSource.wrap(engine.getDataSource(), call -> {
                        if (call.isStatement() && Thread.currentThread().equals(counted)) {
                            STATEMENTS.add(call.sql());
                        }
                    }));
                });
        runtime = lab.node.engine.getRuntimeService();
        management = lab.node.engine.getManagementService();
        lab.server.createTopic("out");
        lab.node.deployEvents(
                Map.of(
                        "shipped.event",
                        Models.event("shipped"),
                        "out.channel",
                        Models.outbound("out", "{}"),
                        "other.channel",
                        """
                {"key": "other", "channelType": "outbound", "type": "expression", "serializerType": "json",
                 "adapterDelegateExpression": "${elsewhere}"}"""));
    }

    @AfterEach
    void exactlyTheLoggedJobsAreCounted() {
        try (log) {
            assertThat(MEASURED).hasSize(warnings().size() + summarized());
            assertThat(Set.copyOf(MEASURED))
                    .isEqualTo(warnings().stream()
                            .map(line -> line.split(" ", -1)[1])
                            .collect(Collectors.toSet()));
        } finally {
            MEASURED.clear();
        }
    }

    @AfterAll
    static void closeLab() {
        lab.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"pending", "retrying", "dead-lettered", "suspended"})
    void aCancelledSendIsReportedOnce(String state) {
        String instance = start(send("out"));
        String job = jobs(instance).get(0).getId();
        switch (state) {
            case "retrying" -> {
                lab.server.deleteTopic("out");
                assertThatThrownBy(() -> management.executeJob(job)).hasMessageContaining("can't publish");
                lab.server.createTopic("out");
                assertThat(management
                                .createTimerJobQuery()
                                .processInstanceId(instance)
                                .count())
                        .isOne();
            }
            case "dead-lettered" -> management.moveJobToDeadLetterJob(job);
            case "suspended" -> runtime.suspendProcessInstanceById(instance);
            default -> {}
        }
        assertThat(warnings()).isEmpty();

        delete(instance);

        assertThat(warnings()).containsExactly(sendWarning(instance));
    }

    @Test
    void aDeletedJobIsReported() {
        String instance = start(send("out"));
        management.deleteJob(jobs(instance).get(0).getId());
        assertThat(warnings()).containsExactly(sendWarning(instance));
    }

    @ParameterizedTest
    @ValueSource(strings = {"other,out", "${channel}", "deployedByAnotherNode"})
    void aSendThatMayGoToPubSubIsReported(String channels) {
        String instance = start(send(channels));
        delete(instance);
        assertThat(warnings()).containsExactly(sendWarning(instance));
    }

    @Test
    void anAsynchronousSendTaskIsReportedAsASend() {
        String instance = start(asynchronous(send("out")));
        cancelByMessage("{}");
        assertThat(warnings()).containsExactly(sendWarning(instance));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeThatHasNotLoadedTheModelReportsTheSend(boolean async) {
        String instance = start(async ? asynchronous(send("out")) : send("out"));
        forgetModels();
        delete(instance);
        assertThat(warnings()).containsExactly(sendWarning(instance));
    }

    @Test
    void aRollbackIsNotReported() {
        String instance = start(send("out"));
        assertThatThrownBy(() -> management.executeCommand(command -> {
                    delete(instance);
                    throw new IllegalStateException("rolled back");
                }))
                .hasMessage("rolled back");
        assertThat(jobs(instance)).hasSize(1);
        assertThat(warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false,false", "true,false", "false,true", "true,true"})
    void theSendsOfAMultiInstanceTaskAreNotReported(boolean sequential, boolean async) {
        int before = lab.server.published("out").size();
        String instance = start(threeTimes(async ? asynchronous(send("out")) : send("out"), sequential, ""));
        runJobs(instance);
        assertThat(lab.server.published("out")).hasSize(before + 3);
        assertThat(warnings()).isEmpty();
    }

    @Test
    void theSendsThatACompletionConditionDropsAreReported() {
        String instance = start(threeTimes(send("out"), false, "<completionCondition>${true}</completionCondition>"));
        runJobs(instance);
        assertThat(warnings()).containsExactly(sendWarning(instance), sendWarning(instance));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-renamed"})
    void aSendThatAMigrationReplacesIsNotReported(String suffix) {
        String instance = start(send("out"));
        String job = jobs(instance).get(0).getId();
        deploy(Models.sendTask(task + suffix, "shipped", "out", ""));
        migrate(instance, task + suffix);
        assertThat(jobs(instance)).extracting(Job::getId).hasSize(1).doesNotContain(job);
        assertThat(warnings()).isEmpty();
    }

    @Test
    void aSendThatAMigrationDropsIsReported() {
        String instance = start(send("out"));
        deploy(Models.userTask("instead"));
        migrate(instance, "instead");
        assertThat(warnings()).containsExactly(sendWarning(instance));
    }

    @Test
    void oneOfTwoSendsThatAMigrationMergesIsReported() {
        String twoTokens = send("out") + flow("start", task);
        String instance = start(twoTokens);
        assertThat(jobs(instance)).hasSize(2);
        deploy(twoTokens);
        migration().migrate(instance);
        assertThat(jobs(instance)).hasSize(1);
        assertThat(warnings()).containsExactly(sendWarning(instance));
    }

    @Test
    void aJobThatHasOutlivedAMigrationIsReported() {
        String instance = start(asynchronous(send("out")));
        deploy(asynchronous(send("out")));
        migrate(instance, task);
        forgetModels();
        assertThat(warnings()).isEmpty();
        delete(instance);
        assertThat(warnings()).containsExactly(sendWarning(instance));
    }

    @Test
    void aLaterSendOfTheSameEventDoesNotReplaceACancelledOne() {
        deploy(send("out"), Models.sendTask("cancelled", "shipped", "out", ""));
        String instance = lab.startOrder(key, key);
        cancelByMessage("{}");
        assertThat(warnings()).containsExactly(sendWarning(instance));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{\"ack\": \"afterCorrelation\"}"})
    void aStepThatADeliveryCancelsIsReported(String policy) {
        String instance = start(step());
        String message = cancelByMessage(policy);
        assertThat(warnings()).containsExactly(stepWarning(instance, message));
    }

    @Test
    void aStepThatIsLeftAsynchronouslyIsReported() {
        String instance = start(step().replace("async=", "asyncLeave="));
        String message = cancelByMessage("{}");
        assertThat(warnings()).containsExactly(stepWarning(instance, message));
    }

    @Test
    void aStepThatALookupCancelsIsReported() {
        String instance = start(step());
        lab.server.createTopic(key);
        lab.server.createSubscription(key, key);
        lab.node.deployEvents(Map.of(
                key + ".channel",
                Models.channel(key, key, "{}", Lab.FIXED, ", \"receiverDelegateExpression\": \"${deleting}\"")));
        String message =
                lab.publish(key, ByteString.copyFromUtf8(Models.completion(key, 1)), Map.of("instance", instance));
        awaitDelivery(message);
        assertThat(warnings()).containsExactly(stepWarning(instance, message));
    }

    @Test
    void aStepThatAnOperatorsDeliveryCancelsIsReported() {
        String chosen = start(step());
        lab.startOrder(key, key);
        InboxTable.Row ambiguous = lab.channel(key, "{}").complete(key, key, "PARKED");
        lab.node
                .pubsub
                .inbox()
                .deliver(
                        lab.node
                                .pubsub
                                .inbox()
                                .get(ambiguous.id())
                                .orElseThrow()
                                .seen(),
                        chosen,
                        "operator");
        assertThat(warnings()).containsExactly(stepWarning(chosen, ambiguous.messageId()));
    }

    /** More than 20 receivers are triggered in batches, each in a nested command. */
    @Test
    void aBroadcastIsReportedWithinTheLogLimit() {
        deploy(step());
        List<String> instances =
                Stream.generate(() -> lab.startOrder(key, key)).limit(25).toList();
        cancelByMessage("{\"cardinality\": \"all\"}");

        Lab.eventually("all are logged or summarized", () -> warnings().size() + summarized() == 25);
        // A summary in the middle of the broadcast starts the limit again.
        assertThat(warnings()).hasSizeBetween(10, 20).doesNotHaveDuplicates();
        assertThat(String.join(
                                "\n",
                                log.all().stream()
                                        .filter(line -> line.matches("WARN .* cancelled.*"))
                                        .toList())
                        .split("[ ,.]+"))
                .containsAll(instances);
    }

    @Test
    void aSendOfAnotherInstanceDoesNotReplaceOneThatAMigrationDrops() {
        String instance = start(send("out"));
        String withSend = jobs(instance).get(0).getProcessDefinitionId();
        deploy(Models.userTask("instead"));
        management.executeCommand(command -> {
            migrate(instance, "instead");
            return runtime.startProcessInstanceById(withSend, Map.of("auftragId", key));
        });
        assertThat(warnings()).containsExactly(sendWarning(instance));
    }

    private static String end(String content) {
        return "<endEvent id='STEP' flowable:async='true'>" + content + "</endEvent>";
    }

    private static String throwing(String content, String flowContent, String next) {
        return "<intermediateThrowEvent id='STEP' flowable:async='true'>" + content + "</intermediateThrowEvent>"
                + "<sequenceFlow sourceRef='STEP' targetRef='next'>" + flowContent + "</sequenceFlow>" + next;
    }

    static Stream<String> endingsWithoutWork() {
        return Stream.of(end(""), throwing("", "", "<endEvent id='next'/>"));
    }

    @ParameterizedTest
    @MethodSource("endingsWithoutWork")
    void aJobThatOnlyEndsItsBranchIsNotReported(String ending) {
        String instance = startAt(ending);
        forgetModels();
        cancelByMessage("{}");
        assertThat(jobs(instance)).isEmpty();
        assertThat(warnings()).isEmpty();
    }

    static Stream<String> endingsWithWork() {
        String plain = "<endEvent id='next'/>";
        return Stream.of(
                end(LISTENER),
                end("<errorEventDefinition errorRef='declined'/>"),
                throwing(LISTENER, "", plain),
                throwing("<compensateEventDefinition/>", "", plain),
                throwing("", LISTENER, plain),
                throwing("", "", "<endEvent id='next'>" + LISTENER + "</endEvent>"),
                throwing("", "", "<endEvent id='next'><terminateEventDefinition/></endEvent>"),
                throwing(
                        "",
                        "",
                        plain + flow("STEP", "book") + "<serviceTask id='book' flowable:expression='${true}'/>"));
    }

    @ParameterizedTest
    @MethodSource("endingsWithWork")
    void aJobThatDoesMoreThanEndItsBranchIsReported(String ending) {
        String instance = startAt(ending);
        String message = cancelByMessage("{}");
        assertThat(warnings()).containsExactly(stepWarning(instance, message));
    }

    @Test
    void aStepThatTheApplicationCancelsIsNotReported() {
        delete(start(step()));
        assertThat(warnings()).isEmpty();
    }

    @Test
    void otherJobsAreNotReported() {
        start(send("other"));
        start(timer());
        start("<serviceTask id=\"%s\" flowable:type=\"external-worker\" flowable:topic=\"work\"/>".formatted(task));
        String parallel = start(threeTimes("<receiveTask id=\"%s\"></receiveTask>".formatted(task), false, ""));
        runtime.trigger(lab.database
                .strings("select ID_ from ACT_RU_EXECUTION where IS_MI_ROOT_ = false and ACT_ID_ = '" + task
                        + "' and PROC_INST_ID_ = '" + parallel + "'")
                .get(0));
        assertThat(jobs(parallel)).isNotEmpty().allMatch(job -> job.getJobHandlerType()
                .startsWith("parallel-multi"));

        cancelByMessage("{\"cardinality\": \"all\"}");

        assertThat(lab.tasksOf(key)).isEqualTo(4);
        assertThat(warnings()).isEmpty();
    }

    @Test
    void theListenerRunsNoQuery() {
        String sender = start(send("out"));
        List<Job> cancelled = List.of(
                jobs(sender).get(0),
                jobs(start(step())).get(0),
                management
                        .createTimerJobQuery()
                        .processInstanceId(start(timer()))
                        .singleResult());
        counted = Thread.currentThread();
        try {
            cancelled.forEach(CancelledJobsTest::dispatchCancellation);
            forgetModels();
            cancelled.subList(1, 3).forEach(CancelledJobsTest::dispatchCancellation);
            assertThat(STATEMENTS).isEmpty();
            assertThat(jobs(sender)).hasSize(1);
            assertThat(STATEMENTS).as("queries are counted").isNotEmpty();
        } finally {
            counted = null;
        }
        assertThat(warnings()).containsExactly(sendWarning(sender));
    }

    @Test
    void aFailureOfTheListenerDoesNotFailTheTransaction() {
        String instance = start(send("out"));
        management.executeCommand(command -> {
            dispatchCancellation(new UnreadableJob());
            delete(instance);
            return null;
        });
        assertThat(jobs(instance)).isEmpty();
        assertThat(warnings()).containsExactly(sendWarning(instance));
    }

    private static final class UnreadableJob extends JobEntityImpl {
        private static final long serialVersionUID = 1L;

        @Override
        public String getJobHandlerType() {
            return "async-send-event";
        }

        @Override
        public String getProcessInstanceId() {
            return "any";
        }

        @Override
        public String getElementId() {
            throw new IllegalStateException("unreadable");
        }
    }

    private static void forgetModels() {
        ((ProcessEngineConfigurationImpl) lab.node.engine.getProcessEngineConfiguration())
                .getProcessDefinitionCache()
                .clear();
    }

    private static void dispatchCancellation(Job job) {
        runtime.dispatchEvent(FlowableJobEventBuilder.createEntityEvent(FlowableEngineEventType.JOB_CANCELED, job));
    }

    private String send(String channels) {
        return Models.sendTask(task, "shipped", channels, "");
    }

    private String step() {
        return asynchronous("<serviceTask id=\"%s\" flowable:expression=\"${true}\"></serviceTask>".formatted(task));
    }

    private String timer() {
        return """
                <intermediateCatchEvent id="%s">
                  <timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition>
                </intermediateCatchEvent>"""
                .formatted(task);
    }

    private static String asynchronous(String element) {
        return element.replaceFirst(">", " flowable:async=\"true\">");
    }

    private static String threeTimes(String element, boolean sequential, String more) {
        int endTag = element.lastIndexOf("</");
        return element.substring(0, endTag)
                + """
                <multiInstanceLoopCharacteristics isSequential="%s">
                  <loopCardinality>3</loopCardinality>%s
                </multiInstanceLoopCharacteristics>"""
                        .formatted(sequential, more)
                + element.substring(endTag);
    }

    private void deploy(String element) {
        deploy(element, Models.userTask("cancelled"));
    }

    /** Deploys a process with one element, which an event sub-process interrupts. */
    private void deploy(String element, String afterCancellation) {
        deployContent(Models.chainOf(element), afterCancellation);
    }

    private void deployContent(String content, String afterCancellation) {
        String cancellation =
                """
                <subProcess id="cancellation" triggeredByEvent="true">
                  <startEvent id="cancel" isInterrupting="true">%s</startEvent>%s%s
                </subProcess>"""
                        .formatted(Models.eventOf("orderCompleted"), flow("cancel", "cancelled"), afterCancellation);
        lab.node.deployProcess(Models.definitions(key, content + cancellation));
    }

    private String start(String element) {
        deploy(element);
        return lab.startOrder(key, key);
    }

    /** Starts an instance that has a job at the element with the id {@code STEP}. */
    private String startAt(String elements) {
        deployContent(
                "<startEvent id='start'/>" + flow("start", task) + elements.replace("STEP", task),
                Models.userTask("cancelled"));
        String instance = lab.startOrder(key, key);
        assertThat(jobs(instance)).extracting(Job::getElementId).containsExactly(task);
        return instance;
    }

    private ProcessInstanceMigrationBuilder migration() {
        return lab.node
                .engine
                .getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition(key, 2);
    }

    private void migrate(String instance, String toActivity) {
        migration()
                .addActivityMigrationMapping(ActivityMigrationMapping.createMappingFor(task, toActivity))
                .migrate(instance);
    }

    private String cancelByMessage(String policy) {
        String message = lab.channel(key, policy).publish(key, Models.completion(key, 1));
        awaitDelivery(message);
        return message;
    }

    /** Listeners are notified after the commit's callbacks, so all warnings of the delivery are logged by then. */
    private static void awaitDelivery(String message) {
        Lab.eventually("the delivery", () -> DELIVERED.contains(message));
    }

    private static void delete(String instance) {
        runtime.deleteProcessInstance(instance, "cancelled");
    }

    private static List<Job> jobs(String instance) {
        return management.createJobQuery().processInstanceId(instance).list();
    }

    private static void runJobs(String instance) {
        for (List<Job> left = jobs(instance); !left.isEmpty(); left = jobs(instance)) {
            management.executeJob(left.get(0).getId());
        }
    }

    private List<String> warnings() {
        return log.all().stream()
                .filter(line -> line.matches("WARN (Send|Step) cancelled.*"))
                .toList();
    }

    private int summarized() {
        return log.all().stream()
                .filter(line -> line.contains(" more jobs of activity " + task + " were cancelled"))
                .mapToInt(line -> Integer.parseInt(line.split(" ", -1)[1]))
                .sum();
    }

    private String sendWarning(String instance) {
        return "WARN Send cancelled: event shipped of task " + task + " in instance " + instance
                + " may not have been published, because its job was deleted. See docs/troubleshooting.md#a-job-was-cancelled";
    }

    private String stepWarning(String instance, String message) {
        return "WARN Step cancelled: asynchronous step " + task + " in instance " + instance
                + " may not have completed, because message " + message + " of channel " + key
                + " deleted its job. See docs/troubleshooting.md#a-job-was-cancelled";
    }
}
