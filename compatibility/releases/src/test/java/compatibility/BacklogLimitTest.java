package compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.PubSubTopic;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.awaitility.core.ConditionFactory;
import org.flowable.engine.RuntimeService;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;

/** Checks what an app sees of a dead-letter channel that reaches {@code pauseAtBacklog}. */
@SpringBootTest(
        properties = {"flowable.pubsub.relay.sweep-interval=200ms", "flowable.pubsub.subscriber.database-patience=20s"})
@PubSubTopic(value = "orders", subscriptions = "orders-sub")
@PubSubTopic(value = "returns", subscriptions = "returns-sub")
class BacklogLimitTest {

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Shop {}

    private final ConditionFactory soon = await().atMost(Duration.ofMinutes(1));

    @Autowired
    PubSubServer pubSub;

    @Autowired
    RuntimeService runtime;

    @Autowired
    PubSubInboxService inbox;

    @Test
    void theGaugeShowsThePause_andTheBacklogIsFoundAndDelivered(
            @Autowired EventRepositoryService events, @Autowired MeterRegistry meters) {
        events.createDeployment().addClasspathResource("returns.channel").deploy();
        Callable<Double> paused = () -> meters.get("flowable.pubsub.consumer.paused")
                .tag("channel", "returns")
                .gauge()
                .value();
        for (String source : List.of("a", "b", "c")) {
            pubSub.publish("returns", "{\"order\": \"3\"}", Map.of("CloudPubSubDeadLetterSourceSubscription", source));
        }

        soon.ignoreExceptions().until(paused, value -> value == 1);
        InboxFilter backlog = InboxFilter.UNFINISHED.withChannel("returns", "");
        assertThat(count(backlog.withOlderThan(Duration.ZERO))).isGreaterThanOrEqualTo(2);
        assertThat(count(backlog.withOlderThan(Duration.ofDays(1)))).isZero();
        assertThat(count(backlog.withChannel("returns", "another tenant"))).isZero();

        String order = runtime.startProcessInstanceByKey("order", Map.of("order", "3", "shipped", ""))
                .getId();

        soon.until(() -> runtime.getVariable(order, "shipped"), "a;b;c;"::equals);
        soon.until(paused, value -> value == 0);
    }

    private int count(InboxFilter filter) {
        return inbox.find(filter, 0, 10).messages().size();
    }
}
