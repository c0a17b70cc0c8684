package io.github.flowablepubsub.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.lab.Rivals;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.OlderMessage;
import io.github.flowablepubsub.store.OrderMapper;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests a message's path from publishing to delivery, on two nodes that share a database with deliberately unusual
 * settings. Each database has a subclass.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class JourneyContract {

    private static final String QUICK = "\"retry\": {\"initialDelay\": \"PT0.05S\", \"maxDelay\": \"PT0.1S\"%s}";
    private static final int ORDERS = 20;
    private static final int STEPS = 3;

    private final TestDatabase kind;
    private final Work work = new Work();
    private @Nullable Lab started;
    private @Nullable Node second;

    JourneyContract(TestDatabase kind) {
        this.kind = kind;
    }

    /** A service task that writes a variable, fails a given number of times, and records its successful runs. */
    private static final class Work implements JavaDelegate {
        private final Map<String, AtomicInteger> failures = new ConcurrentHashMap<>();
        private final Map<String, List<String>> done = new ConcurrentHashMap<>();
        private final Map<String, AtomicInteger> inside = new ConcurrentHashMap<>();
        private final List<String> overlaps = new CopyOnWriteArrayList<>();

        @Override
        public void execute(DelegateExecution execution) {
            String order = String.valueOf(execution.getVariable("auftragId"));
            AtomicInteger entered = inside.computeIfAbsent(order, key -> new AtomicInteger());
            if (entered.incrementAndGet() > 1) {
                overlaps.add(order);
            }
            try {
                execution.setVariable("trace", "written");
                AtomicInteger left = failures.get(order);
                if (left != null && left.getAndDecrement() > 0) {
                    throw new IllegalStateException("not yet");
                }
                done.computeIfAbsent(order, key -> new CopyOnWriteArrayList<>())
                        .add(String.valueOf(execution.getVariable("text")));
            } finally {
                entered.decrementAndGet();
            }
        }
    }

    @BeforeAll
    void start() {
        started = Lab.start(kind.createHostile(), Map.of("work", work));
        second = lab().anotherNode();
        lab().channel("fixed", "{" + QUICK.formatted("") + "}")
                .channel("short", "{\"buffer\": {\"timeToLive\": \"PT30M\"}}")
                .channel(
                        "short-retry",
                        "{" + QUICK.formatted(", \"giveUpAfter\": \"PT0S\"") + "}",
                        "{\"jsonField\": \"type\"}")
                .channel("steps", "{" + QUICK.formatted("") + "}", "{\"jsonField\": \"type\"}");
        lab().node.deployEvents(Map.of("step.event", Models.event("step")));
        lab().node.deployProcess(Models.PROCESS);
        lab().node
                .deployProcess(
                        Models.chain("working", step(1), Models.service("s1", "work"), Models.userTask("afterwards")));
        lab().node
                .deployProcess(Models.chain(
                        "sequence",
                        step(1),
                        Models.service("s1", "work"),
                        step(2),
                        Models.service("s2", "work"),
                        step(3),
                        Models.service("s3", "work"),
                        Models.userTask("afterwards")));
    }

    private static String step(int number) {
        return Models.catchEvent("w" + number, "step")
                .replace(
                        "</extensionElements>",
                        "<flowable:eventOutParameter source=\"text\" target=\"text\"/></extensionElements>");
    }

    @Test
    void olderMessagesAreFoundByEachKindOfKey() {
        Rivals event = new Rivals(lab(), "byEvent").withEvents();
        assertFoundForItsInstance(event, "{\"auftragId\": \"1\"}", event.start("1"), event.start("2"));

        Rivals part = new Rivals(lab(), "byPart");
        part.channel(part.pay, Rivals.ORDER + "," + Rivals.parameter("part", "integer"), "{}", "")
                .channel(part.cancel)
                .gateway(Models.catchEvent("payment", part.pay));
        assertFoundForItsInstance(part, "{\"auftragId\": \"1\", \"part\": 3}", part.start("1"), part.start("2"));

        Rivals key = new Rivals(lab(), "byKey").withBpmnMessage("string", "\"businessKey\": true");
        assertFoundForItsInstance(key, "{\"value\": \"Ä1\"}", key.start("Ä1"), key.start("Ä2"));

        String longText = "ä".repeat(300);
        for (List<?> values : List.of(
                List.of("string", "\"1" + longText + "\"", "1" + longText, "2" + longText),
                List.of("long", "-7", -7L, 7L),
                List.of("double", "4711.5", 4711.5, 4712.5))) {
            Rivals variable = new Rivals(lab(), "by" + values.get(0))
                    .withBpmnMessage((String) values.get(0), "\"variable\": \"value\"");
            assertFoundForItsInstance(
                    variable,
                    "{\"value\": " + values.get(1) + "}",
                    variable.start("1", values.get(2)),
                    variable.start("2", values.get(3)));
        }
    }

    @Test
    void aCancellationYieldsToAnOlderPaymentAndIsWokenByItsDelivery() {
        Rivals orders = new Rivals(lab(), "yielding").withEvents();
        String order = orders.pause(orders.pay).start("1");
        orders.stored(orders.pay, "1");
        InboxTable.Row cancellation = orders.yielding(orders.publish(orders.cancel, "1"));

        orders.resume(orders.pay);

        lab().inbox.messageInState(cancellation.messageId(), "WAITING");
        assertThat(orders.tasks(order)).containsExactly("paid");
    }

    private void assertFoundForItsInstance(Rivals orders, String payment, String instance, String other) {
        orders.pause(orders.pay);
        InboxTable.Row row = lab().inbox.messageInState(lab().publish(orders.pay, payment), "OPEN");
        OffsetDateTime now = OffsetDateTime.now(ZoneOffset.UTC);

        assertThat(olderRows(instance, now)).as(orders.name).containsExactly(row.id());
        assertThat(olderRows(instance, now.minusHours(1))).as(orders.name).isEmpty();
        assertThat(olderRows(other, now)).as(orders.name).isEmpty();

        orders.resume(orders.pay);
        lab().done(row);
    }

    private List<Long> olderRows(String root, OffsetDateTime before) {
        var search = new OrderMapper.Search(
                List.of(root),
                List.of("case"),
                List.of("other/wait"),
                before,
                0,
                List.of(OlderMessage.Kind.values()),
                List.of(Reason.LEFTOVER));
        return lab().node.engine.getManagementService().executeCommand(command -> InboxSession.of(command)
                .order()
                .older(search, List.of("value"), true, "shared", List.of(new ChannelId("other", "")))
                .stream()
                .map(OlderMessage::row)
                .toList());
    }

    @AfterAll
    void stop() {
        assertThat(work.overlaps).as("never two of one order at a time").isEmpty();
        Objects.requireNonNull(second).close();
        lab().close();
    }

    private Lab lab() {
        return Objects.requireNonNull(started);
    }

    private String publishStep(String channel, String order, int number) {
        return lab().publish(
                        channel,
                        "{\"type\": \"step\", \"auftragId\": \"%s\", \"text\": \"%d\"}".formatted(order, number));
    }

    @Test
    void aMessageTriggersTheInstanceThatWaitsForIt() {
        String instance = lab().startOrder("order-fulfilment", "Ä-4711");
        String other = lab().startOrder("order-fulfilment", "ä-4711");
        String id = lab().publish("fixed", Models.completion("Ä-4711", 3000));
        InboxTable.Row row = lab().inbox.messageInState(id, "DONE");
        assertThat(row.attempts()).isEqualTo(1);
        assertThat(row.correlationKey()).isEqualTo("Ä-4711");
        assertThat(row.payload()).isEqualTo(Models.completion("Ä-4711", 3000));
        assertThat(lab().tasks(instance)).isEqualTo(1);
        assertThat(lab().tasks(other)).isZero();
        assertThat(lab().node.engine.getRuntimeService().getVariable(instance, "completedItems"))
                .isEqualTo(3000);
        lab().server.awaitEmpty("fixed-sub", Duration.ofSeconds(60));
    }

    // Regression test for flowable/flowable-engine#4189
    @Test
    void anEarlyMessageWaitsForItsInstance() {
        String id = lab().publish("fixed", Models.completion("early", 1));
        assertThat(lab().inbox.messageInState(id, "WAITING").reason()).isEqualTo("NO_MATCH");
        String instance = lab().startOrder("order-fulfilment", "early");
        lab().inbox.messageInState(id, "DONE");
        assertThat(lab().tasks(instance)).isEqualTo(1);
    }

    @Test
    void anAmbiguousMessageIsParked_andDeliveredAfterTheExtraInstanceIsDeletedAndAnSqlRetry() {
        String kept = lab().startOrder("order-fulfilment", "doubled");
        String removed = lab().startOrder("order-fulfilment", "doubled");
        String id = lab().publish("fixed", Models.completion("doubled", 1));
        InboxTable.Row row = lab().inbox.messageInState(id, "PARKED");
        assertThat(row.reason()).isEqualTo("AMBIGUOUS");
        assertThat(row.error()).contains(kept, removed, "activity wait");
        assertThat(lab().tasks(kept) + lab().tasks(removed)).isZero();
        lab().node.engine.getRuntimeService().deleteProcessInstance(removed, "doubled");
        assertThat(lab().inbox
                        .sql("UPDATE FLW_PUBSUB_INBOX SET STATE_ = 'OPEN', ATTEMPTS_ = 0,"
                                + " NEXT_ATTEMPT_ = CURRENT_TIMESTAMP WHERE ID_ = " + row.id()))
                .isEqualTo(1);
        lab().inbox.messageInState(id, "DONE");
        assertThat(lab().tasks(kept)).isEqualTo(1);
    }

    // Regression test for camunda/camunda#11410, camunda/camunda#2795
    @Test
    void aMessageWhoseTimeToLiveIsOverIsParked() {
        String id = lab().publish("short", Models.completion("nobody", 1));
        lab().inbox.messageInState(id, "WAITING");
        lab().inbox.age(id, Duration.ofMinutes(30));
        InboxTable.Row row = lab().inbox.messageInState(id, "PARKED");
        assertThat(row.reason()).isEqualTo("NO_MATCH");
        assertThat(row.attempts()).as("looked up, and once more at the end").isEqualTo(2);
        assertThat(lab().database.count("FLW_PUBSUB_MATCH_KEY", "INBOX_ID_ = " + row.id()))
                .as("nothing wakes it")
                .isZero();
    }

    @Test
    void aDeliveryWhoseServiceTaskFailsIsRolledBackAndRetried() {
        work.failures.put("thrice", new AtomicInteger(3));
        String instance = lab().startOrder("working", "thrice");
        String id = publishStep("steps", "thrice", 1);
        InboxTable.Row row = lab().inbox.messageInState(id, "DONE");
        // A failure is not counted if the other node has already begun the next attempt.
        assertThat(row.attempts()).isBetween(1, 4);
        assertThat(work.failures.get("thrice")).hasNegativeValue();
        assertThat(work.done.get("thrice")).containsExactly("1");
        assertThat(lab().tasks(instance)).isEqualTo(1);
    }

    @Test
    void aStepThatKeepsFailingParksItsMessageAndCommitsNothing() {
        work.failures.put("always", new AtomicInteger(Integer.MAX_VALUE));
        String instance = lab().startOrder("working", "always");
        InboxTable.Row row = lab().inbox.messageInState(publishStep("short-retry", "always", 1), "PARKED");
        assertThat(row.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(row.error()).contains("not yet");
        assertThat(lab().tasks(instance)).isZero();
        var runtime = lab().node.engine.getRuntimeService();
        assertThat(runtime.getVariable(instance, "trace"))
                .as("written before it failed")
                .isNull();
        assertThat(runtime.createExecutionQuery()
                        .processInstanceId(instance)
                        .activityId("w1")
                        .count())
                .as("waits as before")
                .isEqualTo(1);
    }

    @Tag("one-at-a-time")
    @Test
    void twoNodesDeliverMessagesWithTheSameOrderKeyOneAtATimeAndOldestFirst() {
        List<String> instances = new ArrayList<>();
        List<String> ids = new ArrayList<>();
        for (int order = 0; order < ORDERS; order++) {
            // Odd-numbered orders start later, after all their messages are stored.
            if (order % 2 == 0) {
                instances.add(lab().startOrder("sequence", "f" + order));
            }
        }
        for (int number = 1; number <= STEPS; number++) {
            for (int order = 0; order < ORDERS; order++) {
                ids.add(publishStep("steps", "f" + order, number));
            }
            // Wait before publishing each order's next message. Without ordering keys, two nodes may store messages
            // published in the same millisecond in any order.
            Lab.eventually("all stored", () -> ids.stream()
                    .noneMatch(
                            id -> lab().inbox.rows("MESSAGE_ID_ = '" + id + "'").isEmpty()));
        }
        for (int order = 1; order < ORDERS; order += 2) {
            instances.add(lab().startOrder("sequence", "f" + order));
        }
        ids.forEach(id -> lab().inbox.messageInState(id, "DONE"));
        for (int order = 0; order < ORDERS; order++) {
            assertThat(work.done.get("f" + order)).as("f" + order).containsExactly("1", "2", "3");
        }
        assertThat(instances)
                .allSatisfy(instance -> assertThat(lab().tasks(instance)).isEqualTo(1));
    }
}
