package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.lab.StatementHook;
import io.github.flowablepubsub.lab.StatementHook.Fault;
import io.github.flowablepubsub.operations.CheckStatus;
import io.github.flowablepubsub.sample.browser.Accessibility;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.flowable.common.engine.impl.el.AbstractFlowableFunctionDelegate;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.spring.SpringProcessEngineConfiguration;
import org.flowable.spring.boot.EngineConfigurationConfigurer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * A release drops an expression function that an old model uses, while healthy processes have five stalls. Neither that
 * model nor a statement that fails or hangs may hide the stalls.
 */
@Tag("extended")
@Tag("slow")
class BlindSpotsTest extends ConsoleFixture {
    private static final Path RECIPE = Path.of("../docs/recipes/non-interrupting-event");

    private static final String WAIT =
            """
            <intermediateCatchEvent id="step" name="Await payment"><extensionElements>
              <flowable:eventType>paymentReceived</flowable:eventType>
              <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
            </extensionElements></intermediateCatchEvent>
            """;

    private static final String SEND =
            """
            <serviceTask id="step" name="Send the receipt" flowable:type="send-event"><extensionElements>
              <flowable:eventType>paymentReceived</flowable:eventType><flowable:channelKey>receipts</flowable:channelKey>
            </extensionElements></serviceTask>
            """;

    private static final String BOOK =
            """
            <serviceTask id="step" name="Book the deposit" flowable:async="true" flowable:expression="${true}"/>
            <sequenceFlow sourceRef="step" targetRef="wait"/>
            """
                    + WAIT.replace("\"step\"", "\"wait\"");

    private static final String CONVERT =
            "<serviceTask id=\"step\" flowable:async=\"true\" flowable:expression=\"${rates:rint(1.5)}\"/>";

    /** Gives the first release the function {@code rates:rint}. */
    private static final class Rates extends AbstractFlowableFunctionDelegate
            implements EngineConfigurationConfigurer<SpringProcessEngineConfiguration> {
        @Override
        public void configure(SpringProcessEngineConfiguration engine) {
            engine.setCustomFlowableFunctionDelegates(List.of(this));
        }

        @Override
        public String prefix() {
            return "rates";
        }

        @Override
        public String localName() {
            return "rint";
        }

        @Override
        public Class<?> functionClass() {
            return Math.class;
        }

        @Override
        public Method functionMethod() {
            return Stream.of(Math.class.getMethods())
                    .filter(method -> method.getName().equals(localName()))
                    .findAny()
                    .orElseThrow();
        }
    }

    private final StatementHook statements = new StatementHook();

    @BeforeAll
    void setUp() throws IOException {
        startRelease(Map.of("rates", new Rates()));
        deploy();
        JdbcTemplate sql = app.getBean(JdbcTemplate.class);
        ManagementService jobs = app.getBean(ManagementService.class);
        sql.update(
                "update ACT_RU_EVENT_SUBSCR set CREATED_ = dateadd(day, -1, CREATED_) where PROC_INST_ID_ = ?",
                begin("Payment", "O-1"));
        String stranded = begin("Payment", "O-2");
        sql.update("delete from ACT_RU_EVENT_SUBSCR where PROC_INST_ID_ = ?", stranded);
        sql.update("delete from ACT_RU_EXECUTION where PARENT_ID_ = ?", stranded);
        sql.update(
                "update ACT_RU_JOB set CREATE_TIME_ = dateadd(day, -1, CREATE_TIME_) where PROCESS_INSTANCE_ID_ = ?",
                begin("Deposit", "O-3"));
        for (String instance : List.of(begin("Deposit", "O-4"), begin("Receipt", "O-5"), begin("Conversion", "X-1"))) {
            jobs.moveJobToDeadLetterJob(jobs.createJobQuery()
                    .processInstanceId(instance)
                    .singleResult()
                    .getId());
        }
        stop();

        startRelease(Map.of());
        // MyBatis reads its list of interceptors without a lock, so nothing may run meanwhile.
        var plugin = app.getBean(PubSubEngineConfigurator.class).runtime();
        plugin.stop();
        app.getBean(SpringProcessEngineConfiguration.class)
                .getSqlSessionFactory()
                .getConfiguration()
                .addInterceptor(statements);
        plugin.start();
        browser.open(page);
        awaitChecks();
    }

    @AfterEach
    void repair() {
        statements.end();
        awaitChecks();
    }

    @Test
    void theOldModelHidesNoStall() throws IOException {
        assertThat(show("/overview", "Problems"))
                .contains(
                        "Overdue: paymentReceived",
                        "Stranded instance",
                        "Late job",
                        "Book the deposit",
                        "Unsent: Out of retries")
                .doesNotContain("Could not load", "unable to check");
        assertThat(texts(".counts .needed")).containsExactly("2 Failed jobs", "1 Unsent", "1 Overdue", "1 Stranded");
        browser.wholePictures("old-model");

        assertThat(health())
                .contains(
                        "overdue instances of channel payments: 1",
                        "stranded instances: 1",
                        "late jobs: 1",
                        "1 dead-lettered sends",
                        "dead-lettered jobs")
                .doesNotContain("the check for");
        MeterRegistry metrics = app.getBean(MeterRegistry.class);
        for (String gauge :
                List.of("instances.overdue", "instances.without.token", "jobs.pending.age", "jobs.failed", "sends")) {
            assertThat(metrics.get("flowable.pubsub." + gauge).gauges())
                    .as(gauge)
                    .anyMatch(each -> each.value() > 0);
        }
    }

    @Test
    void aStatementThatTimesOutLeavesOutOnlyItsPart_andItsCheckIsReported() throws IOException {
        statements.begin(Fault.TIMES_OUT, BlindSpotsTest::readsFailedJobs);
        soon().until(() -> health().contains("the check for failed jobs"));

        assertThat(show("/overview", "Problems"))
                .contains(
                        "Could not load the failed jobs.",
                        "This node has been unable to check for failed jobs since",
                        "statement timeout")
                .contains("Overdue: paymentReceived", "Stranded instance", "Late job", "Unsent: Out of retries");
        assertThat(texts(".counts a")).contains("? Failed jobs", "0 Parked", "1 Overdue");
        browser.wholePictures("failing-check");
        Accessibility.check(browser);
    }

    @Test
    void aStatementThatHangsLeavesOutOnlyItsPart_isNotRepeated_andItsPartFollows() throws IOException {
        statements.begin(Fault.HANGS, BlindSpotsTest::readsFailedJobs);

        assertThat(show("/overview", "Problems"))
                .contains("Could not load the failed jobs. The application has not responded yet.", "Late job");
        browser.wholePictures("hanging-part");
        show("/overview", "Could not load the failed jobs");
        assertThat(statements.hanging()).as("one request, and the check").isEqualTo(2);

        statements.end();
        assertThat(browser.textWith("\\d\\s+Failed jobs")).doesNotContain("Could not load");
    }

    private static boolean readsFailedJobs(String sql) {
        return sql.contains("'RETRYING'") && sql.contains("ACT_RU_EXTERNAL_JOB");
    }

    private void startRelease(Map<String, Object> beans) {
        start(
                withoutStory(beans),
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false",
                "--flowable.async-executor-activate=false",
                "--flowable.pubsub.policy.expect-within=1h",
                "--flowable.pubsub.relay.sweep-interval=100ms");
        server.createSubscription("payments-sub", server.createTopic("payments"));
    }

    private void deploy() throws IOException {
        RepositoryService models = app.getBean(RepositoryService.class);
        var shop = models.createDeployment();
        for (String file : List.of("payments.channel", "paymentReceived.event")) {
            shop.addString(file, Files.readString(RECIPE.resolve(file)));
        }
        shop.addString(
                "receipts.channel",
                "{\"key\": \"receipts\", \"channelType\": \"outbound\", \"type\": \"pubsub\", \"topic\": \"receipts\"}");
        Map.of("Payment", WAIT, "Deposit", BOOK, "Receipt", SEND)
                .forEach((key, steps) -> shop.addString(key + ".bpmn", model(key, steps)));
        shop.deploy();
        models.createDeployment()
                .addString("old.bpmn", model("Conversion", CONVERT))
                .deploy();
    }

    private static String model(String key, String steps) {
        return """
                <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
                  <process id="%s"><startEvent id="start"/><sequenceFlow sourceRef="start" targetRef="step"/>%s</process>
                </definitions>
                """
                .formatted(key, steps);
    }

    private String begin(String process, String order) {
        return app.getBean(RuntimeService.class)
                .startProcessInstanceByKey(process, order, Map.of("orderId", order))
                .getId();
    }

    private void awaitChecks() {
        var plugin = app.getBean(PubSubEngineConfigurator.class).runtime();
        soon().untilAsserted(
                        () -> assertThat(Stream.of(CheckStatus.Kind.values()).map(plugin::checkStatus))
                                .allMatch(check -> check.state() == CheckStatus.State.CURRENT));
    }

    private String health() {
        return String.valueOf(
                browser.run("return fetch(location.origin + '/actuator/health').then(answer => answer.text())"));
    }
}
