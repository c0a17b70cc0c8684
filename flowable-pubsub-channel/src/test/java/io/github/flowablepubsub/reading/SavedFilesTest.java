package io.github.flowablepubsub.reading;

import static io.github.flowablepubsub.reading.ReaderLab.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.github.flowablepubsub.lab.LogLines;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.flowable.eventregistry.model.EventPayload;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that each deployed file is read correctly, or is refused with an error that names the file and the cause. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SavedFilesTest {
    private final ReaderLab lab = new ReaderLab();

    @AfterAll
    void stop() {
        lab.close();
    }

    private String deploy(String name, byte[] content) {
        return lab.registry
                .getEventRepositoryService()
                .createDeployment()
                .addInputStream(name, new ByteArrayInputStream(content))
                .deploy()
                .getId();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            a.event | UTF-8 | `` | is empty
            a.event | UTF-8 | [{'key': 'a'}] | has no key
            a.event | UTF-8 | {'key': 'a', 'payload': {'name': 'id'}} | payload is not an array
            a.event | UTF-8 | {'key': 'a', 'payload': {'id': 'string'}} | payload is not an array
            a.event | UTF-8 | {'key': 'a', 'correlationParameters': 'id'} | correlationParameters is not an array
            a.event | windows-1252 | {'key': 'größe'} | is not valid UTF-8; save it as UTF-8
            a.event | Shift_JIS | {'key': '東京'} | is not valid UTF-8; save it as UTF-8
            a.channel | windows-1250 | {'key': 'Łódź'} | is not valid UTF-8; save it as UTF-8
            a.channel | UTF-8 | ` ` | is empty
            a.channel | UTF-8 | {'key': 'a', 'ty | not valid JSON
            a.channel | UTF-8 | {'channelType': 'outbound', 'type': 'pubsub', 'topic': 't'} | without key
            a.channel | UTF-8 | {'key': 'a', 'channelType': 'outbound', 'type': 'pubsub', 'topik': 't'} | topik
            a.channel | UTF-8 | [] | Flowable
            a.channel | UTF-8 | {'key': 'a', 'channelType': 'outbound', 'type': 'pubSub'} | pubSub
            a.channel | UTF-8 | {'key': 'a', 'channelType': 'Outbound', 'type': 'pubsub'} | Outbound
            """)
    void aDeploymentErrorNamesTheInvalidFileAndTheCause(String name, Charset encoding, String content, String cause) {
        assertThatThrownBy(() -> deploy(name, json(content).getBytes(encoding)))
                .hasStackTraceContaining(name)
                .hasStackTraceContaining(cause);
    }

    /** The encodings that editors and PowerShell offer, with and without a byte-order mark. */
    static Stream<Arguments> unicode() {
        return Stream.of("UTF-8", "UTF-16LE", "UTF-16BE")
                .flatMap(encoding -> Stream.of(arguments(encoding, ""), arguments(encoding, "\uFEFF")));
    }

    @ParameterizedTest
    @MethodSource("unicode")
    void eventAndChannelFilesInUnicodeAreStoredAsPlainUtf8(Charset encoding, String mark) throws IOException {
        String event = json("{\r\n\t'key': 'größe',\r\n\t'payload': [{'name': '€😀'}]\r\n}\r\n");
        String channel =
                json("{'key': 'größe',\r\n'channelType': 'outbound', 'type': 'pubsub', 'topic': 'orders'}\r\n");

        assertThat(stored("a.event", (mark + event).getBytes(encoding))).isEqualTo(event);
        assertThat(stored("a.channel", (mark + channel).getBytes(encoding))).isEqualTo(channel);
        assertThat(storedFields("größe")).containsExactly("€😀");
    }

    private String stored(String name, byte[] content) throws IOException {
        try (InputStream file =
                lab.registry.getEventRepositoryService().getResourceAsStream(deploy(name, content), name)) {
            return new String(file.readAllBytes(), UTF_8);
        }
    }

    private List<String> storedFields(String event) {
        lab.registry.getEventDefinitionCache().clear();
        return lab.registry.getEventRepositoryService().getEventModelByKey(event).getPayload().stream()
                .map(EventPayload::getName)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "{}", "null", "''"})
    void anEventFileMayHaveNoFields(String payload) {
        deploy("none.event", json("{'key': 'none', 'payload': " + payload + "}").getBytes(UTF_8));

        assertThat(storedFields("none")).isEmpty();
    }

    @Test
    void aStoredEventFileWhosePayloadIsNoArrayStillOpens_andMayBeDeployedAgainUnlessItIsEdited() {
        String stored = json("{'key': 'old', 'payload': {'name': 'id'}}");
        String deployment = deploy("old.event", json("{'key': 'old'}").getBytes(UTF_8));
        lab.registry.getCommandExecutor().execute(command -> {
            var resources = lab.registry.getResourceEntityManager();
            resources.findResourcesByDeploymentId(deployment).forEach(resources::delete);
            var file = resources.create();
            file.setName("old.event");
            file.setDeploymentId(deployment);
            file.setBytes(stored.getBytes(UTF_8));
            resources.insert(file);
            return null;
        });
        assertThat(storedFields("old")).isEmpty();
        deploy("old.event", stored.getBytes(UTF_8));

        assertThatThrownBy(() -> deploy("old.event", stored.replace("id", "no").getBytes(UTF_8)))
                .hasMessageContaining("Write them in [ ]");
        deploy("old.event", json("{'key': 'old', 'payload': [{'name': 'no'}]}").getBytes(UTF_8));
        assertThat(storedFields("old")).containsExactly("no");
    }

    @Test
    void anEventFileWithANamelessFieldDeploysWithAWarning() {
        try (LogLines log = new LogLines()) {
            deploy(
                    "b.event",
                    json("{'key': 'b', 'payload': [{'name': 'id'}, {}]}").getBytes(UTF_8));

            assertThat(log.all().toString()).contains("b.event has a field without a name");
        }
        assertThat(storedFields("b")).containsExactly("id");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            avro | UTF-8 | `` | is empty
            avro | windows-1252 | {'type': 'string', 'doc': 'größe'} | is not valid UTF-8; save it as UTF-8
            avro | UTF-8 | {'type': 'record'} | No name
            protobuf | UTF-8 | `` | is empty
            protobuf | UTF-8 | syntax = 'proto3'; | protoc
            """)
    void aSchemaErrorNamesTheFile(String format, Charset encoding, String content, String cause, @TempDir Path folder)
            throws IOException {
        Path file = Files.writeString(folder.resolve("order.schema"), json(content), encoding);

        assertThatThrownBy(() -> channel(format, file))
                .hasStackTraceContaining("order.schema")
                .hasStackTraceContaining(cause);
    }

    @ParameterizedTest
    @MethodSource("unicode")
    void anAvroSchemaInUnicodeIsRead(Charset encoding, String mark, @TempDir Path folder) throws IOException {
        String schema = "{'type': 'record', 'name': 'O', 'fields': [{'name': 'größe', 'type': 'int'}]}";
        Path file = Files.writeString(folder.resolve("order.avsc"), mark + json(schema), encoding);

        ReaderLab.Channel channel = channel("avro", file);

        assertThat(channel.read("\2").text()).isEqualTo("{größe=1}");
        byte[] body = json(mark + "{'größe': 1}\r\n").getBytes(UTF_8);
        assertThat(channel.read(body, Map.of("googclient_schemaencoding", "JSON"))
                        .text())
                .isEqualTo("{größe=1}");
    }

    private ReaderLab.Channel channel(String format, Path schema) {
        return lab.channel(
                "größe:integer",
                "'deserializerType': '%s', 'schema': {'resource': 'file:%s'}"
                        .formatted(format, schema.toString().replace('\\', '/')));
    }
}
