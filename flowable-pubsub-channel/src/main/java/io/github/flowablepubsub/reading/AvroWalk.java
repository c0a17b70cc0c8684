package io.github.flowablepubsub.reading;

import com.google.common.base.Utf8;
import com.google.protobuf.ByteString;
import io.github.flowablepubsub.support.Texts;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.EnumSet;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.apache.avro.AvroTypeException;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.Decoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;

/**
 * Streams one Avro datum to a visitor. Avro's own datum readers are avoided, because they build the whole datum in
 * memory, and allocate whatever length the data claims.
 */
record AvroWalk(Decoder in, AvroResolution resolution, TreeVisitor visitor) {
    private static final int UUID_BYTES = 16;
    private static final Set<Schema.Type> WITHOUT_LOGICAL_TYPES =
            EnumSet.of(Schema.Type.RECORD, Schema.Type.ARRAY, Schema.Type.MAP, Schema.Type.NULL);

    /**
     * The size limit of an Avro {@code fixed} value in JSON, equal to Pub/Sub's largest message. The declared size is
     * limited because it may come from a fetched schema.
     */
    private static final int MAX_FIXED_IN_JSON = 10 * 1024 * 1024;

    /** Streams a value that was encoded with the writer schema, using the reader schema's names and defaults. */
    void value(@Nullable String name, Schema writer, Schema reader) throws IOException {
        Schema written = writer.isUnion() ? writer.getTypes().get(in.readIndex()) : writer;
        Schema target =
                writer.isUnion() ? AvroResolution.branch(written, reader) : AvroResolution.counterpart(written, reader);
        if (AvroResolution.isSame(writer, reader) || WITHOUT_LOGICAL_TYPES.contains(written.getType())) {
            resolved(name, written, target);
        } else {
            ofRevision(name, written, target, AvroResolution.declared(written, reader));
        }
    }

    /**
     * Streams a scalar that was written with another schema revision. The value can't be used if its logical type has
     * changed, for example from a timestamp to a date.
     */
    private void ofRevision(@Nullable String name, Schema writer, Schema reader, Schema declared) throws IOException {
        String written = logicalType(writer);
        String expected = logicalType(declared);
        boolean changed = !written.equals(expected) && !(written.endsWith("decimal") && expected.endsWith("decimal"));
        if (changed && !written.isEmpty() && !expected.isEmpty()) {
            new AvroWalk(in, resolution, new TreeVisitor(Limits.NONE))
                    .resolved(name, writer, writer); // skips the value
            visitor.scalar(name, Kind.NUMBER, () -> {
                throw new UnreadableException(
                        "The message's schema revision has another logical type where the channel's" + " schema has "
                                + expected + "; update the channel's schema");
            });
            return;
        } else if (changed && writer.getType() != declared.getType()) {
            visitor.doubt(
                    name,
                    "the message's schema revision has " + typeName(writer) + " where the channel's schema has "
                            + typeName(declared) + "; check that both mean the same");
        }
        resolved(name, writer, reader);
    }

    private static String typeName(Schema schema) {
        return logicalType(schema).isEmpty() ? schema.getType().getName() : Texts.printable(logicalType(schema));
    }

    private void resolved(@Nullable String name, Schema writer, Schema reader) throws IOException {
        switch (writer.getType()) {
            case RECORD -> record(name, writer, reader);
            case ARRAY -> array(name, writer.getElementType(), reader.getElementType());
            case MAP -> map(name, writer.getValueType(), reader.getValueType());
            case UNION -> throw new IOException("A union holds another union");
            case ENUM -> scalar(name, Kind.TEXT, writer.getEnumSymbols().get(in.readEnum()));
            case STRING -> string(name, readString(), reader);
            case BYTES -> bytes(name, readBytes(), writer, reader);
            case FIXED -> bytes(name, readFixed(writer.getFixedSize()), writer, reader);
            case INT -> visitor.number(name, in.readInt());
            case LONG -> visitor.number(name, in.readLong());
            case FLOAT -> visitor.number(name, in.readFloat());
            case DOUBLE -> visitor.number(name, in.readDouble());
            case BOOLEAN -> scalar(name, Kind.BOOLEAN, String.valueOf(in.readBoolean()));
            case NULL -> {
                in.readNull();
                scalar(name, Kind.NULL, "null");
            }
        }
    }

    private void record(@Nullable String name, Schema writer, Schema reader) throws IOException {
        visitor.begin(name, Kind.OBJECT);
        AvroResolution.Fields fields = resolution.fields(writer, reader);
        for (Schema.Field field : writer.getFields()) {
            Schema.Field target = fields.written().get(field.pos());
            try {
                value(target.name(), field.schema(), target.schema());
            } catch (AvroTypeException e) {
                throw wrongJson(field, e);
            }
        }
        for (Schema.Field field : fields.defaults()) {
            if (!fields.unknown().isEmpty()) {
                String others = String.join(" or ", fields.unknown());
                String hint = "the message's schema revision lacks " + field.name() + ", which gets its default. If "
                        + others + " is another name for it, add that to its aliases. Otherwise append "
                        + String.join(" and ", fields.unknown()) + " to the channel's schema, with a default";
                visitor.renamed(field.name(), new Rename(hint, fields.unknown()));
            }
            visitor.beginDefault();
            defaultValue(field);
            visitor.endDefault();
        }
        visitor.end();
    }

    /**
     * Returns the error for a value of the wrong type in Avro's JSON encoding. Avro's own error does not name the
     * field.
     */
    private static UnreadableException wrongJson(Schema.Field field, AvroTypeException cause) {
        Function<FixTarget, String> fix = target -> field.schema().isUnion()
                ? "Avro's JSON encoding wraps the value of a union, as in {\"string\": \"text\"}." + " Fix the "
                        + target.or(", or set deserializerType to json for plain JSON")
                : "fix the " + target.or(", or check schema.revisions");
        return new UnreadableException(
                target -> "The body does not match the channel's Avro schema at field " + field.name() + "; "
                        + fix.apply(target),
                cause);
    }

    private void defaultValue(Schema.Field field) throws IOException {
        if (!field.hasDefaultValue()) {
            throw new UnreadableException("The message's schema revision lacks field " + field.name()
                    + "; give it a default in the channel's schema");
        }
        ByteArrayOutputStream encoded = new ByteArrayOutputStream();
        new GenericDatumWriter<>(field.schema())
                .write(
                        GenericData.get().getDefaultValue(field),
                        EncoderFactory.get().directBinaryEncoder(encoded, null));
        over(encoded.toByteArray()).value(field.name(), field.schema(), field.schema());
    }

    private AvroWalk over(byte[] binary) {
        return new AvroWalk(DecoderFactory.get().binaryDecoder(binary, null), resolution, visitor);
    }

    private void array(@Nullable String name, Schema writer, Schema reader) throws IOException {
        visitor.begin(name, Kind.ARRAY);
        for (long block = in.readArrayStart(); block != 0; block = in.arrayNext()) {
            for (long i = 0; i < block; i++) {
                value(null, writer, reader);
            }
        }
        visitor.end();
    }

    private void map(@Nullable String name, Schema writer, Schema reader) throws IOException {
        visitor.begin(name, Kind.OBJECT);
        for (long block = in.readMapStart(); block != 0; block = in.mapNext()) {
            for (long i = 0; i < block; i++) {
                value(readString(), writer, reader);
            }
        }
        visitor.end();
    }

    private void string(@Nullable String name, String text, Schema reader) {
        if (reader.getType() == Schema.Type.BYTES) {
            base64(name, text.getBytes(StandardCharsets.UTF_8));
        } else {
            scalar(name, Kind.TEXT, text);
        }
    }

    private void bytes(@Nullable String name, byte[] bytes, Schema writer, Schema reader) throws IOException {
        Schema schema = logicalType(writer).isEmpty() ? reader : writer;
        Schema.Type type = schema.getType();
        if (type == Schema.Type.STRING) {
            scalar(name, Kind.TEXT, utf8(bytes));
        } else if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
            decimal(name, bytes, decimal.getScale());
        } else if (type == Schema.Type.BYTES && logicalType(schema).equals("big-decimal")) {
            AvroWalk parts = over(bytes);
            decimal(name, parts.readBytes(), parts.in.readInt());
        } else if (type == Schema.Type.FIXED && logicalType(schema).equals("uuid") && bytes.length == UUID_BYTES) {
            ByteBuffer halves = ByteBuffer.wrap(bytes);
            scalar(name, Kind.TEXT, new UUID(halves.getLong(), halves.getLong()).toString());
        } else {
            base64(name, bytes);
        }
    }

    /**
     * Returns the logical type's name from the raw schema property, because Avro before 1.12 ignores
     * {@code big-decimal}, and {@code uuid} on a {@code fixed} type.
     */
    private static String logicalType(Schema schema) {
        String name = schema.getProp(LogicalType.LOGICAL_TYPE_PROP);
        return name == null ? "" : name;
    }

    private void decimal(@Nullable String name, byte[] unscaled, int scale) {
        if (unscaled.length > FieldTypes.MAX_DIGITS || Math.abs((long) scale) > FieldTypes.MAX_DIGITS) {
            throw FieldTypes.tooManyDigits();
        }
        visitor.scalar(name, Kind.NUMBER, new BigDecimal(new BigInteger(unscaled), scale)::toPlainString);
    }

    private void base64(@Nullable String name, byte[] bytes) {
        visitor.scalar(name, Kind.TEXT, () -> Base64.getEncoder().encodeToString(bytes));
    }

    private void scalar(@Nullable String name, Kind kind, String text) {
        visitor.scalar(name, kind, () -> text);
    }

    private String readString() throws IOException {
        return in instanceof BinaryDecoder ? utf8(readBytes()) : in.readString();
    }

    private static String utf8(byte[] bytes) throws IOException {
        if (!Utf8.isWellFormed(bytes)) {
            throw new IOException("A string is not valid UTF-8");
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private byte[] readBytes() throws IOException {
        return in instanceof BinaryDecoder
                ? readFixed(in.readLong())
                : ByteString.copyFrom(in.readBytes(null)).toByteArray();
    }

    private byte[] readFixed(long length) throws IOException {
        long available =
                in instanceof BinaryDecoder binary ? binary.inputStream().available() : MAX_FIXED_IN_JSON;
        if (length < 0 || length > available) {
            throw new EOFException("A length exceeds the body");
        }
        byte[] bytes = new byte[(int) length];
        in.readFixed(bytes);
        return bytes;
    }
}
