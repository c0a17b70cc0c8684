package io.github.flowablepubsub.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.api.gax.core.CredentialsProvider;
import com.google.api.gax.core.NoCredentialsProvider;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests a channel that overrides the application's Pub/Sub endpoint and credentials. */
class ChannelConnectionTest {

    private static final int TLS_HANDSHAKE = 22;

    @Test
    void aChannelCanHaveAnEndpointAndCredentialsOfItsOwn() throws IOException {
        AtomicInteger asked = new AtomicInteger();
        @SuppressWarnings("NullAway") // NoCredentialsProvider returns null.
        CredentialsProvider credentials = () -> {
            asked.incrementAndGet();
            return NoCredentialsProvider.create().getCredentials();
        };
        PubSubConnection app = new PubSubConnection("sample", null, "127.0.0.1:1", NoCredentialsProvider.create());
        try (ServerSocket endpoint = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Lab lab = Lab.start(
                        TestDatabase.POSTGRES.create(),
                        Map.of("own", credentials),
                        settings -> settings.setConnection(app))) {
            String connection = ", \"connection\": {\"endpoint\": \"127.0.0.1:%d\","
                    + " \"credentialsDelegateExpression\": \"${own}\"}";
            lab.node.deployEvents(Map.of(
                    "c.channel",
                    Models.channel(
                            "remote", "remote-sub", "{}", Lab.FIXED, connection.formatted(endpoint.getLocalPort()))));
            endpoint.setSoTimeout(30_000);
            try (Socket client = endpoint.accept()) {
                assertThat(client.getInputStream().read()).isEqualTo(TLS_HANDSHAKE);
            }
            assertThat(asked).hasPositiveValue();
        }
    }
}
