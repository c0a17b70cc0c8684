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
 * @param path the option's place in the channel file
 * @param field null if any correlation parameter will do
 * @param correlationParameter whether the field must be a correlation parameter
 */
@Internal
public record FieldOption(String path, @Nullable String field, boolean correlationParameter) {

    /** Returns the options that take the deduplication key and the order key from a field. */
    public static List<FieldOption> ofKeys(ChannelOptions channel) {
        List<FieldOption> options = new ArrayList<>();
        KeySource deduplication = channel.deduplication();
        if (deduplication.type() == KeySource.Type.PAYLOAD) {
            options.add(new FieldOption("policy.deduplication.key", deduplication.name(), false));
        } else if (deduplication.type() == KeySource.Type.CORRELATION_KEY) {
            options.add(new FieldOption("policy.deduplication.key", null, true));
        }
        if (channel.order().type() == KeySource.Type.PARAMETER) {
            options.add(new FieldOption("policy.order", channel.order().name(), true));
        }
        return options;
    }

    /**
     * Returns the options of one mapping section, without those under its {@code events}.
     *
     * @param path the section's place in the channel file
     */
    public static List<FieldOption> ofMapping(String path, @Nullable MappingSettings section) {
        List<FieldOption> options = new ArrayList<>();
        if (section != null) {
            new TreeSet<>(section.fields().keySet())
                    .forEach(field -> options.add(new FieldOption(path + ".fields." + field, field, false)));
        }
        return options;
    }

    /** Returns whether the option has an effect on an event with these fields. */
    public boolean appliesTo(Collection<EventPayload> fields) {
        return fields.stream()
                .anyMatch(one -> (field == null || field.equals(one.getName()))
                        && (!correlationParameter || one.isCorrelationParameter()));
    }
}
