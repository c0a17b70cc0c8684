package io.github.flowablepubsub.sample.comparison;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.server.SubscriptionStats;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RuntimeService;
import org.flowable.eventregistry.api.EventDeploymentBuilder;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.h2.tools.Server;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;

/**
 * Tests each {@link Way} of consuming messages against each {@link Fault}, and prints what happened to the orders.
 * Pub/Sub and the database run in this JVM, and the app under test in a second JVM. Time is compressed: a second here
 * represents about a minute in production.
 */
public final class Comparison implements AutoCloseable {

    private static final String DATABASE = "mem:comparison;LOCK_TIMEOUT=10000";
    private static final String DEAD_LETTERS = "dead-letters";

    /** The minimum backoff of the Pub/Sub retry policy. Scaled down from the ten seconds used in production. */
    private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

    private static final int DELIVERY_ATTEMPTS = 10;
    private static final Duration SIMULATED_MINUTE = Duration.ofSeconds(1);
    private static final Duration OUTAGE = Duration.ofSeconds(4);
    private static final int SETTLED_SECONDS = 3;

    private final PubSubServer pubSub = PubSubServer.start();
    private final PubSubEngineConfigurator plugin = new PubSubEngineConfigurator(
            OrderApp.settings(pubSub.endpoint()).setSubscriberEnabled(false).setRelayEnabled(false));
    /** A second engine node, which only starts orders and reads their results. */
    private final ProcessEngine engine = OrderApp.engine("jdbc:h2:" + DATABASE + ";DB_CLOSE_DELAY=-1", plugin);

    private Server database = Server.createTcpServer("-tcpPort", "0").start();
    private Process app;

    private Comparison() throws IOException, SQLException, InterruptedException {
        pubSub.createTopic(DEAD_LETTERS);
        Object registry = engine.getProcessEngineConfiguration()
                .getEngineConfigurations()
                .get(EngineConfigurationConstants.KEY_EVENT_REGISTRY_CONFIG);
        EventDeploymentBuilder files = ((EventRegistryEngineConfiguration) Objects.requireNonNull(registry))
                .getEventRepositoryService()
                .createDeployment()
                .addEventDefinition(
                        "auftragAbgeschlossen.event",
                        """
                        {"key": "auftragAbgeschlossen",
                         "payload": [{"name": "auftragId", "type": "string", "correlationParameter": true}]}""");
        for (Way way : Way.values()) {
            for (Fault fault : Fault.values()) {
                String name = fault.subscription(way);
                pubSub.createTopic(name);
                pubSub.createSubscription(name, name, options(way));
                if (way.isChannel()) {
                    files.addChannelDefinition(name + ".channel", channel(name, way.title));
                }
            }
        }
        files.deploy();
        engine.getRepositoryService()
                .createDeployment()
                .addClasspathResource("io/github/flowablepubsub/sample/comparison/auftrag.bpmn20.xml")
                .deploy();
        app = startApp(true);
    }

    private static SubscriptionOptions options(Way way) {
        return way.hasDeadLetterTopic()
                ? SubscriptionOptions.DEFAULT
                        .withRetryPolicy(RETRY_PAUSE)
                        .withDeadLetterTopic(DEAD_LETTERS, DELIVERY_ATTEMPTS)
                : SubscriptionOptions.DEFAULT;
    }

    private static String channel(String name, String ack) {
        return """
                {"key": "%1$s", "channelType": "inbound", "type": "pubsub", "subscription": "%1$s",
                 "channelEventKeyDetection": {"fixedValue": "auftragAbgeschlossen"},
                 "correlation": {"messageName": "AuftragAbgeschlossen", "processDefinitionKey": "auftrag", "variable": "auftragId"},
                 "policy": {"ack": "%2$s"}}"""
                .formatted(name, ack);
    }

    /** Runs the comparison and prints its table. */
    static void main() throws IOException, SQLException, InterruptedException {
        logErrors();
        IO.println("Six ways to get a message into its process, and what becomes of the orders. Wait a minute ...");
        IO.println();
        IO.println(run());
        System.exit(0);
    }

    /** Runs the comparison and returns its table in Markdown. */
    static String run() throws IOException, SQLException, InterruptedException {
        try (Comparison comparison = new Comparison()) {
            comparison.killApp();
            comparison.stopDatabase();
            comparison.playTheRest();
            return comparison.settledTable();
        }
    }

    /**
     * Limits logging to errors, because Google's client library and the subscriber callbacks are verbose below that
     * level.
     */
    static void logErrors() {
        LoggingSystem.get(Comparison.class.getClassLoader())
                .setLogLevel(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.ERROR);
    }

    private void killApp() throws IOException, InterruptedException {
        for (Way way : Way.values()) {
            start(way, Fault.KILLED, 1);
            publish(way, Fault.KILLED, 1);
        }
        app.waitFor();
        for (Way way : Way.values()) {
            String subscription = Fault.KILLED.subscription(way);
            await(() -> pubSub.stats(subscription).openStreams() == 0);
            pubSub.expireLeases(subscription);
        }
        app = startApp(false);
    }

    private void stopDatabase() throws SQLException, InterruptedException {
        for (Way way : Way.values()) {
            await(() -> pubSub.unacked(Fault.KILLED.subscription(way)) == 0);
            start(way, Fault.DATABASE_DOWN, 1);
        }
        int port = database.getPort();
        database.stop();
        for (Way way : Way.values()) {
            publish(way, Fault.DATABASE_DOWN, 1);
        }
        Thread.sleep(OUTAGE);
        database = Server.createTcpServer("-tcpPort", String.valueOf(port)).start();
    }

    private void playTheRest() throws InterruptedException {
        for (Way way : Way.values()) {
            publish(way, Fault.EARLY, 1);
            publish(way, Fault.DAY_EARLY, 1);
            start(way, Fault.DUPLICATE, 1);
            publish(way, Fault.DUPLICATE, 1);
            start(way, Fault.DUPLICATE_OF_PART, 1);
            publish(way, Fault.DUPLICATE_OF_PART, 1);
            start(way, Fault.DOUBLE_TOKEN, 1);
            handOverAgain(order(way, Fault.DOUBLE_TOKEN, 0));
            publish(way, Fault.DOUBLE_TOKEN, 1);
            start(way, Fault.UNREADABLE, 1);
            publish(way, Fault.UNREADABLE, "Auftrag fertig");
        }
        Thread.sleep(SIMULATED_MINUTE);
        for (Way way : Way.values()) {
            start(way, Fault.EARLY, 1);
        }
        for (Way way : Way.values()) {
            for (Fault fault : List.of(Fault.DUPLICATE, Fault.DUPLICATE_OF_PART)) {
                await(() -> outcome(way, fault).equals("once"));
                pubSub.redeliver(fault.subscription(way));
            }
        }
        for (Way way : Way.values()) {
            String hangs = Fault.ONE_HANGS.subscription(way) + OrderApp.HANGS;
            start(hangs, 1);
            publish(way, Fault.ONE_HANGS, completion(hangs));
            for (int i = 0; i < Fault.STRANGERS.before; i++) {
                publish(way, Fault.STRANGERS, completion("unknown" + i));
            }
            start(way, Fault.STRANGERS, 10);
            publish(way, Fault.STRANGERS, 10);
            start(way, Fault.ONE_HANGS, 100);
            publish(way, Fault.ONE_HANGS, 100);
        }
        for (Way way : Way.values()) {
            String subscription = Fault.DAY_EARLY.subscription(way);
            await(() -> !way.hasDeadLetterTopic() || pubSub.stats(subscription).deadLettered() == 1);
        }
        for (Way way : Way.values()) {
            start(way, Fault.DAY_EARLY, 1);
        }
    }

    private static String order(Way way, Fault fault, int number) {
        return fault.subscription(way) + ":" + number;
    }

    private void start(Way way, Fault fault, int orders) {
        for (int i = 0; i < orders; i++) {
            start(order(way, fault, i), fault == Fault.DUPLICATE_OF_PART ? 2 : 1);
        }
    }

    private void start(String order, int parts) {
        engine.getRuntimeService()
                .startProcessInstanceByKey(
                        "auftrag", order, Map.of("auftragId", order, "teile", parts, "rechnungen", 0));
    }

    /**
     * Repeats the order's hand-over step, as an operator would who believes that the order was lost. This creates a
     * double token.
     */
    private void handOverAgain(String order) {
        RuntimeService runtime = engine.getRuntimeService();
        runtime.createChangeActivityStateBuilder()
                .processInstanceId(runtime.createProcessInstanceQuery()
                        .processInstanceBusinessKey(order)
                        .singleResult()
                        .getId())
                .moveSingleActivityIdToActivityIds(
                        "wartenAufAbschluss", List.of("auftragUebergeben", "wartenAufAbschluss"))
                .changeState();
    }

    private void publish(Way way, Fault fault, int orders) {
        for (int i = 0; i < orders; i++) {
            publish(way, fault, completion(order(way, fault, i)));
        }
    }

    private void publish(Way way, Fault fault, String body) {
        pubSub.publish(fault.subscription(way), body, Map.of());
    }

    private static String completion(String order) {
        return "{\"auftragId\": \"" + order + "\"}";
    }

    /**
     * Returns one cell of the result table: how often the orders were invoiced, and where an undelivered message ended
     * up.
     */
    private String outcome(Way way, Fault fault) {
        IntSummaryStatistics invoices = engine
                .getHistoryService()
                .createHistoricProcessInstanceQuery()
                .processInstanceBusinessKeyLike(fault.subscription(way) + ":%")
                .includeProcessVariables()
                .list()
                .stream()
                .mapToInt(order -> (Integer) order.getProcessVariables().getOrDefault("rechnungen", 0))
                .summaryStatistics();
        if (invoices.getMax() > 1) {
            return "TWICE";
        }
        String message = messageLeft(fault.subscription(way), fault.before);
        if (invoices.getMin() == 1) {
            return message.isEmpty() ? "once" : "once, " + message;
        }
        return message.isEmpty() ? "LOST" : message;
    }

    /**
     * Returns where an undelivered message ended up, such as "parked" or "dead letter"; empty if no message is left.
     *
     * @param others the number of deliberately undeliverable messages, which are ignored
     */
    private String messageLeft(String subscription, int others) {
        SubscriptionStats stats = pubSub.stats(subscription);
        if (stats.deadLettered() > others) {
            return "dead letter";
        }
        if (stored(subscription, InboxFilter.PARKED) > others) {
            return "parked";
        }
        return stats.unacked() > others || stored(subscription, InboxFilter.UNFINISHED) > others ? "stuck" : "";
    }

    private int stored(String channel, InboxFilter filter) {
        return plugin.runtime()
                .inbox()
                .find(filter.withChannel(channel), 0, PubSubInboxService.MAX_PAGE)
                .messages()
                .size();
    }

    /** Returns the result table once it has stopped changing for a few seconds. */
    private String settledTable() throws InterruptedException {
        String table = table();
        for (int same = 0; same < SETTLED_SECONDS; same++) {
            Thread.sleep(Duration.ofSeconds(1));
            String now = table();
            if (!now.equals(table)) {
                table = now;
                same = 0;
            }
        }
        return table;
    }

    private String table() {
        StringBuilder table = new StringBuilder(line("", way -> way.title)).append(line("---", way -> "---"));
        for (Fault fault : Fault.values()) {
            table.append(line(fault.title, way -> outcome(way, fault)));
        }
        return table.toString();
    }

    private static String line(String title, Function<Way, String> cell) {
        return Arrays.stream(Way.values())
                .map(way -> String.format("%-17s", cell.apply(way)))
                .collect(Collectors.joining(" | ", String.format("| %-46s | ", title), " |\n"));
    }

    private Process startApp(boolean dies) throws IOException, InterruptedException {
        Process started = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Ddies=" + dies,
                        "-cp",
                        System.getProperty("java.class.path"),
                        OrderApp.class.getName(),
                        pubSub.endpoint(),
                        "jdbc:h2:tcp://127.0.0.1:" + database.getPort() + "/" + DATABASE)
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.INHERIT)
                .start();
        for (Way way : Way.values()) {
            for (Fault fault : Fault.values()) {
                await(() -> pubSub.stats(fault.subscription(way)).openStreams() > 0);
            }
        }
        return started;
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("The comparison got stuck: something that it waits for does not come");
            }
            Thread.sleep(Duration.ofMillis(50));
        }
    }

    @Override
    public void close() {
        app.destroyForcibly();
        engine.close();
        database.stop();
        pubSub.close();
    }
}
