package io.github.flowablepubsub.lab;

import io.github.flowablepubsub.channel.BodyLimits;
import io.github.flowablepubsub.channel.ByteSize;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Channel, event and process files for a small order process. */
public final class Models {

    /** The limits of a channel file that sets none. */
    public static final BodyLimits DEFAULT_LIMITS =
            new BodyLimits(500, 5_000_000, 2_500_000, new ByteSize(16 * 1024 * 1024));

    private Models() {}

    /** The name of the plain BPMN message that {@link #withMessage} declares. */
    public static final String MESSAGE = "OrderCompleted";

    public static final String EVENT =
            """
            {"key": "orderCompleted", "name": "Order completed",
             "payload": [
               {"name": "auftragId", "type": "string", "correlationParameter": true},
               {"name": "completedItems", "type": "integer"}]}
            """;

    private static final AtomicLong EVENTS = new AtomicLong();

    /** Returns attributes that no other message has. Without them, an equal body counts as a resend. */
    public static Map<String, String> newEvent() {
        return Map.of("serial", Long.toString(EVENTS.incrementAndGet()));
    }

    public static String channel(String subscription) {
        return channel(subscription, "{}");
    }

    public static String channel(String subscription, String policy) {
        return """
                {"key": "orderReplies", "channelType": "inbound", "type": "pubsub",
                 "subscription": "%s", "policy": %s,
                 "channelEventKeyDetection": {"fixedValue": "orderCompleted"}}
                """
                .formatted(subscription, policy);
    }

    /** A process that waits for the event {@code orderCompleted}, and then at a user task. */
    public static final String PROCESS = process("order-fulfilment", catchEvent("wait"), "");

    public static String process(String key, String steps, String more) {
        return """
                <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                    xmlns:flowable="http://flowable.org/bpmn" targetNamespace="test">
                  <process id="%s">
                    <startEvent id="start"/>
                    <sequenceFlow sourceRef="start" targetRef="wait"/>
                    %s
                    <sequenceFlow sourceRef="wait" targetRef="invoice"/>
                    <userTask id="invoice" name="Invoice"/>
                    <sequenceFlow sourceRef="invoice" targetRef="end"/>
                    <endEvent id="end"/>
                    %s
                  </process>
                </definitions>
                """
                .formatted(key, steps, more);
    }

    public static String catchEvent(String id) {
        return """
                <intermediateCatchEvent id="%s">
                  <extensionElements>
                    <flowable:eventType>orderCompleted</flowable:eventType>
                    <flowable:eventCorrelationParameter name="auftragId" value="${auftragId}"/>
                    <flowable:eventOutParameter source="completedItems" target="completedItems"/>
                  </extensionElements>
                </intermediateCatchEvent>
                """
                .formatted(id);
    }

    public static String completion(String auftragId, int positions) {
        // Not %d, which writes the digits of the default locale.
        return "{\"auftragId\": \"%s\", \"completedItems\": %s}".formatted(auftragId, positions);
    }

    /**
     * Returns a channel file. {@code more} holds further properties, each preceded by a comma. They may replace the policy
     * and the key detection.
     */
    public static String channel(String key, String subscription, String policy, String keyDetection, String more) {
        return """
                {"key": "%s", "channelType": "inbound", "type": "pubsub", "subscription": "%s"%s
                 %s %s}
                """
                .formatted(
                        key,
                        subscription,
                        member("policy", policy, more),
                        member("channelEventKeyDetection", keyDetection, more),
                        more);
    }

    private static String member(String name, String value, String replacements) {
        return replacements.contains('"' + name + '"') ? "" : ", \"" + name + "\": " + value;
    }

    /**
     * Returns the XML of a process that runs the given elements in sequence. Each element's first XML attribute must be
     * {@code id}.
     */
    public static String chain(String key, String... elements) {
        return definitions(key, chainOf(elements));
    }

    /**
     * Returns the XML inside the process of {@link #chain}: a start event, the given elements, an end event, and the
     * sequence flows between them.
     */
    public static String chainOf(String... elements) {
        StringBuilder steps = new StringBuilder("<startEvent id=\"start\"/>");
        String previous = "start";
        for (String element : elements) {
            String rest = element.substring(element.indexOf("id=\"") + 4);
            String id = rest.substring(0, rest.indexOf('"'));
            steps.append(element).append(flow(previous, id));
            previous = id;
        }
        return steps + "<endEvent id=\"end\"/>" + flow(previous, "end");
    }

    public static String flow(String from, String to) {
        return "<sequenceFlow sourceRef=\"%s\" targetRef=\"%s\"/>".formatted(from, to);
    }

    public static String definitions(String key, String content) {
        return """
                <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                    xmlns:flowable="http://flowable.org/bpmn" targetNamespace="test">
                  <process id="%s">%s</process>
                </definitions>
                """
                .formatted(key, content);
    }

    /**
     * Returns a BPMN file with the given XML elements, which may use {@code messageRef="m"} to refer to
     * {@link #MESSAGE}.
     */
    public static String withMessage(String key, String content) {
        return """
                <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                    xmlns:flowable="http://flowable.org/bpmn" targetNamespace="test">
                  <message id="m" name="%s"/>
                  <process id="%s">%s</process>
                </definitions>
                """
                .formatted(MESSAGE, key, content);
    }

    /** Returns the XML of a catch event that waits for {@link #MESSAGE}. */
    public static String catchMessage(String id) {
        return "<intermediateCatchEvent id=\"%s\"><messageEventDefinition messageRef=\"m\"/></intermediateCatchEvent>"
                .formatted(id);
    }

    public static String userTask(String id) {
        return "<userTask id=\"%s\"/>".formatted(id);
    }

    /**
     * Returns the XML of a service task that calls a bean. Register the bean with
     * {@link Lab#start(TestDatabase, java.util.Map)}.
     */
    public static String service(String id, String bean) {
        return "<serviceTask id=\"%s\" flowable:delegateExpression=\"${%s}\"/>".formatted(id, bean);
    }

    /** Returns the XML of a catch event that waits for the given event, correlated by {@code auftragId}. */
    public static String catchEvent(String id, String eventKey) {
        return "<intermediateCatchEvent id=\"%s\">%s</intermediateCatchEvent>".formatted(id, eventOf(eventKey));
    }

    /**
     * Returns the extension elements that make a BPMN element wait for the given event, correlated by
     * {@code auftragId}.
     */
    public static String eventOf(String eventKey) {
        return """
                <extensionElements>
                  <flowable:eventType>%s</flowable:eventType>
                  <flowable:eventCorrelationParameter name="auftragId" value="${auftragId}"/>
                </extensionElements>
                """
                .formatted(eventKey);
    }

    /**
     * Returns the JSON of an outbound channel that publishes to the topic {@code key}, with the order id as ordering
     * key.
     */
    public static String outbound(String key, String publisher) {
        return """
                {"key": "%s", "channelType": "outbound", "type": "pubsub", "topic": "%s",
                 "orderingKey": {"eventField": "auftragId"}, "publisher": %s}
                """
                .formatted(key, key, publisher);
    }

    /** Returns the XML of a task that sends an {@link #event}, with the task's id in the field {@code text}. */
    public static String sendTask(String id, String eventKey, String channelKey, String moreExtensions) {
        return """
                <serviceTask id="%s" flowable:type="send-event"><extensionElements>
                  <flowable:eventType>%s</flowable:eventType>
                  <flowable:channelKey>%s</flowable:channelKey>
                  <flowable:eventInParameter source="${auftragId}" target="auftragId"/>
                  <flowable:eventInParameter source="%s" target="text"/>
                  %s
                </extensionElements></serviceTask>
                """
                .formatted(id, eventKey, channelKey, id, moreExtensions);
    }

    /** Returns the JSON of an event definition with {@code auftragId} as correlation parameter. */
    public static String event(String key) {
        return """
                {"key": "%s", "payload": [
                   {"name": "auftragId", "type": "string", "correlationParameter": true},
                   {"name": "text", "type": "string"}]}
                """
                .formatted(key);
    }
}
