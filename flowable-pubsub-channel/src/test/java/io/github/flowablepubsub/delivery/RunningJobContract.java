package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.ManualJobs;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.support.CloseListener;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.runtime.Execution;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/**
 * Delivers a message while a job of its instance is blocked inside its step, and then releases the job. The instance
 * must end up as in stock Flowable on the same kind of database, with no more calls of any step.
 *
 * <p>{@code -Drunning-job.models=N} sets the number of generated models, and {@code -Drunning-job.seed=S} the first seed.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RunningJobContract {
    private static final String FIXED_EVENT = "{\"fixedValue\": \"" + RunningJobModel.EVENT + "\"}";
    private static final String TEXT = "text";

    /** The seed of a rare model, in which the message itself ends the branch of the running job. */
    private static final long INTERRUPTS_THE_LAST_STEP = 207;

    /** How the message finds its receiver. The name is also the key of the channel. */
    private enum Route {
        EVENT,
        BPMN_MESSAGE,
        LOOKUP,
        LOOKUP_WITHOUT_INSTANCE
    }

    private record Result(List<String> state, Multiset<String> calls) {}

    /** Holds a failed job until the delivery has ended. Recording the failure would otherwise begin a second race. */
    private record AfterRollback(CountDownLatch delivery) implements CloseListener {
        @Override
        public void closeFailure(CommandContext context) {
            Uninterruptibles.awaitUninterruptibly(delivery);
        }

        @Override
        public Integer order() {
            return Integer.MAX_VALUE;
        }
    }

    private final TestDatabase kind;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Multiset<String> calls = ConcurrentHashMultiset.create();
    private volatile CountDownLatch booking = new CountDownLatch(0);
    private volatile CountDownLatch delivery = new CountDownLatch(0);
    private volatile boolean deliveryWaitsForJob;
    private Lab lab;
    private SequentialReference stock;

    RunningJobContract(TestDatabase kind) {
        this.kind = kind;
    }

    @BeforeAll
    void start() {
        JavaDelegate step = execution -> {
            calls.add(execution.getCurrentActivityId());
            if (execution.getCurrentActivityId().equals(RunningJobModel.BOOK)) {
                Uninterruptibles.awaitUninterruptibly(booking);
                Context.getCommandContext().addCloseListener(new AfterRollback(delivery));
                // If the two deadlock, the job must lose, as it does on PostgreSQL.
                if (kind == TestDatabase.MARIADB && deliveryWaitsForJob) {
                    NoLockWaits.forRestOf(Context.getCommandContext());
                }
            }
        };
        ReceiverLookup toInstance = message -> waiting(lab.node.engine)
                .map(token -> Delivery.toInstance(token.getProcessInstanceId(), () -> trigger(lab.node.engine, token)));
        ReceiverLookup withoutInstance = message ->
                waiting(lab.node.engine).map(token -> Delivery.withoutInstance(() -> trigger(lab.node.engine, token)));
        stock = new SequentialReference(newDatabase(), List.of(RunningJobModel.EVENT), step);
        Map<Object, Object> beans = Map.of(
                "trace", step, Route.LOOKUP.name(), toInstance, Route.LOOKUP_WITHOUT_INSTANCE.name(), withoutInstance);
        lab = Lab.start(newDatabase(), beans, settings -> settings, Engines::configure);
        lab.node.deployEvents(Map.of("cancelled.event", Models.event(RunningJobModel.EVENT)));
        lab.channel(Route.EVENT.name(), "{}", FIXED_EVENT)
                .messageChannel(Route.BPMN_MESSAGE.name(), RunningJobModel.RECEIVER, "auftragId", "{}", FIXED_EVENT)
                .lookupChannel(Route.LOOKUP.name(), FIXED_EVENT)
                .lookupChannel(Route.LOOKUP_WITHOUT_INSTANCE.name(), FIXED_EVENT);
    }

    private Database newDatabase() {
        Database database = kind.create();
        if (kind == TestDatabase.MARIADB) {
            // Under REPEATABLE READ, a job never sees the delivery, so even more models get stuck in stock Flowable.
            return new Database(kind, database.url() + "&transactionIsolation=READ-COMMITTED", false);
        }
        String name = database.strings("select current_database()").get(0);
        database.update("alter database " + name + " set deadlock_timeout = '20ms'");
        return database;
    }

    @AfterAll
    void stop() {
        threads.shutdownNow();
        lab.close();
        stock.close();
    }

    @TestFactory
    Stream<DynamicTest> anInstanceEndsAsInStockFlowableIfAMessageMeetsARunningJob() {
        long first = Long.getLong("running-job.seed", 0);
        LongStream seeds = LongStream.range(first, first + Integer.getInteger("running-job.models", 60));
        return LongStream.concat(seeds, LongStream.of(INTERRUPTS_THE_LAST_STEP))
                .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> compare(seed)));
    }

    private void compare(long seed) {
        Route route = Route.values()[Math.floorMod(seed, Route.values().length)];
        String order = "order" + seed;
        RunningJobModel model = new RunningJobModel(seed, order, route != Route.EVENT);

        Result expected = play(model, order, stock.engine, stock.database, () -> sendToStock(route, order));
        Result actual = play(model, order, lab.node.engine, lab.database, () -> publish(route, order));

        String what = "seed %s, %s:%n%s".formatted(seed, route, model.xml());
        assertThat(actual.state()).as("the state, with %s", what).isEqualTo(expected.state());
        assertThat(actual.calls().elementSet())
                .as("the steps, with %s", what)
                .isEqualTo(expected.calls().elementSet());
        assertThat(Multisets.difference(actual.calls(), expected.calls()))
                .as("further calls, with %s", what)
                .isEmpty();
    }

    /** The sender only begins the delivery, which may have to wait for the job. It returns the test for its end. */
    private Result play(
            RunningJobModel model,
            String order,
            ProcessEngine engine,
            Database database,
            Supplier<Callable<Boolean>> sender) {
        calls.clear();
        booking = new CountDownLatch(1);
        delivery = new CountDownLatch(1);
        ManualJobs jobs = new ManualJobs(engine);
        engine.getRepositoryService()
                .createDeployment()
                .addString("p.bpmn20.xml", model.xml())
                .deploy();
        engine.getRuntimeService().startProcessInstanceByKey(model.key(), Map.of("auftragId", order));
        engine.getRuntimeService().signalEventReceived(RunningJobModel.SIGNAL);
        try {
            Future<?> job = threads.submit(jobs::runNext);
            Lab.eventually("the step to begin", () -> calls.contains(RunningJobModel.BOOK));
            Callable<Boolean> isOver = sender.get();
            Lab.eventually("the delivery to end, or to wait for the job", () -> isOver.call() || hasLockWait(database));
            deliveryWaitsForJob = hasLockWait(database);
            booking.countDown();
            Lab.eventually("the delivery to end", isOver);
            delivery.countDown();
            assertThat(job).succeedsWithin(Duration.ofMinutes(1));
            deliveryWaitsForJob = false;
            jobs.runAll();
            return new Result(Engines.state(database), ImmutableMultiset.copyOf(calls));
        } finally {
            booking.countDown();
            delivery.countDown();
            // A look-up would offer a message that came too late to the next model.
            lab.inbox.sql("delete from FLW_PUBSUB_INBOX");
            Engines.deleteInstances(engine);
        }
    }

    /**
     * PostgreSQL checks each wait once for a deadlock, and fails the transaction that finds it. So a wait counts only
     * after that check. Otherwise chance would decide whether an interrupting message or the job wins.
     */
    private boolean hasLockWait(Database database) {
        long waits = kind == TestDatabase.MARIADB
                ? database.count(
                        "information_schema.GLOBAL_STATUS",
                        "VARIABLE_NAME = 'INNODB_ROW_LOCK_CURRENT_WAITS' and VARIABLE_VALUE > 0")
                : database.count(
                        "pg_locks join pg_stat_activity using (pid)",
                        "datname = current_database() and waitstart < now() - interval '300 ms' and query not like '%FLW_PUBSUB%'");
        return waits > 0;
    }

    private Callable<Boolean> publish(Route route, String order) {
        lab.publish(route.name(), Bpmn.body(RunningJobModel.EVENT, order, TEXT));
        String over = "CORRELATION_KEY_ = '" + order + "' and STATE_ in ('DONE', 'WAITING')";
        return () -> lab.database.count("FLW_PUBSUB_INBOX", over) == 1;
    }

    private Callable<Boolean> sendToStock(Route route, String order) {
        Runnable deliver = route == Route.EVENT
                ? () -> stock.deliver(RunningJobModel.EVENT, order, TEXT)
                : () -> waiting(stock.engine).ifPresent(token -> trigger(stock.engine, token));
        // After a lost race, a subscriber would nack the message, and get it again.
        Future<?> sending = threads.submit(() -> await().pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .untilAsserted(deliver::run));
        return sending::isDone;
    }

    private static Optional<Execution> waiting(ProcessEngine engine) {
        return Optional.ofNullable(engine.getRuntimeService()
                .createExecutionQuery()
                .messageEventSubscriptionName(Models.MESSAGE)
                .singleResult());
    }

    private static void trigger(ProcessEngine engine, Execution token) {
        engine.getRuntimeService().messageEventReceived(Models.MESSAGE, token.getId(), Map.of(TEXT, TEXT));
    }
}
