package io.github.flowablepubsub.starter.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Recipes;
import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.engine.ManagementService;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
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

        public void refund(String reference, long amount) {
            calls.add("refund:" + reference + "=" + amount);
        }

        public void update(String orderId, long number, String status) {
            calls.add("u=" + number);
        }

        public void cancel(String orderId) {
            calls.add("cancel" + orderId);
        }
    }

    private final Billing billing = new Billing(new CopyOnWriteArrayList<>());
    final Lab lab = Lab.start(
            withoutResultCache(), Map.of("billing", billing), settings -> settings, configuration -> configuration
                    .setAsyncExecutorActivate(false)
                    .setCreateDiagramOnDeploy(false));
    private final ProcessEngine engine = lab.node.engine;
    private final RuntimeService runtime = engine.getRuntimeService();
    private final RepositoryService repository = engine.getRepositoryService();
    private final ManagementService jobs = engine.getManagementService();
    private final TestInbox inbox =
            new TestInbox(lab.server, engine.getProcessEngineConfiguration().getDataSource());

    private final List<Message> messages = new ArrayList<>();
    private final Map<String, String> deployed = new HashMap<>();
    private int orders;
    private List<PubsubMessage> sentEarlier = List.of();
    private String model = "";
    private String instance = "";

    RecipeLab() {
        for (String topic : List.of("payments", "shipments", "updates", "replies", "requests", "orders", "pickups")) {
            lab.server.createTopic(topic);
            lab.server.createSubscription(topic + "-sub", topic);
        }
        List.of("cancel-order", "parcels", "updates", "request-and-reply").forEach(this::use);
        Map<String, String> files = new HashMap<>();
        files.put("orders.channel", Manual.block("docs/sending.md", "file: orders.channel"));
        files.put("orderSubmitted.event", numbered("docs/sending.md", "file: orderSubmitted.event"));
        files.put("orderCompleted.event", numbered("README.md", "file: orderCompleted.event"));
        lab.node.deployEvents(files);
        deployEvent("notice", "{'name': 'text', 'type': 'string'}");
    }

    /**
     * Creates the database. H2's result cache can answer a repeated query with the state before a commit that other
     * queries already see. An order would then seem to have ended before its last message was delivered.
     */
    private static Database withoutResultCache() {
        String url = TestDatabase.H2.create().url() + ";OPTIMIZE_REUSE_RESULTS=FALSE";
        return new Database(TestDatabase.H2, url, /* hostile= */ false);
    }

    /** Puts the events and channels of a recipe in force. */
    private void use(String folder) {
        Map<String, String> files = Recipes.eventsAndChannels(folder);
        files.entrySet().removeAll(deployed.entrySet());
        if (!files.isEmpty()) {
            lab.node.redeployEvents(files);
            deployed.putAll(files);
        }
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

    /** Starts an order in a recipe's file, or in a variant of it, with the recipe's own events and channels. */
    void start(WaitingRecipe recipe, String bpmn) {
        use(recipe.folder);
        start(bpmn);
    }

    /** Removes the previous order and its model, and starts a new order in a BPMN file or in a process's elements. */
    void start(String bpmn) {
        runtime.createProcessInstanceQuery().list().forEach(left -> runtime.deleteProcessInstance(left.getId(), null));
        repository.createDeploymentQuery().list().forEach(left -> repository.deleteDeployment(left.getId()));
        billing.calls().clear();
        messages.clear();
        sentEarlier = allPublished().toList();
        orders++;
        String id = orderId();
        instance = runtime.createProcessInstanceBuilder()
                .processDefinitionId(deploy(bpmn))
                .variables(Map.of("orderId", id, "due", 100, "quantity", 5, "version", 0, "applied", 0))
                .variables(Map.of("shipmentId", id, "parcelIds", List.of(id + "a", id + "b", id + "c", id + "d")))
                .start()
                .getId();
    }

    private String deploy(String bpmn) {
        model = bpmn;
        lab.node.deployProcess(bpmn.contains("</definitions>") ? bpmn : Models.definitions("recipe", bpmn));
        return repository
                .createProcessDefinitionQuery()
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

    void replyWithInvoice() {
        publish("invoiceCreated", "{'orderId': '#', 'requestId': '%s', 'invoiceNumber': 'I-1'}".formatted(instance));
    }

    void replyWithQuote(int request, int price) {
        publish(
                "quoteCreated",
                "{'orderId': '#', 'requestId': '%s', 'request': %d, 'price': %d}".formatted(instance, request, price));
    }

    void cancelOrder() {
        publish("orderCancelled", "{'orderId': '#', 'reference': '#cancellation'}");
    }

    /** Publishes a cancellation whose delivery must fail, and returns the error. */
    String errorOfCancellation() {
        String id = lab.server.publish("payments", json("{'orderId': '#'}"), Map.of("eventType", "orderCancelled"));
        String error =
                "select LAST_ERROR_ from FLW_PUBSUB_INBOX where LAST_ERROR_ is not null and MESSAGE_ID_ = '" + id + "'";
        Lab.eventually(
                "the delivery to fail", () -> !lab.database.strings(error).isEmpty());
        return lab.database.strings(error).get(0);
    }

    void cancelShipment() {
        publish("shipmentCancelled", "{'shipmentId': '#'}");
    }

    /** Publishes a message, and returns when it is delivered or has no receiver. */
    void publish(String event, String body) {
        String channel =
                switch (event) {
                    case "paymentReceived", "refundIssued", "orderCancelled" -> "payments";
                    case "parcelDelivered", "shipmentCancelled" -> "shipments";
                    case "invoiceCreated", "quoteCreated" -> "replies";
                    default -> "updates";
                };
        publish(channel, event, body);
    }

    void publish(String channel, String event, String body) {
        Map<String, String> attributes = Map.of("eventType", event);
        String id = lab.publish(channel, ByteString.copyFromUtf8(json(body)), attributes);
        messages.add(new Message(id, channel, json(body), attributes));
        inbox.awaitOutcome(id);
        awaitDeliveries();
    }

    /** Publishes the last message again under a new id, and returns whether the channel dropped it. */
    boolean repeatIsDropped() {
        Message last = messages.get(messages.size() - 1);
        String id = lab.server.publish(last.channel(), last.body(), last.attributes());
        Lab.eventually("the repeat to be acked", () -> lab.server.unacked(last.channel() + "-sub") == 0);
        return lab.inbox.rows("MESSAGE_ID_ = '" + id + "'").isEmpty();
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
        runJobs(() -> {});
    }

    /** Runs jobs until none is left, and calls {@code check} before the first job and after each. */
    void runJobs(Runnable check) {
        check.run();
        var pending = jobs.createJobQuery().orderByJobCreateTime().asc();
        for (int run = 0; pending.count() > 0; run++) {
            assertThat(run).as("jobs of one order").isLessThan(100);
            jobs.executeJob(pending.list().get(0).getId());
            awaitDeliveries();
            check.run();
        }
    }

    /** Dead-letters the pending jobs, of which there must be one or more. */
    void deadLetterJobs() {
        List<Job> pending = jobs.createJobQuery().list();
        assertThat(pending).as("pending jobs").isNotEmpty();
        pending.forEach(job -> jobs.moveJobToDeadLetterJob(job.getId()));
    }

    void retryDeadLetteredJobs() {
        jobs.createDeadLetterJobQuery().list().forEach(job -> jobs.moveDeadLetterJobToExecutableJob(job.getId(), 3));
        runJobs();
    }

    /** Backdates the order's current waits. */
    void ageWaits(Duration time) {
        lab.inbox.sql(
                "update ACT_RU_EVENT_SUBSCR set CREATED_ = dateadd(second, -%d, CREATED_)".formatted(time.toSeconds()));
    }

    boolean isOverdue() {
        return lab.node.pubsub.inbox().overdue(1).overdueCount() > 0;
    }

    /** Returns a variable's last value, also after the order has ended. */
    Object variable(String name) {
        return engine.getHistoryService()
                .createHistoricVariableInstanceQuery()
                .processInstanceId(instance)
                .variableName(name)
                .singleResult()
                .getValue();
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

    void migrateTo(String bpmn) {
        engine.getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition(deploy(bpmn))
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
        return allPublished().filter(message -> !sentEarlier.contains(message)).toList();
    }

    private Stream<PubsubMessage> allPublished() {
        return Stream.of("orders", "requests", "pickups").flatMap(topic -> lab.server.published(topic).stream());
    }

    /** Returns each sent event's fields beside the ids of the order and the request, such as {@code request:1}, or else the event's key. */
    List<String> sent() {
        return published().stream()
                .map(message -> summary(message).replace(orderId(), ""))
                .toList();
    }

    private static String summary(PubsubMessage message) {
        String fields = message.getData()
                .toStringUtf8()
                .replaceAll(",\"requestId\":\"[^\"]*\"|\"requestId\":\"[^\"]*\",", "")
                .replaceAll(",\"orderId\":\"[^\"]*\"|\"orderId\":\"[^\"]*\",?|[{}\"]", "");
        return fields.isEmpty() ? message.getAttributesOrThrow("eventType") : fields.replace(',', '&');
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
        return lab.node.pubsub.inbox().checkModelsWithHints();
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
