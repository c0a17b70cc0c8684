package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.connection.ClientCheck;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.server.HttpPublishing;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.support.version.Libraries;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.flowable.engine.ProcessEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Runs an embedded Pub/Sub server for local development. Field and method signatures must not use classes of
 * flowable-pubsub-test, because most applications do not have that module.
 */
record LocalMode(PubSubConnection connection, PublishCommands commands, Runnable stop)
        implements AutoCloseable, ApplicationListener<ContextRefreshedEvent> {

    private static final Logger log = LoggerFactory.getLogger(LocalMode.class);
    private static final int HTTP_PORT = 8685;

    static LocalMode start(PubSubProperties.Embedded settings, @Nullable String project) {
        // Check the library versions first. The embedded server uses the same libraries as the Pub/Sub client, and
        // would fail on a wrong version with an error that does not name the fix.
        Libraries.requireSupported(true);
        ClientCheck.require();
        return Servers.start(settings, Objects.requireNonNullElse(project, PubSubServer.PROJECT));
    }

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        event.getApplicationContext().getBeanProvider(ProcessEngine.class).ifAvailable(commands::started);
    }

    @Override
    public void close() {
        stop.run();
    }

    private static final class Servers {

        static LocalMode start(PubSubProperties.Embedded settings, String project) {
            PubSubServer server = PubSubServer.start(settings.port());
            try {
                HttpPublishing http = listen(server, project, settings.httpPort());
                PublishCommands commands = new PublishCommands();
                http.onSubscription(commands::add);
                log.warn(
                        "Local mode (flowable.pubsub.embedded.enabled): all channels use an in-memory Pub/Sub server at {}, not Google Cloud. Do not use it in production",
                        server.endpoint());
                return new LocalMode(PubSubConnection.toEmulator(project, server.endpoint()), commands, () -> {
                    http.close();
                    server.close();
                });
            } catch (RuntimeException e) {
                server.close();
                throw e;
            }
        }

        private static HttpPublishing listen(PubSubServer server, String project, @Nullable Integer port) {
            if (port != null) {
                return HttpPublishing.start(server, project, port);
            }
            try {
                return HttpPublishing.start(server, project, HTTP_PORT);
            } catch (UncheckedIOException e) {
                log.warn(
                        "Port {} is taken, so local mode uses a free one. Set flowable.pubsub.embedded.http-port to choose it",
                        HTTP_PORT);
                return HttpPublishing.start(server, project, 0);
            }
        }
    }
}
