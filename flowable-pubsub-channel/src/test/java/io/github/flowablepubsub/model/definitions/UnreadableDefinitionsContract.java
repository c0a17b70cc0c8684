package io.github.flowablepubsub.model.definitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.model.definitions.Stalls.Counts;
import io.github.flowablepubsub.modelcheck.ModelCheckMode;
import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.operations.EditPreview;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.common.engine.impl.el.AbstractFlowableFunctionDelegate;
import org.flowable.engine.RepositoryService;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Puts each kind of unreadable definition beside every kind of stall. The lab's node stands for the previous release:
 * it deploys the files and starts the instances, with the plugin stopped. Each test starts the next release.
 */
@Tag("nothing-stops-the-rest")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class UnreadableDefinitionsContract {

    private static final ChannelId REPLIES = new ChannelId("replies", "");

    private static final String INVOICES =
            Models.channel("invoices", "invoices-sub", "{}", "{\"fixedValue\": \"invoiced\"}", "");

    /** Without their model, the sends count as other jobs do, and a token at a join is not recognized. */
    private static final Counts WITH_AN_UNREADABLE_PROCESS = new Counts(2, 3, 3, 3, 1, 1, 1, 3);

    private final AtomicInteger fileReads = new AtomicInteger();
    private volatile boolean filesTimeOut;
    private boolean previousRelease = true;
    private Lab lab;
    private Stalls healthy;
    private RepositoryService repository;
    private InboxTable.Row waiting;
    private InboxTable.Row parked;
    private LogLines log;
    private int orders;
    private int deliveries;

    abstract TestDatabase kind();

    /** The expression function {@code shop:tax}, which only the previous release has. */
    private static final class Tax extends AbstractFlowableFunctionDelegate {
        @Override
        public String prefix() {
            return "shop";
        }

        @Override
        public String localName() {
            return "tax";
        }

        @Override
        public Class<?> functionClass() {
            return Math.class;
        }

        @Override
        public Method functionMethod() {
            return getNoParameterMethod("random");
        }
    }

    @BeforeAll
    void stallAHealthyProcess() {
        Database database = kind().create();
        lab = Lab.start(
                database,
                Map.of(),
                settings -> settings.setModelCheckMode(previousRelease ? ModelCheckMode.OFF : ModelCheckMode.REFUSE),
                engine -> {
                    engine.setAsyncExecutorActivate(false);
                    if (previousRelease) {
                        engine.setCustomFlowableFunctionDelegates(List.of(new Tax()));
                    } else {
                        engine.setDataSource(InterceptedDataSource.wrap(database.pool(), this::watchFileReads));
                    }
                });
        previousRelease = false;
        repository = lab.node.engine.getRepositoryService();
        lab.channel("replies", "{\"expectWithin\": \"PT1H\"}");
        lab.server.createTopic("receipts");
        lab.server.createTopic("invoices");
        lab.server.createSubscription("invoices-sub", "invoices");
        lab.node.deployEvents(Stalls.OUTBOUND);
        lab.node.deployProcess(Stalls.model("healthy", "${true}"));
        healthy = new Stalls(lab, "healthy");
        waiting = lab.complete("replies", "nobody", "WAITING");
        parked = lab.inbox.messageInState(lab.publish("replies", "{"), "PARKED");
        lab.node.pubsub.stop();
    }

    private void watchFileReads(InterceptedDataSource.Call call) throws SQLException {
        if (!call.done() && call.isStatement("from act_ge_bytearray where deployment_id_")) {
            fileReads.incrementAndGet();
            if (filesTimeOut) {
                throw new SQLException("canceling statement due to statement timeout", "57014");
            }
        }
    }

    @BeforeEach
    void captureTheLog() {
        log = new LogLines();
    }

    @AfterEach
    void undeploy() {
        log.close();
        filesTimeOut = false;
        repository
                .createDeploymentQuery()
                .deploymentName("old")
                .list()
                .forEach(old -> repository.deleteDeployment(old.getId(), true));
    }

    @AfterAll
    void close() {
        lab.close();
    }

    enum BrokenProcess {
        GARBLED,
        MISSING,
        DROPPED_FUNCTION,
        GARBLED_NEIGHBOUR
    }

    @ParameterizedTest
    @EnumSource
    void anUnreadableProcessHidesNoStall_andItsOwnCount(BrokenProcess broken) {
        Stalls old = stallOldProcess(broken);

        try (Node node = lab.anotherNode()) {
            PubSubInboxService inbox = node.pubsub.inbox();
            assertThatTheMonitoringWorks(node, WITH_AN_UNREADABLE_PROCESS);
            assertThat(inbox.overdue(10).instances())
                    .extracting(WaitingInstance::businessKey)
                    .containsExactlyInAnyOrder("healthy-overdue", "legacy-overdue");
            assertThat(inbox.suspended(10).instances()).hasSize(2);
            old.instances.forEach((key, instance) -> {
                assertThatTheInstanceHasAPage(inbox, key, instance);
                assertThat(inbox.progress(instance)).isEmpty();
            });
            assertThat(inbox.search("legacy-dead-book").failedJobs()).hasSize(1);
            assertThat(inbox.search("legacy-overdue").waiting()).hasSize(1);
            assertThat(warningsAbout("legacy"))
                    .filteredOn(line -> line.contains("can't be read") || line.contains("Can't check"))
                    .singleElement()
                    .asString()
                    .contains("of the process legacy can't be read from legacy.bpmn20.xml in deployment");

            int reads = fileReads.get();
            inbox.failedJobs(10);
            assertThat(fileReads).as("attempts to load the deployment").hasValue(reads);
        }
    }

    private Stalls stallOldProcess(BrokenProcess broken) {
        String booking = broken == BrokenProcess.DROPPED_FUNCTION ? "${shop:tax()}" : "${true}";
        repository
                .createDeployment()
                .name("old")
                .addString("legacy.bpmn20.xml", Stalls.model("legacy", booking))
                .addString("neighbour.bpmn20.xml", Models.chain("neighbour", Models.userTask("check")))
                .deploy();
        Stalls old = new Stalls(lab, "legacy");
        switch (broken) {
            case GARBLED -> Damage.GARBLED.toProcessFile(lab.database, "legacy.bpmn20.xml");
            case MISSING -> Damage.MISSING.toProcessFile(lab.database, "legacy.bpmn20.xml");
            case GARBLED_NEIGHBOUR -> Damage.GARBLED.toProcessFile(lab.database, "neighbour.bpmn20.xml");
            case DROPPED_FUNCTION -> {}
        }
        return old;
    }

    @Test
    void aMessageForAnUnreadableProcessIsParked_andCanBeRetriedOnceTheFunctionIsBack() {
        Stalls old = stallOldProcess(BrokenProcess.DROPPED_FUNCTION);
        String key = old.startWaiting("answered");
        InboxTable.Row row;

        try (Node node = lab.anotherNode()) {
            row = lab.complete("replies", key, "PARKED");

            assertThat(row.error()).contains("Could not resolve function 'shop:tax'");
            assertThatTheMessageHasAPage(node.pubsub.inbox(), row);
        }

        lab.node.pubsub.start();
        try {
            retry(lab.node, row);
            assertThat(lab.tasks(old.instances.get(key))).isEqualTo(1);
        } finally {
            lab.node.pubsub.stop();
        }
    }

    @Test
    void previewsNameAnUnreadableReceiver_andNoMessageIsEnteredForIt() {
        stallOldProcess(BrokenProcess.GARBLED);

        try (Node node = lab.anotherNode()) {
            assertThatPreviewsNameTheReceiver(
                    node.pubsub.inbox(), parked, "legacy-overdue", "of the process legacy can't be read");
            assertThat(node.pubsub
                            .inbox()
                            .preview(REPLIES, body("healthy-overdue"), Map.of())
                            .problem())
                    .isNull();
        }
    }

    static void assertThatPreviewsNameTheReceiver(
            PubSubInboxService inbox, InboxTable.Row edited, String key, String problem) {
        EditPreview entry = inbox.preview(REPLIES, body(key), Map.of());
        assertThat(entry.problem()).contains("would be parked as UNREADABLE", problem);
        assertThat(inbox.enter(REPLIES, "by-phone", body(key), Map.of(), "operator", "confirmed by phone"))
                .isInstanceOf(RepairResult.Refused.class)
                .asString()
                .contains(problem);

        EditPreview edit = inbox.preview(edited.id(), body(key), Map.of()).orElseThrow();
        assertThat(edit.problem()).isNull();
        assertThat(edit.warning()).contains(problem);
        assertThat(edit.events().get(0).receivers()).hasSize(1);
    }

    private static byte[] body(String key) {
        return Models.completion(key, 7).getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void aRestoredFileIsUsedAsSoonAsFlowableHasLoadedIt() {
        String instance = Objects.requireNonNull(
                stallOldProcess(BrokenProcess.GARBLED).instances.get("legacy-overdue"));

        try (Node node = lab.anotherNode()) {
            assertThat(node.pubsub.inbox().progress(instance)).isEmpty();
            lab.database.run("update ACT_GE_BYTEARRAY set BYTES_ = ? where NAME_ = 'legacy.bpmn20.xml'", statement -> {
                statement.setBytes(1, Stalls.model("legacy", "${true}").getBytes(StandardCharsets.UTF_8));
                return statement.executeUpdate();
            });

            lab.complete("replies", "legacy-overdue", "DONE");

            assertThat(node.pubsub.inbox().progress(instance)).isPresent();
        }
    }

    private void retry(Node node, InboxTable.Row row) {
        PubSubInboxService inbox = node.pubsub.inbox();
        inbox.retry(inbox.get(row.id()).orElseThrow().seen(), "operator");
        lab.done(row);
    }

    @Test
    void aTimeoutOfTheDatabaseIsNotAnUnreadableDefinition() {
        filesTimeOut = true;

        try (Node node = lab.anotherNode()) {
            assertThatThrownBy(() -> node.pubsub.inbox().failedJobs(10)).hasRootCauseInstanceOf(SQLException.class);
            filesTimeOut = false;

            assertThatTheMonitoringWorks(node, Counts.OF_ONE_PROCESS);
            assertThat(log.about("can't be read from")).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void anUnreadableEventParksOnlyItsOwnMessages_untilItIsDeployedAgain(Damage damage) {
        String instance = deployInvoicing();
        damage.toRegistryFile(lab.database, "invoiced.event");

        try (Node node = lab.anotherNode()) {
            PubSubInboxService inbox = node.pubsub.inbox();
            assertThatTheMonitoringWorks(node, Counts.OF_ONE_PROCESS);
            assertThat(node.pubsub.unusableChannels()).isEmpty();
            assertThatTheInstanceHasAPage(inbox, instance, instance);
            String wait = inbox.search(instance).waiting().get(0).subscription();
            assertThat(inbox.draft(instance, wait, null, Map.of()).orElseThrow().problem())
                    .contains("can't be read");
            InboxTable.Row row = lab.complete("invoices", "invoice" + orders, "PARKED");
            assertThatTheMessageHasAPage(inbox, row);
            assertThat(row.error()).contains("of the event invoiced can't be read", "Deploy the event again");
            assertThat(warningsAbout("invoiced.event"))
                    .filteredOn(line -> line.startsWith("WARN Version"))
                    .hasSize(1);

            node.deployEvents(Map.of("again.event", Models.event("invoiced")));
            try {
                retry(node, row);
                assertThat(lab.tasks(instance)).isEqualTo(1);
            } finally {
                lab.database.update("delete from FLW_EVENT_DEFINITION where RESOURCE_NAME_ = 'again.event'");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void anUnreadableInboundChannelIsUnusable_andTheRestOfItsDeploymentWorks(Damage damage) {
        deployInvoicing();
        damage.toRegistryFile(lab.database, "invoices.channel");

        try (Node node = lab.anotherNode()) {
            assertThatTheMonitoringWorks(node, Counts.OF_ONE_PROCESS);
            assertThat(node.pubsub.unusableChannels())
                    .hasSize(1)
                    .hasEntrySatisfying(new ChannelId("invoices", ""), why -> assertThat(why)
                            .contains("its file invoices.channel can't be read"));
            assertThat(warningsAbout("invoices.channel")).hasSize(1);
            sendAReceipt(node);

            node.engine
                    .getRepositoryService()
                    .createDeployment()
                    .name("old")
                    .addString("again.channel", INVOICES)
                    .deploy();
            lab.complete("invoices", "invoice" + orders, "DONE");
            assertThat(node.pubsub.unusableChannels()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void anUnreadableOutboundChannelFailsItsSends_andTheRestOfItsDeploymentWorks(Damage damage) {
        String instance = deployInvoicing();
        damage.toRegistryFile(lab.database, "receipts.channel");

        try (Node node = lab.anotherNode()) {
            assertThatTheMonitoringWorks(node, Counts.OF_ONE_PROCESS);
            assertThatThrownBy(() -> sendAReceipt(node))
                    .hasMessageContaining("its file receipts.channel can't be read");
            assertThat(warningsAbout("receipts.channel")).hasSize(1);
            lab.complete("invoices", "invoice" + orders, "DONE");
            assertThat(lab.tasks(instance)).isEqualTo(1);
        }
    }

    /** Deploys an event and two channels in one deployment, and returns an instance that waits for the event. */
    private String deployInvoicing() {
        repository
                .createDeployment()
                .name("old")
                .addString("invoiced.event", Models.event("invoiced"))
                .addString("invoices.channel", INVOICES)
                .addString(
                        "receipts.channel",
                        Models.outbound("receipts", "{}")
                                .replace("\"orderingKey\": {\"eventField\": \"auftragId\"},", ""))
                .addString(
                        "invoicing.bpmn20.xml",
                        Models.chain("invoicing", Models.catchEvent("wait", "invoiced"), Models.userTask("check")))
                .deploy();
        return lab.startOrder("invoicing", "invoice" + ++orders);
    }

    private static void sendAReceipt(Node node) {
        node.send("receipts", new EventInstanceImpl("invoiced", List.of()));
    }

    private void assertThatTheMonitoringWorks(Node node, Counts expected) {
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(Counts.on(node)).isEqualTo(expected));

        PubSubInboxService inbox = node.pubsub.inbox();
        assertThat(inbox.overdue(10).instances()).hasSize((int) expected.overdue());
        assertThat(inbox.waiting(10).instances()).isNotEmpty();
        assertThat(inbox.failedJobs(10).groups()).isNotEmpty();
        assertThat(inbox.lateJobs(10).groups()).isNotEmpty();
        assertThat(inbox.sends(10).unsent()).hasSize(3);
        assertThat(inbox.suspended(10).instances()).isNotEmpty();
        assertThat(inbox.groups().groups()).hasSizeGreaterThanOrEqualTo(2);
        assertThat(inbox.checkModels()).noneMatch(finding -> finding.severity() == ModelFinding.Severity.ERROR);
        healthy.instances.forEach((key, instance) -> {
            assertThatTheInstanceHasAPage(inbox, key, instance);
            assertThat(inbox.progress(instance)).isPresent();
        });
        assertThatTheMessageHasAPage(inbox, waiting);
        assertThatTheMessageHasAPage(inbox, parked);

        String key = healthy.startWaiting("order" + ++deliveries);
        lab.complete("replies", key, "DONE");
        assertThat(lab.tasks(healthy.instances.remove(key))).isEqualTo(1);
    }

    private static void assertThatTheInstanceHasAPage(PubSubInboxService inbox, String search, String instance) {
        assertThat(inbox.search(search).instances())
                .extracting(Timeline.Instance::id)
                .contains(instance);
        assertThat(inbox.variables(instance).toString()).contains("auftragId");
        assertThat(inbox.diagram(instance)).as("the models have no layout").isEmpty();
        assertThat(inbox.doubleTokens(instance)).isEmpty();
    }

    private static void assertThatTheMessageHasAPage(PubSubInboxService inbox, InboxTable.Row row) {
        assertThat(inbox.diagnose(row.id())).isPresent();
        assertThat(inbox.timeline(row.id()).entries()).isNotEmpty();
        assertThat(inbox.similar(row.id())).isEmpty();
        assertThat(inbox.candidates(row.id())).hasSizeLessThan(2);
    }

    private List<String> warningsAbout(String name) {
        return log.about(name).stream()
                .filter(line -> line.matches("(?s)(WARN|ERROR) .*"))
                .toList();
    }
}
