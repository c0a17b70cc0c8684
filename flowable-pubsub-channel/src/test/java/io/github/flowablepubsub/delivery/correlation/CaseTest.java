package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.delivery.CrossChannelTest;
import io.github.flowablepubsub.lab.CaseLab;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * Tests that CMMN cases receive messages as processes do. The CMMN engine may be missing from the class path, so no
 * method signature uses a CMMN class.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledIf("isThere")
public class CaseTest {

    private static final String EVENT_TYPE =
            """
            <extensionElements>
              <flowable:eventType>%s</flowable:eventType>
              <flowable:eventCorrelationParameter name="auftragId" value="${auftragId}"/>
              <flowable:eventOutParameter source="text" target="text"/>
            </extensionElements>
            """;

    private static final String UNIQUE = "<flowable:startEventCorrelationConfiguration>storeAsUniqueReferenceId"
            + "</flowable:startEventCorrelationConfiguration>";

    private @Nullable CaseLab started;
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch open = new CountDownLatch(1);

    public static boolean isThere() {
        try {
            Class.forName("org.flowable.cmmn.engine.CmmnEngine");
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /** The bean {@code work}, which the tasks of the test's case models call. */
    public final class Work {
        /** Blocks the delivery until the test opens the latch, for at most 20 seconds. */
        public boolean block() throws InterruptedException {
            begun.countDown();
            return open.await(3, TimeUnit.MINUTES);
        }

        /** Always throws, to simulate a failing task. */
        public boolean fail() {
            throw new IllegalStateException("cannot do it");
        }
    }

    @BeforeAll
    public void start() {
        CaseLab lab = new CaseLab(Map.of("work", new Work()));
        started = lab;
        for (String channel : List.of("cases", "again")) {
            lab.server.createTopic(channel);
            lab.server.createSubscription(channel + "-sub", channel);
            lab.node.deployEvents(Map.of(
                    channel + ".channel",
                    Models.channel(
                            channel,
                            channel + "-sub",
                            "{\"retry\": {\"giveUpAfter\": \"PT0S\"}}",
                            "{\"jsonField\": \"type\"}",
                            "")));
        }
        for (String event : List.of(
                "delivered",
                "opened",
                "once",
                "both",
                "exclusive",
                "blocked",
                "onceMore",
                "frugal",
                "second",
                "migrated")) {
            lab.node.deployEvents(Map.of(event + ".event", Models.event(event)));
        }
        lab.deployCase(waiting("shipment", "delivered", "<humanTask id=\"afterwards\"/>"));
    }

    @AfterAll
    public void stop() {
        open.countDown();
        lab().close();
    }

    private CaseLab lab() {
        return Objects.requireNonNull(started);
    }

    private static String caseOf(String key, String extensions, String plan) {
        return """
                <definitions xmlns="http://www.omg.org/spec/CMMN/20151109/MODEL"
                    xmlns:flowable="http://flowable.org/cmmn" targetNamespace="test">
                  <case id="%s">%s<casePlanModel id="plan">%s</casePlanModel></case>
                </definitions>
                """
                .formatted(key, extensions, plan);
    }

    /** Returns a case model that stays open, and starts the plan item {@code next} when the event occurs. */
    public static String waiting(String key, String event, String next) {
        return caseOf(
                key,
                "",
                """
                <planItem id="i-work" definitionRef="work"/>
                <planItem id="i-wait" definitionRef="wait"/>
                <planItem id="i-afterwards" definitionRef="afterwards"><entryCriterion id="k" sentryRef="s"/></planItem>
                <sentry id="s"><planItemOnPart id="p" sourceRef="i-wait">
                  <standardEvent>occur</standardEvent></planItemOnPart></sentry>
                <humanTask id="work"/>
                <eventListener id="wait">%s</eventListener>
                %s
                """
                        .formatted(EVENT_TYPE.formatted(event), next));
    }

    private static String expression(String expression) {
        return "<task id=\"afterwards\" flowable:type=\"java\" flowable:expression=\"${%s}\"/>".formatted(expression);
    }

    private String publish(String channel, String event, String auftragId) {
        return lab().server
                .publish(
                        channel,
                        "{\"type\": \"%s\", \"auftragId\": \"%s\", \"text\": \"good\"}".formatted(event, auftragId),
                        Models.newEvent());
    }

    private String publish(String event, String auftragId) {
        return publish("cases", event, auftragId);
    }

    private InboxTable.Row done(String messageId) {
        return lab().inbox.messageInState(messageId, "DONE");
    }

    private InboxTable.Row parked(String messageId) {
        return lab().inbox.messageInState(messageId, "PARKED");
    }

    @Test
    public void aMessageTriggersTheEventListenerOfItsOwnCaseOnly() {
        String instance = lab().startCase("shipment", "1");
        String other = lab().startCase("shipment", "2");
        assertThat(done(publish("delivered", "1")).attempts()).isEqualTo(1);
        assertThat(lab().isPast(instance)).isTrue();
        assertThat(lab().isPast(other)).isFalse();
        assertThat(lab().cases().getVariable(instance, "text")).isEqualTo("good");
    }

    @Test
    public void aBroadcastTriggersEveryMatchingCaseEvenIfThatTakesSeveralBatches() {
        lab().server.createTopic("all");
        lab().server.createSubscription("all-sub", "all");
        String channel =
                Models.channel("all", "all-sub", "{\"cardinality\": \"all\"}", "{\"jsonField\": \"type\"}", "");
        lab().node.deployEvents(Map.of("all.channel", channel));
        List<String> instances = Stream.generate(() -> lab().startCase("shipment", "many"))
                .limit(25)
                .toList();

        assertThat(done(publish("all", "delivered", "many")).attempts()).isEqualTo(1);

        assertThat(instances).allMatch(lab()::isPast);
    }

    /**
     * The sweep is off, so the message is delivered only if creating the case's event subscription notifies the relay.
     */
    @Test
    public void anEarlyMessageIsDeliveredWhenTheCaseWaitsForIt() {
        String id = publish("delivered", "early");
        assertThat(lab().inbox.messageInState(id, "WAITING").reason()).isEqualTo("NO_MATCH");
        String instance = lab().startCase("shipment", "early");
        done(id);
        assertThat(lab().isPast(instance)).isTrue();
    }

    @Test
    public void anEventStartsACase() {
        lab().deployCase(startedBy("opening", "opened", ""));
        done(publish("opened", "1"));
        done(publish("opened", "1"));
        assertThat(lab().cases("opening")).isEqualTo(2);
    }

    private static String startedBy(String key, String event, String more) {
        return caseOf(
                key,
                "<extensionElements><flowable:eventType>%s</flowable:eventType>%s</extensionElements>"
                        .formatted(event, more),
                "<planItem id=\"i\" definitionRef=\"work\"/><humanTask id=\"work\"/>");
    }

    // Regression test for camunda/connectors#2846
    @Test
    public void aUniqueStartCreatesASingleCaseEvenIfItsEventArrivesOnTwoChannels() {
        lab().deployCase(startedBy("unique", "once", UNIQUE));
        for (int i = 0; i < 10; i++) {
            publish("cases", "once", "u" + i);
            publish("again", "once", "u" + i);
        }
        await().atMost(Duration.ofSeconds(60))
                .until(() -> lab().inbox
                                .rows("EVENT_KEY_ = 'once' and STATE_ = 'DONE'")
                                .size()
                        == 20);
        assertThat(lab().inbox.rows("EVENT_KEY_ = 'once' and REASON_ = 'UNIQUE_INSTANCE_EXISTS'"))
                .hasSize(10);
        assertThat(lab().cases("unique")).isEqualTo(10);
    }

    @Test
    public void aUniqueStartCreatesASingleCaseEvenForTheSecondDefinitionInACmmnFile() {
        String first =
                "<case id=\"first\"><casePlanModel id=\"firstPlan\"><planItem id=\"f\" definitionRef=\"firstTask\"/>"
                        + "<humanTask id=\"firstTask\"/></casePlanModel></case>";
        lab().deployCase(startedBy("second", "second", UNIQUE).replace("<case id=", first + "<case id="));
        for (int i = 0; i < 2; i++) {
            lab().inbox.messageInState(publish("second", "s"), "DONE");
        }
        assertThat(lab().cases("second")).isEqualTo(1);
    }

    @Test
    public void aMigratedCaseIsTreatedAsAnInstanceOfItsNewDefinition() {
        lab().deployCase(waiting("source", "migrated", "<humanTask id=\"afterwards\"/>"));
        lab().deployCase(waiting("target", "migrated", "<humanTask id=\"afterwards\"/>"));
        lab().startCase("target", "m");
        lab().migrate(lab().startCase("source", "m"), "target");

        String id = publish("migrated", "m");

        assertThat(lab().inbox.messageInState(id, "PARKED").error())
                .contains("target")
                .doesNotContain("source");
    }

    /** The CMMN counterpart of {@link CrossChannelTest#aUniqueStartSucceedsWithASingleDatabaseConnection}. */
    @Test
    public void aUniqueCaseStartNeedsOnlyOneDatabaseConnection() {
        lab().deployCase(startedBy("frugal", "frugal", UNIQUE));
        lab().pool.setPoolMaximumActiveConnections(1);
        try {
            for (int i = 0; i < 5; i++) {
                publish("frugal", "s" + i);
            }
            await().until(() -> lab().inbox
                            .rows("EVENT_KEY_ = 'frugal' and STATE_ = 'DONE' and ATTEMPTS_ = 1")
                            .size()
                    == 5);
        } finally {
            lab().pool.setPoolMaximumActiveConnections(20);
        }
        assertThat(lab().cases("frugal")).isEqualTo(5);
    }

    @Test
    public void aSecondMessageForAUniqueStartIsBufferedUntilTheRunningCaseListensForTheSameEvent() {
        String plan =
                """
                <planItem id="i-before" definitionRef="before"/>
                <planItem id="i-later" definitionRef="later"><entryCriterion id="k1" sentryRef="s1"/></planItem>
                <sentry id="s1"><planItemOnPart id="p1" sourceRef="i-before">
                  <standardEvent>complete</standardEvent></planItemOnPart></sentry>
                <humanTask id="before"/>
                <stage id="later">
                  <planItem id="i-wait" definitionRef="wait"/>
                  <planItem id="i-afterwards" definitionRef="afterwards"><entryCriterion id="k2" sentryRef="s2"/></planItem>
                  <sentry id="s2"><planItemOnPart id="p2" sourceRef="i-wait">
                    <standardEvent>occur</standardEvent></planItemOnPart></sentry>
                  <eventListener id="wait">%s</eventListener>
                  <humanTask id="afterwards"/>
                </stage>
                """
                        .formatted(EVENT_TYPE.formatted("onceMore"));
        lab().deployCase(caseOf(
                "repeated",
                "<extensionElements><flowable:eventType>onceMore</flowable:eventType>" + UNIQUE
                        + "<flowable:eventOutParameter source=\"auftragId\" target=\"auftragId\"/></extensionElements>",
                plan));
        done(publish("onceMore", "1"));
        String second = publish("onceMore", "1");
        assertThat(lab().inbox.messageInState(second, "WAITING").reason()).isEqualTo("NO_MATCH");
        String instance = lab().cases()
                .createCaseInstanceQuery()
                .caseDefinitionKey("repeated")
                .singleResult()
                .getId();
        lab().completeTask(instance);
        assertThat(done(second).reason()).isNull();
        assertThat(lab().isPast(instance)).isTrue();

        String third = publish("onceMore", "1");
        lab().inbox.messageInState(third, "WAITING");
        lab().cases().terminateCaseInstance(instance);
        assertThat(done(third).reason()).isNull();
        assertThat(lab().cases("repeated")).isEqualTo(1);
    }

    /** The test holds the unique start's row lock, as another node would between starting the case and committing. */
    @Test
    public void aMessageForAUniqueStartIsRetriedWhileAnotherTransactionIsStartingTheSameCase() throws SQLException {
        lab().deployCase(startedBy("exclusive", "exclusive", UNIQUE));
        done(publish("exclusive", "1"));
        lab().cases()
                .terminateCaseInstance(lab().cases()
                        .createCaseInstanceQuery()
                        .caseDefinitionKey("exclusive")
                        .singleResult()
                        .getId());
        String id;
        try (Connection other = lab().database.source().getConnection();
                Statement lock = other.createStatement()) {
            other.setAutoCommit(false);
            lock.execute("select ORDER_KEY_ from FLW_PUBSUB_LANE where ORDER_KEY_ like 'case exclusive@%' for update");
            id = publish("exclusive", "1");
            Lab.eventually(
                    "retried",
                    () -> lab().inbox
                                    .rows("MESSAGE_ID_ = '" + id + "' and STATE_ = 'OPEN'"
                                            + " and REASON_ = 'INFRASTRUCTURE_FAILED'")
                                    .size()
                            == 1);
            assertThat(lab().cases("exclusive")).isZero();
            other.rollback();
        }
        assertThat(done(id).reason()).isNull();
        assertThat(lab().cases("exclusive")).isEqualTo(1);
    }

    @Test
    public void aMessageThatMatchesTwoCasesOfOneDefinitionIsParkedAsAmbiguous() {
        String first = lab().startCase("shipment", "doubled");
        String second = lab().startCase("shipment", "doubled");
        InboxTable.Row row = parked(publish("delivered", "doubled"));
        assertThat(row.reason()).isEqualTo("AMBIGUOUS");
        assertThat(row.error())
                .contains(
                        "2 receivers match",
                        "instance " + first + " business key Order doubled of shipment",
                        "instance " + second);
        assertThat(lab().isPast(first) || lab().isPast(second)).isFalse();
    }

    @Test
    public void aMessageThatMatchesAProcessAndACaseTriggersBothOrNeither() {
        lab().deployCase(waiting("pair", "both", "<humanTask id=\"afterwards\"/>"));
        lab().deployCase(waiting("faulty", "both", expression("work.fail()")));
        lab().node
                .deployProcess(Models.chain("pair", Models.catchEvent("wait", "both"), Models.userTask("afterwards")));
        String process = startProcess("pair", "b1");
        String instance = lab().startCase("pair", "b1");
        done(publish("both", "b1"));
        assertThat(tasks(process)).isEqualTo(1);
        assertThat(lab().isPast(instance)).isTrue();

        String unmoved = startProcess("pair", "b2");
        lab().startCase("faulty", "b2");
        InboxTable.Row row = parked(publish("both", "b2"));
        assertThat(row.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(row.error()).contains("cannot do it");
        assertThat(tasks(unmoved)).isZero();
    }

    private String startProcess(String key, String auftragId) {
        return lab().node
                .engine
                .getRuntimeService()
                .startProcessInstanceByKey(key, Map.of("auftragId", auftragId))
                .getId();
    }

    private long tasks(String processInstanceId) {
        return lab().node
                .engine
                .getTaskService()
                .createTaskQuery()
                .processInstanceId(processInstanceId)
                .taskDefinitionKey("afterwards")
                .count();
    }

    /** A message must not count as delivered to a case that was terminated meanwhile. */
    @Test
    public void aMessageWhoseCaseEndsDuringDeliveryWaits() throws InterruptedException {
        lab().deployCase(waiting("slow", "blocked", expression("work.block()")));
        String instance = lab().startCase("slow", "1");
        String id = publish("blocked", "1");
        assertThat(begun.await(20, TimeUnit.SECONDS)).isTrue();
        lab().cases().terminateCaseInstance(instance);
        open.countDown();
        assertThat(lab().inbox.messageInState(id, "WAITING").reason()).isEqualTo("NO_MATCH");
    }
}
