package io.github.flowablepubsub.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.PubSubServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Follows "A publisher renames the key" in docs/operations.md over HTTP, with several messages for each order. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RetrySequenceHttpTest {

    private static final String EVENT =
            """
            {"key": "updated", "payload": [
              {"name": "orderId", "type": "string", "correlationParameter": true}, {"name": "step", "type": "string"}]}
            """;
    private static final String CHANNEL =
            """
            {"key": "orderUpdates", "channelType": "inbound", "type": "pubsub", "subscription": "updates-sub",
             "channelEventKeyDetection": {"fixedValue": "updated"} %s}
            """;
    private static final String PROCESS =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                xmlns:flowable="http://flowable.org/bpmn" targetNamespace="test">
              <process id="tracking">
                <startEvent id="start"/>
                <intermediateCatchEvent id="wait"><extensionElements>
                  <flowable:eventType>updated</flowable:eventType>
                  <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
                  <flowable:eventOutParameter source="step" target="step"/>
                </extensionElements></intermediateCatchEvent>
                <serviceTask id="note" flowable:expression="${steps.concat(step)}" flowable:resultVariableName="steps"/>
                <sequenceFlow sourceRef="start" targetRef="wait"/>
                <sequenceFlow sourceRef="wait" targetRef="note"/>
                <sequenceFlow sourceRef="note" targetRef="wait"/>
              </process>
            </definitions>
            """;

    private final PubSubServer server = PubSubServer.start();
    private final ConfigurableApplicationContext context = new SpringApplicationBuilder(InboxEndpointTest.App.class)
            .run(
                    "--spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1",
                    "--spring.autoconfigure.exclude=" + InboxEndpointTest.SECURITY,
                    "--flowable.check-process-definitions=false",
                    "--flowable.eventregistry.deploy-resources=false",
                    "--flowable.pubsub.admin.read-roles=",
                    "--flowable.pubsub.admin.write-roles=",
                    "--flowable.pubsub.admin.require-login=false",
                    "--flowable.pubsub.model-check.mode=warn",
                    "--flowable.pubsub.project-id=sample",
                    "--flowable.pubsub.emulator-host=" + server.endpoint());

    @AfterAll
    void stop() {
        context.close();
        server.close();
    }

    @Test
    void eachOrderGetsItsMessagesOldestFirst() throws Exception {
        server.createSubscription("updates-sub", server.createTopic("updates"));
        deploy(Map.of("e.event", EVENT, "p.bpmn20.xml", PROCESS, "c.channel", CHANNEL.formatted("")));
        RuntimeService runtime = context.getBean(RuntimeService.class);
        List<String> instances = IntStream.range(0, 8)
                .mapToObj(order -> runtime.startProcessInstanceByKey(
                                "tracking", Map.of("orderId", "O" + order, "steps", ""))
                        .getId())
                .toList();
        for (int i = 0; i < 40; i++) {
            server.publish("updates", "{\"order_id\": \"O" + i / 5 + "\", \"step\": \"" + i % 5 + "\"}");
            Thread.sleep(2); // messages with the same publish time, in milliseconds, have no defined sequence
        }
        awaitAll(MessageState.PARKED);

        deploy(Map.of("c.channel", CHANNEL.formatted(", " + Manual.block("docs/operations.md", "json: renamed-key"))));
        String command = Manual.block("docs/operations.md", "sh: renamed-key");
        assertThat(command).startsWith("post $inbox/retry '{");
        post("/retry", command.split("'", -1)[1].replace("{", "{\"actor\": \"erika\", "));

        awaitAll(MessageState.DONE);
        assertThat(instances).extracting(id -> runtime.getVariable(id, "steps")).containsOnly("01234");
    }

    private void deploy(Map<String, String> files) {
        var deployment = context.getBean(RepositoryService.class).createDeployment();
        files.forEach(deployment::addString);
        deployment.deploy();
    }

    private void awaitAll(MessageState state) {
        PubSubInboxService inbox = context.getBean(PubSubInboxService.class);
        InboxFilter filter = InboxFilter.UNFINISHED.withStates(List.of(state));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> inbox.find(filter, 0, 100).messages().size() == 40);
    }

    private void post(String path, String body) throws Exception {
        String port = context.getEnvironment().getProperty("local.server.port");
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + port + "/actuator/pubsubinbox" + path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }
}
