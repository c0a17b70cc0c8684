package io.github.flowablepubsub.inplace;

import io.github.flowablepubsub.guard.ReadRevisions;
import io.github.flowablepubsub.support.Texts;
import java.util.Objects;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.variable.api.types.ValueFields;
import org.flowable.variable.service.VariableServiceConfiguration;
import org.flowable.variable.service.impl.persistence.entity.VariableInstanceEntity;

/** A variable's value that the application may hold, and change in place. */
final class HeldValue {

    /** Says how the application and the variable came to share the object. */
    enum Origin {
        READ,
        SET,
        START
    }

    final Object value;
    final Origin origin;

    /** Detached, so only its identity and type are current. */
    final VariableInstanceEntity variable;

    /** What the variable's row stored when the value was last read or saved. */
    private StoredValue inRow;

    /** The value at that moment. */
    private StoredValue unchanged;

    private boolean savedInPlace;
    private boolean outdated;

    HeldValue(TrackedValue tracked, Origin origin, StoredValue unchanged) {
        this.value = tracked.value();
        this.variable = tracked.variable();
        this.origin = origin;
        this.inRow = StoredValue.in(variable);
        this.unchanged = unchanged;
    }

    String name() {
        return Texts.printable(variable.getName());
    }

    boolean hasChanged() {
        return !current().equals(unchanged);
    }

    /** Returns whether a change was saved that the application has not set itself. */
    boolean isSavedInPlace() {
        return savedInPlace;
    }

    /** Returns whether a change was not saved, because that would have overwritten a newer value. */
    boolean isOutdated() {
        return outdated;
    }

    boolean hasSameRowAs(HeldValue other) {
        return inRow.equals(other.inRow);
    }

    /** Keeps the changes up to this state from being saved. */
    void ignoreChangesUpTo(StoredValue state) {
        unchanged = state;
    }

    /** Saves the value in the running command, unless it is outdated. */
    void save(ReadRevisions revisions) {
        VariableServiceConfiguration service = service();
        StoredValue current = current();
        ValueFields row = (ValueFields) revisions.reload(variable);
        if (row == null) { // the action has removed the variable, or ended its instance
            row = service.getHistoricVariableInstanceEntityManager()
                    .findHistoricVariableInstanceByVariableInstanceId(variable.getId());
        }
        StoredValue stored = row == null ? inRow : StoredValue.in(row);
        revisions.requireAllCurrent(); // the bytes have a row of their own
        outdated = !stored.equals(inRow) && !stored.equals(current);
        if (outdated) {
            return;
        }
        if (row != null) {
            variable.getType().setValue(value, row);
            savedInPlace = true;
        }
        if (row instanceof VariableInstanceEntity running) {
            running.setProcessDefinitionId(variable.getProcessDefinitionId()); // selects the history level
            service.getInternalHistoryVariableManager()
                    .recordVariableUpdate(running, service.getClock().getCurrentTime());
        }
        inRow = row == null ? current : StoredValue.in(row);
        unchanged = current;
    }

    private StoredValue current() {
        return StoredValue.of(value, variable);
    }

    private VariableServiceConfiguration service() {
        AbstractEngineConfiguration engine = Context.getCommandContext()
                .getEngineConfigurations()
                .getOrDefault(variable.getScopeType(), CommandContextUtil.getProcessEngineConfiguration());
        return (VariableServiceConfiguration) Objects.requireNonNull(
                engine.getServiceConfigurations().get(EngineConfigurationConstants.KEY_VARIABLE_SERVICE_CONFIG));
    }
}
