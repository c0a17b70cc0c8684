package io.github.flowablepubsub.sample.comparison;

import com.google.pubsub.v1.PubsubMessage;
import java.util.List;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.runtime.Execution;
import org.springframework.boot.json.JsonParserFactory;

/**
 * Triggers the process instance that waits for an order's completion message. Used by all hand-written subscriber
 * callbacks in the comparison.
 */
final class OrderProcess {

    /** Thrown when no process instance waits for the order's completion. */
    static final class NobodyWaits extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final RuntimeService runtime;

    OrderProcess(RuntimeService runtime) {
        this.runtime = runtime;
    }

    /**
     * Delivers a completion message to the order's process instance. Throws if the message is unreadable, or if no
     * token or more than one token waits for the message.
     */
    void complete(PubsubMessage message) {
        Object order = JsonParserFactory.getJsonParser()
                .parseMap(message.getData().toStringUtf8())
                .get("auftragId");
        List<Execution> waiting = runtime.createExecutionQuery()
                .messageEventSubscriptionName("AuftragAbgeschlossen")
                .processVariableValueEquals("auftragId", order)
                .list();
        if (waiting.isEmpty()) {
            throw new NobodyWaits();
        }
        if (waiting.size() > 1) {
            throw new IllegalStateException(waiting.size() + " tokens wait for order " + order);
        }
        runtime.messageEventReceived("AuftragAbgeschlossen", waiting.getFirst().getId());
    }
}
