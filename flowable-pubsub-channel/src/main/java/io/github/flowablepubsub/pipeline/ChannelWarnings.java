package io.github.flowablepubsub.pipeline;

import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.KeySource;
import io.github.flowablepubsub.channel.MappingSettings;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.support.LogLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.model.EventPayload;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Warns where a channel file and its events do not fit together: once per event definition and deployed channel. */
final class ChannelWarnings {
    private static final Logger log = LoggerFactory.getLogger(ChannelWarnings.class);

    private final LogLimit<String> checked = LogLimit.once();
    private final LogLimit<String> hinted = LogLimit.once();

    void missingFields(RegisteredChannel channel, EventDefinitions.Known event, String messageId, String hint) {
        log.atLevel(hinted.allows(event.id()) ? Level.WARN : Level.DEBUG)
                .log(
                        "Message {} of channel {} lacks fields of event {}: {}. Further such messages are logged at DEBUG",
                        messageId,
                        channel.id(),
                        event.model().getKey(),
                        hint);
    }

    /**
     * Warns about options that name fields which the event lacks. Events are deployed apart from channels, so this
     * can't be checked at deployment.
     *
     * @param result the event after the application's beans, which may add fields
     */
    void checkOptions(RegisteredChannel channel, EventDefinitions.Known event, EventInstance result) {
        if (!checked.allows(event.id())) {
            return;
        }
        List<EventPayload> fields = new ArrayList<>(event.model().getPayload());
        result.getPayloadInstances().forEach(field -> fields.add(field.getEventPayloadDefinition()));
        String key = event.model().getKey();
        for (String option : unmatchedOptions(channel, key, fields)) {
            log.warn(
                    "Channel {}: {} has no effect on event {}, which does not declare it. Correct the name, or add it to the event definition",
                    channel.id(),
                    option,
                    key);
        }
    }

    private static List<String> unmatchedOptions(
            RegisteredChannel channel, String eventKey, List<EventPayload> fields) {
        ChannelConfig config = channel.config();
        List<String> names = fields.stream().map(EventPayload::getName).toList();
        List<String> parameters = fields.stream()
                .filter(EventPayload::isCorrelationParameter)
                .map(EventPayload::getName)
                .toList();
        List<String> options = new ArrayList<>();
        KeySource deduplication = channel.options().deduplication();
        if (namesNoneOf(deduplication, KeySource.Type.PAYLOAD, names)
                || (deduplication.type() == KeySource.Type.CORRELATION_KEY && parameters.isEmpty())) {
            options.add("policy.deduplication.key "
                    + config.policy().deduplication().key());
        }
        if (namesNoneOf(channel.options().order(), KeySource.Type.PARAMETER, parameters)) {
            options.add("policy.order " + config.policy().order());
        }
        mappedFor(config, eventKey).stream()
                .filter(name -> !names.contains(name))
                .forEach(name -> options.add("the mapping of field " + name));
        return options;
    }

    private static boolean namesNoneOf(KeySource option, KeySource.Type type, List<String> names) {
        return option.type() == type && !names.contains(option.name());
    }

    /**
     * Returns the mapped fields that the event must declare. In a channel with several events the shared fields are
     * left out, because each event may use only some.
     */
    private static Set<String> mappedFor(ChannelConfig config, String eventKey) {
        MappingSettings mapping = config.mapping();
        ChannelConfig.KeyDetection detection = config.channelEventKeyDetection();
        if (mapping == null) {
            return Set.of();
        } else if (config.eventKeyAttribute() == null && detection != null && detection.fixedValue() != null) {
            return mapping.of(eventKey).fields().keySet();
        }
        MappingSettings event = mapping.events().get(eventKey);
        return event == null ? Set.of() : event.fields().keySet();
    }
}
