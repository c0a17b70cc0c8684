package io.github.flowablepubsub.events;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.inbox.ChannelId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class EventPublisherTest {

    private static final int EVENTS = 12_000;

    @Test
    void aPublisherThatKeepsPaceLosesNoEventOfASlowerListener() {
        AtomicInteger heard = new AtomicInteger();
        Thread operator = Thread.currentThread();
        InboxListener slower = event -> {
            while (operator.getState() != Thread.State.TIMED_WAITING && !Thread.interrupted()) {
                Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(1)); // runs only while the operator waits
            }
            heard.incrementAndGet();
        };
        EventPublisher events = new EventPublisher(List.of(slower), Measures.NONE);
        var message = new InboxEvent.Message(new ChannelId("orders", ""), 1L, "1", null, null);

        for (int i = 0; i < EVENTS; i++) {
            events.keepPace(Duration.ofMinutes(1));
            events.publish(new InboxEvent.Repaired(message, "erika"));
        }
        events.flush(Duration.ofMinutes(1));
        events.close();

        assertThat(heard).hasValue(EVENTS);
    }
}
