package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.sample.Surroundings;
import io.github.flowablepubsub.sample.browser.Accessibility;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;

/**
 * Tests how the console's order page and overview report each reason why an instance can be stuck. Uses a process for
 * parcel returns.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("extended")
@Tag("slow")
class StandstillTest extends ConsoleFixture {

    private static final String NOTHING = "Nothing is parked, failing, overdue or suspended.";

    private static final String MODEL =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
              <process id="return" name="Parcel return">
                <startEvent id="start"/>
                <userTask id="approve" name="Approve"/>
                <intermediateCatchEvent id="parcel" name="Await parcel"><extensionElements>
                  <flowable:eventType>parcelReceived</flowable:eventType>
                  <flowable:eventCorrelationParameter name="rma" value="${rma}"/>
                </extensionElements></intermediateCatchEvent>
                <serviceTask id="inspect" flowable:delegateExpression="${step}"/>
                <serviceTask id="refund" name="Refund" flowable:async="true" flowable:delegateExpression="${step}"><extensionElements>
                  <flowable:failedJobRetryTimeCycle>R1/PT1H</flowable:failedJobRetryTimeCycle>
                </extensionElements></serviceTask>
                <serviceTask id="notify" flowable:type="send-event"><extensionElements>
                  <flowable:eventType>refunded</flowable:eventType>
                  <flowable:channelKey>customers</flowable:channelKey>
                  <flowable:eventInParameter source="${rma}" target="rma"/>
                  <flowable:failedJobRetryTimeCycle>R1/PT1H</flowable:failedJobRetryTimeCycle>
                </extensionElements></serviceTask>
                <intermediateCatchEvent id="objection" name="Objection period">
                  <timerEventDefinition><timeDuration>P14D</timeDuration></timerEventDefinition>
                </intermediateCatchEvent>
                <sequenceFlow sourceRef="start" targetRef="approve"/>
                <sequenceFlow sourceRef="approve" targetRef="parcel"/>
                <sequenceFlow sourceRef="parcel" targetRef="inspect"/>
                <sequenceFlow sourceRef="inspect" targetRef="refund"/>
                <sequenceFlow sourceRef="refund" targetRef="notify"/>
                <sequenceFlow sourceRef="notify" targetRef="objection"/>
              </process>
            </definitions>
            """;

    /** Asks for a form login, instead of the sample's Basic authentication, if the host is named {@code localhost}. */
    static class FormLogin {

        @Bean
        @org.springframework.core.annotation.Order(0)
        SecurityFilterChain formLogin(HttpSecurity http) throws Exception {
            return http.securityMatcher(request -> request.getServerName().equals("localhost"))
                    .authorizeHttpRequests(requests -> requests.anyRequest().authenticated())
                    .formLogin(Customizer.withDefaults())
                    .build();
        }
    }

    /** Maps an order id to the id of the activity that should throw an exception for that order. */
    private final Map<String, String> failing = new ConcurrentHashMap<>();

    private RuntimeService runtime;

    @BeforeAll
    void setUp() {
        JavaDelegate step = execution -> {
            String order = execution.getVariable("rma", String.class);
            if (execution.getCurrentActivityId().equals(failing.get(order))) {
                throw new IllegalStateException("Wrapper text", new ConnectException("The bank refused " + order));
            }
        };
        start(
                withoutStory(Map.of("step", step)).sources(FormLogin.class),
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false",
                "--flowable.process.async.executor.default-async-job-acquire-wait-time=PT0.2S",
                "--flowable.pubsub.relay.sweep-interval=300ms");
        runtime = app.getBean(RuntimeService.class);
        deployReturns();
        browser.open(page);
    }

    private void deployReturns() {
        server.createTopic("parcels");
        server.createSubscription("parcels-sub", "parcels");
        String event =
                "{\"key\": \"%s\", \"payload\": [{\"name\": \"rma\", \"type\": \"string\", \"correlationParameter\": true}]}";
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("parcelReceived.event", event.formatted("parcelReceived"))
                .addString("refunded.event", event.formatted("refunded"))
                .addString(
                        "orderUpdates.channel",
                        """
                        {"key": "orderUpdates", "channelType": "inbound", "type": "pubsub", "subscription": "parcels-sub",
                         "channelEventKeyDetection": {"fixedValue": "parcelReceived"}, "policy": {"expectWithin": "P1D"}}
                        """)
                .addString(
                        "customers.channel",
                        """
                        {"key": "customers", "channelType": "outbound", "type": "pubsub", "topic": "customers"}
                        """)
                .addString("return.bpmn20.xml", MODEL)
                .deploy();
        soon().until(() -> inbox.inboundChannels().contains(new ChannelId("orderUpdates", "")));
    }

    private String startReturn(String order) {
        return runtime.startProcessInstanceByKey("return", Map.of("rma", order)).getId();
    }

    private String approve(String instance) {
        TaskService tasks = app.getBean(TaskService.class);
        tasks.complete(tasks.createTaskQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId());
        return instance;
    }

    private InboxMessage parcel(String order, Predicate<InboxMessage> condition) {
        String id = server.publish("parcels", "{\"rma\": \"" + order + "\"}");
        InboxFilter filter = new InboxFilter(
                List.of(MessageState.values()), null, null, null, null, null, id, null, null, null, false);
        return soon().until(() -> inbox.find(filter, 0, 1).messages(), found -> found.stream()
                        .anyMatch(condition))
                .get(0);
    }

    private InboxMessage parcel(String order, MessageState state) {
        return parcel(order, message -> message.state() == state);
    }

    private String firstSentence(String order) throws IOException {
        show("/search?q=" + order, "Timeline");
        return String.valueOf(browser.run("return document.querySelector('h2 + * > p').textContent"));
    }

    private String verdict() throws IOException {
        show("/overview", "Inbound channels");
        return String.valueOf(
                browser.run("return [...document.querySelectorAll('.counts .needed, .incident .diagnosis')]"
                        + ".map(each => each.textContent).join(', ')"));
    }

    private void pressAndConfirm(String selector, String result) throws IOException {
        browser.click(By.cssSelector(selector));
        browser.click(By.cssSelector("dialog button.main"));
        browser.textWith(result);
    }

    @Test
    @Order(1)
    void theOrderPageStartsWithTheMostUrgentReasonWhyTheInstanceIsNotProgressing() throws IOException {
        String instance = startReturn("RMA-1001");
        assertThat(firstSentence("RMA-1001")).isEqualTo("This instance waits for the user task “Approve”.");
        approve(instance);
        assertThat(firstSentence("RMA-1001")).isEqualTo("This instance waits for the message parcelReceived.");
        assertThat(verdict()).isEqualTo(NOTHING);

        JdbcTemplate database = app.getBean(JdbcTemplate.class);
        database.update("update ACT_RU_EVENT_SUBSCR set CREATED_ = dateadd(day, -2, CREATED_)");
        assertThat(firstSentence("RMA-1001")).startsWith("The message parcelReceived has been overdue since ");
        assertThat(verdict()).isEqualTo("1 Overdue");

        runtime.suspendProcessInstanceById(instance);
        assertThat(firstSentence("RMA-1001")).isEqualTo("Parcel return is suspended.");
        assertThat(browser.textWith("Suspended")).doesNotContain("Running");
        assertThat(verdict()).isEqualTo("1 Overdue, 1 Suspended");

        inbox.pause(new ChannelId("orderUpdates", ""), ChannelPause.Scope.DELIVERY, "kermit", "maintenance");
        show("/overview", "Channel orderUpdates is paused.*maintenance.*orderUpdates Paused");
        browser.wholePictures("overview-paused");
        InboxMessage held = parcel("RMA-1001", MessageState.OPEN);
        assertThat(firstSentence("RMA-1001"))
                .isEqualTo("The channel orderUpdates is paused, so the message parcelReceived is not delivered.");
        browser.wholePictures("order-paused");

        browser.click(By.cssSelector(".timeline a[href$='#/" + held.id() + "']"));
        browser.click(By.xpath("//button[text()='Park']"));
        browser.type(By.name("why"), "check the parcel\n");
        browser.textWith("The message was parked");
        assertThat(firstSentence("RMA-1001")).isEqualTo("The message parcelReceived has arrived, but is parked.");
        assertThat(verdict()).startsWith("1 Parked, ");
        pressAndConfirm("#notices button", "The channel was resumed");

        runtime.activateProcessInstanceById(instance);
        failing.put("RMA-1001", "inspect");
        inbox.retry(inbox.get(held.id()).orElseThrow().seen(), "erika");
        soon().until(() ->
                "PROCESS_FAILED".equals(inbox.get(held.id()).orElseThrow().reason()));
        assertThat(firstSentence("RMA-1001"))
                .isEqualTo("The message parcelReceived has arrived, but its delivery fails.");
        browser.wholePictures("order-failing");
        assertThat(verdict()).startsWith("1 Failing, ");

        failing.put("RMA-1001", "refund");
        inbox.retry(inbox.get(held.id()).orElseThrow().seen(), "erika"); // skips the backoff
        soon().until(() -> inbox.failedJobs(1).counts().deadLettered() == 1);
        assertThat(verdict()).isEqualTo("1 Failed jobs");
        assertThat(firstSentence("RMA-1001")).isEqualTo("The step “Refund” has failed, and is out of retries.");
        Accessibility.check(browser);

        failing.remove("RMA-1001");
        pressAndConfirm(".diagnosis button", "The job was retried");
        soon().until(() -> inbox.sends(1).channels().get(0).deadLettered() == 1);
        assertThat(verdict()).isEqualTo("1 Unsent");
        show("/sends", "1 unsent event.*Dead-lettered refunded to customers for RMA-1001");
        browser.wholePictures("sends");
        assertThat(firstSentence("RMA-1001"))
                .isEqualTo("Sending refunded to customers has failed, and is out of retries.");

        server.createTopic("customers");
        pressAndConfirm(".diagnosis button", "The send was retried");
        soon().until(() -> inbox.sends(1).unsent().isEmpty());
        assertThat(firstSentence("RMA-1001")).startsWith("This instance waits for the timer “Objection period” until ");
        assertThat(verdict()).isEqualTo(NOTHING);

        runtime.deleteProcessInstance(instance, "withdrawn");
        assertThat(firstSentence("RMA-1001")).startsWith("Parcel return was cancelled at ");
        assertThat(browser.textWith("Interrupted: Objection period")).doesNotContain("Ended");
    }

    @Test
    @Order(2)
    void failedJobsOfTheSameStepAreGroupedOnTheOverview_andCanBeRetriedTogether() throws IOException {
        for (String order : List.of("RMA-2001", "RMA-2002", "RMA-2003")) {
            failing.put(order, "refund");
            approve(startReturn(order));
            parcel(order, MessageState.DONE);
        }
        MeterRegistry meters = app.getBean(MeterRegistry.class);
        soon().ignoreExceptions()
                .until(() -> meters.get("flowable.pubsub.jobs.failed")
                                .tag("state", "DEAD_LETTERED")
                                .gauge()
                                .value()
                        == 3);
        try (InputStream health =
                URI.create(app.getBean(Surroundings.class).healthUrl()).toURL().openStream()) {
            assertThat(new String(health.readAllBytes(), StandardCharsets.UTF_8))
                    .contains("\"failedJobs\":{\"failing\":0,\"deadLettered\":3}", "3 dead-lettered jobs")
                    .doesNotContain("DOWN", "The bank");
        }

        assertThat(show("/overview", "3\\s+Failed job: Out of retries.*Refund\\s+Parcel return"))
                .contains("ConnectException The bank refused RMA-2001")
                .doesNotContain("Wrapper text");
        browser.click(By.className("unfold"));
        browser.textWith("RMA-2003\\s+Dead-lettered: The bank refused RMA-2003");
        browser.wholePictures("overview-jobs");
        Accessibility.check(browser);

        failing.clear();
        pressAndConfirm(".members li:last-child button", "The job was retried.*2\\s+Failed jobs");
        pressAndConfirm("[aria-label='Retry all: Refund in Parcel return']", "2 jobs were retried");
        soon().until(() -> inbox.failedJobs(1).counts().total() == 0);
        show("/audit", "erika retried 2 jobs");
    }

    @Test
    @Order(3)
    void noKeyCorrectionIsSuggestedForAMessageWhoseInstanceExists_andEditingItsKeyShowsAWarning() throws IOException {
        approve(startReturn("RMA-1025"));
        startReturn("RMA-1125");
        long early = parcel("RMA-1125", MessageState.WAITING).id();

        assertThat(show("/" + early, "RMA-1125 has an instance of its own.*Parcel return is running, at Approve"))
                .doesNotContain("RMA-1025", "Edit to this key");
        browser.wholePictures("message-early");
        browser.click(By.xpath("//button[text()='Edit and retry']"));
        browser.type(By.name("payload"), Keys.chord(Keys.CONTROL, "a") + "{\"rma\": \"RMA-1025\"}");
        browser.click(By.xpath("//button[text()='Preview']"));
        browser.textWith("This edit takes the message from RMA-1125 to RMA-1025");
        browser.wholePictures("edit-warning");
        browser.type(By.name("why"), "wrong label\n");
        browser.textWith("The message was edited and retried");

        show("/search?q=RMA-1125", "erika edited a message of this key to another key: wrong label .*new key RMA-1025");
        show("/search?q=RMA-1025", "erika edited and retried the message: wrong label .*key RMA-1125");
    }

    @Test
    @Order(4)
    void whitespaceAroundAKeyIsShown_andTheTrimmedKeyIsSuggested() throws IOException {
        approve(startReturn("RMA-1021"));
        long padded = parcel("RMA-1021 ", MessageState.WAITING).id();
        parcel("RMA-" + "0123456789".repeat(15), MessageState.WAITING);

        for (String view : List.of("/search?q=RMA-1021", "/messages")) {
            assertThat(show(view, "RMA-1021␣")).doesNotContain("RMA-1021#");
        }
        browser.wholePictures("messages-long-key");
        assertThat(browser.run("return document.querySelector('nav [aria-current]').textContent"))
                .isEqualTo("Messages");
        assertThat(show("/" + padded, "RMA-1021␣.*Waiting with a similar key")).doesNotContain("RMA-1021#");
        browser.wholePictures("message-whitespace");
        browser.click(By.cssSelector("[aria-label='Edit to this key: RMA-1021']"));
        browser.click(By.xpath("//button[text()='Preview']"));

        assertThat(browser.textWith("Matches RMA-1021 at Await parcel")).doesNotContain("This edit takes");
        browser.click(By.xpath("//button[text()='Cancel']"));
    }

    @Test
    @Order(5)
    void aSearchSaysWhenItsResultsAreTruncated_andThatItMatchesOnlyKeyPrefixes() throws IOException {
        for (int i = 10; i <= 30; i++) {
            runtime.startProcessInstanceByKey("return", "Shop-" + i, Map.of("rma", "S" + i));
        }

        show("/search?q=Shop-", "More keys have this prefix than these 20");
        browser.wholePictures("search-prefix");
        browser.open(page + "/#/search?q=1021");
        assertThat(browser.textWith("no key is “1021” or begins with it.*does not look inside keys"))
                .contains("Times in ")
                .doesNotContain("deduplication");
    }

    @Test
    @Order(6)
    void theConsoleFlagsAnInstanceThatWaitsWithANullCorrelationKey() throws IOException {
        String instance =
                approve(runtime.startProcessInstanceByKey("return", "Walk-in", Collections.singletonMap("rma", null))
                        .getId());

        assertThat(firstSentence("Walk-in"))
                .isEqualTo("No message parcelReceived can match, because the instance waits with a null key.");
        browser.wholePictures("order-null-key");
        show("/waiting", "Walk-in[^\\n]*\\s+Null key");
        browser.wholePictures("waiting-null-key");
        runtime.deleteProcessInstance(instance, "withdrawn");
    }

    /** Runs the curl commands of docs/http-api.md in a shell, against the sample with CSRF protection enabled. */
    @Test
    @Order(7)
    void theCurlCommandsInTheHttpApiDocsSucceedWithCsrfProtectionEnabled(@TempDir Path folder) throws Exception {
        InboxMessage message = parcel("4711", MessageState.WAITING);
        String commands = Manual.block("docs/http-api.md", "sh: http")
                .replace("localhost:8080", host())
                .replace("-u erika", "-u erika:letmein")
                .replaceAll("inbox/1\\b", "inbox/" + message.id());

        Process shell = new ProcessBuilder("sh", "-ec", commands)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(shell.waitFor()).as(output).isZero();
        assertThat(output)
                .contains("\"groups\"", message.messageId(), "\"explanation\"", "\"result\":\"done\"", "\"done\":0")
                .doesNotContain("Forbidden", "allowed:");
        assertThat(inbox.audit(Long.MAX_VALUE, 10))
                .anyMatch(entry -> message.messageId().equals(entry.messageId()) && "erika".equals(entry.actor()));
    }

    @Test
    @Order(8)
    void aDeepLinkIntoTheConsoleOpensItsPageAfterAFormLogin() throws IOException {
        String site = "http://" + host().replace("127.0.0.1", "localhost");
        String key = "Müller&Co#7?+100%/a=b";
        long row = parcel(key, MessageState.WAITING).id();
        // Opens a link of the kind that a dead-letter job contains.
        browser.open(site + "/actuator/pubsubinbox/console?at=/" + row);
        browser.logIn("erika", "letmein");
        browser.textWith(Pattern.quote(key) + ".*Edit and retry");

        browser.type(By.name("q"), key + "\n");
        browser.textWith("no instance with this key was found");
        String address = String.valueOf(browser.run("return location.href"));
        String link = String.valueOf(browser.run("return document.querySelector('.diagnosis a').href"));
        ConsoleApp.loseSession(browser);
        browser.open(link);
        browser.logIn("erika", "letmein");
        browser.textWith(Pattern.quote(key) + ".*Edit and retry");

        // Simulate an expired login with two tabs: a second tab opens the deep link and gets the login page, while the
        // first tab still sends requests.
        ConsoleApp.loseSession(browser);
        browser.run("return fetch('" + address + "', {headers: {Accept: 'text/html,*/*;q=0.8'}}).then(() => null)");
        browser.click(By.linkText("Audit trail"));
        browser.textWith("Your login has expired");
        browser.open(site + "/login");
        browser.logIn("erika", "letmein");
        soon().until(() ->
                !String.valueOf(browser.run("return location.pathname")).equals("/login"));
        assertThat(browser.run("return location.pathname")).isEqualTo("/actuator/pubsubinbox/console");
        browser.textWith(Pattern.quote(key) + ".*no instance with this key was found");
    }
}
