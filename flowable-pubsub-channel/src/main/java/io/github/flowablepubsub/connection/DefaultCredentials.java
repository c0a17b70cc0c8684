package io.github.flowablepubsub.connection;

import com.google.api.gax.core.CredentialsProvider;
import java.util.Map;

/**
 * The credentials of channels that name none.
 *
 * @param source where the credentials of the app's connection come from, for the log
 * @param candidates beans by name that may be meant for all channels or for one. If exactly one is not named by any channel, it takes the place of the connection's credentials.
 */
public record DefaultCredentials(String source, Map<String, CredentialsProvider> candidates) {

    /** Those of the app's connection. */
    public static final DefaultCredentials OF_CONNECTION =
            new DefaultCredentials("the credentials of the app's connection", Map.of());

    public DefaultCredentials {
        candidates = Map.copyOf(candidates);
    }
}
