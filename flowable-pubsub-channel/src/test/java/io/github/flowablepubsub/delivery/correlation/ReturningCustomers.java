package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceivedMessage;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.ChannelCleanup;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.StatementHook;
import io.github.flowablepubsub.operations.Diagnosis;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.common.engine.impl.history.HistoryLevel;
import org.flowable.common.engine.impl.util.DefaultClockImpl;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A lab in which each test has a customer, whose key one instance after another may use. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ReturningCustomers {

    /** The engine's clock, which a test can let run ahead of the database and Pub/Sub. */
    static final class SkewedClock extends DefaultClockImpl {
        volatile Duration lead = Duration.ZERO;

        @Override
        public Date getCurrentTime() {
            return Date.from(super.getCurrentTime().toInstant().plus(lead));
        }
    }

    static final String BY_TYPE = "{\"jsonField\": \"type\"}";
    static final String BOOK = Models.service("book", "book");

    /** The instance of each booking. */
    final List<String> booked = new CopyOnWriteArrayList<>();

    final SkewedClock clock = new SkewedClock();
    final StatementHook statements = new StatementHook();
    final Lab lab;
    final RuntimeService runtime;
    final PubSubInboxService operator;

    @RegisterExtension
    final ChannelCleanup cleanup;

    private int tests;
    private int messages;

    /** The name of the current test's topic, channel and process, and its customer's key. */
    volatile String name;

    ReturningCustomers(TestDatabase kind, HistoryLevel history) {
        JavaDelegate book = execution -> booked.add(execution.getProcessInstanceId());
        ReceiverLookup lookup = this::find;
        lab = Lab.start(
                kind.create(),
                Map.of("book", book, "lookup", lookup),
                settings -> settings,
                engine -> engine.setHistoryLevel(history).setClock(clock));
        cleanup = new ChannelCleanup(() -> lab);
        runtime = lab.node.engine.getRuntimeService();
        operator = lab.node.pubsub.inbox();
        ((ProcessEngineConfigurationImpl) lab.node.engine.getProcessEngineConfiguration())
                .getSqlSessionFactory()
                .getConfiguration()
                .addInterceptor(statements);
        lab.node.deployEvents(Map.of(
                "p.event", Models.event("paid"),
                "c.event", Models.event("cancelled"),
                "o.event", Models.event("placed")));
    }

    private Optional<Delivery> find(ReceivedMessage message) {
        if (message.eventKey().equals("placed")) {
            return Optional.of(Delivery.withoutInstance(() -> lab.startOrder(name, name)));
        }
        return Optional.ofNullable(runtime.createExecutionQuery()
                        .processDefinitionKey(name)
                        .activityId("wait")
                        .singleResult())
                .map(wait -> Delivery.toInstance(wait.getProcessInstanceId(), () -> runtime.trigger(wait.getId())));
    }

    @BeforeEach
    void nextCustomer() {
        name = "plan" + ++tests;
        booked.clear();
    }

    @AfterEach
    void endFaults() {
        statements.end();
        clock.lead = Duration.ZERO;
    }

    @AfterAll
    void close() {
        lab.close();
    }

    /** Deploys a process that books one payment, and ends. */
    void deployPlan(String policy) {
        lab.channel(name, policy, BY_TYPE);
        lab.node.deployProcess(Models.chain(name, Models.catchEvent("wait", "paid"), BOOK));
    }

    /** Like {@link #deployPlan}, but a user task comes first. */
    void deployCheckedPlan(String policy) {
        lab.channel(name, policy, BY_TYPE);
        lab.node.deployProcess(Models.chain(name, Models.userTask("check"), Models.catchEvent("wait", "paid"), BOOK));
    }

    /** Like {@link #deployPlan}, but a look-up finds the wait, and starts an instance for the event {@code placed}. */
    void deployLookup() {
        lab.server.createTopic(name);
        lab.server.createSubscription(name + "-sub", name);
        String lookup = ", \"receiverDelegateExpression\": \"${lookup}\"";
        lab.node.deployEvents(Map.of("l.channel", Models.channel(name, name + "-sub", "{}", BY_TYPE, lookup)));
        lab.node.deployProcess(Models.chain(name, "<receiveTask id=\"wait\"/>", BOOK));
    }

    /** Deploys a process that a message starts, and that books the awaited event. */
    void deploySignUp(String signUp, String awaited) {
        lab.node.deployEvents(Map.of("s.event", signUp));
        lab.channel(name, "{}", BY_TYPE);
        String start =
                """
                <startEvent id="start"><extensionElements>
                  <flowable:eventType>signedUp%s</flowable:eventType>
                  <flowable:eventOutParameter source="auftragId" target="auftragId"/>
                </extensionElements></startEvent>"""
                        .formatted(name);
        lab.node.deployProcess(Models.chain(name, Models.catchEvent("wait", awaited), BOOK)
                .replace("<startEvent id=\"start\"/>", start));
    }

    String paidPlan() {
        String instance = lab.startOrder(name, name);
        publish("paid", "DONE");
        return instance;
    }

    String startWithBusinessKey(String process) {
        return runtime.startProcessInstanceByKey(process, name, Map.of("auftragId", name))
                .getId();
    }

    /** No two bodies are equal, so that no message looks like a resend. */
    String body(String event) {
        return "{\"type\": \"%s\", \"auftragId\": \"%s\", \"n\": %s}".formatted(event, name, ++messages);
    }

    Row publish(String event, String state) {
        String id = lab.publish(name, body(event));
        awaitNextPublishTime();
        return lab.inbox.messageInState(id, state);
    }

    /** Publish and start times have a resolution of one millisecond. */
    static void awaitNextPublishTime() {
        long last = System.currentTimeMillis();
        eventually("the clock advances", () -> System.currentTimeMillis() > last);
    }

    /** Waits until the message is parked, discarded or delivered. */
    Row outcome(Row row) {
        String ended = "ID_ = " + row.id() + " and STATE_ in ('PARKED', 'DONE', 'DISCARDED')";
        eventually("the message has an outcome", () -> !rows(ended).isEmpty());
        return rows(ended).get(0);
    }

    Row leftover(Row row) {
        Row parked = outcome(row);
        assertThat(parked.state() + " " + parked.reason()).isEqualTo("PARKED LEFTOVER");
        return parked;
    }

    List<Row> rows(String where) {
        return lab.inbox.rows("CHANNEL_KEY_ = '" + name + "' and " + where);
    }

    ChannelId channel() {
        return new ChannelId(name, "");
    }

    InboxMessage.Seen seen(Row row) {
        return operator.get(row.id()).orElseThrow().seen();
    }

    Diagnosis diagnosis(Row row) {
        return operator.diagnose(row.id()).orElseThrow();
    }

    void completeTask(String instance) {
        TaskService tasks = lab.node.engine.getTaskService();
        tasks.complete(tasks.createTaskQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId());
    }
}
