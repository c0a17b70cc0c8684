package io.github.flowablepubsub.reading;

import com.google.common.base.Utf8;
import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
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
 * Streams one Avro datum. Avro's datum readers would build all of it, and allocate whatever length the data claims.
 *
 * @param readerRecords the records of the channel's schema by full name; they supply defaults for fields that the writer lacks
 */
record AvroWalk(Decoder in, Map<String, Schema> readerRecords, TreeVisitor visitor) {

    void value(@Nullable String name, Schema schema) throws IOException {
        switch (schema.getType()) {
            case RECORD -> record(name, schema);
            case ARRAY -> array(name, schema.getElementType());
            case MAP -> map(name, schema.getValueType());
            case UNION -> value(name, schema.getTypes().get(in.readIndex()));
            case ENUM -> scalar(name, Kind.TEXT, schema.getEnumSymbols().get(in.readEnum()));
            case STRING -> scalar(name, Kind.TEXT, readString());
            case BYTES -> bytes(name, schema, readBytes());
            case FIXED -> bytes(name, schema, readFixed(schema.getFixedSize()));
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

    private void record(@Nullable String name, Schema schema) throws IOException {
        visitor.begin(name, Kind.OBJECT);
        for (Schema.Field field : schema.getFields()) {
            value(field.name(), field.schema());
        }
        for (Schema.Field field :
                readerRecords.getOrDefault(schema.getFullName(), schema).getFields()) {
            if (schema.getField(field.name()) == null) {
                defaultValue(field);
            }
        }
        visitor.end();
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
        new AvroWalk(DecoderFactory.get().binaryDecoder(encoded.toByteArray(), null), readerRecords, visitor)
                .value(field.name(), field.schema());
    }

    private void array(@Nullable String name, Schema elements) throws IOException {
        visitor.begin(name, Kind.ARRAY);
        for (long block = in.readArrayStart(); block != 0; block = in.arrayNext()) {
            for (long i = 0; i < block; i++) {
                value(null, elements);
            }
        }
        visitor.end();
    }

    private void map(@Nullable String name, Schema values) throws IOException {
        visitor.begin(name, Kind.OBJECT);
        for (long block = in.readMapStart(); block != 0; block = in.mapNext()) {
            for (long i = 0; i < block; i++) {
                value(readString(), values);
            }
        }
        visitor.end();
    }

    private void bytes(@Nullable String name, Schema schema, byte[] bytes) throws IOException {
        if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
            if (bytes.length > FieldTypes.MAX_DIGITS) {
                throw new IOException("A decimal is too long");
            }
            visitor.scalar(name, Kind.NUMBER, new BigDecimal(new BigInteger(bytes), decimal.getScale())::toPlainString);
        } else {
            visitor.scalar(name, Kind.TEXT, () -> Base64.getEncoder().encodeToString(bytes));
        }
    }

    private void scalar(@Nullable String name, Kind kind, String text) {
        visitor.scalar(name, kind, () -> text);
    }

    private String readString() throws IOException {
        if (!(in instanceof BinaryDecoder)) {
            return in.readString();
        }
        byte[] bytes = readBytes();
        if (!Utf8.isWellFormed(bytes)) {
            throw new IOException("A string is not valid UTF-8");
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private byte[] readBytes() throws IOException {
        if (!(in instanceof BinaryDecoder binary)) {
            return ByteString.copyFrom(in.readBytes(null)).toByteArray();
        }
        long length = in.readLong();
        if (length < 0 || length > binary.inputStream().available()) {
            throw new EOFException("A length exceeds the body");
        }
        return readFixed((int) length);
    }

    private byte[] readFixed(int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFixed(bytes);
        return bytes;
    }
}
