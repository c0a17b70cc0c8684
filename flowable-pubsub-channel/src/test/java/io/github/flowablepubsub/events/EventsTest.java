package io.github.flowablepubsub.events;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.Jobs;
import io.github.flowablepubsub.testdb.TestDatabase;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import org.flowable.common.engine.api.delegate.event.AbstractFlowableEventListener;
import org.flowable.common.engine.api.delegate.event.FlowableEvent;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests the notifications, such as "message parked", that the plugin's listeners and Flowable's event listeners receive
 * after a commit.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("outages-are-reported")
class EventsTest {

    private static final String SECRET = "Secret";
    private static final String NO_BUFFER = "{\"buffer\": {\"timeToLive\": \"PT0S\"}}";

    private final List<InboxEvent> heard = new CopyOnWriteArrayList<>();
    private final List<FlowablePubSubEvent.Type> dispatched = new CopyOnWriteArrayList<>();
    private final List<String> statesWhenHeard = new CopyOnWriteArrayList<>();
    private final CountDownLatch blocked = new CountDownLatch(1);

    private final Lab lab = Lab.start(TestDatabase.H2.create(), Map.of(), settings -> settings.setListeners(List.of(
                    event -> {
                        throw new IllegalStateException("a listener that always fails");
                    },
                    this::hear))
            .setMeasures(new Measures() {
                @Override
                public void happened(InboxEvent event) {
                    throw new IllegalStateException("metrics that always fail");
                }
            }));

    private final Jobs jobs = new Jobs(lab);

    private void hear(InboxEvent event) {
        if (event instanceof InboxEvent.Parked parked) {
            statesWhenHeard.addAll(lab.inbox.rows("ID_ = " + parked.message().row()).stream()
                    .map(InboxTable.Row::state)
                    .toList());
        }
        heard.add(event);
        if (event instanceof InboxEvent.Delivered delivered && "blocked".equals(key(delivered.message()))) {
            try {
                blocked.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static String key(InboxEvent.Message message) {
        return String.valueOf(message.correlationKey());
    }

    @BeforeAll
    void start() {
        lab.node.deployProcess(Models.PROCESS);
        lab.channel("event", NO_BUFFER);
        lab.channel("waits", "{\"buffer\": {\"alarmAfter\": \"PT0.1S\"}}");
        lab.node.engine.getRuntimeService().addEventListener(new AbstractFlowableEventListener() {
            @Override
            public void onEvent(FlowableEvent event) {
                if (event instanceof FlowablePubSubEvent ours) {
                    dispatched.add(ours.getType());
                    throw new IllegalStateException("an engine listener that always fails");
                }
            }

            @Override
            public boolean isFailOnException() {
                return true;
            }
        });
    }

    @AfterAll
    void stop() {
        blocked.countDown();
        lab.close();
    }

    private <E extends InboxEvent> E await(Class<E> type, Predicate<E> which) {
        eventually(type.getSimpleName(), () -> heard.stream()
                .anyMatch(event -> type.isInstance(event) && which.test(type.cast(event))));
        return heard.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .filter(which)
                .findFirst()
                .orElseThrow();
    }

    private String park(String auftragId) {
        return lab.publish("event", "{\"auftragId\": \"" + auftragId + "\", \"status\": \"" + SECRET + "\"}");
    }

    @Test
    void listenersAreNotifiedWhenAMessageIsParkedRetriedAndDelivered() {
        String id = park("gone");
        InboxEvent.Parked parked =
                await(InboxEvent.Parked.class, e -> key(e.message()).equals("gone"));
        assertThat(parked.reason()).isEqualTo(Reason.NO_MATCH);
        assertThat(parked.message().messageId()).isEqualTo(id);
        assertThat(parked.message().eventKey()).isEqualTo("orderCompleted");
        Long row = Objects.requireNonNull(parked.message().row());
        assertThat(statesWhenHeard).as("committed before").isNotEmpty().containsOnly("PARKED");
        lab.startOrder("order-fulfilment", "gone");
        jobs.management()
                .moveDeadLetterJobToExecutableJob(jobs.awaitDeadLetter(row).getId(), 3);
        await(InboxEvent.Repaired.class, e -> row.equals(e.message().row()));
        await(InboxEvent.Delivered.class, e -> row.equals(e.message().row()));
        assertThat(heard.toString()).as("no payload").doesNotContain(SECRET);
        assertThat(dispatched)
                .contains(
                        FlowablePubSubEvent.Type.PUBSUB_MESSAGE_PARKED,
                        FlowablePubSubEvent.Type.PUBSUB_MESSAGE_REPAIRED,
                        FlowablePubSubEvent.Type.PUBSUB_MESSAGE_DELIVERED);
    }

    @Test
    void listenersAreNotifiedWhenAnOperatorDiscardsAMessage() {
        String id = park("discarded");
        Long row = await(InboxEvent.Parked.class, e -> key(e.message()).equals("discarded"))
                .message()
                .row();
        var inbox = lab.node.pubsub.inbox();
        inbox.discard(inbox.get(Objects.requireNonNull(row)).orElseThrow().seen(), "kermit", "a test");
        InboxEvent.Discarded discarded =
                await(InboxEvent.Discarded.class, e -> e.message().messageId().equals(id));
        assertThat(discarded.by()).isEqualTo("kermit");
        assertThat(discarded.reason()).isNull();
        eventually("dispatched", () -> dispatched.contains(FlowablePubSubEvent.Type.PUBSUB_MESSAGE_DISCARDED));
    }

    @Test
    void listenersAreNotifiedWhenAMessageWaitsTooLong() {
        String id = lab.publish("waits", "{\"auftragId\": \"long\", \"status\": \"" + SECRET + "\"}");
        InboxEvent.Alarmed alarmed =
                await(InboxEvent.Alarmed.class, e -> e.message().messageId().equals(id));
        assertThat(alarmed.reason()).isEqualTo(Reason.NO_MATCH);
        assertThat(Objects.requireNonNull(alarmed.expiresAt()))
                .as("counted from its receipt")
                .isBetween(
                        alarmed.waitingSince().plusDays(7).minusMinutes(1),
                        alarmed.waitingSince().plusDays(7));
        eventually("dispatched", () -> dispatched.contains(FlowablePubSubEvent.Type.PUBSUB_MESSAGE_ALARMED));
    }

    @Test
    void listenersAreNotifiedWhenAConsumerFailsAndRecovers() {
        lab.channel("sick", "{}");
        lab.server.failStreams("sick-sub", Status.PERMISSION_DENIED.withDescription("revoked"));
        InboxEvent.ConsumerFailed failed =
                await(InboxEvent.ConsumerFailed.class, e -> e.channel().key().equals("sick"));
        assertThat(failed.error()).contains("PERMISSION_DENIED");
        assertThat(failed.subscription()).isEqualTo("projects/sample/subscriptions/sick-sub");
        lab.server.heal("sick-sub");
        await(InboxEvent.ConsumerRecovered.class, e -> e.channel().key().equals("sick"));
    }

    /** A listener that blocks delays other listeners, but does not delay the delivery of messages. */
    @Test
    void aBlockingListenerDelaysNoDelivery() {
        String first = lab.startOrder("order-fulfilment", "blocked");
        lab.publish("event", Models.completion("blocked", 1));
        await(InboxEvent.Delivered.class, e -> key(e.message()).equals("blocked"));
        String second = lab.startOrder("order-fulfilment", "afterwards");
        lab.publish("event", Models.completion("afterwards", 1));
        try {
            eventually("both delivered", () -> lab.tasks(first) == 1 && lab.tasks(second) == 1);
            eventually("done", () -> lab.inbox.rows("CORRELATION_KEY_ = 'afterwards'").stream()
                    .allMatch(row -> row.state().equals("DONE")));
        } finally {
            blocked.countDown();
        }
        await(InboxEvent.Delivered.class, e -> key(e.message()).equals("afterwards"));
    }
}
