package io.github.flowablepubsub.operations.diagram;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.Progress;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.operations.Waits;
import io.github.flowablepubsub.operations.instances.WaitQuery;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper.InstanceRow;
import io.github.flowablepubsub.store.InstanceMapper.InstanceTable;
import io.github.flowablepubsub.store.ProgressMapper;
import io.github.flowablepubsub.store.ProgressMapper.ActivityCount;
import io.github.flowablepubsub.store.ProgressMapper.ActivityTable;
import io.github.flowablepubsub.store.ProgressMapper.Visit;
import io.github.flowablepubsub.support.version.BpmnElements;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.bpmn.model.EndEvent;
import org.flowable.bpmn.model.EventGateway;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.Process;
import org.flowable.bpmn.model.SequenceFlow;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.impl.util.ProcessDefinitionUtil;
import org.jspecify.annotations.Nullable;

/** Reads the path, tokens and called instances of one process instance, within a transaction. */
@Internal
public final class ProgressReader {
    private static final int MAX_CALLS = 20;

    /** The maximum number of overdue tokens that are read. Further ones count as waiting. */
    private static final int MAX_OVERDUE = 1000;

    private final InboxSession session;
    private final ChannelRegistry channels;
    private final ProgressMapper mapper;
    private final String instance;
    private final ActivityTable activities;
    private final Process process;
    private final Timeline.Status status;
    private final BpmnDrawing.Result drawing;

    private ProgressReader(InboxSession session, ChannelRegistry channels, InstanceRow row, Process process) {
        this.session = session;
        this.channels = channels;
        this.mapper = session.progress();
        this.instance = row.id();
        this.activities = row.ended() == null ? ActivityTable.ACT_RU_ACTINST : ActivityTable.ACT_HI_ACTINST;
        this.process = process;
        this.status = Timeline.Status.valueOf(row.status());
        this.drawing = BpmnDrawing.of(ProcessDefinitionUtil.getBpmnModel(row.definition()), process);
    }

    /**
     * Reads an instance's progress. Returns empty if the engine knows no such process instance, or its definition was
     * deleted or can't be read.
     */
    public static Optional<Progress> read(InboxSession session, ChannelRegistry channels, String instance) {
        return instances(session, List.of(instance)).values().stream()
                .findFirst()
                .flatMap(row -> new Definitions()
                        .process(row.definition())
                        .map(process -> new ProgressReader(session, channels, row, process).read()));
    }

    private static Map<String, InstanceRow> instances(InboxSession session, List<String> ids) {
        Map<String, InstanceRow> found = new HashMap<>();
        List<InstanceTable> tables =
                CommandContextUtil.getProcessEngineConfiguration().isDbHistoryUsed()
                        ? List.of(InstanceTable.ACT_RU_EXECUTION, InstanceTable.ACT_HI_PROCINST)
                        : List.of(InstanceTable.ACT_RU_EXECUTION);
        for (InstanceTable table : tables) {
            if (found.size() < ids.size()) {
                session.instances()
                        .instances(table, false, ids, ids.size())
                        .forEach(row -> found.putIfAbsent(row.id(), row));
            }
        }
        return found;
    }

    private Progress read() {
        Map<String, Visit> visits = Maps.uniqueIndex(mapper.visits(activities, instance), Visit::activity);
        List<String> path = visits.keySet().stream()
                .filter(id -> element(id) instanceof FlowNode node && wasPassed(node, visits))
                .toList();
        // Omit the losing flows of an event-based gateway: Flowable takes all its flows, then cancels all but one.
        List<String> flows = visits.keySet().stream()
                .filter(id -> element(id) instanceof SequenceFlow flow
                        && (!(flow.getSourceFlowElement() instanceof EventGateway)
                                || path.contains(flow.getTargetRef())))
                .toList();
        List<String> interrupted = visits.values().stream()
                .filter(this::wasCutShort)
                .map(Visit::activity)
                .filter(id -> element(id) instanceof FlowNode node && !Bpmn.isListener(node) && !path.contains(id))
                .toList();
        List<Progress.Tokens> tokens = activities == ActivityTable.ACT_RU_ACTINST ? tokens() : List.of();
        Stream<String> mentioned = Stream.of(path, interrupted, Lists.transform(tokens, Progress.Tokens::activity))
                .flatMap(List::stream);
        return new Progress(drawing.xml(), names(mentioned), path, flows, tokens, calls(), interrupted);
    }

    /**
     * Returns whether an activity was interrupted. The instance's status counts too, because some activities get no
     * delete reason when the engine cancels a called instance.
     */
    private boolean wasCutShort(Visit visit) {
        boolean endedEarly = status == Timeline.Status.CANCELLED || status == Timeline.Status.TERMINATED;
        return visit.cancelled() > visit.dropped() || (endedEarly && visit.dropped() == 0);
    }

    private @Nullable FlowElement element(String id) {
        return process.getFlowElement(id, true);
    }

    /**
     * Returns whether a token has passed the element, judging by whether an outgoing flow was taken. False if the token
     * still waits there or was cancelled.
     */
    private static boolean wasPassed(FlowNode node, Map<String, Visit> visits) {
        if (node.getOutgoingFlows().isEmpty()) {
            return node instanceof EndEvent
                    || (!Bpmn.isListener(node)
                            && Objects.requireNonNull(visits.get(node.getId())).completed() > 0);
        }
        return node.getOutgoingFlows().stream()
                .flatMap(BpmnElements::recordedIds)
                .anyMatch(visits::containsKey);
    }

    private List<Progress.Tokens> tokens() {
        Map<String, Long> executions = byActivity(mapper.executions(instance));
        Map<String, Long> failed = byActivity(mapper.failedJobCounts(instance));
        Map<String, Long> overdue = new WaitQuery(session, channels, List.of(instance), Waits.Filter.OVERDUE)
                .waiting(MAX_OVERDUE).instances().stream()
                        .map(WaitingInstance::activity)
                        .filter(Objects::nonNull)
                        .collect(Collectors.groupingBy(activity -> activity, Collectors.counting()));
        Set<String> scopes = executions.keySet().stream()
                .flatMap(activity -> withSubProcesses(activity).skip(1))
                .collect(Collectors.toSet());
        Set<String> occupied = new LinkedHashSet<>(executions.keySet());
        occupied.addAll(failed.keySet());
        occupied.addAll(overdue.keySet());

        List<Progress.Tokens> tokens = new ArrayList<>();
        for (String activity : occupied) {
            boolean holdsTokens = !scopes.contains(activity) && !Bpmn.isListener(element(activity));
            long all = holdsTokens ? executions.getOrDefault(activity, 0L) : 0;
            long failures = failed.getOrDefault(activity, 0L);
            // A send task whose send job has failed may also be overdue for its reply. Count its token only as failed.
            long late = overdue.getOrDefault(activity, 0L) - failures;
            String shape = withSubProcesses(activity)
                    .filter(drawing.elements()::containsKey)
                    .findFirst()
                    .orElse(null);
            tokens.add(new Progress.Tokens(activity, shape, Progress.State.FAILED, failures));
            tokens.add(new Progress.Tokens(activity, shape, Progress.State.OVERDUE, late));
            tokens.add(
                    new Progress.Tokens(activity, shape, Progress.State.WAITING, all - failures - Math.max(0, late)));
        }
        return tokens.stream().filter(each -> each.count() > 0).toList();
    }

    static Map<String, Long> byActivity(List<ActivityCount> rows) {
        Map<String, Long> counts = new LinkedHashMap<>();
        rows.forEach(row -> counts.put(row.activity(), row.count()));
        return counts;
    }

    /** Returns the id of an activity, followed by those of the sub-processes around it, innermost first. */
    private Stream<String> withSubProcesses(String activity) {
        return Stream.iterate(element(activity), Objects::nonNull, FlowElement::getSubProcess)
                .map(FlowElement::getId);
    }

    private List<Progress.Call> calls() {
        List<ProgressMapper.CallRow> calls = Lists.reverse(mapper.calls(activities, List.of(instance), MAX_CALLS));
        Map<String, InstanceRow> called = instances(
                session, calls.stream().map(ProgressMapper.CallRow::called).toList());
        Map<String, String> names = Definitions.names(
                session, called.values().stream().map(InstanceRow::definition).toList());
        return calls.stream()
                .flatMap(call -> Stream.ofNullable(called.get(call.called()))
                        .map(row -> new Progress.Call(
                                call.activity(), row.id(), names.getOrDefault(row.definition(), row.definition()))))
                .toList();
    }

    private Map<String, String> names(Stream<String> mentioned) {
        Map<String, @Nullable String> elements = new LinkedHashMap<>(drawing.elements());
        mentioned
                .map(this::element)
                .filter(Objects::nonNull)
                .forEach(element -> elements.put(element.getId(), element.getName()));
        Map<String, String> names = new LinkedHashMap<>();
        elements.forEach((id, name) -> {
            if (name != null && !name.isBlank()) {
                names.put(id, name);
            }
        });
        return names;
    }
}
