package io.github.flowablepubsub.reading;

import com.google.common.base.CaseFormat;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Streams a Protobuf message with the field names of its {@code .proto} file. */
record ProtobufSource(Message root) implements TreeSource {

    /** Well-known types that have a JSON form of their own. */
    private static final Pattern WELL_KNOWN =
            Pattern.compile("google/protobuf/(timestamp|duration|wrappers|struct|field_mask)\\.proto");

    @Override
    public void accept(TreeVisitor visitor) {
        message(null, root, visitor);
    }

    /**
     * Returns the camel-case form of a name, because Protobuf's JSON accepts both {@code order_id} and {@code orderId}.
     */
    @Override
    public String alias(String name) {
        return camelCase(name);
    }

    /** Returns whether a message of the type can have a value at the path; true if that depends on the message. */
    static boolean has(Descriptor type, List<String> path) {
        String file = type.getFile().getName();
        if (path.isEmpty() || file.matches("google/protobuf/(struct|any)\\.proto")) {
            return true;
        }
        String name = path.get(0);
        return !WELL_KNOWN.matcher(file).matches()
                && type.getFields().stream()
                        .filter(field -> name.equals(field.getName()) || name.equals(camelCase(field.getName())))
                        .anyMatch(field -> has(field, path.subList(1, path.size())));
    }

    private static boolean has(FieldDescriptor field, List<String> path) {
        if (path.isEmpty() || field.isMapField()) {
            return true;
        } else if (field.isRepeated() && !TopicSchema.isIndex(path.get(0))) {
            return false;
        }
        List<String> rest = path.subList(field.isRepeated() ? 1 : 0, path.size());
        return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                ? has(field.getMessageType(), rest)
                : rest.isEmpty();
    }

    private static String camelCase(String name) {
        return name.contains("_") ? CaseFormat.LOWER_UNDERSCORE.to(CaseFormat.LOWER_CAMEL, name) : name;
    }

    private static void message(@Nullable String name, Message message, TreeVisitor visitor) {
        Descriptor type = message.getDescriptorForType();
        requireKnownTypes(message);
        if (WELL_KNOWN.matcher(type.getFile().getName()).matches()) {
            wellKnown(message).accept(name, visitor);
            return;
        }
        visitor.begin(name, Kind.OBJECT);
        for (FieldDescriptor field : type.getFields()) {
            if (field.isRepeated()) {
                repeated(field, (List<?>) message.getField(field), visitor);
            } else if (!field.hasPresence()
                    || message.hasField(field)
                    || (field.hasDefaultValue() && field.getContainingOneof() == null)) {
                value(field.getName(), field, message.getField(field), visitor);
            }
        }
        visitor.end();
    }

    /**
     * Refuses a field that was written with another type. The Protobuf library would set its value aside and report the
     * default.
     */
    private static void requireKnownTypes(Message message) {
        for (int number : message.getUnknownFields().asMap().keySet()) {
            FieldDescriptor field = message.getDescriptorForType().findFieldByNumber(number);
            if (field != null) {
                throw new UnreadableException("Protobuf field " + field.getFullName()
                        + " was written with another type; add the message's revision to schema.revisions");
            }
        }
    }

    private static JsonSource wellKnown(Message message) {
        try {
            return JsonSource.of(JsonFormat.printer().print(message));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw TopicSchema.mismatch("Protobuf", e);
        }
    }

    private static void repeated(FieldDescriptor field, List<?> elements, TreeVisitor visitor) {
        visitor.begin(field.getName(), field.isMapField() ? Kind.OBJECT : Kind.ARRAY);
        for (Object element : elements) {
            if (field.isMapField() && element instanceof Message entry) {
                requireKnownTypes(entry);
                FieldDescriptor key = field.getMessageType().findFieldByName("key");
                FieldDescriptor value = field.getMessageType().findFieldByName("value");
                value(text(key, entry.getField(key)), value, entry.getField(value), visitor);
            } else {
                value(null, field, element, visitor);
            }
        }
        visitor.end();
    }

    private static void value(@Nullable String name, FieldDescriptor field, Object value, TreeVisitor visitor) {
        switch (field.getJavaType()) {
            case MESSAGE -> message(name, (Message) value, visitor);
            case FLOAT, DOUBLE -> visitor.number(name, (Number) value);
            case INT, LONG -> visitor.scalar(name, Kind.NUMBER, () -> text(field, value));
            case BOOLEAN -> visitor.scalar(name, Kind.BOOLEAN, value::toString);
            case STRING, BYTE_STRING, ENUM -> visitor.scalar(name, Kind.TEXT, () -> text(field, value));
        }
    }

    private static String text(FieldDescriptor field, Object value) {
        return switch (field.getType()) {
            case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
            case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
            case BYTES -> Base64.getEncoder().encodeToString(((ByteString) value).toByteArray());
            case ENUM -> symbol(field, (EnumValueDescriptor) value);
            default -> value.toString();
        };
    }

    private static String symbol(FieldDescriptor field, EnumValueDescriptor value) {
        if (field.getEnumType().findValueByNumber(value.getNumber()) == null) {
            throw new UnreadableException("Protobuf field " + field.getFullName()
                    + " has an unknown enum value; update the channel's schema");
        }
        return value.getName();
    }
}
