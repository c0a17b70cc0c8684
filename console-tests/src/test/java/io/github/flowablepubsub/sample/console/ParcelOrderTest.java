package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.zaxxer.hikari.HikariDataSource;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.sample.browser.Accessibility;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Tests that the console's diagnoses claim nothing beyond the known facts. The test's order process waits for a payment
 * with a deadline, and then for several parcels, each with its own correlation key.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("extended")
@Tag("slow")
class ParcelOrderTest extends ConsoleFixture {

    private static final ChannelId SHOP = new ChannelId("shop", "");

    private static final String MODEL =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
              <process id="order" name="Shop order">
                <startEvent id="start"><extensionElements>
                  <flowable:eventType>orderPlaced</flowable:eventType>
                  <flowable:eventOutParameter source="orderId" target="orderId"/>
                </extensionElements></startEvent>
                <receiveTask id="payment" name="Await payment"><extensionElements>
                  <flowable:eventType>orderPaid</flowable:eventType>
                  <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
                </extensionElements></receiveTask>
                <boundaryEvent id="deadline" name="Payment deadline" attachedToRef="payment">
                  <timerEventDefinition><timeDuration>P14D</timeDuration></timerEventDefinition>
                </boundaryEvent>
                <userTask id="cancel" name="Cancel the order"/>
                <serviceTask id="book" flowable:delegateExpression="${book}"/>
                <receiveTask id="parcels" name="Await parcel">
                  <extensionElements>
                    <flowable:eventType>parcelDelivered</flowable:eventType>
                    <flowable:eventCorrelationParameter name="parcelId" value="${parcel}"/>
                  </extensionElements>
                  <multiInstanceLoopCharacteristics flowable:collection="${parcels}" flowable:elementVariable="parcel"/>
                </receiveTask>
                <sequenceFlow sourceRef="start" targetRef="payment"/>
                <sequenceFlow sourceRef="payment" targetRef="book"/>
                <sequenceFlow sourceRef="deadline" targetRef="cancel"/>
                <sequenceFlow sourceRef="book" targetRef="parcels"/>
              </process>
            </definitions>
            """;

    private final List<String> bookings = new CopyOnWriteArrayList<>();

    /** The booking step hangs until this latch opens. */
    private volatile CountDownLatch ledger = new CountDownLatch(0);

    private volatile boolean ledgerIsDown;

    private RuntimeService runtime;
    private JdbcTemplate database;
    private int events;

    @BeforeAll
    void setUp() {
        JavaDelegate book = execution -> {
            Uninterruptibles.awaitUninterruptibly(ledger);
            if (ledgerIsDown) {
                throw new IllegalStateException("the ledger is down");
            }
            String order = execution.getVariable("orderId", String.class);
            String parcel = order.replace("SO-", "P-");
            execution.setVariable("parcels", List.of(parcel + "1", parcel + "2", parcel + "3"));
            bookings.add(order);
        };
        start(
                withoutStory(Map.of("book", book)),
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false",
                "--flowable.async-executor-activate=false",
                "--flowable.pubsub.relay.threads=2",
                "--flowable.pubsub.relay.stuck-after=2s",
                "--flowable.pubsub.relay.sweep-interval=300ms");
        runtime = app.getBean(RuntimeService.class);
        database = app.getBean(JdbcTemplate.class);
        deployShop();
        browser.open(page);
        browser.look(1366, "light");
    }

    @AfterEach
    void releaseTheLedger() {
        ledgerIsDown = false;
        ledger.countDown();
    }

    private void deployShop() {
        server.createTopic("shop");
        server.createSubscription("shop-sub", "shop");
        String event =
                """
                {"key": "%s", "payload": [{"name": "%s", "type": "string", "correlationParameter": true},
                                          {"name": "amount", "type": "integer"}]}
                """;
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("orderPlaced.event", event.formatted("orderPlaced", "orderId"))
                .addString("orderPaid.event", event.formatted("orderPaid", "orderId"))
                .addString("parcelDelivered.event", event.formatted("parcelDelivered", "parcelId"))
                .addString(
                        "shop.channel",
                        """
                        {"key": "shop", "channelType": "inbound", "type": "pubsub", "subscription": "shop-sub",
                         "eventKeyAttribute": "type",
                         "policy": {"expectWithin": "P1D", "deduplication": {"key": "attribute:eventId"}}}
                        """)
                .addString("order.bpmn20.xml", MODEL)
                .deploy();
        soon().until(() -> inbox.inboundChannels().contains(SHOP));
    }

    private InboxMessage publish(String event, String body, MessageState state) {
        String id = server.publish("shop", body.replace('\'', '"'), Map.of("type", event, "eventId", "e" + ++events));
        InboxFilter filter = InboxFilter.UNFINISHED.withStates(List.of(state)).withKeys(null, null, id);
        return soon().pollInterval(Duration.ofMillis(20))
                .until(() -> inbox.find(filter, 0, 1).messages(), found -> !found.isEmpty())
                .get(0);
    }

    private String place(String order) {
        publish("orderPlaced", "{'orderId': '" + order + "', 'amount': 1}", MessageState.DONE);
        return inbox.search(order).instances().get(0).id();
    }

    private InboxMessage pay(String order, MessageState state) {
        return publish("orderPaid", "{'orderId': '" + order + "', 'amount': 1}", state);
    }

    private InboxMessage deliver(String parcel, MessageState state) {
        return publish("parcelDelivered", "{'parcelId': '" + parcel + "', 'amount': 1}", state);
    }

    private void awaitState(InboxMessage message, MessageState state) {
        soon().until(() -> inbox.get(message.id()).orElseThrow().state() == state);
    }

    private void makeOverdue(String instance) {
        database.update(
                "update ACT_RU_EVENT_SUBSCR set CREATED_ = dateadd(day, -2, CREATED_) where PROC_INST_ID_ = ?",
                instance);
    }

    /**
     * Publishes a payment while the channel is paused, fires the order's deadline timer, and resumes the channel.
     * Returns the payment message, which arrived in time but now has no receiver.
     */
    private InboxMessage payBeforeTheDeadline(String order, String instance) {
        inbox.pause(SHOP, ChannelPause.Scope.DELIVERY, "erika", "maintenance");
        InboxMessage payment = pay(order, MessageState.OPEN);
        passTheDeadline(instance);
        inbox.resume(SHOP, "erika", "done");
        awaitState(payment, MessageState.WAITING);
        return payment;
    }

    private void passTheDeadline(String instance) {
        ManagementService jobs = app.getBean(ManagementService.class);
        String timer = jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId();
        jobs.executeJob(jobs.moveTimerToExecutableJob(timer).getId());
    }

    private String verdict(String search) throws IOException {
        show("/search?q=" + search, "Timeline");
        return texts(".diagnosis").get(0);
    }

    private List<String> problems() throws IOException {
        show("/overview", "Inbound channels");
        return texts(".problems > tbody > tr:first-child");
    }

    /**
     * Asserts that the open message page advises "Edit and retry", and uses that action to replace the message's body.
     */
    private void editTo(String body) throws IOException {
        browser.textWith("Delivery attempts");
        assertThat(texts("main .main")).containsExactly("Edit and retry");
        browser.click(By.cssSelector("main .main"));
        browser.type(By.name("payload"), Keys.chord(Keys.CONTROL, "a") + body.replace('\'', '"'));
        browser.click(By.xpath("//button[text()='Preview']"));
        browser.textWith("Matches");
        browser.type(By.name("why"), "corrected\n");
        browser.textWith("The message was edited and retried");
    }

    @Test
    void theOrderPageSaysWhichMessageTheInstanceWaitsFor_andSinceWhen() throws IOException {
        place("SO-10");

        assertThat(verdict("SO-10"))
                .matches(
                        "This instance waits for the message orderPaid\\. It has waited since [^.]+, and becomes overdue at [^.]+\\.");
    }

    @Test
    void theOrderPageNamesATimerThatEndsTheWaitBeforeItIsOverdue() throws IOException {
        String instance = place("SO-11");
        database.update(
                "update ACT_RU_TIMER_JOB set DUEDATE_ = dateadd(hour, 12, CREATE_TIME_) where PROCESS_INSTANCE_ID_ = ?",
                instance);

        assertThat(verdict("SO-11"))
                .contains("The timer “Payment deadline” ends this wait at")
                .doesNotContain("overdue");
        browser.wholePictures("order-timer");
    }

    @Test
    void thePageOfAnOverdueOrderSaysFirstThatTheAwaitedMessageIsParked() throws IOException {
        String instance = place("SO-20");
        pay("SO-20", MessageState.DONE);
        deliver("P-201", MessageState.DONE);
        deliver("P-203", MessageState.DONE);
        publish("parcelDelivered", "{'parcelId': 'P-202', 'amount': 'one'}", MessageState.PARKED);
        makeOverdue(instance);

        assertThat(verdict("SO-20")).startsWith("The message parcelDelivered for P-202 has arrived, but is parked.");
        assertThat(browser.textWith("Arrived")).doesNotContain("Enter the message");
        browser.wholePictures("parcel-parked");

        browser.click(By.cssSelector("main .main"));
        editTo("{'parcelId': 'P-202', 'amount': 1}");
        soon().until(() ->
                runtime.createProcessInstanceQuery().processInstanceId(instance).count() == 0);
    }

    @Test
    void thePageTitleIsTheOrderIdEvenIfAParcelMessageArrivedFirst() throws IOException {
        InboxMessage early = deliver("P-301", MessageState.WAITING);
        String instance = place("SO-30");
        pay("SO-30", MessageState.DONE);
        awaitState(early, MessageState.DONE);

        for (String search : List.of("SO-30", "P-301", "P-302", instance)) {
            verdict(search);
            assertThat(texts("h2")).as(search).containsExactly("SO-30");
        }
    }

    @Test
    void afterTwoOfThreeParcelsArriveTheOrderPageShowsOnlyTheThirdAsAwaited() throws IOException {
        place("SO-40");
        pay("SO-40", MessageState.DONE);
        deliver("P-401", MessageState.DONE);
        deliver("P-403", MessageState.DONE);

        assertThat(verdict("SO-40")).startsWith("This instance waits for the message parcelDelivered for P-402.");
        assertThat(texts("[aria-label='Waiting now'] tbody tr"))
                .singleElement()
                .asString()
                .contains("P-402");
        assertThat(texts(".diagram")).singleElement().asString().contains("1 waiting");
        browser.wholePictures("parcel-waiting");
    }

    /**
     * Blocks both relay threads in the booking step, and then publishes the payment of a third, overdue order. Returns
     * that payment message, which stays queued.
     */
    private InboxMessage queueBehindTheLedger(String prefix) {
        place(prefix + 1);
        place(prefix + 2);
        makeOverdue(place(prefix + 3));
        ledger = new CountDownLatch(1);
        pay(prefix + 1, MessageState.OPEN);
        pay(prefix + 2, MessageState.OPEN);
        soon().until(() -> app.getBean(PubSubEngineConfigurator.class)
                        .runtime()
                        .stuckDeliveries()
                        .size()
                == 2);
        return pay(prefix + 3, MessageState.OPEN);
    }

    @Test
    void aMessageQueuedBehindAHangingStepIsShownAsArrived_notAsMissing() throws IOException {
        InboxMessage queued = queueBehindTheLedger("SO-5");

        assertThat(verdict("SO-53"))
                .startsWith("The message orderPaid has arrived, and waits for its delivery.")
                .contains("stuck at book");
        assertThat(browser.textWith("Arrived")).doesNotContain("publisher", "Enter the message", "nothing to do");
        browser.wholePictures("order-queued");

        ledger.countDown();
        awaitState(queued, MessageState.DONE);
        assertThat(bookings).containsOnlyOnce("SO-53");
    }

    @Test
    void aPaymentWhoseWaitTimesOutDuringAChannelPauseIsBookedOnceAfterTheInstanceIsMovedBack() throws IOException {
        String instance = place("SO-60");
        InboxMessage payment = payBeforeTheDeadline("SO-60", instance);

        followTheAdviceForAMissedPayment("SO-60", instance, payment);
    }

    @Test
    void aPaymentWhoseWaitTimesOutDuringRetriesIsBookedOnceAfterTheInstanceIsMovedBack() throws IOException {
        String instance = place("SO-65");
        ledgerIsDown = true;
        InboxMessage payment = pay("SO-65", MessageState.OPEN);
        String backOff = "update FLW_PUBSUB_INBOX set NEXT_ATTEMPT_ = dateadd(hour, ?, current_timestamp)"
                + " where ID_ = ? and REASON_ = 'PROCESS_FAILED'";
        soon().until(() -> database.update(backOff, 1, payment.id()) == 1);

        passTheDeadline(instance);
        assertThat(verdict("SO-65")).startsWith("The message orderPaid came before the wait ended");

        ledgerIsDown = false;
        database.update(backOff, 0, payment.id());
        awaitState(payment, MessageState.WAITING);
        followTheAdviceForAMissedPayment("SO-65", instance, payment);
    }

    private void followTheAdviceForAMissedPayment(String order, String instance, InboxMessage payment)
            throws IOException {
        assertThat(verdict(order))
                .startsWith("The message orderPaid came before the wait ended")
                .contains("move the instance back to “Await payment”");
        runtime.createChangeActivityStateBuilder()
                .processInstanceId(instance)
                .moveActivityIdTo("cancel", "payment")
                .changeState();

        awaitState(payment, MessageState.DONE);
        assertThat(bookings).containsOnlyOnce(order);
        assertThat(verdict(order)).startsWith("This instance waits for the message parcelDelivered");
        assertThat(texts(".timeline li")).noneMatch(entry -> entry.contains("was completed"));
    }

    @Test
    void theConsoleDoesNotAdviseDiscardingAPaymentThatArrivedBeforeItsOrderTimedOut() throws IOException {
        String instance = place("SO-70");
        InboxMessage payment = payBeforeTheDeadline("SO-70", instance);
        TaskService tasks = app.getBean(TaskService.class);
        tasks.complete(tasks.createTaskQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId());

        assertThat(verdict("SO-70"))
                .startsWith("The message orderPaid came before the wait ended")
                .doesNotContainIgnoringCase("discard");
        browser.textWith("Received orderPaid.*The timer “Payment deadline” fired.*“Cancel the order” was completed");
        browser.wholePictures("order-missed");

        assertThat(show("/" + payment.id(), "Timeline")).contains("came before the wait ended");
        browser.wholePictures("message-missed");
    }

    @Test
    void theOverviewListsAChannelsBacklogAndItsStuckDeliveriesAsTwoSeparateProblems() throws IOException {
        InboxMessage queued = queueBehindTheLedger("SO-8");
        database.update(
                "update FLW_PUBSUB_INBOX set RECEIVED_AT_ = dateadd(minute, -5, RECEIVED_AT_) where ID_ = ?",
                queued.id());

        assertThat(problems())
                .satisfiesOnlyOnce(
                        row -> assertThat(row).startsWith("2 Stuck delivery").contains("book"))
                .satisfiesOnlyOnce(
                        row -> assertThat(row).startsWith("1 Backlog").contains("shop"));
        assertThat(texts(".notice")).isEmpty();
        browser.run("document.querySelectorAll('.unfold').forEach(button => button.click())");
        browser.textWith("SO-82.*SO-83");
        browser.wholePictures("overview-backlog");

        ledger.countDown();
        soon().untilAsserted(() -> assertThat(problems()).noneMatch(row -> row.matches("\\d+ (Backlog|Stuck).*")));
    }

    @Test
    void editingAParkedMessageToAddItsMissingCorrelationKeyAsAdvisedBooksTheOrderOnce() throws IOException {
        place("SO-90");
        InboxMessage keyless = publish("orderPaid", "{'amount': 1}", MessageState.PARKED);

        assertThat(problems()).satisfiesOnlyOnce(row -> assertThat(row).contains("No key", "Edit it to add the key"));
        browser.click(By.cssSelector(".main[aria-label*='No key']"));
        browser.textWith("Delivery attempts");
        browser.wholePictures("message-no-key");
        editTo("{'orderId': 'SO-90', 'amount': 1}");

        awaitState(keyless, MessageState.DONE);
        assertThat(bookings).containsOnlyOnce("SO-90");
    }

    @Test
    void theDialogForPausingAChannelSaysWhatHappensToTimers() throws IOException {
        problems();
        browser.click(By.cssSelector("[aria-label='Pause shop']"));

        assertThat(browser.textWith("Pause shop on all nodes"))
                .contains("A timer waits for a message that came in time");
        browser.wholePictures("pause");
        browser.click(By.xpath("//button[text()='Cancel']"));
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void modelErrorsAreListedFirstAndHighlighted() throws IOException {
        publish("orderPaid", "<html>", MessageState.PARKED);
        publish("orderPaid", "<html>", MessageState.PARKED);
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("order.bpmn20.xml", MODEL.replace("name=\"parcelId\"", "name=\"parcel\""))
                .deploy();

        assertThat(soon().until(this::problems, rows -> rows.toString().contains("Model "))
                        .get(0))
                .contains("Model error", "order.bpmn20.xml");
        assertThat(browser.run(
                        "return getComputedStyle(document.querySelector('.problems > tbody > tr')).backgroundColor"))
                .isNotEqualTo("rgba(0, 0, 0, 0)");
        browser.wholePictures("overview-model");
        Accessibility.check(browser);
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void aDatabaseOutageIsReportedInOneSentence() throws Exception {
        HikariDataSource pool = app.getBean(HikariDataSource.class);
        pool.getHikariConfigMXBean().setConnectionTimeout(1000);
        try (Connection own = DriverManager.getConnection(pool.getJdbcUrl(), pool.getUsername(), pool.getPassword());
                Statement statement = own.createStatement()) {
            // H2 closes all other connections, and refuses new ones until this one is closed.
            statement.execute("set exclusive 2");

            assertThat(browser.run("const main = document.querySelector('main'); location.hash = '/overview';"
                            + " return new Promise(done => new MutationObserver(() => done(main.innerText))"
                            + ".observe(main, {childList: true}))"))
                    .isEqualTo("Loading…");
            for (String view : List.of("/overview", "/messages", "/search?q=SO-10")) {
                assertThat(show(view, "unavailable|log in again"))
                        .containsOnlyOnce("The database is unavailable")
                        .doesNotContain("log in", "status 5");
            }
            browser.wholePictures("outage");
        }
        pool.getHikariConfigMXBean().setConnectionTimeout(30_000);
        // Evicts the closed connections, because HikariCP does not recognize embedded H2's error as a lost connection.
        pool.getHikariPoolMXBean().softEvictConnections();
        browser.click(By.xpath("//button[text()='Try again']"));
        browser.textWith("SO-10");
    }
}
