package io.github.flowablepubsub.system;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceivedMessage;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.runtime.Execution;
import org.flowable.engine.runtime.ExecutionQuery;
import org.flowable.engine.runtime.ProcessInstanceBuilder;

/**
 * The {@link Receiver}s as an application with a look-up has them: processes without event subscriptions, and the bean
 * that starts them by key or triggers their receive tasks.
 */
final class LookupModel implements ReceiverLookup {

    static final String BEAN = "findReceiver";

    private static final String STARTED = "lookup-started";
    private static final String WAITING = "lookup-waiting-";

    private final Application application;

    LookupModel(Application application) {
        this.application = application;
    }

    static void deploy(Node node) {
        String begin = "<startEvent id=\"start\"/>" + Models.service("record", Receiver.STEP_BEAN);
        node.deployProcess(Models.definitions(
                STARTED,
                begin + "<endEvent id=\"end\"/>" + Models.flow("start", "record") + Models.flow("record", "end")));
        String loop = Receiver.forEachOrder(begin
                + "<receiveTask id=\"wait\"/>"
                + Models.flow("start", "wait")
                + Models.flow("wait", "record")
                + Models.flow("record", "wait"));
        // With one process for all receivers, billing would count as the next instance of shipping's key.
        Stream.of(Receiver.values())
                .filter(receiver -> !receiver.isStartEvent())
                .forEach(receiver -> node.deployProcess(Models.definitions(WAITING + receiver, loop)));
    }

    /** Prepares an instance with one receive task for each of the correlation keys. */
    static ProcessInstanceBuilder instance(RuntimeService runtime, Receiver receiver, List<String> keys) {
        return runtime.createProcessInstanceBuilder()
                .processDefinitionKey(WAITING + receiver)
                .businessKey(receiver.name())
                .transientVariable("orders", keys.stream().map(Tenants::order).toList());
    }

    @Override
    public Optional<Delivery> find(ReceivedMessage message) {
        Receiver receiver = Receiver.of(message.eventKey());
        Optional<Delivery> delivery = receiver.isStartEvent()
                ? Optional.of(Delivery.withoutInstance(action(message, () -> start(message))))
                : waiting(receiver, message)
                        .map(task -> Delivery.toInstance(
                                task.getProcessInstanceId(), action(message, () -> trigger(task, message))));
        if (delivery.isPresent()) {
            application.lookUp(message.messageId(), field(message, "label"));
        }
        return delivery;
    }

    /** Lets the action catch the call's failure for half of the messages, which must not change the outcome. */
    private static Runnable action(ReceivedMessage message, Runnable call) {
        boolean catches = (field(message, "label").hashCode() & 2) == 0;
        return () -> {
            try {
                call.run();
            } catch (RuntimeException e) {
                if (!catches) {
                    throw e;
                }
            }
        };
    }

    /** Passes the label through a list. The step gets it only if each call sees the earlier ones, and no copy is saved. */
    private void trigger(Execution task, ReceivedMessage message) {
        List<String> labels = new ArrayList<>(List.of(field(message, "label")));
        runtime().removeVariableLocal(task.getId(), "labels");
        runtime().setVariableLocal(task.getId(), "labels", labels);
        labels.set(0, "masked");
        runtime().getVariableLocal(task.getId(), "labels", List.class).clear();
        Map<String, Object> variables = new HashMap<>(variables(message));
        variables.put(
                "label",
                runtime().getVariableLocal(task.getId(), "labels", List.class).get(0));
        runtime().trigger(task.getId(), Map.of(), variables);
    }

    private void start(ReceivedMessage message) {
        ProcessInstanceBuilder builder = runtime()
                .createProcessInstanceBuilder()
                .processDefinitionKey(STARTED)
                .transientVariables(variables(message));
        if (!message.tenantId().isEmpty()) {
            builder.overrideProcessDefinitionTenantId(message.tenantId());
        }
        builder.start();
    }

    private Optional<Execution> waiting(Receiver receiver, ReceivedMessage message) {
        ExecutionQuery branches = runtime()
                .createExecutionQuery()
                .processInstanceBusinessKey(receiver.name(), true)
                .variableValueEquals("order", field(message, "order"));
        if (!message.tenantId().isEmpty()) {
            branches.executionTenantId(message.tenantId());
        }
        return Optional.ofNullable(branches.singleResult())
                .map(branch -> runtime()
                        .createExecutionQuery()
                        .parentId(branch.getId())
                        .activityId("wait")
                        .singleResult())
                .filter(task -> !task.isSuspended());
    }

    private static Map<String, Object> variables(ReceivedMessage message) {
        return Map.of(
                "receivedOrder", field(message, "order"),
                "label", field(message, "label"),
                "messageId", message.messageId());
    }

    private static String field(ReceivedMessage message, String name) {
        return (String) Objects.requireNonNull(message.fields().get(name), name);
    }

    /** Asks the running command, because a host may build another engine than the one that the test has configured. */
    private static RuntimeService runtime() {
        return CommandContextUtil.getProcessEngineConfiguration().getRuntimeService();
    }
}
