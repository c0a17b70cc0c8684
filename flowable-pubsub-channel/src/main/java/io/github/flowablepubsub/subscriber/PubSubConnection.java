package io.github.flowablepubsub.subscriber;

import com.google.api.gax.core.CredentialsProvider;
import org.jspecify.annotations.Nullable;

/**
 * The connection to Pub/Sub, in the form that earlier releases took.
 *
 * @deprecated use {@link io.github.flowablepubsub.connection.PubSubConnection}
 */
@Deprecated
public record PubSubConnection(
        @Nullable String projectId, @Nullable String emulatorHost, @Nullable CredentialsProvider credentials) {

    /**
     * Creates a connection from the environment variables {@code GOOGLE_CLOUD_PROJECT} and
     * {@code PUBSUB_EMULATOR_HOST}.
     */
    public static PubSubConnection fromEnvironment() {
        var connection = io.github.flowablepubsub.connection.PubSubConnection.fromEnvironment();
        return new PubSubConnection(connection.projectId(), connection.emulatorHost(), connection.credentials());
    }

    /**
     * Returns the full name of a subscription. The name is unchanged if it is already full, or if there is no project.
     */
    public String fullName(String subscription) {
        return toConnection().fullName(subscription);
    }

    /** Converts this connection to the type that replaces this one. */
    public io.github.flowablepubsub.connection.PubSubConnection toConnection() {
        return new io.github.flowablepubsub.connection.PubSubConnection(projectId, emulatorHost, null, credentials);
    }
}
