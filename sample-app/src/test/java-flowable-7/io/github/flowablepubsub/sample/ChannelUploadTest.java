package io.github.flowablepubsub.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.TestInbox;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.sql.DataSource;
import org.flowable.eventregistry.rest.service.api.EventRestUrls;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configurers.AbstractHttpConfigurer;
import org.springframework.security.web.SecurityFilterChain;

/**
 * Tests deploying a channel through the event registry's REST API. An app that packages no model files, such as
 * flowable-rest, gets its channels this way.
 */
class ChannelUploadTest {

    private static final String UPLOAD =
            "/event-registry-api/" + String.join("/", EventRestUrls.URL_DEPLOYMENT_COLLECTION);
    private static final String EVENT =
            """
            {"key": "paid", "payload": [{"name": "orderId", "type": "string", "correlationParameter": true}]}""";
    private static final String CHANNEL =
            """
            {"key": "payments", "channelType": "inbound", "type": "pubsub", "subscription": "payments-sub",
             "channelEventKeyDetection": {"fixedValue": "paid"}}""";

    @EnableAutoConfiguration
    static class App {
        @Bean
        SecurityFilterChain withoutLogin(HttpSecurity http) throws Exception {
            return http.csrf(AbstractHttpConfigurer::disable).build();
        }
    }

    @Test
    void uploadingAChannelWithAMisspelledOptionGets400_andTheCorrectedFileWorks()
            throws IOException, InterruptedException {
        assertThat(Files.readString(Path.of("../docs/versions.md"))).contains(UPLOAD);
        try (PubSubServer pubSub = PubSubServer.start();
                ConfigurableApplicationContext app = start(pubSub)) {
            HttpResponse<String> typo = upload(app, "payments.channel", CHANNEL.replace("subscription", "subscripton"));
            assertThat(typo.body()).contains("payments.channel", "subscripton").containsIgnoringCase("did you mean");
            assertThat(typo.statusCode()).isEqualTo(400);

            assertThat(upload(app, "paid.event", EVENT).statusCode()).isEqualTo(201);
            assertThat(upload(app, "payments.channel", CHANNEL).statusCode()).isEqualTo(201);

            String message = pubSub.publish("payments", "{\"orderId\": \"4711\"}");
            TestInbox inbox = new TestInbox(pubSub, app.getBean(DataSource.class));
            assertThat(inbox.awaitState(message, "WAITING").reason()).isEqualTo("NO_MATCH");
        }
    }

    private static ConfigurableApplicationContext start(PubSubServer pubSub) {
        pubSub.createTopic("payments");
        pubSub.createSubscription("payments-sub", "payments");
        return new SpringApplicationBuilder(App.class)
                .run(
                        "--spring.datasource.url=jdbc:h2:mem:upload;DB_CLOSE_DELAY=-1",
                        "--flowable.check-process-definitions=false",
                        "--flowable.eventregistry.deploy-resources=false",
                        "--flowable.pubsub.project-id=" + PubSubServer.PROJECT,
                        "--flowable.pubsub.emulator-host=" + pubSub.endpoint());
    }

    private static HttpResponse<String> upload(ConfigurableApplicationContext app, String file, String content)
            throws IOException, InterruptedException {
        String port = app.getEnvironment().getRequiredProperty("local.server.port");
        String form = "--part\r\nContent-Disposition: form-data; name=\"file\"; filename=\"" + file + "\"\r\n\r\n"
                + content + "\r\n--part--\r\n";
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + UPLOAD))
                .header("Content-Type", "multipart/form-data; boundary=part")
                .POST(BodyPublishers.ofString(form))
                .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
    }
}
