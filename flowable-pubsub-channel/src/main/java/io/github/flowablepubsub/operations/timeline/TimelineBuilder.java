package io.github.flowablepubsub.operations.timeline;

import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.FailedJob;
import io.github.flowablepubsub.operations.LoopItem;
import io.github.flowablepubsub.operations.ModelVersion;
import io.github.flowablepubsub.operations.Sends;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.operations.instances.FailedJobQuery;
import io.github.flowablepubsub.operations.instances.InstanceKeys;
import io.github.flowablepubsub.operations.instances.ModelVersions;
import io.github.flowablepubsub.operations.instances.SendQuery;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper.InstanceRow;
import io.github.flowablepubsub.store.ProgressMapper;
import io.github.flowablepubsub.store.ProgressMapper.Resend;
import io.github.flowablepubsub.store.Triggered;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.bpmn.model.Activity;
import org.flowable.bpmn.model.CallActivity;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.Gateway;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.bpmn.model.SubProcess;
import org.flowable.bpmn.model.UserTask;
import org.flowable.common.engine.impl.history.HistoryLevel;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.jspecify.annotations.Nullable;

/**
 * Merges messages, operator actions and the engine's history of the given instances into one timeline, within a
 * transaction.
 */
final class TimelineBuilder {
    private final InboxSession session;
    private final InstanceKeys correlations;
    private final Definitions definitions;
    private final Map<String, InstanceRow> instances;
    private final Map<String, String> callers;
    private final List<ActivityHistory> histories;
    private final Map<String, DeliveryTimes> deliveryTimes = new HashMap<>();
    private final List<Timeline.Entry> entries = new ArrayList<>();
    private final List<DroppedSteps.Dropped> droppedSteps = new ArrayList<>();
    private final List<WaitingInstance> waiting = new ArrayList<>();

    /** The correlation keys of the messages that have triggered each instance, by the time of their delivery. */
    private final Map<String, NavigableMap<Instant, String>> deliveredKeys = new HashMap<>();

    /**
     * The times by which the entries of a message are sorted if it has started an instance. The database dates these
     * entries, and the application dates the start, with another clock and in whole milliseconds.
     */
    private final Map<Timeline.Entry, Instant> sortTimes = new HashMap<>();

    private final Map<String, Map<String, String>> activityNames = new HashMap<>();

    /**
     * Creates a builder for these instances.
     *
     * @param callers the id of each called instance's caller
     */
    TimelineBuilder(
            InboxSession session,
            Definitions definitions,
            InstanceKeys correlations,
            Map<String, InstanceRow> instances,
            Map<String, String> callers,
            List<ActivityHistory> histories) {
        this.session = session;
        this.definitions = definitions;
        this.correlations = correlations;
        this.instances = instances;
        this.callers = callers;
        this.histories = histories;
    }

    /**
     * Adds all messages at once, because the date of a delivery can depend on the others.
     *
     * @param triggered the receivers of these messages, by row id
     */
    void addMessages(Collection<InboxMessage> messages, Map<Long, Triggered> triggered, TimelineWaits waits) {
        histories.forEach(
                history -> deliveryTimes.put(history.instance().id(), new DeliveryTimes(history, messages, triggered)));
        Map<Long, Long> originals = originalsOfResends(messages);
        messages.forEach(message -> add(
                message,
                waits.messageName(message),
                originals.get(message.id()),
                triggered.getOrDefault(message.id(), Triggered.NONE)));
    }

    /** Leaves out an open or delivered row, whose suspicion an operator has overruled by a retry. */
    private Map<Long, Long> originalsOfResends(Collection<InboxMessage> messages) {
        List<Long> rows = messages.stream()
                .filter(message -> message.state() != MessageState.DONE && message.state() != MessageState.OPEN)
                .map(InboxMessage::id)
                .toList();
        return rows.isEmpty()
                ? Map.of()
                : session.progress().resends(rows).stream().collect(Collectors.toMap(Resend::row, Resend::original));
    }

    private void add(InboxMessage message, @Nullable String messageName, @Nullable Long resendOf, Triggered triggered) {
        Timeline.Received received = new Timeline.Received(
                message.receivedAt().toInstant(),
                message.id(),
                message.channelKey(),
                message.eventKey(),
                message.correlationKey(),
                message.state(),
                message.reason(),
                messageName,
                message.duplicates(),
                resendOf);
        entries.add(received);
        for (Triggered.Receiver receiver : triggered.receivers()) {
            DeliveryTimes times = deliveryTimes.get(receiver.instance());
            Instant delivered = times == null ? DeliveryTimes.stored(message) : times.of(message, receiver.activity());
            Timeline.Delivered delivery = new Timeline.Delivered(
                    delivered, message.id(), message.eventKey(), receiver.instance(), receiver.activity());
            entries.add(delivery);
            Instant started = times == null ? null : times.startCausedBy(delivery);
            if (started != null) {
                sortTimes.put(delivery, Comparators.min(delivered, started));
                sortTimes.merge(received, Comparators.min(received.at(), started), Comparators::min);
            }
            addName(receiver.instance(), receiver.activity());
            if (message.correlationKey() != null && !isRepeated(receiver.instance(), receiver.activity())) {
                deliveredKeys
                        .computeIfAbsent(receiver.instance(), id -> new TreeMap<>())
                        .putIfAbsent(delivered, message.correlationKey());
            }
        }
    }

    void add(AuditEntry action) {
        entries.add(new Timeline.Action(action.at().toInstant(), action));
    }

    void add(WaitingInstance wait) {
        waiting.add(wait);
        addName(wait.instance(), wait.activity());
    }

    void add(ActivityHistory history) {
        for (FlowNode node : history.nodes()) {
            if (entries.addAll(history.entries(node))) {
                addName(history.instance().id(), node.getId());
            }
        }
    }

    void add(Timeline.Missed missed) {
        entries.add(missed);
        addName(missed.instance(), missed.activity());
    }

    Timeline build(List<String> suggestions, boolean moreSuggestions, boolean complete) {
        List<Sends.Send> unsent = List.of();
        List<FailedJob> failed = List.of();
        if (!instances.isEmpty()) {
            SendQuery sends = new SendQuery(session);
            unsent = sends.find(instances.keySet(), null, TimelineSearch.MAX_ENTRIES)
                    .unsent();
            failed = failedJobs(unsent);
            addHistory(new SendHistory(session, definitions, sends, unsent));
        }
        List<Timeline.Instance> named = namedInstances();
        entries.sort(Comparator.comparing(entry -> sortTimes.getOrDefault(entry, entry.at())));
        LoopItems items = new LoopItems(session, histories, () -> LoopItems.keysOf(entries, waiting, named));
        Map<String, LoopItem> ofJobs = items.ofJobs(Lists.transform(failed, FailedJob::job));
        return new Timeline(
                entries,
                named,
                waiting,
                unsent,
                suggestions,
                complete,
                failed.stream().map(job -> job.withItem(ofJobs.get(job.job()))).toList(),
                moreSuggestions,
                List.of(),
                List.of(),
                Map.of(),
                droppedSteps.stream()
                        .map(dropped -> dropped.step()
                                .withItems(items.of(dropped.executions()).values().stream()
                                        .distinct()
                                        .sorted(Comparator.comparingLong(LoopItem::number))
                                        .toList()))
                        .sorted(Comparator.comparing(Timeline.DroppedStep::at))
                        .toList(),
                List.of());
    }

    private List<FailedJob> failedJobs(List<Sends.Send> unsent) {
        Set<String> sendJobs = unsent.stream().map(Sends.Send::job).collect(Collectors.toSet());
        return new FailedJobQuery(session)
                .find(instances.keySet(), null, TimelineSearch.MAX_ENTRIES).stream()
                        .filter(job -> !sendJobs.contains(job.job()))
                        .toList();
    }

    /**
     * Adds timeline entries for each instance's start, sent events, steps and end. If timestamps are equal, a calling
     * instance starts before, and ends after, the instances that it calls.
     */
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
        for (ActivityHistory history : histories) {
            for (Timeline.Step step : new StepHistory(history).read(session)) {
                entries.add(step);
                addName(step.instance(), step.activity());
            }
            if (isFullyRecorded(history.instance())) {
                for (DroppedSteps.Dropped dropped : new DroppedSteps(history).read(session)) {
                    droppedSteps.add(dropped);
                    addName(dropped.step().instance(), dropped.step().activity());
                }
            }
        }
        for (InstanceRow instance : Lists.reverse(callersFirst)) {
            if (instance.ended() != null) {
                entries.add(new Timeline.Ended(instance.ended(), instance.id()));
            }
        }
    }

    /** A running instance has all its activities in a runtime table. Asynchronous history may lag, in any order. */
    private boolean isFullyRecorded(InstanceRow instance) {
        return instance.ended() == null
                || !(areStepsUnknown(instance)
                        || CommandContextUtil.getProcessEngineConfiguration().isAsyncHistoryEnabled());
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
        Map<String, ModelVersion> versions =
                ModelVersions.byDefinition(session.instances(), instances.values(), InstanceRow::definition);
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
                        row.ended() == null ? null : Endings.find(session, definitions, row),
                        areStepsUnknown(row),
                        row.ended() == null ? versions.get(row.definition()) : null))
                .toList();
    }

    private boolean areStepsUnknown(InstanceRow instance) {
        String definition = instance.definition();
        return !CommandContextUtil.getHistoryManager().isHistoryLevelAtLeast(HistoryLevel.ACTIVITY, definition)
                && Definitions.rows(session, List.of(definition)).values().stream()
                        .noneMatch(ProgressMapper.DefinitionRow::isCase);
    }

    /**
     * Returns where a running instance's tokens are. Also adds a timeline entry for each position, except for sends and
     * waits for a message.
     */
    private List<Timeline.Position> addPositions(InstanceRow instance) {
        List<Timeline.Position> positions = new ArrayList<>();
        for (ProgressMapper.PositionRow row : session.progress().positions(instance.id())) {
            FlowElement element =
                    definitions.element(instance.definition(), row.activity()).orElse(null);
            if (!(element instanceof SubProcess) && !Bpmn.isListener(element)) {
                Timeline.Position.Kind kind = kind(element, row);
                positions.add(new Timeline.Position(
                        row.activity(),
                        definitions.activityName(instance.definition(), row.activity()),
                        kind,
                        row.due(),
                        definitions.eventGatewayBefore(instance.definition(), row.activity())));
                boolean isStep = kind != Timeline.Position.Kind.CALL
                        && kind != Timeline.Position.Kind.JOIN
                        && !(element instanceof SendEventServiceTask)
                        && waitsOf(instance).noneMatch(wait -> row.activity().equals(wait.activity()));
                if (row.since() != null && isStep) {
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

    private Stream<WaitingInstance> waitsOf(InstanceRow instance) {
        return waiting.stream().filter(wait -> wait.instance().equals(instance.id()));
    }

    /**
     * Returns whether an activity is multi-instance, or inside a multi-instance sub-process. Its correlation key then
     * identifies an item, such as a parcel, and not the whole order.
     */
    private boolean isRepeated(String instance, @Nullable String activity) {
        InstanceRow row = instances.get(instance);
        if (row == null || activity == null) {
            return false;
        }
        return definitions.element(row.definition(), activity).stream()
                .flatMap(element -> Stream.iterate(element, Objects::nonNull, FlowElement::getSubProcess))
                .anyMatch(element -> element instanceof Activity each && each.hasMultiInstanceLoopCharacteristics());
    }

    private @Nullable String correlationKey(InstanceRow instance) {
        NavigableMap<Instant, String> delivered = deliveredKeys.get(instance.id());
        if (delivered != null) {
            return delivered.firstEntry().getValue();
        }
        String key = waitsOf(instance)
                .filter(wait -> !isRepeated(wait.instance(), wait.activity()))
                .map(WaitingInstance::correlationKey)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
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
