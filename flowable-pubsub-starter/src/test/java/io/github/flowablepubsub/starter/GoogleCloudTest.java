package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.api.gax.core.FixedCredentialsProvider;
import com.google.auth.oauth2.AccessToken;
import com.google.auth.oauth2.OAuth2Credentials;
import com.google.auth.oauth2.OAuth2CredentialsWithRefresh;
import com.google.protobuf.TextFormat;
import com.google.pubsub.v1.Subscription;
import io.github.flowablepubsub.starter.fixtures.CloudApp;
import io.github.flowablepubsub.starter.fixtures.LoopbackCertificate;
import io.github.flowablepubsub.starter.fixtures.TlsPubSub;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Tests authentication, the check of Pub/Sub subscription settings, and publishing, against a local Pub/Sub server with
 * TLS.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class GoogleCloudTest {

    private static final String TOPICS = "projects/shop/topics/";
    private static final String SUBSCRIPTIONS = "projects/shop/subscriptions/";

    private static LoopbackCertificate certificate;
    private static TlsPubSub google;
    private static CloudApp app;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        certificate = new LoopbackCertificate(directory);
        google = new TlsPubSub(certificate);
        app = CloudApp.start(
                Map.of("general", CloudApp.provider("general-token"), "plain", CloudApp.token("plain-token")),
                "flowable.pubsub.credentials-bean=general",
                "flowable.pubsub.project-id=shop",
                "flowable.pubsub.endpoint=" + google.endpoint());
        app.outbound("orders", "");
        app.send("orders");
    }

    @AfterAll
    static void stop() {
        app.close();
        google.close();
        certificate.close();
    }

    @Test
    void oneDefaultCredentialsBeanServesAllChannels(CapturedOutput log) {
        await().untilAsserted(() -> assertThat(google.tokens)
                .containsEntry(CloudApp.SUBSCRIPTION, "general-token")
                .containsEntry(TOPICS + "orders", "general-token"));
        assertThat(log)
                .contains("Channel orders authenticates with bean general")
                .doesNotContain("general-token");
    }

    @Test
    void aChannelCanAuthenticateWithACredentialsBeanInsteadOfACredentialsProvider() {
        app.outbound("plain", CloudApp.naming("plain"));
        app.send("plain");
        assertThat(google.tokens).containsEntry(TOPICS + "plain", "plain-token");
    }

    @Test
    void refreshingAnAccessTokenDoesNotOpenANewPubSubConnection() throws IOException {
        AtomicInteger refreshes = new AtomicInteger();
        OAuth2Credentials credentials = OAuth2CredentialsWithRefresh.newBuilder()
                .setRefreshHandler(() -> AccessToken.newBuilder()
                        .setTokenValue("refreshed-" + refreshes.incrementAndGet())
                        .build())
                .build();
        app.context().getBeanFactory().registerSingleton("refreshing", FixedCredentialsProvider.create(credentials));
        app.outbound("refreshing", CloudApp.naming("refreshing"));

        for (int i = 0; i < 3; i++) {
            credentials.refresh();
            app.send("refreshing");
        }

        assertThat(Stream.of(1, 2, 3).map(token -> google.connections.get("refreshed-" + token)))
                .doesNotContainNull()
                .containsOnly(google.connections.get("refreshed-1"));
    }

    @Test
    void publishingIsRetriedIfFetchingAnAccessTokenFails() {
        AtomicInteger requests = new AtomicInteger();
        OAuth2Credentials credentials = OAuth2CredentialsWithRefresh.newBuilder()
                .setRefreshHandler(() -> {
                    if (requests.incrementAndGet() <= 2) {
                        throw new IOException("Unexpected Error code 500 trying to get security access token");
                    }
                    return AccessToken.newBuilder().setTokenValue("late-token").build();
                })
                .build();
        app.context().getBeanFactory().registerSingleton("flaky", FixedCredentialsProvider.create(credentials));
        app.outbound("flaky", CloudApp.naming("flaky"));

        app.send("flaky");

        assertThat(google.tokens).containsEntry(TOPICS + "flaky", "late-token");
    }

    @Test
    void withoutTheViewerRoleTheSubscriptionIsReportedAsUnchecked_andTheConsumerStaysUp(CapturedOutput log) {
        app.inbound("blind", "");
        await().untilAsserted(
                        () -> assertThat(app.consumers("blind")).singleElement().satisfies(consumer -> {
                            assertThat(consumer.findings())
                                    .singleElement()
                                    .asString()
                                    .startsWith("not checked")
                                    .contains("roles/pubsub.viewer");
                            assertThat(consumer.isUp()).isTrue();
                        }));
        assertThat(log).contains("of channel blind is not checked");
    }

    static Stream<Arguments> unfitSubscriptions() {
        return Stream.of(
                Arguments.of("orphan", "topic: '_deleted-topic_'", "topic was deleted"),
                Arguments.of("detached", "detached: true", "detached from its topic"),
                Arguments.of("push", "push_config {push_endpoint: 'https://127.0.0.1/'}", "push subscription"),
                Arguments.of("table", "bigquery_config {table: 'a.b.c'}", "export subscription"),
                Arguments.of("bucket", "cloud_storage_config {bucket: 'b'}", "export subscription"));
    }

    @ParameterizedTest
    @MethodSource("unfitSubscriptions")
    void aMisconfiguredSubscriptionIsReportedInTheConsumerStatus(String key, String settings, String finding)
            throws IOException {
        google.readable.put(SUBSCRIPTIONS + key, TextFormat.parse(settings, Subscription.class));
        app.inbound(key, "");
        await().untilAsserted(() -> assertThat(app.consumers(key))
                .singleElement()
                .satisfies(consumer -> {
                    assertThat(consumer.findings()).singleElement().asString().contains(finding);
                    assertThat(consumer.isUp()).isFalse();
                }));
    }

    @Test
    void aTopicsLongRetentionIsRecorded_andIsNoFinding() throws IOException {
        String settings = "topic_message_retention_duration {seconds: 864000}";
        google.readable.put(SUBSCRIPTIONS + "replay", TextFormat.parse(settings, Subscription.class));
        JdbcTemplate database = new JdbcTemplate(app.context().getBean(DataSource.class));

        app.inbound("replay", "");

        await().untilAsserted(() -> assertThat(database.queryForList(
                        "select RETENTION_ from FLW_PUBSUB_RESOURCE where NAME_ = ?",
                        Long.class,
                        SUBSCRIPTIONS + "replay"))
                .containsExactly(864_000L));
        assertThat(app.consumers("replay")).singleElement().satisfies(consumer -> assertThat(consumer.findings())
                .isEmpty());
    }

    @Test
    void aLostPublishRequestIsRetriedWithinTheTimeout() {
        google.attempts.clear();
        google.loseNextPublish.set(true);
        app.send("orders");
        assertThat(google.attempts).hasSize(2);
        assertThat(google.attempts.get(0).secondsLeft()).isLessThanOrEqualTo(5);
        assertThat(google.attempts.get(1).secondsLeft()).isGreaterThan(5);
        assertThat(google.attempts.get(1).request())
                .isEqualTo(google.attempts.get(0).request());
    }

    @ParameterizedTest
    @CsvSource({
        "UNAUTHENTICATED, check the credentials",
        "PERMISSION_DENIED, roles/pubsub.publisher",
        "RESOURCE_EXHAUSTED, quota",
        "INVALID_ARGUMENT, schema",
        "NOT_FOUND, create the topic",
        "UNAVAILABLE, network"
    })
    void aPublishErrorSuggestsAFixThatMatchesItsGrpcStatusCode(Status.Code code, String advice) {
        google.refusedTopics.put(TOPICS + code, code.toStatus());
        app.outbound(code.name(), ", \"publisher\": {\"timeout\": \"PT2S\"}");
        assertThatThrownBy(() -> app.send(code.name()))
                .hasMessageContaining(advice)
                .matches(e -> e.getMessage().contains("roles/") == (code == Status.Code.PERMISSION_DENIED));
    }
}
