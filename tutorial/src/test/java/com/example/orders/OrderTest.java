package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.PubSubTopic;
import io.github.flowablepubsub.server.TestInbox;
import java.util.Map;
import org.flowable.engine.TaskService;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@PubSubTopic
class OrderTest {

    @Autowired
    PubSubServer pubSub;

    @Test
    void anEarlyCompletionIsInvoicedOnce(@Autowired TestInbox inbox, @Autowired TaskService tasks) {
        String completion = publish("orderCompleted", "{\"orderId\": \"1\"}");
        inbox.awaitState(completion, "WAITING");

        publish("orderPlaced", "{\"orderId\": \"1\"}");
        var request = pubSub.awaitPublished("invoice-requests", 1).getFirst();
        assertThat(request.getData().toStringUtf8()).isEqualTo("{\"orderId\":\"1\"}");

        publish("invoiceCreated", "{\"orderId\": \"1\", \"invoiceNumber\": \"INV-1\"}");
        inbox.awaitIdle();

        assertThat(pubSub.published("invoice-requests")).hasSize(1);
        var task = tasks.createTaskQuery().taskDefinitionKey("archiveOrder").singleResult();
        assertThat(tasks.getVariable(task.getId(), "invoiceNumber")).isEqualTo("INV-1");
    }

    private String publish(String type, String body) {
        return pubSub.publish("orders", body, Map.of("type", type));
    }
}
