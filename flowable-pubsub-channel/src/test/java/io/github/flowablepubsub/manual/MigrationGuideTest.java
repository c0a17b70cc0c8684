package io.github.flowablepubsub.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the channel policies in {@code docs/migration.md} and {@code docs/failures.md} behave as documented. */
class MigrationGuideTest {

    @Test
    void thePolicyThatMimicsStockFlowableTriggersAllReceiversAndDiscardsUnmatchedMessages() throws IOException {
        try (Lab lab = Lab.start(TestDatabase.H2)) {
            lab.node.deployProcess(Models.PROCESS);
            String policy = Manual.block("docs/migration.md", "file: stock policy");
            lab.channel("whole", policy).channel("event", "{\"events\": {\"orderCompleted\": " + policy + "}}");
            for (String channel : List.of("whole", "event")) {
                List<String> instances = List.of(
                        lab.startOrder("order-fulfilment", channel), lab.startOrder("order-fulfilment", channel));
                lab.inbox.messageInState(lab.publish(channel, Models.completion(channel, 1)), "DONE");
                assertThat(instances).allMatch(instance -> lab.tasks(instance) == 1);
                lab.inbox.messageInState(lab.publish(channel, Models.completion(channel, 2)), "DISCARDED");
            }
        }
    }

    @Test
    void theRetryPolicyShownInTheDocsEqualsTheBuiltInDefault() throws IOException {
        ObjectMapper json = new ObjectMapper();
        String defaults =
                Files.readString(Path.of("src/main/resources/io/github/flowablepubsub/channel/channel-defaults.json"));
        assertThat(json.readTree(Manual.block("docs/failures.md", "file: retry policy"))
                        .get("retry"))
                .isEqualTo(json.readTree(defaults).at("/policy/retry"));
    }
}
