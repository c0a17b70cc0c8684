package io.github.flowablepubsub.instances;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.operations.FailedJob;
import io.github.flowablepubsub.operations.Sends;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper.InstanceRow;
import io.github.flowablepubsub.store.ProgressMapper;
import io.github.flowablepubsub.store.Triggered;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.flowable.bpmn.model.CallActivity;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.Gateway;
import org.flowable.bpmn.model.SubProcess;
import org.flowable.bpmn.model.UserTask;
import org.jspecify.annotations.Nullable;

/** Merges messages, operator actions and the engine's record of some instances into one timeline, within a transaction. */
final class TimelineBuilder {
    private final InboxSession session;
    private final ChannelRegistry channels;
    private final CorrelationLookup correlations;
    private final Definitions definitions = new Definitions();
    private final Map<String, InstanceRow> instances;
    private final Map<String, String> callers;
    private final List<Timeline.Entry> entries = new ArrayList<>();

    /** The correlation key of the first message that triggered each instance, or else of its oldest wait. */
    private final Map<String, String> keys = new HashMap<>();

    private final Map<String, Map<String, String>> activityNames = new HashMap<>();

    /**
     * Creates a builder for these instances.
     *
     * @param callers the id of each called instance's caller
     */
    TimelineBuilder(
            InboxSession session,
            ChannelRegistry channels,
            CorrelationLookup correlations,
            Map<String, InstanceRow> instances,
            Map<String, String> callers) {
        this.session = session;
        this.channels = channels;
        this.correlations = correlations;
        this.instances = instances;
        this.callers = callers;
    }

    void add(InboxMessage message, Triggered triggered) {
        entries.add(new Timeline.Received(
                message.receivedAt().toInstant(),
                message.id(),
                message.channelKey(),
                message.eventKey(),
                message.correlationKey(),
                message.state(),
                message.reason()));
        Instant delivered = Objects.requireNonNullElse(message.finishedAt(), message.receivedAt())
                .toInstant();
        for (Triggered.Receiver receiver : triggered.receivers()) {
            entries.add(new Timeline.Delivered(
                    delivered, message.id(), message.eventKey(), receiver.instance(), receiver.activity()));
            addName(receiver.instance(), receiver.activity());
            if (message.correlationKey() != null) {
                keys.putIfAbsent(receiver.instance(), message.correlationKey());
            }
        }
    }

    void add(AuditEntry action) {
        entries.add(new Timeline.Action(action.at().toInstant(), action));
    }

    Timeline build(List<String> suggestions, boolean moreSuggestions, boolean complete) {
        List<WaitingInstance> waiting = List.of();
        List<Sends.Send> unsent = List.of();
        List<FailedJob> failed = List.of();
        if (!instances.isEmpty()) {
            waiting = new WaitQuery(session, channels, instances.keySet())
                    .waiting(TimelineSearch.MAX_ENTRIES)
                    .instances();
            waiting.forEach(this::add);
            SendQuery sends = new SendQuery(session);
            unsent = sends.find(instances.keySet(), null, TimelineSearch.MAX_ENTRIES)
                    .unsent();
            failed = failedJobs(unsent);
            addHistory(new SendHistory(session, definitions, sends, unsent));
        }
        List<Timeline.Instance> named = namedInstances();
        entries.sort(Comparator.comparing(Timeline.Entry::at));
        return new Timeline(entries, named, waiting, unsent, suggestions, complete, failed, moreSuggestions);
    }

    private void add(WaitingInstance wait) {
        addName(wait.instance(), wait.activity());
        if (wait.correlationKey() != null) {
            keys.putIfAbsent(wait.instance(), wait.correlationKey());
        }
    }

    private List<FailedJob> failedJobs(List<Sends.Send> unsent) {
        Set<String> sendJobs = unsent.stream().map(Sends.Send::job).collect(Collectors.toSet());
        return new FailedJobQuery(session)
                .find(instances.keySet(), null, TimelineSearch.MAX_ENTRIES).stream()
                        .filter(job -> !sendJobs.contains(job.job()))
                        .toList();
    }

    /** Adds starts, sends and ends. Within one millisecond, a caller starts before and ends after what it calls. */
    private void addHistory(SendHistory sends) {
        List<InstanceRow> callersFirst = instances.values().stream()
                .sorted(Comparator.comparingInt(instance -> depth(instance.id())))
                .toList();
        for (InstanceRow instance : callersFirst) {
            if (instance.started() != null) {
                entries.add(new Timeline.Started(instance.started(), instance.id()));
            }
            for (Timeline.Entry send : sends.of(instance.id(), instance.ended() == null)) {
                entries.add(send);
                addName(
                        instance.id(),
                        send instanceof Timeline.Sent sent
                                ? sent.activity()
                                : ((Timeline.Unconfirmed) send).activity());
            }
        }
        for (InstanceRow instance : Lists.reverse(callersFirst)) {
            if (instance.ended() != null) {
                entries.add(new Timeline.Ended(instance.ended(), instance.id()));
            }
        }
    }

    private int depth(String instance) {
        String caller = callers.get(instance);
        return caller == null ? 0 : 1 + depth(caller);
    }

    private void addName(String instance, @Nullable String activity) {
        InstanceRow row = instances.get(instance);
        String name = row == null ? null : definitions.activityName(row.definition(), activity);
        if (name != null) {
            activityNames.computeIfAbsent(instance, id -> new TreeMap<>()).put(activity, name);
        }
    }

    private List<Timeline.Instance> namedInstances() {
        Map<String, String> names = Definitions.names(
                session,
                instances.values().stream().map(InstanceRow::definition).toList());
        return instances.values().stream()
                .map(row -> new Timeline.Instance(
                        row.id(),
                        row.definition(),
                        row.businessKey(),
                        row.started(),
                        row.ended(),
                        names.getOrDefault(row.definition(), row.definition()),
                        correlationKey(row),
                        callers.get(row.id()),
                        activityNames.getOrDefault(row.id(), Map.of()),
                        Timeline.Status.valueOf(row.status()),
                        row.tenantId(),
                        row.ended() == null ? addPositions(row) : List.of(),
                        row.ended() == null ? null : Endings.find(session, definitions, row)))
                .toList();
    }

    /** Returns the positions of a running instance, and adds its user tasks and timers to the entries. */
    private List<Timeline.Position> addPositions(InstanceRow instance) {
        List<Timeline.Position> positions = new ArrayList<>();
        for (ProgressMapper.PositionRow row : session.progress().positions(instance.id())) {
            FlowElement element =
                    definitions.element(instance.definition(), row.activity()).orElse(null);
            if (!(element instanceof SubProcess) && !ProgressReader.isListener(element)) {
                Timeline.Position.Kind kind = kind(element, row);
                positions.add(new Timeline.Position(
                        row.activity(),
                        definitions.activityName(instance.definition(), row.activity()),
                        kind,
                        row.due()));
                if (row.since() != null
                        && (kind == Timeline.Position.Kind.USER_TASK || kind == Timeline.Position.Kind.TIMER)) {
                    entries.add(new Timeline.Reached(row.since(), instance.id(), row.activity()));
                }
            }
        }
        return positions;
    }

    private static Timeline.Position.Kind kind(@Nullable FlowElement element, ProgressMapper.PositionRow row) {
        if (row.due() != null) {
            return Timeline.Position.Kind.TIMER;
        } else if (element instanceof UserTask) {
            return Timeline.Position.Kind.USER_TASK;
        } else if (element instanceof CallActivity) {
            return Timeline.Position.Kind.CALL;
        } else if (element instanceof Gateway gateway
                && gateway.getIncomingFlows().size() > 1) {
            return Timeline.Position.Kind.JOIN;
        }
        return Timeline.Position.Kind.OTHER;
    }

    private @Nullable String correlationKey(InstanceRow instance) {
        String key = keys.get(instance.id());
        if (key != null || instance.ended() != null) {
            return key;
        }
        List<String> values = correlations.keysOf(List.of(instance.id())).stream()
                .distinct()
                .sorted()
                .toList();
        return values.isEmpty() ? null : String.join(", ", values);
    }
}
