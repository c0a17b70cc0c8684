package io.github.flowablepubsub.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.server.PubSubExtension;
import io.github.flowablepubsub.server.PubSubServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests {@link PubSubExtension#withPort}. */
class FixedPortTest {

    @RegisterExtension
    final PubSubExtension pubSub = new PubSubExtension();

    @Test
    void theServerTakesTheGivenPort() throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }

        assertThat(pubSub.withPort(port).server().endpoint()).endsWith(":" + port);
    }

    @Test
    void aPortThatIsInUseIsNotReplacedByAFreeOne() {
        try (PubSubServer other = PubSubServer.start()) {
            pubSub.withPort(other.port());

            assertThatThrownBy(pubSub::server)
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining(String.valueOf(other.port()));
        }
    }

    @Test
    void thePortOfARunningServerCannotBeChanged() {
        pubSub.server();

        assertThatThrownBy(() -> pubSub.withPort(0))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("The server is running");
    }
}
