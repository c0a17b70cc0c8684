package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.eventregistry.BpmnEventRegistryEventConsumer;
import org.flowable.eventregistry.api.EventRegistryEvent;
import org.flowable.eventregistry.api.EventRegistryProcessingInfo;
import org.flowable.eventregistry.impl.DefaultInboundEventProcessor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests apps that have replaced a part of the event registry, which Pub/Sub channels never call. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class BypassedExtensionsTest {

    private final Lab lab = Lab.start(TestDatabase.H2);

    /** A consumer that lets no event pass, as a fraud check might. */
    private static final class Veto extends BpmnEventRegistryEventConsumer {
        private final String key;

        Veto(ProcessEngineConfigurationImpl engine, String key) {
            super(engine);
            this.key = key;
        }

        @Override
        public String getConsumerKey() {
            return key;
        }

        @Override
        public EventRegistryProcessingInfo eventReceived(EventRegistryEvent event) {
            return new EventRegistryProcessingInfo();
        }
    }

    @BeforeAll
    void deploy() {
        lab.node.deployProcess(Models.PROCESS);
        lab.channel("payments", "{}");
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"bpmnEventConsumer", "ownKey"})
    void aNodeWithAReplacedConsumerTakesAndDeliversNothingUntilThatIsConfirmed(String key) {
        lab.node.pubsub.start();
        Row stored = lab.complete("payments", "stored-" + key, "WAITING");
        lab.node.pubsub.stop();
        List<String> orders =
                List.of(lab.startOrder("order-fulfilment", "stored-" + key), lab.startOrder("order-fulfilment", key));
        String published = lab.publish("payments", Models.completion(key, 1));
        Consumer<ProcessEngineConfigurationImpl> veto =
                engine -> engine.setEventRegistryEventConsumer(new Veto(engine, key));

        String error;
        try (Node node = Node.start(lab.database, Node.settings(lab.server.endpoint()), veto)) {
            Lab.eventually("a refusal or a delivery", () -> !errorOf(node).isEmpty() || lab.tasks(orders.get(1)) > 0);
            var inbox = node.pubsub.inbox();
            var unused = inbox.retry(inbox.get(stored.id()).orElseThrow().seen(), "erika");
            error = errorOf(node);
        }

        assertThat(orders).map(lab::tasks).containsOnly(0L);
        assertThat(lab.server.stats("payments-sub").unacked()).isOne();
        assertThat(error).contains(Veto.class.getName());

        List<String> entries = Pattern.compile("INEFFECTIVE_SETTING:\\w+")
                .matcher(error)
                .results()
                .map(MatchResult::group)
                .toList();
        try (Node node =
                Node.start(lab.database, Node.settings(lab.server.endpoint()).setModelCheckIgnore(entries), veto)) {
            lab.done(stored);
            lab.inbox.messageInState(published, "DONE");
            assertThat(errorOf(node)).isEmpty();
        }
        assertThat(orders).map(lab::tasks).containsOnly(1L);
    }

    @Test
    void aProcessorThatIsReplacedAtRunTimeStopsTheConsumersUntilItIsRemoved() {
        lab.node.pubsub.start();
        var registry = lab.node.registry().getEventRegistry();
        String order = lab.startOrder("order-fulfilment", "later");

        registry.setInboundEventProcessor(new DefaultInboundEventProcessor(registry) {});
        try {
            Lab.eventually("a refusal", () -> errorOf(lab.node).contains("INEFFECTIVE_SETTING:InboundEventProcessor"));
        } finally {
            registry.setInboundEventProcessor(lab.node.registry().getInboundEventProcessor());
        }

        lab.complete("payments", "later", "DONE");
        assertThat(lab.tasks(order)).isOne();
    }

    private static String errorOf(Node node) {
        return node.pubsub.consumers().stream()
                .map(consumer -> Objects.toString(consumer.error(), ""))
                .findFirst()
                .orElse("");
    }
}
