package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;

import com.jayway.jsonpath.JsonPath;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.PubSubTopic;
import io.github.flowablepubsub.server.TestInbox;
import java.net.CookieManager;
import java.net.http.HttpClient;
import java.util.Map;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.http.MediaType;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** Repairs a parked message with the requests that the console sends. */
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {"spring.security.user.password=test", "spring.datasource.url=jdbc:h2:mem:repair"})
@PubSubTopic
class RepairTest {

    @LocalServerPort
    int port;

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
        assertThat(progress).contains("BPMNShape", "BPMNEdge", "Order completed");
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
