package io.github.flowablepubsub.bench;

import com.zaxxer.hikari.HikariDataSource;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.server.PubSubServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.flowable.common.engine.api.delegate.event.FlowableEngineEntityEvent;
import org.flowable.common.engine.api.delegate.event.FlowableEngineEventType;
import org.flowable.common.engine.impl.persistence.StrongUuidGenerator;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.delegate.event.AbstractFlowableEngineEventListener;
import org.flowable.job.service.impl.asyncexecutor.AsyncExecutor;
import org.flowable.job.service.impl.asyncexecutor.AsyncJobExecutorConfiguration;
import org.flowable.spring.SpringProcessEngineConfiguration;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;

/**
 * Measures what the plugin costs a process that has nothing to do with Pub/Sub. Flowable's own executor works off a
 * backlog of that process's jobs or timers, on an engine with the plugin and on one without it.
 */
final class JobsBench {

    private static final int CONNECTIONS = 16;
    private static final String TIMER =
            "<timerEventDefinition><timeDuration>PT0S</timeDuration></timerEventDefinition>";

    /** The processes. Each has an element {@code first} whose job ends the instance. */
    private enum Work {
        EXCLUSIVE(
                "exclusive jobs",
                "<serviceTask id='first' flowable:async='true' flowable:expression='${true}'/>",
                "first"),
        NON_EXCLUSIVE(
                "non-exclusive jobs",
                "<serviceTask id='first' flowable:async='true' flowable:exclusive='false' flowable:expression='${true}'/>",
                "first"),
        CATCHING(
                "catching timers",
                "<intermediateCatchEvent id='first'>" + TIMER + "</intermediateCatchEvent>",
                "first"),
        BOUNDARY(
                "interrupting boundary timers",
                "<userTask id='first'/><boundaryEvent id='late' attachedToRef='first'>" + TIMER + "</boundaryEvent>",
                "late"),
        /** The plugin must find out whether this wait is one for its messages. */
        BESIDE_MESSAGE(
                "the same, at a wait for another message",
                "<receiveTask id='first'/><boundaryEvent id='late' attachedToRef='first'>" + TIMER + "</boundaryEvent>"
                        + "<boundaryEvent id='other' attachedToRef='first'><messageEventDefinition messageRef='m'/></boundaryEvent>",
                "late");

        final String label;
        final String bpmn;

        Work(String label, String elements, String last) {
            this.label = label;
            this.bpmn =
                    """
                    <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                        xmlns:flowable="http://flowable.org/bpmn" targetNamespace="bench">
                      <message id="m" name="unrelated"/>
                      <process id="%s">
                        <startEvent id="start"/><sequenceFlow sourceRef="start" targetRef="first"/>
                        %s
                        <sequenceFlow sourceRef="%s" targetRef="end"/><endEvent id="end"/>
                      </process>
                    </definitions>
                    """
                            .formatted(name(), elements, last);
        }
    }

    private JobsBench() {}

    static Report run(Postgres server) throws Exception {
        int jobs = Settings.number("jobs", 1000);
        int rounds = Settings.number("rounds", 8);
        int warmUp = Settings.number("warmUp", 2000);
        Report report = new Report(
                "jobs and timers of an unrelated process",
                "data source",
                "work",
                "with the plugin, per s",
                "without, per s",
                "ratio",
                "ratios of the rounds");
        for (String source : Settings.names("sources", List.of("primary", "second"))) {
            boolean second = source.equals("second");
            try (PubSubServer pubsub = PubSubServer.start()) {
                pubsub.createTopic(Models.CHANNEL);
                pubsub.createSubscription(Models.CHANNEL + "-sub", Models.CHANNEL);
                PubSubEngineConfigurator plugin = new PubSubEngineConfigurator(Node.settings(pubsub.endpoint()));
                try (App with = new App(server, plugin, second);
                        App without = new App(server, PubSubEngineConfigurator.disabled(), second)) {
                    plugin.runtime().start();
                    for (Work work : Work.values()) {
                        with.rate(work, warmUp);
                        without.rate(work, warmUp);
                    }
                    for (Work work : Work.values()) {
                        compare(with, without, work, jobs, rounds, source, report);
                    }
                }
            }
        }
        return report.note(
                "Each figure is the median of " + rounds + " rounds of " + jobs + " instances. On a second data"
                        + " source, Flowable alone runs without transactions, and the plugin begins them.");
    }

    private static void compare(App with, App without, Work work, int jobs, int rounds, String source, Report report)
            throws Exception {
        List<Double> ours = new ArrayList<>();
        List<Double> stock = new ArrayList<>();
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            for (App app : round % 2 == 0 ? List.of(with, without) : List.of(without, with)) {
                (app.equals(with) ? ours : stock).add(app.rate(work, jobs));
            }
            ratios.add(ours.get(round) / stock.get(round));
        }
        report.row(
                source,
                work.label,
                Stats.text("%.0f", Stats.median(ours)),
                Stats.text("%.0f", Stats.median(stock)),
                Stats.text("%.2f", Stats.median(ratios)),
                Stats.rounds(ratios, "%.2f"));
    }

    /** An engine under Spring's transaction manager, which also has a channel and a process that waits for it. */
    private static final class App implements AutoCloseable {
        private final Db db;
        private final HikariDataSource pool;
        private final HikariDataSource managed;
        private final ProcessEngine engine;
        private final Semaphore ended = new Semaphore(0);

        /** @param second whether the transaction manager serves another database than the engine's */
        App(Postgres server, PubSubEngineConfigurator plugin, boolean second) throws SQLException {
            db = server.create();
            pool = db.pool(CONNECTIONS);
            managed = second ? server.create().pool(CONNECTIONS) : pool;
            SpringProcessEngineConfiguration configuration = new SpringProcessEngineConfiguration();
            configuration.setDataSource(pool);
            configuration.setTransactionManager(new DataSourceTransactionManager(managed));
            configuration.setBeans(Map.of());
            configuration.setDatabaseSchemaUpdate("true");
            configuration.setDisableIdmEngine(true);
            configuration.setIdGenerator(new StrongUuidGenerator());
            configuration.setEngineName("bench" + System.nanoTime());
            configuration.addConfigurator(plugin);
            AsyncJobExecutorConfiguration executor = configuration.getAsyncExecutorConfiguration();
            executor.setDefaultAsyncJobAcquireWaitTime(Duration.ofMillis(50));
            executor.setDefaultTimerJobAcquireWaitTime(Duration.ofMillis(50));
            executor.setDefaultQueueSizeFullWaitTime(Duration.ofMillis(50));
            engine = configuration.buildProcessEngine();

            var deployment = engine.getRepositoryService()
                    .createDeployment()
                    .addString("e.event", Models.EVENT)
                    .addString("c.channel", Models.channel(Models.CHANNEL, Models.CHANNEL + "-sub"))
                    .addString("p.bpmn20.xml", Models.PROCESS);
            for (Work work : Work.values()) {
                deployment.addString(work.name() + ".bpmn20.xml", work.bpmn);
            }
            deployment.deploy();
            engine.getRuntimeService()
                    .addEventListener(
                            new AbstractFlowableEngineEventListener() {
                                @Override
                                protected void processCompleted(FlowableEngineEntityEvent event) {
                                    ended.release();
                                }
                            },
                            FlowableEngineEventType.PROCESS_COMPLETED);
        }

        /** Starts instances while the executor is off, and returns how many of them it then ends per second. */
        double rate(Work work, int instances) throws Exception {
            IntStream.range(0, instances).parallel().forEach(i -> engine.getRuntimeService()
                    .startProcessInstanceByKey(work.name()));
            db.sql("vacuum analyze", "checkpoint");
            AsyncExecutor executor = engine.getProcessEngineConfiguration().getAsyncExecutor();
            long start = System.nanoTime();
            executor.start();
            if (!ended.tryAcquire(instances, 10, TimeUnit.MINUTES)) {
                throw new IllegalStateException("Only " + ended.availablePermits() + " " + work.label + " have run");
            }
            double rate = instances * 1e9 / (System.nanoTime() - start);
            db.await("select count(*) from ACT_RU_EXECUTION", 0, 60);
            executor.shutdown();
            if (ended.availablePermits() > 0) {
                throw new IllegalStateException("Some " + work.label + " have run twice");
            }
            return rate;
        }

        @Override
        public void close() {
            engine.close();
            pool.close();
            managed.close();
        }
    }
}
