package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.operations.FailedJob;
import io.github.flowablepubsub.operations.Sends;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.sample.browser.Accessibility;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.repository.DeploymentBuilder;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.springframework.core.io.ClassPathResource;

/** Tests the console's order page in a browser. An event starts each order process, which calls a shipping process. */
@Tag("extended")
@Tag("slow")
class OrderPageTest extends ConsoleFixture {

    private static final String MARKUP = "<img src=x onerror=window.hacked=1>&amp;";

    /** The ids of the orders for which the warehouse service task throws an exception. */
    private final Set<String> outOfStock = ConcurrentHashMap.newKeySet();

    private int visits;

    @BeforeAll
    void setUp() throws IOException {
        JavaDelegate warehouse = execution -> {
            String order = execution.getVariable("orderId", String.class);
            if (outOfStock.contains(order)) {
                throw new IllegalStateException("The warehouse has no stock for " + order);
            }
        };
        start(
                withoutStory(Map.of("warehouse", warehouse)),
                "--flowable.process.async.executor.default-async-job-acquire-wait-time=PT0.2S");
        deployShop();
    }

    private void deployShop() throws IOException {
        server.createTopic("shop");
        server.createSubscription("shop-sub", "shop");
        server.createTopic("carrier");
        DeploymentBuilder shop = app.getBean(RepositoryService.class).createDeployment();
        for (String event :
                List.of("orderPlaced", "paymentReceived", "orderCancelled", "carrierRequested", "carrierBooked")) {
            shop.addString(
                    event + ".event",
                    """
                    {"key": "%s", "payload": [{"name": "orderId", "type": "string", "correlationParameter": true}]}
                    """
                            .formatted(event));
        }
        shop.addString(
                        "shop.channel",
                        """
                        {"key": "shop", "channelType": "inbound", "type": "pubsub", "subscription": "shop-sub",
                         "eventKeyAttribute": "event", "policy": {"events": {"paymentReceived": {"expectWithin": "PT0.001S"}}}}
                        """)
                .addString("carrier.channel", outbound("carrier"))
                .addString("shipping.bpmn20.xml", model("shipping"))
                .addString("fulfilment.bpmn20.xml", model("fulfilment"))
                .deploy();
        soon().until(() -> inbox.inboundChannels().contains(new ChannelId("shop", "")));
    }

    private static String outbound(String key) {
        return """
                {"key": "%1$s", "channelType": "outbound", "type": "pubsub", "topic": "%1$s"}
                """
                .formatted(key);
    }

    private static String model(String name) throws IOException {
        return new ClassPathResource("shop/" + name + ".bpmn20.xml").getContentAsString(StandardCharsets.UTF_8);
    }

    @BeforeEach
    void resetWindow() {
        browser.look(1280, "light");
    }

    private void publish(String event, String order) {
        server.publish("shop", "{\"orderId\": \"" + order + "\"}", Map.of("event", event));
    }

    private Timeline awaitOrder(String order, Predicate<Timeline> condition) {
        return soon().until(() -> inbox.search(order), condition);
    }

    private static boolean hasSent(Timeline order) {
        return order.entries().stream().anyMatch(Timeline.Sent.class::isInstance);
    }

    private static boolean hasJob(Timeline order, FailedJob.State state) {
        return order.failedJobs().stream().anyMatch(job -> job.state() == state);
    }

    /**
     * Places an order, and waits until its stock reservation job is failing and its request to the carrier is sent. The
     * order's payment message is overdue.
     */
    private Timeline placeTroubled(String order) {
        outOfStock.add(order);
        publish("orderPlaced", order);
        return awaitOrder(order, found -> hasSent(found) && hasJob(found, FailedJob.State.FAILING));
    }

    /**
     * Deploys copies of the shipping and fulfilment models with {@code change} applied, and starts an order on them.
     * The copies have no event start, so messages for other orders don't start them.
     */
    private void startVariant(String order, UnaryOperator<String> change) throws IOException {
        DeploymentBuilder variant = app.getBean(RepositoryService.class).createDeployment();
        for (String name : List.of("shipping", "fulfilment")) {
            String model = model(name)
                    .replaceAll("\"(shipping|fulfilment)\"", "\"$1-" + order + "\"")
                    .replace("<flowable:eventType>orderPlaced</flowable:eventType>", "");
            variant.addString(name + ".bpmn20.xml", change.apply(model));
        }
        variant.deploy();
        app.getBean(RuntimeService.class).startProcessInstanceByKey("fulfilment-" + order, Map.of("orderId", order));
    }

    /**
     * Starts an order whose send task fails, because the task publishes to a missing topic that is named after the
     * order.
     */
    private void startWithFailingSend(String order) throws IOException {
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString(order + ".channel", outbound(order))
                .deploy();
        startVariant(order, model -> model.replace(">carrier<", ">" + order + "<"));
        awaitOrder(order, found -> found.unsent().stream().anyMatch(send -> send.state() != Sends.State.PENDING));
    }

    private String open(String order) throws IOException {
        // Changing the URL fragment renders the view again, without reloading the page and the diagram library.
        browser.run("document.querySelector('main')?.replaceChildren()");
        browser.open(page + "#/search?q=" + order + "&visit=" + ++visits);
        return drawn("Timeline");
    }

    /** Returns the page's text once the text matches the regex and all diagrams are drawn. */
    private String drawn(String regex) throws IOException {
        browser.textWith(regex);
        soon().until(() -> all("[aria-busy]", "each").isEmpty());
        return browser.textWith(regex);
    }

    /**
     * Evaluates a JavaScript expression for every element that matches the CSS selector, and returns the results as
     * strings. The expression refers to the element as {@code each}.
     */
    @SuppressWarnings("unchecked")
    private List<String> all(String selector, String expression) {
        return (List<String>) Objects.requireNonNull(browser.run(
                "return [...document.querySelectorAll(`" + selector + "`)].map(each => String(" + expression + "))"));
    }

    private List<String> shapes(String selector) {
        return all("figure:first-of-type g" + selector, "each.dataset.bpmnId.replace('id-', '')").stream()
                .distinct()
                .toList();
    }

    private List<String> badges() {
        return all(
                "figure:first-of-type .overlay-badge",
                "each.dataset.bpmnId.replace('id-', '') + ': ' + each.textContent.trim()");
    }

    private String call(String request) {
        return String.valueOf(browser.run("return import('./api/requests.js').then(api => api." + request
                + ").then(JSON.stringify, error => error.message)"));
    }

    private void press(String name) {
        browser.click(By.xpath("//main//button[text()='%1$s' or @aria-label='%1$s']".formatted(name)));
    }

    private void confirm(String why) {
        browser.type(By.cssSelector("dialog [name=why]"), why);
        browser.click(By.cssSelector("dialog button.main"));
    }

    @Test
    void theDiagramMarksThePathTakenAndTheWaitingOverdueAndFailedActivities() throws IOException {
        String id = placeTroubled("SO-1001").instances().get(0).id();
        open(id);
        assertThat(all("h2", "each.textContent")).as("not the id").containsExactly("SO-1001");
        assertThat(open("SO-1001")).contains("Path taken", "Waiting", "Overdue", "Failed");

        assertThat(shapes(".bpmn-parallel-gateway")).containsExactlyInAnyOrder("fork", "join");
        assertThat(shapes(".bpmn-event-def-timer")).containsExactlyInAnyOrder("late", "returns");
        assertThat(shapes(".bpmn-event-def-message")).containsExactlyInAnyOrder("placed", "paid", "cancelled");
        assertThat(shapes(".bpmn-sub-process-event")).containsExactly("cancellation");
        assertThat(shapes(".bpmn-call-activity")).containsExactly("ship");
        assertThat(shapes(".taken"))
                .containsExactlyInAnyOrder("placed", "placed-fork", "fork", "fork-reserve", "fork-paid", "fork-ship");
        assertThat(badges()).containsExactlyInAnyOrder("reserve: 1 failed", "paid: 1 overdue", "ship: 1 waiting");
        String outlines =
                "figure:first-of-type .canvas :is(.FAILED, .OVERDUE, .WAITING) > :is(rect, ellipse):first-child";
        assertThat(all(outlines, "getComputedStyle(each).stroke")).hasSize(3).doesNotHaveDuplicates();
        assertThat(all(outlines, "getComputedStyle(each).strokeDasharray")).doesNotHaveDuplicates();
        assertThat(String.join(" ", all("[data-bpmn-id=id-reserve]:not(.overlay-badge) text", "each.textContent")))
                .isEqualTo("Reserve the stock in the warehouse");

        assertThat(all("[aria-label='Waiting now'] tbody th", "each.textContent"))
                .containsExactlyInAnyOrder("Payment received", "Order cancelled", "Book the carrier");
        assertThat(all(
                        "[aria-label=Instances] tbody tr",
                        "each.cells[0].textContent + ' ' + each.cells[1].textContent"))
                .containsExactly("Order fulfilment SO-1001", "Shipping called by Order fulfilment SO-1001");
        Accessibility.check(browser);
        browser.wholePictures("order");
    }

    /** The manual advises against an interrupting event sub-process, so its picture shows the model without one. */
    @Test
    void theOrderInTheManualsPictureHasAFailedJob_anOverduePayment_andACalledProcess() throws IOException {
        outOfStock.add("SO-1042");
        startVariant("SO-1042", model -> model.replaceAll("(?s)<subProcess id=\"cancellation\".*</subProcess>", "")
                .replaceAll("<bpmndi:\\w+ bpmnElement=\"(cancel|refund).*", ""));
        awaitOrder("SO-1042", order -> hasSent(order) && hasJob(order, FailedJob.State.FAILING));

        open("SO-1042");

        assertThat(shapes(".bpmn-sub-process-event")).isEmpty();
        assertThat(badges()).containsExactlyInAnyOrder("reserve: 1 failed", "paid: 1 overdue", "ship: 1 waiting");
        browser.run("document.querySelector('.cards details').open = false");
        browser.look(1280, 1100, "light");
        browser.picture("console-order", 980);
    }

    @Test
    void theDiagramCanBeZoomed_andOnAPhoneOpensScrolledToTheFailedActivity() throws IOException {
        placeTroubled("SO-1002");
        browser.look(375, "light");
        open("SO-1002");
        soon().until(() -> isInView("reserve") && !isInView("refunded"));
        double readable = width("ship");
        press("Zoom in");
        assertThat(width("ship")).isGreaterThan(readable * 1.2);
        press("Zoom out");
        press("Zoom out");
        assertThat(width("ship")).isLessThan(readable * 0.9);
        press("Fit");
        assertThat(List.of("placed", "refunded")).allMatch(this::isInView);
    }

    private double width(String shape) {
        return Double.parseDouble(all("[data-bpmn-id=id-" + shape + "] > rect", "each.getBoundingClientRect().width")
                .get(0));
    }

    private boolean isInView(String shape) {
        return Boolean.TRUE.equals(browser.run(
                """
                const shape = document.querySelector('[data-bpmn-id=id-%s]');
                const [inner, outer] = [shape, shape.closest('.canvas')].map(each => each.getBoundingClientRect());
                return inner.left >= outer.left && inner.right <= outer.right;
                """
                        .formatted(shape)));
    }

    @Test
    void clickingACallActivityOpensTheCalledInstance_withItsTokenOnACollapsedSubProcess() throws IOException {
        placeTroubled("SO-1003");
        publish("carrierBooked", "SO-1003");
        awaitOrder("SO-1003", order -> order.waiting().size() == 2);
        assertThat(open("SO-1003"))
                .contains(
                        "Called at Ship the parcel: Shipping", "carrierBooked triggered Shipping at Book the carrier");
        browser.click(By.cssSelector("g.link text"));
        soon().until(() -> badges().equals(List.of("prepare: 1 waiting")));
        assertThat(all("figcaption", "each.textContent").get(0)).isEqualTo("Shipping, called by Order fulfilment");
        assertThat(shapes(".taken")).contains("needed-book").doesNotContain("needed-shipped");
        browser.enter("Order fulfilment");
        soon().until(() -> badges().contains("ship: 1 waiting"));
    }

    @Test
    void aFailedJobShowsItsError_andOnlyAUserWithAWriteRoleCanRetryTheJob() throws IOException {
        FailedJob job = placeTroubled("SO-1004").failedJobs().get(0);
        assertThat(open("SO-1004"))
                .contains(
                        "Failing Reserve the stock in the warehouse in Order fulfilment",
                        "Next attempt at",
                        "The warehouse has no stock for SO-1004 java.lang.IllegalStateException");
        press("Retry job");
        confirm("first try");
        awaitOrder("SO-1004", order -> hasJob(order, FailedJob.State.DEAD_LETTERED));

        String retry = "post('/jobs/" + job.job() + "/retry', {instance: '%s'})";
        assertThat(call(retry.formatted("another"))).contains("refused");
        assertThat(call(retry.formatted(""))).contains("The instance is missing");
        // Use a different host name, so that the browser does not reuse the operator's session.
        browser.open(page.replace("erika:", "erika-reader:").replace("127.0.0.1", "localhost") + "#/search?q=SO-1004");
        assertThat(browser.textWith("read-only.*Dead-lettered Reserve")).doesNotContain("Retry job");
        assertThat(call(retry.formatted(job.instance()))).contains("write-roles");

        outOfStock.remove("SO-1004");
        open("SO-1004");
        press("Retry job");
        confirm("restocked");
        browser.textWith("The job was retried");
        awaitOrder("SO-1004", order -> order.failedJobs().isEmpty());
        assertThat(open("SO-1004"))
                .contains("erika retried the job: restocked (Reserve the stock in the warehouse was dead-lettered)")
                .doesNotContain("Failed jobs", "erika-reader retried");
        assertThat(badges()).contains("join: 1 waiting").noneMatch(badge -> badge.contains("failed"));
    }

    @Test
    void aCancelledOrderDoesNotShowItsFailedSendAsSent_andShowsItsCalledProcessAsCancelled() throws IOException {
        startWithFailingSend("SO-1005");
        assertThat(open("SO-1005"))
                .contains("carrierRequested to SO-1005 in Shipping", "At Book the carrier")
                .doesNotContain("Sent ", "Not known", "Failed jobs");
        publish("orderCancelled", "SO-1005");
        awaitOrder("SO-1005", order -> order.entries().stream().anyMatch(Timeline.Ended.class::isInstance));

        assertThat(open("SO-1005"))
                .contains("Not known whether carrierRequested was published from Shipping at Book the carrier")
                .contains("Called process Shipping was cancelled")
                .doesNotContain("Sent ", "Order fulfilment ended");
        assertThat(badges())
                .contains("refund: 1 waiting", "paid: interrupted", "ship: interrupted")
                .noneMatch(badge -> badge.startsWith("late"));
        browser.wholePictures("interrupted");
        assertThat(shapes(".taken")).contains("cancelled", "cancelled-refund").doesNotContain("late", "paid");
        browser.click(By.cssSelector(".calls a"));
        drawn("Shipping \\(cancelled\\), called by Order fulfilment");
        assertThat(shapes(".taken")).contains("needed-book").doesNotContain("book", "shipped");
        assertThat(badges()).containsExactly("book: interrupted");
    }

    @Test
    void theTimelineShowsARetriedSendAtTheTimeItSucceeded() throws IOException {
        startWithFailingSend("SO-1006");
        server.createTopic("SO-1006");
        open("SO-1006");
        Instant retried = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        press("Retry send");
        confirm("topic created");
        awaitOrder("SO-1006", OrderPageTest::hasSent);

        open("SO-1006");
        assertThat(all(".timeline li:last-child p", "each.textContent"))
                .containsExactly("Sent carrierRequested to SO-1006 from Shipping at Book the carrier");
        assertThat(Instant.parse(
                        all(".timeline li:last-child time", "each.dateTime").get(0)))
                .isAfterOrEqualTo(retried);
    }

    @Test
    void htmlInProcessAndActivityNamesIsEscapedInTheTextAndTheDiagram() throws IOException {
        outOfStock.add("SO-1007");
        String escaped = MARKUP.replace("&", "&amp;").replace("<", "&lt;");
        startVariant("SO-1007", model -> model.replaceAll(" name=\"[A-Z][^\"]*", " name=\"" + escaped));
        awaitOrder("SO-1007", order -> hasSent(order) && hasJob(order, FailedJob.State.FAILING));

        assertThat(open("SO-1007"))
                .contains("Failing " + MARKUP + " in " + MARKUP, "Called at " + MARKUP + ": " + MARKUP);
        for (String label : List.of("ship", "paid", "cancellation", "pool", "needed-shipped")) {
            assertThat(String.join(
                            "", all("[data-bpmn-id=id-" + label + "]:not(.overlay-badge) text", "each.textContent")))
                    .isEqualToIgnoringWhitespace(MARKUP);
        }
        assertThat(browser.run("return window.hacked ?? document.querySelector('img, foreignObject')"))
                .isNull();
    }

    @Test
    void thePageOfAnAmbiguousMessageShowsBothTokensInTheDiagram() throws IOException {
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("dispatch.bpmn20.xml", model("dispatch"))
                .deploy();
        app.getBean(RuntimeService.class).startProcessInstanceByKey("dispatch", Map.of("orderId", "SO-1021"));
        publish("carrierBooked", "SO-1021");
        InboxFilter parked = InboxFilter.PARKED.withCorrelationKey("SO-1021");
        long row = soon().until(() -> inbox.find(parked, 0, 1).messages(), found -> !found.isEmpty())
                .get(0)
                .id();

        browser.open(page + "#/" + row);
        drawn("Several tokens or instances wait.*Deliver to this one.*Deliver to this one.*Timeline");

        assertThat(badges()).containsExactly("booked: 2 waiting");
        browser.look(1366, "light");
        browser.picture("console-message", 894);
    }

    /** The library reads some ids as numbers or booleans, and keeps its shapes in a plain JavaScript object. */
    @Test
    void anElementKeepsItsLabelAndColour_whateverItsId() throws IOException {
        Map<String, String> ids =
                Map.of("paid", "e2", "reserve", "true", "ship", "constructor", "placed", "E10", "fork-paid", "false");
        outOfStock.add("SO-1020");
        startVariant("SO-1020", model -> {
            String renamed = model;
            for (var id : ids.entrySet()) {
                renamed = renamed.replace('"' + id.getKey() + '"', '"' + id.getValue() + '"');
            }
            return renamed;
        });
        awaitOrder("SO-1020", order -> hasSent(order) && hasJob(order, FailedJob.State.FAILING));

        open("SO-1020");

        assertThat(badges()).containsExactlyInAnyOrder("e2: 1 overdue", "true: 1 failed", "constructor: 1 waiting");
        assertThat(shapes(".OVERDUE")).containsExactly("e2");
        assertThat(shapes(".taken")).contains("E10", "false");
        assertThat(String.join(" ", all("figure:first-of-type .canvas text", "each.textContent")))
                .contains("Payment received", "Ship the parcel", "Order placed");
    }

    @Test
    void aModelWithoutLayoutIsShownAsText_withoutLoadingTheDiagramLibrary() throws IOException {
        outOfStock.add("SO-1008");
        startVariant("SO-1008", model -> model.replaceAll("(?s)<bpmndi:BPMNDiagram>.*</bpmndi:BPMNDiagram>", ""));
        awaitOrder("SO-1008", order -> hasSent(order) && hasJob(order, FailedJob.State.FAILING));

        browser.open("about:blank");
        assertThat(open("SO-1008"))
                .contains("no diagram layout", "Path taken: Order placed, ", "Called at Ship the parcel: Shipping");
        assertThat(all("figure:first-of-type tbody tr", "each.cells[0].textContent + ': ' + each.cells[1].textContent"))
                .containsExactlyInAnyOrder(
                        "Reserve the stock in the warehouse: 1 failed",
                        "Payment received: 1 overdue",
                        "Ship the parcel: 1 waiting");
        assertThat(requests())
                .anyMatch(url -> url.endsWith("/order.js"))
                .noneMatch(url -> url.contains("visualization"));
    }

    @SuppressWarnings("unchecked")
    private List<String> requests() {
        return (List<String>) Objects.requireNonNull(
                browser.run("return performance.getEntriesByType('resource').map(each => each.name)"));
    }

    @Test
    void theDiagramLibraryLoadsLazilyFromTheJar_andTheBrowserGetsNoExpressionsOfTheModel() throws IOException {
        Timeline order = placeTroubled("SO-1009");
        browser.open("about:blank");
        browser.open(page);
        browser.textWith("Overdue: paymentReceived.*Outbound channels");
        assertThat(requests()).noneMatch(url -> url.contains("visualization"));

        browser.run(
                "window.blocked = []; addEventListener('securitypolicyviolation', event => blocked.push(event.blockedURI))");
        browser.type(By.name("q"), "SO-1009\n");
        drawn("Path taken.*Timeline");
        assertThat(requests())
                .allMatch(url -> url.contains("127.0.0.1"))
                .filteredOn(url -> url.matches(".*/pubsubinbox/assets/\\w+/bpmn-visualization\\.js"))
                .hasSize(1);
        assertThat(browser.run("return blocked.join()")).isEqualTo("");

        for (Timeline.Instance instance : order.instances()) {
            assertThat(call("get('/instances/progress?q=" + instance.id() + "')"))
                    .contains("BPMNShape")
                    .doesNotContainIgnoringCase("confidential")
                    .doesNotContain("${", "P14D", "flowable");
            assertThat(call("get('/instances/diagram?q=" + instance.id() + "')"))
                    .contains("{\"diagram\":{\"name\":", "\"shapes\":[{\"id\":", "\"tokens\":1", "\"flows\":[[{\"x\":");
        }
    }
}
