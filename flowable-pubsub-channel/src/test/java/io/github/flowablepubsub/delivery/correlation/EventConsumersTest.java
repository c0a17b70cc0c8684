package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.eventregistry.api.EventConsumerInfo;
import org.flowable.eventregistry.api.EventRegistryEvent;
import org.flowable.eventregistry.api.EventRegistryEventConsumer;
import org.flowable.eventregistry.api.EventRegistryProcessingInfo;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests that an application's own {@code EventRegistryEventConsumer} receives events from Pub/Sub channels, as it does
 * from other channel types.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("one-transaction")
class EventConsumersTest {

    private final Lab lab = Lab.start(TestDatabase.H2);
    private final Consumer consumer = new Consumer();

    /**
     * An application's event registry consumer that starts a process for each event. Reports events of the type
     * {@code own} as handled, and fails once per event type for the order id {@code error}.
     */
    private final class Consumer implements EventRegistryEventConsumer {

        private final List<String> heard = new CopyOnWriteArrayList<>();

        @Override
        public String getConsumerKey() {
            return "accounting";
        }

        @Override
        public EventRegistryProcessingInfo eventReceived(EventRegistryEvent event) {
            EventInstance instance = (EventInstance) event.getEventObject();
            String order = String.valueOf(instance.getPayloadInstances().stream()
                    .filter(field -> field.getDefinitionName().equals("auftragId"))
                    .findFirst()
                    .orElseThrow()
                    .getValue());
            heard.add(event.getType() + " " + order);
            lab.startOrder("note", order);
            if (order.equals("error") && heard(event.getType(), order) == 1) {
                throw new IllegalStateException("secret");
            }
            EventRegistryProcessingInfo info = new EventRegistryProcessingInfo();
            if (event.getType().equals("own")) {
                info.addEventConsumerInfo(new EventConsumerInfo(null, null, null, "accounting"));
            }
            return info;
        }

        long heard(String event, String order) {
            return heard.stream().filter((event + " " + order)::equals).count();
        }
    }

    @BeforeAll
    void start() {
        EventRegistryEngineConfiguration registry = (EventRegistryEngineConfiguration) Objects.requireNonNull(lab.node
                .engine
                .getProcessEngineConfiguration()
                .getEngineConfigurations()
                .get(EngineConfigurationConstants.KEY_EVENT_REGISTRY_CONFIG));
        registry.getEventRegistry().registerEventRegistryEventConsumer(consumer);
        lab.node.deployEvents(Map.of("f.event", Models.event("foreign"), "o.event", Models.event("own")));
        lab.node
                .deployProcess(Models.chain("note", Models.userTask("read")))
                .deployProcess(
                        Models.chain("waiting", Models.catchEvent("w", "foreign"), Models.userTask("afterwards")));
        String quick = "{\"retry\": {\"initialDelay\": \"PT0.01S\"}}";
        lab.channel("events", quick, "{\"jsonField\": \"type\"}")
                .channel("direct", "{\"ack\": \"afterCorrelation\"}", "{\"jsonField\": \"type\"}");
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private String publish(String channel, String event, String order) {
        return lab.publish(channel, "{\"type\": \"%s\", \"auftragId\": \"%s\"}".formatted(event, order));
    }

    private long notes(String order) {
        return lab.node
                .engine
                .getRuntimeService()
                .createProcessInstanceQuery()
                .processDefinitionKey("note")
                .variableValueEquals("auftragId", order)
                .count();
    }

    @Test
    void anApplicationsEventRegistryConsumerIsCalledOncePerDeliveryAttempt() {
        String instance = lab.startOrder("waiting", "1");
        lab.inbox.messageInState(publish("events", "foreign", "1"), "DONE");
        assertThat(lab.tasks(instance)).isEqualTo(1);
        assertThat(consumer.heard("foreign", "1")).isEqualTo(1);

        String early = publish("events", "foreign", "2");
        assertThat(lab.inbox.messageInState(early, "WAITING").reason()).isEqualTo("NO_MATCH");
        lab.startOrder("waiting", "2");
        lab.inbox.messageInState(early, "DONE");
        assertThat(consumer.heard("foreign", "2")).isEqualTo(2);
    }

    @Test
    void aMessageThatOnlyAnApplicationsEventRegistryConsumerHandlesIsMarkedDone() {
        assertThat(lab.inbox
                        .messageInState(publish("events", "own", "3"), "DONE")
                        .reason())
                .isNull();
        lab.inbox.messageInState(publish("direct", "own", "4"), "DONE");
        assertThat(notes("3")).isEqualTo(1);
        assertThat(notes("4")).isEqualTo(1);
    }

    /**
     * When the event registry consumer throws, its database changes are rolled back with the process instance's
     * changes.
     */
    @Test
    void aFailingEventRegistryConsumerRollsTheDeliveryBackAndIsCalledAgain() {
        String instance = lab.startOrder("waiting", "error");
        InboxTable.Row row = lab.inbox.messageInState(publish("events", "foreign", "error"), "DONE");
        assertThat(row.attempts()).isEqualTo(2);
        assertThat(lab.tasks(instance)).isEqualTo(1);
        assertThat(notes("error")).isEqualTo(1);

        lab.inbox.messageInState(publish("events", "own", "error"), "DONE");
        assertThat(consumer.heard("own", "error")).isEqualTo(2);
        assertThat(notes("error")).as("one more").isEqualTo(2);
    }
}
