package io.github.flowablepubsub.publisher;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.github.flowablepubsub.model.definitions.StoredProcesses;
import io.github.flowablepubsub.store.SendReceipt;
import io.github.flowablepubsub.support.CloseListener;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.flowable.bpmn.constants.BpmnXMLConstants;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.persistence.cache.CachedEntity;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.persistence.entity.ActivityInstanceEntity;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.impl.util.CorrelationUtil;
import org.flowable.engine.migration.ProcessInstanceMigrationCallback;
import org.flowable.eventsubscription.service.impl.persistence.entity.EventSubscriptionEntity;
import org.flowable.job.service.impl.persistence.entity.AbstractRuntimeJobEntity;
import org.flowable.job.service.impl.persistence.entity.JobEntity;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a migration from repeating a request. Flowable deletes the token of a send-and-receive task, and starts the
 * task again. If the new task would send the same event to the same channels, and await the same reply, it takes over
 * the old task's request. One object serves one command, and reads only the entities that the migration has loaded.
 */
final class MigratedRequests implements CloseListener {

    private static final String ATTRIBUTE = MigratedRequests.class.getName();

    /** What makes two requests of an instance the same. {@code replyKey} is the hash of the correlation values. */
    private record Request(
            String instance,
            @Nullable String event,
            String channels,
            @Nullable String reply,
            @Nullable String replyKey) {

        static Request of(ExecutionEntity token, SendEventServiceTask task, @Nullable String replyKey) {
            return new Request(
                    token.getProcessInstanceId(),
                    task.getEventType(),
                    SendTasks.channelKeys(task),
                    task.getTriggerEventType(),
                    replyKey);
        }
    }

    /**
     * A task that the migration has ended.
     *
     * @param job its send job; null if it had none left
     * @param receipt null unless its request has gone to a Pub/Sub channel
     */
    private record OldTask(
            String definition, String activity, @Nullable AbstractRuntimeJobEntity job, @Nullable String receipt) {

        /** A task that the old model has too is no renamed one. Whoever maps a token to it wants its request. */
        boolean continuesAs(String newActivity) {
            return activity.equals(newActivity) || StoredProcesses.element(definition, newActivity) == null;
        }
    }

    private final CommandContext command;

    /** The migrated instances whose old tasks are not collected yet. One scan of the cache serves a bulk migration. */
    private final Set<String> unread = new HashSet<>();

    private final Set<String> seenTokens = new HashSet<>();
    private final ListMultimap<Request, OldTask> oldTasks = ArrayListMultimap.create();

    /** The receipts that new tasks have taken over, by the id of their activity instance. */
    private final Map<String, String> receipts = new HashMap<>();

    private MigratedRequests(CommandContext command) {
        this.command = command;
    }

    static void addTo(ProcessEngineConfigurationImpl engine) {
        List<ProcessInstanceMigrationCallback> callbacks =
                new ArrayList<>(Objects.requireNonNullElse(engine.getProcessInstanceMigrationCallbacks(), List.of()));
        callbacks.add(
                (instance, definition, document, command) -> of(command).unread.add(instance.getId()));
        engine.setProcessInstanceMigrationCallbacks(callbacks);
    }

    private static MigratedRequests of(CommandContext command) {
        if (command.getAttribute(ATTRIBUTE) instanceof MigratedRequests known) {
            return known;
        }
        MigratedRequests requests = new MigratedRequests(command);
        command.addAttribute(ATTRIBUTE, requests);
        command.addCloseListener(requests);
        return requests;
    }

    /** Returns whether a task that sends without a job is about to repeat a request. Each of its channels asks. */
    static boolean isRepeat(ActivityInstanceEntity task) {
        return Context.getCommandContext().getAttribute(ATTRIBUTE) instanceof MigratedRequests requests
                && requests.takesOverReceipt(task);
    }

    private boolean takesOverReceipt(ActivityInstanceEntity task) {
        collectOldTasks();
        if (!oldTasks.isEmpty() && !receipts.containsKey(task.getId())) {
            takeOver(task.getExecutionId()).map(OldTask::receipt).ifPresent(text -> receipts.put(task.getId(), text));
        }
        return receipts.containsKey(task.getId());
    }

    /** Flowable restarts the tasks after its callback, so their jobs exist only now. Nothing is written yet. */
    @Override
    public void closing(CommandContext context) {
        if (context.getException() != null) {
            return;
        }
        collectOldTasks();
        if (oldTasks.isEmpty() && receipts.isEmpty()) {
            return;
        }
        Map<String, ActivityInstanceEntity> running = new HashMap<>();
        cached(ActivityInstanceEntity.class)
                .filter(task -> task.isInserted() && task.getEndTime() == null && isSendTask(task))
                .forEach(task -> running.put(task.getExecutionId(), task));
        cached(JobEntity.class)
                .filter(job -> job.isInserted() && !job.isDeleted() && SendJobs.isSend(job))
                .toList()
                .forEach(job -> {
                    ActivityInstanceEntity task = running.get(job.getExecutionId());
                    if (task != null) {
                        takeOver(job.getExecutionId()).ifPresent(old -> continueJob(job, task, old));
                    }
                });
        for (ActivityInstanceEntity task : running.values()) {
            if (receipts.containsKey(task.getId())) {
                task.setAssignee(receipts.get(task.getId())); // for the timeline, and for the next migration
                engine().getHistoryManager().updateHistoricActivityInstance(task);
            }
        }
    }

    private void continueJob(JobEntity job, ActivityInstanceEntity task, OldTask old) {
        if (old.job() != null) {
            // The old job may have published without committing. Under the same event id, that gives only a duplicate.
            job.setCorrelationId(old.job().getCorrelationId());
        } else if (old.receipt() != null) {
            receipts.put(task.getId(), old.receipt());
            engine().getJobServiceConfiguration().getJobService().deleteJob(job);
            job.setExclusive(false); // Flowable 6 hands even a deleted job to the executor, which must lock nothing
        }
    }

    /** Gives each old task to one new token. If the migration has merged tokens, an unsent request goes first. */
    private Optional<OldTask> takeOver(String execution) {
        ExecutionEntity token =
                CommandContextUtil.getExecutionEntityManager(command).findById(execution);
        if (token == null
                || !(token.getCurrentFlowElement() instanceof SendEventServiceTask task)
                || !task.isTriggerable()) {
            return Optional.empty();
        }
        List<OldTask> candidates = oldTasks.get(Request.of(token, task, replyKey(token)));
        Optional<OldTask> old = candidates.stream()
                .filter(each -> each.continuesAs(task.getId()))
                .min(Comparator.comparing(each -> each.job() == null));
        old.ifPresent(candidates::remove);
        return old;
    }

    /** A task without a job subscribes only after its send. */
    private @Nullable String replyKey(ExecutionEntity token) {
        List<EventSubscriptionEntity> waits = token.getEventSubscriptions();
        return waits.isEmpty()
                ? CorrelationUtil.getCorrelationKey(
                        BpmnXMLConstants.ELEMENT_TRIGGER_EVENT_CORRELATION_PARAMETER, command, token)
                : waits.get(0).getConfiguration();
    }

    private void collectOldTasks() {
        if (unread.isEmpty()) {
            return;
        }
        Map<String, AbstractRuntimeJobEntity> jobs = new HashMap<>();
        cached(AbstractRuntimeJobEntity.class)
                .filter(SendJobs::isSend)
                .forEach(job -> jobs.put(job.getExecutionId(), job));
        // The earlier rounds of a loop have receipts too, so only the latest run counts.
        Map<String, ActivityInstanceEntity> runs = new HashMap<>();
        cached(ActivityInstanceEntity.class)
                .filter(MigratedRequests::isSendTask)
                .sorted(Comparator.comparing(ActivityInstanceEntity::getStartTime))
                .forEach(run -> runs.put(run.getExecutionId(), run));
        Map<String, ExecutionEntity> ended = new HashMap<>();
        cached(ExecutionEntity.class)
                .filter(token ->
                        token.isDeleted() && !token.isInserted() && unread.contains(token.getProcessInstanceId()))
                .forEach(token -> ended.put(token.getId(), token));
        unread.clear();

        for (EventSubscriptionEntity wait :
                cached(EventSubscriptionEntity.class).toList()) {
            ExecutionEntity token = ended.get(wait.getExecutionId());
            if (token != null
                    && token.getCurrentFlowElement() instanceof SendEventServiceTask task
                    && task.isTriggerable()
                    && seenTokens.add(token.getId())) {
                AbstractRuntimeJobEntity job = jobs.get(token.getId());
                ActivityInstanceEntity run = job == null ? runs.get(token.getId()) : null;
                String receipt =
                        run != null && SendReceipt.parse(run.getAssignee()).isPresent() ? run.getAssignee() : null;
                oldTasks.put(
                        Request.of(token, task, wait.getConfiguration()),
                        new OldTask(token.getProcessDefinitionId(), task.getId(), job, receipt));
            }
        }
    }

    private static boolean isSendTask(ActivityInstanceEntity run) {
        return SendReceipt.ACTIVITY_TYPE.equals(run.getActivityType());
    }

    /** Flowable's own search of the cache finds only one implementation of a type. */
    private <T> Stream<T> cached(Class<T> type) {
        return CommandContextUtil.getEntityCache(command).getAllCachedEntities().entrySet().stream()
                .filter(ofClass -> type.isAssignableFrom(ofClass.getKey()))
                .flatMap(ofClass -> ofClass.getValue().values().stream())
                .map(CachedEntity::getEntity)
                .map(type::cast);
    }

    private ProcessEngineConfigurationImpl engine() {
        return CommandContextUtil.getProcessEngineConfiguration(command);
    }
}
