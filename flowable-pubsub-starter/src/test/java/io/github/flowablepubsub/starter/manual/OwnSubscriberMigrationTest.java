package io.github.flowablepubsub.starter.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.cloud.pubsub.v1.MessageReceiver;
import com.google.cloud.pubsub.v1.Subscriber;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.MessageOrder;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.flowable.engine.HistoryService;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.runtime.Execution;
import org.flowable.engine.runtime.ProcessInstance;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Follows {@code docs/migration.md} from an app's own subscriber to a channel, and back. */
@Tag("extended")
@Tag("slow")
class OwnSubscriberMigrationTest {

    private static final String SUBSCRIPTION = "payments-sub";
    private static final String ORDERS = "orders-sub";
    private static final String PROCESS = Models.withMessage(
                    "order",
                    Models.chainOf(
                            Models.catchMessage("wait"),
                            "<serviceTask id=\"book\" flowable:expression=\"${booked.add(orderId.concat(' ').concat(amount))}\"/>"))
            .replace(Models.MESSAGE, "PaymentReceived");

    private static final String CHANNEL =
            """
            {
              "key": "payments", "channelType": "inbound", "type": "pubsub",
              "subscription": "payments-sub",
              "channelEventKeyDetection": { "fixedValue": "paymentReceived" },
              "correlation": { "messageName": "PaymentReceived", "processDefinitionKey": "order", "variable": "orderId" }
            }""";
    private static final String EVENT =
            """
            { "key": "paymentReceived", "payload": [
              { "name": "orderId", "type": "string", "correlationParameter": true },
              { "name": "amount", "type": "long" }
            ] }""";

    private final TestApp app = new TestApp();
    private final String database = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final List<String> booked = new CopyOnWriteArrayList<>();
    private final List<Subscriber> subscribers = new ArrayList<>();

    @AfterEach
    void stop() {
        stopOwnSubscriber();
        app.close();
    }

    @Test
    void everyOrderIsBookedOnceWhenAnAppSwitchesFromItsOwnSubscriberToAChannelAndBack() throws IOException {
        app.server.createTopic("payments");
        app.server.createSubscription(
                SUBSCRIPTION, "payments", SubscriptionOptions.DEFAULT.withRetryPolicy(Duration.ofSeconds(1)));

        cutOver();
        assertThat(booked).containsExactly("before 1", "gap 4");

        goBack();
        assertThat(booked).containsExactlyInAnyOrder("before 1", "bad 2", "early 3", "gap 4", "back 5");
    }

    @Test
    void aSubscriberThatRoutesByTypeAndBusinessKeyCanBeReplacedByAChannel_andRestored() throws IOException {
        app.server.createTopic("orders");
        app.server.createSubscription(
                ORDERS, "orders", SubscriptionOptions.DEFAULT.withRetryPolicy(Duration.ofMillis(100)));

        cutOverOrders();
        assertThat(booked)
                .containsExactlyInAnyOrder(
                        "billed before",
                        "billed old-1",
                        "declined old-2",
                        "cancelled old-3",
                        "billed nacked",
                        "billed repeated",
                        "declined early",
                        "cancelled new");

        booked.clear();
        goBackWithOrders();
        assertThat(booked).containsExactlyInAnyOrder("billed open-1", "declined open-2", "billed buffered");
    }

    private void cutOverOrders() throws IOException {
        try (ConfigurableApplicationContext node = start()) {
            node.getBean(RepositoryService.class)
                    .createDeployment()
                    .addString("order.bpmn20.xml", MessageOrder.process("order-fulfilment", "OrderPlaced"))
                    .deploy();
            startSwitchingSubscriber(node);
            publishOrders("placed before", "paid before", "placed old-1", "placed old-2", "placed old-3");
            app.server.awaitEmpty(ORDERS, Duration.ofMinutes(1));
            long nacks = app.server.stats(ORDERS).nacks();
            publishOrders("paid nacked");
            await().until(() -> app.server.stats(ORDERS).nacks() > nacks);

            stopOwnSubscriber();
            publishOrders("paid old-1", "declined old-2", "cancelled old-3", "paid before");
            app.server.expireLeases(ORDERS);
            var release = node.getBean(EventRepositoryService.class)
                    .createDeployment()
                    .addChannelDefinition("orders.channel", Manual.block("docs/migration.md", "file: orders.channel"));
            String event = Manual.block("docs/migration.md", "file: order.paid.event");
            List.of("placed", "paid", "declined", "cancelled")
                    .forEach(type -> release.addEventDefinition(type + ".event", event.replace("paid", type)));
            release.deploy();
            assertThat(node.getBean(PubSubInboxService.class).checkModels()).isEmpty();

            TestInbox inbox = new TestInbox(app.server, node.getBean(DataSource.class));
            publishOrders("declined early", "paid buffered").forEach(early -> inbox.awaitState(early, "WAITING"));
            publishOrders(
                    "placed early", "placed nacked", "placed new", "cancelled new", "placed open-1", "placed open-2");
            publishOrders("placed repeated", "paid repeated", "placed repeated", "paid repeated", "paid old-1");

            app.server.awaitEmpty(ORDERS, Duration.ofMinutes(1));
            awaitUnfinished(node, "before", "buffered");
            assertThat(running(node)).containsExactlyInAnyOrder("open-1", "open-2");
        }
    }

    private void goBackWithOrders() throws IOException {
        publishOrders("paid open-1", "declined open-2", "placed buffered");
        try (ConfigurableApplicationContext node =
                start("--" + Manual.block("docs/migration.md", "properties: way-back"))) {
            startSwitchingSubscriber(node);

            app.server.awaitEmpty(ORDERS, Duration.ofMinutes(1));
            awaitUnfinished(node, "before");
            assertThat(running(node)).isEmpty();
        }
    }

    private static void awaitUnfinished(ConfigurableApplicationContext node, String... keys) {
        JdbcTemplate database = new JdbcTemplate(node.getBean(DataSource.class));
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(database.queryForList(
                        "select CORRELATION_KEY_ from FLW_PUBSUB_INBOX where STATE_ <> 'DONE'", String.class))
                .containsExactlyInAnyOrder(keys));
    }

    private static List<String> running(ConfigurableApplicationContext node) {
        return node.getBean(RuntimeService.class).createProcessInstanceQuery().list().stream()
                .map(ProcessInstance::getBusinessKey)
                .toList();
    }

    /** Publishes messages that are given as "TYPE ORDER", and returns their ids. */
    private List<String> publishOrders(String... messages) {
        return Stream.of(messages)
                .map(message -> message.split(" ", 2))
                .map(parts ->
                        "{\"type\": \"order.%s\", \"orderId\": \"%s\", \"amount\": 30}".formatted(parts[0], parts[1]))
                .map(body -> app.server.publish("orders", body))
                .toList();
    }

    private void startSwitchingSubscriber(ConfigurableApplicationContext node) {
        RuntimeService runtime = node.getBean(RuntimeService.class);
        Map<String, String> names =
                Map.of("order.paid", "Paid", "order.declined", "Declined", "order.cancelled", "Cancelled");
        subscribe(ORDERS, (message, reply) -> {
            JsonNode body = parse(message.getData().toStringUtf8());
            String type = body.path("type").asText();
            String order = body.path("orderId").asText();
            if (type.equals("order.placed")) {
                runtime.startProcessInstanceByMessage("OrderPlaced", order);
                reply.ack();
                return;
            }
            Execution wait = runtime.createExecutionQuery()
                    .messageEventSubscriptionName(names.get(type))
                    .processInstanceBusinessKey(order, true)
                    .singleResult();
            if (wait == null) {
                reply.nack();
            } else {
                runtime.messageEventReceived(names.get(type), wait.getId());
                reply.ack();
            }
        });
    }

    private void cutOver() throws IOException {
        try (ConfigurableApplicationContext node = start()) {
            node.getBean(RepositoryService.class)
                    .createDeployment()
                    .addString("order.bpmn20.xml", PROCESS)
                    .deploy();
            List.of("before", "bad", "gap", "back").forEach(order -> startOrder(node, order));
            startOwnSubscriber(node);
            pay("before", "1");
            String bad = pay("bad", "\"two\"");
            String early = pay("early", "3");
            await().until(() -> app.server.stats(SUBSCRIPTION), stats -> stats.unacked() == 2 && stats.nacks() >= 2);

            stopOwnSubscriber();
            String gap = pay("gap", "4");
            // Expires the leases at once, so that a message sent to the stopping subscriber is redelivered without
            // waiting for its ack deadline.
            app.server.expireLeases(SUBSCRIPTION);
            node.getBean(EventRepositoryService.class)
                    .createDeployment()
                    .addChannelDefinition("p.channel", CHANNEL)
                    .addEventDefinition("p.event", EVENT)
                    .deploy();

            TestInbox inbox = new TestInbox(app.server, node.getBean(DataSource.class));
            inbox.awaitState(gap, "DONE");
            inbox.awaitState(bad, "PARKED");
            inbox.awaitState(early, "WAITING");
            app.server.awaitEmpty(SUBSCRIPTION, Duration.ofMinutes(1));
        }
    }

    private void goBack() throws IOException {
        pay("back", "5");
        try (ConfigurableApplicationContext node =
                start("--" + Manual.block("docs/migration.md", "properties: way-back"))) {
            startOwnSubscriber(node);
            startOrder(node, "early");
            PubSubInboxService operator = node.getBean(PubSubInboxService.class);
            operator.editAndRetry(
                    operator.find(InboxFilter.PARKED, 0, 1).messages().get(0).seen(),
                    payment("bad", "2").getBytes(StandardCharsets.UTF_8),
                    Map.of(),
                    "erika",
                    "typo");

            var finished = node.getBean(HistoryService.class)
                    .createHistoricProcessInstanceQuery()
                    .finished();
            await().until(() -> finished.count() == 5);
            app.server.awaitEmpty(SUBSCRIPTION, Duration.ofMinutes(1));
            assertThat(app.server.stats(SUBSCRIPTION).openStreams())
                    .as("only the app's subscriber pulls")
                    .isEqualTo(1);
            assertThat(new JdbcTemplate(node.getBean(DataSource.class))
                            .queryForList("select CORRELATION_KEY_ from FLW_PUBSUB_INBOX", String.class))
                    .containsExactlyInAnyOrder("bad", "early", "gap");
        }
    }

    private ConfigurableApplicationContext start(String... more) {
        List<String> arguments = new ArrayList<>(List.of(more));
        arguments.add("--spring.datasource.url=" + database);
        arguments.add("--flowable.check-process-definitions=false");
        arguments.add("--flowable.eventregistry.deploy-resources=false");
        arguments.add("--flowable.cmmn.deploy-resources=false");
        ConfigurableApplicationContext node = app.run(arguments.toArray(String[]::new));
        node.getBeanFactory().registerSingleton("booked", booked);
        node.getBeanFactory().registerSingleton("outcomes", booked);
        return node;
    }

    /** Uses Google's client, on which {@code PubSubTemplate} is built. */
    private void startOwnSubscriber(ConfigurableApplicationContext node) {
        RuntimeService runtime = node.getBean(RuntimeService.class);
        MessageReceiver receiver = (message, reply) -> {
            JsonNode payment = parse(message.getData().toStringUtf8());
            Execution wait = runtime.createExecutionQuery()
                    .messageEventSubscriptionName("PaymentReceived")
                    .processVariableValueEquals(
                            "orderId", payment.path("orderId").asText())
                    .singleResult();
            if (wait == null || !payment.path("amount").isNumber()) {
                reply.nack();
                return;
            }
            runtime.messageEventReceived(
                    "PaymentReceived",
                    wait.getId(),
                    Map.of("amount", payment.path("amount").asLong()));
            reply.ack();
        };
        subscribe(SUBSCRIPTION, receiver);
    }

    private void subscribe(String subscription, MessageReceiver receiver) {
        subscribers.add(app.subscribe(subscription, receiver));
    }

    private void stopOwnSubscriber() {
        subscribers.forEach(subscriber -> subscriber.stopAsync().awaitTerminated());
        await().until(() -> subscribers.stream()
                .allMatch(subscriber ->
                        app.server.stats(subscriber.getSubscriptionNameString()).openStreams() == 0));
    }

    private static void startOrder(ConfigurableApplicationContext node, String order) {
        node.getBean(RuntimeService.class).startProcessInstanceByKey("order", Map.of("orderId", order));
    }

    private String pay(String order, String amount) {
        return app.server.publish("payments", payment(order, amount));
    }

    private static String payment(String order, String amount) {
        return "{\"orderId\": \"%s\", \"amount\": %s}".formatted(order, amount);
    }

    private static JsonNode parse(String body) {
        try {
            return new ObjectMapper().readTree(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
