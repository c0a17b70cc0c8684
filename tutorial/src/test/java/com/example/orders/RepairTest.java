package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.jayway.jsonpath.JsonPath;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.PubSubTopic;
import io.github.flowablepubsub.server.TestInbox;
import java.net.CookieManager;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Map;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.http.MediaType;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** Plays orders that go wrong. The operator sends the same requests as the console. */
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {
            "spring.security.user.password=test",
            "spring.datasource.url=jdbc:h2:mem:repair",
            "flowable.pubsub.policy.expect-within=1s"
        })
@PubSubTopic
class RepairTest {

    @LocalServerPort
    int port;

    @AfterEach
    void reset(@Autowired TestInbox inbox) {
        inbox.resetWithInstances();
    }

    @Test
    void anEditedMessageStartsItsOrder(
            @Autowired PubSubServer pubSub, @Autowired TestInbox inbox, @Autowired RuntimeService runtime) {
        String broken = pubSub.publish("orders", "{\"orderId\": \"4716\"", Map.of("type", "orderPlaced"));
        assertThat(inbox.awaitState(broken, "PARKED").reason()).isEqualTo("UNREADABLE");

        RestClient api = operator();
        assertThat(api.get().uri("/console").retrieve().body(String.class)).contains("<html");
        String session = api.get().uri("/session").retrieve().body(String.class);
        String parked = api.get().retrieve().body(String.class);
        api.post()
                .uri("/messages/{row}/edit", JsonPath.<Integer>read(parked, "$.messages[0].id"))
                .header(JsonPath.read(session, "$.csrf.header"), JsonPath.<String>read(session, "$.csrf.token"))
                .contentType(MediaType.APPLICATION_JSON)
                .body(Map.of("payload", "{\"orderId\": \"4716\"}", "why", "A brace was missing"))
                .retrieve()
                .toBodilessEntity();

        inbox.awaitState(broken, "DONE");
        var orders = runtime.createProcessInstanceQuery().variableValueEquals("orderId", "4716");
        String progress = api.get()
                .uri("/instances/progress?q={id}", orders.singleResult().getId())
                .retrieve()
                .body(String.class);
        assertThat(progress).contains("BPMNShape", "BPMNEdge", "Await completion");
    }

    @Test
    void anOrderWithoutItsCompletionIsOverdue(@Autowired PubSubServer pubSub) {
        pubSub.publish("orders", "{\"orderId\": \"4717\"}", Map.of("type", "orderPlaced"));

        awaitOverdue("4717", "waitForCompletion");
    }

    @Test
    void anOrderWithoutItsInvoiceIsOverdue(@Autowired PubSubServer pubSub) {
        pubSub.publish("orders", "{\"orderId\": \"4718\"}", Map.of("type", "orderPlaced"));
        pubSub.publish("orders", "{\"orderId\": \"4718\"}", Map.of("type", "orderCompleted"));

        awaitOverdue("4718", "waitForInvoice");
    }

    @Test
    void aLateCancellationDoesNotInterruptTheInvoicing(@Autowired PubSubServer pubSub, @Autowired TestInbox inbox) {
        String order = "{\"orderId\": \"4719\"}";
        pubSub.publish("orders", order, Map.of("type", "orderPlaced"));
        inbox.awaitState(pubSub.publish("orders", order, Map.of("type", "orderCompleted")), "DONE");

        inbox.awaitState(pubSub.publish("orders", order, Map.of("type", "orderCancelled")), "WAITING");

        inbox.awaitState(pubSub.publish("orders", order, Map.of("type", "invoiceCreated")), "DONE");
        assertThat(pubSub.published("invoice-requests")).hasSize(1);
    }

    private void awaitOverdue(String order, String activity) {
        RestClient api = operator();
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            String overdue = api.get().uri("/instances/overdue").retrieve().body(String.class);
            assertThat(overdue).contains("\"" + order + "\"", activity);
        });
    }

    private RestClient operator() {
        HttpClient withCookies =
                HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
        return RestClient.builder()
                .requestFactory(new JdkClientHttpRequestFactory(withCookies))
                .baseUrl("http://127.0.0.1:" + port + "/actuator/pubsubinbox")
                .defaultHeaders(headers -> headers.setBasicAuth("operator", "test"))
                .build();
    }
}
