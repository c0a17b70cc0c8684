package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.starter.fixtures.CloudApp;
import io.github.flowablepubsub.starter.fixtures.LoopbackCertificate;
import io.github.flowablepubsub.starter.fixtures.TlsPubSub;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Tests local mode: {@code flowable.pubsub.embedded.enabled} starts an embedded Pub/Sub server, to which a developer
 * publishes over HTTP.
 */
@ExtendWith(OutputCaptureExtension.class)
class LocalModeTest {

    @Test
    void theCurlCommandLoggedAtStartUpPublishesAMessageThatIsDelivered(CapturedOutput log) throws Exception {
        URI url;
        try (CloudApp app = CloudApp.start(
                Map.of(),
                "spring.datasource.url=jdbc:h2:mem:local-mode",
                "flowable.pubsub.embedded.enabled=true",
                "flowable.pubsub.embedded.http-port=0",
                "management.endpoints.web.exposure.include=pubsubinbox",
                "flowable.pubsub.auto-create.topics.audit-log=orders")) {
            app.context()
                    .getBean(RuntimeService.class)
                    .startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "4711"));
            Matcher command = Pattern.compile("curl (http://127.0.0.1:\\d+/topics/order-completed) -d '(.*)'")
                    .matcher(log.getAll());
            assertThat(command.find()).isTrue();
            assertThat(log).contains("Local mode", "not Google Cloud").doesNotContain("database is in memory");
            url = URI.create(command.group(1));

            assertThat(post(url, command.group(2))).startsWith("Published message");
            await().until(() ->
                    app.context().getBean(TaskService.class).createTaskQuery().count() == 1);

            app.outbound("orders", "");
            assertThat(post(url.resolve("orders"), "{}")).startsWith("Published message");
            app.inbound("audit-log", "");
            await().until(() -> log.getAll().contains("Channel audit-log consumes"));
            app.send("orders");
            await().until(() -> app.consumers("audit-log").get(0).stored() == 1);

            app.inbound("typed", ", \"eventKeyAttribute\": \"event type\"");
            await().until(() ->
                    log.getAll().contains("/topics/typed?event+type=orderCompleted' -d '{\"auftragId\":\"4711\"}'"));
            assertThat(log)
                    .contains(
                            "Publish event orderCompleted to subscription order-completed",
                            "If yours comes through typed, publish it with",
                            "The Pub/Sub console is not served. It needs spring-boot-starter-actuator and a running web server");
        }
        assertThatThrownBy(() -> post(url, "{}")).isInstanceOf(IOException.class);
    }

    @Test
    @Tag("extended")
    void localModeFailsStartUpOnADatabaseThatHasServedGoogleCloud(@TempDir Path directory) throws Exception {
        String database = "spring.datasource.url=jdbc:h2:file:" + directory.resolve("served");
        try (LoopbackCertificate certificate = new LoopbackCertificate(directory);
                TlsPubSub google = new TlsPubSub(certificate)) {
            google.sendOnNextStream("1", Models.completion("4711", 1));
            try (CloudApp app = CloudApp.start(
                    Map.of("own", CloudApp.provider("own")),
                    database,
                    "flowable.pubsub.project-id=shop",
                    "flowable.pubsub.credentials-bean=own",
                    "flowable.pubsub.endpoint=" + google.endpoint())) {
                app.outbound("orders", "");
                app.outbound("unused", "");
                app.send("orders");

                await().untilAsserted(() -> assertThat(app.context()
                                .getBean(JdbcTemplate.class)
                                .queryForList("select NAME_ from FLW_PUBSUB_RESOURCE where SERVED_", String.class))
                        .containsExactlyInAnyOrder(CloudApp.SUBSCRIPTION, "projects/shop/topics/orders"));
            }
        }

        assertThatThrownBy(() -> CloudApp.start(
                                Map.of(),
                                database,
                                "flowable.pubsub.embedded.enabled=true",
                                "flowable.pubsub.embedded.http-port=0")
                        .close())
                .hasStackTraceContaining("its database has served projects/shop/");
    }

    @Test
    void embeddedPubSubWithoutTheTestModuleFailsAndNamesTheMissingDependency() {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            context.setClassLoader(new FilteredClassLoader("io.github.flowablepubsub.server"));
            PubSubProperties properties =
                    Binder.get(context.getEnvironment()).bindOrCreate("flowable.pubsub", PubSubProperties.class);
            assertThat(properties.embedded().enabled()).isFalse();
            assertThatThrownBy(() -> new PubSubAutoConfiguration().pubSubLocalMode(properties, context))
                    .hasMessageContaining("flowable-pubsub-test");
        }
    }

    private static String post(URI url, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(url)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
