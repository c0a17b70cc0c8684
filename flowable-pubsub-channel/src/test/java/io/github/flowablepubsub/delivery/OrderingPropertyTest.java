package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.store.AfterCommit;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;
import org.awaitility.core.ConditionFactory;
import org.flowable.engine.delegate.JavaDelegate;

/** Generated models and interleavings end as {@link SequentialReference} does. More cases: {@code -Djqwik.tries.default=2000}. */
@Tag("one-at-a-time")
@Tag("extended")
class OrderingPropertyTest {
    private static final List<String> EVENTS = List.of("a", "b", "c", "d");
    private static final String START = "start";
    private static final String REDELIVER = "redeliver";
    private static final String SETTLE = "settle";
    private static final String SUBSCRIPTION = "orders-sub";

    private static final List<String> expected = new CopyOnWriteArrayList<>();
    private static final List<String> actual = new CopyOnWriteArrayList<>();
    private static final AtomicInteger cases = new AtomicInteger();
    private static Lab lab;
    private static SequentialReference reference;

    @BeforeContainer
    static void startEngines() {
        reference = new SequentialReference(EVENTS, traceTo(expected));
        lab = Lab.start(TestDatabase.H2, Map.of("trace", traceTo(actual)));
        for (String event : EVENTS) {
            lab.node
                    .deployEvents(Map.of(event + ".event", Models.event(event)))
                    .deployProcess(GeneratedModel.called(event));
        }
        lab.channel("orders", "{\"cardinality\": \"one\"}", "{\"jsonField\": \"type\"}");
    }

    @AfterContainer
    static void stopEngines() {
        lab.close();
        reference.close();
    }

    private static JavaDelegate traceTo(List<String> trace) {
        return execution -> {
            String line = execution.getCurrentActivityId() + " " + execution.getVariable("text");
            AfterCommit.run(() -> trace.add(line));
        };
    }

    @Provide
    Arbitrary<GeneratedModel> models() {
        return Combinators.combine(
                        Arbitraries.of(GeneratedModel.Shape.class), Arbitraries.of(EVENTS), Arbitraries.of(EVENTS))
                .as(GeneratedModel.Block::new)
                .list()
                .ofMinSize(1)
                .ofMaxSize(4)
                .map(GeneratedModel::new);
    }

    @Provide
    Arbitrary<List<String>> steps() {
        Arbitrary<List<String>> some = Arbitraries.of("a", "b", "c", "d", SETTLE, REDELIVER)
                .list()
                .ofMinSize(1)
                .ofMaxSize(9);
        return Combinators.combine(some, some).as((before, after) -> Stream.of(before, List.of(START), after)
                .flatMap(List::stream)
                .toList());
    }

    // Shrinking needs failures that repeat, and these are races.
    @Property(seed = "4711", shrinking = ShrinkingMode.OFF)
    void theOldestMessageWithAReceiverIsDeliveredNext(
            @ForAll("models") GeneratedModel model, @ForAll("steps") List<String> steps) {
        String order = "order" + cases.incrementAndGet();
        expected.clear();
        actual.clear();
        reference.begin(order, model.xml(order));
        for (String step : steps) {
            if (step.equals(START)) {
                reference.start();
            } else if (EVENTS.contains(step)) {
                reference.publish(step);
            }
        }

        lab.node.deployProcess(model.xml(order));
        play(order, steps);

        soon().untilAsserted(() -> {
            assertThat(actual).as("%s with %s", model, steps).isEqualTo(expected);
            assertThat(states(order)).as("%s with %s", model, steps).isEqualTo(reference.states());
        });
    }

    private static void play(String order, List<String> steps) {
        AtomicInteger published = new AtomicInteger();
        lab.server.loseAcks(SUBSCRIPTION, steps.contains(REDELIVER));
        for (String step : steps) {
            switch (step) {
                case START -> lab.startOrder(order, order);
                case REDELIVER -> lab.server.expireLeases(SUBSCRIPTION);
                case SETTLE ->
                    soon().until(
                                    () -> states(order),
                                    states -> states.size() == published.get() && !states.contains("OPEN"));
                default -> lab.publish("orders", Bpmn.body(step, order, "m" + published.getAndIncrement()));
            }
        }
        lab.server.loseAcks(SUBSCRIPTION, false);
    }

    private static List<String> states(String order) {
        return lab.inbox.rows("CORRELATION_KEY_ = '" + order + "'").stream()
                .map(InboxTable.Row::state)
                .toList();
    }

    private static ConditionFactory soon() {
        return await().pollInterval(Duration.ofMillis(5)).atMost(Duration.ofSeconds(30));
    }
}
