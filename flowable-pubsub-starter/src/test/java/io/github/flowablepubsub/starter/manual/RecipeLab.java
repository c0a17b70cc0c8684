package io.github.flowablepubsub.starter.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.deployments.ModelCheck;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.modelcheck.IgnoredFindings;
import io.github.flowablepubsub.modelcheck.ModelCheckMode;
import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.ManagementService;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.job.api.Job;

/**
 * Runs one order at a time through a model of the manual, with the manual's events and channels.
 *
 * <p>This fixture takes the place of the async executor, so a job stays pending until {@link #runJobs}. Jobs and
 * deliveries take turns: a repeated booking is then the model's fault, and never that of a lost race.
 *
 * <p>In message bodies, {@code #} stands for the current order's id, and {@code '} for a quotation mark.
 */
final class RecipeLab implements AutoCloseable {

    private record Message(String id, String channel, String body, Map<String, String> attributes) {}

    /** A fake billing system, whose calls a rollback does not undo. */
    public record Billing(List<String> calls) {
        public void book(Object reference, Object amount) {
            calls.add(reference + "=" + amount);
        }

        public void invoice(String shipmentId) {
            calls.add("invoice" + shipmentId);
        }

        public void cancel(String orderId) {
            calls.add("cancel" + orderId);
        }
    }

    private final Billing billing = new Billing(new CopyOnWriteArrayList<>());
    final Lab lab = Lab.start(
            TestDatabase.H2.create(),
            Map.of("billing", billing),
            settings -> settings,
            configuration -> configuration.setAsyncExecutorActivate(false));
    private final ProcessEngine engine = lab.node.engine;
    private final RuntimeService runtime = engine.getRuntimeService();
    private final ManagementService jobs = engine.getManagementService();
    private final TestInbox inbox =
            new TestInbox(lab.server, engine.getProcessEngineConfiguration().getDataSource());

    private final List<Message> messages = new ArrayList<>();
    private int orders;
    private int sentEarlier;
    private String model = "";
    private String instance = "";

    RecipeLab() {
        for (String topic : List.of("payments", "updates", "orders")) {
            lab.server.createTopic(topic);
            lab.server.createSubscription(topic + "-sub", topic);
        }
        Map<String, String> files = new HashMap<>();
        for (String file : List.of(
                "payments.channel",
                "paymentReceived.event",
                "refundIssued.event",
                "orderCancelled.event",
                "orderShipped.event",
                "parcelDelivered.event",
                "shipmentCancelled.event",
                "orderUpdated.event")) {
            files.put(file, Manual.block("docs/recipes.md", "file: " + file));
        }
        files.put("orders.channel", Manual.block("docs/sending.md", "file: orders.channel"));
        files.put("orderSubmitted.event", numbered("docs/sending.md", "file: orderSubmitted.event"));
        files.put("orderCompleted.event", numbered("README.md", "file: orderCompleted.event"));
        files.put(
                "updates.channel",
                """
                {"key": "updates", "channelType": "inbound", "type": "pubsub",
                 "subscription": "updates-sub", "eventKeyAttribute": "eventType"}""");
        lab.node.deployEvents(files);
        deployEvent("orderChanged", "{'name': 'sequence', 'type': 'long', 'correlationParameter': true}");
        deployEvent("notice", "{'name': 'text', 'type': 'string'}");
    }

    private static String numbered(String page, String event) {
        return Manual.block(page, event)
                .replace("]", ", " + Manual.block("docs/sending.md", "json: request-number") + "]");
    }

    /** Deploys an event that has the order's id and one more field. */
    void deployEvent(String key, String field) {
        String orderId = "{'name': 'orderId', 'type': 'string', 'correlationParameter': true}";
        lab.node.deployEvents(
                Map.of(key + ".event", json("{'key': '%s', 'payload': [%s, %s]}".formatted(key, orderId, field))));
    }

    /** Removes the previous order, and starts a new one in a process with these elements. */
    void start(String elements) {
        runtime.createProcessInstanceQuery().list().forEach(left -> runtime.deleteProcessInstance(left.getId(), null));
        billing.calls().clear();
        messages.clear();
        sentEarlier = lab.server.published("orders").size();
        orders++;
        deploy(elements);
        String id = orderId();
        List<String> parcels = List.of(id + "a", id + "b", id + "c", id + "d");
        instance = lab.startProcess(
                "recipe",
                Map.of("orderId", id, "shipmentId", id, "parcelIds", parcels, "due", 100, "version", 0, "applied", 0));
    }

    private String deploy(String elements) {
        model = elements;
        lab.node.deployProcess(Models.definitions("recipe", elements));
        return engine.getRepositoryService()
                .createProcessDefinitionQuery()
                .processDefinitionKey("recipe")
                .latestVersion()
                .singleResult()
                .getId();
    }

    void pay(String reference, int amount) {
        publish("paymentReceived", "{'orderId': '#', 'reference': '#%s', 'amount': %d}".formatted(reference, amount));
    }

    void deliverParcel(String parcel, int amount) {
        publish("parcelDelivered", "{'parcelId': '#%s', 'amount': %d}".formatted(parcel, amount));
    }

    void reply(int request) {
        publish("orderCompleted", "{'orderId': '#', 'request': " + request + "}");
    }

    void cancelOrder() {
        publish("orderCancelled", "{'orderId': '#', 'reference': '#cancellation'}");
    }

    void cancelShipment() {
        publish("shipmentCancelled", "{'shipmentId': '#'}");
    }

    /** Publishes a message, and returns when it is delivered or has no receiver. */
    void publish(String event, String body) {
        // The payments channel deduplicates by the reference, so it can't carry the other events.
        String channel = body.contains("'reference'") ? "payments" : "updates";
        Map<String, String> attributes = Map.of("eventType", event);
        String id = lab.publish(channel, ByteString.copyFromUtf8(json(body)), attributes);
        messages.add(new Message(id, channel, json(body), attributes));
        inbox.awaitOutcome(id);
        awaitDeliveries();
    }

    private void awaitDeliveries() {
        if (runtime.createProcessInstanceQuery().active().count() == 0) {
            return;
        }
        Lab.eventually("each message that has a receiver to be delivered", () -> {
            List<Message> left = undeliveredMessages();
            // A delivery that commits between the previews may have created a receiver.
            return left.stream().noneMatch(this::hasReceiver) && left.equals(undeliveredMessages());
        });
    }

    private boolean hasReceiver(Message message) {
        return inbox.preview(message.channel(), message.body(), message.attributes()).events().stream()
                .flatMap(event -> event.receivers().stream())
                // A send-and-receive task takes no reply until its job has run.
                .anyMatch(receiver ->
                        jobs.createJobQuery().elementId(receiver.activity()).count() == 0);
    }

    private List<Message> undeliveredMessages() {
        return messages.stream()
                .filter(message -> lab.inbox
                        .rows("STATE_ = 'DONE' and MESSAGE_ID_ = '" + message.id() + "'")
                        .isEmpty())
                .toList();
    }

    /** Runs jobs until none is left. A job's exception reaches the caller. */
    void runJobs() {
        var pending = jobs.createJobQuery().orderByJobCreateTime().asc();
        for (int run = 0; pending.count() > 0; run++) {
            assertThat(run).as("jobs of one order").isLessThan(100);
            jobs.executeJob(pending.list().get(0).getId());
            awaitDeliveries();
        }
    }

    /** Turns a timer into a pending job, and returns the job's id. */
    String makeDue(String element) {
        Job timer = jobs.createTimerJobQuery().elementId(element).singleResult();
        return jobs.moveTimerToExecutableJob(timer.getId()).getId();
    }

    void fireTimer(String element) {
        jobs.executeJob(makeDue(element));
        awaitDeliveries();
    }

    void completeUserTasks() {
        var tasks = engine.getTaskService();
        tasks.createTaskQuery().active().list().forEach(task -> tasks.complete(task.getId()));
    }

    /** Migrates the order to a new version of the same model. */
    void migrate() {
        migrateTo(model);
    }

    void migrateTo(String elements) {
        engine.getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition(deploy(elements))
                .migrate(instance);
        awaitDeliveries();
    }

    void suspend() {
        runtime.suspendProcessInstanceById(instance);
    }

    void activate() {
        runtime.activateProcessInstanceById(instance);
        awaitDeliveries();
    }

    /** Returns the due time of each element's timer. Fails if an element has two timers. */
    Map<String, Instant> timers() {
        return jobs.createTimerJobQuery().list().stream()
                .collect(Collectors.toMap(
                        Job::getElementId, timer -> timer.getDuedate().toInstant()));
    }

    /** Returns the event and the correlation key of each event subscription of the order. */
    List<String> subscriptions() {
        return runtime.createEventSubscriptionQuery().processInstanceId(instance).list().stream()
                .map(subscription -> subscription.getEventType() + " " + subscription.getConfiguration())
                .toList();
    }

    long subscriptions(String event) {
        return runtime.createEventSubscriptionQuery().eventType(event).count();
    }

    /** Returns the calls to billing without the order's id, such as {@code a=30}. */
    List<String> booked() {
        return billing.calls().stream().map(call -> call.replace(orderId(), "")).toList();
    }

    List<String> eventIds() {
        return published().stream()
                .map(message -> message.getAttributesOrThrow("flowable-event-id"))
                .toList();
    }

    private List<PubsubMessage> published() {
        return lab.server.published("orders").stream().skip(sentEarlier).toList();
    }

    /** Returns each sent event's field beside the order's id, such as {@code request:1}. */
    List<String> sent() {
        return published().stream()
                .map(message -> message.getData().toStringUtf8().replaceAll("\"orderId\":\"[^\"]*\"|[{}\",]", ""))
                .toList();
    }

    int undelivered() {
        return undeliveredMessages().size();
    }

    boolean hasEnded() {
        return runtime.createProcessInstanceQuery().count() == 0;
    }

    boolean hasReached(String element) {
        return engine.getHistoryService()
                        .createHistoricActivityInstanceQuery()
                        .processInstanceId(instance)
                        .activityId(element)
                        .count()
                > 0;
    }

    /** Runs the model check now. */
    static List<ModelFinding> errorsAndHints(Lab lab) {
        var engine = (ProcessEngineConfigurationImpl) lab.node.engine.getProcessEngineConfiguration();
        var registry = (EventRegistryEngineConfiguration)
                engine.getEngineConfigurations().get(EngineConfigurationConstants.KEY_EVENT_REGISTRY_CONFIG);
        return new ModelCheck(
                        engine,
                        registry,
                        () -> false,
                        ModelCheckMode.WARN,
                        IgnoredFindings.NONE,
                        InstantSource.system())
                .checkNow();
    }

    private String orderId() {
        return "order-" + orders + "-";
    }

    private String json(String text) {
        return text.replace('\'', '"').replace("#", orderId());
    }

    @Override
    public void close() {
        lab.close();
    }
}
