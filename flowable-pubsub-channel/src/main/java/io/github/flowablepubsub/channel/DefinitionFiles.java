package io.github.flowablepubsub.channel;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Strings;
import com.google.common.base.Utf8;
import com.google.common.collect.Streams;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.model.definitions.StoredEvents;
import io.github.flowablepubsub.reading.JsonFiles;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import io.github.flowablepubsub.support.Causes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.flowable.common.engine.api.FlowableIllegalArgumentException;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.eventregistry.api.EventDeployment;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.EventRepositoryServiceImpl;
import org.flowable.eventregistry.impl.persistence.entity.EventResourceEntity;
import org.flowable.eventregistry.impl.repository.EventDeploymentBuilderImpl;
import org.flowable.eventregistry.impl.util.CommandContextUtil;
import org.flowable.eventregistry.json.converter.ChannelJsonConverter;
import org.flowable.eventregistry.json.converter.EventJsonConverter;
import org.flowable.eventregistry.model.EventModel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts the files of a new deployment to plain UTF-8, and checks them. Flowable refuses a byte-order mark, misreads
 * other encodings, and names neither file nor line in its errors. Stored deployments are not checked.
 */
@Internal
public final class DefinitionFiles {

    private static final Logger log = LoggerFactory.getLogger(DefinitionFiles.class);

    private static final String FILE_OF_CHANNEL = "flowable-pubsub.file-of-channel.";

    private static final int MAX_CHANNEL_MB = 4;

    private static final List<String> FIELD_LISTS = List.of("payload", "correlationParameters");

    private DefinitionFiles() {}

    /**
     * Replaces the event registry's repository service and event converter with versions that clean up deployed files.
     * A service or converter that the application has customized is kept.
     */
    public static void install(EventRegistryEngineConfiguration registry) {
        if (registry.getEventJsonConverter().getClass() == EventJsonConverter.class) {
            registry.setEventJsonConverter(withoutNamelessFields(registry.getEventJsonConverter()));
        }
        if (registry.getEventRepositoryService().getClass() != EventRepositoryServiceImpl.class) {
            return;
        }
        // Convert files here, because Flowable compares them with the stored files before any deployer runs.
        registry.setEventRepositoryService(new EventRepositoryServiceImpl(registry) {
            @Override
            public EventDeployment deploy(EventDeploymentBuilderImpl builder) {
                Map<String, EventResourceEntity> files = builder.getDeployment().getResources();
                if (files != null) {
                    files.values().forEach(file -> convert(file, registry));
                }
                return super.deploy(builder);
            }
        });
    }

    /**
     * Returns a converter that drops event fields without a name. Nothing can refer to such a field, but Flowable
     * accepts it, so deployed files may have one.
     */
    private static EventJsonConverter withoutNamelessFields(EventJsonConverter stock) {
        return new EventJsonConverter() {
            @Override
            public EventModel convertToEventModel(String json) {
                EventModel event = stock.convertToEventModel(json);
                event.getPayload().removeIf(field -> field.getName() == null);
                return event;
            }

            @Override
            public String convertToJson(EventModel event) {
                return stock.convertToJson(event);
            }
        };
    }

    private static void convert(EventResourceEntity file, EventRegistryEngineConfiguration registry) {
        if (isDefinition(file) && (readsUtf8(registry) || Utf8.isWellFormed(file.getBytes()))) {
            JsonFiles.text(file.getBytes()).ifPresent(text -> file.setBytes(text.getBytes(StandardCharsets.UTF_8)));
        }
    }

    private static boolean isDefinition(EventResourceEntity file) {
        return file.getName().endsWith(".channel") || file.getName().endsWith(".event");
    }

    /** Flowable reads these files with its xmlEncoding, which an application may have changed. */
    private static boolean readsUtf8(EventRegistryEngineConfiguration registry) {
        return String.valueOf(registry.getXmlEncoding()).matches("(?i)utf-?8");
    }

    static void prepare(EventResourceEntity file, String tenantId) {
        if (!isDefinition(file)) {
            return;
        }
        EventRegistryEngineConfiguration registry = CommandContextUtil.getEventRegistryConfiguration();
        convert(file, registry);
        boolean event = file.getName().endsWith(".event");
        String name = (event ? "Event file " : "Channel file ") + file.getName();
        if (readsUtf8(registry) && !Utf8.isWellFormed(file.getBytes())) {
            throw new FlowableIllegalArgumentException(name + " " + JsonFiles.NOT_UTF8);
        }
        if (!event && file.getBytes().length > (MAX_CHANNEL_MB << 20)) {
            requireStoredOrForeign(name, file, tenantId, registry);
        }
        String text = new String(file.getBytes(), StandardCharsets.UTF_8);
        EventJsonConverter events = registry.getEventJsonConverter();
        ChannelJsonConverter channels = registry.getChannelJsonConverter();
        JsonNode json = parse(name, text, event ? events::convertToEventModel : channels::convertToChannelModel);
        if (json == null) {
            return;
        }
        Optional<String> repeated = event || isPubSub(json) ? RepeatedMembers.problem(text) : Optional.empty();
        Optional<String> ignored = repeated.or(() -> event ? fieldsOutsideArray(json) : Optional.empty());
        if (ignored.isPresent()) {
            // An application may deploy its unchanged files at each start, or go back to its previous release.
            Kind kind = event ? Kind.EVENT : Kind.CHANNEL;
            if (!StoredEvents.hasVersion(registry, kind, json.path("key").asText(), tenantId, file)) {
                throw new FlowableIllegalArgumentException(name + " " + ignored.get());
            }
            log.warn("{} {}", name, ignored.get());
        }
        if (event) {
            checkEvent(name, text, json, events);
        } else {
            checkChannel(name, text, json, channels);
        }
    }

    /** Refuses a large channel file, unless it is of another type or was deployed before. Builds no tree of it. */
    private static void requireStoredOrForeign(
            String name, EventResourceEntity file, String tenantId, EventRegistryEngineConfiguration registry) {
        Map<String, String> top = new HashMap<>(Map.of("type", "", "key", ""));
        try (JsonParser parser = ChannelConfigReader.MAPPER.createParser(file.getBytes())) {
            parser.nextToken();
            for (String member = parser.nextFieldName(); member != null; member = parser.nextFieldName()) {
                top.replace(member, Strings.nullToEmpty(parser.nextTextValue()));
                parser.skipChildren();
            }
        } catch (IOException e) {
            log.debug("{} is not plain JSON", name, e); // reported later, unless the size is
        }
        if (PubSubInboundChannelModel.TYPE.equals(top.get("type"))
                && !StoredEvents.hasVersion(registry, Kind.CHANNEL, top.getOrDefault("key", ""), tenantId, file)) {
            throw new FlowableIllegalArgumentException(name + " is larger than the limit of " + MAX_CHANNEL_MB
                    + " MB. Shorten it, or divide its events among several channels");
        }
    }

    private static boolean isPubSub(JsonNode channel) {
        return channel.path("type").asText().equals(PubSubInboundChannelModel.TYPE);
    }

    /** Finds the fields that Flowable ignores because they are in no array. An empty object or text has none. */
    private static Optional<String> fieldsOutsideArray(JsonNode event) {
        return FIELD_LISTS.stream()
                .filter(list -> {
                    JsonNode fields = event.path(list);
                    return fields.isObject()
                            ? !fields.isEmpty()
                            : !fields.asText("").isBlank();
                })
                .findFirst()
                .map(list -> "loses fields, because " + list + " is not an array. Write them in [ ], as in"
                        + " [{\"name\": \"orderId\", \"type\": \"string\"}]");
    }

    private static void checkEvent(String file, String text, JsonNode json, EventJsonConverter flowable) {
        if (!json.hasNonNull("key")) {
            throw new FlowableIllegalArgumentException(file + " has no key; it must be a JSON object with a \"key\"");
        }
        requireAccepted(file, () -> flowable.convertToEventModel(text), "");
        for (String list : FIELD_LISTS) {
            JsonNode fields = json.path(list);
            if (fields.isArray()
                    && Streams.stream(fields)
                            .anyMatch(field -> !field.path("name").isTextual())) {
                log.warn("{} has a field without a name in {}, which is ignored. Give it a \"name\"", file, list);
            }
        }
    }

    private static void checkChannel(String file, String text, JsonNode json, ChannelJsonConverter flowable) {
        Context.getCommandContext()
                .addAttribute(FILE_OF_CHANNEL + json.path("key").asText(""), file);
        if (isPubSub(json) && json.path("channelType").asText().matches("inbound|outbound")) {
            requireValid(file, text, flowable);
        } else {
            requireAccepted(
                    file,
                    () -> flowable.convertToChannelModel(text),
                    ". A Pub/Sub channel has \"type\": \"pubsub\", and \"channelType\": \"inbound\" or \"outbound\"");
        }
    }

    /**
     * Validates a Pub/Sub channel's file before Flowable's deployer parses it, because the deployer's exception would
     * hide the cause from a REST client.
     */
    private static void requireValid(String file, String text, ChannelJsonConverter flowable) {
        try {
            flowable.convertToChannelModel(text);
        } catch (RuntimeException e) {
            boolean byValidator = e.getCause() instanceof FlowableIllegalArgumentException;
            throw byValidator ? new FlowableIllegalArgumentException(e.getMessage(), e) : refused(file, e, "");
        }
    }

    /**
     * Returns a line for an error message that names the file from which a channel is being deployed; empty if the file
     * is unknown.
     */
    static String origin(@Nullable String channelKey) {
        CommandContext command = Context.getCommandContext();
        Object file = command == null ? null : command.getAttribute(FILE_OF_CHANNEL + Strings.nullToEmpty(channelKey));
        return file == null ? "" : "\n" + file;
    }

    private static void requireAccepted(String file, Runnable flowable, String fix) {
        try {
            flowable.run();
        } catch (RuntimeException e) {
            throw refused(file, e, fix);
        }
    }

    private static FlowableIllegalArgumentException refused(String file, RuntimeException cause, String fix) {
        return new FlowableIllegalArgumentException(
                file + " is refused by Flowable: " + Causes.root(cause).getMessage() + fix, cause);
    }

    /**
     * Parses a file as JSON. Returns null if the plugin's mapper rejects the file but Flowable's more lenient mapper
     * accepts it.
     */
    private static @Nullable JsonNode parse(String file, String text, Function<String, ?> flowable) {
        if (text.isBlank()) {
            throw new FlowableIllegalArgumentException(file + " is empty");
        }
        try {
            return ChannelConfigReader.MAPPER
                    .reader()
                    .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .readTree(text);
        } catch (JsonProcessingException e) {
            if (accepts(flowable, text)) {
                return null;
            }
            JsonLocation at = e.getLocation();
            String where = at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
            String problem = text.contains("\0") ? "save it as UTF-8" : e.getOriginalMessage();
            throw new FlowableIllegalArgumentException(file + " is not valid JSON" + where + ": " + problem, e);
        }
    }

    private static boolean accepts(Function<String, ?> flowable, String text) {
        try {
            return flowable.apply(text) != null;
        } catch (RuntimeException refused) {
            return false;
        }
    }
}
