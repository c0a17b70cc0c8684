package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.api.gax.core.CredentialsProvider;
import com.google.cloud.spring.core.GcpProjectIdProvider;
import com.sun.net.httpserver.HttpServer;
import io.github.flowablepubsub.starter.fixtures.CloudApp;
import io.github.flowablepubsub.starter.fixtures.LoopbackCertificate;
import io.github.flowablepubsub.starter.fixtures.TlsPubSub;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.support.GenericApplicationContext;

/**
 * Tests which credentials and endpoint a channel gets if its file configures none. Each test app has made-up fallback
 * credentials, so Google's default credentials are never looked up.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class DefaultCredentialsTest {

    private static final String ORDERS = "projects/shop/topics/orders";

    private static LoopbackCertificate certificate;
    private static HttpServer tokenServer;

    private TlsPubSub google;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        certificate = new LoopbackCertificate(directory);
        tokenServer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        tokenServer.createContext("/", exchange -> {
            try (exchange) {
                String token = exchange.getRequestURI().getPath().substring(1);
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody()
                        .write(("{\"expires_in\": 3600, \"access_token\": \"" + token + "\"}")
                                .getBytes(StandardCharsets.UTF_8));
            }
        });
        tokenServer.start();
    }

    @AfterAll
    static void stop() {
        tokenServer.stop(0);
        certificate.close();
    }

    @BeforeEach
    void startServer() throws IOException {
        google = new TlsPubSub(certificate);
    }

    @AfterEach
    void stopServer() {
        google.close();
    }

    private static byte[] key(String token) {
        return """
                {"type": "authorized_user", "client_id": "made-up", "client_secret": "made-up",
                 "refresh_token": "made-up", "token_uri": "http://127.0.0.1:%d/%s"}"""
                .formatted(tokenServer.getAddress().getPort(), token)
                .getBytes(StandardCharsets.UTF_8);
    }

    private CloudApp app(Map<String, Object> beans, String... more) {
        Stream<String> common = Stream.of(
                "flowable.pubsub.project-id=shop",
                "flowable.pubsub.endpoint=" + google.endpoint(),
                "spring.cloud.gcp.credentials.encoded-key="
                        + Base64.getEncoder().encodeToString(key("fallback")));
        return CloudApp.start(beans, Stream.concat(common, Stream.of(more)).toArray(String[]::new));
    }

    private void awaitToken(String subscription, String token) {
        await().untilAsserted(() -> assertThat(google.tokens).containsEntry(subscription, token));
    }

    @Test
    void aCredentialsBeanServesOnlyTheChannelThatNamesIt_evenBeforeThatIsDeployed(CapturedOutput log) {
        try (CloudApp app = app(Map.of("partner", CloudApp.provider("partner")))) {
            app.outbound("orders", "");
            app.send("orders");
            assertThat(google.tokens).containsEntry(ORDERS, "fallback");

            app.inbound("theirs", CloudApp.naming("partner"));

            awaitToken("projects/shop/subscriptions/theirs", "partner");
            awaitToken(CloudApp.SUBSCRIPTION, "fallback");
            assertThat(log)
                    .contains("Channel theirs authenticates with ${partner}")
                    .contains("CredentialsProvider beans [partner]", "flowable.pubsub.credentials-bean");
        }
    }

    @Test
    void theCredentialsBeanPropertySelectsTheDefaultCredentials() {
        try (CloudApp app = app(
                Map.of("partner", CloudApp.provider("partner"), "own", CloudApp.token("own")),
                "flowable.pubsub.credentials-bean=own")) {
            awaitToken(CloudApp.SUBSCRIPTION, "own");

            AppCredentials credentials = new AppCredentials(app.context());
            assertThat(credentials.find("none").defaults().source()).isEqualTo("spring.cloud.gcp.credentials");
            assertThatThrownBy(() -> credentials.find("typo")).hasMessageContaining("credentials-bean is typo");
        }
    }

    @Test
    void theDefaultIsThePrimaryCredentialsBeanOrElseSpringCloudGcpsBean() {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            context.registerBean("googleCredentials", CredentialsProvider.class, () -> CloudApp.provider("a"));
            context.refresh();
            assertThat(new AppCredentials(context).find(null).provider())
                    .isSameAs(context.getBean("googleCredentials"));

            context.registerBean(
                    "main", CredentialsProvider.class, () -> CloudApp.provider("b"), bean -> bean.setPrimary(true));
            assertThat(new AppCredentials(context).find(null).provider()).isSameAs(context.getBean("main"));
        }
    }

    @Test
    void channelsUseSpringCloudGcpsProjectCredentialsAndEndpoints(@TempDir Path directory) throws IOException {
        GcpProjectIdProvider project = () -> "shop";
        Path key = Files.write(directory.resolve("key.json"), key("pubsub"));
        try (TlsPubSub regional = new TlsPubSub(certificate);
                CloudApp app = CloudApp.start(
                        Map.of("project", project, "googleCredentials", CloudApp.provider("core")),
                        "PUBSUB_EMULATOR_HOST=" + google.endpoint(),
                        "spring.cloud.gcp.pubsub.emulator-host=false",
                        "spring.cloud.gcp.pubsub.credentials.location=" + key.toUri(),
                        "spring.cloud.gcp.pubsub.publisher.endpoint=" + regional.endpoint(),
                        "spring.cloud.gcp.pubsub.subscriber.pull-endpoint=" + google.endpoint())) {
            app.outbound("orders", "");
            app.send("orders");

            awaitToken(CloudApp.SUBSCRIPTION, "pubsub");
            assertThat(regional.tokens).isEqualTo(Map.of(ORDERS, "pubsub"));
        }
    }
}
