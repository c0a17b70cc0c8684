package io.github.flowablepubsub.instances;

import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.operations.Sends;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.Triggered;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.jspecify.annotations.Nullable;

/** Merges messages, operator actions and the engine's record of some instances into one timeline, within a transaction. */
final class TimelineBuilder {
    private static final String SEND_TASK = "sendEventServiceTask";

    private final InboxSession session;
    private final ChannelRegistry channels;
    private final Map<String, Timeline.Instance> instances;
    private final List<Timeline.Entry> entries = new ArrayList<>();

    private record TaskRun(
            String definition,
            String activity,
            String execution,
            Date start,
            @Nullable Date end,
            @Nullable String deleteReason) {}

    TimelineBuilder(InboxSession session, ChannelRegistry channels, Map<String, Timeline.Instance> instances) {
        this.session = session;
        this.channels = channels;
        this.instances = instances;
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
        }
    }

    void add(AuditEntry action) {
        entries.add(new Timeline.Action(action.at().toInstant(), action));
    }

    Timeline build(List<String> suggestions, boolean complete) {
        List<WaitingInstance> waiting = List.of();
        List<Sends.Send> unsent = List.of();
        if (!instances.isEmpty()) {
            SendQuery sends = new SendQuery(session);
            waiting = new WaitQuery(session, channels, instances.keySet())
                    .waiting(TimelineSearch.MAX_ENTRIES)
                    .instances();
            unsent = sends.find(instances.keySet(), null, TimelineSearch.MAX_ENTRIES)
                    .unsent();
            for (Timeline.Instance instance : instances.values()) {
                addHistory(instance, sends, unsent);
            }
        }
        entries.sort(Comparator.comparing(Timeline.Entry::at));
        return new Timeline(entries, List.copyOf(instances.values()), waiting, unsent, suggestions, complete);
    }

    private void addHistory(Timeline.Instance instance, SendQuery sends, List<Sends.Send> unsent) {
        if (instance.started() != null) {
            entries.add(new Timeline.Started(instance.started(), instance.id()));
        }
        for (TaskRun run : sendTaskRuns(instance)) {
            boolean outstanding = run.end() == null
                    && unsent.stream().anyMatch(send -> send.execution().equals(run.execution()));
            // The engine does not record whether a cancelled task had published its event.
            if (!outstanding && run.deleteReason() == null) {
                sends.task(run.definition(), run.activity())
                        .ifPresent(task -> entries.add(new Timeline.Sent(
                                sentAt(run, task), task.channel(), task.event(), instance.id(), run.activity())));
            }
        }
        if (instance.ended() != null) {
            entries.add(new Timeline.Ended(instance.ended(), instance.id()));
        }
    }

    private static Instant sentAt(TaskRun run, SendQuery.Task task) {
        if (task.awaitsReply() || run.end() == null) {
            return run.start().toInstant();
        }
        return run.end().toInstant();
    }

    /**
     * Returns an instance's runs of send tasks. A running instance is read from the runtime tables, which have them at
     * any history level.
     */
    private static List<TaskRun> sendTaskRuns(Timeline.Instance instance) {
        ProcessEngineConfigurationImpl engine = CommandContextUtil.getProcessEngineConfiguration();
        if (instance.ended() == null || !engine.isDbHistoryUsed()) {
            return engine
                    .getRuntimeService()
                    .createActivityInstanceQuery()
                    .processInstanceId(instance.id())
                    .activityType(SEND_TASK)
                    .orderByActivityInstanceStartTime()
                    .desc()
                    .listPage(0, TimelineSearch.MAX_ENTRIES)
                    .stream()
                    .map(run -> new TaskRun(
                            run.getProcessDefinitionId(),
                            run.getActivityId(),
                            run.getExecutionId(),
                            run.getStartTime(),
                            run.getEndTime(),
                            run.getDeleteReason()))
                    .toList();
        }
        return engine
                .getHistoryService()
                .createHistoricActivityInstanceQuery()
                .processInstanceId(instance.id())
                .activityType(SEND_TASK)
                .orderByHistoricActivityInstanceStartTime()
                .desc()
                .listPage(0, TimelineSearch.MAX_ENTRIES)
                .stream()
                .map(run -> new TaskRun(
                        run.getProcessDefinitionId(),
                        run.getActivityId(),
                        run.getExecutionId(),
                        run.getStartTime(),
                        run.getEndTime(),
                        run.getDeleteReason()))
                .toList();
    }
}
