package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.sample.browser.Accessibility;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.openqa.selenium.By;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;

/** Cancels orders whose models are unfit for that, follows docs/troubleshooting.md, and counts the bookings. */
@Tag("extended")
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class CancelledOrdersTest extends ConsoleFixture {
    private static final Path RECIPE = Path.of("../docs/recipes/non-interrupting-event");

    private static final String JOINED =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
              <process id="checkout" name="Checkout">
                <startEvent id="begin"/><sequenceFlow sourceRef="begin" targetRef="call"/>
                <callActivity id="call" calledElement="order" flowable:inheritVariables="true"/>
              </process>
              <process id="order" name="Order">
                <startEvent id="start"/><sequenceFlow sourceRef="start" targetRef="fork"/>
                <parallelGateway id="fork"/>
                <sequenceFlow sourceRef="fork" targetRef="book"/><sequenceFlow sourceRef="fork" targetRef="pack"/>
                <serviceTask id="book" name="Book the deposit" flowable:expression="${billing.book(orderId, 10)}"/>
                <userTask id="pack" name="Pack"/>
                <sequenceFlow sourceRef="book" targetRef="join"/><sequenceFlow sourceRef="pack" targetRef="join"/>
                <parallelGateway id="join" name="Booked and packed"/><sequenceFlow sourceRef="join" targetRef="rest"/>
                <serviceTask id="rest" name="Book the rest" flowable:expression="${billing.book(orderId, 90)}"/>
                <boundaryEvent id="cancel" attachedToRef="pack"><extensionElements>
                  <flowable:eventType>orderCancelled</flowable:eventType>
                  <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
                </extensionElements></boundaryEvent>
                <sequenceFlow sourceRef="cancel" targetRef="cancelled"/><endEvent id="cancelled"/>
              </process>
            </definitions>
            """;

    /** The models' bean. */
    public static class Billing {
        final List<String> booked = new ArrayList<>();
        boolean unavailable;

        public void book(String reference, long amount) {
            if (unavailable) {
                throw new IllegalStateException("Billing is unavailable");
            }
            booked.add(reference);
        }
    }

    private final Billing billing = new Billing();
    private RuntimeService runtime;
    private ManagementService jobs;

    @BeforeAll
    void setUp() throws IOException {
        start(
                withoutStory(Map.of("billing", billing)),
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false",
                "--flowable.async-executor-activate=false",
                "--flowable.pubsub.model-check.mode=off",
                "--flowable.pubsub.relay.sweep-interval=100ms");
        runtime = app.getBean(RuntimeService.class);
        jobs = app.getBean(ManagementService.class);
        server.createSubscription("payments-sub", server.createTopic("payments"));
        var deployment = app.getBean(RepositoryService.class).createDeployment();
        for (String file : List.of("payments.channel", "paymentReceived.event", "orderCancelled.event")) {
            deployment.addString(file, Files.readString(RECIPE.resolve(file)));
        }
        String terminating = Files.readString(RECIPE.resolve("payments.bpmn"))
                .replaceFirst("(id=\"endCancellation\"[^>]*) flowable:async=\"true\"", "$1")
                .replaceFirst("(<endEvent id=\"cancelled\"[^>]*)/>", "$1><terminateEventDefinition/></endEvent>");
        deployment
                .addString("payments.bpmn", terminating)
                .addString("joined.bpmn", JOINED)
                .deploy();
        browser.open(page);
    }

    @BeforeEach
    void reset() {
        billing.booked.clear();
    }

    @Test
    void theOverviewLeadsToOrdersThatAreStuckAtAJoin_andTheRepairBooksNothingAgain() throws IOException {
        List<String> orders = List.of("J-1", "J-2", "J-3", "J-4", "J-5");
        for (String order : orders) {
            begin("checkout", order);
            publish("orderCancelled", order, "C-" + order);
        }
        soon().until(() -> health().contains("stranded instances: 5 "));

        assertThat(show("/overview", "Stranded instances were counted \\d+ s ago"))
                .doesNotContain("Nothing is parked");
        assertThat(texts(".counts .needed")).containsExactly("5 Stranded");
        browser.click(By.cssSelector(".unfold"));
        browser.textWith("J-1");
        assertThat(texts(".members a")).containsExactly("J-5", "J-4", "J-3", "J-2", "J-1");
        browser.wholePictures("stranded-overview");
        Accessibility.check(browser);
        browser.click(By.linkText("Show the newest"));
        browser.textWith("J-5.*Order waits at the join “Booked and packed”.*Follow “An instance is stuck at a join”");
        browser.wholePictures("stranded-order");

        app.getBean(JdbcTemplate.class)
                .queryForList(Manual.block("docs/troubleshooting.md", "sql: without-token"))
                .forEach(row -> runtime.createChangeActivityStateBuilder()
                        .processInstanceId((String) row.get("PROC_INST_ID_"))
                        .moveExecutionsToSingleActivityId(List.of((String) row.get("TOKEN_ID")), "cancelled")
                        .changeState());

        assertThat(runtime.createProcessInstanceQuery().count()).isZero();
        assertThat(billing.booked).isEqualTo(orders);
        soon().until(() -> !health().contains("stranded"));
        show("/overview", "Nothing is parked");
        assertThat(texts(".counts .needed")).isEmpty();
        browser.wholePictures("stranded-repaired");
    }

    @Test
    void theLogAndTheTimelineLeadToEachCancelledBooking(CapturedOutput log) throws IOException {
        for (int order = 1; order <= 6; order++) {
            begin("payments", "B-" + order);
            publish("paymentReceived", "B-" + order, "P-" + order + "a");
            publish("paymentReceived", "B-" + order, "P-" + order + "b");
        }
        deadLetterAllJobs();
        assertThat(cancelledSteps()).isZero();
        publish("orderCancelled", "B-1", "C-1");
        publish("orderCancelled", "B-2", "C-2");

        show("/overview", "Billing is unavailable");
        browser.click(By.cssSelector("[aria-label^='Retry all']"));
        browser.click(By.cssSelector("dialog button.main"));
        browser.textWith("8 jobs were retried");
        runJobs();
        assertThat(billing.booked).hasSize(8);
        // This order's only jobs are those that end its branches.
        publish("orderCancelled", "B-3", "C-3");

        assertThat(show("/search?q=B-3", "“Book” finished 2 times")).doesNotContain("without running");

        List<String> instances = soon().until(
                        () -> find("Step cancelled: .* book in instance (\\S+) .*a-job-was-cancelled", log.getAll()),
                        found -> found.size() == 4);
        for (String instance : instances.stream().distinct().toList()) {
            bookMissingPayments(instance);
        }
        TaskService tasks = app.getBean(TaskService.class);
        tasks.createTaskQuery().list().forEach(task -> tasks.complete(task.getId()));
        runJobs();

        assertThat(runtime.createProcessInstanceQuery().count()).isZero();
        assertThat(billing.booked).hasSize(12).doesNotHaveDuplicates();
        assertThat(cancelledSteps()).isEqualTo(4);
    }

    private void bookMissingPayments(String instance) throws IOException {
        assertThat(show("/search?q=" + instance, "Timeline")).doesNotContain("“Book” finished");
        String lost = "reached the step “Book” 2 times without running it";
        assertThat(texts(".diagnosis.problem"))
                .singleElement()
                .asString()
                .contains(lost, "Follow “A job was cancelled”");
        assertThat(texts(".timeline li"))
                .filteredOn(entry -> entry.contains(lost))
                .hasSize(1);
        assertThat(browser.run("return document.querySelector('.canvas').textContent"))
                .asString()
                .contains("2 not run");
        Accessibility.check(browser);
        browser.wholePictures("cancelled-order");
        String links = String.valueOf(browser.run("return [...document.querySelectorAll('main a')].map(a => a.hash)"));
        for (String row : find("#/(\\d+)", links)) {
            for (String reference : find("\"(P-\\w+)\"", show("/" + row, "\"reference\""))) {
                if (!billing.booked.contains(reference)) {
                    billing.book(reference, 100);
                }
            }
        }
    }

    private void deadLetterAllJobs() {
        billing.unavailable = true;
        jobs.createJobQuery().list().forEach(job -> {
            jobs.setJobRetries(job.getId(), 1);
            assertThatThrownBy(() -> jobs.executeJob(job.getId())).hasStackTraceContaining("Billing is unavailable");
        });
        billing.unavailable = false;
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private double cancelledSteps() {
        return app.getBean(MeterRegistry.class)
                .get("flowable.pubsub.jobs.cancelled")
                .tag("kind", "STEP")
                .counter()
                .count();
    }

    private String health() {
        return String.valueOf(
                browser.run("return fetch(location.origin + '/actuator/health').then(answer => answer.text())"));
    }

    private void begin(String process, String order) {
        runtime.startProcessInstanceByKey(process, order, Map.of("orderId", order));
    }

    private void runJobs() {
        jobs.createJobQuery().list().forEach(job -> jobs.executeJob(job.getId()));
    }

    private void publish(String event, String order, String reference) {
        String body = "{\"orderId\": \"%s\", \"reference\": \"%s\", \"amount\": 100}".formatted(order, reference);
        InboxFilter delivered = InboxFilter.UNFINISHED
                .withStates(List.of(MessageState.DONE))
                .withKeys(null, null, server.publish("payments", body, Map.of("eventType", event)));
        soon().until(() -> !inbox.find(delivered, 0, 1).messages().isEmpty());
    }
}
