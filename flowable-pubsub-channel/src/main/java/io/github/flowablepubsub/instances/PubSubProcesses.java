package io.github.flowablepubsub.instances;

import com.google.common.base.Strings;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.version.BpmnElements;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.flowable.bpmn.model.CallActivity;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.Process;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.impl.util.ProcessDefinitionUtil;
import org.flowable.engine.repository.ProcessDefinition;
import org.jspecify.annotations.Nullable;

/** Finds out which process definitions use a Pub/Sub channel, within a transaction. */
final class PubSubProcesses {

    private final ChannelRegistry channels;
    private final SendQuery sends;
    private final Definitions definitions = new Definitions();
    private final Map<String, Boolean> known = new HashMap<>();

    PubSubProcesses(ChannelRegistry channels, SendQuery sends) {
        this.channels = channels;
        this.sends = sends;
    }

    /**
     * Returns whether an instance uses a channel: by itself, through the processes that it calls, or as part of a caller.
     *
     * @param root the definition of the instance at the top of its call chain
     */
    boolean include(String definition, @Nullable String root) {
        return usesChannel(definition) || (root != null && usesChannel(root));
    }

    private boolean usesChannel(String definition) {
        return known.computeIfAbsent(definition, id -> usesChannel(id, new HashSet<>()));
    }

    private boolean usesChannel(String id, Set<String> seen) {
        Process process = definitions.process(id).orElse(null);
        if (process == null || !seen.add(id)) {
            return false;
        }
        String tenant = Strings.nullToEmpty(
                ProcessDefinitionUtil.getProcessDefinition(id).getTenantId());
        List<ChannelConfig> inbound = channels.all().stream()
                .filter(channel -> Expectation.reaches(channel, tenant))
                .map(RegisteredChannel::config)
                .toList();
        List<FlowNode> nodes = process.findFlowElementsOfType(FlowNode.class);
        return inbound.stream()
                        .map(ChannelConfig::correlation)
                        .anyMatch(target ->
                                target != null && target.processDefinitionKey().equals(process.getId()))
                || nodes.stream().flatMap(PubSubProcesses::receivedEvent).anyMatch(event -> inbound.stream()
                        .anyMatch(config -> config.mayBring(event)))
                || nodes.stream().anyMatch(node -> sends.task(id, node.getId()).isPresent())
                || nodes.stream().flatMap(PubSubProcesses::called).anyMatch(called -> usesChannel(called, seen));
    }

    private static Stream<String> receivedEvent(FlowNode node) {
        if (node instanceof SendEventServiceTask task) {
            return task.isTriggerable()
                    ? Stream.of(Objects.requireNonNullElse(
                            Strings.emptyToNull(task.getTriggerEventType()), task.getEventType()))
                    : Stream.empty();
        }
        return Stream.ofNullable(BpmnElements.eventType(node));
    }

    /** Returns the latest definitions with the key that a call activity names. An expression is not evaluated. */
    private static Stream<String> called(FlowNode node) {
        if (!(node instanceof CallActivity call) || call.getCalledElement() == null) {
            return Stream.empty();
        }
        return CommandContextUtil.getProcessEngineConfiguration()
                .getRepositoryService()
                .createProcessDefinitionQuery()
                .processDefinitionKey(call.getCalledElement())
                .latestVersion()
                .list()
                .stream()
                .map(ProcessDefinition::getId);
    }
}
