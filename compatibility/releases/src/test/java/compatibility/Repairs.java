package compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.modelcheck.ModelCheckMode;
import io.github.flowablepubsub.operations.DoubleToken;
import io.github.flowablepubsub.operations.MessageDraft;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RemovalResult;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.server.PubSubServer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.flowable.common.engine.impl.persistence.StrongUuidGenerator;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.impl.cfg.StandaloneProcessEngineConfiguration;
import org.flowable.eventregistry.api.FlowableEventInfo;
import org.flowable.eventregistry.api.InboundEventFilter;
import org.flowable.eventregistry.impl.cfg.StandaloneEventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.configurator.EventRegistryEngineConfigurator;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * A node on which a simulated operator repairs orders. The repairs write the stored phrases: texts in the inbox and the
 * audit trail that the plugin later parses.
 */
final class Repairs implements AutoCloseable {

    static final String TENANT = "north";
    static final String OPERATOR = "operator";

    /** The attributes by which a channel without a deduplication key recognizes a repeat. */
    static final List<Map<String, String>> EVENT_IDS =
            List.of(Map.of("flowable-event-id", "sent"), Map.of("ce-source", "/shop", "ce-id", "7"));

    final PubSubServer pubSub = PubSubServer.start();
    final ProcessEngine engine;
    final PubSubInboxService inbox;

    /**
     * Performs the repairs in the database whose JDBC URL is the first argument. Also runs on the latest release.
     */
    public static void main(String[] args) {
        try (Repairs node = new Repairs(args[0])) {
            node.play();
        }
        System.exit(0);
    }

    Repairs(String url) {
        for (String topic : List.of("orders", "parcels")) {
            pubSub.createTopic(topic);
            pubSub.createSubscription(topic + "-sub", topic);
        }
        var plugin = new PubSubEngineConfigurator(new PubSubSettings()
                .setModelCheckMode(ModelCheckMode.WARN) // some repairs need a faulty model
                .setConnection(PubSubConnection.toEmulator(PubSubServer.PROJECT, pubSub.endpoint())));
        var events = new StandaloneEventRegistryEngineConfiguration();
        events.setBeans(new HashMap<>(Map.of("noSpam", new NoSpam())));
        var configuration = new StandaloneProcessEngineConfiguration();
        configuration.setDataSource(new DriverManagerDataSource(url));
        configuration.setDatabaseSchemaUpdate("true");
        configuration.setDisableIdmEngine(true);
        configuration.setIdGenerator(new StrongUuidGenerator());
        configuration.setEventRegistryConfigurator(
                new EventRegistryEngineConfigurator().setEventEngineConfiguration(events));
        configuration.addConfigurator(plugin);
        engine = configuration.buildProcessEngine();
        inbox = plugin.runtime().inbox();
    }

    private static final class NoSpam implements InboundEventFilter<Object> {
        @Override
        public boolean retain(String eventKey, FlowableEventInfo<Object> event) {
            return !"spam".equals(event.getHeaders().get("flowable-event-id"));
        }
    }

    void play() {
        deploy(
                "repairs.channel",
                "default-deduplication.channel",
                "eventregistry/itemShipped.event",
                "processes/order.bpmn20.xml",
                "double-token.bpmn20.xml");
        enterAfterAFilteredMessage();
        deliverToOneOfTwoInstances();
        deliverToOneOfThreeTokensAndRemoveAnother();
        discardInBulk();
        ship("spam", MessageState.DISCARDED);
        engine.getRuntimeService().removeVariable(start("order", "failing"), "shipped");
        InboxMessage failing = ship("failing", MessageState.PARKED);
        assertDone(inbox.retry(failing.seen(), OPERATOR));
        awaitRow(failing.messageId(), MessageState.PARKED);
        deduplicateByDefaultAndRetryAConflict();
    }

    private void deduplicateByDefaultAndRetryAConflict() {
        start("order", "parcel");
        EVENT_IDS.forEach(id -> awaitRow(publishParcel(id, "book"), MessageState.DONE));
        InboxMessage conflict = awaitRow(publishParcel(EVENT_IDS.getFirst(), "pen"), MessageState.PARKED);
        assertDone(inbox.retry(conflict.seen(), OPERATOR));
        awaitRow(conflict.messageId(), MessageState.DONE);
    }

    private void enterAfterAFilteredMessage() {
        String instance = start("order", "phoned");
        awaitRow(publish("phoned", "{\"order\": \"phoned\"}"), MessageState.DISCARDED);
        String wait = engine.getRuntimeService()
                .createEventSubscriptionQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId();
        MessageDraft draft =
                inbox.draft(instance, wait, null, Map.of("item", "book")).orElseThrow();
        assertDone(inbox.enter(
                draft.channel(),
                draft.id(),
                draft.body().getBytes(StandardCharsets.UTF_8),
                draft.attributes(),
                OPERATOR,
                "by phone"));
        awaitRow(InboxMessage.ENTERED + draft.id(), MessageState.DONE);
    }

    private void deliverToOneOfTwoInstances() {
        String instance = start("order", "twice");
        start("order", "twice");
        assertDone(inbox.deliver(ship("twice", MessageState.PARKED).seen(), instance, OPERATOR));
    }

    private void deliverToOneOfThreeTokensAndRemoveAnother() {
        String instance = start("doubleToken", "tokens");
        InboxMessage ambiguous = ship("tokens", MessageState.PARKED);
        List<DoubleToken> tokens = inbox.doubleTokens(instance);
        assertThat(inbox.removeToken(instance, tokens.get(0).subscription(), OPERATOR, "a double"))
                .isInstanceOf(RemovalResult.Done.class);
        assertDone(inbox.deliver(ambiguous.seen(), tokens.get(1).execution(), OPERATOR));
    }

    private void discardInBulk() {
        awaitRow(publish("broken1", "{"), MessageState.PARKED);
        awaitRow(publish("broken2", "{"), MessageState.PARKED);
        assertThat(inbox.discardAll(
                                InboxFilter.PARKED
                                        .withChannel(InboxFilter.ANY_CHANNEL)
                                        .withReason(Reason.UNREADABLE),
                                0,
                                10,
                                OPERATOR,
                                "broken")
                        .done())
                .isEqualTo(2);
    }

    private void deploy(String... resources) {
        var deployment = engine.getRepositoryService().createDeployment().tenantId(TENANT);
        List.of(resources).forEach(deployment::addClasspathResource);
        deployment.deploy();
    }

    private String start(String process, String order) {
        return engine.getRuntimeService()
                .startProcessInstanceByKeyAndTenantId(process, order, Map.of("order", order, "shipped", ""), TENANT)
                .getId();
    }

    private InboxMessage ship(String order, MessageState state) {
        return awaitRow(publish(order, "{\"order\": \"%s\", \"item\": \"book\"}".formatted(order)), state);
    }

    String publish(String eventId, String body) {
        return pubSub.publish(
                "orders", body.getBytes(StandardCharsets.UTF_8), Map.of("flowable-event-id", eventId), "");
    }

    String publishParcel(Map<String, String> eventId, String item) {
        return pubSub.publish("parcels", "{\"order\": \"parcel\", \"item\": \"%s\"}".formatted(item), eventId);
    }

    InboxMessage awaitRow(String messageId, MessageState state) {
        return await(messageId + " " + state)
                .atMost(Duration.ofMinutes(1))
                .until(
                        () -> inbox.find(InboxFilter.UNFINISHED.withStates(List.of(state)), 0, 100).messages().stream()
                                .filter(row -> row.messageId().equals(messageId))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static void assertDone(RepairResult result) {
        assertThat(result).isInstanceOf(RepairResult.Done.class);
    }

    @Override
    public void close() {
        engine.close();
        pubSub.close();
    }
}
