package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.util.Map;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.junit.jupiter.api.Test;

/**
 * Tests that a process sees all decimal places in a {@code json} event field if Jackson's
 * {@code use-big-decimal-for-floats} is set, as the docs advise.
 */
class ExactDecimalsTest {
    @Test
    void aJsonVariableKeepsEighteenDecimals() {
        try (TestApp testApp = new TestApp();
                var app = testApp.run("--spring.jackson.deserialization.use-big-decimal-for-floats=true")) {
            app.getBean(EventRepositoryService.class)
                    .createDeployment()
                    .addEventDefinition("e.event", Models.EVENT.replace("integer", "json"))
                    .deploy();
            app.getBean(RepositoryService.class)
                    .createDeployment()
                    .addString("p.bpmn20.xml", Models.PROCESS)
                    .deploy();
            RuntimeService runtime = app.getBean(RuntimeService.class);
            String instance = runtime.startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "1"))
                    .getId();
            testApp.server.publish("replies", "{\"auftragId\": \"1\", \"completedItems\": [1.123456789012345678]}");
            await().untilAsserted(() ->
                    assertThat(runtime.getVariable(instance, "completedItems")).hasToString("[1.123456789012345678]"));
        }
    }
}
