package io.github.flowablepubsub.correlation;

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

/** Cases receive as processes do, where there is a CMMN engine. No method or field names a class of it. */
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
            return Class.forName("org.flowable.cmmn.engine.CmmnEngine") != null;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /** Called by cases. */
    public final class Work {
        /** Waits until it is told to go on. */
        public boolean block() throws InterruptedException {
            begun.countDown();
            return open.await(20, TimeUnit.SECONDS);
        }

        /** Fails. */
        public boolean fail() {
            throw new IllegalStateException("kann nicht");
        }
    }

    @BeforeAll
    public void start() {
        CaseLab lab = new CaseLab(Map.of("arbeit", new Work()));
        started = lab;
        for (String channel : List.of("faelle", "nochmal")) {
            lab.server.createTopic(channel);
            lab.server.createSubscription(channel + "-sub", channel);
            lab.node.deployEvents(Map.of(
                    channel + ".channel",
                    Models.channel(
                            channel,
                            channel + "-sub",
                            "{\"retry\": {\"giveUpAfter\": \"PT0S\"}}",
                            "{\"jsonField\": \"typ\"}",
                            "")));
        }
        for (String event : List.of(
                "geliefert",
                "eroeffnet",
                "einmal",
                "beides",
                "exklusiv",
                "blockiert",
                "nochEinmal",
                "sparsam",
                "second",
                "migrated")) {
            lab.node.deployEvents(Map.of(event + ".event", Models.event(event)));
        }
        lab.deployCase(waiting("lieferung", "geliefert", "<humanTask id=\"danach\"/>"));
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

    /** A case that stays open, and goes on to this plan item when its event occurs. */
    public static String waiting(String key, String event, String next) {
        return caseOf(
                key,
                "",
                """
                <planItem id="i-arbeit" definitionRef="arbeit"/>
                <planItem id="i-warten" definitionRef="warten"/>
                <planItem id="i-danach" definitionRef="danach"><entryCriterion id="k" sentryRef="s"/></planItem>
                <sentry id="s"><planItemOnPart id="p" sourceRef="i-warten">
                  <standardEvent>occur</standardEvent></planItemOnPart></sentry>
                <humanTask id="arbeit"/>
                <eventListener id="warten">%s</eventListener>
                %s
                """
                        .formatted(EVENT_TYPE.formatted(event), next));
    }

    private static String expression(String expression) {
        return "<task id=\"danach\" flowable:type=\"java\" flowable:expression=\"${%s}\"/>".formatted(expression);
    }

    private String publish(String channel, String event, String auftragId) {
        return lab().server
                .publish(
                        channel,
                        "{\"typ\": \"%s\", \"auftragId\": \"%s\", \"text\": \"gut\"}".formatted(event, auftragId),
                        Map.of());
    }

    private String publish(String event, String auftragId) {
        return publish("faelle", event, auftragId);
    }

    private InboxTable.Row done(String messageId) {
        return lab().inbox.messageInState(messageId, "DONE");
    }

    private InboxTable.Row parked(String messageId) {
        return lab().inbox.messageInState(messageId, "PARKED");
    }

    @Test
    public void anEventListenerOccursInItsCaseOnly() {
        String instance = lab().startCase("lieferung", "1");
        String other = lab().startCase("lieferung", "2");
        assertThat(done(publish("geliefert", "1")).attempts()).isEqualTo(1);
        assertThat(lab().isPast(instance)).isTrue();
        assertThat(lab().isPast(other)).isFalse();
        assertThat(lab().cases().getVariable(instance, "text")).isEqualTo("gut");
    }

    @Test
    public void aMessageTriggersMoreCasesThanFitIntoOneBatch() {
        lab().server.createTopic("all");
        lab().server.createSubscription("all-sub", "all");
        String channel = Models.channel("all", "all-sub", "{\"cardinality\": \"all\"}", "{\"jsonField\": \"typ\"}", "");
        lab().node.deployEvents(Map.of("all.channel", channel));
        List<String> instances = Stream.generate(() -> lab().startCase("lieferung", "many"))
                .limit(25)
                .toList();

        assertThat(done(publish("all", "geliefert", "many")).attempts()).isEqualTo(1);

        assertThat(instances).allMatch(lab()::isPast);
    }

    /** No sweep helps: the case's own subscription wakes the message. */
    @Test
    public void aMessageThatCameFirstIsDeliveredWhenTheCaseWaitsForIt() {
        String id = publish("geliefert", "frueh");
        assertThat(lab().inbox.messageInState(id, "WAITING").reason()).isEqualTo("NO_MATCH");
        String instance = lab().startCase("lieferung", "frueh");
        done(id);
        assertThat(lab().isPast(instance)).isTrue();
    }

    @Test
    public void anEventStartsACase() {
        lab().deployCase(startedBy("eroeffnung", "eroeffnet", ""));
        done(publish("eroeffnet", "1"));
        done(publish("eroeffnet", "1"));
        assertThat(lab().cases("eroeffnung")).isEqualTo(2);
    }

    private static String startedBy(String key, String event, String more) {
        return caseOf(
                key,
                "<extensionElements><flowable:eventType>%s</flowable:eventType>%s</extensionElements>"
                        .formatted(event, more),
                "<planItem id=\"i\" definitionRef=\"arbeit\"/><humanTask id=\"arbeit\"/>");
    }

    // Regression test for camunda/connectors#2846
    @Test
    public void aUniqueCaseIsStartedOnce_alsoWhenTwoChannelsBringIt() {
        lab().deployCase(startedBy("einmalig", "einmal", UNIQUE));
        for (int i = 0; i < 10; i++) {
            publish("faelle", "einmal", "u" + i);
            publish("nochmal", "einmal", "u" + i);
        }
        await().atMost(Duration.ofSeconds(60))
                .until(() -> lab().inbox
                                .rows("EVENT_KEY_ = 'einmal' and STATE_ = 'DONE'")
                                .size()
                        == 20);
        assertThat(lab().inbox.rows("REASON_ = 'UNIQUE_INSTANCE_EXISTS'")).hasSize(10);
        assertThat(lab().cases("einmalig")).isEqualTo(10);
    }

    @Test
    public void aUniqueCaseIsStartedOnce_alsoAsTheSecondCaseOfItsFile() {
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
    public void aMigratedCaseCountsForItsNewDefinition() {
        lab().deployCase(waiting("source", "migrated", "<humanTask id=\"danach\"/>"));
        lab().deployCase(waiting("target", "migrated", "<humanTask id=\"danach\"/>"));
        lab().startCase("target", "m");
        lab().migrate(lab().startCase("source", "m"), "target");

        String id = publish("migrated", "m");

        assertThat(lab().inbox.messageInState(id, "PARKED").error())
                .contains("target")
                .doesNotContain("source");
    }

    /** See {@link CrossChannelTest#aUniqueStartNeedsOneConnectionOnly}. */
    @Test
    public void aUniqueCaseNeedsOneConnectionOnly() {
        lab().deployCase(startedBy("sparsam", "sparsam", UNIQUE));
        lab().pool.setPoolMaximumActiveConnections(1);
        try {
            for (int i = 0; i < 5; i++) {
                publish("sparsam", "s" + i);
            }
            await().atMost(Duration.ofSeconds(15))
                    .until(() -> lab().inbox
                                    .rows("EVENT_KEY_ = 'sparsam' and STATE_ = 'DONE' and ATTEMPTS_ = 1")
                                    .size()
                            == 5);
        } finally {
            lab().pool.setPoolMaximumActiveConnections(20);
        }
        assertThat(lab().cases("sparsam")).isEqualTo(5);
    }

    @Test
    public void anEventThatStartedItsCaseUniquely_waitsUntilTheCaseListensForItAgain() {
        String plan =
                """
                <planItem id="i-vorher" definitionRef="vorher"/>
                <planItem id="i-spaeter" definitionRef="spaeter"><entryCriterion id="k1" sentryRef="s1"/></planItem>
                <sentry id="s1"><planItemOnPart id="p1" sourceRef="i-vorher">
                  <standardEvent>complete</standardEvent></planItemOnPart></sentry>
                <humanTask id="vorher"/>
                <stage id="spaeter">
                  <planItem id="i-warten" definitionRef="warten"/>
                  <planItem id="i-danach" definitionRef="danach"><entryCriterion id="k2" sentryRef="s2"/></planItem>
                  <sentry id="s2"><planItemOnPart id="p2" sourceRef="i-warten">
                    <standardEvent>occur</standardEvent></planItemOnPart></sentry>
                  <eventListener id="warten">%s</eventListener>
                  <humanTask id="danach"/>
                </stage>
                """
                        .formatted(EVENT_TYPE.formatted("nochEinmal"));
        lab().deployCase(caseOf(
                "wiederholt",
                "<extensionElements><flowable:eventType>nochEinmal</flowable:eventType>" + UNIQUE
                        + "<flowable:eventOutParameter source=\"auftragId\" target=\"auftragId\"/></extensionElements>",
                plan));
        done(publish("nochEinmal", "1"));
        String second = publish("nochEinmal", "1");
        assertThat(lab().inbox.messageInState(second, "WAITING").reason()).isEqualTo("NO_MATCH");
        String instance = lab().cases()
                .createCaseInstanceQuery()
                .caseDefinitionKey("wiederholt")
                .singleResult()
                .getId();
        lab().completeTask(instance);
        assertThat(done(second).reason()).isNull();
        assertThat(lab().isPast(instance)).isTrue();

        String third = publish("nochEinmal", "1");
        lab().inbox.messageInState(third, "WAITING");
        lab().cases().terminateCaseInstance(instance);
        assertThat(done(third).reason()).isNull();
        assertThat(lab().cases("wiederholt")).isEqualTo(1);
    }

    /** As another node holds it between the start of the case and its commit. */
    @Test
    public void aUniqueCaseThatAnotherTransactionIsStartingIsRetried() throws SQLException {
        lab().deployCase(startedBy("exklusiv", "exklusiv", UNIQUE));
        done(publish("exklusiv", "1"));
        lab().cases()
                .terminateCaseInstance(lab().cases()
                        .createCaseInstanceQuery()
                        .caseDefinitionKey("exklusiv")
                        .singleResult()
                        .getId());
        String id;
        try (Connection other = lab().database.source().getConnection();
                Statement lock = other.createStatement()) {
            other.setAutoCommit(false);
            lock.execute("select ORDER_KEY_ from FLW_PUBSUB_LANE where ORDER_KEY_ like 'case exklusiv@%' for update");
            id = publish("exklusiv", "1");
            Lab.eventually(
                    "retried",
                    () -> lab().inbox
                                    .rows("MESSAGE_ID_ = '" + id + "' and STATE_ = 'OPEN'"
                                            + " and REASON_ = 'INFRASTRUCTURE_FAILED'")
                                    .size()
                            == 1);
            assertThat(lab().cases("exklusiv")).isZero();
            other.rollback();
        }
        assertThat(done(id).reason()).isNull();
        assertThat(lab().cases("exklusiv")).isEqualTo(1);
    }

    @Test
    public void twoCasesOfOneDefinitionAreAmbiguous() {
        String first = lab().startCase("lieferung", "doppelt");
        String second = lab().startCase("lieferung", "doppelt");
        InboxTable.Row row = parked(publish("geliefert", "doppelt"));
        assertThat(row.reason()).isEqualTo("AMBIGUOUS");
        assertThat(row.error())
                .contains(
                        "2 receivers match",
                        "instance " + first + " business key Auftrag doppelt of lieferung",
                        "instance " + second);
        assertThat(lab().isPast(first) || lab().isPast(second)).isFalse();
    }

    @Test
    public void processAndCaseOfOneNameEachGetTheMessage_orNone() {
        lab().deployCase(waiting("paar", "beides", "<humanTask id=\"danach\"/>"));
        lab().deployCase(waiting("fehlerhaft", "beides", expression("arbeit.fail()")));
        lab().node
                .deployProcess(Models.chain("paar", Models.catchEvent("warten", "beides"), Models.userTask("danach")));
        String process = startProcess("paar", "b1");
        String instance = lab().startCase("paar", "b1");
        done(publish("beides", "b1"));
        assertThat(tasks(process)).isEqualTo(1);
        assertThat(lab().isPast(instance)).isTrue();

        String unmoved = startProcess("paar", "b2");
        lab().startCase("fehlerhaft", "b2");
        InboxTable.Row row = parked(publish("beides", "b2"));
        assertThat(row.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(row.error()).contains("kann nicht");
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
                .taskDefinitionKey("danach")
                .count();
    }

    /** Nobody is told that it was delivered to a case that was ended meanwhile. */
    @Test
    public void aCaseThatEndsDuringTheDeliveryIsGone() throws InterruptedException {
        lab().deployCase(waiting("langsam", "blockiert", expression("arbeit.block()")));
        String instance = lab().startCase("langsam", "1");
        String id = publish("blockiert", "1");
        assertThat(begun.await(20, TimeUnit.SECONDS)).isTrue();
        lab().cases().terminateCaseInstance(instance);
        open.countDown();
        assertThat(lab().inbox.messageInState(id, "WAITING").reason()).isEqualTo("NO_MATCH");
    }
}
