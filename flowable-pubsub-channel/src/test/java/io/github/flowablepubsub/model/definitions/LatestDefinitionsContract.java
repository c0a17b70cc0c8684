package io.github.flowablepubsub.model.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.DeployedChannels;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.store.StoredDefinition;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests which version counts as the latest. Each tenant has another number of versions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class LatestDefinitionsContract {

    @SuppressWarnings("NullAway.Init")
    Lab lab;

    @SuppressWarnings("NullAway.Init")
    private EventRegistryEngineConfiguration registry;

    abstract TestDatabase kind();

    @BeforeAll
    void deployVersions() {
        lab = Lab.start(kind().create(), Map.of(), settings -> settings.setAutoStart(false));
        registry = lab.node.registry();
        for (String tenant : List.of("", "b", "a", "b", "", "b")) {
            deploy(tenant);
        }
    }

    private void deploy(String tenant) {
        lab.node
                .engine
                .getRepositoryService()
                .createDeployment()
                .tenantId(tenant)
                .addString("order.bpmn20.xml", Models.chain("order", Models.userTask("check")))
                .addString("claim.bpmn20.xml", Models.chain("claim", Models.userTask("check")))
                .addString("paid.event", Models.event("paid"))
                .addString("out.channel", Models.outbound("out", "{}"))
                .deploy();
    }

    @AfterAll
    void close() {
        lab.close();
    }

    static List<String> names(List<StoredDefinition> definitions) {
        return definitions.stream()
                .map(each -> each.key() + "@" + each.tenantId() + ":" + each.version())
                .toList();
    }

    @Test
    void eachTenantHasItsOwnLatestVersionOfEachKey() {
        assertThat(names(LatestDefinitions.all(registry, Kind.PROCESS)))
                .containsExactly("claim@:2", "claim@a:1", "claim@b:3", "order@:2", "order@a:1", "order@b:3");
        assertThat(names(LatestDefinitions.all(registry, Kind.EVENT)))
                .containsExactly("orderCompleted@:1", "paid@:2", "paid@a:1", "paid@b:3");
        assertThat(names(LatestDefinitions.withKey(registry, Kind.PROCESS, "order")))
                .containsExactly("order@:2", "order@a:1", "order@b:3");
        assertThat(LatestDefinitions.withKey(registry, Kind.PROCESS, "unknown")).isEmpty();
    }

    @Test
    void oneTenantsEventIsTheSameAsInTheList() {
        for (StoredDefinition listed : LatestDefinitions.all(registry, Kind.EVENT)) {
            assertThat(LatestDefinitions.ofTenant(registry, Kind.EVENT, listed.key(), listed.tenantId()))
                    .contains(listed);
        }
        assertThat(LatestDefinitions.ofTenant(registry, Kind.EVENT, "paid", "c"))
                .isEmpty();
    }

    @Test
    void aNullTenantIsNoTenant() {
        lab.database.update("update FLW_EVENT_DEFINITION set TENANT_ID_ = null where TENANT_ID_ = '' and VERSION_ = 1");

        assertThat(LatestDefinitions.ofTenant(registry, Kind.EVENT, "orderCompleted", ""))
                .isPresent();
        assertThat(names(LatestDefinitions.all(registry, Kind.EVENT)))
                .containsExactly("orderCompleted@:1", "paid@:2", "paid@a:1", "paid@b:3");
    }

    @Test
    void channelsComeInTheOrderOfTheirDeployment() {
        assertThat(names(DeployedChannels.outbound(registry))).containsExactly("out@a:1", "out@:2", "out@b:3");
    }

    @Test
    void onlyTheLatestVersionDecidesAChannelsDirection() {
        lab.node.deployEvents(Map.of("c.channel", Models.outbound("turned", "{}")));
        lab.node.deployEvents(Map.of("c.channel", Models.channel("turned", "sub", "{}", Lab.FIXED, "")));

        assertThat(names(DeployedChannels.inbound(registry))).containsExactly("turned@:2");
        assertThat(DeployedChannels.outbound(registry))
                .noneMatch(each -> each.key().equals("turned"));
    }
}
