package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import com.google.api.gax.core.NoCredentialsProvider;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.starter.fixtures.HealthView;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the error for an address of Pub/Sub that is not a host and a port. */
class EmulatorHostTest {

    @Test
    @Tag("extended")
    void healthNamesTheSettingAndItsFormIfTheEmulatorHostIsAUrl() {
        try (TestApp testApp = new TestApp();
                var app = testApp.run("--flowable.pubsub.emulator-host=http://" + testApp.server.endpoint())) {
            HealthView health = new HealthView(app.getBean("flowablePubSubHealthIndicator"));

            await().until(() -> health.status().equals("DOWN"));

            assertThat(health.details().toString()).contains("flowable.pubsub.emulator-host", "HOST:PORT");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"https://127.0.0.1:24001", "127.0.0.1", "127.0.0.1:24001/", "127.0.0.1:24001 "})
    void aMalformedAddressIsRefusedWithItsSetting(String address) {
        assertThatIllegalArgumentException()
                .isThrownBy(PubSubConnection.toEmulator("sample", address)::publisher)
                .withMessageContainingAll("flowable.pubsub.emulator-host", "PUBSUB_EMULATOR_HOST", "HOST:PORT");
        assertThatIllegalArgumentException()
                .isThrownBy(new PubSubConnection("sample", null, address, NoCredentialsProvider.create())::publisher)
                .withMessageContainingAll("flowable.pubsub.endpoint", "HOST:PORT");
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:24001", "[::1]:24001", "::1:24001"})
    void namesAndIpv6AddressesAreAccepted(String address) {
        try (var client = PubSubConnection.toEmulator("sample", address).publisher()) {
            assertThat(client.isShutdown()).isFalse();
        }
    }
}
