package io.github.flowablepubsub.sample;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.CopyRuleContract;
import io.github.flowablepubsub.lab.Shop;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.PubSubServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.flowable.engine.ProcessEngine;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Repairs copies over HTTP, in a Spring Boot app. */
@Tag("extended")
@Tag("slow")
class CopyRuleHttpTest extends CopyRuleContract {

    private final ObjectMapper json = new ObjectMapper();
    private final HttpClient http = HttpClient.newHttpClient();
    private final PubSubServer server = PubSubServer.start();
    private final ConfigurableApplicationContext context = new SpringApplicationBuilder(InboxEndpointTest.App.class)
            .run(
                    "--spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1",
                    "--spring.autoconfigure.exclude=" + InboxEndpointTest.SECURITY,
                    "--flowable.pubsub.admin.read-roles=",
                    "--flowable.pubsub.admin.write-roles=",
                    "--flowable.pubsub.model-check.mode=warn",
                    "--flowable.check-process-definitions=false",
                    "--flowable.eventregistry.deploy-resources=false",
                    "--flowable.pubsub.admin.require-login=false",
                    "--flowable.pubsub.relay.sweep-interval=200ms",
                    "--flowable.pubsub.project-id=sample",
                    "--flowable.pubsub.emulator-host=" + server.endpoint());

    @AfterAll
    void stop() {
        context.close();
        server.close();
    }

    @Override
    protected Shop.App app() {
        return new Shop.App(context.getBean(ProcessEngine.class), context.getBean(PubSubInboxService.class), server);
    }

    @Override
    protected void retryByApi(InboxMessage message) {
        JsonNode result = post("/" + message.id() + "/retry", Map.of());
        assertThat(result.path("result").asText()).as("%s", result).isEqualTo("done");
    }

    @Override
    protected List<Long> retryByFilter(String channel) {
        List<Long> leftOut = new ArrayList<>();
        post("/retry", Map.of("channel", channel, "state", "PARKED"))
                .required("leftOut")
                .forEach(row -> leftOut.add(row.asLong()));
        return leftOut;
    }

    @Override
    protected void retryByIds(String channel, List<Long> rows) {
        String ids = rows.stream().map(String::valueOf).collect(Collectors.joining(","));
        JsonNode result = post("/retry", Map.of("channel", channel, "ids", ids));
        assertThat(result.path("done").asInt()).as("%s", result).isEqualTo(rows.size());
    }

    @Override
    protected String deliver(InboxMessage message, String instance) {
        return post("/" + message.id() + "/deliver", Map.of("receiver", instance))
                .toString();
    }

    private JsonNode post(String path, Map<String, String> parameters) {
        Map<String, String> body = new HashMap<>(parameters);
        body.put("actor", "erika");
        String port = context.getEnvironment().getProperty("local.server.port");
        try {
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create("http://127.0.0.1:" + port + "/actuator/pubsubinbox" + path))
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(json.writeValueAsString(body)))
                    .build();
            return json.readTree(
                    http.send(request, HttpResponse.BodyHandlers.ofString()).body());
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(path, e);
        }
    }
}
