package io.github.flowablepubsub.publisher;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static io.github.flowablepubsub.lab.Models.chain;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.lab.Host;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.Sends;
import io.github.flowablepubsub.operations.Sends.State;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.server.FaultyPubSub;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import io.grpc.Status;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventPayload;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Synchronous sends whose publish fails, on two nodes without an async executor. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OutboxRetryContract {
    private static final String SYNCHRONOUS = "<flowable:sendSynchronously>true</flowable:sendSynchronously>";

    private FaultyPubSub pubSub;
    private Database database;
    private Node node;
    private Node other;

    abstract TestDatabase kind();

    @BeforeAll
    void start() {
        pubSub = new FaultyPubSub();
        database = kind().createHostile();
        node = startNode();
        other = startNode();
        node.deployEvents(Map.of("sent.event", Models.event("sent")));
    }

    private Node startNode() {
        return Node.start(
                database, Node.settings(pubSub.server.endpoint()).setSweepInterval(Duration.ofMillis(100)), engine -> {
                    engine.setAsyncExecutorActivate(false);
                    engine.setAsyncFailedJobWaitTime(0);
                    engine.setBeans(Map.of(Host.KEEP_EXECUTOR_CONFIGURATION, true));
                });
    }

    @AfterAll
    void stop() {
        other.close();
        node.close();
        pubSub.server.close();
    }

    /** Deploys a channel of this name, and a process that sends "a" and "b" synchronously, and ends. */
    private void deploy(String name, String publisher) {
        pubSub.server.createTopic(name);
        node.deployEvents(Map.of(name + ".channel", Models.outbound(name, publisher)));
        other.events().getChannelModelByKey(name);
        node.deployProcess(chain(
                name,
                Models.sendTask("a", "sent", name, SYNCHRONOUS),
                Models.sendTask("b", "sent", name, SYNCHRONOUS)));
    }

    private String start(String process, String order) {
        return node.engine
                .getRuntimeService()
                .startProcessInstanceByKey(process, order, Map.of("auftragId", order))
                .getId();
    }

    private static void sendInOneTransaction(Node sender, String channel, String order, List<String> texts) {
        sender.engine.getManagementService().executeCommand(command -> {
            texts.forEach(text -> sender.send(channel, event(order, text, "")));
            return null;
        });
    }

    private static EventInstanceImpl event(String order, String text, String tenant) {
        return new EventInstanceImpl(
                "sent",
                List.of(
                        new EventPayloadInstanceImpl(new EventPayload("auftragId", "string"), order),
                        new EventPayloadInstanceImpl(new EventPayload("text", "string"), text)),
                tenant);
    }

    private List<Sends.Send> unsent(String channel) {
        return other.pubsub.inbox().sends(1000).unsent().stream()
                .filter(send -> send.channel().equals(channel))
                .toList();
    }

    private Sends.Send awaitFirst(String channel, State state) {
        eventually(state.name(), () -> unsent(channel).get(0).state() == state);
        return unsent(channel).get(0);
    }

    private List<String> publishedInTheEnd(String channel) {
        eventually("no unsent event", () -> unsent(channel).isEmpty());
        return SynchronousSendTest.published(pubSub.server, channel);
    }

    private static String eventId(PubsubMessage message) {
        return message.getAttributesOrThrow("flowable-event-id");
    }

    @Test
    void anOutageDelaysTheEventsOfAnEndedInstance_whichKeepTheirIdsAndSequence() {
        deploy("outage", "{\"timeout\": \"PT1S\"}");
        pubSub.refuse("outage", Status.UNAVAILABLE);

        String instance = start("outage", "O-1");
        List<String> later = IntStream.range(0, 250).mapToObj(i -> "n" + i).toList();
        sendInOneTransaction(other, "outage", "O-1", later);

        Sends.Send failing = awaitFirst("outage", State.FAILING);
        assertThat(List.of(failing.instance(), failing.businessKey(), failing.activity(), failing.event()))
                .containsExactly(instance, "O-1", "a", "sent");
        assertThat(failing.error()).startsWith("Channel outage can't publish");
        assertThat(other.pubsub.inbox().sends(1).channels()).contains(new Sends.Channel("outage", 251, 1, 0));
        assertThat(other.pubsub.inbox().search(instance).entries()).noneMatch(Timeline.Sent.class::isInstance);

        pubSub.heal("outage");
        assertThat(publishedInTheEnd("outage"))
                .isEqualTo(Stream.concat(Stream.of("a", "b"), later.stream()).toList());
        assertThat(pubSub.refused("outage"))
                .extracting(OutboxRetryContract::eventId)
                .containsOnly(eventId(pubSub.server.published("outage").get(0)));
        assertThat(other.pubsub.inbox().search(instance).entries())
                .filteredOn(Timeline.Sent.class::isInstance)
                .hasSize(2);
    }

    @Test
    void aPermanentFailureIsDeadLettered_andHoldsBackOnlyItsKeyUntilAnOperatorRetriesIt() {
        deploy("denied", "{}");
        pubSub.refuse("denied", Status.PERMISSION_DENIED);
        sendInOneTransaction(node, "denied", "D-1", List.of("first", "second"));
        Sends.Send dead = awaitFirst("denied", State.DEAD_LETTERED);
        assertThat(pubSub.refused("denied")).hasSize(3);
        eventually(
                "the alert's gauge",
                () -> other.pubsub.instanceStatus().outbound().contains(new Sends.Channel("denied", 1, 0, 1)));

        pubSub.heal("denied");
        sendInOneTransaction(node, "denied", "D-2", List.of("unrelated"));
        assertThat(SynchronousSendTest.published(pubSub.server, "denied")).containsExactly("unrelated");
        assertThat(other.pubsub.inbox().retrySend(unsent("denied").get(1).job(), "operator", null))
                .isFalse();
        assertThat(other.pubsub.inbox().retrySend(dead.job(), "operator", "granted the role"))
                .isTrue();

        assertThat(publishedInTheEnd("denied")).containsExactly("unrelated", "first", "second");
        assertThat(other.pubsub.inbox().retrySend(dead.job(), "operator", null)).isFalse();
    }

    @Test
    void aTransientFailureIsDeadLetteredAfterGiveUpAfter_andTheManualsStatementDropsIt() {
        deploy("late", "{\"timeout\": \"PT1S\", \"giveUpAfter\": \"PT0.5S\"}");
        pubSub.refuse("late", Status.UNAVAILABLE);
        start("late", "L-1");
        Sends.Send dead = awaitFirst("late", State.DEAD_LETTERED);
        pubSub.heal("late");

        database.update(Manual.block("docs/sending.md", "sql: drop-send")
                .replace("17", dead.job().substring("outbox-".length())));

        assertThat(publishedInTheEnd("late")).containsExactly("b");
    }

    @Test
    void aSendJobQueuesBehindAFailedSendOfItsKey() {
        deploy("mixed", "{}");
        node.deployProcess(chain(
                "mixed",
                Models.sendTask("a", "sent", "mixed", SYNCHRONOUS),
                Models.sendTask("job", "sent", "mixed", "")));
        pubSub.refuse("mixed", Status.PERMISSION_DENIED);
        String instance = start("mixed", "M-1");
        Sends.Send dead = awaitFirst("mixed", State.DEAD_LETTERED);
        pubSub.heal("mixed");

        var jobs = other.engine.getManagementService();
        jobs.executeJob(
                jobs.createJobQuery().processInstanceId(instance).singleResult().getId());

        assertThat(unsent("mixed"))
                .extracting(Sends.Send::activity, Sends.Send::state)
                .containsExactly(tuple("a", State.DEAD_LETTERED), tuple("job", State.PENDING));
        node.pubsub.inbox().retrySend(dead.job(), "operator", null);
        assertThat(publishedInTheEnd("mixed")).containsExactly("a", "job");
    }

    @Test
    void aSendOutsideATransactionQueuesBehindAFailedSendOfItsKey() {
        deploy("lone", "{}");
        pubSub.refuse("lone", Status.PERMISSION_DENIED);
        sendInOneTransaction(node, "lone", "N-1", List.of("placed"));
        Sends.Send dead = awaitFirst("lone", State.DEAD_LETTERED);
        pubSub.heal("lone");

        other.send("lone", event("N-1", "cancelled", ""));
        other.send("lone", event("N-2", "unrelated", ""));

        assertThat(SynchronousSendTest.published(pubSub.server, "lone")).containsExactly("unrelated");
        node.pubsub.inbox().retrySend(dead.job(), "operator", null);
        assertThat(publishedInTheEnd("lone")).containsExactly("unrelated", "placed", "cancelled");
    }

    /** Without a lease, another node would publish the event too. */
    @Test
    void theEventOfALongTransactionIsLeasedAgainBeforeItIsPublished() {
        deploy("long", "{}");
        List<Long> leased = new CopyOnWriteArrayList<>();
        pubSub.loseConfirmations("long", () -> {
            leased.add(database.count("FLW_PUBSUB_OUTBOX", "CHANNEL_KEY_ = 'long' and NEXT_ATTEMPT_ > 0"));
            return false;
        });

        node.engine.getManagementService().executeCommand(command -> {
            node.send("long", event("G-1", "late", ""));
            try (Statement sql = command.getSession(DbSqlSession.class)
                    .getSqlSession()
                    .getConnection()
                    .createStatement()) {
                return sql.executeUpdate("update FLW_PUBSUB_OUTBOX set NEXT_ATTEMPT_ = 0 where CHANNEL_KEY_ = 'long'");
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });

        assertThat(publishedInTheEnd("long")).containsExactly("late");
        assertThat(leased).containsExactly(1L);
    }

    /** MySQL would scan the small table to remove many rows, and wait for the uncommitted one. */
    @Test
    void anOpenTransactionHoldsUpNoOtherSend() throws SQLException {
        deploy("open", "{}");
        List<String> texts = IntStream.range(0, 60).mapToObj(i -> "n" + i).toList();
        pubSub.refuse("open", Status.PERMISSION_DENIED);
        sendInOneTransaction(node, "open", "P-1", texts);
        Sends.Send dead = awaitFirst("open", State.DEAD_LETTERED);
        pubSub.heal("open");

        try (Connection open = database.source().getConnection();
                Statement sql = open.createStatement()) {
            open.setAutoCommit(false);
            sql.executeUpdate(
                    """
                    insert into FLW_PUBSUB_OUTBOX (CHANNEL_KEY_, EVENT_KEY_, MESSAGE_, SIZE_, STATE_, CREATED_AT_, NEXT_ATTEMPT_)
                    values ('open', 'sent', '', 0, 'PENDING', 0, 0)""");

            node.pubsub.inbox().retrySend(dead.job(), "operator", null);

            assertThat(publishedInTheEnd("open")).isEqualTo(texts);
            open.rollback();
        }
    }

    @Test
    void aSlowPublishKeepsItsLease() {
        deploy("slow", "{}");
        CountDownLatch answer = new CountDownLatch(1);
        CountDownLatch asked = new CountDownLatch(1);
        pubSub.loseConfirmations("slow", () -> {
            asked.countDown();
            Uninterruptibles.awaitUninterruptibly(answer);
            return false;
        });
        var caller = CompletableFuture.runAsync(() -> start("slow", "S-1"));
        try {
            Uninterruptibles.awaitUninterruptibly(asked);
            String leases = "select NEXT_ATTEMPT_ from FLW_PUBSUB_OUTBOX where CHANNEL_KEY_ = 'slow'";
            List<String> first = database.strings(leases);
            eventually("a renewal", () -> database.strings(leases).stream().noneMatch(first::contains));
        } finally {
            answer.countDown();
        }
        caller.join();

        // The caller repeats a request that takes long, but no other thread publishes "b" before it.
        assertThat(publishedInTheEnd("slow")).startsWith("a").containsOnlyOnce("b");
    }

    @Test
    void aDeliveryDoesNotHoldItsLaneWhilePubSubIsSlow() {
        deploy("busy", "{\"timeout\": \"PT10M\"}");
        pubSub.refuse("busy", Status.UNAVAILABLE);
        pubSub.server.createTopic("parts");
        pubSub.server.createSubscription("parts", "parts");
        node.deployEvents(
                Map.of(
                        "e.event",
                        Models.EVENT,
                        "parts.channel",
                        """
                {"key": "parts", "channelType": "inbound", "type": "pubsub", "subscription": "parts",
                 "channelEventKeyDetection": {"fixedValue": "orderCompleted"}}"""));
        node.deployProcess(chain(
                "busy",
                Models.catchEvent("first"),
                Models.sendTask("a", "sent", "busy", SYNCHRONOUS),
                Models.catchEvent("second"),
                Models.sendTask("b", "sent", "busy", SYNCHRONOUS)));
        start("busy", "W-1");

        pubSub.server.publish("parts", "{\"auftragId\": \"W-1\", \"part\": 1}");
        pubSub.server.publish("parts", "{\"auftragId\": \"W-1\", \"part\": 2}");

        eventually("both deliveries", () -> database.rows("DONE") == 2);
        pubSub.heal("busy");
        assertThat(publishedInTheEnd("busy")).containsExactly("a", "b");
    }

    @Test
    void aRetryUsesTheLatestVersionOfItsTenantsChannel() {
        pubSub.server.createTopic("acme");
        String channel = Models.outbound("acme", "{}");
        String typo = deployForTenant(channel.replace("\"topic\": \"acme\"", "\"topic\": \"acne\""));
        node.engine.getManagementService().executeCommand(command -> {
            node.registry()
                    .getEventRegistry()
                    .sendEventOutbound(
                            event("T-1", "hello", "acme"), List.of(node.events().getChannelModelByKey("acme", "acme")));
            return null;
        });
        Sends.Send dead = awaitFirst("acme", State.DEAD_LETTERED);
        assertThat(dead.tenant()).isEqualTo("acme");
        assertThat(dead.instance()).isEmpty();

        node.events().deleteDeployment(typo);
        node.pubsub.inbox().retrySend(dead.job(), "operator", null);
        assertThat(awaitFirst("acme", State.DEAD_LETTERED).error()).contains("no longer deployed");

        deployForTenant(channel);
        node.pubsub.inbox().retrySend(dead.job(), "operator", null);
        assertThat(publishedInTheEnd("acme")).containsExactly("hello");
    }

    private String deployForTenant(String channel) {
        return node.events()
                .createDeployment()
                .tenantId("acme")
                .addChannelDefinition("acme.channel", channel)
                .deploy()
                .getId();
    }

    @Test
    void aLargeBodyIsStoredWhole_andOneThatPubSubWouldRefuseFailsItsCaller() {
        deploy("large", "{}");
        assertThatThrownBy(() -> sendInOneTransaction(node, "large", "B-1", List.of("x".repeat(10_000_000))))
                .hasMessageContaining("exceeds Pub/Sub's limit of 10000000 bytes");
        assertThatThrownBy(() -> sendInOneTransaction(node, "large", "k".repeat(1025), List.of("x")))
                .hasMessageContaining("has an ordering key above");
        assertThat(unsent("large")).isEmpty();

        pubSub.refuse("large", Status.PERMISSION_DENIED);
        String text = "ä😀".repeat(300_000);
        sendInOneTransaction(node, "large", "B-1", List.of(text));
        Sends.Send dead = awaitFirst("large", State.DEAD_LETTERED);
        pubSub.heal("large");
        node.pubsub.inbox().retrySend(dead.job(), "operator", null);

        eventually("sent", () -> unsent("large").isEmpty());
        assertThat(pubSub.server.published("large").get(0).getData())
                .isEqualTo(pubSub.refused("large").get(0).getData());
    }

    @Test
    void twoNodesThatShareAnOrderingKeyPublishEachSendersEventsInSequence() {
        deploy("shared", "{}");

        Stream.of(node, other)
                .map(sender -> CompletableFuture.runAsync(
                        () -> IntStream.range(0, 30)
                                .forEach(i -> sendInOneTransaction(
                                        sender, "shared", "all", List.of((sender.equals(node) ? "x" : "y") + i))),
                        work -> new Thread(work).start()))
                .toList()
                .forEach(CompletableFuture::join);

        List<String> published = publishedInTheEnd("shared");
        for (String sender : List.of("x", "y")) {
            assertThat(published.stream().filter(text -> text.startsWith(sender)))
                    .isEqualTo(IntStream.range(0, 30).mapToObj(i -> sender + i).toList());
        }
    }
}
