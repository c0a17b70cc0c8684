package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.PubSubTopic;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.util.ClassUtils;

/**
 * Tests that {@code PubSubInboxService} is available as a bean. The HTTP endpoint needs Actuator, and is tested in the
 * sample module.
 */
@SpringBootTest(classes = TestApp.App.class, properties = "flowable.pubsub.policy.buffer.time-to-live=0s")
@PubSubTopic(value = "replies", subscriptions = "order-completed-sub")
@DirtiesContext
class InboxServiceTest {

    @Test
    void theInboxServiceBeanAlwaysExists_andTheEndpointBeanOnlyIfActuatorIsOnTheClassPath(
            @Autowired PubSubServer pubSub, @Autowired PubSubInboxService inbox, @Autowired ApplicationContext app) {
        pubSub.publish("replies", "{\"auftragId\": \"nobody\"}");
        await().until(() -> inbox.groups().in(MessageState.PARKED) == 1);
        InboxMessage parked = inbox.find(InboxFilter.PARKED, 0, 10).messages().get(0);
        assertThat(inbox.discard(parked.seen(), "erika", "gone"))
                .isEqualTo(new RepairResult.Done(parked.id(), MessageState.DISCARDED));
        assertThat(app.containsBean("pubSubInboxEndpoint"))
                .isEqualTo(ClassUtils.isPresent("org.springframework.boot.actuate.endpoint.annotation.Endpoint", null));
    }
}
