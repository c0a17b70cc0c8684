package io.github.flowablepubsub.channel.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.flowable.eventregistry.api.InboundEventTransformer;
import org.flowable.eventregistry.impl.event.FlowableEventRegistryEvent;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a message still gets its correlation, order and deduplication keys if the node throws an Error while
 * reading it, or if the message was first stored without keys.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("safe-before-ack")
@Tag("spring-boot")
class MessageKeysRecoveryTest {
    private static final String POLICY =
            "{\"deduplication\": {\"key\": \"correlationKey\"}, \"retry\": {\"initialDelay\": \"PT0.05S\", \"giveUpAfter\": \"PT0S\"}}";

    private final AtomicInteger failures = new AtomicInteger();
    private volatile String failingThread = "none";
    private volatile Error failure;
    private final InboundEventTransformer transformer = event -> {
        if (Thread.currentThread().getName().startsWith(failingThread) && failures.getAndDecrement() > 0) {
            throw failure;
        }
        return List.of(new FlowableEventRegistryEvent(event));
    };
    private final Lab lab = Lab.start(TestDatabase.H2, Map.of("transformer", transformer));

    @BeforeAll
    void deploy() {
        lab.node.deployProcess(Models.chain("twice", Models.catchEvent("first"), Models.catchEvent("second")));
        lab.server.createTopic("orders");
        lab.server.createSubscription("orders-sub", "orders");
        lab.node.deployEvents(Map.of(
                "c.channel",
                Models.channel(
                        "orders",
                        "orders-sub",
                        POLICY,
                        Lab.FIXED,
                        ", \"eventTransformerDelegateExpression\": \"${transformer}\"")));
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @ParameterizedTest
    @CsvSource({"pubsub-store, memory", "pubsub-relay, memory", "pubsub-store, linkage", "pubsub-relay, linkage"})
    void aMessageSentTwiceIsDeliveredOnceDespiteAnOutOfMemoryOrLinkageError(String thread, String error) {
        String order = thread + error;
        lab.startOrder("twice", order);
        failure = error.equals("memory") ? new OutOfMemoryError("Java heap space") : new NoSuchMethodError("gone");
        failures.set(2);
        failingThread = thread;
        lab.publish("orders", Models.completion(order, 1));
        lab.publish("orders", Models.completion(order, 1));
        lab.server.awaitEmpty("orders-sub", Duration.ofSeconds(60));
        await().until(() -> lab.database.rows("OPEN") == 0);
        assertThat(lab.inbox.rows("STATE_ <> 'DISCARDED' and CORRELATION_KEY_ = '" + order + "'"))
                .extracting(InboxTable.Row::state)
                .containsExactly("DONE");
        assertThat(lab.node
                        .engine
                        .getRuntimeService()
                        .createProcessInstanceQuery()
                        .variableValueEquals("auftragId", order)
                        .count())
                .as("still waits for a second message")
                .isOne();
    }

    @Test
    void anUnreadableMessageGetsItsCorrelationAndOrderKeysWhenRetriedAfterAChannelFix() {
        lab.channel("typo", POLICY, "{\"jsonField\": \"tpye\"}");
        List<String> ids = Stream.of(1, 1, 2)
                .map(n -> lab.publish("typo", Models.completion("fixed", n)))
                .toList();
        ids.forEach(id -> assertThat(lab.inbox.messageInState(id, "PARKED").correlationKey())
                .isNull());
        lab.node.deployEvents(Map.of("typo.channel", Models.channel("typo", "typo-sub", POLICY, Lab.FIXED, "")));
        lab.node.pubsub.stop();
        lab.node.pubsub.start();

        InboxTable.Row first = retry(ids.get(0), "WAITING");
        assertThat(List.of(first.eventKey(), first.correlationKey(), first.orderKey()))
                .containsExactly("orderCompleted", "fixed", "fixed");
        assertThat(retry(ids.get(1), "DISCARDED").error()).contains("Duplicate of message " + ids.get(0));
        assertThat(retry(ids.get(2), "PARKED").reason()).isEqualTo("DUPLICATE_CONFLICT");
        assertThat(retry(ids.get(2), "WAITING").reason()).isEqualTo("HELD_BACK");
    }

    private InboxTable.Row retry(String id, String expectedState) {
        lab.inbox.sql(
                "update FLW_PUBSUB_INBOX set STATE_ = 'OPEN', ATTEMPTS_ = 0, NEXT_ATTEMPT_ = CURRENT_TIMESTAMP where MESSAGE_ID_ = '"
                        + id + "'");
        return lab.inbox.messageInState(id, expectedState);
    }
}
