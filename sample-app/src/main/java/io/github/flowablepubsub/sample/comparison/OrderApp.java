package io.github.flowablepubsub.sample.comparison;

import com.google.api.gax.core.NoCredentialsProvider;
import com.google.cloud.pubsub.v1.MessageReceiver;
import com.google.cloud.pubsub.v1.Subscriber;
import com.google.cloud.pubsub.v1.SubscriptionAdminSettings;
import com.google.pubsub.v1.ProjectSubscriptionName;
import com.zaxxer.hikari.HikariDataSource;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.server.PubSubServer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.logging.LogManager;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.impl.cfg.StandaloneProcessEngineConfiguration;

/**
 * The application under test, in its own JVM. It runs an engine, and consumes a separate Pub/Sub subscription for each
 * combination of {@code Way} and {@code Fault}.
 */
public final class OrderApp {

    /**
     * The size of the database connection pool. Large enough that the compared approaches ({@link Way}) never compete
     * for connections.
     */
    private static final int CONNECTIONS = 50;

    private static final int CONNECTION_TIMEOUT_MILLIS = 2000;

    /** The invoicing step hangs for orders whose id ends with this suffix. */
    static final String HANGS = "-hangs";

    private static final CountDownLatch WAYS_IN_THE_MIDDLE = new CountDownLatch(Way.values().length);

    private OrderApp() {}

    /**
     * Runs the app until the JVM is killed or its standard input ends.
     *
     * @param args address of Pub/Sub, URL of the database
     */
    static void main(String[] args) throws IOException {
        Comparison.logErrors();
        LogManager.getLogManager().reset();
        ProcessEngine engine = engine(args[1], new PubSubEngineConfigurator(settings(args[0])));
        OrderProcess process = new OrderProcess(engine.getRuntimeService());
        for (Fault fault : Fault.values()) {
            subscribe(args[0], fault.subscription(Way.ACK_IN_CATCH), Receivers.ackInCatch(process));
            subscribe(args[0], fault.subscription(Way.RETRY_IN_CALLBACK), Receivers.retryInCallback(process));
            subscribe(args[0], fault.subscription(Way.AUTO_ACK), Receivers.autoAck(process));
            subscribe(args[0], fault.subscription(Way.NACK), Receivers.nack(process));
        }
        while (System.in.read() >= 0) {
            // Block until the parent JVM, which runs the comparison, closes this JVM's standard input.
        }
        Runtime.getRuntime().halt(0);
    }

    static PubSubSettings settings(String endpoint) {
        return new PubSubSettings()
                .setConnection(PubSubConnection.toEmulator(PubSubServer.PROJECT, endpoint))
                .setSweepInterval(Duration.ofSeconds(1));
    }

    static ProcessEngine engine(String url, PubSubEngineConfigurator plugin) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(CONNECTIONS);
        pool.setConnectionTimeout(CONNECTION_TIMEOUT_MILLIS);
        StandaloneProcessEngineConfiguration configuration = new StandaloneProcessEngineConfiguration();
        configuration.setDataSource(pool);
        configuration.setDatabaseSchemaUpdate("true");
        configuration.addConfigurator(plugin);
        return configuration.buildProcessEngine();
    }

    private static void subscribe(String endpoint, String subscription, MessageReceiver receiver) {
        Subscriber.newBuilder(ProjectSubscriptionName.of(PubSubServer.PROJECT, subscription), receiver)
                .setCredentialsProvider(NoCredentialsProvider.create())
                .setChannelProvider(SubscriptionAdminSettings.defaultGrpcTransportProviderBuilder()
                        .setEndpoint(endpoint)
                        .setChannelConfigurator(channel -> channel.usePlaintext())
                        .build())
                .build()
                .startAsync();
    }

    /**
     * The service task "Rechnung stellen" (issue invoice), which counts how often an order is invoiced. Runs in the
     * transaction that delivers the message.
     */
    public static final class RechnungStellen implements JavaDelegate {

        @Override
        public void execute(DelegateExecution execution) {
            String order = execution.getVariable("auftragId", String.class);
            if (order.endsWith(HANGS)) {
                hang();
            }
            if (order.contains(Fault.KILLED.name()) && Boolean.getBoolean("dies")) {
                WAYS_IN_THE_MIDDLE.countDown();
                if (WAYS_IN_THE_MIDDLE.getCount() == 0) {
                    Runtime.getRuntime().halt(1);
                }
                hang();
            }
            execution.setVariable("rechnungen", execution.getVariable("rechnungen", Integer.class) + 1);
        }

        private static void hang() {
            try {
                Thread.sleep(Duration.ofHours(1));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
