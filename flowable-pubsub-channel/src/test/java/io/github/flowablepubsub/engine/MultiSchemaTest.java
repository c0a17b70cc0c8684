package io.github.flowablepubsub.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.flowable.common.engine.impl.cfg.multitenant.TenantInfoHolder;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.impl.cfg.multitenant.MultiSchemaMultiTenantProcessEngineConfiguration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a Flowable engine that has a separate database schema for each tenant. The plugin's threads can access only the
 * default tenant's schema.
 */
@Tag("extended")
class MultiSchemaTest {

    private static final class Tenants implements TenantInfoHolder {

        private final ThreadLocal<String> current;

        Tenants(@Nullable String defaultTenant) {
            current = ThreadLocal.withInitial(() -> defaultTenant);
        }

        @Override
        public Collection<String> getAllTenants() {
            return List.of("north", "south");
        }

        @Override
        public void setCurrentTenantId(String tenant) {
            current.set(tenant);
        }

        @Override
        public String getCurrentTenantId() {
            return current.get();
        }

        @Override
        public void clearCurrentTenantId() {
            current.remove();
        }

        <T> T as(String tenant, Supplier<T> work) {
            current.set(tenant);
            try {
                return work.get();
            } finally {
                current.remove();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = "north")
    @NullSource
    void channelsDeployedOutsideTheDefaultTenantsSchemaAreReportedAsUnusable(@Nullable String defaultTenant) {
        Tenants tenants = new Tenants(defaultTenant);
        var configuration = new MultiSchemaMultiTenantProcessEngineConfiguration(tenants);
        configuration.setEngineName("multi-schema");
        configuration.setDatabaseType("h2");
        configuration.setDatabaseSchemaUpdate("true");
        Map<String, Database> databases = Map.of("north", TestDatabase.H2.create(), "south", TestDatabase.H2.create());
        databases.forEach((tenant, database) -> configuration.registerTenant(tenant, database.pool()));
        try (PubSubServer server = PubSubServer.start();
                LogLines log = new LogLines()) {
            // Create the tables first: Flowable's event registry would read them before the multi-schema engine creates
            // them.
            databases.values().forEach(database -> Node.start(database, Node.settings(server.endpoint()))
                    .close());
            var plugin = new PubSubEngineConfigurator(Node.settings(server.endpoint()));
            configuration.addConfigurator(plugin);
            ProcessEngine engine = tenants.as("north", configuration::buildProcessEngine);
            try {
                for (String tenant : tenants.getAllTenants()) {
                    server.createTopic(tenant);
                    server.createSubscription(tenant, tenant);
                }
                deploy(engine, tenants, "north");
                String south = deploy(engine, tenants, "south");

                List<ChannelId> unusable = defaultTenant == null
                        ? List.of(new ChannelId("orders", "north"), new ChannelId("orders", "south"))
                        : List.of(new ChannelId("orders", "south"));
                Lab.eventually(
                        "reported",
                        () -> plugin.runtime().unusableChannels().keySet().containsAll(unusable));
                assertThat(plugin.runtime().unusableChannels()).containsOnlyKeys(unusable);
                assertThat(log.all())
                        .filteredOn(line -> line.startsWith("ERROR") && line.contains("schema of tenant south"))
                        .hasSize(1);
                if (defaultTenant != null) {
                    server.publish("north", Models.completion("1", 1));
                    Lab.eventually("stored", () -> databases.get("north").rows("WAITING") == 1);
                }

                for (String tenant : tenants.getAllTenants()) {
                    assertThat(tenants.as(tenant, () -> sendTwiceAndFailOnce(engine, server, tenant + "Out")))
                            .isOne();
                }
                assertThat(databases.get("south").count("FLW_PUBSUB_OUTBOX", "1 = 1"))
                        .isZero();

                tenants.as("south", () -> {
                    engine.getRepositoryService().deleteDeployment(south);
                    return null;
                });
                Lab.eventually(
                        "no longer reported",
                        () -> !plugin.runtime().unusableChannels().containsKey(new ChannelId("orders", "south")));
            } finally {
                tenants.as("north", () -> {
                    engine.close();
                    return null;
                });
            }
        }
    }

    /** Returns the number of published events. No thread of the plugin would find a row in another schema. */
    private static int sendTwiceAndFailOnce(ProcessEngine engine, PubSubServer server, String topic) {
        server.createTopic(topic);
        String process = Models.chain(
                "sending",
                Models.sendTask("send", "sent", topic, "<flowable:sendSynchronously>true</flowable:sendSynchronously>"),
                "<serviceTask id=\"step\" flowable:expression=\"${auftragId.substring(3)}\"/>");
        engine.getRepositoryService()
                .createDeployment()
                .addString("sent.event", Models.event("sent"))
                .addString("out.channel", Models.outbound(topic, "{}"))
                .addString("sending.bpmn", process)
                .deploy();
        var runtime = engine.getRuntimeService();
        assertThatThrownBy(() -> runtime.startProcessInstanceByKey("sending", Map.of("auftragId", "A")))
                .hasRootCauseInstanceOf(StringIndexOutOfBoundsException.class);
        runtime.startProcessInstanceByKey("sending", Map.of("auftragId", "A-100"));
        return server.published(topic).size();
    }

    private static String deploy(ProcessEngine engine, Tenants tenants, String tenant) {
        return tenants.as(tenant, () -> engine.getRepositoryService()
                .createDeployment()
                .addString("e.event", Models.EVENT)
                .addString("c.channel", Models.channel("orders", tenant, "{}", Lab.FIXED, ""))
                .deploy()
                .getId());
    }
}
