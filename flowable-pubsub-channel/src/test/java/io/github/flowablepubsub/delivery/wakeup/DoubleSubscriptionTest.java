package io.github.flowablepubsub.delivery.wakeup;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static io.github.flowablepubsub.lab.Models.flow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.events.FlowablePubSubEvent;
import io.github.flowablepubsub.events.InboxEvent;
import io.github.flowablepubsub.events.InboxEvent.DoubleSubscription;
import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.lab.ChannelCleanup;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.flowable.common.engine.api.delegate.event.AbstractFlowableEventListener;
import org.flowable.common.engine.api.delegate.event.FlowableEvent;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a second event subscription with the same event and correlation key is reported as soon as it is
 * committed, before any message arrives.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("rejection-is-an-outcome")
@Tag("extended")
class DoubleSubscriptionTest {

    private static final String POLICY =
            "{\"events\": {\"all\": {\"cardinality\": \"all\"}, \"single\": {\"cardinality\": \"one\"}}}";

    private final List<InboxEvent> heard = new CopyOnWriteArrayList<>();
    private final List<FlowableEvent> dispatched = new CopyOnWriteArrayList<>();
    private final LogLines log = new LogLines();
    private final Lab lab =
            Lab.start(TestDatabase.POSTGRES.create(), Map.of(), settings -> settings.setListeners(List.of(heard::add)));

    @RegisterExtension
    final ChannelCleanup cleanup = new ChannelCleanup(() -> lab);

    @BeforeAll
    void start() {
        lab.channel("doubled", POLICY, "{\"jsonField\": \"type\"}");
        for (String event : List.of("order", "all", "single")) {
            lab.node.deployEvents(Map.of(event + ".event", Models.event(event)));
            deploy(
                    event + "-wait",
                    "<startEvent id=\"start\"/>" + Models.catchEvent("wait", event) + "<endEvent id=\"finish\"/>"
                            + flow("start", "wait") + flow("wait", "finish"));
        }
        deploy("branch", fork(Models.userTask("nearby")));
        deploy("fork", fork(Models.catchEvent("nearby", "order")));
        deploy(
                "loop",
                "<startEvent id=\"start\"/>" + Models.catchEvent("wait", "order") + flow("start", "wait")
                        + flow("wait", "wait"));
        deploy(
                "single-also",
                "<startEvent id=\"start\"/>" + Models.catchEvent("wait", "single") + "<endEvent id=\"finish\"/>"
                        + flow("start", "wait") + flow("wait", "finish"));
        lab.node.engine.getRuntimeService().addEventListener(new AbstractFlowableEventListener() {
            @Override
            public void onEvent(FlowableEvent event) {
                if (event.getType() == FlowablePubSubEvent.Type.PUBSUB_DOUBLE_SUBSCRIPTION) {
                    dispatched.add(event);
                }
            }

            @Override
            public boolean isFailOnException() {
                return false;
            }
        });
    }

    @AfterAll
    void stop() {
        log.close();
        lab.close();
    }

    private void deploy(String key, String content) {
        lab.node.deployProcess(Models.definitions(key, content));
    }

    private static String fork(String other) {
        return "<startEvent id=\"start\"/><parallelGateway id=\"split\"/>" + Models.catchEvent("wait", "order")
                + other + "<endEvent id=\"finish\"/>" + flow("start", "split") + flow("split", "wait")
                + flow("split", "nearby") + flow("wait", "finish") + flow("nearby", "finish");
    }

    private Stream<DoubleSubscription> of(String instance) {
        return heard.stream()
                .filter(DoubleSubscription.class::isInstance)
                .map(DoubleSubscription.class::cast)
                .filter(event -> event.subscriptions().stream().anyMatch(r -> instance.equals(r.instance())));
    }

    private DoubleSubscription await(String instance) {
        eventually("told of " + instance, () -> of(instance).findAny().isPresent());
        return of(instance).findFirst().orElseThrow();
    }

    /**
     * Waits until the plugin has checked all earlier event subscriptions for duplicates. The plugin checks them in
     * order, so this method starts two instances with the same correlation key and waits until that pair is reported.
     */
    private void awaitAllChecked(String key) {
        lab.startOrder("order-wait", key);
        await(lab.startOrder("order-wait", key));
    }

    @Test
    void twoInstancesThatWaitForTheSameEventAndCorrelationKeyAreReported() {
        String first = lab.startOrder("order-wait", "two");
        String second = lab.startOrder("order-wait", "two");
        DoubleSubscription event = await(second);
        assertThat(event.eventKey()).isEqualTo("order");
        assertThat(event.subscriptions()).extracting(Subscription::instance).containsExactlyInAnyOrder(first, second);
        assertThat(event.subscriptions()).allSatisfy(receiver -> {
            assertThat(receiver.definition()).isEqualTo("order-wait");
            assertThat(receiver.activity()).isEqualTo("wait");
            assertThat(receiver.execution()).isNotNull();
            assertThat(receiver.since()).isNotNull();
        });
        assertThat(log.all()).anySatisfy(line -> assertThat(line)
                .startsWith("WARN 2 subscriptions have the same event order")
                .contains(first, second, "activity wait since 20", "AMBIGUOUS", "Remove all but one"));
        eventually("dispatched", () -> dispatched.stream()
                .anyMatch(dispatch -> ((FlowablePubSubEvent) dispatch).event().equals(event)));

        String third = lab.startOrder("order-wait", "two");
        assertThat(await(third).subscriptions()).hasSize(3);
        awaitAllChecked("afterwards-two");
        assertThat(of(first)).as("once for two, once for three").hasSize(2);
    }

    @Test
    void aTokenMovedToWhereAnotherTokenWaitsIsReported() {
        String instance = lab.startOrder("branch", "moved");
        awaitAllChecked("before-moved");
        assertThat(of(instance)).isEmpty();
        lab.node
                .engine
                .getRuntimeService()
                .createChangeActivityStateBuilder()
                .processInstanceId(instance)
                .moveActivityIdTo("nearby", "wait")
                .changeState();
        assertThat(await(instance).subscriptions())
                .hasSize(2)
                .allSatisfy(receiver -> assertThat(receiver.instance()).isEqualTo(instance))
                .extracting(Subscription::execution)
                .doesNotHaveDuplicates();
    }

    @Test
    void twoTokensAfterAParallelGatewayAreReportedOnce() {
        String instance = lab.startOrder("fork", "fork");
        assertThat(await(instance).subscriptions())
                .extracting(Subscription::activity)
                .containsExactlyInAnyOrder("wait", "nearby");
        awaitAllChecked("after-fork");
        assertThat(of(instance)).hasSize(1);
    }

    @Test
    void aLoopThatWaitsAgainIsNotReported() {
        String instance = lab.startOrder("loop", "loop");
        for (int i = 0; i < 3; i++) {
            lab.inbox.messageInState(
                    lab.publishNew("doubled", "{\"type\": \"order\", \"auftragId\": \"loop\"}"), "DONE");
        }
        awaitAllChecked("after-loop");
        assertThat(of(instance)).isEmpty();
    }

    @Test
    void anotherChannelCountsAgainstCardinalityAllOnlyIfItNamesTheEvent() {
        lab.channel("unrelated", "{}", "{\"jsonField\": \"type\"}");
        String intended = lab.startOrder("all-wait", "intended");
        lab.startOrder("all-wait", "intended");
        awaitAllChecked("afterwards-intended");
        assertThat(of(intended)).isEmpty();

        lab.channel("naming", "{}", "{\"fixedValue\": \"all\"}");
        lab.startOrder("all-wait", "ambiguous");
        assertThat(await(lab.startOrder("all-wait", "ambiguous")).subscriptions())
                .hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void cardinalityAllCountsOnlyForTheTenantOfItsChannel(boolean hasFixedTenant) {
        String event = hasFixedTenant ? "fixed" : "deployed";
        String tenant = hasFixedTenant ? ", \"channelEventTenantIdDetection\": {\"fixedValue\": \"north\"}" : "";
        lab.server.createSubscription(event, lab.server.createTopic(event));
        lab.node
                .events()
                .createDeployment()
                .tenantId(hasFixedTenant ? "" : "north")
                .addChannelDefinition(
                        "north.channel",
                        Models.channel(
                                event,
                                event,
                                "{\"cardinality\": \"all\"}",
                                "{\"fixedValue\": \"" + event + "\"}",
                                tenant))
                .deploy();
        eventually("the channel is loaded", () -> lab.node.pubsub.consumers().stream()
                .anyMatch(consumer -> consumer.channel().key().equals(event)));

        String north = startTwo(event, "north");
        String south = startTwo(event, "south");

        assertThat(await(south).subscriptions())
                .extracting(Subscription::tenantId)
                .containsExactly("south", "south");
        awaitAllChecked("afterwards-" + event);
        assertThat(of(north)).isEmpty();
    }

    /** Starts two instances of a tenant that wait for the event with the same key, and returns one's id. */
    private String startTwo(String event, String tenant) {
        lab.node
                .events()
                .createDeployment()
                .tenantId(tenant)
                .addEventDefinition("e.event", Models.event(event))
                .deploy();
        lab.node
                .engine
                .getRepositoryService()
                .createDeployment()
                .tenantId(tenant)
                .addString("p.bpmn20.xml", Models.chain(event, Models.catchEvent("wait", event)))
                .deploy();
        Supplier<String> start = () -> lab.node
                .engine
                .getRuntimeService()
                .startProcessInstanceByKeyAndTenantId(event, Map.of("auftragId", "1"), tenant)
                .getId();
        return List.of(start.get(), start.get()).get(1);
    }

    @Test
    void receiversWithTheSameKeyAreReportedOnlyIfTheChannelDoesNotAllowThatManyReceivers() {
        String all = lab.startOrder("all-wait", "many");
        lab.startOrder("all-wait", "many");
        String one = lab.startOrder("single-wait", "single");
        String other = lab.startOrder("single-also", "single");
        assertThat(await(one).subscriptions())
                .as("one at all: of two definitions, too")
                .extracting(Subscription::instance)
                .containsExactlyInAnyOrder(one, other);
        String perDefinition = lab.startOrder("branch", "one each");
        lab.startOrder("order-wait", "one each");
        awaitAllChecked("afterwards-one-each");
        assertThat(of(all)).as("all").isEmpty();
        assertThat(of(perDefinition)).as("one of each definition").isEmpty();
    }

    @Test
    void duplicateEventSubscriptionsAreReportedEvenIfTwoNodesCommitThemConcurrently() throws Exception {
        try (Node other = lab.anotherNode()) {
            for (int i = 0; i < 5; i++) {
                String key = "simultaneous" + i;
                CyclicBarrier together = new CyclicBarrier(2);
                List<String> instances = Stream.of(lab.node, other)
                        .map(node -> CompletableFuture.supplyAsync(() -> start(node, key, together)))
                        .toList()
                        .stream()
                        .map(CompletableFuture::join)
                        .toList();
                assertThat(await(instances.get(0)).subscriptions())
                        .extracting(Subscription::instance)
                        .containsExactlyInAnyOrderElementsOf(instances);
            }
        }
    }

    private static String start(Node node, String key, CyclicBarrier together) {
        try {
            together.await();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        return node.engine
                .getRuntimeService()
                .startProcessInstanceByKey("order-wait", Map.of("auftragId", key))
                .getId();
    }
}
