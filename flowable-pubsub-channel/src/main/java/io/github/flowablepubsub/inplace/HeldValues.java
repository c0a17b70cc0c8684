package io.github.flowablepubsub.inplace;

import io.github.flowablepubsub.guard.LookupMistakeException;
import io.github.flowablepubsub.guard.ReadRevisions;
import io.github.flowablepubsub.inplace.HeldValue.Origin;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.flowable.common.engine.api.query.Query;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.variable.service.impl.persistence.entity.VariableInstanceEntity;
import org.jspecify.annotations.Nullable;

/**
 * Saves the lists, JSON nodes and other variable values that an action changes in place. Flowable watches such a value
 * only until the end of the call that has read or set it.
 */
final class HeldValues {

    private final ReadRevisions revisions;
    private final Consumer<Runnable> writeBack;

    /** In the order in which they were last read, set or saved. Each read of a variable gives another copy. */
    private final List<HeldValue> held = new ArrayList<>();

    HeldValues(ReadRevisions revisions, Consumer<Runnable> writeBack) {
        this.revisions = revisions;
        this.writeBack = writeBack;
    }

    /** Takes over the values of a call that has just been flushed. */
    void noteCall(CommandContext call, Command<?> command, @Nullable Object result) {
        boolean mayReturnValues = result != null || Commands.isCustom(command);
        Origin ofNewValues = Commands.isStart(command) ? Origin.START : Origin.SET;
        Set<String> seen = new HashSet<>();
        for (TrackedValue tracked : TrackedValue.allOf(call)) {
            // Flowable reads an existing variable before it sets it, so the first tracked value is the stored one.
            boolean read = seen.add(tracked.variable().getId()) && tracked.existedBefore();
            if (tracked.isReplaced()) {
                noteReplaced(tracked.variable());
            } else if ((!read || mayReturnValues) && !tracked.isOnlyAQueryResult()) {
                hold(tracked, read ? Origin.READ : ofNewValues, StoredValue.of(tracked.value(), tracked.variable()));
            }
        }
    }

    /** Takes over the values that were read since the last call, and may have been changed already. */
    void noteLazyLoads(CommandContext delivery) {
        for (TrackedValue tracked : TrackedValue.allOf(delivery)) {
            if (tracked.isReplaced()) {
                noteReplaced(tracked.variable());
            } else if (!tracked.variable().isDeleted()) {
                hold(tracked, Origin.READ, StoredValue.in(tracked.variable()).afterRoundTrip(tracked.variable()));
            }
        }
    }

    /** A new object ends the variable's tie to its earlier copies. Setting one of those copies does not. */
    private void noteReplaced(VariableInstanceEntity variable) {
        List<HeldValue> copies =
                held.stream().filter(copy -> belongsTo(copy, variable)).toList();
        HeldValue set = copies.stream()
                .filter(copy -> copy.value == variable.getCachedValue())
                .findFirst()
                .orElse(null);
        if (set == null) {
            held.removeAll(copies);
        } else if (copies.subList(copies.indexOf(set), copies.size()).stream()
                .anyMatch(newer -> newer.isSavedInPlace() && !newer.hasSameRowAs(set))) {
            throw outdated(set);
        }
    }

    private void hold(TrackedValue tracked, Origin origin, StoredValue unchanged) {
        boolean wasRead = false;
        for (HeldValue same :
                held.stream().filter(copy -> copy.value == tracked.value()).toList()) {
            wasRead |= same.origin == Origin.READ;
            if (belongsTo(same, tracked.variable())) {
                held.remove(same);
            } else if (same.isSavedInPlace() && same.origin != Origin.READ) {
                throw refilled(same);
            } else {
                same.ignoreChangesUpTo(unchanged); // they were made for this call's variable, or by its steps
            }
        }
        if (!tracked.variable().isDeleted()) {
            held.add(new HeldValue(tracked, wasRead ? Origin.READ : origin, unchanged));
        }
    }

    /**
     * Saves the changed values before a call. A series of starts and queries leaves the values of earlier starts alone:
     * the application may refill them for the next start, and comparing them all would take quadratic time.
     */
    void saveBefore(Command<?> command) {
        boolean inSeries = Commands.isStart(command) || command instanceof Query;
        save(copy -> !(inSeries && copy.origin == Origin.START));
    }

    /** Saves the changed values. An outdated one fails only now, because the action could have set it itself. */
    void saveAtEnd() {
        save(copy -> true);
        held.stream().filter(HeldValue::isOutdated).findFirst().ifPresent(copy -> {
            throw outdated(copy);
        });
    }

    private void save(Predicate<HeldValue> which) {
        for (HeldValue changed :
                held.stream().filter(which).filter(HeldValue::hasChanged).toList()) {
            writeBack.accept(() -> changed.save(revisions));
            held.remove(changed);
            held.add(changed);
        }
    }

    private static boolean belongsTo(HeldValue copy, VariableInstanceEntity variable) {
        return copy.variable.getId().equals(variable.getId());
    }

    private static LookupMistakeException outdated(HeldValue copy) {
        return InPlaceErrors.mistake("The action changed or set an outdated value of the variable " + copy.name()
                + ", and was rolled back. Read the variable again after each change, and save it with setVariable");
    }

    private static LookupMistakeException refilled(HeldValue copy) {
        return InPlaceErrors.mistake("The action set the variable " + copy.name()
                + ", changed that object, and then used it for another variable. It was rolled back, because the"
                + " change may be meant for either. Pass a new object to each start or setVariable");
    }
}
