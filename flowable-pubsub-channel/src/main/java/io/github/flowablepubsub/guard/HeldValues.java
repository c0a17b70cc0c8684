package io.github.flowablepubsub.guard;

import com.google.common.collect.Sets;
import io.github.flowablepubsub.support.Texts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.ibatis.reflection.MetaObject;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.interceptor.CommandContextCloseListener;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.variable.service.VariableServiceConfiguration;
import org.flowable.variable.service.impl.persistence.entity.HistoricVariableInstanceEntity;
import org.flowable.variable.service.impl.persistence.entity.VariableInstanceEntity;
import org.flowable.variable.service.impl.types.TraceableVariablesCommandContextCloseListener;

/**
 * Saves the lists, JSON nodes and other variable values that an action changes in place. Flowable tracks such a value
 * only until the end of the call that has read or set it.
 */
final class HeldValues {

    /** A value that the application may hold, and the detached variable that it belongs to. */
    private static final class Copy {
        final Object value;
        final VariableInstanceEntity variable;

        /** What the variable's row stored when the value was last read or saved. */
        StoredValue inRow;

        /** The value at that moment. */
        StoredValue unchanged;

        Copy(Object value, VariableInstanceEntity variable, StoredValue unchanged) {
            this.value = value;
            this.variable = variable;
            this.inRow = StoredValue.in(variable);
            this.unchanged = unchanged;
        }

        StoredValue current() {
            return StoredValue.of(value, variable);
        }

        boolean isOutdatedBy(StoredValue nowInRow) {
            return !nowInRow.equals(inRow) && !nowInRow.equals(current());
        }
    }

    /** What one of Flowable's close listeners tracks. */
    private record Tracked(Object value, VariableInstanceEntity variable) {
        static Tracked by(CommandContextCloseListener tracker) {
            MetaObject fields = Fields.of(Fields.of(tracker).getValue("traceableObject"));
            return new Tracked(fields.getValue("tracedObject"), (VariableInstanceEntity)
                    fields.getValue("variableInstanceEntity"));
        }

        boolean isReplaced() {
            return value != variable.getCachedValue();
        }

        /** Flowable never saves a text value that a query has included, so the application may use it as its own. */
        boolean isOnlyAQueryResult() {
            return CommandContextUtil.getEntityCache().findInCache(variable.getClass(), variable.getId()) == null
                    && variable.getBytes() == null;
        }
    }

    private final ReadRevisions revisions;
    private final Consumer<Runnable> inOwnCommand;
    private final Map<String, List<Copy>> copiesByVariable = new LinkedHashMap<>();

    /** The values that were read from a row. The application has created all others. */
    private final Set<Object> loaded = Sets.newIdentityHashSet();

    /** The variable into which each of the application's own objects was saved after a change in place. */
    private final IdentityHashMap<Object, VariableInstanceEntity> ownObjects = new IdentityHashMap<>();

    HeldValues(ReadRevisions revisions, Consumer<Runnable> inOwnCommand) {
        this.revisions = revisions;
        this.inOwnCommand = inOwnCommand;
    }

    /**
     * Removes and returns the listeners with which Flowable tracks values. At the commit, they would run on detached
     * variables, and overwrite the history of later calls.
     */
    static List<CommandContextCloseListener> takeTrackers(CommandContext command) {
        List<CommandContextCloseListener> trackers = command.getCloseListeners().stream()
                .filter(TraceableVariablesCommandContextCloseListener.class::isInstance)
                .toList();
        command.getCloseListeners().removeIf(TraceableVariablesCommandContextCloseListener.class::isInstance);
        return trackers;
    }

    /** Takes over the values of a call that has just been flushed. */
    void noteCall(CommandContext call) {
        note(
                takeTrackers(call).stream()
                        .map(Tracked::by)
                        .filter(tracked -> !tracked.isOnlyAQueryResult())
                        .toList(),
                tracked -> StoredValue.of(tracked.value(), tracked.variable()));
    }

    /** Takes over the values that were read since the last call, and may have been changed already. */
    void noteLazyLoads(CommandContext delivery) {
        note(takeTrackers(delivery).stream().map(Tracked::by).toList(), tracked -> StoredValue.in(tracked.variable())
                .afterRoundTrip(tracked.variable()));
    }

    private void note(List<Tracked> values, Function<Tracked, StoredValue> unchanged) {
        Set<String> seen = new HashSet<>();
        for (Tracked tracked : values) {
            VariableInstanceEntity variable = tracked.variable();
            // Flowable reads an existing variable before it sets it, so the first tracked value is the stored one.
            if (seen.add(variable.getId()) && !variable.isInserted()) {
                loaded.add(tracked.value());
            }
            if (tracked.isReplaced()) {
                copiesByVariable.remove(variable.getId());
            } else if (!variable.isDeleted()) {
                requireNotReused(tracked);
                List<Copy> copies = copiesByVariable.computeIfAbsent(variable.getId(), id -> new ArrayList<>());
                copies.removeIf(copy -> copy.value == tracked.value());
                copies.add(new Copy(tracked.value(), variable, unchanged.apply(tracked)));
            }
        }
    }

    /** If the application refills one object for several variables, the change may not be meant for the earlier one. */
    private void requireNotReused(Tracked tracked) {
        VariableInstanceEntity earlier = ownObjects.get(tracked.value());
        if (earlier != null && !earlier.getId().equals(tracked.variable().getId())) {
            throw new LookupMistakeException("The action set the variable " + Texts.printable(earlier.getName())
                    + ", changed that object, and then used it for another variable. It was rolled back, because the"
                    + " change may be meant for either. Pass a new object to each start or setVariable");
        }
    }

    /** Saves the changed values. An outdated copy is left for now, because the action may yet set it itself. */
    void save() {
        changed().forEach(copy -> inOwnCommand.accept(() -> saveUnlessOutdated(copy)));
    }

    /** Saves the changed values, and throws if one is outdated. */
    void saveAtEnd() {
        for (Copy copy : changed()) {
            inOwnCommand.accept(() -> {
                if (!saveUnlessOutdated(copy)) {
                    throw new LookupMistakeException("The action changed an outdated value of the variable "
                            + Texts.printable(copy.variable.getName()) + " in place, and was rolled back. Read the"
                            + " variable again after the call that has changed it, and save it with setVariable");
                }
            });
        }
    }

    private List<Copy> changed() {
        return copiesByVariable.values().stream()
                .flatMap(List::stream)
                .filter(copy -> !copy.current().equals(copy.unchanged))
                .toList();
    }

    /** Returns false if the variable has changed since the copy was read, so that saving would lose that change. */
    private boolean saveUnlessOutdated(Copy copy) {
        VariableInstanceEntity variable = (VariableInstanceEntity) revisions.reload(copy.variable);
        if (variable == null) {
            return saveInHistoryUnlessOutdated(copy);
        }
        StoredValue inRow = StoredValue.in(variable);
        revisions.requireAllCurrent(); // the bytes have a row of their own
        if (copy.isOutdatedBy(inRow)) {
            return false;
        }
        if (!loaded.contains(copy.value)) {
            ownObjects.put(copy.value, variable);
        }
        variable.setProcessDefinitionId(copy.variable.getProcessDefinitionId()); // selects the history level
        variable.setValue(copy.value);
        VariableServiceConfiguration service = serviceOf(variable);
        service.getInternalHistoryVariableManager()
                .recordVariableUpdate(variable, service.getClock().getCurrentTime());
        return true;
    }

    /** After the action has ended the variable's instance, only the history has the variable. */
    private boolean saveInHistoryUnlessOutdated(Copy copy) {
        HistoricVariableInstanceEntity history = serviceOf(copy.variable)
                .getHistoricVariableInstanceEntityManager()
                .findHistoricVariableInstanceByVariableInstanceId(copy.variable.getId());
        if (history != null && loaded.contains(copy.value)) {
            if (copy.isOutdatedBy(StoredValue.in(history))) {
                return false;
            }
            copy.variable.getType().setValue(copy.value, history);
        }
        copy.unchanged = copy.current();
        copy.inRow = copy.unchanged;
        return true;
    }

    private static VariableServiceConfiguration serviceOf(VariableInstanceEntity variable) {
        AbstractEngineConfiguration engine = Context.getCommandContext()
                .getEngineConfigurations()
                .getOrDefault(variable.getScopeType(), CommandContextUtil.getProcessEngineConfiguration());
        return (VariableServiceConfiguration) Objects.requireNonNull(
                engine.getServiceConfigurations().get(EngineConfigurationConstants.KEY_VARIABLE_SERVICE_CONFIG));
    }
}
