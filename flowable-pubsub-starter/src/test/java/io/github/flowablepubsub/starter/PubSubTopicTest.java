package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.PubSubTopic;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.starter.fixtures.CloudApp;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.util.Map;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.annotation.DirtiesContext;

/**
 * Tests the topics that are created for a Spring test: the topics named by {@code @PubSubTopic}, and the topics of
 * outbound channels.
 */
@SpringBootTest(classes = TestApp.App.class, webEnvironment = SpringBootTest.WebEnvironment.NONE)
@PubSubTopic(value = "order-completed", subscriptions = "order-completed-sub")
@DirtiesContext
@Tag("extended")
class PubSubTopicTest {

    private final PubSubServer pubSub;
    private final CloudApp app;

    @Autowired
    PubSubTopicTest(PubSubServer pubSub, ConfigurableApplicationContext context) {
        this.pubSub = pubSub;
        this.app = new CloudApp(context);
    }

    @Test
    void aMessagePublishedToTheTopicDeclaredByTheAnnotationIsDelivered(
            @Autowired RuntimeService runtime, @Autowired TestInbox inbox) {
        runtime.startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "4711"));

        String id = pubSub.publish("order-completed", "{\"auftragId\": \"4711\"}");

        assertThat(inbox.awaitOutcome(id).state()).isEqualTo("DONE");
    }

    @Test
    void anOutboundChannelsTopicIsCreatedWithoutAPubSubTopicAnnotation() {
        app.outbound("invoices", "");
        assertThat(pubSub.published("invoices")).isEmpty();

        app.send("invoices");

        assertThat(pubSub.published("invoices")).hasSize(1);
    }

    @Test
    void aTestCanSubscribeToAnOutboundTopic() {
        app.outbound("shipments", "");
        pubSub.createSubscription("shipments-sub", "shipments");

        app.send("shipments");

        assertThat(pubSub.unacked("shipments-sub")).isEqualTo(1);
    }

    @Test
    void aTestCanExplicitlyCreateAndDeleteTheTopicOfAnOutboundChannel() {
        app.outbound("returns", "");
        pubSub.createTopic("returns");
        app.send("returns");

        pubSub.deleteTopic("returns");

        assertThatThrownBy(() -> app.send("returns")).hasStackTraceContaining("NOT_FOUND");
    }

    @Test
    void aTestThatPublishesToAMisspelledTopicFails() {
        assertThatThrownBy(() -> pubSub.publish("order-compleded", "{}")).hasMessageContaining("NOT_FOUND");
    }
}
