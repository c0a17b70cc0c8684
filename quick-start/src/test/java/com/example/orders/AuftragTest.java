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
@PubSubTopic(value = "auftrag-abgeschlossen", subscriptions = "auftrag-abgeschlossen-sub")
class AuftragTest {

    @Autowired
    PubSubServer pubSub;

    @Autowired
    TestInbox inbox;

    @Autowired
    ProcessEngine processEngine;

    @AfterEach
    void reset() {
        inbox.reset();
    }

    @Test
    void aMessageTriggersItsOrder(@Autowired RuntimeService runtime, @Autowired TaskService tasks) {
        ModelAssertions.assertNoFindings(processEngine);
        runtime.startProcessInstanceByKey("auftrag-ausfuehrung", Map.of("auftragId", "4712"));
        String id = pubSub.publish("auftrag-abgeschlossen", "{\"auftragId\": \"4712\"}");

        assertThat(inbox.awaitOutcome(id).state()).isEqualTo("DONE");
        assertThat(tasks.createTaskQuery().taskDefinitionKey("rechnungStellen").list())
                .hasSize(1);
    }
}
