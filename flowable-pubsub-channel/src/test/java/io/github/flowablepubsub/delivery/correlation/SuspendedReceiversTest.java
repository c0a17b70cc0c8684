package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.lab.BillingLab.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.lab.Models;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests messages that match both a waiting instance and the start event of a suspended process definition. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SuspendedReceiversTest {

    private final BillingLab lab = new BillingLab();
    private final RuntimeService runtime = lab.node.engine.getRuntimeService();

    @BeforeAll
    void retireAProcess() {
        lab.node.deployProcess(Models.definitions(
                "retired",
                "<startEvent id=\"start\"><extensionElements><flowable:eventType>paid</flowable:eventType></extensionElements></startEvent>"
                        + Models.flow("start", "task") + Models.userTask("task")));
        lab.node.engine.getRepositoryService().suspendProcessDefinitionByKey("retired");
    }

    @AfterAll
    void close() {
        lab.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
            unbuffered | {'cardinality': 'all', 'buffer': {'timeToLive': 'PT0S'}}
            direct     | {'cardinality': 'all', 'ack': 'afterCorrelation'}
            perEvent   | {'events': {'paid': {'cardinality': 'all', 'buffer': {'timeToLive': 'PT0S'}}}}
            """)
    void aBroadcastOnAChannelThatDoesNotBufferMessagesSkipsSuspendedReceivers(String key, String policy) {
        lab.channel(key, policy);
        lab.start(key);

        String id = lab.publish(key, "paid", key);

        soon().untilAsserted(() -> assertThat(lab.billed).contains(key + " paid"));
        lab.message(id, "DONE");
        assertThat(runtime.createProcessInstanceQuery()
                        .processDefinitionKey("retired")
                        .count())
                .isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
            buffered      | {'cardinality': 'all'}
            perDefinition | {'buffer': {'timeToLive': 'PT0S'}}
            perMessage    | {'cardinality': 'all', 'buffer': {'timeToLive': 'PT0S', 'timeToLiveAttribute': 'ttl'}}
            """)
    void aMessageWaitsWithAWarningIfOnlySomeOfItsReceiversAreSuspended(String key, String policy) {
        lab.channel(key, policy);
        lab.start(key);

        InboxMessage message = lab.message(lab.publish(key, "paid", key), "WAITING");

        assertThat(message.reason()).isEqualTo("SUSPENDED");
        assertThat(message.alarmedAt()).isNotNull();
        assertThat(message.error()).contains("retired", "holds up 1 active receiver");
        assertThat(lab.operator.diagnose(message.id()).orElseThrow().cause()).contains("retired", "holds up");
        soon().untilAsserted(() -> assertThat(lab.log.all())
                .anyMatch(line ->
                        line.startsWith("WARN") && line.contains("channel " + key) && line.contains("retired")));
        assertThat(lab.billed).doesNotContain(key + " paid");
    }

    @Test
    void aMessageWithOnlySuspendedReceiversWaitsWithoutAlert() {
        lab.channel("alone", "{'cardinality': 'all', 'buffer': {'timeToLive': 'PT0S'}}");

        InboxMessage message = lab.message(lab.publish("alone", "paid", "alone"), "WAITING");

        assertThat(message.reason()).isEqualTo("SUSPENDED");
        assertThat(message.alarmedAt()).isNull();
        lab.start("alone");
        lab.message(message.messageId(), "DONE");
    }
}
