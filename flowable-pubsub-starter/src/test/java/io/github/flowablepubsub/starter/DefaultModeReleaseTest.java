package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.modelcheck.Snippets;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.flowable.engine.HistoryService;
import org.flowable.eventregistry.spring.SpringEventRegistryEngineConfiguration;
import org.flowable.spring.SpringProcessEngineConfiguration;
import org.flowable.spring.boot.EngineConfigurationConfigurer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Tests the releases of a Spring Boot app that leaves the model check at its default. */
@Tag("extended")
class DefaultModeReleaseTest {

    private static final String CHANNEL = Snippets.fixed("paid", "").replace("in-paid-sub", "completed-sub");
    private static final String ORDER = Snippets.process(
            "order",
            """
            <startEvent id="start">
              <extensionElements>
                <flowable:eventType>paid</flowable:eventType>
                <flowable:eventOutParameter source="orderId" target="orderId"/>
                <flowable:eventOutParameter source="amount" target="booked"/>
              </extensionElements>
            </startEvent>
            <sequenceFlow sourceRef="start" targetRef="bill"/>
            <manualTask id="bill"/>""");

    private final TestApp app = new TestApp();
    private final Database database = TestDatabase.POSTGRES.create();

    @TempDir
    Path files;

    @BeforeEach
    void writeFirstRelease() throws IOException {
        write("in.channel", CHANNEL);
        write("paid.event", Snippets.event("paid"));
        write("order.bpmn", ORDER);
    }

    @AfterEach
    void stop() {
        app.close();
    }

    @Test
    void aRenamedProcessIsRefusedAtEachStart_whileThePreviousReleaseRunsAndRestarts() throws IOException {
        String renamed = ORDER.replace("\"order\"", "\"fulfilment\"");
        try (ConfigurableApplicationContext oldNode = start()) {
            write("order.bpmn", renamed);
            assertRefused("OBSOLETE_START");
            assertRefused("OBSOLETE_START");
            assertThat(bookings(oldNode)).containsExactly("order 30");
        }
        write("order.bpmn", ORDER);
        assertBooks("order 30");

        String retired = "<process id='order'><startEvent id='retired'/></process></definitions>";
        write("order.bpmn", renamed.replace("</definitions>", retired));
        assertBooks("fulfilment 30");
    }

    @Test
    void afterARefusalThePreviousReleaseRestoresItsEvent_andTheFixedReleaseRenamesTheField() throws IOException {
        start().close();
        write("paid.event", Snippets.event("paid").replace("amount", "total"));
        write("order.bpmn", ORDER.replace("amount", "sum"));
        assertRefused("UNKNOWN_FIELD", "restart a node of the previous release");

        writeFirstRelease();
        assertBooks("order 30");

        write("paid.event", Snippets.event("paid").replace("amount", "total"));
        write("order.bpmn", ORDER.replace("amount", "total"));
        assertBooks("order 30");
    }

    @Test
    void aFaultyChannelIsRefusedBeforeAnythingIsDeployed() throws IOException {
        write("in.channel", CHANNEL.replace("\"paid\"}", "\"paid\", \"jsonField\": \"type\"}"));
        assertRefused("Remove fixedValue");
        write("in.channel", CHANNEL.replace("\"paid\"}", "\"paid\"}, \"mapping\": {\"fields\": {\"sum\": \"/a\"}}"));
        assertRefused("mapping.fields.sum");

        write("in.channel", CHANNEL.replace("\"fixedValue\": \"paid\"", "\"jsonField\": \"type\""));
        assertBooks("order 30");
    }

    @Test
    void addingAChannelToAnAppWithAFaultyModelStopsNeitherThatReleaseNorARestart() throws IOException {
        Files.delete(files.resolve("in.channel"));
        write("order.bpmn", Snippets.order(Snippets.waitFor("wait", "paid", "")));
        start().close();

        write("in.channel", CHANNEL);
        write("other.bpmn", Snippets.process("other", "<startEvent id='start'/>"));
        start().close();

        try (ConfigurableApplicationContext restarted = start()) {
            assertThat(restarted.getBean(PubSubInboxService.class).modelFindings())
                    .extracting(ModelFinding::ignoreEntry)
                    .containsExactly("MISSING_CORRELATION:order/wait");
        }
    }

    @Test
    void healthyReleasesMayBeDeployedFileByFile() throws IOException {
        start(FileByFile.class).close();

        write(
                "in.channel",
                CHANNEL.replace("\"paid\"}", "\"paid\"}, \"mapping\": {\"fields\": {\"sum\": \"/total\"}}"));
        write("paid.event", Snippets.event("paid").replace("amount", "sum"));
        write("order.bpmn", ORDER.replace("amount", "sum"));
        try (ConfigurableApplicationContext node = start(FileByFile.class)) {
            assertThat(bookings(node)).containsExactly("order 30");
        }
    }

    static class FileByFile {
        @Bean
        EngineConfigurationConfigurer<SpringProcessEngineConfiguration> eachProcess() {
            return engine -> engine.setDeploymentMode("single-resource");
        }

        @Bean
        EngineConfigurationConfigurer<SpringEventRegistryEngineConfiguration> eachEventAndChannel() {
            return engine -> engine.setDeploymentMode("single-resource");
        }
    }

    private void write(String name, String content) throws IOException {
        Files.writeString(files.resolve(name), content);
    }

    private void assertRefused(String... words) {
        assertThatThrownBy(() -> start().close()).rootCause().hasMessageContainingAll(words);
    }

    private void assertBooks(String booking) {
        try (ConfigurableApplicationContext node = start()) {
            assertThat(bookings(node)).containsExactly(booking);
        }
    }

    private ConfigurableApplicationContext start() {
        return start(TestApp.App.class);
    }

    private ConfigurableApplicationContext start(Class<?> beans) {
        return app.run(
                beans,
                "--spring.datasource.url=" + database.url(),
                "--flowable.process-definition-location-prefix=" + files.toUri(),
                "--flowable.eventregistry.resource-location=" + files.toUri(),
                "--flowable.cmmn.deploy-resources=false");
    }

    /** Publishes a payment of 30, and returns each process that has booked it, with the amount. */
    private List<String> bookings(ConfigurableApplicationContext node) {
        String order = UUID.randomUUID().toString();
        String body = "{\"type\": \"paid\", \"orderId\": \"" + order + "\", \"amount\": \"30\", \"total\": \"30\"}";
        new TestInbox(app.server, node.getBean(DataSource.class)).awaitOutcome(app.server.publish("replies", body));
        return node
                .getBean(HistoryService.class)
                .createHistoricProcessInstanceQuery()
                .variableValueEquals("orderId", order)
                .includeProcessVariables()
                .finished()
                .list()
                .stream()
                .map(instance -> instance.getProcessDefinitionKey() + " "
                        + instance.getProcessVariables().get("booked"))
                .toList();
    }
}
