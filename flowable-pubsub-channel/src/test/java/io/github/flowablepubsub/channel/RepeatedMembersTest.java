package io.github.flowablepubsub.channel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.modelcheck.SharedShop;
import io.github.flowablepubsub.modelcheck.Snippets;
import java.time.Duration;
import java.util.Map;
import org.flowable.eventregistry.impl.persistence.entity.EventResourceEntity;
import org.flowable.eventregistry.model.EventPayload;
import org.junit.jupiter.api.Test;

/** Tests channel and event files that have one JSON member twice, as after pasting a snippet. */
class RepeatedMembersTest extends SharedShop {

    private static final String DEDUPLICATION = "'deduplication': {'key': 'correlationKey'}";
    private static final String LIMIT = "'expectWithin': 'PT1H'";
    private static final String TWO_POLICIES =
            Snippets.fixed("paid", ", 'policy': {" + DEDUPLICATION + "},\n'policy': {" + LIMIT + "}");
    private static final String MERGED = Snippets.fixed("paid", ", 'policy': {" + DEDUPLICATION + ", " + LIMIT + "}");
    private static final String TWO_PAYLOADS =
            Snippets.event("paid").replace("]}", "], \"payload\": [{\"name\": \"total\", \"type\": \"string\"}]}");

    @Test
    void aChannelWithAMemberTwiceIsRefusedUntilTheTwoAreMerged() {
        assertThatThrownBy(() -> shop.deploy(TWO_POLICIES))
                .hasMessageContainingAll("Channel file shop.channel has \"policy\" twice", "line 2", "Merge");
        assertThat(shop.node.events().createDeploymentQuery().count()).isZero();

        shop.deploy(MERGED);
        assertThat(policy(shop.node).expectWithin()).isEqualTo(Duration.ofHours(1));
        assertThat(policy(shop.node).deduplication().key()).isEqualTo("correlationKey");
    }

    @Test
    void aNestedMemberIsNamedWithItsPath() {
        String channel = Snippets.fixed("paid", ", 'mapping': {'fields': {'amount': '/gross', 'amount': '/net'}}");

        assertThatThrownBy(() -> shop.deploy(channel)).hasMessageContaining("\"mapping.fields.amount\" twice");
    }

    @Test
    void aMemberWithASlashIsNamedAsItIsWritten() {
        String event = Snippets.event("paid").replace("]}", "], \"//\": \"a comment\", \"//\": \"another\"}");

        assertThatThrownBy(() -> shop.deploy(event)).hasMessageContaining("has \"//\" twice");
    }

    @Test
    void anEventWithAMemberTwiceIsRefused_butEachFieldHasItsOwnName() {
        assertThatThrownBy(() -> shop.deploy(TWO_PAYLOADS))
                .hasMessageContaining("Event file shop.event has \"payload\" twice");

        shop.deploy(Snippets.event("paid"));
        assertThat(shop.node.events().getEventModelByKey("paid").getPayload()).hasSize(2);
    }

    @Test
    void storedFilesKeepTheirMeaning_andMayBeDeployedAgainUnlessTheyAreEdited() {
        shop.deploy(MERGED, Snippets.event("paid"));
        shop.node.events().createDeploymentQuery().list().forEach(deployment -> store(deployment.getId()));

        try (Node restarted = shop.node(settings -> settings)) {
            assertLastMembersCount(restarted);

            restarted.deployEvents(Map.of("a.channel", MERGED, "a.event", Snippets.event("paid")));
            restarted.deployEvents(Map.of("a.channel", TWO_POLICIES, "a.event", TWO_PAYLOADS));
            assertLastMembersCount(restarted);

            assertThatThrownBy(() -> restarted.deployEvents(Map.of("a.channel", TWO_POLICIES.replace("1H", "2H"))))
                    .hasMessageContaining("twice");
        }
    }

    /** Replaces a deployment's file with one that only an earlier build has accepted. */
    private static void store(String deployment) {
        shop.registry().getCommandExecutor().execute(command -> {
            var resources = shop.registry().getResourceEntityManager();
            EventResourceEntity old =
                    resources.findResourcesByDeploymentId(deployment).get(0);
            EventResourceEntity file = resources.create();
            file.setName(old.getName());
            file.setDeploymentId(deployment);
            file.setBytes((old.getName().endsWith(".event") ? TWO_PAYLOADS : TWO_POLICIES).getBytes(UTF_8));
            resources.delete(old);
            resources.insert(file);
            return null;
        });
    }

    private static void assertLastMembersCount(Node node) {
        assertThat(policy(node).expectWithin()).isEqualTo(Duration.ofHours(1));
        assertThat(policy(node).deduplication())
                .isEqualTo(new ChannelConfigReader(text -> text, Map.of())
                        .defaultPolicy()
                        .deduplication());
        assertThat(node.events().getEventModelByKey("paid").getPayload())
                .extracting(EventPayload::getName)
                .containsExactly("total");
    }

    private static ChannelPolicy policy(Node node) {
        return ((PubSubInboundChannelModel) node.events().getChannelModelByKey("in-paid"))
                .usableConfig()
                .policy();
    }
}
