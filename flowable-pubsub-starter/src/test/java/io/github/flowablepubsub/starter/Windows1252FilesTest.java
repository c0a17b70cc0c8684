package io.github.flowablepubsub.starter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.modelcheck.Snippets;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.sql.DataSource;
import org.flowable.engine.HistoryService;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.flowable.variable.api.history.HistoricVariableInstance;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** Upgrades an app whose Windows-1252 files an earlier release has converted to UTF-8, and deployed. */
@Tag("extended")
class Windows1252FilesTest {

    private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");
    private static final String ORDER = Snippets.process(
            "order",
            """
            <startEvent id="start">
              <extensionElements>
                <flowable:eventType>größeGewählt</flowable:eventType>
                <flowable:eventOutParameter source="größe" target="size"/>
              </extensionElements>
            </startEvent>""");

    private final TestApp app = new TestApp();
    private final Database database = TestDatabase.POSTGRES.create();

    @TempDir
    Path files;

    @AfterEach
    void stop() {
        app.close();
    }

    @Test
    void theFilesAreRefused_andSavingThemAsUtf8ContinuesWithTheStoredDeployment() throws IOException {
        // This stores the same bytes as the earlier release did for the files in Windows-1252.
        start(UTF_8, "Größe in €").close();

        assertThatThrownBy(() -> start(WINDOWS_1252, "Größe in €").close())
                .hasStackTraceContaining("is not valid UTF-8; save it as UTF-8");

        try (ConfigurableApplicationContext node = start(UTF_8, "Größe in €")) {
            assertThat(deployments(node)).isOne();
            assertThat(deliver(node, "L")).containsExactly("L");
        }
    }

    private ConfigurableApplicationContext start(Charset encoding, String eventName) throws IOException {
        Files.writeString(files.resolve("order.bpmn"), ORDER);
        Files.writeString(
                files.resolve("order.event"),
                """
                {"key": "größeGewählt", "name": "%s", "payload": [{"name": "größe", "type": "string"}]}\r
                """
                        .formatted(eventName),
                encoding);
        Files.writeString(
                files.resolve("order.channel"),
                """
                {"key": "größen", "channelType": "inbound", "type": "pubsub", "subscription": "completed-sub",\r
                 "channelEventKeyDetection": {"fixedValue": "größeGewählt"}}\r
                """,
                encoding);
        return app.run(
                TestApp.App.class,
                "--spring.datasource.url=" + database.url(),
                "--flowable.process-definition-location-prefix=" + files.toUri(),
                "--flowable.eventregistry.resource-location=" + files.toUri(),
                "--flowable.cmmn.deploy-resources=false");
    }

    private static long deployments(ConfigurableApplicationContext node) {
        return node.getBean(EventRepositoryService.class)
                .createDeploymentQuery()
                .count();
    }

    /** Publishes a size, and returns the sizes of all orders. */
    private List<Object> deliver(ConfigurableApplicationContext node, String size) {
        String message = app.server.publish("replies", "{\"größe\": \"" + size + "\"}");
        new TestInbox(app.server, node.getBean(DataSource.class)).awaitOutcome(message);
        return node
                .getBean(HistoryService.class)
                .createHistoricVariableInstanceQuery()
                .variableName("size")
                .list()
                .stream()
                .map(HistoricVariableInstance::getValue)
                .toList();
    }
}
