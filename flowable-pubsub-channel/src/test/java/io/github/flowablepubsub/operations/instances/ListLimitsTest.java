package io.github.flowablepubsub.operations.instances;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.events.Measures;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.ManyRows;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.QueryLimits;
import io.github.flowablepubsub.modelcheck.Shop;
import io.github.flowablepubsub.operations.CheckStatus.Kind;
import io.github.flowablepubsub.operations.FailedJobs;
import io.github.flowablepubsub.operations.LateJobs;
import io.github.flowablepubsub.operations.PendingJob;
import io.github.flowablepubsub.operations.Progress;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.Sends;
import io.github.flowablepubsub.operations.SuspendedInstances;
import io.github.flowablepubsub.operations.monitoring.InstanceMonitor;
import io.github.flowablepubsub.operations.retention.RetentionTest;
import io.github.flowablepubsub.operations.timeline.TimelineSearch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RuntimeService;
import org.flowable.job.api.Job;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests the lists of waits, tokens and jobs with more rows than they read. No job runs unless a test runs it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
@Tag("slow")
class ListLimitsTest {

    private static final String PROCESS = "order-fulfilment";
    private static final String LONG_AGO = "CREATED_ = dateadd(day, -2, CREATED_)";

    private final Shop shop = new Shop(settings -> settings.setSweepInterval(Duration.ofHours(1)));
    private final PubSubInboxService service = shop.node.pubsub.inbox();
    private final RuntimeService runtime = shop.node.engine.getRuntimeService();
    private final ManagementService jobs = shop.node.engine.getManagementService();
    private final ManyRows rows = new ManyRows(shop.database);

    @BeforeAll
    void deploy() {
        String byField = "{\"jsonField\": \"type\"}";
        shop.deploy(
                Models.EVENT,
                Models.event("paid"),
                Models.channel(
                        "orders", "orders-sub", "{\"expectWithin\": \"P1D\", \"cardinality\": \"all\"}", Lab.FIXED, ""),
                Models.channel("former", "former-sub", "{}", byField, ""),
                Models.channel("current", "current-sub", "{}", byField, ""),
                Models.outbound("invoices", "{}"),
                Models.PROCESS,
                Models.chain(
                        "failing",
                        "<serviceTask id=\"bill\" flowable:async='true' flowable:expression='${missing}'/>",
                        Models.catchEvent("wait")));
        shop.node.pubsub.start(); // reads the channels
        shop.node.pubsub.stop();
    }

    @BeforeEach
    void clear() {
        shop.database.update("delete from ACT_RU_EVENT_SUBSCR");
        shop.database.update("delete from ACT_RU_DEADLETTER_JOB");
    }

    @AfterAll
    void stop() {
        shop.close();
    }

    @Test
    void keysAreShownForMoreWaitingInstancesThanOneQueryTakes() {
        List<String> keys = IntStream.rangeClosed(
                        0, QueryLimits.of("operations.instances.SubscriptionKeys.INSTANCES_PER_QUERY"))
                .mapToObj(i -> "order" + i)
                .toList();
        keys.forEach(key -> start(PROCESS, key));

        assertThat(service.waiting(keys.size()).instances())
                .extracting(WaitingInstance::correlationKey)
                .hasSameElementsAs(keys);
    }

    @Test
    void anInstanceWithMoreVariablesThanAreReadIsListedWithItsKey() {
        String instance = start(PROCESS, "variables");
        rows.copy(
                "ACT_RU_VARIABLE", of(instance), QueryLimits.of("operations.instances.SubscriptionKeys.MAX_VARIABLES"));

        assertThat(service.waiting(10).instances())
                .extracting(WaitingInstance::correlationKey)
                .containsExactly("variables");
    }

    @Test
    void aMessageCanBeDraftedForTheNewestOfMoreWaitsThanAreRead() {
        String instance = start(PROCESS, "newest");
        String wait =
                shop.database.strings("select ID_ from ACT_RU_EVENT_SUBSCR").get(0);
        rows.copy(
                "ACT_RU_EVENT_SUBSCR",
                of(instance),
                QueryLimits.of("operations.instances.WaitQuery.MAX_OF_INSTANCE"),
                LONG_AGO);

        assertThat(service.draft(instance, wait, null, Map.of()).orElseThrow().body())
                .contains("newest");
    }

    @Test
    void aWaitIsListedWithTheChannelWhoseRecentMessagesHaveItsEvent() {
        shop.deploy(Models.chain("payment", Models.catchEvent("wait", "paid")));
        start("payment", "unpaid");
        String paid = "EVENT_KEY_ = 'paid'";
        rows.messages("former", 1, paid, "MESSAGE_ID_ = '1'");
        rows.messages(
                "former", QueryLimits.of("operations.instances.WaitGroups.RECENT_MESSAGES"), "MESSAGE_ID_ = '2' || X");
        rows.messages("current", 1, paid);

        assertThat(service.waiting(10).instances())
                .extracting(WaitingInstance::channel)
                .containsExactly("current");
    }

    @Test
    void listenersHearOfALimitedNumberOfOverdueWaits_andOnlyOnce() throws InterruptedException {
        int limit = QueryLimits.of("operations.monitoring.OverdueCheck.MAX_TRACKED");
        rows.copy("ACT_RU_EVENT_SUBSCR", of(start(PROCESS, "late")), limit + 1, LONG_AGO);
        ChannelRegistry channels = new ChannelRegistry(name -> name);
        channels.reconcile(shop.registry());
        AtomicInteger heard = new AtomicInteger();
        EventPublisher events = new EventPublisher(List.of(event -> heard.incrementAndGet()), Measures.NONE);
        InstanceMonitor monitor =
                new InstanceMonitor(RetentionTest.transactions(shop.node), channels, events, List::of, Set::of);

        monitor.run(Kind.OVERDUE_INSTANCES);
        monitor.run(Kind.OVERDUE_INSTANCES);
        events.flush(Duration.ofMinutes(1));
        events.close();

        assertThat(heard).hasValue(limit);
        assertThat(monitor.status().overdue()).containsEntry("orders", 1L);
    }

    @Test
    void theOldestOfTooManyLateJobsAreCounted() {
        String instance = start("failing", "stalled");
        String jobsOfInstance = "PROCESS_INSTANCE_ID_ = '" + instance + "'";
        rows.copy(
                "ACT_RU_JOB",
                jobsOfInstance,
                LateJobs.MAX_COUNTED + 1,
                "CREATE_TIME_ = timestamp '2020-01-01 00:00:00'");
        try {
            LateJobs late = service.lateJobs(1);

            assertThat(late.complete()).isFalse();
            assertThat(late.groups().get(0).count()).isEqualTo(LateJobs.MAX_COUNTED);
            assertThat(service.search(instance).pendingJobs())
                    .hasSize(TimelineSearch.MAX_ENTRIES)
                    .allMatch(PendingJob::late);
        } finally {
            shop.database.update("delete from ACT_RU_JOB where " + jobsOfInstance);
        }
    }

    @Test
    void overdueTokensBeyondTheLimitAreShownAsWaiting() {
        int limit = QueryLimits.of("operations.diagram.ProgressReader.MAX_OVERDUE");
        String instance = start(PROCESS, "tokens");
        shop.database.update("update ACT_RU_EVENT_SUBSCR set " + LONG_AGO);
        rows.copy("ACT_RU_EXECUTION", of(instance) + " and ACT_ID_ = 'wait'", limit);
        rows.copy("ACT_RU_EVENT_SUBSCR", of(instance), limit, "EXECUTION_ID_ = EXECUTION_ID_ || '-' || X");

        assertThat(service.progress(instance).orElseThrow().tokens())
                .extracting(Progress.Tokens::state, Progress.Tokens::count)
                .containsExactly(tuple(Progress.State.OVERDUE, (long) limit), tuple(Progress.State.WAITING, 1L));
    }

    @Test
    void anInstancesProgressListsALimitedNumberOfCalledInstances() {
        int limit = QueryLimits.of("operations.diagram.ProgressReader.MAX_CALLS");
        shop.deploy(
                Models.chain("called", Models.userTask("work")),
                Models.chain(
                        "caller",
                        """
                        <callActivity id="call" calledElement="called"><multiInstanceLoopCharacteristics>
                          <loopCardinality>%d</loopCardinality>
                        </multiInstanceLoopCharacteristics></callActivity>
                        """
                                .formatted(limit + 1)));

        assertThat(service.progress(start("caller", "calls")).orElseThrow().calls())
                .hasSize(limit);
    }

    @Test
    void theCausesOfFailedJobsAreReadForMoreStackTracesThanOneQueryTakes() {
        int copies = QueryLimits.of("operations.instances.RootCause.TRACES_PER_QUERY");
        deadLetterJob();
        rows.copy("ACT_GE_BYTEARRAY", "ID_ in (select EXCEPTION_STACK_ID_ from ACT_RU_DEADLETTER_JOB)", copies);
        rows.copy("ACT_RU_DEADLETTER_JOB", "1 = 1", copies, "EXCEPTION_STACK_ID_ = EXCEPTION_STACK_ID_ || '-' || X");

        assertThat(service.failedJobs(10).groups()).singleElement().satisfies(group -> {
            assertThat(group.example().exception()).isNotNull();
            assertThat(group.counts().deadLettered()).isEqualTo(copies + 1);
        });
    }

    @Test
    void moreFailedJobsThanAreGroupedAreCounted_andTheGroupsSayThatTheyAreIncomplete() {
        deadLetterJob();
        rows.copy("ACT_RU_DEADLETTER_JOB", "1 = 1", FailedJobs.MAX_GROUPED, "EXCEPTION_STACK_ID_ = null");

        FailedJobs failed = service.failedJobs(10);

        assertThat(failed.complete()).isFalse();
        assertThat(failed.counts().total()).isEqualTo(FailedJobs.MAX_GROUPED + 1);
    }

    @Test
    void aLimitedListOfFailedJobsHasTheLargestGroup_andCountsAllGroups() {
        deadLetterJob();
        rows.copy("ACT_RU_DEADLETTER_JOB", "1 = 1", 2, "EXCEPTION_STACK_ID_ = null");

        FailedJobs failed = service.failedJobs(1);

        assertThat(failed.groups()).extracting(group -> group.counts().total()).containsExactly(2L);
        assertThat(failed.groupCount()).isEqualTo(2);
    }

    @Test
    void aLimitedListOfAGroupsJobsStillOffersAllForARetry() {
        deadLetterJob();
        deadLetterJob();

        FailedJobs.Members members =
                service.failedJobsOf(service.failedJobs(1).groups().get(0).id(), 1);

        assertThat(members.jobs()).hasSize(1);
        assertThat(members.retryable()).hasSize(2);
    }

    @Test
    void aLimitedListOfSuspendedInstancesStillCountsAll() {
        runtime.suspendProcessInstanceById(start(PROCESS, "first"));
        runtime.suspendProcessInstanceById(start(PROCESS, "second"));

        SuspendedInstances suspended = service.suspended(1);

        assertThat(suspended.instances()).hasSize(1);
        assertThat(suspended.count()).isEqualTo(2);
    }

    @Test
    void aLimitedListOfUnsentEventsStillCountsAll() {
        shop.deploy(Models.chain("sending", Models.sendTask("send", "paid", "invoices", ""), Models.userTask("work")));
        start("sending", "first");
        start("sending", "second");

        Sends sends = service.sends(1);

        assertThat(sends.unsent()).hasSize(1);
        assertThat(sends.channels()).extracting(Sends.Channel::pending).containsExactly(2L);
    }

    private void deadLetterJob() {
        String instance = start("failing", "failed");
        Job job = jobs.createJobQuery().processInstanceId(instance).singleResult();
        jobs.setJobRetries(job.getId(), 1);
        assertThatThrownBy(() -> jobs.executeJob(job.getId())).hasMessageContaining("missing");
    }

    private String start(String process, String key) {
        return runtime.startProcessInstanceByKey(process, Map.of("auftragId", key))
                .getId();
    }

    private static String of(String instance) {
        return "PROC_INST_ID_ = '" + instance + "'";
    }
}
