package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import com.shop.Billing;
import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.Diagnosis;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the errors of a look-up point at the look-up, and not at the process. */
@Tag("extended")
class LookupErrorsTest {

    private static final String PARK = "{'retry': {'giveUpAfter': 'PT0S'}}";

    private final LogLines log = new LogLines();
    private final CountDownLatch released = new CountDownLatch(1);
    private final Map<Object, Object> beans = Map.of(
            "orders", (ReceiverLookup) message -> Optional.of(Billing.book(Delivery.class)),
            "forgetful", (ReceiverLookup) message -> null,
            "acting",
                    (ReceiverLookup) message -> Optional.of(Delivery.withoutInstance(() -> Billing.book(Object.class))),
            "hanging",
                    (ReceiverLookup) message -> {
                        Billing.waitFor(released);
                        return Optional.empty();
                    },
            "text", "no look-up");

    private Lab lab;

    @AfterEach
    void stop() {
        released.countDown();
        lab.close();
        log.close();
    }

    @ParameterizedTest
    @CsvSource({"${orders}", "${forgetful}"})
    void aParkedMessageIsBlamedOnTheLookup(String lookup) {
        InboxMessage message = parked(publish(lookup, PARK, settings -> settings));

        assertThat(message.error()).contains("The look-up " + lookup);
        assertBlamesTheLookup(message.id());
    }

    @Test
    void aRetriedMessageIsBlamedOnTheLookup() {
        publish("${orders}", "{'retry': {'initialDelay': 'PT1H', 'maxDelay': 'PT1H'}}", settings -> settings);

        assertThat(logged("WARN Message not delivered")).contains("The look-up ${orders} failed");
        assertBlamesTheLookup(
                lab.inbox.rows("REASON_ = 'PROCESS_FAILED'").get(0).id());
    }

    @Test
    void aFailedActionIsNotBlamedOnTheLookup() {
        InboxMessage message = parked(publish("${acting}", PARK, settings -> settings));

        assertThat(message.error()).containsPattern(Billing.FRAME).doesNotContain("The look-up");
    }

    @ParameterizedTest
    @CsvSource({"${order}", "${text}"})
    void theLogNamesTheOptionAndItsWrongExpression(String lookup) {
        publish(lookup, PARK, settings -> settings);

        assertThat(logged("WARN Message parked"))
                .contains("receiverDelegateExpression is " + lookup, ReceiverLookup.class.getName())
                .hasLineCount(1);
    }

    @Test
    void aStuckLookupIsNamedInsteadOfAnActivity() {
        publish("${hanging}", PARK, settings -> settings.setStuckAfter(Duration.ofSeconds(3)));

        assertThat(logged("WARN Delivery stuck"))
                .contains("in the look-up ${hanging}")
                .doesNotContain("at activity", "asynchronous");
    }

    @Test
    void aTimedOutLookupShowsWhereItHung() {
        InboxMessage message =
                parked(publish("${hanging}", PARK, settings -> settings.setDeliveryTimeout(Duration.ofSeconds(3))));

        assertThat(message.error())
                .contains("\tat com.shop.Billing.waitFor(", "The look-up ${hanging} failed", "The delivery exceeded");
    }

    private void assertBlamesTheLookup(long row) {
        Diagnosis diagnosis = lab.node.pubsub.inbox().diagnose(row).orElseThrow();
        assertThat(diagnosis.nextStep()).startsWith("Fix the look-up");
        assertThat(diagnosis.cause() + diagnosis.nextStep()).doesNotContain("process", "migrate");
    }

    private String publish(String lookup, String policy, UnaryOperator<PubSubSettings> settings) {
        lab = Lab.start(TestDatabase.H2.create(), beans, settings);
        lab.server.createSubscription("orders-sub", lab.server.createTopic("orders"));
        String channel = Models.channel(
                "orders", "orders-sub", policy, Lab.FIXED, ", 'receiverDelegateExpression': '" + lookup + "'");
        lab.node.deployEvents(Map.of("orders.channel", channel.replace('\'', '"')));
        return lab.publish("orders", Models.completion("4711", 1));
    }

    private InboxMessage parked(String id) {
        return lab.node
                .pubsub
                .inbox()
                .get(lab.inbox.messageInState(id, "PARKED").id())
                .orElseThrow();
    }

    private String logged(String start) {
        Lab.eventually(start, () -> log.all().stream().anyMatch(line -> line.startsWith(start)));
        return log.all().stream()
                .filter(line -> line.startsWith(start))
                .findFirst()
                .orElseThrow();
    }
}
