package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.server.ModelAssertions;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.PubSubTopic;
import io.github.flowablepubsub.server.TestInbox;
import java.util.Map;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@PubSubTopic
class OrderTest {

    @Autowired
    PubSubServer pubSub;

    @Autowired
    TestInbox inbox;

    @Autowired
    ProcessEngine processEngine;

    @AfterEach
    void reset() {
        inbox.resetWithInstances();
    }

    @Test
    void aMessageTriggersItsOrder(@Autowired RuntimeService runtime, @Autowired TaskService tasks) {
        ModelAssertions.assertNoFindings(processEngine);
        runtime.startProcessInstanceByKey("order-fulfilment", Map.of("orderId", "4712"));
        String id = pubSub.publish("order-completed", "{\"orderId\": \"4712\"}");

        assertThat(inbox.awaitOutcome(id).state()).isEqualTo("DONE");
        assertThat(tasks.createTaskQuery().taskDefinitionKey("createInvoice").list())
                .hasSize(1);
    }
}
