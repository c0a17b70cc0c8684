package io.github.flowablepubsub.channel.pipeline;

import com.google.common.base.Joiner;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.github.flowablepubsub.channel.DeduplicationKey;
import io.github.flowablepubsub.channel.FieldOption;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.reading.FieldHint;
import io.github.flowablepubsub.reading.FixTarget;
import io.github.flowablepubsub.reading.PayloadReader;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Logs;
import io.github.flowablepubsub.support.NearMiss;
import io.github.flowablepubsub.support.Texts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.helpers.NOPLogger;

/**
 * Warns about mismatches between a channel file, its event definitions and the received messages. A deployed channel
 * logs each warning once per event definition or field.
 */
final class ChannelWarnings {
    private static final String NOT_DEDUPLICATED = "is not deduplicated";
    private static final int MAX_SHAPES = 1000;

    /** A cache key: an event definition or filter condition, and a hash of the message's unmapped field names. */
    private record Shape(String reader, long otherNames) {}

    final ProtobufChecks protobuf;

    private final Logger log;

    /** Receives the text of each warning about a message's fields. */
    private final Consumer<String> collector;

    private final LogLimit<String> checked = LogLimit.once();
    private final LogLimit<String> hinted = LogLimit.once();
    private final Set<String> reportedEmpty = ConcurrentHashMap.newKeySet();
    private final LogLimit<String> suspectFields = LogLimit.once();
    private final LogLimit<String> absentAttributes = LogLimit.once();

    /** The fields for which a warning has already suggested another path. */
    private final Set<String> reportedElsewhere = ConcurrentHashMap.newKeySet();

    /**
     * The absent fields for which a similar name has already been searched, by {@link Shape}. Later messages with the
     * same field names skip the search.
     */
    private final LoadingCache<Shape, Set<String>> searched = CacheBuilder.newBuilder()
            .maximumSize(MAX_SHAPES)
            .build(CacheLoader.from(() -> ConcurrentHashMap.newKeySet()));

    /** The results of {@link #searchOnce}. */
    private final Cache<Shape, Optional<String>> otherSpellings =
            CacheBuilder.newBuilder().maximumSize(MAX_SHAPES).build();

    private ChannelWarnings(Logger log, ProtobufChecks protobuf, Consumer<String> collector) {
        this.log = log;
        this.protobuf = protobuf;
        this.collector = collector;
    }

    static ChannelWarnings logged() {
        return new ChannelWarnings(
                LoggerFactory.getLogger(ChannelWarnings.class),
                new ProtobufChecks(LoggerFactory.getLogger(ProtobufChecks.class)),
                hint -> {});
    }

    static ChannelWarnings collected(Consumer<String> hints) {
        return new ChannelWarnings(NOPLogger.NOP_LOGGER, new ProtobufChecks(NOPLogger.NOP_LOGGER), hints);
    }

    void missingFields(
            RegisteredChannel channel, EventDefinitions.Known event, String messageId, Map<String, FieldHint> hints) {
        if (hints.isEmpty()) {
            return;
        }
        boolean first = hinted.allows(event.id());
        Logs.at(
                first ? Level.WARN : Level.DEBUG,
                log,
                "Message {} of channel {} lacks fields of event {}: {}. Further such messages are logged at DEBUG",
                messageId,
                channel.id(),
                event.model().getKey(),
                Joiner.on(". ").join(hints.values()));
        if (first) {
            hints.forEach((name, hint) -> {
                markReported(name, hint);
                collector.accept(hint.text());
            });
        }
    }

    /** Records a warning about a field, and returns whether it is the first warning about that field. */
    private boolean markReported(String field, FieldHint hint) {
        if (hint.elsewhere()) {
            reportedElsewhere.add(field);
        }
        return reportedEmpty.add(field);
    }

    /**
     * Warns about fields that may have been renamed: the message lacks the field, but has a similar name that the
     * channel does not read.
     *
     * @param expected selects the fields that should be present in the message
     * @param renamable selects the absent fields that may have another name
     */
    void renamedFields(
            RegisteredChannel channel,
            EventDefinitions.Known event,
            Incoming message,
            PayloadReader fields,
            Predicate<EventPayload> expected,
            Predicate<EventPayload> renamable) {
        List<EventPayload> absent = fields.missing(expected.and(field -> !reportedElsewhere.contains(field.getName())));
        if (absent.isEmpty()) {
            return;
        }
        Set<String> done = searched.getUnchecked(new Shape(event.id(), fields.otherNames()));
        List<EventPayload> suspects = new ArrayList<>();
        for (EventPayload field : absent) {
            if (done.add(field.getName()) && renamable.test(field)) {
                suspects.add(field);
            }
        }
        fields.explainRenamed(suspects).forEach((name, hint) -> {
            if (reportedElsewhere.add(name)) {
                warnOnce(channel, message, "may have a renamed field", hint);
            }
        });
    }

    /**
     * Warns about the fields that the message lacks although the channel file names them.
     *
     * @param mapped selects the fields that the mapping expects in this message
     */
    void emptyFields(
            RegisteredChannel channel,
            Incoming message,
            PayloadReader fields,
            Predicate<EventPayload> mapped,
            EventInstance event) {
        List<String> keyFields =
                channel.options().deduplication(event.getEventKey()).fields(MessageKeys.definitions(event));
        Predicate<String> isKey = name -> keyFields.contains(name) && MessageKeys.fieldValue(event, name) == null;
        fields.explainMissing(field ->
                        (mapped.test(field) || isKey.test(field.getName())) && !reportedEmpty.contains(field.getName()))
                .forEach((name, hint) -> {
                    if (markReported(name, hint)) {
                        warnOnce(
                                channel,
                                message,
                                isKey.test(name) ? NOT_DEDUPLICATED : "lacks a mapped field",
                                hint.text());
                    }
                });
    }

    /**
     * Runs a search for another spelling of a name, and returns its result. The result is cached for all messages with
     * the same field names.
     *
     * @param reader identifies the event definition or the filter condition that reads the name
     */
    @Nullable
    String searchOnce(String reader, long names, Supplier<@Nullable String> search) {
        Shape shape = new Shape(reader, names);
        Optional<String> found = otherSpellings.getIfPresent(shape);
        if (found == null) { // Search outside the cache's lock, because the search reads the whole body.
            found = Optional.ofNullable(search.get());
            otherSpellings.put(shape, found);
        }
        return found.orElse(null);
    }

    void suspectValues(RegisteredChannel channel, Incoming message, Map<String, String> hints) {
        hints.forEach((name, hint) -> {
            if (suspectFields.allows(name)) {
                warnOnce(channel, message, "has a suspect value", hint);
            }
        });
    }

    void checkDeduplicationAttribute(
            RegisteredChannel channel, DeduplicationKey by, Incoming message, FixTarget target) {
        if (by.type() == DeduplicationKey.Type.ATTRIBUTE
                && !message.attributes().containsKey(by.name())
                && absentAttributes.allows(by.name())) {
            String similar = NearMiss.closest(by.name(), message.attributes().keySet())
                    .map(name -> ", but attribute " + Texts.printable(name) + " exists")
                    .orElse("");
            warnOnce(
                    channel,
                    message,
                    NOT_DEDUPLICATED,
                    "attribute " + by.name() + " is absent" + similar + "; fix the "
                            + target.or(" or policy.deduplication.key"));
        }
    }

    private void warnOnce(RegisteredChannel channel, Incoming message, String problem, String hint) {
        collector.accept(hint);
        log.warn(
                "Message {} of channel {} {}: {}. Further such messages are not logged",
                message.messageId(),
                channel.id(),
                problem,
                hint);
    }

    /**
     * Warns about channel options that name fields which the event lacks. Unlike the static check of the deployed
     * models, this check knows which events the channel really receives, and which fields its beans add.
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
        String delivered = result.getEventKey();
        if (!channel.options().deduplication(delivered).appliesTo(fields)) {
            log.warn(
                    "Channel {}: policy.deduplication.key {} has no effect on event {}, which does not declare it. Correct the name, add it to the event definition, or set the event's own key in policy.events",
                    channel.id(),
                    channel.config().policy(delivered).deduplication().key(),
                    delivered);
        }
        List<FieldOption> options = new ArrayList<>(FieldOption.ofOrder(channel));
        if (channel.config().onlyEvent() != null) {
            options.addAll(FieldOption.ofSharedMapping(channel.config()));
        }
        options.addAll(FieldOption.ofEventMapping(channel.config(), key));
        options.stream()
                .filter(option -> !option.appliesTo(fields))
                .forEach(option -> log.warn(
                        "Channel {}: {} has no effect on event {}, which does not declare it. Correct the name, or add it to the event definition",
                        channel.id(),
                        option.description(),
                        key));
    }
}
