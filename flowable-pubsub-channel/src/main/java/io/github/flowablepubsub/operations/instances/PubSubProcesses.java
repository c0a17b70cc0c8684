package io.github.flowablepubsub.operations.instances;

import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.model.definitions.LatestDefinitions;
import io.github.flowablepubsub.model.definitions.StoredProcesses;
import io.github.flowablepubsub.model.definitions.UnreadableDefinitions;
import io.github.flowablepubsub.publisher.SendTasks;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.ProgressMapper.JobPlace;
import io.github.flowablepubsub.store.StoredDefinition;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.flowable.bpmn.model.CallActivity;
import org.flowable.bpmn.model.CaseServiceTask;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.Process;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.repository.ProcessDefinition;
import org.jspecify.annotations.Nullable;

/** Finds out which process and case definitions use a Pub/Sub channel, within a transaction. */
final class PubSubProcesses {

    private final ChannelRegistry channels;
    private final SendQuery sends;
    private final Definitions definitions = new Definitions();
    private final Map<String, Boolean> known = new HashMap<>();
    private final Map<Callee, List<StoredDefinition>> latest = new HashMap<>();

    private record Callee(Kind kind, String key) {}

    PubSubProcesses(ChannelRegistry channels, SendQuery sends) {
        this.channels = channels;
        this.sends = sends;
    }

    /** Returns by id the places whose jobs are monitored. Leaves out sends, which are reported separately. */
    static Map<String, JobPlace> monitored(InboxSession session, ChannelRegistry channels, List<JobPlace> all) {
        Map<String, JobPlace> places = new HashMap<>();
        if (!all.isEmpty()) {
            SendQuery sends = new SendQuery(session);
            PubSubProcesses processes = new PubSubProcesses(channels, sends);
            all.stream()
                    .filter(place -> processes.include(place.definition(), place.root()) && !sends.lists(place))
                    .forEach(place -> places.put(place.id(), place));
        }
        return places;
    }

    /**
     * Returns whether a definition, anything that it calls, or its caller uses a Pub/Sub channel.
     *
     * @param root the definition of its caller, as in {@link JobPlace#root()}
     */
    boolean include(String definition, @Nullable String root) {
        return usesChannel(definition) || (root != null && usesChannel(root));
    }

    private boolean usesChannel(String definition) {
        return known.computeIfAbsent(definition, id -> usesChannel(id, new HashSet<>()));
    }

    private boolean usesChannel(String id, Set<String> seen) {
        if (!seen.add(id)) {
            return false;
        }
        ModelOutline model = outline(id).orElse(null);
        if (model == null) {
            return isUnreadable(id); // it may use a channel, and its instances are stuck in any case
        }
        return receives(model)
                || model.channelKeys().stream()
                        .anyMatch(keys -> !sends.channels(keys).isEmpty())
                || called(model).anyMatch(called -> usesChannel(called, seen));
    }

    private static boolean isUnreadable(String id) {
        ProcessEngineConfigurationImpl engine = CommandContextUtil.getProcessEngineConfiguration();
        return Stream.of(Kind.PROCESS, Kind.CASE).anyMatch(kind -> UnreadableDefinitions.problem(engine, kind, id)
                .isPresent());
    }

    /** A look-up may trigger any model. Assuming that it does keeps a failed step after a delivery from going unseen. */
    private boolean receives(ModelOutline model) {
        return channels.all().stream()
                .anyMatch(channel -> channel.config().hasLookup()
                        ? channel.isMeantFor(model.tenant())
                        : channel.coverage().servesModel(model.tenant(), model.processKey(), model.events()));
    }

    private Optional<ModelOutline> outline(String id) {
        return definitions
                .process(id)
                .map(process -> outline(id, process))
                .or(() -> Definitions.hasCases() ? CaseModels.outline(id) : Optional.empty());
    }

    private static ModelOutline outline(String id, Process process) {
        return new ModelOutline(
                process.getId(),
                StoredProcesses.definition(id)
                        .map(ProcessDefinition::getTenantId)
                        .orElse(""),
                values(process, FlowNode.class, Bpmn::declaredEvent),
                values(process, SendEventServiceTask.class, SendTasks::channelKeys),
                values(process, CallActivity.class, CallActivity::getCalledElement),
                values(process, CaseServiceTask.class, CaseServiceTask::getCaseDefinitionKey));
    }

    private static <T extends FlowNode> List<String> values(
            Process process, Class<T> type, Function<T, @Nullable String> value) {
        return process.findFlowElementsOfType(type).stream()
                .map(value)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Returns the ids of the latest versions of the processes and cases that the model calls. */
    private Stream<String> called(ModelOutline model) {
        return Stream.concat(
                model.calledProcesses().stream().flatMap(key -> latest(Kind.PROCESS, key)),
                Definitions.hasCases()
                        ? model.calledCases().stream().flatMap(key -> latest(Kind.CASE, key))
                        : Stream.empty());
    }

    /** Returns the id of each tenant's latest definition with this key. */
    private Stream<String> latest(Kind kind, String key) {
        return latest
                .computeIfAbsent(
                        new Callee(kind, key),
                        any -> LatestDefinitions.withKey(CommandContextUtil.getProcessEngineConfiguration(), kind, key))
                .stream()
                .map(StoredDefinition::id);
    }
}
