package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Ledger;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Retries many messages on two nodes, and checks that each order books its own once, oldest first. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RetrySequenceContract {

    private static final int ORDERS = 6;
    private static final List<Object> SEQUENCE = List.of(1, 2, 3, 4, 5);
    private static final String BOTH_PATHS = "'mapping': {'fields': {'auftragId': ['/auftragId', '/order_id']}}";

    enum Way {
        BY_FILTER,
        BY_IDS,
        SQL
    }

    private final Ledger ledger = new Ledger();
    private final CountDownLatch running = new CountDownLatch(2);
    private final JavaDelegate meet = execution -> {
        running.countDown();
        Uninterruptibles.awaitUninterruptibly(running);
    };
    private final Lab lab;
    private final Node second;

    RetrySequenceContract(TestDatabase kind) {
        lab = Lab.start(kind, Map.of("ledger", ledger, "meet", meet));
        second = lab.anotherNode();
    }

    @BeforeAll
    void deployProcess() {
        lab.node.deployProcess(Models.definitions(
                "account",
                "<startEvent id=\"start\"/>" + Models.catchEvent("wait") + Models.service("book", "ledger")
                        + Models.flow("start", "wait") + Models.flow("wait", "book") + Models.flow("book", "wait")));
    }

    @AfterAll
    void close() {
        running.countDown();
        second.close();
        lab.close();
    }

    @ParameterizedTest
    @EnumSource
    void messagesThatWereParkedWithoutAKey(Way way) {
        String channel = create("renamed-" + way, "{}", "");
        publishRenamed(channel, 5);
        awaitAll(channel, "PARKED");
        // Earlier releases have left their rows like this too.
        assertThat(rows(channel)).allMatch(row -> row.orderKey().equals("#" + row.messageId()));

        deploy(channel, "{}", BOTH_PATHS);
        retry(channel, way);

        assertBookedInSequence(channel);
    }

    @ParameterizedTest
    @EnumSource
    void olderMessagesWithoutAKeyGoBeforeNewerOnesWithIt(Way way) {
        String policy = "{'buffer': {'timeToLive': 'PT0S'}}";
        String channel = "mixed-" + way;
        lab.channel(channel, json(policy));
        publishRenamed(channel, 4);
        orders(channel).forEach(order -> lab.publish(channel, Models.completion(order, 5)));
        awaitAll(channel, "PARKED");
        orders(channel).forEach(order -> lab.startOrder("account", order));

        deploy(channel, policy, BOTH_PATHS);
        retry(channel, way);

        assertBookedInSequence(channel);
    }

    @ParameterizedTest
    @EnumSource
    void messagesThatWereStoredInAnotherSequenceThanPublished(Way way) {
        String channel = create("reversed-" + way, "{}", "");
        for (String order : orders(channel)) {
            for (int position = 5; position > 0; position--) {
                String id = lab.publish(channel, renamed(order, position));
                lab.inbox.sql("update FLW_PUBSUB_INBOX set PUBLISHED_AT_ = PUBLISHED_AT_ - interval '"
                        + (10 - position) + "' minute where ID_ = "
                        + lab.inbox.messageInState(id, "PARKED").id());
            }
        }

        deploy(channel, "{}", BOTH_PATHS);
        retry(channel, way);

        assertBookedInSequence(channel);
    }

    @Test
    void filteredMessages() {
        String channel = create("filtered", "{}", "'eventFilter': [{'path': '/auftragId'}]");
        publishRenamed(channel, 5);
        awaitAll(channel, "DISCARDED");

        deploy(channel, "{}", BOTH_PATHS);
        lab.node.pubsub.inbox().retryAll(InboxFilter.FILTERED.withChannel(channel), "erika");

        assertBookedInSequence(channel);
    }

    @ParameterizedTest
    @EnumSource(names = {"BY_FILTER", "SQL"})
    void aMessageThatStillLacksItsKeyIsParkedAgain_andHoldsNoOtherBack(Way way) {
        String policy = "{'order': 'strict', 'parking': {'laterMessages': 'wait'}}";
        String channel = create("unfixed-" + way, policy, "");
        List<Row> broken = new ArrayList<>();
        for (String body : List.of("{\"completedItems\": 1}", "no JSON")) {
            broken.add(lab.inbox.messageInState(lab.publish(channel, body), "PARKED"));
        }
        publishRenamed(channel, 5);
        Lab.eventually("all to be parked", () -> count(channel, "PARKED") == ORDERS * 5 + 2);

        deploy(channel, policy, BOTH_PATHS);
        retry(channel, way);

        assertBookedInSequence(channel);
        for (Row before : broken) {
            Row after = lab.inbox.messageInState(before.messageId(), "PARKED");
            assertThat(after.reason()).isEqualTo(before.reason());
            assertThat(after.orderKey()).isEqualTo(before.orderKey());
        }
    }

    @Test
    void retriedMessagesOfAnEventWithoutAKeyAreStillDeliveredInParallel() {
        lab.node.deployEvents(Map.of("ping.event", json("{'key': 'ping', 'payload': []}")));
        lab.node.deployProcess(Models.definitions(
                "pinged",
                "<startEvent id=\"start\"><extensionElements><flowable:eventType>ping</flowable:eventType>"
                        + "</extensionElements></startEvent>" + Models.service("meet", "meet")
                        + Models.userTask("met") + Models.flow("start", "meet") + Models.flow("meet", "met")));
        lab.channel("pings", json("{'parking': {'onArrival': true}}"), json("{'fixedValue': 'ping'}"));
        lab.inbox.messageInState(lab.publish("pings", "{\"n\": 1}"), "PARKED");
        lab.inbox.messageInState(lab.publish("pings", "{\"n\": 2}"), "PARKED");

        retry("pings", Way.SQL);

        // Each delivery's step ends only when the other's has begun.
        Lab.eventually("both to be delivered", () -> count("pings", "DONE") == 2);
        assertThat(lab.tasksOf("pinged")).isEqualTo(2);
    }

    private void retry(String channel, Way way) {
        PubSubInboxService inbox = lab.node.pubsub.inbox();
        InboxFilter parked = InboxFilter.PARKED.withChannel(channel);
        long all = count(channel, "PARKED");
        int retried =
                switch (way) {
                    case BY_FILTER -> inbox.retryAll(parked, "erika").done();
                    case BY_IDS ->
                        inbox.retrySelected(parked, inbox.select(parked, false).ids(), null, "erika", null)
                                .done();
                    case SQL -> lab.inbox.sql(documentedRetry(channel));
                };
        assertThat(retried).isEqualTo(all);
    }

    private static String documentedRetry(String channel) {
        DocumentedSqlTest.Page page = DocumentedSqlTest.page();
        return page.get("repair").lines().findFirst().orElseThrow() + " "
                + page.get("repair-many")
                        .replace(" AND REASON_ = 'PROCESS_FAILED'", "")
                        .replace("orderUpdates", channel);
    }

    private void assertBookedInSequence(String channel) {
        awaitAll(channel, "DONE");
        assertThat(orders(channel)).extracting(ledger::of).containsOnly(SEQUENCE);
    }

    private String create(String channel, String policy, String more) {
        lab.server.createSubscription(channel + "-sub", lab.server.createTopic(channel));
        deploy(channel, policy, more);
        orders(channel).forEach(order -> lab.startOrder("account", order));
        return channel;
    }

    private void deploy(String channel, String policy, String more) {
        String file = Models.channel(channel, channel + "-sub", policy, Lab.FIXED, more.isEmpty() ? "" : ", " + more);
        lab.node.redeployEvents(Map.of(channel + ".channel", json(file)));
        // An operator's action makes the other node load the channel now, instead of at its next full sweep.
        second.pubsub.inbox().retrySelected(InboxFilter.PARKED.withChannel(channel), List.of(), null, "erika", null);
        assertThat(second.pubsub.inbox().inboundChannels()).contains(new ChannelId(channel, ""));
    }

    private void publishRenamed(String channel, int each) {
        for (String order : orders(channel)) {
            IntStream.rangeClosed(1, each).forEach(position -> publishAlone(channel, renamed(order, position)));
        }
    }

    /** Publish times have a resolution of one millisecond, and messages with equal times have no defined sequence. */
    private void publishAlone(String channel, String body) {
        lab.publish(channel, body);
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(2));
    }

    private static String renamed(String order, int position) {
        return Models.completion(order, position).replace("auftragId", "order_id");
    }

    private static List<String> orders(String channel) {
        return IntStream.range(0, ORDERS).mapToObj(i -> channel + i).toList();
    }

    private void awaitAll(String channel, String state) {
        Lab.eventually("all to be " + state, () -> count(channel, state) == ORDERS * 5);
    }

    private long count(String channel, String state) {
        return rows(channel).stream().filter(row -> row.state().equals(state)).count();
    }

    private List<Row> rows(String channel) {
        return lab.inbox.rows("CHANNEL_KEY_ = '" + channel + "'");
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
