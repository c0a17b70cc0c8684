package io.github.flowablepubsub.reading;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.util.JsonFormat;
import io.github.flowablepubsub.reading.ProtobufFields.Form;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Streams one Protobuf message, with the field names and defaults of the channel's main schema. */
final class ProtobufWalk {
    private final ProtobufSchema schema;
    private final TreeVisitor visitor;

    /**
     * Parses the messages that are packed in {@code Any} fields. One parser is shared, so that the body limits apply to
     * the total of all these messages.
     */
    private final ProtobufBinary packed;

    /**
     * Maps each field that a JSON body lacks to an unknown field in the same object, which may be its new name. See
     * {@link ProtobufJson#unknownBeside}.
     */
    private final Map<FieldDescriptor, String> unknownBeside;

    private int openAnys;

    ProtobufWalk(
            ProtobufSchema schema, Map<FieldDescriptor, String> unknownBeside, Limits limits, TreeVisitor visitor) {
        this.schema = schema;
        this.unknownBeside = unknownBeside;
        this.visitor = visitor;
        this.packed = new ProtobufBinary(limits);
    }

    void message(@Nullable String name, Message message, Descriptor main) {
        requireKnownTypes(message);
        switch (Form.of(message.getDescriptorForType())) {
            case FIELDS -> object(name, message, main);
            case ANY -> any(name, message);
            case STRUCT -> struct(name, message);
            case WRAPPER -> wrapper(name, message);
            case TEXT -> printed(name, message);
        }
    }

    private void object(@Nullable String name, Message message, Descriptor main) {
        visitor.begin(name, Kind.OBJECT);
        fields(message, main);
        visitor.end();
    }

    private void fields(Message message, Descriptor main) {
        Descriptor writer = message.getDescriptorForType();
        BitSet filled = new BitSet();
        for (FieldDescriptor field : writer.getFields()) {
            FieldDescriptor target = ProtobufFields.counterpart(field, main);
            OneofDescriptor choice = field.getContainingOneof();
            if (unknownBeside.containsKey(field) && (choice == null || !message.hasOneof(choice))) {
                String hint = "the body lacks " + field.getName() + ", but has the unknown field "
                        + unknownBeside.get(field)
                        + ". If that is a new field, add it to the channel's schema. If it is"
                        + " another name, add the message's revision to schema.revisions";
                renamed(target, new Rename(hint, List.of()));
            }
            if (hasValue(message, field)) {
                visitor.nextIsAlsoNamed(ProtobufFields.otherNames(field, target));
                if (ProtobufFields.isRetyped(field, target)
                        && !message.getUnknownFields().hasField(field.getNumber())) {
                    member(retyped(message, field, main), target, target);
                } else {
                    member(message, field, target);
                }
                if (!target.equals(field)) {
                    filled.set(target.getIndex());
                }
            } else if (field.isRequired()) {
                throw new UnreadableException(toFix -> "The body lacks the required Protobuf field "
                        + field.getFullName() + "; fix the " + toFix + ", or check schema.messageType");
            }
        }
        if (!writer.equals(main)) {
            Message defaults = DynamicMessage.getDefaultInstance(main);
            for (FieldDescriptor field : main.getFields()) {
                FieldDescriptor other = writer.findFieldByNumber(field.getNumber());
                if (!filled.get(field.getIndex())
                        && other != null
                        && ProtobufFields.counterpart(other, main).equals(other)) {
                    String hint = "the message's schema revision has " + other.getName()
                            + ", of another type, in place of " + field.getName()
                            + ". If it is the same field, list both paths in mapping.fields. Otherwise give the event"
                            + " a field for each";
                    renamed(field, new Rename(hint, List.of(other.getName())));
                }
                if (!filled.get(field.getIndex()) && hasValue(defaults, field)) {
                    visitor.nextIsAlsoNamed(ProtobufFields.otherNames(field, field));
                    member(defaults, field, field);
                }
            }
        }
    }

    /**
     * Streams a field of a message, and tells the visitor if the value is a default that was not sent. Protobuf omits
     * empty lists on the wire, and also the default values of fields that do not track presence.
     */
    private void member(Message message, FieldDescriptor field, FieldDescriptor target) {
        boolean sent = field.isRepeated() ? message.getRepeatedFieldCount(field) > 0 : message.hasField(field);
        if (sent || message.getUnknownFields().hasField(field.getNumber())) {
            field(target.getName(), message, field, target);
        } else {
            visitor.beginDefault();
            field(target.getName(), message, field, target);
            visitor.endDefault();
        }
    }

    /**
     * Converts a field to the type that the channel's main schema declares, by serializing the field and parsing it
     * with that schema. The result is the same as if {@code schema.revisions} did not list the writer's revision.
     */
    private Message retyped(Message message, FieldDescriptor field, Descriptor main) {
        Message alone = message.newBuilderForType()
                .setField(field, message.getField(field))
                .buildPartial();
        Message read = packed.parse(alone.toByteString(), main);
        requireKnownTypes(read);
        return read;
    }

    private void renamed(FieldDescriptor field, Rename rename) {
        visitor.renamed(field.getName(), rename);
        visitor.renamed(field.getJsonName(), rename);
    }

    private static boolean hasValue(Message message, FieldDescriptor field) {
        return !field.hasPresence()
                || message.hasField(field)
                || message.getUnknownFields().hasField(field.getNumber())
                || (field.hasDefaultValue() && field.getContainingOneof() == null && !field.isRequired());
    }

    /**
     * Throws if a field was written with a type other than the declared type. The Protobuf library would silently treat
     * the value as an unknown field, and return the default. The library also does that with an unknown value of a
     * proto2 enum; such a value is rejected later, and only if it is used.
     */
    private static void requireKnownTypes(Message message) {
        for (Map.Entry<Integer, UnknownFieldSet.Field> unknown :
                message.getUnknownFields().asMap().entrySet()) {
            FieldDescriptor field = message.getDescriptorForType().findFieldByNumber(unknown.getKey());
            if (field != null
                    && (field.getJavaType() != JavaType.ENUM
                            || unknown.getValue().getVarintList().isEmpty())) {
                throw ProtobufBinary.otherType(field);
            }
        }
    }

    private void field(@Nullable String name, Message message, FieldDescriptor field, FieldDescriptor target) {
        int unknownEnums = message.getUnknownFields()
                .getField(field.getNumber())
                .getVarintList()
                .size();
        if (field.isMapField()) {
            map(name, (List<?>) message.getField(field), ProtobufFields.messageType(field, target));
        } else if (field.isRepeated()) {
            List<?> elements = (List<?>) message.getField(field);
            visitor.begin(name, Kind.ARRAY);
            for (int i = 0; i < elements.size() + unknownEnums; i++) {
                // Protobuf loses the list positions of unknown enum values, so such a list gets only nulls.
                value(null, unknownEnums > 0 ? null : elements.get(i), field, target);
            }
            visitor.end();
        } else {
            value(name, unknownEnums > 0 ? null : message.getField(field), field, target);
        }
    }

    private void map(@Nullable String name, List<?> entries, Descriptor mainEntry) {
        visitor.begin(name, Kind.OBJECT);
        for (Object element : entries) {
            Message entry = (Message) element;
            requireKnownTypes(entry);
            FieldDescriptor key = fieldOf(entry, 1);
            field(text(entry.getField(key), key), entry, fieldOf(entry, 2), mainEntry.findFieldByNumber(2));
        }
        visitor.end();
    }

    /** Streams a single value; null stands for an unknown value of a proto2 enum. */
    private void value(@Nullable String name, @Nullable Object value, FieldDescriptor field, FieldDescriptor target) {
        if (value == null || value instanceof EnumValueDescriptor) {
            visitor.scalar(name, Kind.TEXT, () -> symbol((EnumValueDescriptor) value, field, target));
        } else if (value instanceof Message message) {
            message(name, message, ProtobufFields.messageType(field, target));
        } else if (value instanceof Float || value instanceof Double) {
            visitor.number(name, (Number) value);
        } else {
            Kind kind = value instanceof Number ? Kind.NUMBER : value instanceof Boolean ? Kind.BOOLEAN : Kind.TEXT;
            visitor.scalar(name, kind, () -> text(value, field));
        }
    }

    private static String text(Object value, FieldDescriptor field) {
        return switch (field.getType()) {
            case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
            case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
            case BYTES -> Base64.getEncoder().encodeToString(((ByteString) value).toByteArray());
            default -> value.toString();
        };
    }

    private static String symbol(@Nullable EnumValueDescriptor value, FieldDescriptor field, FieldDescriptor target) {
        if (value == null || field.getEnumType().findValueByNumber(value.getNumber()) == null) {
            throw unknownEnumValue(field);
        }
        return ProtobufFields.symbol(value, (target.getJavaType() == JavaType.ENUM ? target : field).getEnumType());
    }

    static UnreadableException unknownEnumValue(FieldDescriptor field) {
        return new UnreadableException(
                "Protobuf field " + field.getFullName() + " has an unknown enum value; update the channel's schema");
    }

    /**
     * Streams an {@code Any} as an object with {@code type_url} and {@code value}. If the schema knows the packed
     * message's type, the object also gets that message's fields.
     */
    private void any(@Nullable String name, Message any) {
        String url = (String) any.getField(fieldOf(any, 1));
        Descriptor type = schema.writersType(url);
        visitor.begin(name, Kind.OBJECT);
        visitor.nextIsAlsoNamed(List.of("@type"));
        visitor.scalar("type_url", Kind.TEXT, () -> url);
        boolean inline = type != null && Form.of(type) == Form.FIELDS;
        // Omit the raw bytes of a nested Any of a known type. The outer Any's bytes already contain them, so they would
        // be repeated at each level.
        if (type == null || (inline && openAnys == 0 && type.findFieldByName("value") == null)) {
            field("value", any, fieldOf(any, 2), fieldOf(any, 2));
        }
        if (type != null) {
            Message content = packed.parse((ByteString) any.getField(fieldOf(any, 2)), type);
            openAnys++;
            if (inline) {
                requireKnownTypes(content);
                fields(content, Objects.requireNonNullElse(schema.mainType(url), type));
            } else {
                message("value", content, type);
            }
            openAnys--;
        }
        visitor.end();
    }

    /**
     * Streams a {@code Struct}, {@code Value} or {@code ListValue}, each of which has one field set. The library's JSON
     * printer is avoided, because it would write 4711 as 4711.0.
     */
    private void struct(@Nullable String name, Message message) {
        boolean isValue = message.getDescriptorForType().getName().equals("Value");
        FieldDescriptor field =
                isValue ? message.getAllFields().keySet().stream().findFirst().orElse(null) : fieldOf(message, 1);
        if (field == null || field.getJavaType() == JavaType.ENUM) {
            visitor.scalar(name, Kind.NULL, () -> "null");
        } else {
            field(name, message, field, field);
        }
    }

    private void wrapper(@Nullable String name, Message message) {
        FieldDescriptor field = fieldOf(message, 1);
        if (field.getJavaType() == JavaType.LONG) { // Protobuf's JSON writes 64-bit integers as strings
            visitor.scalar(name, Kind.TEXT, () -> text(message.getField(field), field));
        } else {
            field(name, message, field, field);
        }
    }

    private void printed(@Nullable String name, Message message) {
        try {
            JsonSource.of(JsonFormat.printer().print(message)).accept(name, visitor);
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw TopicSchema.mismatch("Protobuf", e);
        }
    }

    private static FieldDescriptor fieldOf(Message message, int number) {
        return message.getDescriptorForType().findFieldByNumber(number);
    }
}
