package io.github.flowablepubsub.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the race between the relay, which buffers a message, and a transaction that creates the message's receiver. The
 * message must be delivered in every interleaving. The sweep is off, so polling can't hide a missed notification.
 */
@Tag("no-missed-wake-up")
@Tag("extended")
class WakeUpRaceTest {

    /**
     * All interleavings of the {@link WakeUpSteps}, with one letter per step. The last three lack the relay's second
     * search for a receiver (K), because the first search (L) already finds the receiver.
     */
    private static final List<String> ORDERS =
            List.of("LSWCK", "LSCWK", "LSCKW", "LCSWK", "LCSKW", "LCKSW", "SWLC", "SLWC", "SLCW");

    private final AtomicInteger wakeUps = new AtomicInteger();
    private volatile StepOrder current = new StepOrder(List.of());
    private volatile String currentOrder = "";

    /** With {@code nodes} = 1, the relay and the process run on the same node. With 2, they run on different nodes. */
    @ParameterizedTest
    @CsvSource({
        "SUBSCRIPTION, H2, 1",
        "SUBSCRIPTION, POSTGRES, 2",
        "SUBSCRIPTION, MARIADB, 2",
        "MESSAGE_SUBSCRIPTION, POSTGRES, 2",
        "VARIABLE, POSTGRES, 1",
        "ACTIVATION, POSTGRES, 2"
    })
    void aMessageIsDeliveredHoweverItsBufferingInterleavesWithTheCreationOfItsReceiver(
            WakeUpSteps.Waker waker, TestDatabase kind, int nodes) {
        InterceptedDataSource.Interceptor inOrder = call -> {
            // A late visit to the previous order's lane also sends a search, together with its claim.
            boolean ofOtherLane = call.isStatement("flw_pubsub_lane", "flw_pubsub_inbox")
                    && !call.texts().contains(currentOrder);
            String step = ofOtherLane ? null : waker.step(call);
            if (step != null && call.done()) {
                current.done(step);
                wakeUps.addAndGet(step.equals(WakeUpSteps.WAKE) ? 1 : 0);
            } else if (step != null) {
                current.before(step);
            }
        };
        try (Setting setting = new Setting(kind)) {
            CrashNode relay = setting.node("relay", CrashNode.Role.FULL, inOrder)
                    .deploy(setting.database, waker.isOfPlainMessages() ? Models.AS_MESSAGES : "{}");
            CrashNode processes = nodes == 1 ? relay : setting.node("processes", CrashNode.Role.RELAY, inOrder);
            RuntimeService runtime = processes.engine.getRuntimeService();
            int count = 0;
            for (String order : ORDERS) {
                String instance =
                        switch (waker) {
                            case SUBSCRIPTION, MESSAGE_SUBSCRIPTION -> "";
                            case VARIABLE -> waiting(runtime, "orderMessage", "none yet");
                            case ACTIVATION -> waiting(runtime, "order", order);
                        };
                if (waker == WakeUpSteps.Waker.ACTIVATION) {
                    runtime.suspendProcessInstanceById(instance);
                }
                StepOrder steps = new StepOrder(
                        order.chars().mapToObj(Character::toString).toList());
                currentOrder = order;
                current = steps;
                setting.publish(order, 0);
                switch (waker) {
                    case SUBSCRIPTION -> processes.startOrder(order, 0);
                    case MESSAGE_SUBSCRIPTION -> processes.start("orderMessage", order, 0);
                    case VARIABLE -> runtime.setVariable(instance, "auftragId", order);
                    case ACTIVATION -> runtime.activateProcessInstanceById(instance);
                }
                setting.awaitRows("DONE", ++count, Duration.ofSeconds(60));
                await("all steps of " + order)
                        .untilAsserted(() -> assertThat(steps.left()).isEmpty());
                assertThat(setting.effects(order)).containsExactly("0");
            }
        }
    }

    /**
     * Starts an instance, waits until the node has searched for that instance's buffered messages, and returns the
     * instance's id.
     */
    private String waiting(RuntimeService runtime, String process, String order) {
        int before = wakeUps.get();
        String id = runtime.startProcessInstanceByKey(process, Map.of("auftragId", order, "last", 0))
                .getId();
        await("the wake-up of the start").until(() -> wakeUps.get() > before);
        return id;
    }
}
