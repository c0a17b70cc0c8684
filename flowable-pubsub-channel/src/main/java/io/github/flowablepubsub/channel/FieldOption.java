package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.Internal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/**
 * An option of an inbound channel that has no effect unless the event declares a certain field.
 *
 * @param path the option's path in the channel file, such as {@code policy.order}
 * @param description the option and its value, for the log
 * @param field the name of the required field
 */
@Internal
public record FieldOption(String path, String description, Kind kind, String field) {

    /** The kind of event field that a channel option requires. */
    public enum Kind {
        ANY("field"),
        CORRELATION_PARAMETER("correlation parameter"),
        JSON("json field");

        private final String noun;

        Kind(String noun) {
            this.noun = noun;
        }

        boolean includes(EventPayload field) {
            return switch (this) {
                case ANY -> true;
                case CORRELATION_PARAMETER -> field.isCorrelationParameter();
                case JSON -> "json".equals(field.getType());
            };
        }
    }

    /** Returns the option {@code policy.order}, if it takes the order key from an event field. */
    public static List<FieldOption> ofOrder(RegisteredChannel channel) {
        KeySource order = channel.options().order();
        String description = "policy.order " + channel.config().policy().order();
        return order.type() == KeySource.Type.PARAMETER
                ? List.of(new FieldOption("policy.order", description, Kind.CORRELATION_PARAMETER, order.name()))
                : List.of();
    }

    /**
     * Returns the {@code mapping} options that apply to all events. If the channel has several events, an option may be
     * meant for only some of the events.
     */
    public static List<FieldOption> ofSharedMapping(ChannelConfig channel) {
        return ofMapping("mapping", channel.mapping());
    }

    /** Returns the options under {@code mapping.events} for one event. */
    public static List<FieldOption> ofEventMapping(ChannelConfig channel, String eventKey) {
        MappingSettings mapping = channel.mapping();
        return ofMapping(
                "mapping.events." + eventKey,
                mapping == null ? null : mapping.events().get(eventKey));
    }

    private static List<FieldOption> ofMapping(String path, @Nullable MappingSettings section) {
        List<FieldOption> options = new ArrayList<>();
        if (section != null) {
            for (String field : new TreeSet<>(section.fields().keySet())) {
                options.add(
                        new FieldOption(path + ".fields." + field, "the mapping of field " + field, Kind.ANY, field));
            }
            for (String field : section.lists()) {
                options.add(new FieldOption(
                        path + ".lists", "the json field " + field + " in mapping.lists", Kind.JSON, field));
            }
            for (String field : section.required()) {
                options.add(new FieldOption(
                        path + ".required", "the field " + field + " in mapping.required", Kind.ANY, field));
            }
        }
        return options;
    }

    /** Returns whether the option has an effect on an event with these fields. */
    public boolean appliesTo(Collection<EventPayload> fields) {
        return fields.stream().anyMatch(one -> field.equals(one.getName()) && kind.includes(one));
    }

    /** Describes what the event must declare, such as "correlation parameter orderId". */
    public String needs() {
        return kind.noun + " " + field;
    }
}
