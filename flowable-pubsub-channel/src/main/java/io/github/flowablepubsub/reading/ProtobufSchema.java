package io.github.flowablepubsub.reading;

import com.google.common.base.Suppliers;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.util.JsonFormat.TypeRegistry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The message type of a Protobuf topic, both in the publisher's schema revision and in the channel's main schema. */
final class ProtobufSchema extends TopicSchema {

    /** A message type, and all types of its descriptor set. */
    private record Declared(Descriptor type, TypeRegistry types) {}

    private final Declared writer;
    private final Declared main;
    private final Supplier<Boolean> otherMessageTypes = Suppliers.memoize(this::findOtherMessageTypes);

    private ProtobufSchema(Declared writer, Declared main) {
        this.writer = writer;
        this.main = main;
    }

    static TopicSchema of(Object descriptor) {
        if (descriptor instanceof Descriptor type) {
            Declared declared =
                    new Declared(type, TypeRegistry.newBuilder().add(type).build());
            return new ProtobufSchema(declared, declared);
        }
        throw new IllegalArgumentException("The class is not a message; write a nested class as Outer$Message");
    }

    static TopicSchema parse(byte[] descriptorSet, @Nullable String messageType) {
        Declared declared = declared(descriptorSet, messageType);
        return new ProtobufSchema(declared, declared);
    }

    /**
     * Loads a message type from a descriptor set. If {@code messageType} is null, the set's last file must declare
     * exactly one type, which is used. The last file is the main file, because protoc lists imports first.
     */
    private static Declared declared(byte[] descriptorSet, @Nullable String messageType) {
        TypeRegistry.Builder registry = TypeRegistry.newBuilder();
        List<Descriptor> candidates = new ArrayList<>();
        for (FileDescriptor file : files(descriptorSet)) {
            if (messageType == null) {
                candidates.clear();
            }
            candidates.addAll(file.getMessageTypes());
            registry.add(file.getMessageTypes());
        }
        TypeRegistry types = registry.build();
        Descriptor only = candidates.size() == 1 ? candidates.get(0) : null;
        Descriptor type = messageType == null ? only : types.find(messageType);
        if (type == null) {
            throw new IllegalArgumentException("Set schema.messageType to one of " + names(candidates));
        }
        return new Declared(type, types);
    }

    private static List<String> names(List<Descriptor> types) {
        return types.stream().map(Descriptor::getFullName).toList();
    }

    private static Collection<FileDescriptor> files(byte[] descriptorSet) {
        Map<String, FileDescriptor> files = new LinkedHashMap<>();
        try {
            for (FileDescriptorProto file :
                    FileDescriptorSet.parseFrom(descriptorSet).getFileList()) {
                files.put(
                        file.getName(),
                        FileDescriptor.buildFrom(
                                file,
                                file.getDependencyList().stream()
                                        .filter(files::containsKey)
                                        .map(files::get)
                                        .toArray(FileDescriptor[]::new)));
            }
            return files.values();
        } catch (InvalidProtocolBufferException | DescriptorValidationException e) {
            throw new IllegalArgumentException(
                    "Not a complete descriptor set; create it with protoc --include_imports --descriptor_set_out", e);
        }
    }

    @Override
    TopicSchema revision(byte[] definition) {
        return new ProtobufSchema(declared(definition, main.type().getFullName()), main);
    }

    @Override
    TopicSchema withMessageType(String name) {
        Descriptor type = main.types().find(name);
        if (type == null) {
            throw new IllegalArgumentException("schema.events names the unknown message type " + name
                    + "; use a full name such as " + names(main.type().getFile().getMessageTypes()));
        }
        Declared declared = new Declared(type, main.types());
        Descriptor written = writer.types().find(name);
        return new ProtobufSchema(written == null ? declared : new Declared(written, writer.types()), declared);
    }

    String typeName() {
        return main.type().getFullName();
    }

    /**
     * Returns whether the {@code .proto} file declares message types other than this type and the types that its fields
     * use.
     */
    boolean hasOtherMessageTypes() {
        return otherMessageTypes.get();
    }

    private boolean findOtherMessageTypes() {
        Set<Descriptor> parts = new HashSet<>();
        collectParts(main.type(), parts);
        return !parts.containsAll(main.type().getFile().getMessageTypes());
    }

    private static void collectParts(Descriptor type, Set<Descriptor> parts) {
        if (parts.add(type)) {
            type.getFields().stream()
                    .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
                    .forEach(field -> collectParts(field.getMessageType(), parts));
        }
    }

    /** Returns the type that the URL of an {@code Any} names, as the writer declares it; null if it is unknown. */
    @Nullable
    Descriptor writersType(String url) {
        Descriptor written = find(writer.types(), url);
        return written == null ? mainType(url) : written;
    }

    @Nullable
    Descriptor mainType(String url) {
        return find(main.types(), url);
    }

    static @Nullable Descriptor find(TypeRegistry types, String url) {
        return types.find(url.substring(url.lastIndexOf('/') + 1));
    }

    @Override
    boolean has(List<String> path) {
        return ProtobufFields.has(writer.type(), main.type(), path);
    }

    @Override
    TreeSource binary(byte[] body, Limits limits) {
        return source(
                () -> new ProtobufBinary(limits).parse(UnsafeByteOperations.unsafeWrap(body), writer.type()),
                Map.of(),
                limits);
    }

    @Override
    TreeSource json(byte[] body, Limits limits) {
        ProtobufJson json = new ProtobufJson(writer.types(), new HashMap<>());
        return source(() -> json.parse(body, writer.type(), limits), json.unknownBeside(), limits);
    }

    /**
     * Returns a source that parses the body on first use, because the event key may yet select another message type.
     */
    private TreeSource source(Supplier<Message> parse, Map<FieldDescriptor, String> unknownBeside, Limits limits) {
        Supplier<Message> message = Suppliers.memoize(parse::get);
        return new TreeSource() {
            @Override
            public void accept(TreeVisitor visitor) {
                new ProtobufWalk(ProtobufSchema.this, unknownBeside, limits, visitor)
                        .message(null, message.get(), main.type());
            }

            @Override
            public String alias(String name) {
                return ProtobufFields.camelCase(name);
            }

            @Override
            public boolean lastNameWins() {
                return true; // Protobuf specifies this for the keys of a map
            }

            @Override
            public boolean hasOnlyDefaults() {
                return message.get().getAllFields().isEmpty();
            }
        };
    }
}
