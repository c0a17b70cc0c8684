package io.github.flowablepubsub.operations.timeline;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.operations.CopySearchContract;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/** Tests what a timeline says has run and happens next, on an engine whose jobs the tests run. Each database has a subclass. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OrderFactsContract
        implements StepsContract,
                DroppedStepsContract,
                DeliveryTimesContract,
                EndingTimersContract,
                WaitMessagesContract,
                ModelVersionsContract,
                CopySearchContract {
    private Lab lab;

    abstract TestDatabase kind();

    @Override
    public Lab lab() {
        return lab;
    }

    @BeforeAll
    void start() {
        lab = Lab.start(kind().createHostile(), BEANS, settings -> settings, engine -> {
            engine.setAsyncExecutorActivate(false);
            engine.setEnableProcessDefinitionHistoryLevel(true);
        });
        lab.channel("completions", "{}");
        Lab.eventually(
                "deployed", () -> !lab.node.pubsub.inbox().inboundChannels().isEmpty());
    }

    @AfterAll
    void stop() {
        if (lab != null) {
            lab.close();
        }
    }
}
