package io.github.flowablepubsub.reading;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The schema of a Protobuf topic: one message type. */
final class ProtobufSchema extends TopicSchema {
    private static final Pattern LONG_NUMBER = Pattern.compile("[\\p{Nd}.eE+-]{10000,}+");

    private final Descriptor type;

    private ProtobufSchema(Descriptor type) {
        this.type = type;
    }

    static TopicSchema of(Object descriptor) {
        if (descriptor instanceof Descriptor type) {
            return new ProtobufSchema(type);
        }
        throw new IllegalArgumentException("The class is not a message; write a nested class as Outer$Message");
    }

    /**
     * Loads a message type from a descriptor set. Without a name it takes the only message of the last file, because
     * protoc lists imports first.
     */
    static TopicSchema parse(byte[] descriptorSet, @Nullable String messageType) {
        List<Descriptor> types = new ArrayList<>();
        for (FileDescriptor file : files(descriptorSet)) {
            if (messageType == null) {
                types.clear();
            }
            types.addAll(file.getMessageTypes());
        }
        List<Descriptor> matches = types.stream()
                .filter(type -> messageType == null || type.getFullName().equals(messageType))
                .toList();
        if (matches.size() != 1) {
            throw new IllegalArgumentException("Set schema.messageType to one of "
                    + types.stream().map(Descriptor::getFullName).toList());
        }
        return new ProtobufSchema(matches.get(0));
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
        return parse(definition, type.getFullName());
    }

    @Override
    boolean has(List<String> path) {
        return ProtobufSource.has(type, path);
    }

    @Override
    TreeSource binary(byte[] body, Limits limits) {
        try {
            ProtobufSize.check(body, type, limits);
            return new ProtobufSource(DynamicMessage.parseFrom(type, body));
        } catch (IOException | RuntimeException e) {
            throw mismatch("Protobuf", e);
        }
    }

    /**
     * Parses Protobuf JSON. Unknown names are refused, because ignoring them would also read an unknown enum value as
     * the default one.
     */
    @Override
    TreeSource json(JsonSource body, Limits limits) {
        body.checkAsTree(limits, 3); // the library holds a Gson tree, builders and the message at once

        refuseLongNumbers(body, limits);
        try (Reader text = body.text().openStream()) {
            DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
            JsonFormat.parser().merge(text, message);
            return new ProtobufSource(message.build());
        } catch (IOException | RuntimeException e) {
            throw mismatch("Protobuf", e);
        }
    }

    /** Refuses very long quoted numbers, which the Protobuf library parses in quadratic time. */
    private static void refuseLongNumbers(JsonSource body, Limits limits) {
        body.accept(new TreeVisitor(limits) {
            @Override
            void onScalar(@Nullable String name, Kind kind, Supplier<String> text) {
                if (LONG_NUMBER.matcher(text.get()).matches()) {
                    throw new UnreadableException("A quoted number in the body is too long; fix the publisher");
                }
            }
        });
    }
}
