package io.github.flowablepubsub.engine.cancellation;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.PubSubOutboundChannelModel;
import io.github.flowablepubsub.delivery.correlation.CurrentDelivery;
import io.github.flowablepubsub.engine.cancellation.JobChanges.Work;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.model.definitions.StoredProcesses;
import io.github.flowablepubsub.publisher.SendJobs;
import io.github.flowablepubsub.publisher.SendTasks;
import io.github.flowablepubsub.store.AfterCommit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.common.engine.api.delegate.event.AbstractFlowableEventListener;
import org.flowable.common.engine.api.delegate.event.FlowableEngineEventType;
import org.flowable.common.engine.api.delegate.event.FlowableEntityEvent;
import org.flowable.common.engine.api.delegate.event.FlowableEvent;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.jobexecutor.AsyncContinuationJobHandler;
import org.flowable.engine.impl.jobexecutor.AsyncLeaveJobHandler;
import org.flowable.engine.impl.jobexecutor.AsyncTriggerJobHandler;
import org.flowable.engine.impl.persistence.entity.ExecutionEntityImpl;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.migration.ProcessInstanceMigrationCallback;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.model.ChannelModel;
import org.flowable.job.api.Job;

/**
 * Reports, after the commit, the work that Flowable drops silently when it cancels a job: any send to Pub/Sub, and an
 * asynchronous step that a delivery cancels. It relies on Flowable's caches, because it runs in the
 * application's transaction.
 */
@Internal
public final class CancelledJobs extends AbstractFlowableEventListener {

    private static final String CHANGES = JobChanges.class.getName();
    private static final Set<String> STEP_HANDLERS =
            Set.of(AsyncContinuationJobHandler.TYPE, AsyncLeaveJobHandler.TYPE, AsyncTriggerJobHandler.TYPE);

    private final EventRegistryEngineConfiguration registry;
    private final CancellationReporter reporter;

    public CancelledJobs(EventRegistryEngineConfiguration registry, EventPublisher events) {
        this.registry = registry;
        this.reporter = new CancellationReporter(events);
    }

    public void addTo(ProcessEngineConfigurationImpl engine) {
        engine.getEventDispatcher()
                .addEventListener(this, FlowableEngineEventType.JOB_CANCELED, FlowableEngineEventType.ENTITY_CREATED);
        List<ProcessInstanceMigrationCallback> callbacks =
                new ArrayList<>(Objects.requireNonNullElse(engine.getProcessInstanceMigrationCallbacks(), List.of()));
        callbacks.add(
                (instance, definition, document, command) -> changesOf(command).ifPresent(JobChanges::migrated));
        engine.setProcessInstanceMigrationCallbacks(callbacks);
    }

    /** Logs a summary of the warnings that the log limit has left out since the last call. */
    public void summarize() {
        reporter.summarize();
    }

    @Override
    public boolean isFailOnException() {
        return false;
    }

    @Override
    public void onEvent(FlowableEvent event) {
        if (!(event instanceof FlowableEntityEvent about) || !(about.getEntity() instanceof Job job)) {
            return;
        }
        CommandContext command = Context.getCommandContext();
        if (event.getType() == FlowableEngineEventType.ENTITY_CREATED) {
            changesOf(command).ifPresent(changes -> workOf(job, command).ifPresent(changes::created));
        } else if (!SendJobs.isRunning(job, command)) { // the last send of a multi-instance task cancels its own job
            workOf(job, command)
                    .ifPresent(work ->
                            changesOf(command).orElseGet(() -> watch(command)).cancelled(job.getId(), work));
        }
    }

    /** Returns the command's changes; empty until it cancels a job that is worth a warning. */
    private static Optional<JobChanges> changesOf(CommandContext command) {
        return Optional.ofNullable((JobChanges) command.getAttribute(CHANGES));
    }

    private JobChanges watch(CommandContext command) {
        JobChanges changes = new JobChanges();
        CurrentDelivery delivery = CurrentDelivery.of(command);
        command.addAttribute(CHANGES, changes);
        AfterCommit.run(() -> changes.dropped().forEach(work -> reporter.report(work, delivery)));
        return changes;
    }

    /** Returns what the job is to do; empty if its cancellation is not worth a warning. */
    private Optional<Work> workOf(Job job, CommandContext command) {
        String handler = job.getJobHandlerType();
        if (handler == null || job.getProcessInstanceId() == null || job.getElementId() == null) {
            return Optional.empty();
        } else if (SendTasks.precedesSend(handler)
                && Iterables.getFirst(elementsOf(job, command), null) instanceof SendEventServiceTask task
                && mayPublish(task)) {
            return Optional.of(new Work(job.getProcessInstanceId(), job.getElementId(), task.getEventType()));
        } else if (STEP_HANDLERS.contains(handler)
                && CurrentDelivery.of(command) != null
                && !doesNoWork(job, command)) {
            return Optional.of(new Work(job.getProcessInstanceId(), job.getElementId(), null));
        }
        return Optional.empty();
    }

    private static boolean doesNoWork(Job job, CommandContext command) {
        List<FlowElement> elements = elementsOf(job, command);
        return !elements.isEmpty() && elements.stream().allMatch(EmptySteps::onlyEndsBranch);
    }

    /**
     * Returns the job's element in the model of the job and in that of its execution, as far as they are known. Only a
     * send job is worth loading a model that is not cached.
     */
    private static List<FlowElement> elementsOf(Job job, CommandContext command) {
        var cached = CommandContextUtil.getProcessEngineConfiguration(command).getProcessDefinitionCache();
        // A job that has outlived a migration still names the old version, which may not be cached.
        ExecutionEntityImpl execution =
                CommandContextUtil.getEntityCache(command).findInCache(ExecutionEntityImpl.class, job.getExecutionId());
        return Stream.of(job.getProcessDefinitionId(), execution == null ? null : execution.getProcessDefinitionId())
                .filter(Objects::nonNull)
                .filter(definition -> SendJobs.isSend(job) || cached.contains(definition))
                .flatMap(definition -> Stream.ofNullable(StoredProcesses.element(definition, job.getElementId())))
                .toList();
    }

    /**
     * Returns whether one of the task's channels may be a Pub/Sub channel. That includes a channel that this node has
     * not loaded yet, because another node has deployed it.
     */
    private boolean mayPublish(SendEventServiceTask task) {
        Map<String, Boolean> isPubSub = new HashMap<>();
        for (var loaded : List.copyOf(registry.getChannelDefinitionCache().getAll())) {
            ChannelModel channel = loaded.getChannelModel();
            isPubSub.merge(channel.getKey(), channel instanceof PubSubOutboundChannelModel, Boolean::logicalOr);
        }
        return !SendTasks.channels(
                        SendTasks.channelKeys(task), key -> !key.isEmpty() && isPubSub.getOrDefault(key, true))
                .isEmpty();
    }
}
