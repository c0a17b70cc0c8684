package io.github.flowablepubsub.operations.instances;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.delivery.correlation.CaseTest;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.CaseLab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.FailedJob;
import io.github.flowablepubsub.operations.FailedJobs;
import io.github.flowablepubsub.operations.InstanceVariables.Variable;
import io.github.flowablepubsub.operations.LateJobs;
import io.github.flowablepubsub.operations.ModelVersion;
import io.github.flowablepubsub.operations.PendingJob;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.flowable.engine.ManagementService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

@EnabledIf("io.github.flowablepubsub.delivery.correlation.CaseTest#isThere")
class CaseOrdersTest {
    @Test
    void aCaseThatWaitsTooLongIsListedAsOverdue_andItsTimelineNamesTheTriggeredPlanItem() {
        try (CaseLab lab = new CaseLab(Map.of())) {
            deployChannels(lab, "{\"expectWithin\": \"PT0.001S\"}");
            lab.deployCase(CaseTest.waiting("delivery", "orderCompleted", "<humanTask id=\"afterwards\"/>"));
            String instance = lab.startCase("delivery", "A-1");
            PubSubInboxService inbox = lab.node.pubsub.inbox();
            await().until(() -> inbox.overdue(10).total() == 1);
            WaitingInstance wait = inbox.search("A-1").waiting().get(0);
            assertThat(wait.businessKey()).isEqualTo("Order A-1");
            assertThat(wait.correlationKey()).isEqualTo("A-1");

            lab.inbox.messageInState(lab.server.publish("cases", Models.completion("A-1", 1)), "DONE");
            assertThat(inbox.search("Order A-1").entries())
                    .anyMatch(entry -> entry instanceof Timeline.Delivered delivered
                            && delivered.instance().equals(instance)
                            && wait.activity().equals(delivered.activity()));
        }
    }

    @Test
    void theVersionOfACaseFollowsItsMigration_andIgnoresAProcessWithItsKey() {
        try (CaseLab lab = new CaseLab(Map.of())) {
            deployChannels(lab, "{}");
            String model = CaseTest.waiting("delivery", "orderCompleted", "<humanTask id=\"afterwards\"/>");
            lab.deployCase(model);
            lab.deployCase(model);
            for (int version = 1; version <= 3; version++) {
                lab.node.deployProcess(Models.chain("delivery", "<receiveTask id=\"sign\"/>"));
            }
            String instance = lab.startCase("delivery", "A-1");
            PubSubInboxService inbox = lab.node.pubsub.inbox();
            await().until(() -> inbox.waiting(10).total() == 1);
            assertThat(inbox.waiting(10).versions()).containsEntry(instance, new ModelVersion(2, 2));

            lab.migrate(instance, "delivery");

            assertThat(inbox.search(instance).instances().get(0).version()).isEqualTo(new ModelVersion(1, 2));
            assertThat(inbox.waiting(10).versions()).containsEntry(instance, new ModelVersion(1, 2));
        }
    }

    @Test
    void theVariablesOfACaseAreListed_alsoAfterItsEnd() {
        try (CaseLab lab = new CaseLab(Map.of())) {
            deployChannels(lab, "{}");
            lab.deployCase(CaseTest.waiting("delivery", "orderCompleted", "<humanTask id=\"afterwards\"/>")
                    .replace("id=\"i-work\"", "id=\"i-work\" name=\"Pack\""));
            String instance = lab.startCase("delivery", "A-1");
            String work = lab.cases()
                    .createPlanItemInstanceQuery()
                    .planItemDefinitionId("work")
                    .singleResult()
                    .getId();
            lab.cases().setLocalVariable(work, "amount", 30);
            List<Variable> expected = List.of(
                    new Variable("auftragId", "string", "A-1", false, null, null, null),
                    new Variable("amount", "integer", "30", true, "work", "Pack", null));
            PubSubInboxService inbox = lab.node.pubsub.inbox();

            assertThat(inbox.variables(instance).variables()).isEqualTo(expected);
            lab.cases().terminateCaseInstance(instance);
            assertThat(inbox.variables(instance).variables()).isEqualTo(expected);
        }
    }

    @Test
    void aCaseAndALookupsTokenAreListedTogether() {
        try (CaseLab lab = new CaseLab(Map.of())) {
            deployChannels(lab, "{}");
            lab.server.createSubscription("signatures", "cases");
            String options = ", \"receiverDelegateExpression\": \"${lookup}\", \"awaitedAt\": {\"signed\": \"sign\"}";
            lab.node.deployEvents(Map.of(
                    "s.channel",
                    Models.channel("signatures", "signatures", "{}", "{\"fixedValue\": \"signed\"}", options)));
            lab.node.deployProcess(Models.chain("contract", "<receiveTask id=\"sign\"/>"));
            lab.deployCase(CaseTest.waiting("delivery", "orderCompleted", "<humanTask id=\"afterwards\"/>"));
            lab.startCase("delivery", "A-1");
            lab.node.engine.getRuntimeService().startProcessInstanceByKey("contract", "Order A-1");
            PubSubInboxService inbox = lab.node.pubsub.inbox();
            await().until(() -> inbox.inboundChannels().size() == 2);

            assertThat(List.of(
                            inbox.waiting(10).instances(),
                            inbox.search("Order A-1").waiting()))
                    .allSatisfy(waits -> assertThat(waits)
                            .extracting(wait -> wait.businessKey() + " " + wait.event())
                            .containsExactlyInAnyOrder("Order A-1 orderCompleted", "Order A-1 signed"));
        }
    }

    @Test
    void aFailedJobOfACaseIsListedAndRetried() {
        Queue<String> stock = new ConcurrentLinkedQueue<>();
        try (CaseLab lab = new CaseLab(Map.of("stock", stock))) {
            lab.deployCase(picking("picking", ""));
            lab.runJobs();
            String instance = lab.startCase("picking", "A-2");
            PubSubInboxService inbox = lab.node.pubsub.inbox();
            Timeline failing = await().atMost(Duration.ofSeconds(30))
                    .until(() -> inbox.search(instance), found -> !found.failedJobs()
                            .isEmpty());
            assertThat(failing.instances()).extracting(Timeline.Instance::name).containsExactly("Case picking");
            assertThat(inbox.progress(instance)).isEmpty();
            FailedJob job = failing.failedJobs().get(0);
            assertThat(job)
                    .extracting(FailedJob::activityName, FailedJob::exception)
                    .containsExactly("Pick it", "java.util.NoSuchElementException");

            stock.add("parcel");
            assertThat(inbox.retryJob(instance, job.job(), "erika", null)).isTrue();
            await().atMost(Duration.ofSeconds(30)).until(() -> lab.cases("picking") == 0);
        }
    }

    @Test
    void theFailedJobsOfCasesThatUseAChannelAreCounted_groupedAndRetried() {
        Queue<String> stock = new ConcurrentLinkedQueue<>();
        try (CaseLab lab = new CaseLab(Map.of("stock", stock), Duration.ofMillis(300))) {
            deployCasesThatPick(lab);
            PubSubInboxService inbox = lab.node.pubsub.inbox();
            await().until(() -> !inbox.inboundChannels().isEmpty());
            List<String> instances = Stream.of("receives", "receives", "sends", "calls", "unrelated")
                    .map(key -> lab.startCase(key, "A-3"))
                    .toList();
            ManagementService jobs = lab.node.engine.getManagementService();
            await().until(() ->
                    jobs.createDeadLetterJobQuery().elementId("step").count() == 1);
            lab.runJobs();
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> lab.jobs().createTimerJobQuery().count() == 7);
            lab.jobs()
                    .moveJobToDeadLetterJob(lab.jobs()
                            .createTimerJobQuery()
                            .caseInstanceId(instances.get(0))
                            .singleResult()
                            .getId());

            FailedJobs failed = inbox.failedJobs(10);

            assertThat(failed.groups())
                    .extracting(FailedJobs.Group::process, FailedJobs.Group::counts)
                    .containsExactlyInAnyOrder(
                            tuple("Case receives", new FailedJobs.Counts(2, 1)),
                            tuple("Case sends", new FailedJobs.Counts(1, 0)),
                            tuple("Case calls", new FailedJobs.Counts(1, 0)),
                            tuple("Case helper", new FailedJobs.Counts(1, 0)),
                            tuple("helps", new FailedJobs.Counts(0, 1)));
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> lab.node.pubsub.instanceStatus().failedJobs().equals(new FailedJobs.Counts(5, 2)));
            FailedJobs.Group largest = failed.groups().get(0);
            assertThat(largest.example())
                    .extracting(FailedJob::activityName, FailedJob::exception)
                    .containsExactly("Pick it", "java.util.NoSuchElementException");
            FailedJobs.Members members = inbox.failedJobsOf(largest.id(), 10);
            assertThat(members.keys()).containsEntry(instances.get(0), "Order A-3");

            stock.addAll(List.of("first", "second", "third"));
            assertThat(inbox.retryJobs(members.retryable(), null, "erika", null).done())
                    .isEqualTo(3);
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> inbox.failedJobs(10).counts().equals(new FailedJobs.Counts(3, 1)));
        }
    }

    @Test
    void aLockedCaseReportsItsLateJob() {
        try (CaseLab lab = new CaseLab(Map.of())) {
            deployCasesThatPick(lab);
            String instance = lab.startCase("receives", "A-1");
            lab.startCase("unrelated", "A-2");
            lab.inbox.sql("update ACT_RU_JOB set CREATE_TIME_ = '2020-01-01 00:00:00', EXCLUSIVE_ = true");
            lab.inbox.sql("update ACT_CMMN_RU_CASE_INST set LOCK_TIME_ = '2100-01-01 00:00:00'");
            PubSubInboxService inbox = lab.node.pubsub.inbox();
            await().until(() -> !inbox.inboundChannels().isEmpty());

            List<PendingJob> pending = inbox.search(instance).pendingJobs();

            assertThat(pending)
                    .extracting(PendingJob::activityName, PendingJob::lock)
                    .containsExactly(tuple("Pick it", PendingJob.Lock.INSTANCE));
            assertThat(inbox.lateJobs(10).groups())
                    .containsExactly(
                            new LateJobs.Group("Case receives", "", 1, pending, Map.of(instance, "Order A-1")));
        }
    }

    private static void deployChannels(CaseLab lab, String policy) {
        lab.server.createTopic("cases");
        lab.server.createSubscription("cases-sub", "cases");
        lab.node.deployEvents(Map.of(
                "c.channel",
                Models.channel("cases-sub", policy),
                "out.channel",
                "{\"key\": \"out\", \"channelType\": \"outbound\", \"type\": \"pubsub\", \"topic\": \"cases\"}",
                "e.event",
                Models.event("orderCompleted")));
    }

    /**
     * Deploys cases with a failing async task. The case {@code helper} and the process {@code helps} use no channel,
     * but the case that calls them also calls a case that uses a channel.
     */
    private static void deployCasesThatPick(CaseLab lab) {
        deployChannels(lab, "{}");
        lab.node.deployProcess(
                """
                <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="test">
                  <process id="helps">
                    <startEvent id="start"/>
                    <sequenceFlow sourceRef="start" targetRef="step"/>
                    <serviceTask id="step" flowable:async="true" flowable:expression="${missing}"><extensionElements>
                      <flowable:failedJobRetryTimeCycle>R1/PT1S</flowable:failedJobRetryTimeCycle>
                    </extensionElements></serviceTask>
                  </process>
                </definitions>
                """);
        String event = "<flowable:eventType>orderCompleted</flowable:eventType>";
        Map.of(
                        "receives",
                        """
                        <planItem id="i-wait" definitionRef="wait"/>
                        <eventListener id="wait"><extensionElements>%s</extensionElements></eventListener>
                        """
                                .formatted(event),
                        "sends",
                        """
                        <planItem id="i-send" definitionRef="send"><itemControl><manualActivationRule/></itemControl></planItem>
                        <task id="send" flowable:type="send-event"><extensionElements>
                          %s<flowable:channelKey>out</flowable:channelKey>
                        </extensionElements></task>
                        """
                                .formatted(event),
                        "calls",
                        """
                        <planItem id="i-receives" definitionRef="call-receives"/>
                        <planItem id="i-helper" definitionRef="call-helper"/>
                        <planItem id="i-helps" definitionRef="call-helps"/>
                        <caseTask id="call-receives" caseRef="receives"/>
                        <caseTask id="call-helper" caseRef="helper"/>
                        <processTask id="call-helps"><processRefExpression>helps</processRefExpression></processTask>
                        """,
                        "helper",
                        "",
                        "unrelated",
                        "")
                .forEach((key, items) -> lab.deployCase(picking(key, items)));
    }

    /** Returns a case with an asynchronous task that fails while the stock is empty. */
    private static String picking(String key, String furtherItems) {
        return """
                <definitions xmlns="http://www.omg.org/spec/CMMN/20151109/MODEL"
                    xmlns:flowable="http://flowable.org/cmmn" targetNamespace="test">
                  <case id="%1$s" name="Case %1$s"><casePlanModel id="plan">
                    <planItem id="i-pick" definitionRef="pick"/>
                    %2$s
                    <task id="pick" name="Pick it" flowable:async="true" flowable:type="java" flowable:expression="${stock.remove()}"/>
                  </casePlanModel></case>
                </definitions>
                """
                .formatted(key, furtherItems);
    }
}
