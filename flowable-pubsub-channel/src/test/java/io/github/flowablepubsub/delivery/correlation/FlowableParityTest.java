package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.channel.pipeline.MessageKeys;
import io.github.flowablepubsub.lab.ChannelCleanup;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.common.engine.api.constant.ReferenceTypes;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.eventregistry.api.InboundEventFilter;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Behaviour of Flowable's own channels that applications rely on, and that Pub/Sub channels must share. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FlowableParityTest {
    private final Map<Object, Integer> sightings = new ConcurrentHashMap<>();
    private final InboundEventFilter<Object> filter = (event, message) -> {
        String name = message.getHeaders().get("name").toString();
        boolean first = sightings.merge(name, 1, Integer::sum) == 1;
        return first != name.startsWith("drop");
    };
    private final Lab lab = Lab.start(TestDatabase.H2, Map.of("filter", filter));
    private final EventRegistryEngineConfiguration registry = (EventRegistryEngineConfiguration) lab.node
            .engine
            .getProcessEngineConfiguration()
            .getEngineConfigurations()
            .get(EngineConfigurationConstants.KEY_EVENT_REGISTRY_CONFIG);

    @RegisterExtension
    final ChannelCleanup cleanup = new ChannelCleanup(() -> lab);

    @BeforeAll
    void deploy() {
        lab.node.deployProcess(Models.PROCESS);
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    void anEventFilterIsCalledOnlyOncePerMessage_whetherTheMessageIsKeptOrDiscarded(String ack) {
        filtered(ack, "{\"ack\": \"" + ack + "\"}");
        lab.startOrder("order-fulfilment", ack);
        String dropped = lab.server.publish(ack, Models.completion(ack, 1), Map.of("name", "drop" + ack));
        String kept = lab.server.publish(ack, Models.completion(ack, 2), Map.of("name", "keep" + ack));
        assertThat(outcome(dropped)).isEqualTo("DISCARDED FILTERED");
        assertThat(outcome(kept)).isEqualTo("DONE null");
        assertThat(sightings).containsEntry("drop" + ack, 1).containsEntry("keep" + ack, 1);
    }

    @Test
    void aFilterIsNotAskedAgainAboutAWaitingOrUnreadableMessage() {
        filtered("later", "{}");
        String early = lab.server.publish("later", Models.completion("early", 1), Map.of("name", "early"));
        String bad = lab.server.publish(
                "later", "{\"auftragId\": \"x\", \"completedItems\": \"many\"}", Map.of("name", "bad"));
        assertThat(outcome(early)).isEqualTo("WAITING NO_MATCH");
        assertThat(outcome(bad)).isEqualTo("PARKED UNREADABLE");
        lab.startOrder("order-fulfilment", "early");
        lab.inbox.messageInState(early, "DONE");
        assertThat(sightings).containsEntry("early", 1).containsEntry("bad", 1);
    }

    @Test
    void flowablesNonMatchingEventConsumerIsCalledOnlyWhenAnUnmatchedMessageExpires() {
        List<Object> unmatched = new CopyOnWriteArrayList<>();
        registry.setNonMatchingEventConsumer(
                (event, info) -> unmatched.add(MessageKeys.correlationValues((EventInstance) event.getEventObject())
                        .get("auftragId")));
        try {
            lab.channel("patient", "{}").channel("brief", "{\"buffer\": {\"timeToLive\": \"PT0.3S\"}}");
            lab.channel("stock", "{\"buffer\": {\"timeToLive\": \"PT0S\"}, \"parking\": {\"onNoMatch\": \"discard\"}}");
            lab.inbox.messageInState(lab.publish("patient", Models.completion("waits", 1)), "WAITING");
            lab.inbox.messageInState(lab.publish("brief", Models.completion("expires", 1)), "PARKED");
            lab.inbox.messageInState(lab.publish("stock", Models.completion("dropped", 1)), "DISCARDED");
            assertThat(unmatched).containsExactly("expires", "dropped");
        } finally {
            registry.setNonMatchingEventConsumer(null);
        }
    }

    @Test
    void aMessageIsDeliveredEvenIfOneOfItsTwoCorrelationValuesIsEmpty() {
        compound("part");
        lab.node.deployProcess(Models.chain(
                "part",
                Models.catchEvent("wait", "part")
                        .replace(
                                "</extensionElements>",
                                "<flowable:eventCorrelationParameter name=\"sub\" value=\"${''}\"/></extensionElements>"),
                Models.userTask("after")));
        lab.startOrder("part", "1");
        assertThat(outcome(lab.publish("part", "{\"auftragId\": \"1\", \"sub\": \"\"}")))
                .isEqualTo("DONE null");

        String early = lab.publish("part", "{\"auftragId\": \"2\", \"sub\": \"\"}");
        lab.inbox.messageInState(early, "WAITING");
        lab.startOrder("part", "2");
        lab.inbox.messageInState(early, "DONE");
    }

    @Test
    void aMessageForAUniqueStartIsParkedIfItsCorrelationValuesAreEmpty() {
        uniqueStart("blank");
        String id = lab.publish("blank", "{\"auftragId\": \"\", \"sub\": \"\"}");
        assertThat(outcome(id)).isEqualTo("PARKED NO_CORRELATION_VALUE");
        assertThat(lab.inbox.messageInState(id, "PARKED").error()).contains("auftragId", "unique start");
    }

    /**
     * A unique start finds a running instance by its reference id, which is derived from the correlation values.
     * Flowable includes blank values in that id, whereas release 9ca2565 of the plugin omitted them.
     */
    @Test
    void aUniqueStartRecognizesReferenceIdsOfFlowableAndOfAnEarlierRelease() {
        uniqueStart("unique");
        for (Map<String, Object> key :
                List.<Map<String, Object>>of(Map.of("auftragId", "1"), Map.of("auftragId", "2", "sub", ""))) {
            lab.node
                    .engine
                    .getRuntimeService()
                    .createProcessInstanceBuilder()
                    .processDefinitionKey("unique")
                    .referenceId(registry.getEventRegistry().generateKey(key))
                    .referenceType(ReferenceTypes.EVENT_PROCESS)
                    .start();
            assertThat(outcome(lab.publish(
                            "unique", "{\"auftragId\": \"%s\", \"sub\": \"\"}".formatted(key.get("auftragId")))))
                    .isEqualTo("DONE UNIQUE_INSTANCE_EXISTS");
        }
    }

    @Test
    void quicklyDeployingAndDeletingChannelsLeaksNoConsumerOrCachedDefinition() {
        try (LogLines log = new LogLines()) {
            for (int i = 0; i < 150; i++) {
                String file = Models.channel("fleeting" + i, "fleeting-sub", "{}", Lab.FIXED, "");
                lab.node
                        .events()
                        .deleteDeployment(lab.node
                                .events()
                                .createDeployment()
                                .addChannelDefinition("c.channel", file)
                                .deploy()
                                .getId());
            }
            await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
                assertThat(registry.getChannelDefinitionCache().getAll())
                        .noneMatch(entry -> entry.getChannelModel().getKey().startsWith("fleeting"));
                assertThat(lab.node.pubsub.consumers())
                        .noneMatch(consumer -> consumer.channel().key().startsWith("fleeting"));
            });
            assertThat(log.all()).noneMatch(line -> line.startsWith("ERROR"));
        }
    }

    private void uniqueStart(String key) {
        compound(key);
        lab.node.deployProcess(Models.definitions(
                key,
                "<startEvent id=\"start\"><extensionElements><flowable:eventType>" + key + "</flowable:eventType>"
                        + "<flowable:startEventCorrelationConfiguration>storeAsUniqueReferenceId"
                        + "</flowable:startEventCorrelationConfiguration></extensionElements></startEvent>"
                        + Models.flow("start", "task") + Models.userTask("task")));
    }

    private void compound(String key) {
        lab.node.deployEvents(
                Map.of("c.event", Models.event(key).replace("\"text\"", "\"sub\", \"correlationParameter\": true")));
        lab.channel(key, "{}", "{\"fixedValue\": \"" + key + "\"}");
    }

    private void filtered(String key, String policy) {
        lab.server.createTopic(key);
        lab.server.createSubscription(key + "-sub", key);
        lab.node.deployEvents(Map.of(
                "c.channel",
                Models.channel(
                        key, key + "-sub", policy, Lab.FIXED, ", \"eventFilterDelegateExpression\": \"${filter}\"")));
    }

    private String outcome(String id) {
        InboxTable.Row row = await().until(
                        () -> lab.inbox.rows("STATE_ <> 'OPEN' and MESSAGE_ID_ = '" + id + "'"),
                        rows -> !rows.isEmpty())
                .get(0);
        return row.state() + " " + row.reason();
    }
}
