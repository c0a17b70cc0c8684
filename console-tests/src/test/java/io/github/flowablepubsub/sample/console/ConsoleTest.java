package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.net.httpserver.HttpServer;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.sample.Invoices;
import io.github.flowablepubsub.sample.Orders;
import io.github.flowablepubsub.sample.SampleApplication;
import io.github.flowablepubsub.sample.ServiceProvider;
import io.github.flowablepubsub.sample.Surroundings;
import io.github.flowablepubsub.sample.browser.Accessibility;
import io.github.flowablepubsub.server.PubSubServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.flowable.common.engine.impl.persistence.StrongUuidGenerator;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.impl.cfg.StandaloneProcessEngineConfiguration;
import org.flowable.engine.runtime.Execution;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;

/** An operator uses the console to inspect and repair the problems that the sample's demo run leaves behind. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("extended")
class ConsoleTest extends ConsoleFixture {

    private static final String ORDER = "A-1007";

    private static final String IMAGE = "<img src=x onerror=window.hacked=1>";
    private static final String SCRIPT = IMAGE + "<script>window.hacked=1</script>";

    @BeforeAll
    void setUp() {
        start(SampleApplication.builder(), "--sample.leave-ambiguous=true", "--flowable.pubsub.relay.stuck-after=3s");
    }

    private InboxMessage parked(Reason reason) {
        return inbox.find(InboxFilter.PARKED.withReason(reason), 0, 10)
                .messages()
                .get(0);
    }

    /** The operator in this test uses only the keyboard. */
    @Test
    @Order(1)
    void deliveringToOneOfTwoTokensInvoicesTheOrderOnce() throws IOException {
        browser.open(page);
        assertThat(browser.textWith("3\\s+Parked.*Delivered 8.*Connected"))
                .contains("Several receivers", "No receiver found", "Unreadable", "Logged in as erika")
                .doesNotContain("UNREADABLE");
        isAccessible();

        browser.enter("1: Parked, Several receivers, channel auftragRueckmeldungen");
        Orders orders = app.getBean(Orders.class);
        List<String> tokens =
                orders.waiting(ORDER).stream().map(Execution::getId).toList();
        assertThat(tokens).hasSize(2);
        assertThat(browser.textWith(
                        "Waiting receivers.*Deliver to this one.*Deliver to this one.*Warten auf.*Timeline"))
                .contains(tokens)
                .contains("at Warten auf Abschluss since", "Several tokens or instances wait");
        isAccessible();

        browser.enter("Deliver to this one: execution " + tokens.get(1));
        browser.textWith("Deliver the message auftragAbgeschlossen for " + ORDER + "\\?.*" + tokens.get(1));
        isAccessible();
        browser.type(By.name("why"), "handed over twice\n");
        assertThat(browser.textWith("The message was delivered.*It was delivered at.*Timeline"))
                .contains("erika delivered the message", "erika removed a token")
                .doesNotContain("Next attempt");
        Invoices invoices = app.getBean(Invoices.class);
        soon().until(() -> invoices.find(ORDER).isPresent());
        assertThat(invoices.find(ORDER).orElseThrow().aufrufe()).isEqualTo(1);
        assertThat(orders.waiting(ORDER)).isEmpty();
    }

    @Test
    @Order(2)
    void retryingAMessageThatAnotherOperatorHasJustDiscardedIsRefusedWithAnExplanation() throws IOException {
        InboxMessage message = parked(Reason.UNREADABLE);
        browser.open(page + "#/" + message.id());
        browser.textWith("UNREADABLE");
        inbox.discard(message.seen(), "kermit", "duplicate");
        browser.click(By.xpath("//button[text()='Retry']"));
        browser.click(By.cssSelector("dialog button.main"));
        browser.textWith("The message has changed since you looked. It is now discarded");
        browser.click(By.xpath("//button[text()='Cancel']"));
        assertThat(inbox.get(message.id()).orElseThrow().finishedBy()).isEqualTo("kermit");
        browser.textWith("kermit discarded the message: duplicate");
        browser.open(page + "#/" + parked(Reason.NO_MATCH).id());
        assertThat(browser.textWith("Parked: No receiver found NO_MATCH")).doesNotContain("since you looked");
    }

    @Test
    @Order(3)
    void aBulkDiscardAffectsOnlyTheMessagesThatItsPreviewCounted() throws IOException {
        for (int i = 0; i < 300; i++) {
            server.publish("auftrag-rueckmeldungen", "kaputt " + i, Map.of());
        }
        InboxFilter unreadable = InboxFilter.PARKED.withReason(Reason.UNREADABLE);
        await().atMost(Duration.ofSeconds(60))
                .until(() -> inbox.find(unreadable, 0, 1000).messages().size() == 300);
        browser.open("about:blank");
        browser.open(page);
        browser.textWith("300\\s+Parked: Unreadable");
        browser.click(By.xpath("//button[starts-with(@aria-label, 'Discard all: Parked, Unreadable')]"));
        browser.textWith("Discard 300 parked messages of channel auftragRueckmeldungen, with reason “Unreadable”\\?");
        server.publish("auftrag-rueckmeldungen", "arrives later", Map.of());
        await().atMost(Duration.ofSeconds(60))
                .until(() -> inbox.find(unreadable, 0, 1000).messages().size() == 301);
        browser.type(By.name("why"), "kaputt");
        browser.click(By.cssSelector("dialog button.main"));
        browser.textWith("300 messages were discarded");
        assertThat(inbox.auditOperations(Long.MAX_VALUE, 1).get(0).entries())
                .as("its two requests are one line of the audit trail")
                .isEqualTo(300);
        assertThat(inbox.find(unreadable, 0, 1000).messages()).singleElement().satisfies(left -> assertThat(
                        inbox.content(left.id()).orElseThrow().text())
                .isEqualTo("arrives later"));
    }

    @Test
    @Order(4)
    void scriptsInAMessageAreShownAsText() throws IOException {
        String body = "{\"auftragId\": \"%s\", \"erledigtePositionen\": 1}".formatted(SCRIPT);
        String id = server.publish(
                "auftrag-rueckmeldungen", body, Map.of("ereignisTyp", "auftragAbgeschlossen", "a", SCRIPT));
        InboxFilter filter = InboxFilter.UNFINISHED.withCorrelationKey(SCRIPT);
        soon().until(() -> !inbox.find(filter, 0, 1).messages().isEmpty());
        InboxMessage message = inbox.find(filter, 0, 1).messages().get(0);
        assertThat(message.messageId()).isEqualTo(id);
        browser.open("about:blank");
        browser.open(page + "#/messages");
        assertThat(browser.textWith("onerror")).contains(SCRIPT);
        browser.open(page + "#/" + message.id());
        assertThat(browser.textWith("Attributes.*Body")).contains(SCRIPT, body);
        assertThat(browser.run("return window.hacked ?? null")).isNull();

        server.publish("grosse-auftraege", "", Map.of("datei", IMAGE));
        InboxFilter failing = InboxFilter.UNFINISHED.withReason(Reason.PROCESS_FAILED);
        soon().until(() -> !inbox.find(failing, 0, 1).messages().isEmpty());
        browser.open(page + "#/" + inbox.find(failing, 0, 1).messages().get(0).id());
        assertThat(browser.textWith("can't be fetched")).contains("file: " + IMAGE);
        assertThat(browser.run("return window.hacked ?? null")).isNull();
    }

    /** The browser has cached the operator's password, and sends it with the cross-site request. */
    @Test
    @Order(5)
    void aCrossSiteRequestChangesNothing() throws IOException {
        InboxMessage message = parked(Reason.NO_MATCH);
        String target = page.replace("erika:letmein@", "").replace("console", message.id() + "/discard");
        HttpServer evil = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        byte[] form =
                """
                <form method=post enctype=text/plain action="%s"><input name='{"why":"' value='"}'><button>Win</button></form>
                """
                        .formatted(target)
                        .getBytes(StandardCharsets.UTF_8);
        evil.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Content-Type", "text/html");
            exchange.sendResponseHeaders(200, form.length);
            exchange.getResponseBody().write(form);
            exchange.close();
        });
        evil.start();
        try {
            String site = "http://localhost:" + evil.getAddress().getPort();
            browser.open(site);
            for (String request : List.of(
                    "{method: 'POST', mode: 'no-cors', credentials: 'include', body: '{\"why\": \"x\"}'}",
                    "{method: 'POST', mode: 'no-cors', credentials: 'include'}",
                    "{method: 'POST', credentials: 'include', headers: {'Content-Type': 'application/json'}, body: '{\"why\": \"x\"}'}")) {
                browser.run("window.done = false; fetch('" + target + "', " + request
                        + ").catch(() => 0).then(() => window.done = true)");
                soon().until(() -> Boolean.TRUE.equals(browser.run("return window.done")));
            }
            browser.click(By.tagName("button"));
            browser.textWith("403|Forbidden|401");
        } finally {
            evil.stop(0);
        }
        assertThat(inbox.get(message.id()).orElseThrow().state()).isEqualTo(MessageState.PARKED);
    }

    private void search(String text) {
        browser.open("about:blank");
        browser.open(page);
        browser.type(By.name("q"), text + "\n");
    }

    private void press(String name) {
        browser.click(By.xpath("//main//button[text()='%1$s' or @aria-label='%1$s']".formatted(name)));
    }

    private void confirm(String why) {
        browser.type(By.cssSelector("dialog [name=why]"), why);
        browser.click(By.cssSelector("dialog button.main"));
    }

    private void startUnanswered(String order) {
        app.getBean(ServiceProvider.class).keepQuietAbout(order);
        app.getBean(Orders.class).start(order, 5);
        soon().until(() -> app.getBean(Orders.class).waiting(order).size() == 1);
    }

    private void isInvoicedOnce(String order) {
        Invoices invoices = app.getBean(Invoices.class);
        soon().until(() -> invoices.find(order).isPresent());
        assertThat(invoices.find(order).orElseThrow().aufrufe()).isEqualTo(1);
    }

    private void healthWarns(String warning) {
        soon().untilAsserted(() -> {
            try (InputStream health = URI.create(app.getBean(Surroundings.class).healthUrl())
                    .toURL()
                    .openStream()) {
                assertThat(new String(health.readAllBytes(), StandardCharsets.UTF_8))
                        .contains(warning);
            }
        });
    }

    @Test
    @Order(6)
    void anInstanceWhoseMessageNeverArrivesIsFound_andItsDiagramShown() throws IOException {
        search("  A-30 ");
        browser.textWith("A-3001.*Overdue.*Warten auf.*Sent auftragUebergeben");
        assertThat(browser.run("return document.querySelector('.canvas').ariaLabel"))
                .asString()
                .endsWith("Warten auf Abschluss: 1 overdue");
        isAccessible();
        healthWarns("overdue instances of channel auftragRueckmeldungen");
        browser.click(By.linkText("Waiting instances"));
        browser.textWith("By activity.*Longest-waiting.*A-3001");
    }

    @Test
    @Order(7)
    void aParkedMessageWithAMistypedOrderIdIsEdited_andTheOrderIsInvoicedOnce() throws IOException {
        startUnanswered("A-4711");
        app.getBean(ServiceProvider.class).complete("A-47l1", 5);
        InboxFilter typo = InboxFilter.PARKED.withCorrelationKey("A-47l1");
        soon().until(() -> !inbox.find(typo, 0, 1).messages().isEmpty());
        browser.open(page + "#/" + inbox.find(typo, 0, 1).messages().get(0).id());
        press("Edit and retry");
        browser.type(
                By.name("payload"),
                Keys.chord(Keys.CONTROL, "a") + "{\"auftragId\": \"A-4711\", \"erledigtePositionen\": 5");
        browser.click(By.xpath("//button[text()='Preview']"));
        browser.textWith("can't be read");
        assertThat(browser.run("return document.querySelector('dialog .main').disabled"))
                .isEqualTo(true);
        browser.type(By.name("payload"), "}");
        browser.click(By.xpath("//button[text()='Preview']"));
        browser.textWith("Matches A-4711 at Warten auf Abschluss");
        isAccessible();
        browser.picture("console-edit", 830);
        confirm("typo in the order number");
        browser.textWith(
                "It was delivered at.*Original.*A-47l1.*erika edited and retried the message: typo in the order number");
        server.redeliver(app.getBean(Surroundings.class).subscription());
        soon().until(() -> app.getBean(Surroundings.class).unacked() == 0);
        isInvoicedOnce("A-4711");
    }

    @Test
    @Order(7)
    void aWaitingMessageWithAMistypedOrderIdCanBeEditedWithoutParkingIt() throws IOException {
        startUnanswered("A-4712");
        app.getBean(ServiceProvider.class).complete("A-47l2", 5);
        // Extends the time to live, so that the message does not expire while the browser edits it.
        soon().until(() -> app.getBean(JdbcTemplate.class)
                        .update("update FLW_PUBSUB_INBOX set EXPIRES_AT_ = dateadd(hour, 1, current_timestamp),"
                                + " NEXT_ATTEMPT_ = dateadd(hour, 1, current_timestamp)"
                                + " where CORRELATION_KEY_ = 'A-47l2' and STATE_ = 'WAITING'")
                == 1);
        browser.open(page + "#/"
                + inbox.find(InboxFilter.UNFINISHED.withCorrelationKey("A-47l2"), 0, 1)
                        .messages()
                        .get(0)
                        .id());
        browser.textWith("The message is buffered until.*Edit and retry");
        press("Edit and retry");
        browser.type(
                By.name("payload"),
                Keys.chord(Keys.CONTROL, "a") + "{\"auftragId\": \"A-4712\", \"erledigtePositionen\": 5}");
        browser.click(By.xpath("//button[text()='Preview']"));
        browser.textWith("Matches A-4712 at Warten auf Abschluss");
        confirm("typo in the order number");
        browser.textWith("The message was edited and retried");
        isInvoicedOnce("A-4712");
    }

    @Test
    @Order(8)
    void anOperatorCanRetryAFailedSend_andHtmlInActivityNamesIsEscaped() throws IOException {
        String model = new ClassPathResource("processes/auftrag-ausfuehrung.bpmn20.xml")
                .getContentAsString(StandardCharsets.UTF_8)
                .replace("auftrag-ausfuehrung", "export")
                .replaceAll(" name=\"(Auftrag|Warten)[^\"]*", " name=\"" + IMAGE.replace("<", "&lt;"))
                .replace(
                        "auftraege</flowable:channelKey>",
                        "exports</flowable:channelKey><flowable:failedJobRetryTimeCycle>R1/PT1S</flowable:failedJobRetryTimeCycle>");
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("export.bpmn20.xml", model)
                .addString(
                        "exports.channel",
                        "{\"key\": \"exports\", \"channelType\": \"outbound\", \"type\": \"pubsub\", \"topic\": \"exports\"}")
                .deploy();
        app.getBean(RuntimeService.class)
                .startProcessInstanceByKey("export", IMAGE, Map.of("auftragId", "X-1", "positionen", 1));
        healthWarns("1 dead-lettered sends");
        search("X-1");
        browser.textWith("Dead-lettered.*exports.*Timeline");
        assertThat(browser.run("return document.querySelector('.canvas').ariaLabel"))
                .asString()
                .endsWith(IMAGE + ": 1 failed");
        assertThat(browser.run("return window.hacked ?? document.querySelector('img')"))
                .isNull();

        server.createTopic("exports");
        server.createSubscription("exports-sub", "exports");
        browser.click(By.linkText("Overview"));
        press("Unsent: Out of retries");
        assertThat(browser.textWith("1\\s+Unsent.*Dead-lettered.*NOT_FOUND")).contains(IMAGE);
        browser.picture("console-send", 1000);
        press("Retry send");
        confirm("topic created");
        browser.textWith("The send was retried");
        soon().until(() -> server.unacked("exports-sub") == 1);
    }

    @Test
    @Order(9)
    void pausingAChannelInTheConsoleStopsDeliveryOnEveryNode() throws IOException {
        startUnanswered("A-5001");
        browser.open("about:blank");
        browser.open(page);
        press("Pause auftragRueckmeldungen");
        confirm("maintenance");
        browser.textWith("Channel auftragRueckmeldungen is paused.*maintenance");
        healthWarns("is paused (DELIVERY)");

        PubSubEngineConfigurator plugin = new PubSubEngineConfigurator(new PubSubSettings()
                .setSweepInterval(Duration.ofMillis(100))
                .setPlaceholders(app.getEnvironment()::resolveRequiredPlaceholders)
                .setConnection(PubSubConnection.toEmulator(PubSubServer.PROJECT, server.endpoint())));
        StandaloneProcessEngineConfiguration configuration = new StandaloneProcessEngineConfiguration();
        configuration.setDataSource(app.getBean(DataSource.class));
        configuration.setEngineName("second");
        configuration.setIdGenerator(new StrongUuidGenerator());
        configuration.setDisableIdmEngine(true);
        configuration.addConfigurator(plugin);
        ProcessEngine second = configuration.buildProcessEngine();
        try {
            soon().until(() -> !plugin.runtime().consumers().isEmpty()
                    && plugin.runtime().pausedChannels().size() == 1);
            app.getBean(ServiceProvider.class).complete("A-5001", 5);
            InboxFilter held = InboxFilter.UNFINISHED.withCorrelationKey("A-5001");
            soon().during(Duration.ofSeconds(2)).until(() -> inbox.find(held, 0, 1).messages().stream()
                    .anyMatch(message -> message.attempts() == 0));
            press("Resume auftragRueckmeldungen");
            confirm("finished");
            isInvoicedOnce("A-5001");
            soon().until(() -> plugin.runtime().pausedChannels().isEmpty());
        } finally {
            second.close();
        }
        browser.click(By.linkText("Audit trail"));
        browser.textWith("resumed.*finished.*paused.*maintenance");
        browser.picture("console-audit", 500);
    }

    @Test
    @Order(10)
    void theConsoleReportsADeliveryThatIsStuckInAHangingServiceTask() throws IOException {
        CountDownLatch service = new CountDownLatch(1);
        app.getBeanFactory()
                .registerSingleton("slow", (JavaDelegate) execution -> Uninterruptibles.awaitUninterruptibly(service));
        String model = new ClassPathResource("processes/auftrag-ausfuehrung.bpmn20.xml")
                .getContentAsString(StandardCharsets.UTF_8)
                .replace("auftrag-ausfuehrung", "slow")
                .replace("flowable:async=\"true\"", "")
                .replace("${rechnungStellen}", "${slow}");
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("slow.bpmn20.xml", model)
                .deploy();
        try {
            app.getBean(RuntimeService.class)
                    .startProcessInstanceByKey("slow", Map.of("auftragId", "S-1", "positionen", 1));
            healthWarns("stuck deliveries: 1");
            search("S-1");
            browser.textWith("S-1.*is being delivered.*delivery is stuck at rechnungStellen.*Timeline");
            browser.picture("console-stuck", 700);
        } finally {
            service.countDown();
        }
    }

    @Test
    @Order(11)
    void aReadOnlyUserSeesNoActionButtons_andWriteRequestsAreRefused() throws IOException {
        long row = parked(Reason.NO_MATCH).id();
        // Use a different host name, so that the browser does not reuse the operator's session.
        String asReader = page.replace("erika:", "erika-reader:").replace("127.0.0.1", "localhost");
        for (String view : List.of("", "#/" + row)) {
            browser.open(asReader + view);
            browser.textWith("read-only.*No receiver found.*" + (view.isEmpty() ? "Connected" : "Timeline"));
            assertThat(browser.run("return document.querySelectorAll('main :is(.actions, .status) button').length"))
                    .isEqualTo(0L);
        }
        for (String path : List.of(
                "/" + row + "/discard",
                "/discard",
                "/messages/" + row + "/edit",
                "/waits/1/draft",
                "/channels/auftragRueckmeldungen/enter",
                "/channels/auftragRueckmeldungen/pause",
                "/sends/1/retry")) {
            assertThat(browser.run("return import('./api/requests.js').then(api => api.post('" + path
                            + "', {why: 'x'})).catch(error => error.message)"))
                    .asString()
                    .contains("Ask your administrator", "write-roles")
                    .doesNotContain("Set that property");
        }
        assertThat(inbox.get(row).orElseThrow().state()).isEqualTo(MessageState.PARKED);
    }

    private void isAccessible() throws IOException {
        Accessibility.check(browser);
    }
}
