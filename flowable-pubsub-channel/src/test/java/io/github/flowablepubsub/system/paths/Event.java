package io.github.flowablepubsub.system.paths;

import io.github.flowablepubsub.lab.Models;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** An event for which a {@link RandomModel} can wait. Its number decides its channel, and the form of its key. */
record Event(int number) {

    /** The channel that delivers plain BPMN messages, by business key. */
    private static final String PLAIN = "plain";

    static final List<String> CHANNELS = List.of("shop", "bank", "post", PLAIN);

    static final List<Event> ALL = IntStream.range(0, 32).mapToObj(Event::new).toList();

    /** Returns the files of all events and channels. A channel has the name of its Pub/Sub subscription. */
    static Map<String, String> files() {
        Map<String, String> files = new HashMap<>();
        ALL.forEach(event -> files.put(event + ".event", event.file()));
        String names = ALL.stream()
                .filter(Event::isBpmnMessage)
                .map(event -> "\"%1$s\": \"%1$s\"".formatted(event))
                .collect(Collectors.joining(", "));
        String correlation =
                ", \"correlation\": {\"processDefinitionKey\": \"%s\", \"messageNames\": {%s}, \"businessKey\": true}"
                        .formatted(RandomModel.KEY, names);
        for (String channel : CHANNELS) {
            String more = channel.equals(PLAIN) ? correlation : "";
            files.put(channel + ".channel", Models.channel(channel, channel, "{}", "{\"jsonField\": \"type\"}", more));
        }
        return files;
    }

    String channel() {
        return CHANNELS.get(number % CHANNELS.size());
    }

    boolean isBpmnMessage() {
        return channel().equals(PLAIN);
    }

    /** Returns the correlation parameters: the order's id, another id, or a key of two parts. */
    private List<String> parameters() {
        return switch (isBpmnMessage() ? 0 : number % 3) {
            case 0 -> List.of("order");
            case 1 -> List.of("parcel");
            default -> List.of("order", "parcel");
        };
    }

    private static String value(String parameter, String order) {
        return parameter.equals("order") ? order : order + "-" + parameter;
    }

    private String file() {
        return parameters().stream()
                .map("{\"name\": \"%s\", \"type\": \"string\", \"correlationParameter\": true}"::formatted)
                .collect(Collectors.joining(", ", "{\"key\": \"" + this + "\", \"payload\": [", "]}"));
    }

    String body(String order) {
        return parameters().stream()
                .map(name -> "\"%s\": \"%s\"".formatted(name, value(name, order)))
                .collect(Collectors.joining(", ", "{\"type\": \"" + this + "\", ", "}"));
    }

    /** Returns the XML that makes a BPMN event wait for this event. */
    String definition() {
        if (isBpmnMessage()) {
            return "<messageEventDefinition messageRef='" + this + "'/>";
        }
        String correlation = parameters().stream()
                .map(name -> "<flowable:eventCorrelationParameter name='%s' value='%s'/>"
                        .formatted(name, value(name, "${order}")))
                .collect(Collectors.joining());
        return "<extensionElements><flowable:eventType>%s</flowable:eventType>%s</extensionElements>"
                .formatted(this, correlation);
    }

    @Override
    public String toString() {
        return channel() + number;
    }
}
