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
import com.google.cloud.pubsub.v1.stub.GrpcSubscriberStub;
import com.google.cloud.pubsub.v1.stub.SubscriberStubSettings;
import com.google.common.base.Throwables;
import io.github.flowablepubsub.channel.ChannelConfig.ConsumerSettings;
import io.grpc.ClientInterceptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How this app reaches Pub/Sub.
 *
 * @param projectId project of subscriptions that are given by their short name; null when all are full names
 * @param emulatorHost {@code host:port} of an emulator, reached in plain text and without credentials; null for Google
 * @param endpoint {@code host:port} of a regional or private endpoint; null for Google's global one
 * @param credentials null for the application default credentials
 */
public record PubSubConnection(
        @Nullable String projectId,
        @Nullable String emulatorHost,
        @Nullable String endpoint,
        @Nullable CredentialsProvider credentials) {

    /** Pub/Sub messages have up to 10 MB, a response carries several. */
    private static final int MAX_INBOUND_BYTES = 25 * 1024 * 1024;

    private static final int MAX_INBOUND_METADATA_BYTES = 4 * 1024 * 1024;
    private static final Duration KEEP_ALIVE = Duration.ofMinutes(5);

    /** An emulator host that is blank, or {@code false} as in Spring Cloud GCP, is none. */
    public PubSubConnection {
        if (emulatorHost != null
                && (emulatorHost.isBlank() || emulatorHost.strip().equalsIgnoreCase("false"))) {
            emulatorHost = null;
        }
    }

    /** Of {@code GOOGLE_CLOUD_PROJECT} and {@code PUBSUB_EMULATOR_HOST}, as Google's own tools read them. */
    public static PubSubConnection fromEnvironment() {
        return new PubSubConnection(
                System.getenv("GOOGLE_CLOUD_PROJECT"), System.getenv("PUBSUB_EMULATOR_HOST"), null, null);
    }

    /** To an emulator, or another server for tests, at {@code host:port}. */
    public static PubSubConnection toEmulator(String projectId, String host) {
        return new PubSubConnection(projectId, host, null, null);
    }

    /** Full name of a subscription: a short name gets this connection's project. Without one it stays as it is. */
    public String fullName(String subscription) {
        return fullName("subscriptions", subscription);
    }

    /** The same of a topic. */
    public String fullTopicName(String topic) {
        return fullName("topics", topic);
    }

    private String fullName(String kind, String name) {
        return name.startsWith("projects/") || projectId == null
                ? name
                : "projects/" + projectId + "/" + kind + "/" + name;
    }

    /** A client that publishes, each message by itself and at once. */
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
     * A subscriber of the client library that is not started yet. It closes its connection when it ends.
     *
     * @param streams follows what happens to its streams
     * @param threads that call the receiver; more than one mix up the order of the stream, but for ordering keys
     * @param stop how long it may wait for messages in hand when it is stopped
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

    /** Without transport, credentials and executors. */
    Subscriber.Builder subscriberBuilder(
            String subscription, ConsumerSettings settings, MessageReceiver receiver, Duration stop) {
        String fullName = fullName(subscription);
        if (!fullName.startsWith("projects/")) {
            throw new IllegalStateException("Subscription " + subscription + " is a short name and no project is known."
                    + " Set flowable.pubsub.project-id (or GOOGLE_CLOUD_PROJECT), or write projects/P/subscriptions/"
                    + subscription + " in the channel.");
        }
        Client.require();
        Subscriber.Builder builder = Subscriber.newBuilder(fullName, receiver)
                .setParallelPullCount(settings.parallelPullCount())
                .setFlowControlSettings(flowControl(settings))
                .setMaxAckExtensionPeriodDuration(settings.maxAckExtension());
        if (Client.HAS_SHUTDOWN_SETTINGS) {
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

    /** Opens a gRPC connection with its credentials, as the client library does for a subscriber. */
    ClientContext connect(ExecutorProvider background) throws IOException {
        return ClientContext.create(SubscriberStubSettings.newBuilder()
                .setTransportChannelProvider(transport().build())
                .setCredentialsProvider(credentialsProvider())
                .setBackgroundExecutorProvider(background)
                .build());
    }

    /** A class of its own, loaded only with google-cloud-pubsub 1.143.0 or later. Older clients wait without a limit. */
    private static final class ShutdownTimeout {
        static void set(Subscriber.Builder builder, Duration timeout) {
            builder.setSubscriberShutdownSettings(SubscriberShutdownSettings.newBuilder()
                    .setMode(ShutdownMode.WAIT_FOR_PROCESSING)
                    .setTimeout(timeout)
                    .build());
        }
    }

    /** A client that reads the settings of subscriptions. */
    public SubscriptionAdminClient subscriptions() throws IOException {
        return SubscriptionAdminClient.create(SubscriptionAdminSettings.newBuilder()
                .setTransportChannelProvider(transport().build())
                .setCredentialsProvider(credentialsProvider())
                .build());
    }

    /** As the client library's own for subscribers. */
    private InstantiatingGrpcChannelProvider.Builder transport() {
        Client.require();
        InstantiatingGrpcChannelProvider.Builder transport =
                SubscriptionAdminSettings.defaultGrpcTransportProviderBuilder()
                        .setMaxInboundMessageSize(MAX_INBOUND_BYTES)
                        .setMaxInboundMetadataSize(MAX_INBOUND_METADATA_BYTES)
                        .setKeepAliveTimeDuration(KEEP_ALIVE);
        if (emulatorHost != null) {
            return transport.setEndpoint(emulatorHost).setChannelConfigurator(builder -> builder.usePlaintext());
        }
        return endpoint == null ? transport : transport.setEndpoint(endpoint);
    }

    private CredentialsProvider credentialsProvider() {
        if (emulatorHost != null) {
            return NoCredentialsProvider.create();
        }
        return credentials != null
                ? credentials
                : SubscriptionAdminSettings.defaultCredentialsProviderBuilder().build();
    }

    /** Loads the client library. What keeps it from that is told by the JVM only the first time, so it is kept. */
    private static final class Client {

        static final @Nullable String FAILURE = load();
        static final boolean HAS_SHUTDOWN_SETTINGS =
                Subscriber.class.getResource("SubscriberShutdownSettings.class") != null;

        static void require() {
            if (FAILURE != null) {
                throw new IllegalStateException(
                        "Import Google's BOM (com.google.cloud:libraries-bom), the app's libraries don't"
                                + " fit its client: " + FAILURE);
            }
        }

        private static @Nullable String load() {
            try {
                Class.forName(GrpcSubscriberStub.class.getName());
                return null;
            } catch (ClassNotFoundException | LinkageError e) {
                return Throwables.getRootCause(e).toString();
            }
        }
    }
}
