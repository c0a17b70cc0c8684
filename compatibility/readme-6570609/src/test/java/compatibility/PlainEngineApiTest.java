package compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.channel.ApplicationDefaults;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.events.InboxEvent;
import io.github.flowablepubsub.events.Observers;
import io.github.flowablepubsub.inbox.ArchiveHook;
import io.github.flowablepubsub.inbox.FailureKind;
import io.github.flowablepubsub.inbox.Hooks;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.inbox.StoreHook;
import io.github.flowablepubsub.mirror.MirrorSettings;
import io.github.flowablepubsub.operations.InboxBulk;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RetentionSettings;
import io.github.flowablepubsub.relay.FailureClassifier;
import io.github.flowablepubsub.relay.RelaySettings;
import io.github.flowablepubsub.relay.RepairResult;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.subscriber.PubSubConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.impl.cfg.StandaloneInMemProcessEngineConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Uses only what release 6570609 has. Do not modernise it. */
@SuppressWarnings("deprecation")
class PlainEngineApiTest {

    private static final PubSubServer pubSub = PubSubServer.start();
    private static final List<InboxEvent> events = new CopyOnWriteArrayList<>();
    private static final List<String> hookCalls = new CopyOnWriteArrayList<>();
    private static ProcessEngine engine;
    private static PubSubInboxService inbox;

    @BeforeAll
    static void start() {
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
        pubSub.createTopic("orders");
        pubSub.createSubscription("orders-sub", "orders");
        StoreHook store = (messages, connection) -> messages.stream()
                .filter(message -> message.conflict() == null)
                .forEach(message -> hookCalls.add(message.channelKey() + message.channelTenantId() + " "
                        + message.payload().text() + " "
                        + message.attributeMap().get("by")));
        ArchiveHook archive = (messages, connection) -> messages.forEach(message ->
                hookCalls.add(message.row().state() + " " + message.row().messageId()));
        FailureClassifier classifier = failure -> FailureKind.INFRASTRUCTURE;
        PubSubSettings settings = PubSubSettings.defaults()
                .withConnection(new PubSubConnection("sample", pubSub.endpoint(), null))
                .withRelay(new RelaySettings(true, 2, Duration.ofMillis(200)))
                .withRetention(new RetentionSettings(true, Duration.ofSeconds(1)))
                .withMirrors(MirrorSettings.DEFAULTS.withShowPayload(true))
                .withDatabasePatience(Duration.ofSeconds(20))
                .withMaxSilence(Duration.ZERO)
                .withFailureClassifier(classifier)
                .withChannelDefaults(ApplicationDefaults.of(
                        Map.of("policy.buffer.timeToLive", "PT0S", "policy.retention.payload", "PT1S")))
                .withHooks(Hooks.of(List.of(store), List.of(archive)))
                .withObservers(Observers.listener(events::add));
        assertThat(settings.withHooks(Hooks.NONE)).as("a copy").isNotSameAs(settings);

        var configurator = new PubSubEngineConfigurator(settings);
        var configuration = new StandaloneInMemProcessEngineConfiguration();
        configuration.addConfigurator(configurator);
        engine = configuration.buildProcessEngine();
        engine.getRepositoryService()
                .createDeployment()
                .addClasspathResource("eventregistry/orders.channel")
                .addClasspathResource("eventregistry/itemShipped.event")
                .addClasspathResource("processes/order.bpmn20.xml")
                .deploy();
        inbox = configurator.runtime().inbox();
        await().until(() -> configurator.runtime().consumers().size() == 1);
    }

    @AfterAll
    static void stop() {
        engine.close();
        pubSub.close();
    }

    @Test
    void aMessageIsStoredDeliveredAndArchived() {
        String order = startOrder(Map.of("order", "1", "shipped", ""));

        String id = pubSub.publish("orders", body("1"), Map.of("by", "rail"));

        await().untilAsserted(
                        () -> assertThat(hookCalls).containsOnlyOnce("orders " + body("1") + " rail", "DONE " + id));
        assertThat(engine.getRuntimeService().getVariable(order, "shipped")).isEqualTo("desk;");
    }

    @Test
    void operatorsFindAndDiscardMessages() {
        String id = pubSub.publish("orders", body("unknown"));
        pubSub.publish("orders", body("also unknown"));
        InboxFilter parked =
                InboxFilter.UNFINISHED.withStates(MessageState.PARKED).withChannel("orders", "");
        await().until(() -> find(parked).size() == 2);

        assertThat(find(parked.withOlderThan(Duration.ofDays(1)))).isEmpty();
        assertThat(find(parked.withErrorText("not in any error"))).isEmpty();
        assertThat(find(parked.withChannel("orders", "another tenant"))).isEmpty();
        assertThat(find(parked.withReason(Reason.SUBSCRIPTION_GONE))).isEmpty();
        assertThat(find(parked.withKeys("itemShipped", "unknown", id)))
                .singleElement()
                .satisfies(message -> {
                    assertThat(engine.getManagementService().getDeadLetterJobExceptionStacktrace(message.jobId()))
                            .contains(body("unknown"));
                    RepairResult result = inbox.discard(message.seen(), "operator", "ordered twice");
                    assertThat(((RepairResult.Done) result).state()).isEqualTo(MessageState.DISCARDED);
                    assertThat(inbox.get(message.id()).orElseThrow().jobId()).isNull();
                });

        InboxBulk rest = inbox.discardAll(parked, 0, 100, "operator", "ordered twice");
        assertThat(rest.done()).isEqualTo(1);
        assertThat(rest.stalled()).isFalse();
    }

    @Test
    void aDoubleSubscriptionNamesItsReceivers() {
        String first = startOrder(Map.of("order", "twice"));
        String second = startOrder(Map.of("order", "twice"));

        InboxEvent.DoubleSubscription event = awaitEvent(InboxEvent.DoubleSubscription.class);

        assertThat(event.receivers()).map(InboxEvent.Receiver::instance).containsExactlyInAnyOrder(first, second);
        assertThat(engine.getRuntimeService()
                        .createEventSubscriptionQuery()
                        .configuration(event.configuration())
                        .count())
                .isEqualTo(2);
    }

    @Test
    void theClassifierDecides() {
        startOrder(Map.of("order", "failing"));

        pubSub.publish("orders", body("failing"));

        assertThat(awaitEvent(InboxEvent.DeliveryFailed.class).reason()).isEqualTo(Reason.INFRASTRUCTURE_FAILED);
    }

    private static <E> E awaitEvent(Class<E> type) {
        return await().until(
                        () -> events.stream()
                                .filter(type::isInstance)
                                .map(type::cast)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static List<InboxMessage> find(InboxFilter filter) {
        return inbox.find(filter, 0, 100).messages();
    }

    private static String startOrder(Map<String, Object> variables) {
        return engine.getRuntimeService()
                .startProcessInstanceByKey("order", variables)
                .getId();
    }

    private static String body(String order) {
        return "{\"order\": \"" + order + "\", \"item\": \"desk\"}";
    }
}
