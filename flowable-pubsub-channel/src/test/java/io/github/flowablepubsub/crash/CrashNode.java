package io.github.flowablepubsub.crash;

import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubRuntime;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.lab.Host;
import io.github.flowablepubsub.testdb.Database;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.sql.DataSource;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.impl.cfg.StandaloneProcessEngineConfiguration;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.job.service.impl.asyncexecutor.AsyncJobExecutorConfiguration;

/**
 * A node for crash tests: a process engine with the plugin and {@code LedgerMapper}. By default, the node does not poll
 * the inbox during a test.
 */
final class CrashNode implements AutoCloseable {

    /** An interval so long that the node polls the inbox only at start-up. */
    static final Duration NEVER = Duration.ofHours(1);

    /** How long an async job stays locked after its node is killed. Applies only to nodes that poll the database. */
    private static final Duration JOB_LOCK = Duration.ofSeconds(5);

    final ProcessEngine engine;
    final PubSubRuntime pubsub;
    private final Runnable stop;

    private CrashNode(Host.Running running, PubSubRuntime pubsub) {
        this.engine = running.engine();
        this.stop = running.stop();
        this.pubsub = pubsub;
    }

    /**
     * Selects the work that a node does.
     *
     * @param relay whether the node delivers messages from the inbox
     * @param subscriber whether the node pulls messages from Pub/Sub and stores them
     * @param jobs whether the node runs Flowable's async jobs
     * @param sweep how often the node queries the database for due messages and jobs
     */
    record Role(boolean relay, boolean subscriber, boolean jobs, Duration sweep) {
        static final Role FULL = new Role(true, true, true, NEVER);
        static final Role STORE = new Role(false, true, true, NEVER);
        static final Role RELAY = new Role(true, false, true, NEVER);
        static final Role STARTER = new Role(false, false, true, NEVER);

        Role sweeping(Duration interval) {
            return new Role(relay, subscriber, jobs, interval);
        }

        Role withoutJobs() {
            return new Role(relay, subscriber, false, sweep);
        }
    }

    static CrashNode start(String name, String endpoint, Database database, DataSource source, Role role) {
        PubSubSettings settings = new PubSubSettings()
                .setConnection(PubSubConnection.toEmulator("sample", endpoint))
                .setModelCheckIgnore(List.of("WAIT_TAKES_MESSAGES:tranche")) // each order uses one of the processes
                .setRelayEnabled(role.relay())
                .setSweepInterval(role.sweep())
                .setSubscriberEnabled(role.subscriber())
                .setStopTimeout(Duration.ofSeconds(3));
        StandaloneProcessEngineConfiguration configuration = new StandaloneProcessEngineConfiguration();
        database.configure(configuration, source);
        configuration.setDatabaseSchemaUpdate("true");
        configuration.setAsyncExecutorActivate(role.jobs());
        if (!role.sweep().equals(NEVER)) {
            AsyncJobExecutorConfiguration jobs = new AsyncJobExecutorConfiguration();
            jobs.setDefaultAsyncJobAcquireWaitTime(role.sweep());
            jobs.setDefaultTimerJobAcquireWaitTime(role.sweep());
            jobs.setResetExpiredJobsInterval(role.sweep());
            jobs.setAsyncJobLockTime(JOB_LOCK);
            jobs.setMaxAsyncJobsDuePerAcquisition(8); // one job per thread: more would queue until their locks expire
            configuration.setAsyncExecutorConfiguration(jobs);
        }
        configuration.setEngineName(name);
        configuration.setCustomMybatisMappers(Set.of(LedgerMapper.class));
        PubSubEngineConfigurator configurator = new PubSubEngineConfigurator(settings);
        configuration.addConfigurator(configurator);
        return new CrashNode(Host.CURRENT.start(configuration, configurator), configurator.runtime());
    }

    /**
     * Creates the table in which {@code LedgerMapper} records deliveries, and deploys the channel, event and processes.
     * Call this method once per database.
     */
    CrashNode deploy(Database database, String policy) {
        database.update(LedgerMapper.table(database.kind()));
        Object registry = engine.getProcessEngineConfiguration()
                .getEngineConfigurations()
                .get(EngineConfigurationConstants.KEY_EVENT_REGISTRY_CONFIG);
        ((EventRegistryEngineConfiguration) Objects.requireNonNull(registry))
                .getEventRepositoryService()
                .createDeployment()
                .addEventDefinition("tranche.event", Models.EVENT)
                .addChannelDefinition("tranches.channel", Models.channel(policy))
                .deploy();
        engine.getRepositoryService()
                .createDeployment()
                .addString("order.bpmn20.xml", Models.PROCESS)
                .addString("orderAsync.bpmn20.xml", Models.ASYNC_PROCESS)
                .addString("orderMessage.bpmn20.xml", Models.MESSAGE_PROCESS)
                .deploy();
        return this;
    }

    /** Starts an order process that ends after the message whose sequence number is {@code last}. */
    void startOrder(String order, int last) {
        start("order", order, last);
    }

    void start(String process, String order, int last) {
        engine.getRuntimeService()
                .createProcessInstanceBuilder()
                .processDefinitionKey(process)
                .businessKey(order)
                .variables(Map.of("auftragId", order, "last", last))
                .start();
    }

    @Override
    public void close() {
        stop.run();
    }
}
