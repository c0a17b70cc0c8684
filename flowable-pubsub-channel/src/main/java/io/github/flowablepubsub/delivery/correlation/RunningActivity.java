package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import java.util.Comparator;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.persistence.cache.EntityCache;
import org.flowable.engine.impl.persistence.entity.ActivityInstanceEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.runtime.ActivityInstance;
import org.jspecify.annotations.Nullable;

/** Finds the activity at which a delivery has failed or hangs: the unfinished activity that started last. */
@Internal
public final class RunningActivity {

    /**
     * The activity types that are wait states. Such an unfinished activity may just be where an earlier receiver of the
     * same message stopped, and not where the delivery failed.
     */
    private static final Set<String> WAIT_STATES = Set.of(
            "userTask", "receiveTask", "intermediateCatchEvent", "boundaryEvent", "eventBasedGateway", "startEvent");

    private static final Comparator<ActivityInstance> WITHIN_INSTANCE = Comparator.comparing(
                    ActivityInstance::getStartTime)
            .thenComparing(ActivityInstance::getTransactionOrder, Comparator.nullsFirst(Comparator.naturalOrder()));

    /**
     * Orders the activities of different instances by start time. Ties are broken by type, because start times are in
     * milliseconds, and Flowable numbers the activities of each instance separately.
     */
    private static final Comparator<ActivityInstance> ACROSS_INSTANCES = Comparator.comparing(
                    ActivityInstance::getStartTime)
            .thenComparing(activity -> !WAIT_STATES.contains(activity.getActivityType()))
            .thenComparing(activity -> activity.getCalledProcessInstanceId() == null);

    private RunningActivity() {}

    /** Returns the id of the activity that is running in the current engine command; null if there is none. */
    public static @Nullable String id() {
        return id(CommandContextUtil.getEntityCache(Context.getCommandContext()));
    }

    /**
     * Returns the id of the activity that is running in the command that owns this entity cache; null if there is none.
     */
    public static @Nullable String id(EntityCache entities) {
        return entities.findInCache(ActivityInstanceEntity.class).stream()
                .filter(activity -> activity.getEndTime() == null)
                // Skip new boundary events: Flowable starts them after their activity, but before its code runs.
                .filter(activity -> !(activity.isInserted() && "boundaryEvent".equals(activity.getActivityType())))
                .collect(Collectors.<ActivityInstance, String, ActivityInstance>toMap(
                        ActivityInstance::getProcessInstanceId,
                        activity -> activity,
                        BinaryOperator.maxBy(WITHIN_INSTANCE)))
                .values()
                .stream()
                .max(ACROSS_INSTANCES)
                .map(ActivityInstance::getActivityId)
                .orElse(null);
    }
}
