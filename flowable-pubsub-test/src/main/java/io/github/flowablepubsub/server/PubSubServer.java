package io.github.flowablepubsub.server;

import com.google.protobuf.ByteString;
import com.google.pubsub.v1.Encoding;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.Schema;
import com.google.pubsub.v1.SchemaSettings;
import com.google.pubsub.v1.Topic;
import io.github.flowablepubsub.server.broker.IamService;
import io.github.flowablepubsub.server.broker.LiveSubscription;
import io.github.flowablepubsub.server.broker.LiveTopic;
import io.github.flowablepubsub.server.broker.PublisherService;
import io.github.flowablepubsub.server.broker.Registry;
import io.github.flowablepubsub.server.broker.ResourceNames;
import io.github.flowablepubsub.server.broker.SchemaService;
import io.github.flowablepubsub.server.broker.SubscriberService;
import io.github.flowablepubsub.server.broker.SubscriptionCounts;
import io.github.flowablepubsub.server.broker.Timers;
import io.github.flowablepubsub.server.support.Polling;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * An in-memory Google Pub/Sub server for tests and demos. It runs in this process, on plaintext gRPC and the loopback
 * address only.
 *
 * <p>It supports topics, subscriptions, publishing, streaming and unary pull, acks, nacks, ack deadlines, ordering
 * keys, dead-letter and retry policies, exactly-once delivery, message retention and seek to a time. Filters, push,
 * snapshots and schema administration are refused with {@code UNIMPLEMENTED}, never silently ignored; tests set up
 * schemas with {@link #commitSchema}. Messages are kept until they are acked, their retention ends, or the server is
 * closed.
 *
 * <p>Names may be short ({@code orders}, in project {@value #PROJECT}) or full ({@code projects/P/topics/orders}). All
 * methods are thread safe. Where Pub/Sub would return an error, they throw an {@link io.grpc.StatusRuntimeException}
 * with its code: {@code NOT_FOUND} for an unknown topic or subscription, {@code ALREADY_EXISTS} or
 * {@code INVALID_ARGUMENT}.
 *
 * <pre>{@code
 * try (PubSubServer pubSub = PubSubServer.start()) {
 *     pubSub.createTopic("orders");
 *     pubSub.createSubscription("orders-sub", "orders");
 *     // Connect the application under test to pubSub.endpoint().
 *     pubSub.publish("orders", "{\"orderId\": \"4711\"}");
 *     pubSub.awaitEmpty("orders-sub", Duration.ofSeconds(10));
 * }
 * }</pre>
 */
public final class PubSubServer implements AutoCloseable {

    /** The project of topics and subscriptions that are given by their short name. */
    public static final String PROJECT = ResourceNames.DEFAULT_PROJECT;

    private static final String HOST = "127.0.0.1";
    // Twice the message size limit, so that an oversized message gets a readable error instead of a transport failure.
    private static final int MAX_INBOUND_BYTES = 20 * 1024 * 1024;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final Registry registry;
    private final SchemaService schemas;
    private final Timers timers;
    private final Server server;

    private PubSubServer(int port, InstantSource clock, List<ServerInterceptor> interceptors) {
        registry = new Registry(clock);
        schemas = registry.schemas();
        timers = new Timers(registry::sweep);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress(loopback(), port))
                .maxInboundMessageSize(MAX_INBOUND_BYTES)
                // Accept HTTP/2 keep-alive pings at any rate. By default, gRPC disconnects clients that ping often.
                .permitKeepAliveTime(1, TimeUnit.MILLISECONDS)
                .permitKeepAliveWithoutCalls(true)
                .addService(new PublisherService(registry))
                .addService(new SubscriberService(registry, timers))
                .addService(schemas)
                .addService(new IamService().definition());
        interceptors.forEach(builder::intercept);
        server = builder.build();
    }

    /**
     * Starts a server on a free port. The caller must close the server.
     *
     * @throws UncheckedIOException if the server cannot listen on a port
     */
    public static PubSubServer start() {
        return start(0);
    }

    /**
     * Starts a server on the given port. The caller must close the server.
     *
     * @param port TCP port on 127.0.0.1, 0 for any free port
     * @throws UncheckedIOException if the server cannot listen on the port, for instance because the port is taken
     */
    public static PubSubServer start(int port) {
        return start(port, InstantSource.system());
    }

    /**
     * Starts a server that uses the given clock for publish times and message retention. Ack deadlines and backoffs run
     * in real time. The caller must close the server.
     *
     * @param port TCP port on 127.0.0.1, 0 for any free port
     * @throws UncheckedIOException if the server cannot listen on the port, for instance because the port is taken
     */
    public static PubSubServer start(int port, InstantSource clock) {
        return start(port, clock, List.of());
    }

    /** Starts a server on a free port. All gRPC calls pass through the interceptor, which can inject faults. */
    static PubSubServer start(ServerInterceptor interceptor) {
        return start(0, InstantSource.system(), List.of(interceptor));
    }

    private static PubSubServer start(int port, InstantSource clock, List<ServerInterceptor> interceptors) {
        PubSubServer result = new PubSubServer(port, clock, interceptors);
        try {
            result.server.start();
        } catch (IOException e) {
            result.close();
            throw new UncheckedIOException("Pub/Sub server cannot listen on " + HOST + ":" + port, e);
        }
        return result;
    }

    /** Returns the TCP port on which the server listens. */
    public int port() {
        return server.getPort();
    }

    /** Returns {@code 127.0.0.1:PORT}, for a client's endpoint or for {@code PUBSUB_EMULATOR_HOST}. */
    public String endpoint() {
        return HOST + ":" + port();
    }

    /**
     * Returns the clock that gives the messages their publish times, in the system's time zone. While {@link
     * Interleavings} let time pass, it shows the time of the run, as the engine's clock does. Give it to the code that
     * computes deadlines, in place of the system's clock.
     */
    public Clock clock() {
        InstantSource time = registry::time;
        return time.withZone(ZoneId.systemDefault());
    }

    /**
     * Creates a topic.
     *
     * @return the topic's full name
     * @throws io.grpc.StatusRuntimeException if the topic exists, or the name is invalid
     */
    public String createTopic(String topic) {
        String name = ResourceNames.topic(topic);
        registry.createTopic(Topic.newBuilder().setName(name).build());
        return name;
    }

    /**
     * Creates a topic with a schema. Messages are not validated against the schema. Each message gets the attributes
     * {@code googclient_schemaname}, {@code googclient_schemaencoding} and {@code googclient_schemarevisionid}. The
     * revision id is that of the schema's latest revision, unless the publisher sets the attribute.
     *
     * @param schema a name that was passed to {@link #commitSchema}
     * @return the topic's full name
     * @throws io.grpc.StatusRuntimeException if the topic exists, the schema does not, or the name is invalid
     */
    public String createTopic(String topic, String schema, Encoding encoding) {
        String name = ResourceNames.topic(topic);
        SchemaSettings settings = SchemaSettings.newBuilder()
                .setSchema(schemas.find(ResourceNames.schema(schema)).getName())
                .setEncoding(encoding)
                .build();
        registry.createTopic(
                Topic.newBuilder().setName(name).setSchemaSettings(settings).build(),
                message -> schemas.stamp(message, settings));
        return name;
    }

    /**
     * Adds a revision to a schema, which is created if it does not exist. Clients can fetch the revision with
     * {@code GetSchema}. The definition is not validated.
     *
     * @return the revision ID
     * @throws io.grpc.StatusRuntimeException if the name is invalid
     */
    public String commitSchema(String schema, Schema.Type type, String definition) {
        return schemas.commit(ResourceNames.schema(schema), type, definition);
    }

    /**
     * Creates a Pub/Sub subscription with {@link SubscriptionOptions#DEFAULT}. The subscription gets every message
     * published to the topic from now on.
     *
     * @return the subscription's full name
     * @throws io.grpc.StatusRuntimeException if the subscription exists, the topic does not, or a name is invalid
     */
    public String createSubscription(String subscription, String topic) {
        return createSubscription(subscription, topic, SubscriptionOptions.DEFAULT);
    }

    /**
     * Creates a Pub/Sub subscription with the given options. The subscription gets every message published to the topic
     * from now on.
     *
     * @return the subscription's full name
     * @throws io.grpc.StatusRuntimeException if the subscription exists, a topic does not, or a name or option is
     *     invalid
     */
    public String createSubscription(String subscription, String topic, SubscriptionOptions options) {
        String name = ResourceNames.subscription(subscription);
        registry.createIfImplicit(ResourceNames.topic(topic));
        registry.createSubscription(options.apply(name, ResourceNames.topic(topic)));
        return name;
    }

    /** Deletes a topic. Its subscriptions stay, and keep the messages that they already have. */
    public void deleteTopic(String topic) {
        registry.deleteTopic(ResourceNames.topic(topic));
    }

    /** Deletes a Pub/Sub subscription and its messages. Open streams end with {@code NOT_FOUND}. */
    public void deleteSubscription(String subscription) {
        registry.deleteSubscription(ResourceNames.subscription(subscription));
    }

    /**
     * Publishes one message, and returns when all subscriptions of the topic have it.
     *
     * @param data the body; may be empty if there are attributes
     * @param orderingKey empty if the message has no ordering key
     * @return the message id, unique over all topics and all servers in this JVM
     * @throws io.grpc.StatusRuntimeException if the topic does not exist, or the message exceeds a limit of Pub/Sub
     */
    public String publish(String topic, ByteString data, Map<String, String> attributes, String orderingKey) {
        PubsubMessage message = PubsubMessage.newBuilder()
                .setData(data)
                .putAllAttributes(attributes)
                .setOrderingKey(orderingKey)
                .build();
        return registry.publish(ResourceNames.topic(topic), List.of(message)).get(0);
    }

    /**
     * Publishes one message with a binary body, as {@link #publish(String, ByteString, Map, String)} does.
     *
     * @param orderingKey empty if the message has no ordering key
     * @return the message id
     */
    public String publish(String topic, byte[] data, Map<String, String> attributes, String orderingKey) {
        return publish(topic, ByteString.copyFrom(data), attributes, orderingKey);
    }

    /**
     * Publishes one message with a UTF-8 text body and attributes, without an ordering key.
     *
     * @return the message id
     */
    public String publish(String topic, String text, Map<String, String> attributes) {
        return publish(topic, ByteString.copyFromUtf8(text), attributes, "");
    }

    /**
     * Publishes one message with a UTF-8 text body, without attributes or an ordering key.
     *
     * @return the message id
     */
    public String publish(String topic, String text) {
        return publish(topic, text, Map.of());
    }

    /**
     * Returns the messages that anyone has published to a topic, oldest first. The latest 1,000 messages are
     * remembered. All topics and subscriptions share 128 MiB for this, and at most a quarter of the heap.
     */
    public List<PubsubMessage> published(String topic) {
        return registry.published(ResourceNames.topic(topic));
    }

    /**
     * Blocks for up to 30 seconds until a topic has at least {@code count} {@link #published} messages, and returns
     * them all. A test has to wait because a process publishes from an asynchronous job, some time after the process
     * was triggered.
     *
     * @throws AssertionError after the timeout
     */
    public List<PubsubMessage> awaitPublished(String topic, int count) {
        return awaitPublished(topic, count, Polling.DEFAULT_TIMEOUT);
    }

    /**
     * Blocks until a topic has at least {@code count} published messages, and returns them all. Like
     * {@link #awaitPublished(String, int)}, but with the given timeout.
     *
     * @throws AssertionError after the timeout
     * @throws IllegalArgumentException if the count is not between 1 and 1,000, the number of messages that the server
     *     remembers per topic
     */
    public List<PubsubMessage> awaitPublished(String topic, int count, Duration timeout) {
        if (count < 1 || count > LiveTopic.MAX_LATEST) {
            throw new IllegalArgumentException(
                    "Can await between 1 and " + LiveTopic.MAX_LATEST + " messages, but the count is " + count);
        }
        List<PubsubMessage> messages = Polling.until(timeout, () -> published(topic), all -> all.size() >= count);
        if (messages.size() < count) {
            throw new AssertionError("Topic " + topic + " has " + messages.size() + " of " + count + " messages after "
                    + timeout + ". The topics are " + registry.topicNames());
        }
        return messages;
    }

    /** Returns a consistent snapshot of a Pub/Sub subscription's counters. */
    public SubscriptionStats stats(String subscription) {
        SubscriptionCounts counts = find(subscription).stats();
        return new SubscriptionStats(
                counts.backlog(),
                counts.outstanding(),
                counts.unacked(),
                counts.deliveries(),
                counts.acks(),
                counts.ignoredAcks(),
                counts.nacks(),
                counts.expirations(),
                counts.deadLettered(),
                counts.openStreams(),
                counts.streamsOpened());
    }

    /** Returns how many messages of a Pub/Sub subscription are not acked yet, whether delivered or not. */
    public int unacked(String subscription) {
        return stats(subscription).unacked();
    }

    /**
     * Blocks until every message of a Pub/Sub subscription is acked.
     *
     * @throws IllegalStateException if messages are still unacked after the timeout, or the thread is interrupted
     */
    public void awaitEmpty(String subscription, Duration timeout) {
        find(subscription).awaitEmpty(timeout);
    }

    /**
     * Simulates an outage: fails the open streams and waiting pulls of a Pub/Sub subscription with the given gRPC
     * status. New streams and pulls fail with the same status until {@link #heal} is called. Outstanding messages stay
     * leased to the client and may still be acked.
     *
     * @throws IllegalArgumentException if the status is OK
     */
    public void failStreams(String subscription, Status status) {
        find(subscription).fail(status);
    }

    /**
     * Simulates silently dead streams: the open pull calls of a Pub/Sub subscription stay open but get no more
     * messages. New pull calls work normally.
     */
    public void muteStreams(String subscription) {
        find(subscription).mute();
    }

    /**
     * Sets whether a subscription's streams stay open, and keep delivering, after the client has half-closed them. By
     * default the server ends such a stream, but Pub/Sub's API does not promise that.
     */
    public void keepHalfClosedStreams(String subscription, boolean keep) {
        find(subscription).keepHalfClosedStreams(keep);
    }

    /**
     * Limits the lifetime of new streams on a Pub/Sub subscription. The server ends each stream with
     * {@code UNAVAILABLE} after the given time, as Pub/Sub does with long-lived streams. Outstanding messages stay
     * leased to the client, which may reconnect at once.
     *
     * @param lifetime zero for no limit, which is the default
     * @throws IllegalArgumentException if the lifetime is negative
     */
    public void closeStreamsAfter(String subscription, Duration lifetime) {
        find(subscription).closeStreamsAfter(lifetime);
    }

    /**
     * Ends the outage that {@link #failStreams} started for a Pub/Sub subscription. Does nothing if there is no outage.
     */
    public void heal(String subscription) {
        find(subscription).heal();
    }

    /**
     * Simulates an outage or a missing permission: requests for the schema's revisions fail with the given gRPC status
     * until {@link #healSchema} is called.
     *
     * @throws IllegalArgumentException if the status is OK
     */
    public void failSchema(String schema, Status status) {
        schemas.fail(ResourceNames.schema(schema), status);
    }

    /**
     * Ends the failure that {@link #failSchema} started for a schema. Does nothing if no failure is being simulated.
     */
    public void healSchema(String schema) {
        schemas.heal(ResourceNames.schema(schema));
    }

    /**
     * Redelivers every message that a Pub/Sub subscription has delivered, acked or not, with the same message id and in
     * order within its ordering key. Earlier ack ids become invalid. The latest 10,000 acked messages are remembered
     * for redelivery, within the memory that {@link #published} states.
     */
    public void redeliver(String subscription) {
        find(subscription).redeliver();
    }

    /**
     * Expires the ack deadlines of all outstanding messages of a Pub/Sub subscription now, as after a client crash, so
     * that the messages are redelivered.
     */
    public void expireLeases(String subscription) {
        find(subscription).expireAll();
    }

    /**
     * Sets whether the server simulates lost acks on a Pub/Sub subscription. If so, acks are accepted and then dropped,
     * so messages are redelivered after their ack deadline. Exactly-once delivery never confirms a lost ack, so in that
     * mode the acks fail as temporarily unavailable instead.
     */
    public void loseAcks(String subscription, boolean lose) {
        find(subscription).loseAcks(lose);
    }

    /**
     * Removes all messages, and ends the faults of {@link #failStreams}, {@link #failSchema}, {@link #loseAcks},
     * {@link #keepHalfClosedStreams} and {@link #closeStreamsAfter}.
     * Topics, schemas, subscriptions, their counters and open streams stay. Blocks for up to five seconds per
     * subscription while a connected client acks or nacks its outstanding messages.
     */
    public void reset() {
        registry.reset();
    }

    /**
     * Stops the server, and ends open calls with {@code UNAVAILABLE}. Returns within five seconds, and may be called
     * again.
     */
    @Override
    public void close() {
        server.shutdownNow();
        timers.close();
        try {
            server.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    Registry registry() {
        return registry;
    }

    static InetAddress loopback() {
        try {
            // Use 127.0.0.1 explicitly: InetAddress.getLoopbackAddress() may be ::1, which is not what endpoint()
            // returns.
            return InetAddress.getByAddress(HOST, new byte[] {127, 0, 0, 1});
        } catch (UnknownHostException e) {
            throw new UncheckedIOException(e);
        }
    }

    private LiveSubscription find(String subscription) {
        return registry.subscription(ResourceNames.subscription(subscription));
    }
}
