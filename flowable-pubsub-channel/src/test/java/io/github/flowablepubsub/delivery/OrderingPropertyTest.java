package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.delivery.correlation.CaseTest;
import io.github.flowablepubsub.events.Tracing;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.store.AfterCommit;
import io.github.flowablepubsub.testdb.OnMySql;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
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
import net.jqwik.api.lifecycle.AfterProperty;
import net.jqwik.api.lifecycle.BeforeContainer;
import org.awaitility.core.ConditionFactory;
import org.flowable.engine.delegate.JavaDelegate;

/**
 * Checks that generated models and message sequences give the same result as {@link SequentialReference}. To run more
 * cases, set {@code -Djqwik.tries.default=2000}. To use another database, set {@code -Dordering.database} to
 * {@code POSTGRES} or {@code MYSQL}.
 */
@Tag("one-at-a-time")
@Tag("one-per-instance")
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

    /**
     * Message ids in the order in which their delivery attempts ended. Each id is added while the process instance is
     * still locked.
     */
    private static final List<String> attempts = new CopyOnWriteArrayList<>();

    private static Lab lab;
    private static SequentialReference reference;

    /** The second node. Null in tests that depend on arrival order, which two subscribers would not preserve. */
    private Node second;

    @BeforeContainer
    static void startEngines() {
        reference = new SequentialReference(EVENTS, traceTo(expected));
        String kind = System.getProperty("ordering.database", "H2");
        lab = Lab.start(
                kind.equals("MYSQL")
                        ? OnMySql.create()
                        : TestDatabase.valueOf(kind).create(),
                Map.of("trace", traceTo(actual)),
                settings -> settings.setTracing(new AttemptOrder()),
                Engines::configure);
        for (String event : EVENTS) {
            lab.node
                    .deployEvents(Map.of(event + ".event", Models.event(event)))
                    .deployProcess(GeneratedModel.called(event));
        }
        lab.channel("orders", "{\"cardinality\": \"one\"}", "{\"jsonField\": \"type\"}");
    }

    private static final class AttemptOrder implements Tracing {
        @Override
        public <T> T correlate(ChannelId channel, String messageId, Map<String, String> attributes, Supplier<T> work) {
            T outcome = work.get();
            attempts.add(messageId);
            return outcome;
        }
    }

    @AfterContainer
    static void stopEngines() {
        lab.close();
        reference.close();
    }

    @AfterProperty
    void stopSecondNode() {
        if (second != null) {
            second.close();
        }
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

    // Shrinking is off because it needs reproducible failures, and failures of this test depend on thread timing.
    @Property(seed = "4711", shrinking = ShrinkingMode.OFF)
    void theOldestMessageWithAReceiverIsDeliveredNext(
            @ForAll("models") GeneratedModel model, @ForAll("steps") List<String> steps) {
        String order = "order" + cases.incrementAndGet();
        Stream.of(reference.engine, lab.node.engine).forEach(Engines::deleteInstances);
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

    @Provide
    Arbitrary<ParallelModel> parallelModels() {
        Arbitrary<ParallelModel> processes = Combinators.combine(
                        models().filter(model -> model.blocks().size() <= 2)
                                .list()
                                .ofMinSize(2)
                                .ofMaxSize(3),
                        Arbitraries.of(0, 0, 2, 3),
                        Arbitraries.of("", "parallelGateway", "inclusiveGateway"))
                .as(ParallelModel.Fork::new);
        Arbitrary<ParallelModel> cases = Combinators.combine(
                        Arbitraries.of(ParallelModel.Wait.class)
                                .list()
                                .ofMinSize(2)
                                .ofMaxSize(4),
                        Arbitraries.of(ParallelModel.Sentry.class))
                .as(ParallelModel.Case::new);
        return CaseTest.isThere() ? Arbitraries.oneOf(processes, cases) : processes;
    }

    @Provide
    Arbitrary<Engines.Settings> settings() {
        return Combinators.combine(Arbitraries.of(false, true), Arbitraries.of(true, false))
                .as(Engines.Settings::new);
    }

    @Property(seed = "4712", shrinking = ShrinkingMode.OFF)
    void simultaneousMessagesGiveTheSameResultAsSequentialDelivery(
            @ForAll("parallelModels") ParallelModel model,
            @ForAll("settings") Engines.Settings settings,
            @ForAll boolean early,
            @ForAll long shuffling) {
        String order = "order" + cases.incrementAndGet();
        if (second == null) {
            second = lab.anotherNode();
        }
        Stream.of(reference.engine, lab.node.engine).forEach(Engines::deleteInstances);
        Stream.of(reference.engine, lab.node.engine, second.engine).forEach(engine -> Engines.apply(settings, engine));
        attempts.clear();
        List<ParallelModel.Message> messages = new ArrayList<>(model.messages());
        Collections.shuffle(messages, new Random(shuffling));
        String ofOrder = "CORRELATION_KEY_ like '" + order + "-%'";

        Engines.deployAndStart(model, order, reference.engine);
        if (!early) {
            Engines.deployAndStart(model, order, lab.node.engine);
        }
        for (int i = 0; i < messages.size(); i++) {
            lab.publish(
                    "orders",
                    Bpmn.body(messages.get(i).event(), order + messages.get(i).keySuffix(), "m" + i));
        }
        if (early) {
            soon().until(() ->
                    lab.inbox.rows(ofOrder + " and STATE_ = 'WAITING'").size() == messages.size());
            Engines.deployAndStart(model, order, lab.node.engine);
        }

        Set<Long> replayed = new HashSet<>();
        soon().untilAsserted(() -> {
            List<InboxTable.Row> rows = lab.inbox.rows(ofOrder);
            assertThat(rows).hasSameSizeAs(messages).noneMatch(row -> row.state()
                    .equals("OPEN"));
            rows.stream()
                    .filter(row -> row.state().equals("DONE") && replayed.add(row.id()))
                    .sorted(Comparator.comparingInt(row -> attempts.lastIndexOf(row.messageId())))
                    .forEach(OrderingPropertyTest::replay);
            List<String> expectedState = Engines.state(reference.database);
            rows.stream().filter(row -> row.state().equals("WAITING")).forEach(row -> assertThat(
                            reference.takes(row.eventKey(), row.correlationKey()))
                    .as("%s has a receiver in %s", row, model)
                    .isFalse());
            assertThat(Engines.state(lab.database))
                    .as("%s with %s", model, settings)
                    .isEqualTo(expectedState);
            assertThat(rows).filteredOn(row -> row.state().equals("PARKED")).allMatch(row -> "AMBIGUOUS"
                    .equals(row.reason()));
        });
    }

    private static void replay(InboxTable.Row row) {
        String text = row.payload().replaceAll(".*\"(m\\d+)\".*", "$1");
        reference.deliver(row.eventKey(), row.correlationKey(), text);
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
