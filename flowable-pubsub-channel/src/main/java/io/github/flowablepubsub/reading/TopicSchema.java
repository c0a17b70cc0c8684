package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.common.engine.impl.util.ReflectUtil;
import org.jspecify.annotations.Nullable;

/**
 * One revision of a Pub/Sub topic's Avro or Protobuf schema. If a schema can't be loaded, the factory methods throw an
 * {@link IllegalArgumentException} that states the cause and the fix.
 */
@Internal
public abstract class TopicSchema {
    TopicSchema() {}

    /** Loads an Avro schema from an {@code .avsc} file. */
    public static TopicSchema avro(String resource) {
        requireAvro();
        return parse(resource, AvroSchema::parse);
    }

    /** Loads an Avro schema from a class that Avro has generated. */
    public static TopicSchema avroClass(String name) {
        requireAvro();
        return AvroSchema.of(generated(name, "getClassSchema"));
    }

    /** Loads a Protobuf message type from a descriptor set. */
    public static TopicSchema protobuf(String resource, @Nullable String messageType) {
        return parse(resource, file -> ProtobufSchema.parse(file, messageType));
    }

    /** Loads a Protobuf message type from a class that protoc has generated. */
    public static TopicSchema protobufClass(String name) {
        return ProtobufSchema.of(generated(name, "getDescriptor"));
    }

    /** Loads another revision of this schema, for messages that were written with that revision. */
    public final TopicSchema revision(String resource) {
        return parse(resource, this::revision);
    }

    abstract TopicSchema revision(byte[] definition);

    /**
     * Returns a schema of the same revision that decodes another Protobuf message type from the same descriptor set.
     */
    abstract TopicSchema withMessageType(String name);

    /**
     * Returns whether the schema allows a value at a path, given as member names and indexes. Returns true if the
     * schema can't tell, as for the keys of a map.
     */
    abstract boolean has(List<String> path);

    static boolean isIndex(String segment) {
        return segment.matches("0|[1-9][0-9]*");
    }

    abstract TreeSource binary(byte[] body, Limits limits);

    abstract TreeSource json(byte[] body, Limits limits);

    static UnreadableException mismatch(String format, Exception cause) {
        if (cause instanceof UnreadableException unreadable) {
            return unreadable;
        }
        return new UnreadableException(
                "The body does not match the channel's " + format
                        + " schema; check schema.revisions and schema.encoding",
                cause);
    }

    /**
     * Creates the error for a binary body that does not match the schema. If the body begins with a known framing
     * header, such as that of Confluent's schema registry, the error says so.
     */
    static UnreadableException mismatch(String format, byte[] body, Exception cause) {
        String start = HexFormat.of().formatHex(body, 0, Math.min(body.length, 5));
        String framing = null;
        if (start.startsWith("4f626a01")) {
            framing = "an Avro container file; publish each record as a message of its own, without the container";
        } else if (start.startsWith("c301")) {
            framing = "Avro's single-object encoding; publish the record without its 10-byte header, not with"
                    + " toByteBuffer()";
        } else if (start.matches("0000.{6}")) {
            framing = "the header of Confluent's schema registry; publish the record without that header";
        }
        return framing == null || cause instanceof UnreadableException
                ? mismatch(format, cause)
                : new UnreadableException(
                        "The body does not match the channel's " + format + " schema. It begins like " + framing,
                        cause);
    }

    /** Loads and parses a schema file. If that fails, the exception names the file. */
    private static TopicSchema parse(String resource, Function<byte[], TopicSchema> parser) {
        byte[] file = load(resource);
        if (new String(file, StandardCharsets.ISO_8859_1).isBlank()) {
            throw new IllegalArgumentException(resource + " is empty");
        }
        try {
            return parser.apply(file);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(resource + ": " + e.getMessage(), e);
        }
    }

    static byte[] load(String resource) {
        try (InputStream in = open(resource)) {
            if (in == null) {
                throw new IllegalArgumentException(resource + " is not on the class path; write file:PATH for a file");
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new IllegalArgumentException(resource + " can't be read: " + e, e);
        }
    }

    private static @Nullable InputStream open(String resource) throws IOException {
        if (resource.startsWith("file:")) {
            return Files.newInputStream(Path.of(resource.substring("file:".length())));
        }
        return ReflectUtil.getResourceAsStream(resource.replaceFirst("^(classpath:)?/?", ""));
    }

    private static Object generated(String className, String accessor) {
        try {
            return ReflectUtil.loadClass(className).getMethod(accessor).invoke(null);
        } catch (ReflectiveOperationException | FlowableException e) {
            throw new IllegalArgumentException(className + " is not a generated class on the class path", e);
        }
    }

    private static void requireAvro() {
        try {
            Class.forName("org.apache.avro.Schema");
        } catch (ClassNotFoundException e) {
            throw new IllegalArgumentException(
                    "Avro is not on the class path; add the dependency org.apache.avro:avro", e);
        }
    }
}
