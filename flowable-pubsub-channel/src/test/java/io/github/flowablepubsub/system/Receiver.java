package io.github.flowablepubsub.system;

import io.github.flowablepubsub.lab.Models;
import java.util.List;
import java.util.stream.Stream;

/**
 * The test processes that receive an order's events. After each message, an instance immediately waits again, so a
 * correlation key never loses its receiver. The invariants can therefore tell from the test's steps alone whether a
 * message had a receiver.
 */
enum Receiver {
    /** A process that its event starts, so each message has a receiver. */
    INTAKE("ordered"),
    SHIPPING("packed", "shipped"),
    BILLING("paid"),
    /** A process in which one instance waits for several correlation keys at once. */
    FREIGHT("loaded"),
    /** A process with a unique start. Its instances run until the test scenario ends. */
    CONTRACT("signed"),
    /**
     * A process that a broadcast event starts. Many other processes, one of them suspended, have the same start event.
     * Every channel gives that event a time to live of zero.
     */
    BROADCAST("announced"),
    /** A process that is started by an event whose {@code .event} file is deployed only in the middle of the test. */
    RETURNS("returned"),
    /**
     * A process with a start event that is deployed only in the middle of the test. All messages that arrived earlier
     * then match the same event subscription.
     */
    REFUNDS("refunded");

    /** The name of the service task bean that each process calls to record a received message. */
    static final String STEP_BEAN = "recordDelivery";

    private final String events;

    Receiver(String... events) {
        this.events = String.join(" ", events);
    }

    List<String> events() {
        return List.of(events.split(" ", -1));
    }

    /**
     * Returns the events that the test may publish at any time. The other events need setup by {@link ModelChanges}.
     */
    static List<String> ordinaryEvents() {
        return Stream.of(INTAKE, SHIPPING, BILLING)
                .flatMap(receiver -> receiver.events().stream())
                .toList();
    }

    boolean isStartEvent() {
        return this != SHIPPING && this != BILLING && this != FREIGHT;
    }

    static Receiver of(String event) {
        return Stream.of(values())
                .filter(receiver -> receiver.events().contains(event))
                .findFirst()
                .orElseThrow();
    }

    static String eventFile(String event) {
        return """
                {"key": "%s", "payload": [
                  {"name": "order", "type": "string", "correlationParameter": true},
                  {"name": "ref", "type": "string"},
                  {"name": "label", "type": "string"},
                  {"name": "messageId", "type": "string"}]}
                """
                .formatted(event);
    }

    /**
     * Returns the BPMN XML of this receiver's process. The processes that an event starts share a file, so their
     * element ids are prefixed with the process key.
     */
    String process(String key) {
        String waits = this == FREIGHT ? forEachOrder(loop()) : loop();
        return "<process id=\"%s\">%s</process>".formatted(key, isStartEvent() ? started(key) : waits);
    }

    static String forEachOrder(String elements) {
        return """
                <startEvent id="begin"/>%s
                <subProcess id="each">
                  <multiInstanceLoopCharacteristics flowable:collection="${orders}" flowable:elementVariable="order"/>%s
                </subProcess>
                """
                .formatted(Models.flow("begin", "each"), elements);
    }

    private String started(String key) {
        return "<startEvent id=\"%s-start\">%s</startEvent>".formatted(key, subscription(events().get(0)))
                + Models.service(key + "-record", STEP_BEAN)
                + "<%s id=\"%s-end\"/>".formatted(this == CONTRACT ? "receiveTask" : "endEvent", key)
                + Models.flow(key + "-start", key + "-record")
                + Models.flow(key + "-record", key + "-end");
    }

    private String loop() {
        String step = Models.service("record", STEP_BEAN);
        StringBuilder loop = new StringBuilder("<startEvent id=\"start\"/>")
                .append("<receiveTask id=\"wait\">" + subscription(events().get(0)) + "</receiveTask>")
                .append(step)
                .append(Models.flow("start", "wait") + Models.flow("wait", "record") + Models.flow("record", "wait"));
        for (String event : events().subList(1, events().size())) {
            loop.append("<boundaryEvent id=\"%s\" attachedToRef=\"wait\">%s</boundaryEvent>"
                            .formatted(event, subscription(event)))
                    .append(Models.flow(event, "record"));
        }
        return loop.toString();
    }

    private String subscription(String event) {
        return """
                <extensionElements>
                  <flowable:eventType>%s</flowable:eventType>
                  %s
                  <flowable:eventOutParameter source="order" target="receivedOrder" transient="true"/>
                  <flowable:eventOutParameter source="label" target="label" transient="true"/>
                  <flowable:eventOutParameter source="messageId" target="messageId" transient="true"/>
                </extensionElements>
                """
                .formatted(event, correlation());
    }

    private String correlation() {
        if (this == CONTRACT) {
            return "<flowable:startEventCorrelationConfiguration>storeAsUniqueReferenceId</flowable:startEventCorrelationConfiguration>";
        }
        return isStartEvent() ? "" : "<flowable:eventCorrelationParameter name=\"order\" value=\"${order}\"/>";
    }
}
