package io.github.flowablepubsub.guard;

import java.util.List;
import java.util.Map;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.interceptor.CommandContextCloseListener;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.variable.service.impl.persistence.entity.VariableInstanceEntity;
import org.flowable.variable.service.impl.types.TraceableVariablesCommandContextCloseListener;

/** A value that Flowable watches for changes in place, because a command has read or set it. */
record TrackedValue(Object value, VariableInstanceEntity variable) {

    /** Returns the command's values in the order in which they were read or set, and stops Flowable from watching them. */
    static List<TrackedValue> takeFrom(CommandContext command) {
        return takeListeners(command).stream()
                .map(listener -> Fields.of(Fields.of(listener).getValue("traceableObject")))
                .map(fields -> new TrackedValue(fields.getValue("tracedObject"), (VariableInstanceEntity)
                        fields.getValue("variableInstanceEntity")))
                .toList();
    }

    /** Lets Flowable save the command's changed values now, instead of at its end. */
    static void saveAllOf(CommandContext command) {
        takeListeners(command).forEach(listener -> listener.closing(command));
    }

    /** At the commit, the listeners would run on detached variables, and overwrite the history of later calls. */
    private static List<CommandContextCloseListener> takeListeners(CommandContext command) {
        List<CommandContextCloseListener> listeners = command.getCloseListeners().stream()
                .filter(TraceableVariablesCommandContextCloseListener.class::isInstance)
                .toList();
        command.getCloseListeners().removeIf(TraceableVariablesCommandContextCloseListener.class::isInstance);
        return listeners;
    }

    boolean isReplaced() {
        return value != variable.getCachedValue();
    }

    /** Returns whether the variable had a value of this type before the command. */
    boolean existedBefore() {
        return !variable.isInserted()
                && (!(variable.getOriginalPersistentState() instanceof Map<?, ?> before)
                        || variable.getTypeName().equals(before.get("typeName")));
    }

    /** Flowable never saves a text value that a query has included, so the application may use it as its own. */
    boolean isOnlyAQueryResult() {
        return CommandContextUtil.getEntityCache().findInCache(variable.getClass(), variable.getId()) == null
                && variable.getBytes() == null;
    }
}
