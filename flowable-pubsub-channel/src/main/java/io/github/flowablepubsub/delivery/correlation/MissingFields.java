package io.github.flowablepubsub.delivery.correlation;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.github.flowablepubsub.delivery.correlation.Fanout.Target;
import io.github.flowablepubsub.delivery.correlation.Ignored.Code;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.delivery.correlation.TriggerChecks.Subject;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.Receiver;
import io.github.flowablepubsub.model.definitions.StoredProcesses;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.LeftoverMapper.SetFields;
import io.github.flowablepubsub.support.version.BpmnElements;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.bpmn.model.Event;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.eventregistry.model.EventPayload;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * Parks a plain BPMN message that lacks a field whose variable still has an earlier message's value. Flowable leaves
 * that variable as it is, so the next step would use the value again. A value that the application has set may last.
 *
 * <p>Each delivered row has a hash of each value that it has set. If the inbox no longer has such a row, although the
 * instance has received the message before, any value may be that message's.
 */
record MissingFields(Receivers receivers, Findings findings) {

    /** What a model writes to reset a variable. An earlier message's equal value can't be told from that. */
    private static final Set<String> EMPTY = Set.of("", "0", "0.0", "false", "[]", "{}");

    /** As many as fit into MySQL's type {@code text}. */
    private static final int MAX_HASHES = 7000;

    @Nullable
    Undelivered check(Subject subject, Target target) {
        EventSubscription to = target.to();
        ExecutionEntity waiting = to.getExecutionId() == null ? null : receivers.waitingExecution(to);
        if (!(target.route() instanceof BpmnMessageRoute route) || waiting == null) {
            return null;
        }
        Map<String, String> kept = keptValues(route, waiting);
        Receiver element = kept.isEmpty() ? null : receivers.receiver(to);
        if (element == null
                || BpmnElements.hasInParameters(waiting.getCurrentFlowElement()) // they set their variables to null
                || findings.isIgnored(Code.UNKNOWN_FIELD, to, element.id())) {
            return null;
        }
        kept.keySet().removeIf(field -> findings.isIgnored(Code.UNKNOWN_FIELD, to, element.idOf(field)));
        if (kept.isEmpty()) {
            return null;
        }
        List<SetFields> earlier =
                InboxSession.of(Context.getCommandContext()).leftovers().setFields(waiting.getProcessInstanceId());
        List<String> stale = kept.keySet().stream()
                .filter(field -> earlier.stream().anyMatch(row -> row.hashes().contains(kept.get(field))))
                .toList();
        if (!stale.isEmpty()) {
            return parked(to, element, stale, "still has");
        }
        boolean forgotten = earlier.stream().noneMatch(row -> route.isSameMessage(row.eventKey()))
                && elementsOf(to.getEventName(), waiting.getProcessDefinitionId())
                        .anyMatch(each -> new AnsweredWaits(receivers.engine().getRuntimeService()).include(to, each));
        return forgotten ? parked(to, element, List.copyOf(kept.keySet()), "may still have") : null;
    }

    /** Returns the hash of each variable that the message would leave as it is. Flowable loads the variables anyway. */
    private static Map<String, String> keptValues(BpmnMessageRoute route, ExecutionEntity waiting) {
        Map<String, String> kept = new LinkedHashMap<>();
        Set<String> present = route.fields().keySet();
        for (EventPayload field : route.model == null ? List.<EventPayload>of() : route.model.getPayload()) {
            Object value = present.contains(field.getName()) ? null : waiting.getVariable(field.getName());
            if (value != null && !EMPTY.contains(value.toString())) {
                kept.put(field.getName(), hash(field.getName(), value));
            }
        }
        return kept;
    }

    private Undelivered parked(EventSubscription to, Receiver element, List<String> fields, String has) {
        return Outcome.undelivered(
                Reason.MISSING_FIELD,
                ErrorText.of("It lacks field " + String.join(", ", fields) + ", whose variable " + has
                        + " the value of an earlier message: "
                        + receivers.details(to).describe()
                        + ". If the value is meant to last, "
                        + findings.howToIgnore(
                                Code.UNKNOWN_FIELD, to, fields.stream().map(element::idOf))));
    }

    /** Returns the hashes of the values that a delivery sets, for its row; null unless it is a plain BPMN message. */
    static @Nullable String hashesOf(List<Target> targets) {
        List<Route> routes = targets.stream()
                .filter(target -> target.route() instanceof BpmnMessageRoute && mayComeAgain(target.to()))
                .map(Target::route)
                .distinct()
                .toList();
        return routes.isEmpty()
                ? null
                : routes.stream()
                        .flatMap(route -> route.event.getPayloadInstances().stream())
                        .filter(field -> field.getValue() != null)
                        .map(field -> hash(field.getDefinitionName(), field.getValue()))
                        .distinct()
                        .limit(MAX_HASHES)
                        .collect(Collectors.joining(" "));
    }

    /** The values of a start message are the instance's own, unless the process also waits for that message. */
    private static boolean mayComeAgain(EventSubscription to) {
        return to.getExecutionId() != null
                || !elementsOf(to.getEventName(), to.getProcessDefinitionId()).allMatch(Bpmn::isProcessStart);
    }

    /**
     * Stored format. Of a JSON value only the name counts, because its text changes when Flowable stores it, and when a
     * step changes one of its properties.
     */
    private static String hash(String field, Object value) {
        boolean scalar = value instanceof String || value instanceof Number || value instanceof Boolean;
        return Hashing.murmur3_32_fixed()
                .hashString(scalar ? field + "=" + value : field, UTF_8)
                .toString();
    }

    private static Stream<Event> elementsOf(String message, String definition) {
        return StoredProcesses.process(definition).stream()
                .flatMap(process -> process.findFlowElementsOfType(Event.class, true).stream())
                .filter(element -> {
                    Receiver receiver = Bpmn.receiver(element);
                    return receiver != null && receiver.mayReceive(message, /* asPlainMessage= */ true);
                });
    }
}
