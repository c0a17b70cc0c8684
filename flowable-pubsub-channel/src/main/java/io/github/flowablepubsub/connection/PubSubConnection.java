package io.github.flowablepubsub.connection;

import com.google.api.gax.batching.BatchingSettings;
import com.google.api.gax.batching.FlowControlSettings;
import com.google.api.gax.core.CredentialsProvider;
import com.google.api.gax.core.ExecutorProvider;
import com.google.api.gax.core.InstantiatingExecutorProvider;
import com.google.api.gax.core.NoCredentialsProvider;
import com.google.api.gax.grpc.InstantiatingGrpcChannelProvider;
import com.google.api.gax.rpc.ClientContext;
import com.google.cloud.pubsub.v1.MessageReceiver;
import com.google.cloud.pubsub.v1.Subscriber;
import com.google.cloud.pubsub.v1.SubscriberShutdownSettings;
import com.google.cloud.pubsub.v1.SubscriberShutdownSettings.ShutdownMode;
import com.google.cloud.pubsub.v1.SubscriptionAdminClient;
import com.google.cloud.pubsub.v1.SubscriptionAdminSettings;
import com.google.cloud.pubsub.v1.TopicAdminClient;
import com.google.cloud.pubsub.v1.TopicAdminSettings;
import com.google.cloud.pubsub.v1.stub.SubscriberStubSettings;
import io.github.flowablepubsub.channel.ChannelConfig.ConsumerSettings;
import io.github.flowablepubsub.support.Setting;
import io.github.flowablepubsub.support.Texts;
import io.grpc.ClientInterceptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The project, endpoint and credentials with which the application reaches Pub/Sub. Immutable; creating one opens no
 * network connection.
 *
 * @param projectId project of topics and subscriptions that are given by their short name; null if all names are full
 * @param emulatorHost {@code host:port} of an emulator, reached in plain text and without credentials; null for Google
 *     Cloud
 * @param endpoint {@code host:port} of a regional or private endpoint; null for Google's global one. Ignored with an
 *     emulator
 * @param credentials null for Application Default Credentials. Ignored with an emulator
 */
public record PubSubConnection(
        @Nullable String projectId,
        @Nullable String emulatorHost,
        @Nullable String endpoint,
        @Nullable CredentialsProvider credentials) {

    /** Pub/Sub messages have up to 10 MB, and one response can carry several. */
    private static final int MAX_INBOUND_BYTES = 25 * 1024 * 1024;

    private static final int MAX_INBOUND_METADATA_BYTES = 4 * 1024 * 1024;

    /** The shortest interval between HTTP/2 pings that Google's front ends permit. */
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(30);

    private static final Duration KEEP_ALIVE_TIMEOUT = Duration.ofSeconds(10);

    /**
     * The interval between HTTP/2 pings to an emulator, which has gRPC's default limit and answers more frequent pings
     * with {@code too_many_pings}.
     */
    private static final Duration EMULATOR_KEEP_ALIVE = Duration.ofMinutes(5);

    /** Leaves the host to gRPC, which also takes an IPv6 address without brackets. */
    private static final Pattern HOST_AND_PORT = Pattern.compile("(?!(?i:https?|grpcs?|tcp)://)\\S+:\\d{1,5}");

    /** Creates a connection. An emulator host that is blank, or {@code false} as in Spring Cloud GCP, becomes null. */
    public PubSubConnection {
        if (emulatorHost != null
                && (emulatorHost.isBlank() || emulatorHost.strip().equalsIgnoreCase("false"))) {
            emulatorHost = null;
        }
    }

    /** Returns whether the other connection has equal components. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PubSubConnection that
                && Objects.equals(projectId, that.projectId)
                && Objects.equals(emulatorHost, that.emulatorHost)
                && Objects.equals(endpoint, that.endpoint)
                && Objects.equals(credentials, that.credentials);
    }

    /**
     * Returns a hash code that leaves out the credentials, because their hash code may change with each refreshed
     * token.
     */
    @Override
    public int hashCode() {
        return Objects.hash(projectId, emulatorHost, endpoint);
    }

    /**
     * Creates a connection from the environment variables {@code GOOGLE_CLOUD_PROJECT} and
     * {@code PUBSUB_EMULATOR_HOST}, either of which may be unset. Without an emulator it uses Application Default
     * Credentials.
     */
    public static PubSubConnection fromEnvironment() {
        return new PubSubConnection(
                System.getenv("GOOGLE_CLOUD_PROJECT"), System.getenv("PUBSUB_EMULATOR_HOST"), null, null);
    }

    /**
     * Creates a connection to an emulator or another test server, in plain text and without credentials.
     *
     * @param projectId project of topics and subscriptions that are given by their short name
     * @param host {@code host:port} of the server
     */
    public static PubSubConnection toEmulator(String projectId, String host) {
        return new PubSubConnection(projectId, host, null, null);
    }

    /**
     * Returns the full name of a Pub/Sub subscription, {@code projects/PROJECT/subscriptions/NAME}. The name is
     * returned unchanged if it is already full, or if this connection has no project.
     */
    public String fullName(String subscription) {
        return fullName("subscriptions", subscription);
    }

    /**
     * Returns the full name of a topic, {@code projects/PROJECT/topics/NAME}. The name is returned unchanged if it is
     * already full, or if this connection has no project.
     */
    public String fullTopicName(String topic) {
        return fullName("topics", topic);
    }

    private String fullName(String kind, String name) {
        return name.startsWith("projects/") || projectId == null
                ? name
                : "projects/" + projectId + "/" + kind + "/" + name;
    }

    /**
     * Creates a client that publishes each request at once, without batching. The caller must close it.
     *
     * @throws UncheckedIOException if the client can't be created, for example because credentials can't be loaded
     * @throws IllegalStateException if the libraries on the class path do not fit Google's client
     */
    public TopicAdminClient publisher() {
        try {
            TopicAdminSettings.Builder settings = TopicAdminSettings.newBuilder()
                    .setTransportChannelProvider(transport().build())
                    .setCredentialsProvider(credentialsProvider());
            settings.publishSettings()
                    .setBatchingSettings(
                            BatchingSettings.newBuilder().setIsEnabled(false).build());
            return TopicAdminClient.create(settings.build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Creates a subscriber of Google's client library, without starting it. The subscriber closes its gRPC connection
     * when it terminates.
     *
     * @param subscription short or full name of the subscription
     * @param settings number of streams, flow control and ack extension
     * @param streams intercepts the subscriber's gRPC calls
     * @param threads threads for each stream that call {@code receiver}; with more than one, only messages with the
     *     same ordering key stay in order
     * @param receiver called for each message
     * @param stop how long stopping waits for outstanding messages; google-cloud-pubsub before 1.143.0 waits without a
     *     limit
     * @throws IllegalStateException if the name is short and this connection has no project, or if the libraries on the
     *     class path do not fit Google's client
     */
    public Subscriber subscriber(
            String subscription,
            ConsumerSettings settings,
            ClientInterceptor streams,
            int threads,
            MessageReceiver receiver,
            Duration stop) {
        return subscriberBuilder(subscription, settings, receiver, stop)
                .setChannelProvider(transport()
                        .setInterceptorProvider(() -> List.of(streams))
                        .build())
                .setCredentialsProvider(credentialsProvider())
                .setExecutorProvider(InstantiatingExecutorProvider.newBuilder()
                        .setExecutorThreadCount(threads)
                        .build())
                .build();
    }

    /** Returns a subscriber builder on which the caller still has to set transport, credentials and executors. */
    Subscriber.Builder subscriberBuilder(
            String subscription, ConsumerSettings settings, MessageReceiver receiver, Duration stop) {
        String fullName = fullName(subscription);
        if (!fullName.startsWith("projects/")) {
            throw new IllegalStateException("Subscription " + subscription + " is a short name and no project is known."
                    + " Set it with " + Setting.PROJECT
                    + " (or GOOGLE_CLOUD_PROJECT), or write projects/P/subscriptions/"
                    + subscription + " in the channel.");
        }
        ClientCheck.require();
        Subscriber.Builder builder = Subscriber.newBuilder(fullName, receiver)
                .setParallelPullCount(settings.parallelPullCount())
                .setFlowControlSettings(flowControl(settings))
                .setMaxAckExtensionPeriodDuration(settings.maxAckExtension());
        if (Subscriber.class.getResource("SubscriberShutdownSettings.class") != null) {
            ShutdownTimeout.set(builder, stop);
        }
        return builder;
    }

    private static FlowControlSettings flowControl(ConsumerSettings settings) {
        return FlowControlSettings.newBuilder()
                .setMaxOutstandingElementCount(settings.maxOutstandingMessages())
                .setMaxOutstandingRequestBytes(
                        Math.max(1, settings.maxOutstandingBytes().bytes()))
                .build();
    }

    /**
     * Opens a gRPC connection with this endpoint and these credentials, as the client library does for a subscriber.
     */
    ClientContext connect(ExecutorProvider background) throws IOException {
        return ClientContext.create(SubscriberStubSettings.newBuilder()
                .setTransportChannelProvider(transport().build())
                .setCredentialsProvider(credentialsProvider())
                .setBackgroundExecutorProvider(background)
                .build());
    }

    /**
     * Sets a subscriber's shutdown timeout. A separate class, so that it is loaded only with google-cloud-pubsub
     * 1.143.0 or later; older clients wait without a limit.
     */
    private static final class ShutdownTimeout {
        static void set(Subscriber.Builder builder, Duration timeout) {
            builder.setSubscriberShutdownSettings(SubscriberShutdownSettings.newBuilder()
                    .setMode(ShutdownMode.WAIT_FOR_PROCESSING)
                    .setTimeout(timeout)
                    .build());
        }
    }

    /**
     * Creates a client that reads and manages Pub/Sub subscriptions. The caller must close it.
     *
     * @throws IOException if the client can't be created, for example because credentials can't be loaded
     * @throws IllegalStateException if the libraries on the class path do not fit Google's client
     */
    public SubscriptionAdminClient subscriptions() throws IOException {
        return SubscriptionAdminClient.create(SubscriptionAdminSettings.newBuilder()
                .setTransportChannelProvider(transport().build())
                .setCredentialsProvider(credentialsProvider())
                .build());
    }

    /** Returns a gRPC transport with keep-alive, and the limits that the client library uses for its subscribers. */
    private InstantiatingGrpcChannelProvider.Builder transport() {
        ClientCheck.require();
        InstantiatingGrpcChannelProvider.Builder transport =
                SubscriptionAdminSettings.defaultGrpcTransportProviderBuilder()
                        .setMaxInboundMessageSize(MAX_INBOUND_BYTES)
                        .setMaxInboundMetadataSize(MAX_INBOUND_METADATA_BYTES)
                        .setKeepAliveTimeDuration(emulatorHost == null ? KEEP_ALIVE : EMULATOR_KEEP_ALIVE)
                        .setKeepAliveTimeoutDuration(KEEP_ALIVE_TIMEOUT);
        if (emulatorHost != null) {
            requireHostAndPort(
                    emulatorHost,
                    Setting.EMULATOR_HOST + " (or spring.cloud.gcp.pubsub.emulator-host, or PUBSUB_EMULATOR_HOST)",
                    "127.0.0.1:8085");
            return transport.setEndpoint(emulatorHost).setChannelConfigurator(builder -> builder.usePlaintext());
        } else if (endpoint != null) {
            requireHostAndPort(
                    endpoint,
                    Setting.ENDPOINT + " (or the endpoint in spring.cloud.gcp.pubsub)",
                    "europe-west3-pubsub.googleapis.com:443");
            return transport.setEndpoint(endpoint);
        }
        return transport;
    }

    /** Checks an address only when it is used, so that an application without channels starts with any value. */
    private static void requireHostAndPort(String address, String setting, String example) {
        if (!HOST_AND_PORT.matcher(address).matches()) {
            throw new IllegalArgumentException(setting + " is \"" + Texts.printable(address)
                    + "\", allowed: HOST:PORT without a scheme or path, such as " + example);
        }
    }

    private CredentialsProvider credentialsProvider() {
        if (emulatorHost != null) {
            return NoCredentialsProvider.create();
        }
        return credentials != null
                ? credentials
                : SubscriptionAdminSettings.defaultCredentialsProviderBuilder().build();
    }
}
