package io.github.flowablepubsub.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.PubSubExtension;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.TestInbox;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.impl.cfg.StandaloneInMemProcessEngineConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The test kit on a plain engine, as docs/testing.md shows it. */
class PubSubExtensionTest {

    @RegisterExtension
    static final PubSubExtension pubSub = new PubSubExtension().withTopic("orders", "orders-sub");

    static ProcessEngine engine;

    @BeforeAll
    static void startEngine() {
        var configuration = new StandaloneInMemProcessEngineConfiguration();
        var connection = PubSubConnection.toEmulator(
                PubSubServer.PROJECT, pubSub.server().endpoint());
        configuration.addConfigurator(new PubSubEngineConfigurator(new PubSubSettings().setConnection(connection)));
        engine = configuration.buildProcessEngine();
        pubSub.useDatabase(configuration.getDataSource());

        engine.getRepositoryService()
                .createDeployment()
                .addString("c.channel", Models.channel("orders-sub"))
                .addString("e.event", Models.EVENT)
                .addString("p.bpmn20.xml", Models.PROCESS)
                .deploy();
    }

    @AfterAll
    static void stopEngine() {
        engine.close();
    }

    private static String publish() {
        return pubSub.server().publish("orders", Models.completion("4711", 1), Models.newEvent());
    }

    @RepeatedTest(2)
    void anUnmatchedMessageDoesNotReachTheNextTest() {
        assertThat(pubSub.server().published("orders")).isEmpty();
        String early = publish();
        assertThat(pubSub.inbox().awaitOutcome(early).reason()).isEqualTo("NO_MATCH");
        engine.getRuntimeService().startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "4711"));
        pubSub.inbox().awaitState(early, "DONE");

        pubSub.inbox().awaitState(publish(), "WAITING");
        publish(); // leaves a message in transit when the test ends
    }

    @Test
    void theInterleavingsPlayAPlainEngineAndLeaveItsExecutorOff() {
        pubSub.inbox().resetWithInstances();
        Set<String> firstSteps = new HashSet<>();

        pubSub.inbox()
                .interleavings()
                .action("start", () -> engine.getRuntimeService()
                        .startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "4711")))
                .message("orders", Models.completion("4711", 1))
                .userTask("invoice")
                .runs(2)
                .check(run -> firstSteps.add(run.steps().get(0)));

        assertThat(firstSteps).hasSize(2);
        assertThat(engine.getProcessEngineConfiguration().getAsyncExecutor().isActive())
                .isFalse();
    }

    @Test
    void whenAwaitingAMessageTimesOutTheErrorNamesItsActualStateOrChannel() {
        String id = publish();
        pubSub.inbox().withChannel("orderReplies").awaitOutcome(id);
        TestInbox impatient = pubSub.inbox().withTimeout(Duration.ZERO);

        assertThatThrownBy(() -> impatient.awaitState(id, "DONE")).hasMessageContainingAll("WAITING", "NO_MATCH");
        assertThatThrownBy(() -> impatient.withChannel("other").awaitOutcome(id))
                .hasMessageContaining("orderReplies");
        assertThatThrownBy(() -> impatient.awaitOutcome("unknown")).hasMessageContaining("not in the inbox");
    }
}
