package io.github.flowablepubsub.system;

import io.github.flowablepubsub.lab.Models;
import java.util.List;
import java.util.stream.Stream;

/**
 * The processes that receive an order's events. An instance waits again as soon as it has recorded a message, so a key that has a receiver
 * keeps it. That lets the invariants tell from the history alone whether a message had one.
 */
enum Receiver {
    /** A start event: always there. */
    INTAKE("ordered"),
    SHIPPING("packed", "shipped"),
    BILLING("paid");

    /** The bean that each process calls with each message. */
    static final String STEP_BEAN = "recordDelivery";

    private final String events;

    Receiver(String... events) {
        this.events = String.join(" ", events);
    }

    List<String> events() {
        return List.of(events.split(" ", -1));
    }

    static List<String> allEvents() {
        return Stream.of(values())
                .flatMap(receiver -> receiver.events().stream())
                .toList();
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

    String bpmn() {
        String step = Models.service("record", STEP_BEAN);
        if (this == INTAKE) {
            String start = "<startEvent id=\"start\">" + subscription(events().get(0)) + "</startEvent>";
            return Models.definitions(
                    name(),
                    start + step + "<endEvent id=\"end\"/>" + Models.flow("start", "record")
                            + Models.flow("record", "end"));
        }
        StringBuilder loop = new StringBuilder("<startEvent id=\"start\"/>")
                .append("<receiveTask id=\"wait\">" + subscription(events().get(0)) + "</receiveTask>")
                .append(step)
                .append(Models.flow("start", "wait") + Models.flow("wait", "record") + Models.flow("record", "wait"));
        for (String event : events().subList(1, events().size())) {
            loop.append("<boundaryEvent id=\"%s\" attachedToRef=\"wait\">%s</boundaryEvent>"
                            .formatted(event, subscription(event)))
                    .append(Models.flow(event, "record"));
        }
        return Models.definitions(name(), loop.toString());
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
                .formatted(
                        event,
                        this == INTAKE
                                ? ""
                                : "<flowable:eventCorrelationParameter name=\"order\" value=\"${order}\"/>");
    }
}
