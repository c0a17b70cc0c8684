package io.github.flowablepubsub.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.cfg.StandaloneProcessEngineConfiguration;
import org.flowable.eventregistry.api.ChannelDefinition;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the instructions in {@code docs/upgrading.md} for disabling or removing the plugin. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
@Tag("slow")
class RemovalTest {

    private final PubSubServer server = PubSubServer.start();

    @AfterAll
    void stop() {
        server.close();
    }

    private static void run(Database database, String statements) {
        List.of(statements.split(";")).forEach(database::update);
    }

    /** Builds an engine as if the plugin's jar were absent. */
    private static ProcessEngine withoutJar(Database database) {
        return engine(database, configuration -> configuration.setEnableConfiguratorServiceLoader(false));
    }

    private static ProcessEngine switchedOff(Database database) {
        return engine(database, configuration -> configuration.addConfigurator(PubSubEngineConfigurator.disabled()));
    }

    private static ProcessEngine engine(Database database, Consumer<ProcessEngineConfigurationImpl> more) {
        ProcessEngineConfigurationImpl configuration = new StandaloneProcessEngineConfiguration();
        database.configure(configuration);
        configuration.setDatabaseSchemaUpdate("true");
        configuration.setAsyncExecutorActivate(true);
        configuration.setEngineName("node" + System.nanoTime());
        more.accept(configuration);
        return configuration.buildProcessEngine();
    }

    private static EventRepositoryService events(ProcessEngine engine) {
        Object registry = engine.getProcessEngineConfiguration()
                .getEngineConfigurations()
                .get(EngineConfigurationConstants.KEY_EVENT_REGISTRY_CONFIG);
        return ((EventRegistryEngineConfiguration) Objects.requireNonNull(registry)).getEventRepositoryService();
    }

    /**
     * Starts and stops a node with the plugin, leaving deployed channels, an event definition and a parked message in
     * the database.
     */
    private void used(Database database, String name) {
        server.createTopic(name);
        server.createTopic(name + "-others");
        server.createSubscription(name + "-sub", name);
        server.createSubscription(name + "-others-sub", name + "-others");
        try (Node node = Node.start(database, Node.settings(server.endpoint()))) {
            node.deployEvents(Map.of(
                    "e.event",
                    Models.EVENT,
                    "c.channel",
                    Models.channel("orderUpdates", name + "-sub", "{}", Lab.FIXED, ""),
                    "a.channel",
                    "{\"key\": \"outbound\", \"channelType\": \"outbound\", \"type\": \"pubsub\", \"topic\": \"t\"}",
                    "d.channel",
                    Models.channel("other", name + "-others-sub", "{}", Lab.FIXED, "")));
            new InboxTable(database).messageInState(server.publish(name, "broken", Map.of()), "PARKED");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRES", "MARIADB"})
    void afterTheDocumentedRemovalSqlTheEngineStartsWithoutThePlugin(TestDatabase kind) throws IOException {
        Database database = kind.create();
        used(database, "sql-" + kind);
        assertThatThrownBy(() -> withoutJar(database).close())
                .hasStackTraceContaining("channel model type was found pubsub");

        String one = Manual.block("docs/upgrading.md", "sql: undeploy");
        run(database, one);
        try (Node node = Node.start(database, Node.settings(server.endpoint()))) {
            assertThat(node.pubsub.consumers())
                    .singleElement()
                    .satisfies(consumer -> assertThat(consumer.channel().key()).isEqualTo("other"));
            run(database, Manual.block("docs/upgrading.md", "sql: discard"));
            assertThat(new InboxTable(database).rows("STATE_ <> 'DISCARDED'")).isEmpty();
        }

        run(database, one.replaceAll(" AND (C\\.)?KEY_ = '\\w+'", ""));
        run(database, Manual.block("docs/upgrading.md", "sql: remove"));
        assertThat(new InboxTable(database).count("select count(*) from ACT_GE_BYTEARRAY where NAME_ like '%stack%'"))
                .isZero();
        ProcessEngine engine = withoutJar(database);
        assertThat(events(engine).getEventModelByKey("orderCompleted").getPayload())
                .hasSize(2);
        assertThat(engine.getManagementService().createDeadLetterJobQuery().count())
                .isZero();
        engine.close();

        // add the plugin again
        used(database, "again-" + kind);
    }

    /** Also checks that {@code undeployChannels} matches the Java snippet in {@code docs/upgrading.md}. */
    @Test
    void theDocumentedCodeUndeploysThePluginsChannels() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/github/flowablepubsub/engine/RemovalTest.java"));
        assertThat(source.replaceAll("\\s+", ""))
                .contains(Manual.block("docs/upgrading.md", "java: undeploy").replaceAll("\\s+", ""));
        Database database = TestDatabase.H2.create();
        used(database, "java");
        ProcessEngine engine = switchedOff(database);
        undeployChannels(events(engine));
        engine.close();
        withoutJar(database).close();
    }

    private static void undeployChannels(EventRepositoryService events) {
        events.createChannelDefinitionQuery().implementation("pubsub").list().stream()
                .map(ChannelDefinition::getDeploymentId)
                .distinct()
                .forEach(events::deleteDeployment);
    }

    @Test
    @Tag("extended")
    void aDisabledPluginDeadLettersSends_andARetryPublishesThemOnceItIsEnabled() {
        Database database = TestDatabase.H2.create();
        server.createTopic("invoices");
        ProcessEngine off = engine(database, configuration -> {
            configuration.addConfigurator(PubSubEngineConfigurator.disabled());
            configuration.setAsyncExecutorNumberOfRetries(1);
        });
        try {
            events(off)
                    .createDeployment()
                    .addEventDefinition("e.event", Models.event("invoiced"))
                    .addChannelDefinition("o.channel", Models.outbound("invoices", "{}"))
                    .deploy();
            off.getRepositoryService()
                    .createDeployment()
                    .addString("p.bpmn", Models.chain("invoice", Models.sendTask("send", "invoiced", "invoices", "")))
                    .deploy();
            off.getRuntimeService().startProcessInstanceByKey("invoice", Map.of("auftragId", "A-1"));
            Lab.eventually("the dead-letter job", () -> database.count("ACT_RU_DEADLETTER_JOB", "1 = 1") == 1);
        } finally {
            off.close();
        }
        assertThat(server.published("invoices")).isEmpty();

        try (Node node = Node.start(
                database, Node.settings(server.endpoint()), engine -> engine.setAsyncExecutorActivate(true))) {
            var jobs = node.engine.getManagementService();
            jobs.moveDeadLetterJobToExecutableJob(
                    jobs.createDeadLetterJobQuery().singleResult().getId(), 1);
            Lab.eventually("the end", () -> database.count("ACT_RU_EXECUTION", "1 = 1") == 0);
        }
        assertThat(server.published("invoices")).hasSize(1);
    }

    /** With the plugin disabled, even invalid channel files deploy, and published messages stay in Pub/Sub. */
    @Test
    void aDisabledPluginCreatesNoTablesAndPullsNoMessages() {
        Database database = TestDatabase.H2.create();
        ProcessEngine off = switchedOff(database);
        events(off)
                .createDeployment()
                .addEventDefinition("e.event", Models.EVENT)
                .addChannelDefinition(
                        "c.channel",
                        Models.channel("${gibt.es.nicht}")
                                .replace("\"policy\"", "\"deserializerType\": \"${not.set.either}\", \"policy\""))
                .deploy();
        off.close();
        assertThat(new InboxTable(database)
                        .count("select count(*) from INFORMATION_SCHEMA.TABLES where TABLE_NAME like 'FLW_PUBSUB%'"))
                .isZero();

        used(database, "off");
        String id = server.publish("off", Models.completion("1", 1), Map.of());
        ProcessEngine running = switchedOff(database);
        try {
            // There is no signal for "nothing was pulled", so check for three seconds that the message stays in
            // Pub/Sub.
            await().during(Duration.ofSeconds(3))
                    .until(() -> server.stats("off-sub").backlog() == 1);
        } finally {
            running.close();
        }
        try (Node on = Node.start(database, Node.settings(server.endpoint()))) {
            new InboxTable(database).messageInState(id, "WAITING");
            assertThat(on.pubsub.consumers()).hasSize(2);
        }
    }
}
