package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decodes each message with the schema revision that Pub/Sub names in its attributes. Binary data has no field names, so a
 * wrong revision can decode without error and swap values.
 *
 * @param schema for messages that name no revision
 * @param revisions by revision ID; {@code *} stands for all others
 * @param defaultEncoding for messages that name none
 */
@Internal
public record SchemaDecoder(TopicSchema schema, Map<String, TopicSchema> revisions, String defaultEncoding)
        implements Decoder {
    private static final String ENCODING = "googclient_schemaencoding";
    private static final String REVISION = "googclient_schemarevisionid";

    @Override
    public Body open(byte[] body, Map<String, String> attributes, Limits limits) {
        TopicSchema writer = writer(attributes.get(REVISION));
        // A body that Pub/Sub has validated against the schema is never compressed, even if it begins like gzip.
        byte[] data = attributes.containsKey(ENCODING) ? body : Gzip.inflate(body, limits);
        String encoding = attributes.getOrDefault(ENCODING, defaultEncoding);
        if (encoding.equalsIgnoreCase("binary")) {
            return new TreeBody(writer.binary(data, limits), limits);
        } else if (encoding.equalsIgnoreCase("json")) {
            JsonSource json = JsonSource.of(data, JsonSyntax.STANDARD);

            return new TreeBody(writer.json(json, limits), limits);
        }
        throw new UnreadableException(
                "Attribute " + ENCODING + " is neither BINARY nor JSON; check the topic's schema settings");
    }

    private TopicSchema writer(@Nullable String revision) {
        if (revision == null) {
            return schema;
        }
        TopicSchema writer = revisions.getOrDefault(revision, revisions.get("*"));
        if (writer == null) {
            String id = revision.matches("[\\w-]{1,40}") ? revision : "in attribute " + REVISION;
            throw new UnreadableException("The channel does not know schema revision " + id
                    + "; set schema.revisionId or add it to schema.revisions");
        }
        return writer;
    }
}
