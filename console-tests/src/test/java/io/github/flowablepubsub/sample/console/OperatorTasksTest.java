package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.sample.Surroundings;
import io.github.flowablepubsub.sample.browser.Accessibility;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.repository.DeploymentBuilder;
import org.flowable.eventregistry.api.EventRegistry;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.model.ChannelModel;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.openqa.selenium.By;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.provisioning.UserDetailsManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Tests an operator's tasks in the console's lists. The test shop has two channels, which read the event key from each
 * message. Its order instances have no business key, and wait for a payment and a parcel in parallel.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("extended")
@Tag("slow")
class OperatorTasksTest extends ConsoleFixture {

    private static final int ORDERS = 30;
    private static final String MARKUP = "<img src=x onerror=window.hacked=1>";
    private static final String INTERNALS =
            "\\bPT?\\d+[DHMS]\\b|‖|policy\\.|LAST_ERROR_|\\d{4}-\\d\\d-\\d\\dT|\\b(PARKED|WAITING|null|undefined|NaN)\\b|[0-9a-f]{8}-[0-9a-f]{4}-";

    private static final String MODEL =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
              <process id="%s" name="%s">
                <startEvent id="start"/>
                <parallelGateway id="fork"/>
                <intermediateCatchEvent id="payment" name="%s"><extensionElements>
                  <flowable:eventType>paymentReceived</flowable:eventType>
                  <flowable:eventCorrelationParameter name="orderId" value="${orderNumber}"/>
                </extensionElements></intermediateCatchEvent>
                <intermediateCatchEvent id="parcel" name="Await parcel"><extensionElements>
                  <flowable:eventType>parcelPacked</flowable:eventType>
                  <flowable:eventCorrelationParameter name="orderId" value="${orderNumber}"/>
                </extensionElements></intermediateCatchEvent>
                <sequenceFlow sourceRef="start" targetRef="fork"/>
                <sequenceFlow sourceRef="fork" targetRef="payment"/>
                <sequenceFlow sourceRef="fork" targetRef="parcel"/>
              </process>
            </definitions>
            """;

    private static final String CARRIER =
            """
            {"key": "carrier", "channelType": "outbound", "type": "pubsub", "topic": "carrier"}
            """;

    private static final String BOOKING =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
              <process id="booking">
                <startEvent id="start"/>
                <sequenceFlow sourceRef="start" targetRef="book"/>
                <serviceTask id="book" flowable:type="send-event"><extensionElements>
                  <flowable:eventType>orderChanged</flowable:eventType>
                  <flowable:channelKey>carrier</flowable:channelKey>
                  <flowable:eventInParameter source="${orderId}" target="orderId"/>
                  <flowable:failedJobRetryTimeCycle>R1/PT1S</flowable:failedJobRetryTimeCycle>
                </extensionElements></serviceTask>
              </process>
            </definitions>
            """;

    private JdbcTemplate database;

    @BeforeAll
    void setUp() {
        start(
                withoutStory(Map.of()),
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false",
                "--flowable.pubsub.policy.expect-within=1h",
                "--flowable.pubsub.relay.sweep-interval=300ms");
        database = app.getBean(JdbcTemplate.class);
        deployShop();
        for (int i = 1; i <= ORDERS; i++) {
            startOrder("order", "SO-" + (1000 + i));
            if (i == 3) {
                database.update("update ACT_RU_EVENT_SUBSCR set CREATED_ = dateadd(hour, -26, CREATED_)");
            }
        }
        browser.look(1280, "light");
    }

    /** Deploys the shop's models. The channel {@code orders} parks a message at once if it has no receiver. */
    private void deployShop() {
        DeploymentBuilder shop = app.getBean(RepositoryService.class).createDeployment();
        for (String event : List.of("paymentReceived", "parcelPacked", "orderCancelled", "orderChanged")) {
            shop.addString(
                    event + ".event",
                    """
                    {"key": "%s", "payload": [{"name": "orderId", "type": "string", "correlationParameter": true}]}
                    """
                            .formatted(event));
        }
        Map.of("orders", "PT0S", "payments", "P1D").forEach((channel, timeToLive) -> {
            server.createTopic(channel);
            server.createSubscription(channel + "-sub", channel);
            shop.addString(
                    channel + ".channel",
                    """
                    {"key": "%1$s", "channelType": "inbound", "type": "pubsub", "subscription": "%1$s-sub",
                     "channelEventKeyDetection": {"jsonField": "type"}, "policy": {"buffer": {"timeToLive": "%2$s"}}}
                    """
                            .formatted(channel, timeToLive));
        });
        String markup = MARKUP.replace("<", "&lt;");
        shop.addString("order.bpmn20.xml", MODEL.formatted("order", "Sales order", "Await payment"))
                .addString("markup.bpmn20.xml", MODEL.formatted("markup", markup, markup))
                .deploy();
        soon().until(() -> inbox.inboundChannels().contains(new ChannelId("payments", "")));
    }

    private void startOrder(String process, String order) {
        app.getBean(RuntimeService.class).startProcessInstanceByKey(process, Map.of("orderNumber", order));
    }

    private long publish(String channel, String event, String order, MessageState state) {
        return publish(channel, "{\"type\": \"%s\", \"orderId\": \"%s\"}".formatted(event, order), state);
    }

    private long publish(String channel, String body, MessageState state) {
        String id = server.publish(channel, body);
        InboxFilter filter =
                new InboxFilter(List.of(state), channel, null, null, null, null, id, null, null, null, false);
        return soon().pollInterval(Duration.ofMillis(20))
                .until(() -> inbox.find(filter, 0, 1).messages(), found -> !found.isEmpty())
                .get(0)
                .id();
    }

    private InboxMessage message(long row) {
        return inbox.get(row).orElseThrow();
    }

    private void open(String address) {
        browser.open("about:blank");
        browser.open(page + address);
    }

    private void press(String name) {
        browser.click(By.xpath("//button[text()='%1$s' or @aria-label='%1$s']".formatted(name)));
    }

    private void choose(String filter, String option) {
        browser.click(By.xpath("//select[@name='%s']/option[text()='%s']".formatted(filter, option)));
    }

    private void confirm(String why) {
        browser.type(By.cssSelector("dialog [name=why]"), why);
        browser.click(By.cssSelector("dialog button.main"));
    }

    /**
     * Waits until the loaded view matches the regex, and returns its text. Asserts that the text has no raw technical
     * values, such as UUIDs, ISO durations or "null".
     */
    private String sees(String regex) throws IOException {
        browser.textWith(regex);
        soon().until(() -> browser.run("return document.querySelector('[aria-busy]')") == null);
        String text = browser.textWith(regex);
        assertThat(text).doesNotContainPattern(INTERNALS);
        return text;
    }

    private void isAccessible(String view) throws IOException {
        browser.wholePictures(view);
        Accessibility.check(browser);
    }

    private String health() throws IOException {
        try (InputStream health =
                URI.create(app.getBean(Surroundings.class).healthUrl()).toURL().openStream()) {
            return new String(health.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private double overdueGauge(String channel) {
        return app
                .getBean(MeterRegistry.class)
                .find("flowable.pubsub.instances.overdue")
                .tag("channel", channel)
                .gauges()
                .stream()
                .mapToDouble(gauge -> gauge.value())
                .sum();
    }

    @Test
    @Order(1)
    void overdueInstancesAreCountedUnderTheChannelOfTheAwaitedEvent_orWithoutAChannelIfUnknown() throws IOException {
        publish("payments", "paymentReceived", "SO-1030", MessageState.DONE);
        soon().untilAsserted(() -> assertThat(health())
                .contains("overdue instances of channel payments: 3 waiting", "overdue instances: 3 waiting")
                .doesNotContain("of channel orders"));
        soon().untilAsserted(
                        () -> assertThat(List.of(overdueGauge("payments"), overdueGauge(""), overdueGauge("orders")))
                                .containsExactly(3.0, 3.0, 0.0));
        open("");
        sees("\n3\\s+Overdue\n.*Await payment");
        press("Overdue: paymentReceived");
        sees("SO-1001.*SO-1003");
    }

    @Test
    @Order(2)
    void theListOfWaitingInstancesIsGroupedPagedAndFiltered_andKeepsItsFilterInTheUrl() throws IOException {
        open("#/waiting");
        assertThat(sees("30 waiting instances, 3 overdue.*SO-1001"))
                .contains("29 waits Sales order Await payment paymentReceived 3 overdue")
                .doesNotContain("SO-1030");
        isAccessible("waiting");
        browser.picture("console-waiting", 604);
        browser.click(By.linkText("Next page"));
        assertThat(sees("SO-1030.*First page")).doesNotContain("SO-1001", "Next page");
        browser.click(By.linkText("First page"));
        browser.click(By.linkText("29 waits"));
        assertThat(sees("29 waiting instances, 3 overdue.*Longest-waiting.*SO-1029")
                        .split("Longest-waiting", -1)[1])
                .doesNotContain("parcelPacked");
        choose("status", "Overdue");
        sees("\n3 overdue instances\n");
        String address = String.valueOf(browser.run("return location.hash"));
        assertThat(address).isEqualTo("#/waiting?status=overdue&process=order&activity=payment&event=paymentReceived");
        open(address);
        assertThat(sees("SO-1003")).doesNotContain("SO-1004");
        choose("olderThan", "7 days");
        sees("No instance matches");
    }

    @Test
    @Order(3)
    void anOperatorFixesAWaitingMessagesMistypedCorrelationKeyByAcceptingTheSuggestedKey() throws IOException {
        long row = publish("payments", "paymentReceived", "SO-10O5", MessageState.WAITING);
        open("#/" + row);
        assertThat(sees("then it is parked.*Waiting with a similar key.*SO-1005.*At Await payment"))
                .doesNotContain("SO-1015");
        isAccessible("message");
        browser.picture("console-similar", 392);
        press("Edit to this key: SO-1005");
        press("Preview");
        sees("Matches SO-1005 at Await payment");
        browser.wholePictures("edit");
        confirm("letter O for a zero");
        browser.textWith("The message was edited and retried");
        soon().until(() -> message(row).state() == MessageState.DONE);
        assertThat(message(row).correlationKey()).isEqualTo("SO-1005");
    }

    @Test
    @Order(4)
    void aWaitingMessageThatAnOperatorParksAndRetriesIsShownAsQueued_withoutAWarning() throws IOException {
        long row = publish("payments", "paymentReceived", "early", MessageState.WAITING);
        open("#/" + row);
        press("Park");
        confirm("ask the bank");
        sees("The message was parked.*An operator parked the message.*ask the bank \\(was waiting as NO_MATCH\\)");
        // Move the message to a channel that no node delivers, so that the message stays OPEN after the retry.
        database.update("update FLW_PUBSUB_INBOX set CHANNEL_KEY_ = 'idle' where ID_ = ?", row);
        press("Retry");
        confirm("");
        assertThat(sees("The message was retried.*It is queued for delivery")).doesNotContain("relay");
        inbox.discard(message(row).seen(), "erika", "cleanup");
    }

    @Test
    @Order(5)
    void thePageOfAParkedMessageShowsItsErrorWithoutInternalNotation() throws IOException {
        open("#/" + publish("orders", "orderChanged", "gone", MessageState.PARKED));
        browser.click(By.tagName("summary"));
        sees("its time to live of 0 seconds ended at \\d\\d:");
        long unreadable = publish("orders", "{}", MessageState.PARKED);
        assertThat(message(unreadable).error()).contains("‖");
        open("#/" + unreadable);
        sees("Last error.*type");
        browser.wholePictures("unreadable");
        inbox.discardAll(InboxFilter.PARKED.withChannel("orders"), 0, 10, "erika", "cleanup");
    }

    @Test
    @Order(6)
    void aBulkDiscardAffectsOnlyTheMessagesItsDialogCounted_andIsOneLineOfTheAuditTrail() throws IOException {
        long late = publish("payments", "orderCancelled", "SO-0900", MessageState.WAITING);
        for (int i = 1; i <= 4; i++) {
            publish("orders", "orderCancelled", "SO-090" + i, MessageState.PARKED);
            publish("orders", "orderChanged", "SO-200" + i, MessageState.PARKED);
        }
        database.update(
                "update FLW_PUBSUB_INBOX set RECEIVED_AT_ = dateadd(day, -2, RECEIVED_AT_) where ID_ >= ?", late);
        long recent = publish("orders", "orderCancelled", "SO-0999", MessageState.PARKED);
        open("");
        sees("9\\s+Parked\n.*Inbound channels");
        isAccessible("overview");
        browser.click(By.cssSelector("a[aria-label^='9: Parked, No receiver found']"));
        sees("\n9 messages\n");
        browser.click(By.linkText("Clear filter"));
        sees("\n10 messages\n");
        choose("state", "Parked");
        sees("\n9 messages\n");
        choose("reason", "No receiver found");
        soon().until(() -> "reason".equals(browser.run("return document.activeElement.name")));
        choose("event", "orderCancelled");
        sees("\n5 messages\n");
        choose("olderThan", "1 day");
        sees("\n4 messages\n");
        assertThat(browser.run("return location.hash"))
                .isEqualTo("#/messages?state=PARKED&reason=NO_MATCH&event=orderCancelled&olderThan=1d");
        press("Discard all 4");
        sees(
                "Discard 4 parked messages with reason “No receiver found”, with event orderCancelled, older than 1 day\\?");
        isAccessible("bulk");

        // While the confirmation dialog is open, make two more messages match its filter: one older and one newer than
        // the counted messages.
        database.update("update FLW_PUBSUB_INBOX set STATE_ = 'PARKED' where ID_ = ?", late);
        database.update(
                "update FLW_PUBSUB_INBOX set RECEIVED_AT_ = dateadd(day, -2, RECEIVED_AT_) where ID_ = ?", recent);
        confirm("stale cancellations");
        sees("4 messages were discarded.*\n2 messages\n");
        assertThat(List.of(message(late), message(recent))).allMatch(left -> left.state() == MessageState.PARKED);

        browser.click(By.linkText("Audit trail"));
        assertThat(sees("erika discarded 4 messages: stale cancellations")).containsOnlyOnce("stale cancellations");
        isAccessible("audit");
        browser.click(By.linkText("Show messages"));
        assertThat(sees("Messages of a bulk operation.*SO-0901.*SO-0904"))
                .contains("(in a bulk operation, was parked as NO_MATCH)")
                .doesNotContain("cleanup");
    }

    @Test
    @Order(7)
    void aUrlInTheOldFormatOpensTheMessageList_andRetrySelectedRetriesOnlyTheSelectedMessages() throws IOException {
        open("#/messages?state=PARKED&channel=orders");
        browser.click(By.cssSelector("[aria-label='Select this page']"));
        sees("Retry 5 selected");
        for (String key : List.of("SO-0999", "SO-2002", "SO-2003")) {
            browser.click(By.cssSelector("[aria-label='Select " + key + "']"));
        }
        isAccessible("messages");
        browser.picture("console-messages", 480);
        browser.run("document.querySelector('[aria-label=\"Select SO-2003\"]').focus()");
        browser.enter("Go to the actions");
        assertThat(browser.run("return document.activeElement.textContent")).isEqualTo("Retry 2 selected");
        press("Retry 2 selected");
        sees("Retry 2 selected messages\\?.*2 messages orderChanged");
        confirm("changes");
        sees("2 messages were retried");
        assertThat(browser.run("return document.activeElement.parentElement.id"))
                .isEqualTo("news");
        assertThat(inbox.audit(Long.MAX_VALUE, 100))
                .filteredOn(entry -> "changes".equals(entry.why()))
                .extracting(entry -> entry.correlationKey())
                .containsExactly("SO-2004", "SO-2001");
    }

    @Test
    @Order(8)
    void anInvalidRequestToDiscardSelectedMessagesIsRejectedAndChangesNothing() throws IOException {
        open("#/messages");
        sees("Discard all");
        Map.of(
                        "ids: ''", "ids must be",
                        "ids: '1,x'", "ids must be",
                        "ids: '1', max: 5", "leave out",
                        "operation: 1", "has none",
                        "ids: '1', operation: 1", "no bulk operation")
                .forEach((request, why) -> assertThat(browser.run(
                                "return import('./api/requests.js').then(api => api.post('/discard', {channel: '*', why: 'x', "
                                        + request + "})).catch(error => error.message)"))
                        .asString()
                        .contains(why));
        assertThat(inbox.audit(Long.MAX_VALUE, 100)).noneMatch(entry -> "x".equals(entry.why()));
    }

    @Test
    @Order(9)
    void searchIgnoresCase() throws IOException {
        open("");
        browser.type(By.name("q"), "so-1010\n");
        browser.textWith("Waiting now.*paymentReceived");
    }

    @Test
    @Order(9)
    void aFailedSendIsShownWithItsOrderId_onTheOverviewAndInTheAuditTrail() throws IOException {
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("carrier.channel", CARRIER)
                .addString("booking.bpmn20.xml", BOOKING)
                .deploy();
        app.getBean(RuntimeService.class).startProcessInstanceByKey("booking", Map.of("orderId", "SO-3001"));
        soon().until(() -> inbox.sends(1).channels().stream().anyMatch(channel -> channel.deadLettered() == 1));
        open("");
        press("Unsent: Out of retries");
        browser.textWith("Dead-lettered orderChanged to carrier for SO-3001");
        server.createTopic("carrier");
        press("Retry send");
        confirm("topic created");
        browser.textWith("The send was retried");
        open("#/audit");
        sees("retried the send: topic created \\(event orderChanged was dead-lettered\\) SO-3001");
    }

    /** The manual's statement that drops the send needs its id. */
    @Test
    @Order(9)
    void aFailedSendOfTheAppsCodeIsShownWithItsId_andCanBeRetried() throws IOException {
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("courier.channel", CARRIER.replace("carrier", "courier"))
                .deploy();
        ChannelModel courier = app.getBean(EventRepositoryService.class).getChannelModelByKey("courier");
        app.getBean(TransactionTemplate.class).executeWithoutResult(any -> app.getBean(EventRegistry.class)
                .sendEventOutbound(new EventInstanceImpl("orderChanged", List.of()), List.of(courier)));
        soon().until(() ->
                database.update("update FLW_PUBSUB_OUTBOX set STATE_ = 'DEAD_LETTERED' where OWNER_ is null") == 1);
        open("");
        press("Unsent: Out of retries");
        browser.textWith("Dead-lettered orderChanged to courier\\s+Unsent since .*Its id is outbox-\\d+");
        server.createTopic("courier");
        press("Retry send");
        confirm("topic created");
        browser.textWith("The send was retried");
        assertThat(server.awaitPublished("courier", 1)).hasSize(1);
        open("#/audit");
        sees("retried the send: topic created \\(event orderChanged was dead-lettered\\)");
    }

    @Test
    @Order(10)
    void htmlInCorrelationKeysAndNamesIsEscapedInTheConsolesViews() throws IOException {
        startOrder("markup", MARKUP + "1");
        long row = publish("payments", "paymentReceived", MARKUP + "l", MessageState.WAITING);
        publish("payments", MARKUP, "other", MessageState.WAITING);
        inbox.pause(new ChannelId("orders", ""), ChannelPause.Scope.DELIVERY, "erika", MARKUP);
        Map<String, String> views = Map.of(
                "#/waiting?process=markup",
                "Longest-waiting.*onerror",
                "#/messages?channel=payments",
                "onerror.*onerror",
                "#/" + row,
                "similar key.*onerror",
                "#/audit",
                "paused the channel: <img");
        for (var view : views.entrySet()) {
            open(view.getKey());
            assertThat(sees(view.getValue())).contains(MARKUP);
            assertThat(browser.run("return window.hacked ?? document.querySelector('img')"))
                    .isNull();
        }
    }

    @Test
    @Order(11)
    void theOverviewShowsErrorsAndLikelyMistakesInDeployedProcessModels() throws IOException {
        String parameter = MARKUP.replace("<", "&lt;");
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString(
                        "refund.bpmn20.xml",
                        MODEL.formatted("refund", "Refund", "Await payment")
                                .replaceFirst("<flowable:eventCorrelationParameter .*/>", "")
                                .replace("name=\"orderId\"", "name=\"" + parameter + "\""))
                .addString(
                        "gift.bpmn20.xml",
                        MODEL.formatted("gift", "Gift", "Await payment").replaceFirst("\\$\\{orderNumber}", "giftKey"))
                .deploy();
        soon().until(() -> inbox.modelFindings().size() == 2);

        open("");
        press("Model error");
        assertThat(sees("2\\s+Model error.*MISSING_CORRELATION in refund.bpmn20.xml, at payment"))
                .contains("It takes any order's message.", MARKUP);
        assertThat(browser.run("return window.hacked ?? document.querySelector('img')"))
                .isNull();
        assertThat(sees("Model hints.*CONSTANT_CORRELATION_VALUE in gift.bpmn20.xml"))
                .contains("may be meant as a variable");
        assertThat(health()).contains("MISSING_CORRELATION").doesNotContain("gift.bpmn20.xml");
        isAccessible("model-findings");
    }

    @Test
    @Order(13)
    void filteredMessagesAreRetried_singlyAndInBulk() throws IOException {
        server.createSubscription("web-sub", server.createTopic("web"));
        deployWebChannel("\"/salesChannel\"");
        List<Long> rows = new ArrayList<>();
        for (String order : List.of("WEB-1", "WEB-2", "WEB-3")) {
            startOrder("order", order);
            rows.add(publish(
                    "web", "{\"orderId\": \"%s\", \"storefront\": 1}".formatted(order), MessageState.DISCARDED));
        }
        deployWebChannel("[\"/salesChannel\", \"/storefront\"]");

        open("#/" + rows.get(0));
        sees("Its body is kept until.*/salesChannel has no value");
        isAccessible("filtered-message");
        press("Retry");
        confirm("renamed");
        browser.textWith("It was delivered");

        open("#/messages?state=DISCARDED&channel=web");
        browser.click(By.linkText("Choose filtered messages to retry"));
        sees("Retry all 2");
        isAccessible("filtered-messages");
        press("Retry all 2");
        sees("Each is retried with a new time to live");
        confirm("renamed");
        sees("2 messages were retried");
        soon().until(() ->
                rows.stream().allMatch(row -> inbox.get(row).orElseThrow().state() == MessageState.DONE));
    }

    private void deployWebChannel(String paths) {
        String file =
                """
                {"key": "web", "channelType": "inbound", "type": "pubsub", "subscription": "web-sub",
                 "channelEventKeyDetection": {"fixedValue": "paymentReceived"}, "eventFilter": [{"path": %s}]}
                """;
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("web.channel", file.formatted(paths))
                .deploy();
    }

    @Test
    @Order(12)
    void aUserWithoutAnInboxRoleGetsANoAccessPageThatExplainsWhy() throws IOException {
        app.getBean(UserDetailsManager.class)
                .createUser(User.withUsername(MARKUP)
                        .password("{noop}guest")
                        .roles("SALES")
                        .build());
        // Use a different host name, so that the browser does not reuse the operator's session.
        String login = URLEncoder.encode(MARKUP, StandardCharsets.UTF_8).replace("+", "%20") + ":guest@localhost";
        browser.open(page.replace("erika:letmein@127.0.0.1", login));
        assertThat(sees("No access to the Pub/Sub inbox"))
                .contains("You are logged in as " + MARKUP + ", but have no role");
        assertThat(browser.run("return performance.getEntriesByType('navigation')[0].responseStatus"))
                .isEqualTo(403L);
        isAccessible("forbidden");
    }
}
