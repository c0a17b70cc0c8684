package io.github.flowablepubsub.reading;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.DelegateExpressions;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.pipeline.EventDefinitions;
import io.github.flowablepubsub.channel.pipeline.MessageReader;
import io.github.flowablepubsub.channel.pipeline.ReadResult;
import io.github.flowablepubsub.channel.pipeline.SchemaRevisions;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.zip.DeflaterInputStream;
import java.util.zip.GZIPOutputStream;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.cfg.StandaloneEventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.configurator.EventRegistryEngineConfigurator;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.json.converter.EventJsonConverter;
import org.flowable.eventregistry.model.EventModel;

/**
 * A test fixture that deploys channels to a real engine, and passes messages directly to the {@code MessageReader},
 * bypassing Pub/Sub and the inbox.
 */
public final class ReaderLab implements AutoCloseable {
    public final EventRegistryEngineConfiguration registry = new StandaloneEventRegistryEngineConfiguration();
    public final Map<Object, Object> beans = new HashMap<>();

    /** Stands in for Pub/Sub's schema service. */
    public volatile SchemaRevisions.Service schemas = (channel, revision) -> {
        throw new UnreadableException("No schema service");
    };

    private final PubSubServer server = PubSubServer.start();
    private final ChannelRegistry channels = new ChannelRegistry(name -> name);
    private final Node node;
    private final MessageReader reader;
    private int deployed;

    public ReaderLab() {
        registry.setBeans(beans);
        node = Node.start(
                TestDatabase.H2.create(), Node.settings(server.endpoint()).setAutoStart(false), engine -> {
                    engine.setAsyncExecutorActivate(false);
                    engine.setEventRegistryConfigurator(
                            new EventRegistryEngineConfigurator().setEventEngineConfiguration(registry));
                });
        reader = new MessageReader(
                new EventDefinitions(registry),
                new DelegateExpressions(registry),
                (channel, revision) -> schemas.definition(channel, revision));
    }

    /** Replaces single quotes with double quotes, so that tests can write JSON without escapes. */
    static String json(String text) {
        return text.replace('\'', '"');
    }

    static byte[] gzip(byte[] content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            out.write(content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static byte[] zlib(byte[] content) {
        try (InputStream deflated = new DeflaterInputStream(new ByteArrayInputStream(content))) {
            return deflated.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the JSON of an event definition. {@code fields} is a space-separated list of {@code name:type}, each with
     * optional flags: {@code :key} for a correlation parameter, {@code :header}, and {@code :full} for the full
     * payload. Example: {@code id:string:key all::full job:string:header}.
     */
    static String event(String key, String fields) {
        List<String> payload = new ArrayList<>();
        for (String field : fields.split(" ", -1)) {
            String[] parts = field.split(":", -1);
            String type = parts[1].isEmpty() ? "" : "'type': '" + parts[1] + "', ";
            payload.add("{'name': '%s', %s'correlationParameter': %s, 'header': %s, 'isFullPayload': %s}"
                    .formatted(
                            parts[0],
                            type,
                            field.contains(":key"),
                            field.contains(":header"),
                            field.contains(":full")));
        }
        return json("{'key': '%s', 'payload': %s}".formatted(key, payload));
    }

    /**
     * Deploys a new event with the given fields, and an inbound channel for it. The placeholder {@code EVENT} in the
     * options is replaced by the generated event key.
     */
    public Channel channel(String fields, String options) {
        String key = "c" + ++deployed;
        String more = options.isEmpty() ? "" : ", " + json(options).replace("EVENT", key);
        node.deployEvents(Map.of(
                key + ".event",
                event(key, fields),
                key + ".channel",
                Models.channel(key, key + "-sub", "{}", json("{'fixedValue': '" + key + "'}"), more)));
        channels.reconcile(registry);
        return new Channel(reader, channels.find(new ChannelId(key, "")).orElseThrow());
    }

    /**
     * Deploys an outbound channel. The returned function sends an event with every field set to the function's
     * argument, and returns the published Pub/Sub message.
     */
    Function<Object, PubsubMessage> sender(String fields, String options) {
        String key = "out" + ++deployed;
        server.createTopic(key);
        node.deployEvents(Map.of(
                key + ".channel",
                json("{'key': '%s', 'channelType': 'outbound', 'type': 'pubsub', 'topic': '%s', %s}"
                        .formatted(key, key, options))));
        EventModel event = new EventJsonConverter().convertToEventModel(event(key, fields));
        return value -> {
            List<EventPayloadInstance> payload = new ArrayList<>();
            event.getPayload().forEach(field -> payload.add(new EventPayloadInstanceImpl(field, value)));
            node.send(key, new EventInstanceImpl(key, payload));
            return Iterables.getLast(server.published(key));
        };
    }

    /** A deployed channel. */
    public record Channel(MessageReader reader, RegisteredChannel registered) {
        static Incoming message(byte[] body, Map<String, String> attributes) {
            return new Incoming(body, attributes, "1", null, OffsetDateTime.parse("2026-01-01T00:00Z"));
        }

        public Result read(byte[] body, Map<String, String> attributes) {
            return new Result(reader.read(registered, message(body, attributes)));
        }

        Result read(byte[] body) {
            return read(body, Map.of());
        }

        Result read(String body) {
            return read(json(body).getBytes(UTF_8));
        }
    }

    /** The result of reading a message. */
    public record Result(ReadResult reading) {
        public Map<String, Object> values() {
            assertThat(reading).isInstanceOf(ReadResult.Events.class);
            Map<String, Object> values = new LinkedHashMap<>();
            ((ReadResult.Events) reading)
                    .events()
                    .get(0)
                    .getPayloadInstances()
                    .forEach(field -> values.put(field.getDefinitionName(), field.getValue()));
            return values;
        }

        /**
         * Asserts that the message is unreadable, and returns the loggable part of its error, without the exception
         * messages that may quote the body.
         */
        String problem() {
            assertThat(reading).isInstanceOf(ReadResult.Unreadable.class);
            String error = ((ReadResult.Unreadable) reading).problem().stored();
            return error.substring(0, error.indexOf(Reason.MESSAGES));
        }

        boolean parked() {
            return reading instanceof ReadResult.Unreadable;
        }

        /**
         * Returns the field values, or the error if the message is parked, with double quotes replaced by single
         * quotes.
         */
        String text() {
            return (parked() ? problem() : values().toString()).replace('"', '\'');
        }
    }

    @Override
    public void close() {
        node.close();
        server.close();
    }
}
