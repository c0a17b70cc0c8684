package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.impl.cfg.StandaloneProcessEngineConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs generated actions as a look-up, and as a subscriber does: on stock Flowable, with a transaction for each call.
 * Answers, steps and final state must be equal. {@code -Dlookup.actions} sets their number, and {@code -Dlookup.seed}
 * the first seed.
 */
@Tag("extended")
@Tag("one-transaction")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LookupDifferentialTest {

    private volatile GeneratedAction action;
    private final JavaDelegate step = execution -> action.step(execution);
    private final ReceiverLookup lookup = message -> Optional.of(Delivery.withoutInstance(action::run));
    private final Lab lab = Lab.start(
            TestDatabase.H2.create(),
            Map.of("lookup", lookup, "step", step),
            settings -> settings,
            engine -> engine.setAsyncExecutorActivate(false));
    private final ProcessEngine stock;

    LookupDifferentialTest() {
        var configuration = new StandaloneProcessEngineConfiguration();
        TestDatabase.H2.create().configure(configuration);
        configuration.setDatabaseSchemaUpdate("true");
        configuration.setEnableConfiguratorServiceLoader(false);
        configuration.setEngineName("stock");
        configuration.setBeans(new HashMap<>(Map.of("step", step)));
        stock = configuration.buildProcessEngine();
        lab.server.createSubscription("orders", lab.server.createTopic("orders"));
        lab.node.deployEvents(Map.of(
                "orders.channel",
                Models.channel(
                        "orders",
                        "orders",
                        "{\"retry\": {\"giveUpAfter\": \"PT0S\"}}",
                        Lab.FIXED,
                        ", \"receiverDelegateExpression\": \"${lookup}\"")));
    }

    @AfterAll
    void stop() {
        lab.close();
        stock.close();
    }

    static IntStream seeds() {
        int first = Integer.getInteger("lookup.seed", 100);
        return IntStream.range(first, first + Integer.getInteger("lookup.actions", 50));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void anActionEndsAsInASubscriber(int seed) {
        action = new GeneratedAction(stock, seed);
        action.start("a");
        action.run();
        boolean mustRollBack = action.caughtHalfDoneCall;
        List<String> inSubscriber = action.finish();

        action = new GeneratedAction(lab.node.engine, seed);
        action.start("a");
        String before = action.stateOf("a") + action.stateOf("b");
        String id = lab.publish("orders", Models.completion("seed" + seed, 1));
        String finished = "STATE_ in ('DONE', 'PARKED') and MESSAGE_ID_ = '" + id + "'";
        eventually("the delivery", () -> !lab.inbox.rows(finished).isEmpty());
        String after = action.stateOf("a") + action.stateOf("b");
        List<String> inLookup = action.finish();

        String error = lab.inbox.rows(finished).get(0).error();
        if (mustRollBack) { // one transaction can't undo a single call
            assertThat(error).as("seed %d", seed).contains("half-done call");
            assertThat(after).as("seed %d", seed).isEqualTo(before);
        } else {
            assertThat(error).as("seed %d", seed).isNull();
            assertThat(inLookup).as("seed %d", seed).containsExactlyElementsOf(inSubscriber);
        }
    }
}
