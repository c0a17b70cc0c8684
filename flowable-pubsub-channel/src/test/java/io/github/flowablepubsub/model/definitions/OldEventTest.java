package io.github.flowablepubsub.model.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.eventregistry.api.EventRegistry;
import org.flowable.eventregistry.api.InboundEventChannelAdapter;
import org.flowable.eventregistry.model.InboundChannelModel;
import org.junit.jupiter.api.Test;

/** An event that was not deployed again stays in its old deployment, beside channels that have been replaced. */
class OldEventTest {

    private final List<String> started = new CopyOnWriteArrayList<>();

    private final InboundEventChannelAdapter adapter = new InboundEventChannelAdapter() {
        @Override
        public void setInboundChannelModel(InboundChannelModel channel) {
            started.add(channel.getName());
        }

        @Override
        public void setEventRegistry(EventRegistry registry) {}
    };

    private static String otherChannel(String key, String name) {
        return """
                {"key": "%s", "name": "%s", "channelType": "inbound", "type": "expression",
                 "adapterDelegateExpression": "${adapter}", "deserializerType": "json",
                 "channelEventKeyDetection": {"fixedValue": "orderCompleted"}}"""
                .formatted(key, name);
    }

    @Test
    void readingItStartsNoChannelOfItsDeployment() {
        try (Lab lab = Lab.start(TestDatabase.H2, Map.of("adapter", adapter))) {
            lab.node.pubsub.stop();
            lab.node.deployEvents(Map.of("e.event", Models.EVENT, "c.channel", otherChannel("queue", "replaced")));
            lab.node.deployEvents(Map.of("c.channel", otherChannel("queue", "current")));
            lab.channel("replies", "{}").node.deployProcess(Models.PROCESS);
            String instance = lab.startOrder("order-fulfilment", "4711");
            started.clear();

            try (Node node = lab.anotherNode()) {
                assertThat(started).as("after the start").containsOnly("current");
                node.pubsub.inbox().checkModels();
                assertThat(started).as("after the model check").containsOnly("current");
                assertThat(node.pubsub.inbox().search("4711").instances()).hasSize(1);
                assertThat(started).as("after a search").containsOnly("current");
                lab.complete("replies", "4711", "DONE");
                assertThat(started).as("after a delivery").containsOnly("current");
                assertThat(lab.tasks(instance)).isEqualTo(1);

                assertThat(node.events().getEventModelByKey("orderCompleted")).isNotNull();
                assertThat(started).as("after Flowable has read the event").contains("replaced");
            }
        }
    }
}
