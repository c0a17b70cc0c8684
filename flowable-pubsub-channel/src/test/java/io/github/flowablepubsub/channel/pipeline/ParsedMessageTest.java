package io.github.flowablepubsub.channel.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.eventregistry.api.InboundEventKeyDetector;
import org.junit.jupiter.api.Test;

class ParsedMessageTest {

    private final AtomicInteger reads = new AtomicInteger();
    private final InboundEventKeyDetector<Object> detector = body -> {
        reads.incrementAndGet();
        return "orderCompleted";
    };

    @Test
    void anEarlyMessageIsParsedOnceWhenStoredAndOnceForEachDeliveryAttempt() {
        try (Lab lab = Lab.start(TestDatabase.H2, Map.of("detector", detector))) {
            lab.channel("early", "{}", "{\"delegateExpression\": \"${detector}\"}");
            lab.node.deployProcess(Models.PROCESS);

            String message = lab.publish("early", Models.completion("4711", 1));
            lab.inbox.messageInState(message, "WAITING");
            lab.startOrder("order-fulfilment", "4711");

            assertThat(lab.inbox.messageInState(message, "DONE").attempts()).isEqualTo(2);
            assertThat(reads).hasValue(3);
        }
    }
}
