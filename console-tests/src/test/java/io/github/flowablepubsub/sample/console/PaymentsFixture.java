package io.github.flowablepubsub.sample.console;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.MessageState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.openqa.selenium.By;

/** An app whose orders wait for payments and parcels. Its job executor is off, so that jobs stay as a test leaves them. */
abstract class PaymentsFixture extends ConsoleFixture {

    static final ChannelId PAYMENTS = new ChannelId("payments", "");

    static final String LEGACY = "legacyPaymentRepliesEurope";

    final List<String> bookings = new CopyOnWriteArrayList<>();

    RuntimeService runtime;
    ManagementService jobs;

    final void startShop(String... properties) {
        JavaDelegate book = execution -> bookings.add(execution.getProcessInstanceBusinessKey());
        start(
                withoutStory(Map.of("book", book))
                        .sources(StandstillTest.FormLogin.class)
                        .properties(properties),
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false",
                "--flowable.async-executor-activate=false",
                "--flowable.pubsub.relay.sweep-interval=300ms");
        runtime = app.getBean(RuntimeService.class);
        jobs = app.getBean(ManagementService.class);
        for (String topic : List.of("payments", LEGACY)) {
            server.createTopic(topic);
            server.createSubscription(topic + "-sub", topic);
        }
        String event =
                """
                {"key": "%s", "payload": [{"name": "%s", "type": "string", "correlationParameter": true},
                    {"name": "amount", "type": "integer"}, {"name": "reference", "type": "string"}]}
                """;
        String channel =
                """
                {"key": "%s", "channelType": "inbound", "type": "pubsub", "subscription": "%<s-sub",
                 "eventKeyAttribute": "type",
                 "policy": {"deduplication": {"key": "payload:reference"},
                            "events": {"paid": {"expectWithin": "P1D"}}}}
                """;
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("paid.event", event.formatted("paid", "orderId"))
                .addString("declined.event", event.formatted("declined", "orderId"))
                .addString("cancelled.event", event.formatted("cancelled", "orderId"))
                .addString("shipped.event", event.formatted("shipped", "orderId"))
                .addString("delivered.event", event.formatted("delivered", "parcelId"))
                .addString("payments.channel", channel.formatted("payments"))
                .addString("legacy.channel", channel.formatted(LEGACY))
                .addString(
                        "out.channel",
                        """
                        {"key": "out", "channelType": "outbound", "type": "pubsub", "topic": "missing"}
                        """)
                .addClasspathResource("shop/payments.bpmn20.xml")
                .deploy();
        soon().until(() -> inbox.inboundChannels().size() == 2);
    }

    /** Starts an instance, and returns its id. Its parcels have the order's key with the suffixes a, b and c. */
    final String begin(String process, String order) {
        List<String> parcels = List.of(order + "a", order + "b", order + "c");
        return runtime.startProcessInstanceByKey(process, order, Map.of("orderId", order, "parcels", parcels))
                .getId();
    }

    final long pay(String order, MessageState state) {
        return publish("paid", "{'orderId': '%s', 'amount': 1, 'reference': 'R%<s'}".formatted(order), state);
    }

    final long publish(String event, String body, MessageState state) {
        return publish("payments", event, body, state);
    }

    /** Returns the message's row, once that is in this state. */
    final long publish(String topic, String event, String body, MessageState state) {
        String id = server.publish(topic, body.replace('\'', '"'), Map.of("type", event));
        InboxFilter filter = InboxFilter.UNFINISHED.withStates(List.of(state)).withKeys(null, null, id);
        return soon().pollInterval(Duration.ofMillis(20))
                .until(() -> inbox.find(filter, 0, 1).messages(), found -> !found.isEmpty())
                .get(0)
                .id();
    }

    final void deadLetterJobsOf(String instance) {
        jobs.createJobQuery()
                .processInstanceId(instance)
                .list()
                .forEach(job -> jobs.moveJobToDeadLetterJob(job.getId()));
    }

    /** Presses the first button with this label, in the dialog if one is open. */
    final void press(String label) {
        String within = texts("dialog[open]").isEmpty() ? "" : "//dialog[@open]";
        browser.click(By.xpath(within + "//button[.='" + label + "']"));
    }

    /** Returns by how many pixels the page is wider than the window. */
    final long overflow() {
        return (Long) Objects.requireNonNull(
                browser.run("const page = document.documentElement; return page.scrollWidth - page.clientWidth"));
    }
}
