package io.github.flowablepubsub.sample;

import io.github.flowablepubsub.server.PubSubServer;
import java.util.Objects;
import java.util.Optional;
import org.flowable.engine.HistoryService;
import org.flowable.engine.ManagementService;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/** Describes the Pub/Sub, database and engine on which the sample runs. */
@Component
public class Surroundings {

    private final Optional<PubSubServer> server;
    private final Environment environment;
    private final HistoryService history;
    private final String engine;

    Surroundings(
            ObjectProvider<PubSubServer> server,
            Environment environment,
            ManagementService management,
            HistoryService history) {
        this.server = Optional.ofNullable(server.getIfAvailable());
        this.environment = environment;
        this.history = history;
        this.engine = Objects.requireNonNullElse(management.getProperties().get("schema.version"), "?");
    }

    /** Returns the in-process Pub/Sub server; empty if an emulator or a project is configured. */
    Optional<PubSubServer> server() {
        return server;
    }

    /** Returns the number of unacked messages; always 0 unless the server runs in this process. */
    public int unacked() {
        return server.map(s -> s.unacked(subscription())).orElse(0);
    }

    /** Returns whether Pub/Sub and the database are both in memory, so that nothing is left from an earlier run. */
    boolean fresh() {
        return server.isPresent() && database().startsWith("jdbc:h2:mem:");
    }

    /**
     * Returns the prefix for this run's order numbers. If an earlier run may have left orders or messages, this run has
     * its own prefix, so that order numbers don't collide.
     */
    String orderPrefix() {
        boolean first = server.isPresent()
                && history.createHistoricProcessInstanceQuery().count() == 0;
        return first ? "A-" : "A" + Long.toString(System.currentTimeMillis() / 1000, Character.MAX_RADIX) + "-";
    }

    String pubSub() {
        String emulator = environment.getProperty("flowable.pubsub.emulator-host");
        if (server.isPresent()) {
            return "server in this process, " + emulator;
        }
        String project = "project " + property("flowable.pubsub.project-id");
        return emulator == null ? "Google Cloud, " + project : "emulator " + emulator + ", " + project;
    }

    /** Returns the JDBC URL without its parameters, which may hold a password. */
    String database() {
        return property("spring.datasource.url").replaceFirst("[?;].*", "");
    }

    String engine() {
        return "Flowable " + engine.replaceFirst("^(\\d+\\.\\d+\\.\\d+).*", "$1");
    }

    public String subscription() {
        return property("sample.subscription");
    }

    String topicAndSubscription() {
        return property("sample.topic") + " -> " + property("sample.subscription");
    }

    public String healthUrl() {
        return "http://127.0.0.1:" + property("local.server.port") + "/actuator/health";
    }

    private String property(String name) {
        return environment.getRequiredProperty(name);
    }
}
