package io.github.flowablepubsub.starter.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.starter.fixtures.LoopbackCertificate;
import io.github.flowablepubsub.starter.fixtures.TlsPubSub;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows "Outbound HTTP proxy" in {@code docs/deployment.md}. The app gets its own JVM, because the proxy settings are
 * global, and the JDK reads some of them only once.
 */
@Tag("extended")
@Tag("slow")
class OutboundProxyTest {

    private final Set<SocketAddress> tokenClients = ConcurrentHashMap.newKeySet();

    @TempDir
    private Path directory;

    private LoopbackCertificate certificate;
    private TlsPubSub google;
    private HttpsServer tokenServer;

    @BeforeEach
    void startServers() throws Exception {
        certificate = new LoopbackCertificate(directory);
        google = new TlsPubSub(certificate);
        tokenServer = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        tokenServer.setHttpsConfigurator(new HttpsConfigurator(certificate.serverContext));
        tokenServer.createContext("/", exchange -> {
            try (exchange) {
                tokenClients.add(exchange.getRemoteAddress());
                exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody()
                        .write("{\"expires_in\": 3600, \"access_token\": \"fetched\"}".getBytes(UTF_8));
            }
        });
        tokenServer.start();
    }

    @AfterEach
    void stopServers() {
        tokenServer.stop(0);
        google.close();
        certificate.close();
    }

    @Test
    void theAppWorksThroughAProxy_andReconnectsWhenItsTunnelIsClosed() throws Exception {
        try (ConnectProxy proxy = new ConnectProxy(serverPorts(), null)) {
            assertAllTrafficPasses(proxy, app(documentedOptions("proxy", proxy)));
        }
    }

    @Test
    void theAppLogsInToAProxyThatAsksForAPassword() throws Exception {
        try (ConnectProxy proxy = new ConnectProxy(serverPorts(), "orders:made-up")) {
            ProcessBuilder app = app(documentedOptions("proxy with password", proxy));
            app.environment().putAll(Map.of("PROXY_USER", "orders", "PROXY_PASSWORD", "made-up"));
            assertAllTrafficPasses(proxy, app);
        }
    }

    private void assertAllTrafficPasses(ConnectProxy proxy, ProcessBuilder command) throws Exception {
        Path log = directory.resolve("app.log");
        google.sendOnNextStream("1", "{\"auftragId\": \"4711\"}");
        Process app =
                command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            ConditionFactory wait =
                    await().atMost(Duration.ofMinutes(3)).failFast("The app has ended", () -> !app.isAlive());
            wait.untilAsserted(() -> assertThat(google.acked).contains("1"));
            assertThat(tokenClients).isNotEmpty().isSubsetOf(proxy.origins);

            google.sendOnNextStream("2", "{\"auftragId\": \"4712\"}");
            proxy.closeTunnels();

            wait.untilAsserted(() -> assertThat(google.acked).contains("2"));
            wait.untilAsserted(() -> assertThat(google.tokens).containsEntry("projects/shop/topics/orders", "fetched"));
            assertThat(google.clients).isNotEmpty().isSubsetOf(proxy.origins);
        } finally {
            app.destroyForcibly().waitFor();
            Files.copy(log, System.out);
        }
    }

    private Set<Integer> serverPorts() {
        return Set.of(google.port(), tokenServer.getAddress().getPort());
    }

    private static List<String> documentedOptions(String command, ConnectProxy proxy) throws IOException {
        return Manual.block("docs/deployment.md", "command: " + command)
                .replace("PROXY_HOST", "127.0.0.1")
                .replace("PROXY_PORT", String.valueOf(proxy.port()))
                .replace(' ', '\n')
                .lines()
                .filter(word -> word.startsWith("-D"))
                .toList();
    }

    private ProcessBuilder app(List<String> options) {
        String key =
                """
                {"type": "authorized_user", "client_id": "made-up", "client_secret": "made-up",
                 "refresh_token": "made-up", "token_uri": "https://127.0.0.1:%d/token"}"""
                        .formatted(tokenServer.getAddress().getPort());
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        for (String inherited : List.of("javax.net.ssl.trustStore", "javax.net.ssl.trustStorePassword")) {
            command.add("-D" + inherited + "=" + System.getProperty(inherited));
        }
        command.addAll(List.of(
                "-Dhttp.nonProxyHosts=", // by default, loopback addresses bypass the proxy
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                ProxiedApp.class.getName(),
                "flowable.pubsub.project-id=shop",
                "flowable.pubsub.endpoint=" + google.endpoint(),
                "spring.cloud.gcp.credentials.encoded-key="
                        + Base64.getEncoder().encodeToString(key.getBytes(UTF_8))));
        return new ProcessBuilder(command);
    }
}
