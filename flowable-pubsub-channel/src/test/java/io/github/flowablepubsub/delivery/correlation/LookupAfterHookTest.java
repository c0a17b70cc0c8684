package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.inbox.StoreHook;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With {@code policy.ack: afterCorrelation}, a store hook and a look-up run in one command. */
@Tag("one-transaction")
class LookupAfterHookTest {

    private volatile RuntimeService runtime;
    private volatile String instance;

    @Test
    void aHooksChangeInPlaceIsSavedBeforeTheLookup() {
        StoreHook count = (messages, connection) -> received().incrementAndGet();
        ReceiverLookup lookup = message -> Optional.of(Delivery.toInstance(
                instance, () -> runtime.setVariable(instance, "seen", received().get())));
        try (Lab lab = Lab.start(
                TestDatabase.H2.create(),
                Map.of("lookup", lookup),
                settings -> settings.setStoreHooks(List.of(count)))) {
            runtime = lab.node.engine.getRuntimeService();
            lab.node.deployProcess(Models.chain("order", Models.userTask("ship")));
            instance = lab.startProcess("order", Map.of("received", new AtomicInteger()));
            lab.server.createSubscription("orders", lab.server.createTopic("orders"));
            lab.node.deployEvents(Map.of(
                    "orders.channel",
                    Models.channel(
                            "orders",
                            "orders",
                            "{\"ack\": \"afterCorrelation\"}",
                            Lab.FIXED,
                            ", \"receiverDelegateExpression\": \"${lookup}\"")));

            lab.complete("orders", "7", "DONE");

            assertThat(received()).hasValue(1);
            assertThat(runtime.getVariable(instance, "seen")).isEqualTo(1);
        }
    }

    private AtomicInteger received() {
        return runtime.getVariable(instance, "received", AtomicInteger.class);
    }
}
