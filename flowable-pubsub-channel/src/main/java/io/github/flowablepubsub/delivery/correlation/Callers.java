package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.store.Triggered;
import java.util.Date;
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

    /** The facts of a root instance. Only the id is known of one that has ended. */
    record Root(
            String id,
            @Nullable String definition,
            @Nullable Date began,
            @Nullable String businessKey,
            @Nullable String tenant) {

        static Root ended(String id) {
            return new Root(id, null, null, null, null);
        }
    }

    /** An instance with the id of its definition, and its root, which is the instance itself if it has no caller. */
    record Hierarchy(String instance, @Nullable String definition, Root root) {

        Triggered.Receiver triggeredAt(@Nullable String activity) {
            return new Triggered.Receiver(instance, activity, definition, root.id(), root.definition());
        }
    }

    private final Receivers receivers;
    private final Map<String, Hierarchy> known = new HashMap<>();

    Callers(Receivers receivers) {
        this.receivers = receivers;
    }

    /** Returns the id of the root instance in a receiver's call hierarchy. */
    String topmost(EventSubscription receiver) {
        return of(receiver).root().id();
    }

    /** Returns the id of the root instance in a process instance's call hierarchy; the given id if it has ended. */
    String topmostOfProcess(String instance) {
        return ofProcess(instance).root().id();
    }

    /** Returns the call hierarchy of a receiver that is no start event. */
    Hierarchy of(EventSubscription receiver) {
        return known.computeIfAbsent(Objects.requireNonNull(Receivers.instance(receiver)), instance -> {
            if (Receivers.isCase(receiver)) {
                Root own = receivers.cases().asRoot(instance);
                return new Hierarchy(instance, own.definition(), ofCase(own));
            }
            // The execution is null if it has ended since the search for receivers.
            ExecutionEntity waiting = receivers.waitingExecution(receiver);
            return hierarchy(instance, waiting == null ? receivers.findExecution(instance) : waiting);
        });
    }

    Hierarchy ofProcess(String instance) {
        return known.computeIfAbsent(instance, id -> hierarchy(id, receivers.findExecution(id)));
    }

    private Hierarchy hierarchy(String instance, @Nullable ExecutionEntity execution) {
        return execution == null
                ? new Hierarchy(instance, null, Root.ended(instance))
                : new Hierarchy(instance, execution.getProcessDefinitionId(), ofExecution(execution));
    }

    private Root ofCase(Root own) {
        return Objects.requireNonNullElse(ofCallback(receivers.cases().callback(own.id())), own);
    }

    private Root ofExecution(ExecutionEntity execution) {
        String rootId =
                Objects.requireNonNullElse(execution.getRootProcessInstanceId(), execution.getProcessInstanceId());
        ExecutionEntity root = receivers.findExecution(rootId);
        if (root == null) {
            return Root.ended(rootId);
        }
        return Objects.requireNonNullElse(
                ofCallback(new Callback(root.getCallbackType(), root.getCallbackId())),
                new Root(
                        rootId,
                        root.getProcessDefinitionId(),
                        root.getStartTime(),
                        root.getBusinessKey(),
                        root.getTenantId()));
    }

    /** Follows Flowable's callback up the call hierarchy, and returns the root instance; null without a caller. */
    private @Nullable Root ofCallback(Callback callback) {
        String type = callback.type();
        String id = callback.id();
        if (id != null && PROCESS_CALLS_CASE.equals(type)) {
            ExecutionEntity caller = receivers.findExecution(id);
            return caller == null ? null : ofExecution(caller);
        }
        boolean byCase = CASE_CALLS_CASE.equals(type) || CASE_CALLS_PROCESS.equals(type);
        String caller =
                id != null && byCase && receivers.hasCases() ? receivers.cases().caseInstanceOf(id) : null;
        return caller == null ? null : ofCase(receivers.cases().asRoot(caller));
    }
}
