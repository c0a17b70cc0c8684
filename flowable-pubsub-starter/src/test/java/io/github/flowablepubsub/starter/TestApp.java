package io.github.flowablepubsub.starter;

import com.google.api.gax.core.NoCredentialsProvider;
import com.google.cloud.pubsub.v1.MessageReceiver;
import com.google.cloud.pubsub.v1.Subscriber;
import com.google.cloud.pubsub.v1.SubscriptionAdminSettings;
import io.github.flowablepubsub.server.PubSubServer;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * A Spring Boot app with the starter, its own database and Pub/Sub server, and model files in their usual classpath
 * locations.
 */
final class TestApp implements AutoCloseable {

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class App {}

    static {
        Awaitility.setDefaultTimeout(Duration.ofSeconds(60)); // long, so that a loaded machine fails no test
    }

    final PubSubServer server = PubSubServer.start();

    TestApp() {
        server.createTopic("replies");
        server.createSubscription("completed-sub", "replies");
    }

    ConfigurableApplicationContext run(String... more) {
        return run(App.class, more);
    }

    ConfigurableApplicationContext run(Class<?> beans, String... more) {
        return new SpringApplicationBuilder(App.class, beans)
                .web(WebApplicationType.NONE)
                .properties(Map.of(
                        "spring.datasource.url", "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1",
                        "spring.main.banner-mode", "off",
                        "test.subscription", "completed-sub",
                        "flowable.pubsub.project-id", "sample",
                        "flowable.pubsub.emulator-host", server.endpoint()))
                .run(more);
    }

    /** Starts an app's own subscriber with Google's client. The caller stops it. */
    Subscriber subscribe(String subscription, MessageReceiver receiver) {
        Subscriber subscriber = Subscriber.newBuilder("projects/sample/subscriptions/" + subscription, receiver)
                .setCredentialsProvider(NoCredentialsProvider.create())
                .setChannelProvider(SubscriptionAdminSettings.defaultGrpcTransportProviderBuilder()
                        .setEndpoint(server.endpoint())
                        .setChannelConfigurator(channel -> channel.usePlaintext())
                        .build())
                .build();
        subscriber.startAsync().awaitRunning();
        return subscriber;
    }

    @Override
    public void close() {
        server.close();
    }
}
