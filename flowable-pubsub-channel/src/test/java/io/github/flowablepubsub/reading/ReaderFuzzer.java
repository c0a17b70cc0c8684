package io.github.flowablepubsub.reading;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.github.flowablepubsub.channel.ChannelConfigReader;
import io.github.flowablepubsub.channel.PubSubInboundChannelModel;
import io.github.flowablepubsub.channel.PubSubOutboundChannelModel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.flowable.common.engine.api.FlowableIllegalArgumentException;

/** Jazzer target for bodies and channel files; see {@code docs/message-formats.md}. The first byte chooses the reader. */
public final class ReaderFuzzer {
    private static final String FIELDS = "orderId:string:key n:integer d:double b:boolean j:json";
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final ChannelConfigReader FILES = new ChannelConfigReader(text -> text, Map.of());
    private static final List<Consumer<byte[]>> READERS = new ArrayList<>();
    private static ReaderLab lab;

    private ReaderFuzzer() {}

    public static void fuzzerInitialize() {
        lab = new ReaderLab();
        READERS.add(ReaderFuzzer::channelFile);
        body(FIELDS, "'mapping': {'root': '/data', 'fields': {'n': '/l/1'}}", Map.of());
        body(FIELDS + " all::full", "", Map.of());
        body(FIELDS, "'deserializerType': 'xml'", Map.of());
        body(FIELDS, "'deserializerType': 'xml', 'mapping': {'fields': {'n': '//n/@v'}}", Map.of());
        body("all::full", "'deserializerType': 'raw'", Map.of());
        for (String format :
                List.of(SchemasTest.AVRO, SchemasTest.PROTOBUF, SchemasTest.protobuf(FileDescriptorProto.class))) {
            body(FIELDS + " all::full", format, SchemasTest.written("BINARY", "new"));
            body(FIELDS + " all::full", format, SchemasTest.written("JSON", "new"));
        }
    }

    public static void fuzzerTestOneInput(byte[] input) {
        if (input.length > 0) {
            READERS.get(Byte.toUnsignedInt(input[0]) % READERS.size())
                    .accept(Arrays.copyOfRange(input, 1, input.length));
        }
    }

    public static void fuzzerTearDown() {
        lab.close();
    }

    /** These channels have no beans, so the catch-all for unexpected exceptions counts as a crash. */
    private static void body(String fields, String options, Map<String, String> attributes) {
        var channel = lab.channel(fields, options);
        READERS.add(body -> {
            var result = channel.read(body, attributes);
            if (result.parked() && result.problem().startsWith("Reading failed")) {
                throw new AssertionError(result.reading());
            }
        });
    }

    private static void channelFile(byte[] content) {
        try {
            Map<String, Object> file = JSON.readerForMapOf(Object.class).readValue(content);
            if (file == null) {
                return;
            }
            if (file.get("schema") instanceof Map<?, ?> schema) { // generated names must not open files or load classes
                schema.remove("resource");
                schema.remove("className");
            }
            if ("outbound".equals(file.get("channelType"))) {
                FILES.read(new PubSubOutboundChannelModel(file));
            } else {
                FILES.read(new PubSubInboundChannelModel(file));
            }
        } catch (IOException | FlowableIllegalArgumentException refused) {
            // The expected answer to a bad file.
        }
    }
}
