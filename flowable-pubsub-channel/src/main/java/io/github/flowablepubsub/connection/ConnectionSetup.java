package io.github.flowablepubsub.connection;

import io.github.flowablepubsub.Internal;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The application-wide settings from which {@link Connections} builds each channel's connection. */
@Internal
public record ConnectionSetup(
        PubSubConnection app,
        @Nullable String subscriberEndpoint,
        @Nullable String publisherEndpoint,
        DefaultCredentials defaultCredentials,
        boolean autoCreate,
        Map<String, String> autoCreateTopics) {

    public ConnectionSetup {
        autoCreateTopics = Map.copyOf(autoCreateTopics);
    }

    public static ConnectionSetup fromEnvironment() {
        return new ConnectionSetup(
                PubSubConnection.fromEnvironment(), null, null, DefaultCredentials.OF_CONNECTION, false, Map.of());
    }

    public ConnectionSetup withApp(PubSubConnection app) {
        return new ConnectionSetup(
                app, subscriberEndpoint, publisherEndpoint, defaultCredentials, autoCreate, autoCreateTopics);
    }

    public ConnectionSetup withEndpoints(@Nullable String subscriberEndpoint, @Nullable String publisherEndpoint) {
        return new ConnectionSetup(
                app, subscriberEndpoint, publisherEndpoint, defaultCredentials, autoCreate, autoCreateTopics);
    }

    public ConnectionSetup withDefaultCredentials(DefaultCredentials defaultCredentials) {
        return new ConnectionSetup(
                app, subscriberEndpoint, publisherEndpoint, defaultCredentials, autoCreate, autoCreateTopics);
    }

    public ConnectionSetup withAutoCreate(boolean autoCreate) {
        return new ConnectionSetup(
                app, subscriberEndpoint, publisherEndpoint, defaultCredentials, autoCreate, autoCreateTopics);
    }

    public ConnectionSetup withAutoCreateTopics(Map<String, String> autoCreateTopics) {
        return new ConnectionSetup(
                app, subscriberEndpoint, publisherEndpoint, defaultCredentials, autoCreate, autoCreateTopics);
    }

    public @Nullable String emulatorHost() {
        return app.emulatorHost();
    }

    public String fullName(String subscription) {
        return app.fullName(subscription);
    }
}
