package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.store.SendReceipt;
import java.util.List;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.persistence.cache.EntityCache;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.persistence.entity.ActivityInstanceEntity;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.impl.util.ProcessDefinitionUtil;
import org.jspecify.annotations.Nullable;

/**
 * Records the send on the activity instance of the running send task, in the task's transaction. For a task with
 * {@code sendSynchronously} this costs no extra SQL statement, because the activity instance is not inserted yet.
 */
final class SendReceipts {

    /** The attribute of the command context that holds the execution whose send job is running. */
    static final String SENDER = SendReceipts.class.getName();

    private SendReceipts() {}

    /** Records that Pub/Sub has confirmed the task's event, or will have once the event has left the outbox. */
    static void record(ActivityInstanceEntity task, String channel) {
        ProcessEngineConfigurationImpl engine = CommandContextUtil.getProcessEngineConfiguration();
        String channels = SendReceipt.parse(task.getAssignee())
                .map(earlier -> earlier.channels() + "," + channel)
                .orElse(channel);
        task.setAssignee(new SendReceipt(engine.getClock().getCurrentTime().toInstant(), channels).text());
        engine.getHistoryManager().updateHistoricActivityInstance(task);
    }

    /** Returns null if the event comes from a case, or from code that calls the event registry. */
    static @Nullable ActivityInstanceEntity runningTask(String channel, String event) {
        CommandContext command = Context.getCommandContext();
        if (command == null) {
            return null;
        }
        if (command.getAttribute(SENDER) instanceof ExecutionEntity sender) {
            return CommandContextUtil.getActivityInstanceEntityManager(command).findUnfinishedActivityInstance(sender);
        }
        // Flowable does not tell the channel which task is sending. Without a job, the sender is a send task that this
        // command has started, and that has no SendReceipt yet.
        List<ActivityInstanceEntity> begun =
                command.getSession(EntityCache.class).findInCache(ActivityInstanceEntity.class).stream()
                        .filter(task -> task.isInserted() && task.getEndTime() == null)
                        .filter(task -> sendsSynchronously(task, event) && !isConfirmedBy(task, channel))
                        .toList();
        return begun.size() == 1 ? begun.get(0) : null;
    }

    private static boolean sendsSynchronously(ActivityInstanceEntity task, String event) {
        return SendReceipt.ACTIVITY_TYPE.equals(task.getActivityType())
                && ProcessDefinitionUtil.getProcess(task.getProcessDefinitionId())
                                .getFlowElement(task.getActivityId(), true)
                        instanceof SendEventServiceTask model
                && model.isSendSynchronously()
                && event.equals(model.getEventType());
    }

    private static boolean isConfirmedBy(ActivityInstanceEntity task, String channel) {
        return SendReceipt.parse(task.getAssignee())
                .filter(receipt -> List.of(receipt.channels().split(",", -1)).contains(channel))
                .isPresent();
    }
}
