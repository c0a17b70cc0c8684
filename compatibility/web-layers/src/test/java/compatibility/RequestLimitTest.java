package compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.server.PubSubServer;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.context.WebApplicationContext;

/** Tests the size of a request that {@code docs/limits.md} states for each web layer. */
class RequestLimitTest {

    private static final int SERVLET_LIMIT = 20 << 20;
    private static final int WEBFLUX_LIMIT = 256 << 10;

    @Test
    void aRequestAtTheLimitIsAnswered_andALargerOneGetsStatus413() throws Exception {
        try (PubSubServer pubSub = PubSubServer.start()) {
            pubSub.createTopic("orders");
            pubSub.createSubscription("orders-sub", "orders");
            try (var app = Shop.start(pubSub, Stream.of())) {
                int limit = app instanceof WebApplicationContext ? SERVLET_LIMIT : WEBFLUX_LIMIT;

                assertThat(retryOfAnUnknownRow(app, limit).statusCode()).isEqualTo(404);
                assertThat(retryOfAnUnknownRow(app, limit + 1).statusCode()).isEqualTo(413);
            }
        }
    }

    /** Announces no length, so that the app reads the body before it responds, and keeps the connection open. */
    private static HttpResponse<String> retryOfAnUnknownRow(ConfigurableApplicationContext app, int bytes)
            throws Exception {
        String start = "{\"actor\": \"erika\"";
        String body = start + " ".repeat(bytes - start.length() - 1) + "}";
        HttpRequest request = Shop.request(app, "pubsubinbox/999/retry")
                .version(HttpClient.Version.HTTP_1_1)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.fromPublisher(BodyPublishers.ofString(body)))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }
}
