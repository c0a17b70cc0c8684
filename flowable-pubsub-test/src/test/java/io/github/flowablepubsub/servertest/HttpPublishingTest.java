package io.github.flowablepubsub.servertest;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.server.HttpPublishing;
import io.github.flowablepubsub.server.PubSubServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HttpPublishingTest {

    private final PubSubServer server = PubSubServer.start();
    private final HttpPublishing http = HttpPublishing.start(server, PubSubServer.PROJECT, 0);
    private final String orders = http.url(server.createTopic("orders"));

    @AfterEach
    void stop() {
        http.close();
        server.close();
    }

    @Test
    void bodyAttributesAndOrderingKeyArriveAsSent() throws Exception {
        String topic = server.createTopic("projects/other/topics/orders");
        String reply =
                send(post(http.url(topic) + "?type=a%26b&flag", "Größe=1+1").header("Ordering-Key", "4711"));

        assertThat(server.published(topic)).singleElement().satisfies(message -> {
            assertThat(reply).startsWith("200").contains(message.getMessageId());
            assertThat(message.getData().toStringUtf8()).isEqualTo("Größe=1+1");
            assertThat(message.getAttributesMap()).isEqualTo(Map.of("type", "a&b", "flag", ""));
            assertThat(message.getOrderingKey()).isEqualTo("4711");
        });
    }

    @Test
    void badRequestsPublishNothing() throws Exception {
        assertThat(send(post(http.url("typo"), "{}"))).startsWith("404").contains(orders);
        assertThat(send(post(orders, ""))).startsWith("400");
        assertThat(send(post(orders, "x".repeat(11_000_000)))).startsWith("400");
        assertThat(send(post(orders, "{}").header("Origin", "null"))).startsWith("403");
        assertThat(send(HttpRequest.newBuilder(URI.create(orders))))
                .startsWith("405")
                .contains("curl");
        assertThat(server.published("orders")).isEmpty();
    }

    private static HttpRequest.Builder post(String url, String body) {
        return HttpRequest.newBuilder(URI.create(url)).POST(HttpRequest.BodyPublishers.ofString(body));
    }

    private static String send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response =
                HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }
}
