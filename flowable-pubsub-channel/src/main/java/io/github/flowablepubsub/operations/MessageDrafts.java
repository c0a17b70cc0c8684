package io.github.flowablepubsub.operations;

import com.google.common.base.CharMatcher;
import com.google.common.base.Strings;
import com.google.common.collect.Iterables;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelOptions.BodyFormat;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.DeduplicationKey;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.pipeline.EventDefinitions;
import io.github.flowablepubsub.channel.pipeline.MessageKeys;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.operations.InstanceQueries.Awaited;
import io.github.flowablepubsub.reading.JsonMessageWriter;
import io.github.flowablepubsub.reading.Location;
import io.github.flowablepubsub.reading.Mapping;
import io.github.flowablepubsub.reading.Source;
import io.github.flowablepubsub.reading.UnreadableException;
import io.github.flowablepubsub.support.DurationText;
import io.github.flowablepubsub.support.Texts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.flowable.eventregistry.model.EventModel;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/** Drafts the message that an instance waits for, from the event definition and the channel definition. */
record MessageDrafts(EventDefinitions definitions) {

    /** What a pasted value brings along unseen. */
    private static final CharMatcher PADDING = CharMatcher.whitespace().or(CharMatcher.anyOf("\u200b\ufeff"));

    /** Gives a draft its id. */
    interface DraftIds {
        /**
         * Returns the id of a draft.
         *
         * @param key the awaited correlation key; null if some of its values are unknown
         */
        String of(Set<String> eventKeys, @Nullable String key);
    }

    /**
     * Drafts the awaited message.
     *
     * @param chosen the channel to draft the message for; null to use the likeliest channel
     * @param values field values by field name; they override the values from the awaited correlation key
     */
    MessageDraft draft(DraftIds draftIds, Awaited awaited, @Nullable ChannelId chosen, Map<String, String> values) {
        Comparator<RegisteredChannel> likeliestFirst = likeliestFirst(awaited);
        List<RegisteredChannel> channels = withoutDeadLetterChannels(awaited.channels()).stream()
                .sorted(likeliestFirst)
                .toList();
        List<ChannelId> allowed = channels.stream().map(RegisteredChannel::id).toList();
        if (chosen != null && !allowed.contains(chosen)) {
            throw new IllegalArgumentException(
                    "Channel " + chosen + " does not bring this message, allowed: " + allowed);
        }
        List<RegisteredChannel> known = channels.stream()
                .filter(each -> names(each.config(), awaited.eventOn(each)) || awaited.hasComeOn(each))
                .toList();
        List<RegisteredChannel> offered = known.isEmpty() ? channels : known;
        List<ChannelId> ids = offered.stream().map(RegisteredChannel::id).toList();
        RegisteredChannel channel = chosen == null ? offered.get(0) : channels.get(allowed.indexOf(chosen));
        boolean guessed = chosen == null && offered.size() > 1 && likeliestFirst.compare(channel, offered.get(1)) == 0;
        ChannelConfig config = channel.config();
        String event = awaited.eventOn(channel);
        EventModel model = null;
        String whyNoModel = "No event definition has the key " + Texts.printable(event);
        try {
            model = definitions.modelOf(channel, event, awaited.tenant());
        } catch (UnreadableException e) {
            whyNoModel = String.valueOf(e.getMessage());
        }
        String id = draftIds.of(config.equivalentEvents(event), model == null ? null : wholeKey(awaited, model));
        String problem = model == null ? whyNoModel : whyNoBody(channel);
        String late = ifRealMessageComes(channel, event);
        if (model == null || problem != null) {
            return new MessageDraft(id, channel.id(), ids, event, List.of(), "", Map.of(), problem, late, guessed);
        }

        JsonMessageWriter message = new JsonMessageWriter();
        meetFilter(message, config);
        Mapping mapping = config.mapping(event);
        List<MessageDraft.Field> fields = new ArrayList<>();
        for (EventPayload field : enterable(config, model, values)) {
            String awaitedValue = keyValue(config, awaited, field);
            String typed = values.getOrDefault(field.getName(), awaitedValue);
            // The instance's own key may have padding, which its message then needs too.
            String value =
                    Strings.emptyToNull(typed == null || typed.equals(awaitedValue) ? typed : PADDING.trimFrom(typed));
            String type = Objects.requireNonNullElse(field.getType(), "string");
            boolean required = mapping.required().contains(field.getName()) || awaitedValue != null;
            fields.add(new MessageDraft.Field(field.getName(), type, field.isCorrelationParameter(), value, required));
            if (value != null) {
                message.field(mapping, field, value);
            }
        }
        writeEventAndTenant(message, config, event, awaited.tenant());
        return new MessageDraft(
                id, channel.id(), ids, event, fields, message.body(), message.attributes(), null, late, guessed);
    }

    private static @Nullable String wholeKey(Awaited awaited, EventModel model) {
        return awaited.values().size() == model.getCorrelationParameters().size()
                ? awaited.waiting().correlationKey()
                : null;
    }

    /**
     * Prefers a channel whose file names the event, and then the channel that the wait is reported under. This order is
     * separate from the one that chooses a wait's {@code expectWithin}, where an event's mapping plays no part.
     */
    private static Comparator<RegisteredChannel> likeliestFirst(Awaited awaited) {
        return Comparator.comparing((RegisteredChannel channel) -> names(channel.config(), awaited.eventOn(channel)))
                .thenComparing(
                        channel -> channel.id().key().equals(awaited.waiting().channel()))
                .reversed();
    }

    private static boolean names(ChannelConfig config, String event) {
        return config.namesEvent(event) || config.hasOptionsFor(event);
    }

    /** Leaves out the channels that park each message on arrival, unless there are no others. */
    private static List<RegisteredChannel> withoutDeadLetterChannels(List<RegisteredChannel> channels) {
        List<RegisteredChannel> delivering = channels.stream()
                .filter(channel -> !channel.config().policy().parking().onArrival())
                .toList();
        return delivering.isEmpty() ? channels : delivering;
    }

    /** Returns why a message body for this channel can't be generated from field values; null if it can. */
    private static @Nullable String whyNoBody(RegisteredChannel channel) {
        ChannelConfig config = channel.config();
        var key = config.channelEventKeyDetection();
        var tenant = config.channelEventTenantIdDetection();
        boolean hasBean = config.readsBodyWithBean()
                || (key != null && config.eventKeyAttribute() == null && key.delegateExpression() != null)
                || (tenant != null && config.tenantIdAttribute() == null && tenant.delegateExpression() != null);
        if (hasBean) {
            return "Channel " + channel.id() + " reads its messages with a bean of the application";
        }
        BodyFormat format = channel.options().format();
        return format == BodyFormat.JSON
                ? null
                : "The messages of channel " + channel.id() + " have the format "
                        + format.name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the fields that an operator can fill in: all except full-payload and metadata fields. Throws if
     * {@code values} names any other field.
     */
    private static List<EventPayload> enterable(ChannelConfig config, EventModel model, Map<String, String> values) {
        List<EventPayload> fields = model.getPayload().stream()
                .filter(field -> !field.isFullPayload() && !config.isMetadata(field.getName()))
                .toList();
        List<String> names = fields.stream().map(EventPayload::getName).toList();
        for (String name : values.keySet()) {
            if (!names.contains(name)) {
                throw new IllegalArgumentException(
                        "Event " + model.getKey() + " has no field " + Texts.printable(name) + ", allowed: " + names);
            }
        }
        return fields;
    }

    private static @Nullable String keyValue(ChannelConfig config, Awaited awaited, EventPayload field) {
        if (!field.isCorrelationParameter()) {
            return null;
        }
        return config.correlation() == null
                ? awaited.values().get(field.getName())
                : Iterables.getFirst(awaited.values().values(), null);
    }

    /** Writes the values that {@code eventFilter} requires, outer paths first. Field values overwrite them later. */
    private static void meetFilter(JsonMessageWriter message, ChannelConfig config) {
        config.eventFilter().stream()
                .sorted(Comparator.comparing(condition -> condition.path().get(0)))
                .forEach(condition -> message.text(
                        Source.of(condition.path().get(0)),
                        condition.in() == null ? "" : condition.in().get(0)));
    }

    private static void writeEventAndTenant(
            JsonMessageWriter message, ChannelConfig config, String event, String tenant) {
        var key = config.channelEventKeyDetection();
        Location inBody = key == null || key.fixedValue() != null ? null : key.location(false);
        if (inBody != null) {
            message.text(inBody, event);
        }
        // The event key attribute takes precedence over the event key in the body. So if meetFilter has added that
        // attribute, it must hold the event key too.
        String attribute = config.eventKeyAttribute();
        if (attribute != null && (inBody == null || message.attributes().containsKey(attribute))) {
            message.attribute(attribute, event);
        }
        if (config.tenantIdAttribute() != null) {
            message.attribute(config.tenantIdAttribute(), tenant);
        }
        var detection = config.channelEventTenantIdDetection();
        if (detection != null && detection.jsonPointerExpression() != null) {
            message.text(Location.at(detection.jsonPointerExpression()), tenant);
        }
    }

    private static String ifRealMessageComes(RegisteredChannel channel, String event) {
        ChannelPolicy.DeduplicationPolicy policy = channel.config().policy().deduplication();
        DeduplicationKey key = channel.options().deduplication(event);
        String suspected =
                "the first message with this event and key is parked as a conflict if a receiver waits for it. "
                        + withoutReceiver(channel, event);
        String always = "If the real message comes within " + DurationText.of(policy.window())
                + ", on any channel, it is not delivered";
        if (!key.isNamed()) {
            return always + ": " + suspected;
        }
        String condition =
                switch (key.type()) {
                    case ATTRIBUTE -> " and you have entered its attribute " + key.name();
                    case PAYLOAD -> " and you have entered its value of " + key.name();
                    case CONTENT -> " and you have entered its body in every byte";
                    default -> "";
                };
        if ((key.type() != DeduplicationKey.Type.ATTRIBUTE || key.ofEvent())
                && channel.config().equivalentEvents(event).size() > 1) {
            // A deduplication key that is not the channel's attribute is unique per event, not per BPMN message.
            condition = " as event " + event + condition;
        }
        boolean isEventId =
                key.type() == DeduplicationKey.Type.ATTRIBUTE && key.name().equals(MessageKeys.EVENT_ID);
        String conflict = channel.config().policy().ack() == ChannelPolicy.Ack.AFTER_CORRELATION
                ? "nacked as a conflict"
                : "parked as a conflict";
        String recognized = isEventId || policy.onConflict() == ChannelPolicy.OnConflict.IGNORE
                ? "dropped as a duplicate"
                : conflict + ", or dropped if its content is identical";
        if (channel.config().isBroadcast(event)) {
            recognized = conflict + ", because other listeners may still need it";
        }
        // A deduplication key counts only within its channel.
        return always + ". If it comes on channel " + channel.id() + condition + ", it is " + recognized
                + ". Failing that, " + suspected;
    }

    private static String withoutReceiver(RegisteredChannel channel, String event) {
        if (channel.config().policy().ack() == ChannelPolicy.Ack.AFTER_CORRELATION) {
            return "Otherwise it is nacked, and Pub/Sub redelivers it.";
        }
        ChannelPolicy policy = channel.config().policy(event);
        Duration timeToLive = policy.buffer().timeToLive();
        String end = policy.parking().onNoMatch() == ChannelPolicy.OnNoMatch.DISCARD ? "discarded" : "parked";
        if (policy.buffer().timeToLiveAttribute() != null) {
            return "Otherwise it waits for one until its time to live ends, and is then " + end + ".";
        }
        return timeToLive.isZero()
                ? "Otherwise it is " + end + "."
                : "Otherwise it waits for one for " + DurationText.of(timeToLive) + ", and is then " + end + ".";
    }
}
