package io.github.flowablepubsub.delivery.correlation;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * Finds the root instance of a call hierarchy, by following call activities, process tasks and case tasks upwards.
 * Caches the result for each instance. Confined to one thread.
 */
final class Callers {

    // Copies of Flowable's callback type constants, whose class is missing without a CMMN engine.
    private static final String CASE_CALLS_CASE = "cmmn-1.1-to-cmmn-1.1-child-case";
    private static final String CASE_CALLS_PROCESS = "cmmn-1.1-to-bpmn-2.0-child-process";
    private static final String PROCESS_CALLS_CASE = "bpmn-2.0-to-cmmn-1.1-child-case";

    /**
     * Flowable's reference from a called instance to its caller: the execution or plan item instance that waits for the
     * called instance to end.
     */
    record Callback(@Nullable String type, @Nullable String id) {}

    private final Receivers receivers;
    private final Map<String, String> known = new HashMap<>();

    Callers(Receivers receivers) {
        this.receivers = receivers;
    }

    /**
     * Returns the id of the root instance in a receiver's call hierarchy, which is the receiver's own instance if there
     * is no caller.
     */
    String topmost(EventSubscription receiver) {
        return known.computeIfAbsent(
                Objects.requireNonNull(Receivers.instance(receiver)),
                instance -> Receivers.isCase(receiver) ? ofCase(instance) : ofProcess(instance, receiver));
    }

    /** Returns the id of the root instance in a process instance's call hierarchy; the given id if it has ended. */
    String topmostOfProcess(String instance) {
        return Objects.requireNonNullElse(ofExecution(receivers.findExecution(instance)), instance);
    }

    private String ofProcess(String instance, EventSubscription receiver) {
        // The execution is null if it has ended since the search for receivers.
        ExecutionEntity waiting = receivers.waitingExecution(receiver);
        return Objects.requireNonNullElse(
                ofExecution(waiting == null ? receivers.findExecution(instance) : waiting), instance);
    }

    private String ofCase(String caseInstance) {
        return Objects.requireNonNullElse(ofCallback(receivers.cases().callback(caseInstance)), caseInstance);
    }

    private @Nullable String ofExecution(@Nullable ExecutionEntity execution) {
        if (execution == null) {
            return null;
        }
        String rootId =
                Objects.requireNonNullElse(execution.getRootProcessInstanceId(), execution.getProcessInstanceId());
        ExecutionEntity root = receivers.findExecution(rootId);
        return root == null
                ? rootId
                : Objects.requireNonNullElse(
                        ofCallback(new Callback(root.getCallbackType(), root.getCallbackId())), rootId);
    }

    /** Follows Flowable's callback up the call hierarchy, and returns the root instance's id; null without a caller. */
    private @Nullable String ofCallback(Callback callback) {
        String type = callback.type();
        String id = callback.id();
        if (id != null && PROCESS_CALLS_CASE.equals(type)) {
            return ofExecution(receivers.findExecution(id));
        }
        boolean byCase = CASE_CALLS_CASE.equals(type) || CASE_CALLS_PROCESS.equals(type);
        String caller =
                id != null && byCase && receivers.hasCases() ? receivers.cases().caseInstanceOf(id) : null;
        return caller == null ? null : ofCase(caller);
    }
}
