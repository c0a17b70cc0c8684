package io.github.flowablepubsub.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.lab.Repository;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.cfg.StandaloneProcessEngineConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the examples of the README and the manual: files deploy, and statements run. */
class ReadmeTest {

    private static final Path ROOT = Path.of("..");
    private static final String PROCESS = "quick-start/src/main/resources/processes/order.bpmn20.xml";

    @Test
    void theQuickStartWorks() throws IOException {
        Matcher published = Pattern.compile("-d '(.*)'").matcher(Manual.block("README.md", "command: publish"));
        assertThat(published.find()).isTrue();
        Database database = TestDatabase.H2.create();
        InboxTable inbox = new InboxTable(database);
        try (PubSubServer server = PubSubServer.start();
                LogLines log = new LogLines()) {
            server.createTopic("order-completed");
            server.createSubscription("order-completed-sub", "order-completed");
            try (Node node = Node.start(database, Node.settings(server.endpoint()))) {
                node.deployEvents(Map.of(
                        "order.channel", Manual.block("README.md", "file: order.channel"),
                        "orderCompleted.event", Manual.block("README.md", "file: orderCompleted.event")));
                node.deployProcess(Manual.read(PROCESS));
                RuntimeService runtimeService = node.engine.getRuntimeService();
                String order = runtimeService
                        .startProcessInstanceByKey("order-fulfilment", Map.of("orderId", "4711"))
                        .getId();
                assertThat(node.pubsub.inbox().diagram(order)).hasValueSatisfying(diagram -> {
                    assertThat(diagram.shapes()).hasSize(3);
                    assertThat(diagram.flows()).hasSize(2);
                });

                inbox.messageInState(server.publish("order-completed", published.group(1), Map.of()), "DONE");
                assertThat(node.engine
                                .getTaskService()
                                .createTaskQuery()
                                .singleResult()
                                .getTaskDefinitionKey())
                        .isEqualTo("createInvoice");
                String delivered = Manual.block("README.md", "log: delivered").replaceAll("message \\d+", "message ID");
                Awaitility.await().untilAsserted(() -> assertThat(log.all())
                        .map(line -> line.replaceAll("message \\d+", "message ID"))
                        .contains(delivered));

                String broken = server.publish("order-completed", "broken", Map.of());
                InboxTable.Row parked = inbox.messageInState(broken, "PARKED");
                String mended =
                        "UPDATE FLW_PUBSUB_INBOX SET PAYLOAD_ = '{\"orderId\": \"2\"}' WHERE ID_ = " + parked.id();
                assertThat(inbox.sql(mended)).isEqualTo(1);
                String repair = Manual.block("docs/operations.md", "sql: repair");
                assertThat(inbox.sql(repair.replace("ID_ = 1", "ID_ = " + parked.id())))
                        .isEqualTo(1);
                assertThat(inbox.messageInState(broken, "WAITING").reason()).isEqualTo("NO_MATCH");

                Manual.block("docs/monitoring.md", "sql: alarms").lines().forEach(query -> assertThat(
                                inbox.rows("exists (" + query.replace(";", "") + ")"))
                        .hasSize(2));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "quick-start/README.md, src/main/resources/, application.properties",
        "README.md, src/main/resources/eventregistry/, order.channel",
        "README.md, src/main/resources/eventregistry/, orderCompleted.event"
    })
    void theReadmesPropertiesChannelAndEventSnippetsEqualTheQuickStartFiles(String readme, String folder, String name)
            throws IOException {
        assertThat(Manual.block(readme, "file: " + name) + "\n").isEqualTo(Manual.read("quick-start/" + folder + name));
    }

    @ParameterizedTest
    @CsvSource({
        "README.md, src/main/resources/processes/, order.bpmn20.xml",
        "quick-start/README.md, '', pom.xml",
        "quick-start/README.md, src/main/resources/processes/, order.bpmn20.xml",
        "quick-start/README.md, src/main/java/com/example/orders/, Application.java"
    })
    void theReadmesPomBpmnAndJavaSnippetsMatchTheQuickStartFiles(String readme, String folder, String name)
            throws IOException {
        assertThat(squeezed(Manual.read("quick-start/" + folder + name)))
                .contains(squeezed(Manual.block(readme, "file: " + name)));
    }

    @ParameterizedTest
    @CsvSource({"configuration, policy", "delivery, afterCorrelation", "modelling, message"})
    void theDocumentedChannelFilesDeploy(String page, String file) throws IOException {
        try (PubSubServer server = PubSubServer.start()) {
            server.createTopic("order-completed");
            server.createSubscription("order-completed-sub", "order-completed");
            try (Node node = Node.start(TestDatabase.H2.create(), Node.settings(server.endpoint()))) {
                node.deployEvents(
                        Map.of("c.channel", Manual.block("docs/" + page + ".md", "file: " + file + ".channel")));
                Awaitility.await().until(() -> node.pubsub.consumers().size() == 1);
            }
        }
    }

    @Test
    void theDocumentedSendTaskPublishesItsEvent_andTheRequestReplyTaskReceivesItsReply() throws IOException {
        try (Lab lab = Lab.start(TestDatabase.H2)) {
            for (String topic : List.of("orders", "order-completed")) {
                lab.server.createTopic(topic);
                lab.server.createSubscription(topic + "-sub", topic);
            }
            lab.node.deployEvents(Map.of(
                    "order.channel", Manual.block("README.md", "file: order.channel"),
                    "orderCompleted.event", Manual.block("README.md", "file: orderCompleted.event"),
                    "orders.channel", Manual.block("docs/sending.md", "file: orders.channel"),
                    "orderSubmitted.event", Manual.block("docs/sending.md", "file: orderSubmitted.event"),
                    "once.channel", Manual.block("docs/sending.md", "file: once.channel")));
            lab.node.deployProcess(Models.chain("submit", Manual.block("docs/sending.md", "file: submit.bpmn")));
            lab.node.deployProcess(Models.chain(
                    "ask", Manual.block("docs/sending.md", "file: ask.bpmn"), Models.userTask("answered")));
            String sent = "CHANNEL_KEY_ = 'orderIntake'";
            startOrder(lab, "submit", "s1");
            Lab.eventually("sent", () -> lab.inbox.rows(sent).size() == 1);
            assertThat(lab.inbox.rows(sent).get(0).payload()).isEqualTo("{\"orderId\":\"s1\"}");
            String asking = startOrder(lab, "ask", "a1");
            Lab.eventually("asked", () -> lab.inbox.rows(sent).size() == 2);
            lab.publish("order-completed", "{\"orderId\": \"a1\"}");
            Lab.eventually("answered", () -> lab.tasks(asking) == 1);
        }
    }

    /** An ellipsis in a snippet matches any code, and a snippet may leave out imports. */
    @Test
    void eachJavaSnippetInTheDocsAppearsInTestedCode_andEachPluginDependencyNamesAnExistingModule() throws IOException {
        StringBuilder tests = new StringBuilder();
        for (Path file : Repository.files(ROOT)) {
            if (file.toString().replace('\\', '/').matches(".*/(src/test|quick-start/src)/.*\\.java")) {
                tests.append(squeezed(Files.readString(file)));
            }
        }
        try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            for (Path page : Stream.concat(
                            Stream.of(ROOT.resolve("README.md"), ROOT.resolve("quick-start/README.md")), docs)
                    .filter(path -> path.toString().endsWith(".md"))
                    .toList()) {
                // Skip the Java blocks that the sample's WebFluxTest, SingleSignOnTest and DeploymentCheck read from
                // the docs and run, and the one that the starter's RecipeFilesTest compiles.
                for (Manual.Block block : Manual.blocksIn(Files.readString(page))) {
                    if (block.language().equals("java")
                            && !block.marker().matches("java: (webflux|sso|idm|AllRecipes)|add to: \\S+")) {
                        String[] parts = squeezed(block.text()).split(" ?// ?… ?|(?<=;) (?=import )");
                        assertThat(parts)
                                .as("%s shows %s", page, block.text())
                                .allMatch(part -> tests.indexOf(part) >= 0);
                    }
                }
                Matcher module = Pattern.compile(
                                "<artifactId>(flowable-pubsub.*)</artifactId>\\s*<version>(.*)</version>")
                        .matcher(Files.readString(page));
                while (module.find()) {
                    assertThat(Manual.read(module.group(1) + "/pom.xml"))
                            .contains("<version>" + module.group(2) + "</version>");
                }
            }
        }
    }

    @Test
    void theExampleTestInTheTestingGuideMatchesTheQuickStartsOrderTest() throws IOException {
        Path test = ROOT.resolve("quick-start/src/test/java/com/example/orders/OrderTest.java");
        assertThat(squeezed(Files.readString(test)))
                .endsWith(squeezed(Manual.block("docs/testing.md", "java: OrderTest") + "\n"));
    }

    /** This test contains the documented snippet verbatim. */
    @Test
    void theDocumentedSetUpWithoutSpringReceivesAMessageFromTheTestPubSubServer() throws IOException {
        assertThat(source())
                .containsSubsequence(squeezed(Manual.block("docs/testing.md", "java: plain engine"))
                        .split("// ?…", -1));
        ProcessEngineConfigurationImpl engineConfiguration = new StandaloneProcessEngineConfiguration();
        engineConfiguration.setDatabaseSchemaUpdate("true");
        TestDatabase.H2.create().configure(engineConfiguration);
        try (PubSubServer pubSub = PubSubServer.start()) {
            pubSub.createTopic("order-completed");
            pubSub.createSubscription("order-completed-sub", "order-completed");
            PubSubConnection connection = PubSubConnection.toEmulator(PubSubServer.PROJECT, pubSub.endpoint());
            engineConfiguration.addConfigurator(
                    new PubSubEngineConfigurator(new PubSubSettings().setConnection(connection)));
            ProcessEngine engine = engineConfiguration.buildProcessEngine();
            engine.getRepositoryService()
                    .createDeployment()
                    .addString("order.channel", Manual.block("README.md", "file: order.channel"))
                    .addString("orderCompleted.event", Manual.block("README.md", "file: orderCompleted.event"))
                    .addString("order.bpmn20.xml", Manual.read(PROCESS))
                    .deploy();
            engine.getRuntimeService().startProcessInstanceByKey("order-fulfilment", Map.of("orderId", "4711"));
            pubSub.publish("order-completed", "{\"orderId\": \"4711\"}");
            Awaitility.await()
                    .until(() -> engine.getTaskService().createTaskQuery().count() == 1);
            engine.close();
        }
    }

    /** Three orders wait for each of the two messages. */
    @Test
    void aBroadcastTriggersAllWaitingInstances_andAMessageWithACorrelationKeyOnlyTheMatchingOne() throws IOException {
        try (Lab lab = Lab.start(TestDatabase.H2)) {
            RuntimeService runtime = lab.node.engine.getRuntimeService();
            for (String event : List.of("priceListChanged", "orderRepriced")) {
                String channel = Manual.block("docs/modelling.md", "file: " + event + ".channel");
                lab.server.createTopic(event);
                lab.server.createSubscription(
                        channel.replaceAll("(?s).*\"subscription\": \"([^\"]+)\".*", "$1"), event);
                lab.node.deployEvents(Map.of(
                        "c.channel",
                        channel,
                        "e.event",
                        Manual.block("docs/modelling.md", "file: " + event + ".event")));
                lab.node.deployProcess(Models.chain(
                        event,
                        Manual.block("docs/modelling.md", "file: " + event + ".bpmn"),
                        Models.userTask("repriced")));
                List.of("1", "2", "3").forEach(order -> startOrder(lab, event, order));
            }
            lab.inbox.messageInState(lab.publish("priceListChanged", "{\"priceList\": \"B\"}"), "DONE");
            lab.inbox.messageInState(
                    lab.publish("orderRepriced", "{\"orderId\": \"2\", \"priceList\": \"B\"}"), "DONE");
            assertThat(lab.tasksOf("priceListChanged")).isEqualTo(3);
            assertThat(lab.tasksOf("orderRepriced")).isEqualTo(1);
            assertThat(runtime.createVariableInstanceQuery()
                            .variableName("priceList")
                            .count())
                    .isEqualTo(4);

            lab.inbox.messageInState(lab.publish("priceListChanged", "{\"priceList\": \"C\"}"), "DISCARDED");
            String early = lab.publish("orderRepriced", "{\"orderId\": \"4\", \"priceList\": \"C\"}");
            lab.inbox.messageInState(early, "WAITING");
            startOrder(lab, "orderRepriced", "4");
            lab.inbox.messageInState(early, "DONE");
        }
    }

    private static String startOrder(Lab lab, String process, String order) {
        return lab.node
                .engine
                .getRuntimeService()
                .startProcessInstanceByKey(process, Map.of("orderId", order))
                .getId();
    }

    private static String squeezed(String code) {
        return code.replaceAll("\\s+", " ").replaceAll(" ?([.=]) ?", "$1");
    }

    private static String source() throws IOException {
        return squeezed(Files.readString(Path.of("src/test/java/io/github/flowablepubsub/manual/ReadmeTest.java")));
    }

    /** This test contains the documented snippet verbatim. */
    @Test
    void theJavaSnippetInTheOperationsGuideDiscardsAParkedMessageThatHadNoReceiver() throws IOException {
        assertThat(source()).contains(squeezed(Manual.block("docs/operations.md", "java: operators")));
        try (Lab lab = Lab.start(TestDatabase.H2)) {
            lab.channel("orderUpdates", "{\"buffer\": {\"timeToLive\": \"PT0S\"}}");
            String id = lab.publish("orderUpdates", Models.completion("1", 1));
            long row = lab.inbox.messageInState(id, "PARKED").id();
            PubSubInboxService inbox = lab.node.pubsub.inbox();
            assertThat(inbox.explain(row).toString()).contains("Nobody waited for this message in time");

            discardUnmatched(inbox);

            assertThat(inbox.retryAll(InboxFilter.PARKED.withChannel("orderUpdates"), "erika")
                            .done())
                    .isZero();
            assertThat(lab.inbox.messageInState(id, "DISCARDED").error()).startsWith("Discarded: ordered twice");
        }
    }

    private void discardUnmatched(PubSubInboxService inbox) {
        InboxFilter unmatched = InboxFilter.PARKED.withChannel("orderUpdates").withReason(Reason.NO_MATCH);
        for (InboxMessage message : inbox.find(unmatched, 0, 100).messages()) {
            inbox.explain(message.id()).forEach(System.out::println);
            RepairResult result = inbox.discard(message.seen(), "erika", "ordered twice");
            System.out.println(result);
        }
    }

    @Test
    void theDocumentedStatesAndTransitionsMatchTheCode() throws IOException {
        String concepts = Manual.read("docs/concepts.md");
        // The retry of a filtered message is the one transition that successors() leaves out.
        List<String> transitions = new ArrayList<>(List.of("DISCARDED --> OPEN"));
        for (MessageState state : MessageState.values()) {
            assertThat(concepts).contains("\n| `" + state + "` | ");
            state.successors().forEach(next -> transitions.add(state + " --> " + next));
        }
        assertThat(Pattern.compile("[A-Z]+ --> [A-Z]+")
                        .matcher(concepts)
                        .results()
                        .map(MatchResult::group))
                .containsExactlyInAnyOrderElementsOf(transitions);
    }

    @Test
    void theReadmeContainsTheCommandsThatCiRuns() throws IOException {

        assertThat(Manual.block("README.md", "command: tests")).doesNotContain("\n");
        assertThat(Manual.block("README.md", "command: sample")).doesNotContain("\n");
    }
}
