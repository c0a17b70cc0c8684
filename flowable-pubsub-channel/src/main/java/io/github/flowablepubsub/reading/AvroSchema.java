package io.github.flowablepubsub.reading;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.common.io.ByteSource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;

/** An Avro schema. Avro is optional: only this class and {@link AvroWalk} refer to it. */
final class AvroSchema extends TopicSchema {
    private static final Pattern SMALL_WHOLE_NUMBER = Pattern.compile("-?[0-9]{1,7}\\.0+");

    private final Schema writer;

    /** The writer's schema with the names that the reader's aliases give. */
    private final Schema renamed;

    private final Map<String, Schema> readerRecords = new HashMap<>();

    private AvroSchema(Schema writer, Schema reader) {
        this.writer = writer;
        this.renamed = Schema.applyAliases(writer, reader);
        collectRecords(reader);
    }

    static TopicSchema parse(byte[] file) {
        return of(schema(file));
    }

    static TopicSchema of(Object schema) {
        return new AvroSchema((Schema) schema, (Schema) schema);
    }

    private static Schema schema(byte[] file) {
        return new Schema.Parser().parse(new String(ByteOrderMark.strip(file), StandardCharsets.UTF_8));
    }

    private void collectRecords(Schema schema) {
        switch (schema.getType()) {
            case RECORD -> {
                if (readerRecords.put(schema.getFullName(), schema) == null) {
                    schema.getFields().forEach(field -> collectRecords(field.schema()));
                }
            }
            case UNION -> schema.getTypes().forEach(this::collectRecords);
            case ARRAY -> collectRecords(schema.getElementType());
            case MAP -> collectRecords(schema.getValueType());
            default -> {}
        }
    }

    @Override
    TopicSchema revision(byte[] definition) {
        return new AvroSchema(schema(definition), writer);
    }

    @Override
    boolean has(List<String> path) {
        return has(renamed, path);
    }

    private static boolean has(Schema schema, List<String> path) {
        if (path.isEmpty()) {
            return true;
        }
        List<String> rest = path.subList(1, path.size());
        return switch (schema.getType()) {
            case RECORD -> {
                Schema.Field field = schema.getField(path.get(0));
                yield field != null && has(field.schema(), rest);
            }
            case UNION -> schema.getTypes().stream().anyMatch(branch -> has(branch, path));
            case ARRAY -> isIndex(path.get(0)) && has(schema.getElementType(), rest);
            case MAP -> true;
            default -> false;
        };
    }

    @Override
    TreeSource binary(byte[] body, Limits limits) {
        return visitor -> {
            try {
                BinaryDecoder in = DecoderFactory.get().binaryDecoder(body, null);
                new AvroWalk(in, readerRecords, visitor).value(null, renamed);
                if (!in.isEnd()) {
                    throw new IOException("Bytes remain after the record");
                }
            } catch (IOException | RuntimeException e) {
                throw mismatch("Avro", e);
            }
        };
    }

    @Override
    TreeSource json(JsonSource body, Limits limits) {
        body.checkAsTree(limits, 1); // the Avro library buffers fields that are out of order

        json(ByteSource.wrap(withPlainFractions(body))).accept(new TreeVisitor(limits));
        return json(body.text().asByteSource(StandardCharsets.UTF_8));
    }

    /**
     * Returns a copy of the JSON, for validation, with risky decimals replaced by 0.5, which Avro refuses for int and
     * long. Avro reads an int with a decimal point through a float, so 1.00000001 would become 1.
     */
    private static byte[] withPlainFractions(JsonSource body) {
        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        try (JsonParser in = body.syntax().createParser(body.text().openStream());
                JsonGenerator out = body.syntax().createGenerator(copy)) {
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
                new AvroWalk(DecoderFactory.get().jsonDecoder(writer, text), readerRecords, visitor)
                        .value(null, renamed);
            } catch (IOException | RuntimeException e) {
                throw mismatch("Avro", e);
            }
        };
    }
}
