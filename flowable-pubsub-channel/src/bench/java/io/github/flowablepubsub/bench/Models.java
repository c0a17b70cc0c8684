package io.github.flowablepubsub.bench;

/** Channels, event and process of the benchmarks: an order waits for its completion. */
final class Models {

    static final String EVENT_KEY = "auftragAbgeschlossen";
    static final String CHANNEL = "rueckmeldungen";

    static final String EVENT =
            """
            {"key": "auftragAbgeschlossen", "payload": [
               {"name": "auftragId", "type": "string", "correlationParameter": true},
               {"name": "erledigtePositionen", "type": "integer"}]}
            """;

    /** A process that waits for the completion message and then at a user task, so that its instance does not end. */
    static final String PROCESS =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                xmlns:flowable="http://flowable.org/bpmn" targetNamespace="bench">
              <process id="auftrag">
                <startEvent id="start"/>
                <sequenceFlow sourceRef="start" targetRef="warten"/>
                <intermediateCatchEvent id="warten">
                  <extensionElements>
                    <flowable:eventType>auftragAbgeschlossen</flowable:eventType>
                    <flowable:eventCorrelationParameter name="auftragId" value="${auftragId}"/>
                    <flowable:eventOutParameter source="erledigtePositionen" target="erledigtePositionen"/>
                  </extensionElements>
                </intermediateCatchEvent>
                <sequenceFlow sourceRef="warten" targetRef="rechnung"/>
                <userTask id="rechnung"/>
                <sequenceFlow sourceRef="rechnung" targetRef="end"/>
                <endEvent id="end"/>
              </process>
            </definitions>
            """;

    private Models() {}

    /**
     * Returns the flow control limit of both compared consumers. The client's default of 1000 allows at most 10,000
     * messages a second.
     */
    static long outstanding() {
        return Settings.number("outstanding", 1000);
    }

    /** Returns the channel file of an inbound Pub/Sub channel. */
    static String channel(String key, String subscription) {
        return channel(key, subscription, "");
    }

    /** Returns such a file with further properties, each of which begins with a comma. */
    static String channel(String key, String subscription, String more) {
        return """
                {"key": "%s", "channelType": "inbound", "type": "pubsub", "subscription": "%s",
                 "consumer": {"maxOutstandingMessages": %d},
                 "channelEventKeyDetection": {"fixedValue": "auftragAbgeschlossen"}%s}
                """
                .formatted(key, subscription, outstanding(), more);
    }

    /**
     * Returns the file of an inbound channel that does not use the plugin.
     *
     * @param adapter the name of the bean that passes events to the channel
     * @param more further properties, each of which begins with a comma
     */
    static String stockChannel(String adapter, String more) {
        return """
                {"key": "stock", "channelType": "inbound", "type": "expression",
                 "adapterDelegateExpression": "${%s}", "deserializerType": "json",
                 "channelEventKeyDetection": {"fixedValue": "auftragAbgeschlossen"}%s}
                """
                .formatted(adapter, more);
    }

    static String completion(String order) {
        return "{\"auftragId\": \"%s\", \"erledigtePositionen\": 3}".formatted(order);
    }
}
