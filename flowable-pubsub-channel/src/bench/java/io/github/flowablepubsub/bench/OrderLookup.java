package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceivedMessage;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.engine.PubSubSettings;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.impl.util.CommandContextUtil;

/**
 * An application's code, which finds an order's receive task by business key and triggers it. A channel calls it as
 * its look-up, and a plain subscriber calls it directly.
 */
final class OrderLookup implements ReceiverLookup {

    private static final String PROCESS =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" targetNamespace="bench">
              <process id="order">
                <startEvent id="start"/>
                <sequenceFlow sourceRef="start" targetRef="wait"/>
                <receiveTask id="wait"/>
                <sequenceFlow sourceRef="wait" targetRef="invoice"/>
                <userTask id="invoice"/>
              </process>
            </definitions>
            """;

    private final AtomicLong misses = new AtomicLong();

    /** Adds a node with default settings, whose channel has this look-up. */
    Node addNodeTo(Scenario scenario, int connections) {
        return addNode(scenario, connections, this);
    }

    /** Adds a node with the order process and default settings, whose channel has the given look-up. */
    static Node addNode(Scenario scenario, int connections, ReceiverLookup lookup) {
        return addNode(scenario, connections, settings -> settings, lookup);
    }

    static Node addNode(
            Scenario scenario, int connections, UnaryOperator<PubSubSettings> settings, ReceiverLookup lookup) {
        String channel = Models.channel(
                Models.CHANNEL, Models.CHANNEL + "-sub", ", \"receiverDelegateExpression\": \"${lookup}\"");
        return scenario.addNode(connections, settings, Map.of("lookup", lookup), node -> {
            deployProcess(node);
            node.events()
                    .createDeployment()
                    .addEventDefinition("e.event", Models.EVENT)
                    .addChannelDefinition("c.channel", channel)
                    .deploy();
        });
    }

    static void deployProcess(Node node) {
        node.engine
                .getRepositoryService()
                .createDeployment()
                .addString("order.bpmn", PROCESS)
                .deploy();
    }

    /** Starts instances that wait at the receive task, and returns their order ids. */
    static List<String> startOrders(Node node, String prefix, int count) {
        List<String> orders =
                IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
        orders.parallelStream()
                .forEach(order -> node.engine.getRuntimeService().startProcessInstanceByKey("order", order));
        return orders;
    }

    /** Delivers a message as a plain subscriber does, and returns its order id after the commit. */
    static String receive(RuntimeService runtime, String body) {
        String order = orderOf(body);
        find(runtime, order).orElseThrow().action().run();
        return order;
    }

    @Override
    public Optional<Delivery> find(ReceivedMessage message) {
        Optional<Delivery> delivery = find(
                CommandContextUtil.getProcessEngineConfiguration().getRuntimeService(),
                orderOf(new String(message.body(), StandardCharsets.UTF_8)));
        if (delivery.isEmpty()) {
            misses.incrementAndGet();
        }
        return delivery;
    }

    private static Optional<Delivery> find(RuntimeService runtime, String order) {
        return Optional.ofNullable(runtime.createExecutionQuery()
                        .processInstanceBusinessKey(order, true)
                        .activityId("wait")
                        .singleResult())
                .map(waiting ->
                        Delivery.toInstance(waiting.getProcessInstanceId(), () -> runtime.trigger(waiting.getId())));
    }

    static String orderOf(String body) {
        return body.split("\"", -1)[3]; // the first field's value is the order id
    }

    /** Returns how many look-ups have found no receiver. */
    long misses() {
        return misses.get();
    }
}
