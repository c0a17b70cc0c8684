package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.ChannelCleanup;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Ledger;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.flowable.engine.TaskService;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that messages with the same order key are delivered one at a time, oldest first, and never delay other order
 * keys. Covers one node and two nodes.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("one-at-a-time")
class OrderingTest {

    private static final String PATIENT = "{\"retry\": {\"initialDelay\": \"PT0.1S\", \"maxDelay\": \"PT0.1S\"}}";
    private static final String LANE =
            "insert into FLW_PUBSUB_LANE (CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_) values ('types', '', '%s')";
    private static final String SHORT = "{\"buffer\": {\"timeToLive\": \"PT1S\"}}";

    private final Ledger ledger = new Ledger();
    private final Lab lab = Lab.start(TestDatabase.POSTGRES, Map.of("ledger", ledger));

    @RegisterExtension
    final ChannelCleanup cleanup = new ChannelCleanup(() -> lab);

    /** A service task that records its activity id for each order, and detects concurrent runs for the same order. */
    private static final class Ledger implements JavaDelegate {
        private final Map<String, List<String>> lines = new ConcurrentHashMap<>();
        private final Map<String, AtomicInteger> inside = new ConcurrentHashMap<>();
        private final List<String> overlaps = new CopyOnWriteArrayList<>();
        private final Map<String, AtomicInteger> failures = new ConcurrentHashMap<>();

        @Override
        public void execute(DelegateExecution execution) {
            String order = String.valueOf(execution.getVariable("auftragId"));
            AtomicInteger entered = inside.computeIfAbsent(order, key -> new AtomicInteger());
            if (entered.incrementAndGet() > 1) {
                overlaps.add(order);
            }
            try {
                AtomicInteger failing = failures.get(order);
                if (failing != null && failing.decrementAndGet() >= 0) {
                    throw new IllegalStateException("not yet");
                }
                lines.computeIfAbsent(order, key -> new CopyOnWriteArrayList<>())
                        .add(execution.getCurrentActivityId());
            } finally {
                entered.decrementAndGet();
            }
        }

        List<String> of(String order) {
            return lines.getOrDefault(order, List.of());
        }
    }

    @BeforeAll
    void start() {
        for (String event : List.of("started", "finished")) {
            lab.node.deployEvents(Map.of(event + ".event", Models.event(event)));
        }
        lab.channel("types", PATIENT, "{\"jsonField\": \"type\"}");
        lab.channel("short", SHORT, "{\"jsonField\": \"type\"}");
        lab.channel(
                "back",
                "{\"retry\": {\"initialDelay\": \"PT1H\", \"maxDelay\": \"PT1H\"}}",
                "{\"jsonField\": \"type\"}");
        lab.node.deployProcess(
                Models.chain("only-finished", Models.catchEvent("w", "finished"), Models.service("one", "ledger")));
        lab.node.deployProcess(Models.chain(
                "slow",
                Models.catchEvent("w1", "started"),
                Models.userTask("work"),
                Models.catchEvent("w2", "started"),
                Models.userTask("afterwards")));
        // The process waits for both events in parallel, so its service tasks run in the order in which the messages
        // are delivered.
        lab.node.deployProcess(Models.definitions(
                "observe",
                "<startEvent id=\"s\"/><parallelGateway id=\"g\"/>"
                        + Models.flow("s", "g")
                        + branch("started")
                        + branch("finished")));
        lab.node.deployProcess(Models.chain(
                "multiple",
                Models.catchEvent("w1", "started"),
                Models.service("one", "ledger"),
                Models.catchEvent("w2", "started"),
                Models.service("two", "ledger"),
                Models.catchEvent("w3", "started"),
                Models.service("three", "ledger"),
                Models.userTask("afterwards")));
    }

    private static String branch(String event) {
        return Models.catchEvent("w-" + event, event)
                + Models.service(event, "ledger")
                + Models.userTask("t-" + event)
                + Models.flow("g", "w-" + event)
                + Models.flow("w-" + event, event)
                + Models.flow(event, "t-" + event);
    }

    @AfterAll
    void stop() {
        assertThat(ledger.overlaps).as("never two of one order at a time").isEmpty();
        lab.close();
    }

    private String publish(String channel, String event, String order, String text) {
        return lab.publishNew(
                channel, "{\"type\": \"%s\", \"auftragId\": \"%s\", \"text\": \"%s\"}".formatted(event, order, text));
    }

    private String publish(String event, String order) {
        return publish("types", event, order, "");
    }

    private InboxTable.Row row(String messageId) {
        return lab.inbox.rows("MESSAGE_ID_ = '" + messageId + "'").get(0);
    }

    /**
     * The test blocks deliveries until all messages are stored. Otherwise, one node could deliver a message before the
     * other node has stored an older message.
     */
    @Test
    @Tag("extended")
    void messagesWithOneOrderKeyAreDeliveredOldestFirst_onTwoNodesWithFourThreadsEach() throws Exception {
        List<String> orders = IntStream.range(0, 30).mapToObj(i -> "z" + i).toList();
        orders.forEach(order -> lab.startOrder("observe", order));
        orders.forEach(order -> lab.inbox.sql(LANE.formatted(order)));
        try (Node second = Node.start(
                        lab.database,
                        Node.settings(lab.server.endpoint()),
                        configuration -> configuration.setBeans(new java.util.HashMap<>(Map.of("ledger", ledger))));
                Connection holder = lab.database.source().getConnection();
                Statement lock = holder.createStatement()) {
            assertThat(second.pubsub.isRunning()).isTrue();
            Lab.eventually("two nodes", () -> lab.server.stats("types-sub").openStreams() == 2);
            holder.setAutoCommit(false);
            lock.execute("select * from FLW_PUBSUB_LANE where ORDER_KEY_ like 'z%' for update");
            orders.forEach(order -> publish("started", order));
            // Publish times have millisecond resolution, so wait for the next millisecond.
            long published = System.currentTimeMillis();
            Lab.eventually("the next one", () -> System.currentTimeMillis() > published);
            orders.forEach(order -> publish("finished", order));
            Lab.eventually("all stored", () -> rows("OPEN") == 2 * orders.size());
            holder.rollback();
            Lab.eventually("all done", () -> rows("DONE") == 2 * orders.size());
        }
        assertThat(orders).allSatisfy(order -> assertThat(ledger.of(order)).containsExactly("started", "finished"));
    }

    private int rows(String state) {
        return lab.inbox
                .rows("ORDER_KEY_ like 'z%' and STATE_ = '" + state + "'")
                .size();
    }

    @Test
    void messagesWithOneOrderKeyAreDeliveredOldestFirst_whenOneConsumerReceivesThemTogether() {
        int orders = 50;
        for (int i = 0; i < orders; i++) {
            lab.startOrder("observe", "e" + i);
        }
        for (int i = 0; i < orders; i++) {
            publish("started", "e" + i);
            publish("finished", "e" + i);
        }
        await().atMost(Duration.ofSeconds(60))
                .until(() -> lab.inbox
                                .rows("ORDER_KEY_ like 'e%' and STATE_ = 'DONE'")
                                .size()
                        == 2 * orders);
        List<String> wrong = new ArrayList<>();
        for (int i = 0; i < orders; i++) {
            if (!ledger.of("e" + i).equals(List.of("started", "finished"))) {
                wrong.add("e" + i + ledger.of("e" + i));
            }
        }
        assertThat(wrong).isEmpty();
    }

    // Regression test for workflow-core#773, camunda-message-streaming#17
    @Test
    void aWaitingMessageHoldsBackOnlyItsOwnEventType() {
        String first = publish("started", "w1");
        lab.inbox.messageInState(first, "WAITING");
        String second = publish("started", "w1");
        assertThat(lab.inbox.messageInState(second, "WAITING").reason()).isEqualTo("HELD_BACK");
        assertThat(row(second).attempts()).as("not looked up").isZero();
        String third = publish("started", "w1");
        String other = publish("finished", "w1");
        assertThat(lab.inbox.messageInState(other, "WAITING").reason()).isEqualTo("NO_MATCH");
        Lab.eventually("the third waits, too", () -> row(third).state().equals("WAITING"));
        String instance = lab.startOrder("multiple", "w1");
        lab.inbox.messageInState(third, "DONE");
        assertThat(row(first).state()).isEqualTo("DONE");
        assertThat(row(second).state()).isEqualTo("DONE");
        assertThat(row(other).state()).isEqualTo("WAITING");
        assertThat(ledger.of("w1")).containsExactly("one", "two", "three");
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    // Regression test for camunda/camunda#2446, gruelbox/transaction-outbox#788
    @Test
    void aFailingMessageHoldsBackOnlyItsOwnKey() {
        ledger.failures.put("h1", new AtomicInteger(Integer.MAX_VALUE));
        lab.startOrder("observe", "h1");
        lab.startOrder("observe", "h2");
        String failing = publish("started", "h1");
        String behind = publish("finished", "h1");
        String other = publish("started", "h2");
        lab.inbox.messageInState(other, "DONE");
        Lab.eventually("tried", () -> row(failing).attempts() >= 2);
        assertThat(row(failing).state()).isEqualTo("OPEN");
        assertThat(row(behind).state()).isEqualTo("OPEN");
        assertThat(row(behind).attempts()).isZero();
        ledger.failures.remove("h1");
        lab.inbox.messageInState(behind, "DONE");
        assertThat(ledger.of("h1")).containsExactly("started", "finished");
    }

    /** No receiver ever appears. The fifth message must not wait five times as long as the first. */
    @Test
    void heldBackMessagesWithoutAReceiverExpireCountingFromTheirOwnArrival() {
        List<String> messages = IntStream.range(0, 5)
                .mapToObj(i -> publish("short", "started", "x1", "" + i))
                .toList();
        for (String message : messages) {
            InboxTable.Row row = lab.inbox.messageInState(message, "PARKED");
            assertThat(row.reason()).isEqualTo("NO_MATCH");
            InboxMessage seen = lab.node.pubsub.inbox().get(row.id()).orElseThrow();
            assertThat(row.error())
                    .contains("1 second ended at " + seen.receivedAt().plusSeconds(1));
        }
    }

    /**
     * The second message is past its time to live, but must not expire, because the instance has just received the
     * first.
     */
    @Tag("database-time")
    @Test
    void eachDeliveryRestartsTheTimeToLiveOfTheNextMessage() {
        String first = publish("started", "l1");
        lab.inbox.messageInState(first, "WAITING");
        String second = publish("started", "l1");
        assertThat(lab.inbox.messageInState(second, "WAITING").reason()).isEqualTo("HELD_BACK");
        IntStream.range(0, 100).forEach(later -> publish("started", "l1"));
        Lab.eventually(
                "all wait",
                () -> lab.inbox
                                .rows("STATE_ = 'WAITING' and CORRELATION_KEY_ = 'l1'")
                                .size()
                        == 102);
        lab.inbox.sql("UPDATE FLW_PUBSUB_INBOX SET RECEIVED_AT_ = RECEIVED_AT_ - interval '30 days' WHERE ID_ = "
                + row(second).id());
        lab.startOrder("slow", "l1");
        lab.inbox.messageInState(first, "DONE");
        InboxTable.Row waits = lab.inbox.messageInState(second, "WAITING");
        Lab.eventually("looked up", () -> row(second).attempts() == 1);
        assertThat(waits.state()).isEqualTo("WAITING");
        completeTask("l1");
        lab.inbox.messageInState(second, "DONE");
    }

    private void completeTask(String order) {
        TaskService tasks = lab.node.engine.getTaskService();
        tasks.complete(tasks.createTaskQuery()
                .processVariableValueEquals("auftragId", order)
                .singleResult()
                .getId());
    }

    /**
     * A third message with the same order key, but of another event type, stays OPEN and waits for its retry
     * throughout.
     */
    @Test
    void discardingAWaitingMessageReleasesItsSuccessorEvenWhileAnotherEventIsBeingRetried() {
        String head = publish("back", "started", "b1", "1");
        lab.inbox.messageInState(head, "WAITING");
        String next = publish("back", "started", "b1", "2");
        assertThat(lab.inbox.messageInState(next, "WAITING").reason()).isEqualTo("HELD_BACK");
        ledger.failures.put("b1", new AtomicInteger(1));
        lab.startOrder("only-finished", "b1");
        String failing = publish("back", "finished", "b1", "3");
        lab.inbox.messageInState(failing, "OPEN");
        Lab.eventually("backs off", () -> row(failing).attempts() == 1);
        lab.inbox.sql("UPDATE FLW_PUBSUB_INBOX SET STATE_ = 'DISCARDED' WHERE ID_ = "
                + row(head).id());
        Lab.eventually("released", () -> row(next).attempts() == 1);
        assertThat(row(failing).state()).isEqualTo("OPEN");
    }

    @Test
    void aRetriedParkedMessageIsDeliveredEvenIfLaterMessagesHaveOvertakenIt() {
        lab.startOrder("multiple", "p1");
        String twin = lab.startOrder("multiple", "p1");
        String first = publish("started", "p1");
        assertThat(lab.inbox.messageInState(first, "PARKED").reason()).isEqualTo("AMBIGUOUS");
        lab.node.engine.getRuntimeService().deleteProcessInstance(twin, "doubled");
        String second = publish("types", "started", "p1", "another one");
        lab.inbox.messageInState(second, "DONE");
        assertThat(ledger.of("p1")).containsExactly("one");
        lab.inbox.sql("UPDATE FLW_PUBSUB_INBOX SET STATE_ = 'OPEN', ATTEMPTS_ = 0, NEXT_ATTEMPT_ = CURRENT_TIMESTAMP"
                + " WHERE ID_ = " + row(first).id());
        lab.inbox.messageInState(first, "DONE");
        assertThat(ledger.of("p1")).containsExactly("one", "two");
    }

    @Test
    void heldBackMessagesAreReleasedWhenAnOperatorRemovesTheOldest() {
        String first = publish("started", "o1");
        lab.inbox.messageInState(first, "WAITING");
        String second = publish("started", "o1");
        assertThat(lab.inbox.messageInState(second, "WAITING").reason()).isEqualTo("HELD_BACK");
        lab.inbox.sql("UPDATE FLW_PUBSUB_INBOX SET STATE_ = 'DISCARDED' WHERE ID_ = "
                + row(first).id());
        lab.startOrder("multiple", "o1");
        lab.inbox.messageInState(second, "DONE");
        assertThat(ledger.of("o1")).containsExactly("one");
    }
}
