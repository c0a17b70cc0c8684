package io.github.flowablepubsub.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.executor.TimedOrders.Gate;
import io.github.flowablepubsub.executor.TimedOrders.Point;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.cfg.StandaloneProcessEngineConfiguration;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares Flowable's executor under the plugin with the stock executor, which a disabled plugin leaves as it is. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StockExecutorTest {

    private final PubSubServer server = PubSubServer.start();
    private final App stock = new App(PubSubEngineConfigurator.disabled());
    private final App plugin = new App(new PubSubEngineConfigurator(Node.settings(server.endpoint())));

    @AfterEach
    void reset() {
        stock.reset();
        plugin.reset();
    }

    @AfterAll
    void stop() {
        stock.engine.close();
        plugin.engine.close();
        server.close();
    }

    /** Once this test fails on the oldest supported Flowable, {@link ForgottenLocks} can go. */
    @ParameterizedTest
    @CsvSource({"BEFORE_RUNNING", "RECORDING_FAILURE"})
    void stockFlowableForgetsTheLock(Point point) {
        String instance = stock.startOrder();
        Gate timer = stock.orders.fireTimerUntil(point, instance);
        List<String> timersLock = stock.orders.lockOf(instance);
        stock.pay(instance);

        timer.finishJob();

        assertThat(stock.orders.lockOf(instance))
                .as("This Flowable releases the lock itself. Note that in the decision record on forgotten locks")
                .isNotEmpty()
                .isEqualTo(timersLock);
    }

    @Test
    void aHealthyJobRunsTheSameStatements() {
        assertThat(plugin.statementsOfBooking())
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(stock.statementsOfBooking());
    }

    @ParameterizedTest
    @CsvSource({"PASSES, first second, 1", "HANDLES, first, 0", "THROWS, first, 0"})
    void theAppsFailureHandlersKeepTheirOrderAndEffect(Reaction first, String called, long retries) {
        for (App app : List.of(stock, plugin)) {
            app.first = first;
            String instance = app.startOrder();

            app.orders.fireTimerUntil(Point.BEFORE_RUNNING, instance).finishJob();

            assertThat(String.join(" ", app.handlers)).isEqualTo(called);
            assertThat(app.database.count("ACT_RU_TIMER_JOB", "EXCEPTION_MSG_ is not null"))
                    .isEqualTo(retries);
            boolean forgotten = app == stock && first == Reaction.THROWS;
            assertThat(app.orders.lockOf(instance)).hasSize(forgotten ? 1 : 0);
        }
    }

    enum Reaction {
        PASSES,
        HANDLES,
        THROWS
    }

    private static final class App {
        final Database database = TestDatabase.H2.create();
        final TimedOrders orders = new TimedOrders(database);
        final List<String> handlers = new CopyOnWriteArrayList<>();
        final Map<Thread, List<String>> statements = new ConcurrentHashMap<>();
        final ProcessEngine engine;
        volatile Reaction first = Reaction.PASSES;

        App(PubSubEngineConfigurator configurator) {
            ProcessEngineConfigurationImpl configuration = new StandaloneProcessEngineConfiguration();
            database.configure(configuration, InterceptedDataSource.wrap(database.pool(), this::record));
            configuration.setDatabaseSchemaUpdate("true");
            configuration.setAsyncExecutorActivate(true);
            configuration.setAsyncFailedJobWaitTime(3600);
            configuration.setDefaultFailedJobWaitTime(3600);
            configuration.setEngineName("app" + System.nanoTime());
            configuration.setBeans(new HashMap<>(orders.beans()));
            configuration.setCustomAsyncRunnableExecutionExceptionHandlers(List.of(
                    (jobs, job, failure) -> react("first", first),
                    (jobs, job, failure) -> react("second", Reaction.PASSES)));
            configuration.addConfigurator(configurator);
            orders.configure(configuration);
            engine = configuration.buildProcessEngine();
            var registry = (EventRegistryEngineConfiguration)
                    configuration.getEngineConfigurations().get(EngineConfigurationConstants.KEY_EVENT_REGISTRY_CONFIG);
            registry.getEventRepositoryService()
                    .createDeployment()
                    .addEventDefinition("e.event", Models.EVENT)
                    .deploy();
            orders.deploy(engine);
        }

        private boolean react(String handler, Reaction reaction) {
            handlers.add(handler);
            if (reaction == Reaction.THROWS) {
                throw new IllegalStateException("The app's handler fails");
            }
            return reaction == Reaction.HANDLES;
        }

        private void record(InterceptedDataSource.Call call) {
            List<String> ofThread = statements.get(Thread.currentThread());
            if (ofThread != null && call.done()) {
                ofThread.add(call.kind() + " " + call.sql());
            }
        }

        String startOrder() {
            return engine.getRuntimeService()
                    .startProcessInstanceByKey(TimedOrders.PROCESS, Map.of("auftragId", "1"))
                    .getId();
        }

        void pay(String instance) {
            RuntimeService runtime = engine.getRuntimeService();
            runtime.trigger(runtime.createExecutionQuery()
                    .processInstanceId(instance)
                    .activityId("wait")
                    .singleResult()
                    .getId());
        }

        List<String> statementsOfBooking() {
            String instance = startOrder();
            Gate booking = orders.stopAt(Point.BEFORE_LOCKING);
            pay(instance);
            List<String> recorded = new CopyOnWriteArrayList<>();
            statements.put(booking.awaitThread(), recorded);
            booking.finishJob();
            statements.clear();
            assertThat(orders.booked).contains(instance);
            return recorded;
        }

        void reset() {
            orders.reset();
            handlers.clear();
            first = Reaction.PASSES;
        }
    }
}
