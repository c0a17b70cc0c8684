package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceivedMessage;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.common.engine.impl.history.HistoryLevel;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.delegate.TriggerableActivityBehavior;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.runtime.Execution;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/** Gives each test a channel with a look-up that it sets. The job executor is off, so that the test decides when a job runs. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class LookupFixture {

    /** Polls nothing, and parks a message at its first failure. */
    private static final String POLICY =
            "{'retry': {'initialDelay': 'PT1H', 'maxDelay': 'PT1H', 'giveUpAfter': 'PT0S'}}";

    static final String BILL = Models.service("bill", "bill");
    static final String SHIP = Models.userTask("ship");

    final AtomicInteger billings = new AtomicInteger();
    final TestDatabase kind;
    final Lab lab;
    final RuntimeService runtime;
    final TaskService tasks;
    final ManagementService jobs;
    final ProcessEngineConfigurationImpl configuration;
    volatile ReceiverLookup lookup;
    volatile Runnable inBilling;
    private String channelDeployment;
    private int tests;

    /** The name of the current test's topic, channel, process and business key. */
    String name;

    private static final class Triggerable implements JavaDelegate, TriggerableActivityBehavior {
        @Override
        public void execute(DelegateExecution execution) {}

        @Override
        public void trigger(DelegateExecution execution, String signal, Object data) {}
    }

    private static final class CustomWait implements TriggerableActivityBehavior {
        @Override
        public void execute(DelegateExecution execution) {}

        @Override
        public void trigger(DelegateExecution execution, String signal, Object data) {
            CommandContextUtil.getAgenda().planTakeOutgoingSequenceFlowsOperation((ExecutionEntity) execution, true);
        }
    }

    LookupFixture(TestDatabase kind) {
        this.kind = kind;
        JavaDelegate bill = execution -> {
            billings.incrementAndGet();
            inBilling.run();
        };
        ReceiverLookup current = message -> lookup.find(message);
        lab = Lab.start(
                kind.create(),
                Map.of(
                        "lookup",
                        current,
                        "bill",
                        bill,
                        "triggerable",
                        new Triggerable(),
                        "customWait",
                        new CustomWait()),
                settings -> settings,
                engine -> engine.setAsyncExecutorActivate(false));
        runtime = lab.node.engine.getRuntimeService();
        tasks = lab.node.engine.getTaskService();
        jobs = lab.node.engine.getManagementService();
        configuration = (ProcessEngineConfigurationImpl) lab.node.engine.getProcessEngineConfiguration();
        deployEvents(lab);
    }

    static void deployEvents(Lab lab) {
        List.of("paid", "signed", "shipped", "cancelled")
                .forEach(event -> lab.node.deployEvents(Map.of(event + ".event", Models.event(event))));
    }

    @BeforeEach
    void deployChannel() {
        name = "guards" + ++tests;
        billings.set(0);
        inBilling = () -> {};
        lookup = this::byActivity;
        channelDeployment = deployChannel(lab);
    }

    String deployChannel(Lab lab) {
        lab.server.createSubscription(name, lab.server.createTopic(name));
        String file = Models.channel(
                name, name, POLICY, "{'jsonField': 'type'}", ", 'receiverDelegateExpression': '${lookup}'");
        return lab.node
                .events()
                .createDeployment()
                .addChannelDefinition(name + ".channel", file.replace('\'', '"'))
                .deploy()
                .getId();
    }

    @AfterEach
    void reset() {
        lab.node.events().deleteDeployment(channelDeployment);
        configuration.setEnableExecutionRelationshipCounts(true);
        configuration.setEnableEagerExecutionTreeFetching(false);
        configuration.setHistoryLevel(HistoryLevel.AUDIT);
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    void configure(String setting) {
        configuration.setEnableExecutionRelationshipCounts(!setting.equals("no counts"));
        configuration.setEnableEagerExecutionTreeFetching(setting.equals("eager"));
    }

    Optional<Delivery> byActivity(ReceivedMessage message) {
        return Optional.ofNullable(waiting(message.eventKey())).map(this::trigger);
    }

    Delivery trigger(Execution token) {
        return Delivery.toInstance(token.getProcessInstanceId(), () -> runtime.trigger(token.getId()));
    }

    void deliverBy(Runnable action) {
        lookup = message -> Optional.of(Delivery.withoutInstance(action));
    }

    void breakBilling() {
        inBilling = () -> {
            throw new IllegalStateException("Billing is down");
        };
    }

    static void ignoringFailure(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            // Many listeners only log here.
        }
    }

    static String receive(String id, String attributes) {
        return "<receiveTask id=\"%s\" %s/>".formatted(id, attributes);
    }

    /** Returns the test's process with two activities in parallel, and then the shipment. */
    String parallel(String... activities) {
        StringBuilder content = new StringBuilder(
                "<startEvent id=\"start\"/><parallelGateway id=\"fork\"/><parallelGateway id=\"join\"/>" + SHIP
                        + Models.flow("start", "fork") + Models.flow("join", "ship"));
        for (String activity : activities) {
            String id = activity.split("\"", 3)[1];
            content.append(activity).append(Models.flow("fork", id)).append(Models.flow(id, "join"));
        }
        return Models.definitions(name, content.toString());
    }

    String start() {
        return runtime.startProcessInstanceByKey(name, name).getId();
    }

    Execution waiting(String activity) {
        return runtime.createExecutionQuery()
                .processInstanceBusinessKey(name, true)
                .activityId(activity)
                .singleResult();
    }

    List<String> tokens() {
        return runtime
                .createExecutionQuery()
                .processInstanceBusinessKey(name, true)
                .onlyChildExecutions()
                .list()
                .stream()
                .map(Execution::getActivityId)
                .toList();
    }

    String jobOf(String instance) {
        return jobs.createJobQuery().processInstanceId(instance).singleResult().getId();
    }

    static String body(String event, String order) {
        return "{\"type\": \"%s\", \"auftragId\": \"%s\"}".formatted(event, order);
    }

    String publish(String event) {
        return lab.publish(name, body(event, name));
    }

    Row send(String event, String state) {
        String id = publish(event);
        String settled = "STATE_ in ('DONE', 'PARKED', '" + state + "') and MESSAGE_ID_ = '" + id + "'";
        Row row = await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(1))
                .until(() -> lab.inbox.rows(settled), rows -> !rows.isEmpty())
                .get(0);
        assertThat(row.state()).as("the state after the error %s", row.error()).isEqualTo(state);
        return row;
    }

    void retry(Row row, String state) {
        var operator = lab.node.pubsub.inbox();
        operator.retry(operator.get(row.id()).orElseThrow().seen(), "operator");
        lab.inbox.messageInState(row.messageId(), state);
    }
}
