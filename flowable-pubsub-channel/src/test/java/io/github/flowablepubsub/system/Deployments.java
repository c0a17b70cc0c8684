package io.github.flowablepubsub.system;

import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.flowable.engine.repository.ProcessDefinition;

/**
 * Deploys the processes and events of {@link Receiver}, including the models that are added or deleted during a {@link
 * History}.
 */
final class Deployments {

    /** The key of a suspended process with a start event for {@link Receiver#BROADCAST}'s event. */
    private static final String RETIRED = "RETIRED";

    /** The key prefix of the additional processes that the broadcast event starts. */
    static final String AUDIENCE = "AUDIENCE";

    /**
     * The number of additional processes that the broadcast starts. Exceeds the number of receivers that a delivery
     * triggers in one batch.
     */
    static final int AUDIENCE_SIZE = 24;

    private final List<String> lateEvents = new ArrayList<>();
    private final List<String> lateProcesses = new ArrayList<>();

    /**
     * Deploys the initial models. The receivers' processes that an event starts share one BPMN file; each other process
     * has its own file.
     */
    Deployments(Node node) {
        Stream.of(Receiver.values())
                .filter(receiver -> receiver != Receiver.RETURNS)
                .flatMap(receiver -> receiver.events().stream())
                .forEach(event -> node.deployEvents(Map.of(event + ".event", Receiver.eventFile(event))));
        StringBuilder starts = new StringBuilder();
        for (Receiver receiver : EnumSet.complementOf(EnumSet.of(Receiver.REFUNDS))) {
            if (receiver.isStartEvent()) {
                starts.append(receiver.process(receiver.name()));
            } else {
                node.deployProcess(file(receiver.process(receiver.name())));
            }
        }
        // A broadcast triggers its receivers in id order, and ids grow with time. Deploy the additional receivers
        // first, so that a whole batch of them has usually run before the receiver that can fail.
        node.deployProcess(file(IntStream.range(0, AUDIENCE_SIZE)
                .mapToObj(i -> Receiver.BROADCAST.process(AUDIENCE + i))
                .collect(Collectors.joining())));
        node.deployProcess(file(starts + Receiver.BROADCAST.process(RETIRED)));
        node.engine.getRepositoryService().suspendProcessDefinitionByKey(RETIRED);
        MessageModel.deploy(node);
        LookupModel.deploy(node);
    }

    private static String file(String processes) {
        return Models.definitions("none", "").replace("<process id=\"none\"></process>", processes);
    }

    /** Deploys the event of {@link Receiver#RETURNS}, unless it is already deployed. */
    void deployLateEvent(Node node) {
        if (lateEvents.isEmpty()) {
            String event = Receiver.RETURNS.events().get(0);
            lateEvents.add(node.events()
                    .createDeployment()
                    .addEventDefinition(event + ".event", Receiver.eventFile(event))
                    .deploy()
                    .getId());
        }
    }

    /** Deploys the process of {@link Receiver#REFUNDS}, unless it is already deployed. */
    void deployLateProcess(Node node) {
        if (lateProcesses.isEmpty()) {
            node.deployProcess(file(Receiver.REFUNDS.process(Receiver.REFUNDS.name())));
            lateProcesses.add(definition(node, Receiver.REFUNDS.name()).getDeploymentId());
        }
    }

    /**
     * Deploys a copy of a receiver's process to act as an old version. The test starts one order's instance on the
     * copy, and migrates the instance later.
     */
    static ProcessDefinition deployOldVersion(Node node, Receiver receiver, String key) {
        node.deployProcess(file(receiver.process(oldVersion(key))));
        return definition(node, oldVersion(key));
    }

    /**
     * Migrates an instance from the old version of the receiver's process to the current one, and deletes the old
     * version's deployment.
     */
    static void migrateAndDelete(Node node, Receiver receiver, String key, String instance) {
        node.engine
                .getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition(definition(node, receiver.name()).getId())
                .migrate(instance);
        node.engine
                .getRepositoryService()
                .deleteDeployment(definition(node, oldVersion(key)).getDeploymentId());
    }

    private static String oldVersion(String key) {
        return "old-" + key;
    }

    static ProcessDefinition definition(Node node, String processKey) {
        return node.engine
                .getRepositoryService()
                .createProcessDefinitionQuery()
                .processDefinitionKey(processKey)
                .singleResult();
    }

    void clear(Node node) {
        lateEvents.forEach(node.events()::deleteDeployment);
        lateEvents.clear();
        lateProcesses.forEach(id -> node.engine.getRepositoryService().deleteDeployment(id, true));
        lateProcesses.clear();
    }
}
