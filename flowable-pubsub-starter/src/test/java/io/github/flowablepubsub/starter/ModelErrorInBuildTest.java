package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.modelcheck.Snippets;
import io.github.flowablepubsub.server.PubSubTopic;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContextManager;

/**
 * Tests that by default, a model error fails any Spring test of the application, and so never
 * reaches production.
 */
@Tag("extended")
class ModelErrorInBuildTest {

    @TempDir
    static Path files;

    /** An application's test that asserts nothing about its models. */
    @SpringBootTest(classes = TestApp.App.class, webEnvironment = SpringBootTest.WebEnvironment.NONE)
    @PubSubTopic
    static class AnySpringTest {
        @DynamicPropertySource
        static void deployFiles(DynamicPropertyRegistry properties) {
            properties.add("flowable.process-definition-location-prefix", () -> files.toUri()
                    .toString());
            properties.add("flowable.eventregistry.resource-location", () -> files.toUri()
                    .toString());
            properties.add("flowable.cmmn.deploy-resources", () -> false);
        }
    }

    @Test
    void renamingAnEventFieldThatAProcessStillReadsFailsTheApplicationsSpringTests() throws IOException {
        String readsAmount = Snippets.BY_ORDER + "<flowable:eventOutParameter source='amount' target='amount'/>";
        Files.writeString(files.resolve("order.bpmn"), Snippets.order(Snippets.waitFor("wait", "paid", readsAmount)));
        Files.writeString(files.resolve("paid.channel"), Snippets.fixed("paid", ""));
        Files.writeString(files.resolve("paid.event"), Snippets.event("paid").replace("amount", "total"));

        assertThatThrownBy(() -> new TestContextManager(AnySpringTest.class).prepareTestInstance(new AnySpringTest()))
                .rootCause()
                .hasMessageContainingAll("UNKNOWN_FIELD in order.bpmn", "field amount");
    }
}
