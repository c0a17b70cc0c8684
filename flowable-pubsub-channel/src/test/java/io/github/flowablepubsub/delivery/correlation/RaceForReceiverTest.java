package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests many messages that compete for few receivers. A message whose receiver was taken must wait for the next
 * receiver instead of being parked.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
@Tag("rejection-is-an-outcome")
class RaceForReceiverTest {

    private static final String UNORDERED_QUEUE =
            """
            {"order": "none", "parking": {"onLeftover": "deliver"},
             "retry": {"initialDelay": "PT0.1S", "maxDelay": "PT0.1S"}}
            """;

    private final Lab lab = Lab.start(TestDatabase.POSTGRES, Map.of());

    @BeforeAll
    void start() {
        lab.channel("race", UNORDERED_QUEUE);
        lab.node.deployProcess(Models.definitions(
                "loop",
                "<startEvent id=\"s\"/>" + Models.catchEvent("wait") + "<exclusiveGateway id=\"g\"/>"
                        + Models.flow("s", "wait") + Models.flow("wait", "g") + Models.flow("g", "wait")));
        lab.node.deployProcess(
                Models.chain("once", Models.catchEvent("wait", "orderCompleted"), Models.userTask("afterwards")));
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private List<String> publish(String order, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> lab.publish("race", Models.completion(order, i)))
                .toList();
    }

    @Test
    void aLoopingInstanceReceivesAllMessagesThatCompeteForItsCatchEvent() {
        lab.startOrder("loop", "s1");
        publish("s1", 50).forEach(message -> lab.inbox.messageInState(message, "DONE"));
    }

    @Test
    void eachInstanceGetsOneMessage_andSurplusMessagesWait() {
        publish("e1", 15).forEach(message -> lab.inbox.messageInState(message, "WAITING"));
        for (int i = 0; i < 5; i++) {
            lab.startOrder("once", "e1");
            int delivered = i + 1;
            Lab.eventually(delivered + " delivered", () -> count("DONE") == delivered);
        }
        Lab.eventually("the others wait", () -> count("WAITING") == 10);
        assertThat(lab.tasksOf("once")).isEqualTo(5);
    }

    private int count(String state) {
        return lab.inbox
                .rows("CORRELATION_KEY_ = 'e1' and STATE_ = '" + state + "'")
                .size();
    }
}
