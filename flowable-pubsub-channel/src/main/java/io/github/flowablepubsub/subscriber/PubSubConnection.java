package io.github.flowablepubsub.subscriber;

import com.google.api.gax.core.CredentialsProvider;
import org.jspecify.annotations.Nullable;

/** @deprecated use {@link io.github.flowablepubsub.connection.PubSubConnection} */
@Deprecated
public record PubSubConnection(
        @Nullable String projectId, @Nullable String emulatorHost, @Nullable CredentialsProvider credentials) {

    public static PubSubConnection fromEnvironment() {
        var connection = io.github.flowablepubsub.connection.PubSubConnection.fromEnvironment();
        return new PubSubConnection(connection.projectId(), connection.emulatorHost(), connection.credentials());
    }

    public String fullName(String subscription) {
        return toConnection().fullName(subscription);
    }

    /** The same connection as the type that replaces this one. */
    public io.github.flowablepubsub.connection.PubSubConnection toConnection() {
        return new io.github.flowablepubsub.connection.PubSubConnection(projectId, emulatorHost, null, credentials);
    }
}
