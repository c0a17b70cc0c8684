package io.github.flowablepubsub.reading;

import com.google.common.collect.Maps;
import io.github.flowablepubsub.Internal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/**
 * Decodes each message with the schema revision that Pub/Sub names in the message's attributes. Binary data has no
 * field names, so a wrong revision can decode without error and swap values.
 *
 * @param schema the channel's main schema, used for messages that name no revision
 * @param revisions the schemas by revision ID; {@code *} stands for all unlisted revisions
 * @param defaultEncoding the encoding of messages whose attributes name no encoding
 * @param events by event key: the decoder of an event that has its own Protobuf message type
 */
@Internal
public record SchemaDecoder(
        TopicSchema schema,
        Map<String, TopicSchema> revisions,
        String defaultEncoding,
        Map<String, SchemaDecoder> events)
        implements Decoder {
    private static final String ENCODING = "googclient_schemaencoding";
    private static final String REVISION = "googclient_schemarevisionid";
    private static final String NAME = "googclient_schemaname";

    /** The key in {@code schema.revisions} that stands for all revisions which are not listed. */
    public static final String ANY_REVISION = "*";

    /**
     * Matches the revision names that can be fetched. Excludes {@code _deleted-schema_} and {@code
     * _deleted-schema-revision_}, which Pub/Sub sends after a deletion.
     */
    private static final Pattern FETCHABLE =
            Pattern.compile("projects/[\\w.:-]{1,100}/schemas/[\\w.~+%-]{1,255}@\\p{Alnum}{1,40}");

    /** Returns a decoder of the same revisions for another Protobuf message type. */
    public SchemaDecoder withMessageType(String name) {
        return new SchemaDecoder(
                schema.withMessageType(name),
                Map.copyOf(Maps.transformValues(revisions, revision -> revision.withMessageType(name))),
                defaultEncoding,
                Map.of());
    }

    public SchemaDecoder ofEvent(String eventKey) {
        return events.getOrDefault(eventKey, this);
    }

    /**
     * Checks that an event without its own Protobuf type has the main one. A body does not name its type, and is rarely
     * unreadable as another type. One event may use the main type without a setting, unless the file has other types
     * and the channel uses none of them. Further events may do so if they are named like the type, or if it is the
     * file's only type and Pub/Sub has validated the message, because a topic's schema has one type.
     *
     * @param otherUnlisted whether the channel has read another event that has no type of its own
     * @throws UnreadableException if the message may be of another type than the main one
     */
    public void requireMessageType(String eventKey, Map<String, String> attributes, boolean otherUnlisted) {
        if (!(schema instanceof ProtobufSchema main) || eventKey.equals(main.typeName())) {
            return;
        }
        boolean shared = otherUnlisted
                || events.values().stream()
                        .anyMatch(listed -> listed.schema instanceof ProtobufSchema own
                                && own.typeName().equals(main.typeName()));
        if (main.hasOtherMessageTypes() ? shared || events.isEmpty() : shared && !attributes.containsKey(ENCODING)) {
            throw new UnreadableException("Event " + eventKey + " has no Protobuf message type, and a wrong one would"
                    + " misread it. Set schema.events." + eventKey + ".messageType, also if it is " + main.typeName()
                    + ", and likewise for the channel's other events");
        }
    }

    @Override
    public Body open(byte[] body, Map<String, String> attributes, Limits limits) {
        TopicSchema writer = writer(attributes.get(REVISION));
        // A body that Pub/Sub has validated against a schema is never gzip, even if it starts like gzip. But a message
        // transform may have compressed it with zlib.
        byte[] data = attributes.containsKey(ENCODING)
                ? Compression.inflateZlib(body, limits)
                : Compression.inflate(body, limits);
        String encoding = attributes.getOrDefault(ENCODING, defaultEncoding);
        if (encoding.equalsIgnoreCase("binary")) {
            return new TreeBody(writer.binary(data, limits), limits);
        } else if (encoding.equalsIgnoreCase("json")) {
            return new TreeBody(writer.json(data, limits), limits);
        }
        throw new UnreadableException(
                "Attribute " + ENCODING + " is neither BINARY nor JSON; check the topic's schema settings");
    }

    /**
     * Returns whether the main schema or a listed revision can supply a value for a field. Also returns true if only
     * the message can tell, as for an attribute or a map key.
     *
     * @param fieldNameOrJsonPointer a JSON pointer into the body, or a field name, which is resolved through the
     *     mapping
     */
    public boolean canFill(Mapping mapping, String fieldNameOrJsonPointer) {
        List<Source> sources = fieldNameOrJsonPointer.startsWith("/")
                ? List.of(Source.of(fieldNameOrJsonPointer))
                : mapping.sources(new EventPayload(fieldNameOrJsonPointer, null), false);
        return sources.stream().map(Source::location).anyMatch(location -> location == null || has(location));
    }

    /** Returns whether a JSON pointer exists in the channel's main message type, or in an event's own type. */
    public boolean anyTypeHas(String pointer) {
        return has(Location.at(pointer)) || events.values().stream().anyMatch(type -> type.anyTypeHas(pointer));
    }

    private boolean has(Location location) {
        List<String> path = location.steps();
        return schema.has(path) || revisions.values().stream().anyMatch(revision -> revision.has(path));
    }

    /** Returns the full name of the message's revision if it is unknown and can be fetched, and null otherwise. */
    public @Nullable String revisionToFetch(Map<String, String> attributes) {
        String revision = attributes.get(REVISION);
        if (revision == null || known(revision) != null || !(schema instanceof AvroSchema)) {
            return null;
        }
        String name = attributes.get(NAME) + "@" + revision;
        return FETCHABLE.matcher(name).matches() ? name : null;
    }

    /**
     * Returns a decoder that reads every message with a fetched Avro revision, resolved to the main schema.
     *
     * @throws UnreadableException if the definition is not an Avro schema
     */
    public SchemaDecoder resolving(String revision, String definition) {
        try {
            TopicSchema writer = schema.revision(definition.getBytes(StandardCharsets.UTF_8));
            return new SchemaDecoder(schema, Map.of(ANY_REVISION, writer), defaultEncoding, Map.of());
        } catch (RuntimeException | StackOverflowError e) {
            throw new UnreadableException(
                    "Schema revision " + revision + " is not a valid Avro schema; check deserializerType, or add"
                            + " the revision to schema.revisions",
                    e);
        }
    }

    private @Nullable TopicSchema known(String revision) {
        return revisions.getOrDefault(revision, revisions.get(ANY_REVISION));
    }

    private TopicSchema writer(@Nullable String revision) {
        if (revision == null) {
            return schema;
        }
        TopicSchema writer = known(revision);
        if (writer == null) {
            String id = revision.matches("[\\w-]{1,40}") ? revision : "in attribute " + REVISION;
            throw new UnreadableException("The channel does not know schema revision " + id
                    + "; add it to schema.revisions"
                    + (schema instanceof AvroSchema
                            ? ", because Pub/Sub names no revision that can be fetched"
                            : ", or remove schema.revisionId to read any revision by field number"));
        }
        return writer;
    }
}
