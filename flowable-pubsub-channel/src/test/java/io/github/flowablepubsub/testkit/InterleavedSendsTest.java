package io.github.flowablepubsub.testkit;

import static io.github.flowablepubsub.server.Answer.nothing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.Interleavings;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The kit waits for the synchronous sends of a delivery, which another thread publishes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class InterleavedSendsTest {

    private final InterleavingsLab kit = new InterleavingsLab(TestDatabase.H2);

    @AfterAll
    void close() {
        kit.close();
    }

    private Interleavings sendingTo(String topic) {
        kit.lab.node.deployEvents(Map.of("o.channel", Models.outbound(topic, "{}"), "o.event", Models.event("told")));
        String synchronously = "<flowable:sendSynchronously>true</flowable:sendSynchronously>";
        return kit.sequence(InterleavingsLab.WAIT, Models.sendTask("tell", "told", topic, synchronously))
                .message("orders", InterleavingsLab.COMPLETION);
    }

    @Test
    void aPartnerGetsTheEventOfADelivery() {
        kit.lab.server.createTopic("partner");

        sendingTo("partner")
                .whenSent("partner", request -> nothing())
                .check(run -> assertThat(run.steps()).last().asString().startsWith("The partner on partner gets"));
    }

    @Test
    void aFailedSendFailsTheRun() {
        assertThatThrownBy(sendingTo("missing")::check)
                .hasMessageStartingWith("Sending told has failed.")
                .hasMessageContaining("Channel missing can't publish");
    }
}
