package io.github.flowablepubsub.connection;

/**
 * Describes the credentials of the application's connection, which serve the channels whose file names no credentials
 * bean.
 *
 * @param source where the credentials come from, for the log
 */
public record DefaultCredentials(String source) {

    /** Names no source but the connection. */
    public static final DefaultCredentials OF_CONNECTION =
            new DefaultCredentials("the credentials of the app's connection");
}
