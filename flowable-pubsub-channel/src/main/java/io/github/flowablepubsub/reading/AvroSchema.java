package io.github.flowablepubsub.reading;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.common.io.ByteSource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;

/** An Avro schema. The Avro library is an optional dependency, so only the {@code Avro*} classes may use it. */
final class AvroSchema extends TopicSchema {
    private static final Pattern SMALL_WHOLE_NUMBER = Pattern.compile("-?[0-9]{1,7}\\.0+");

    private final Schema writer;
    private final Schema reader;
    private final AvroResolution resolution = new AvroResolution();

    private AvroSchema(Schema writer, Schema reader) {
        this.writer = writer;
        this.reader = reader;
    }

    static TopicSchema parse(byte[] file) {
        return of(new Schema.Parser().parse(text(file)));
    }

    static TopicSchema of(Object schema) {
        return new AvroSchema((Schema) schema, (Schema) schema);
    }

    private static String text(byte[] file) {
        return JsonFiles.text(file).orElseThrow(() -> new IllegalArgumentException("The file " + JsonFiles.NOT_UTF8));
    }

    /**
     * Parses a writer's schema without validating its defaults. A writer's defaults are never used, so an invalid
     * default must not make messages unreadable.
     */
    @Override
    TopicSchema revision(byte[] definition) {
        return new AvroSchema(new Schema.Parser().setValidateDefaults(false).parse(text(definition)), reader);
    }

    @Override
    TopicSchema withMessageType(String name) {
        throw new IllegalArgumentException("schema.events is for Protobuf; in Avro, use a union of records");
    }

    @Override
    boolean has(List<String> path) {
        return has(writer, reader, path);
    }

    private boolean has(Schema written, Schema expected, List<String> path) {
        if (path.isEmpty()) {
            return true;
        }
        Schema target = AvroResolution.counterpart(written, expected);
        List<String> rest = path.subList(1, path.size());
        return switch (written.getType()) {
            case RECORD ->
                written.getFields().stream().anyMatch(field -> {
                    Schema.Field as =
                            resolution.fields(written, target).written().get(field.pos());
                    return as.name().equals(path.get(0)) && has(field.schema(), as.schema(), rest);
                });
            case UNION ->
                written.getTypes().stream()
                        .anyMatch(branch -> has(branch, AvroResolution.branch(branch, target), path));
            case ARRAY -> isIndex(path.get(0)) && has(written.getElementType(), target.getElementType(), rest);
            case MAP -> true;
            default -> false;
        };
    }

    @Override
    TreeSource binary(byte[] body, Limits limits) {
        return visitor -> {
            try {
                BinaryDecoder in = DecoderFactory.get().binaryDecoder(body, null);
                new AvroWalk(in, resolution, visitor).value(null, writer, reader);
                if (!in.isEnd()) {
                    throw new IOException("Bytes remain after the record");
                }
            } catch (IOException | RuntimeException e) {
                throw mismatch("Avro", body, e);
            }
        };
    }

    @Override
    TreeSource json(byte[] body, Limits limits) {
        // Apply the limits for in-memory trees, because the Avro library buffers fields that are out of order.
        JsonSource.of(body, JsonSyntax.STANDARD).checkAsTree(limits, 1);

        json(ByteSource.wrap(withPlainFractions(body))).accept(new TreeVisitor(limits));
        return json(ByteSource.wrap(body));
    }

    /**
     * Returns a copy of the JSON that is used only for validation. Avro reads an int with a decimal point through a
     * float, so 1.00000001 would silently become 1. The copy replaces each decimal, except small whole numbers such as
     * 1.0, with 0.5, which Avro rejects for int and long fields.
     */
    private static byte[] withPlainFractions(byte[] body) {
        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        try (JsonParser in = JsonSyntax.STANDARD.createParser(body);
                JsonGenerator out = JsonSyntax.STANDARD.createGenerator(copy)) {
            while (in.nextToken() != null) {
                if (in.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
                        && !SMALL_WHOLE_NUMBER.matcher(in.getText()).matches()) {
                    out.writeNumber(0.5);
                } else {
                    out.copyCurrentEvent(in);
                }
            }
        } catch (IOException e) {
            throw mismatch("Avro", e);
        }
        return copy.toByteArray();
    }

    private TreeSource json(ByteSource body) {
        return visitor -> {
            try (InputStream text = body.openStream()) {
                new AvroWalk(DecoderFactory.get().jsonDecoder(writer, text), resolution, visitor)
                        .value(null, writer, reader);
            } catch (IOException | RuntimeException e) {
                throw mismatch("Avro", e);
            }
        };
    }
}
