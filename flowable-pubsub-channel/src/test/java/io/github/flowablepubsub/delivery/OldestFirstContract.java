package io.github.flowablepubsub.delivery;

import static io.github.flowablepubsub.delivery.Bpmn.boundary;
import static io.github.flowablepubsub.delivery.Bpmn.catching;
import static io.github.flowablepubsub.delivery.Bpmn.path;
import static io.github.flowablepubsub.delivery.Bpmn.receive;
import static io.github.flowablepubsub.lab.Models.userTask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.flowable.task.api.Task;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the ordering rule on two nodes: among the messages that share an order key and have a receiver, the oldest is
 * delivered next, regardless of event type.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("one-at-a-time")
abstract class OldestFirstContract {
    private static final String BY_TYPE = "{\"jsonField\": \"type\"}";
    private static final String GATEWAY =
            "<eventBasedGateway id=\"gateway\"/>" + catching("a", "a") + catching("b", "b") + userTask("tookA")
                    + userTask("tookB") + path("gateway", "a", "tookA") + path("gateway", "b", "tookB");

    private final Lab lab;
    private final Node second;

    OldestFirstContract(TestDatabase kind) {
        lab = Lab.start(kind);
        Stream.of("cancel", "done", "item", "close", "a", "b", "x")
                .forEach(event -> lab.node.deployEvents(Map.of(event + ".event", Models.event(event))));
        SubscriptionOptions ordered = SubscriptionOptions.ordered();
        lab.channel("orders", "{}", BY_TYPE, ordered);
        lab.channel("strict", "{\"order\": \"strict\"}", BY_TYPE, ordered);
        lab.channel(
                "wait",
                "{\"parking\": {\"laterMessages\": \"wait\"}, \"events\": {\"x\": {\"buffer\": {\"timeToLive\": \"PT0S\"}}}}",
                BY_TYPE,
                ordered);
        deploy("aOrB", path("start", "gateway") + GATEWAY);
        deploy("onlyX", catching("x", "x") + path("start", "x"));
        second = lab.anotherNode();
    }

    @AfterAll
    void stop() {
        second.close();
        lab.close();
    }

    @Test
    void aBufferedCancellationIsDeliveredBeforeANewerCompletion() {
        deploy(
                "cancel",
                receive("work", "done")
                        + boundary("stop", "work", true, "cancel")
                        + userTask("completed")
                        + userTask("cancelled")
                        + path("start", "work", "completed")
                        + path("stop", "cancelled"));
        bufferThenStart("cancel", "cancel", "done");
        assertEachOrderIsAt("cancel", "cancelled");
    }

    @Test
    void bufferedBoundaryEventsAreDeliveredBeforeANewerMessageEndsTheirTask() {
        deploy(
                "items",
                receive("collect", "close")
                        + boundary("add", "collect", false, "item")
                        + userTask("closed")
                        + userTask("added")
                        + path("start", "collect", "closed")
                        + path("add", "added"));
        bufferThenStart("items", "item", "item", "item", "close");
        assertEachOrderIsAt("items", "added", "added", "added", "closed");
    }

    @Test
    void anEventBasedGatewayTakesTheBranchOfTheOlderOfTwoBufferedMessages() {
        deploy("choice", path("start", "gateway") + GATEWAY);
        bufferThenStart("choice", "b", "a");
        assertEachOrderIsAt("choice", "tookB");
    }

    @Test
    void aBufferedMessageThatGetsAReceiverIsDeliveredBeforeANewerMessageThatIsAlreadyDue() {
        deploy("late", catching("x", "x") + path("start", "x", "gateway") + GATEWAY);
        bufferThenStart("late", "b");
        orders("late").forEach(order -> publish("orders", order, "x", "a"));
        assertEachOrderIsAt("late", "tookB");
    }

    @Test
    void withStrictOrderingAWaitingMessageAlsoHoldsBackLaterMessagesOfOtherEventTypes() {
        String instance = lab.startOrder("aOrB", "s1");
        List<String> ids = publish("strict", "s1", "x", "b", "a");
        assertHeldBack(ids.get(1), ids.get(2));
        assertThat(lab.tasks(instance)).isZero();

        lab.startOrder("onlyX", "s1");
        lab.inbox.messageInState(ids.get(1), "DONE");
        await().untilAsserted(() -> assertThat(
                        lab.inbox.messageInState(ids.get(2), "WAITING").reason())
                .isEqualTo("NO_MATCH"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update FLW_PUBSUB_INBOX set STATE_ = 'OPEN', ATTEMPTS_ = 0, NEXT_ATTEMPT_ = CURRENT_TIMESTAMP",
                "update FLW_PUBSUB_INBOX set STATE_ = 'DISCARDED'",
                "delete from FLW_PUBSUB_INBOX"
            })
    void ifConfiguredAParkedMessageHoldsBackLaterMessagesUntilItIsRetriedOrRemoved(String repair) {
        String order = "w" + repair.length();
        String instance = lab.startOrder("aOrB", order);
        List<String> ids = publish("wait", order, "x", "b", "a");
        long parked = lab.inbox.messageInState(ids.get(0), "PARKED").id();
        assertHeldBack(ids.get(1), ids.get(2));
        assertThat(lab.tasks(instance)).isZero();

        lab.startOrder("onlyX", order);
        lab.inbox.sql(repair + " where ID_ = " + parked);
        lab.inbox.messageInState(ids.get(1), "DONE");
        assertThat(tasksOf(order)).containsExactly("tookB");
    }

    private void assertHeldBack(String... ids) {
        for (String id : ids) {
            await().until(() -> lab.inbox
                            .rows("STATE_ <> 'OPEN' and MESSAGE_ID_ = '" + id + "'")
                            .size()
                    == 1);
            assertThat(lab.inbox.rows("MESSAGE_ID_ = '" + id + "'").get(0).reason())
                    .isEqualTo("HELD_BACK");
        }
    }

    private void deploy(String process, String elements) {
        lab.node.deployProcess(Models.definitions(process, "<startEvent id=\"start\"/>" + elements));
    }

    private static List<String> orders(String process) {
        return IntStream.range(0, 30).mapToObj(i -> process + i).toList();
    }

    private List<String> publish(String topic, String order, String... events) {
        return Stream.of(events)
                .map(event -> lab.server.publish(
                        topic, ByteString.copyFromUtf8(Bpmn.body(event, order, "")), Models.newEvent(), order))
                .toList();
    }

    private void bufferThenStart(String process, String... events) {
        List<String> ids = orders(process).stream()
                .flatMap(order -> publish("orders", order, events).stream())
                .toList();
        ids.forEach(id -> lab.inbox.messageInState(id, "WAITING"));
        orders(process).forEach(order -> lab.startOrder(process, order));
    }

    private void assertEachOrderIsAt(String process, String... tasks) {
        // Wait until each instance has reached its final user task, which is any task other than "added".
        orders(process)
                .forEach(order ->
                        Lab.eventually(order, () -> tasksOf(order).stream().anyMatch(task -> !task.equals("added"))));
        assertThat(orders(process))
                .filteredOn(order -> !tasksOf(order).equals(List.of(tasks)))
                .as("orders that went wrong")
                .isEmpty();
    }

    private List<String> tasksOf(String order) {
        return lab
                .node
                .engine
                .getTaskService()
                .createTaskQuery()
                .processVariableValueEquals("auftragId", order)
                .list()
                .stream()
                .map(Task::getTaskDefinitionKey)
                .sorted()
                .toList();
    }
}
