package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.channel.pipeline.MessageKeys;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.support.Texts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.flowable.common.engine.impl.history.HistoryLevel;
import org.flowable.engine.history.HistoricProcessInstance;
import org.flowable.engine.history.HistoricProcessInstanceQuery;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.runtime.ProcessInstance;
import org.flowable.engine.runtime.ProcessInstanceQuery;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventsubscription.api.EventSubscription;
import org.flowable.eventsubscription.api.EventSubscriptionQuery;
import org.jspecify.annotations.Nullable;

/**
 * Explains to an operator why a parked message found no receiver. It lists instances that wait for another event with
 * the same correlation key, and instances whose business key is one of the correlation values. It uses only indexed
 * queries, so it finds neither an instance by a variable nor a case by its business key.
 */
final class NoMatchDiagnosis {

    /** The maximum number of results to report from each query. */
    private static final int MAX_FOUND = 3;

    private final Receivers receivers;
    private final ProcessEngineConfigurationImpl engine;
    private final List<String> known = new ArrayList<>();
    private final Set<String> instances = new HashSet<>();

    NoMatchDiagnosis(Receivers receivers) {
        this.receivers = receivers;
        this.engine = receivers.engine();
    }

    /**
     * Describes the earlier deliveries and the instances that have the message's correlation key.
     *
     * @param events the message's events; empty if the message can no longer be read
     * @param byLookup whether the channel's look-up finds the receivers, so that event subscriptions prove nothing
     */
    String describe(InboxSession session, InboxRow message, List<EventInstance> events, boolean byLookup) {
        if (message.correlationKey() != null && message.eventKey() != null) {
            session.inbox().delivered(message).stream()
                    .limit(1)
                    .forEach(newest -> known.add("message " + newest.messageId()
                            + " of this event and key was delivered on " + newest.finishedAt() + " (row " + newest.id()
                            + ")"));
        }
        for (EventInstance event : events) {
            if (!byLookup) {
                findWaiting(event);
            }
            MessageKeys.correlationValues(event).values().stream()
                    .map(Object::toString)
                    .filter(value -> value.length() <= Keys.MAX_LENGTH) // a longer value can't be a business key
                    .distinct()
                    .limit(MAX_FOUND)
                    .forEach(value -> findByBusinessKey(value, event.getTenantId()));
        }
        String key = Texts.printable(String.valueOf(message.correlationKey()))
                + (events.isEmpty() ? "" : Texts.inTenant(events.get(0).getTenantId()));
        if (!known.isEmpty()) {
            return "Known of key " + key + ": " + String.join("; ", known);
        } else if (byLookup) {
            return "No process instance has " + key + " as business key, and no message of this event was delivered"
                    + " with it. Only the look-up can find an instance in another way";
        }
        return "Nothing is known of key " + key + ": no process instance has it as business key, none waits for another"
                + " event with it, and no message of this event was delivered with it";
    }

    private void findWaiting(EventInstance event) {
        if (MessageKeys.present(event).isEmpty()) {
            return;
        }
        EventSubscriptionQuery query = engine.getRuntimeService()
                .createEventSubscriptionQuery()
                .configuration(receivers.wholeKey(event).getValue());
        Receivers.ofTenant(event.getTenantId(), query::tenantId);
        for (EventSubscription other : query.orderByCreateDate().asc().listPage(0, MAX_FOUND)) {
            String instance = Receivers.instance(other);
            if (instance != null) {
                instances.add(instance);
                known.add((Receivers.isCase(other)
                                ? "case instance " + instance + " waits with plan item instance "
                                        + other.getSubScopeId()
                                : "process instance " + instance + " waits at activity " + other.getActivityId())
                        + " for event " + Texts.printable(other.getEventType()) + " with this key");
            }
        }
    }

    private void findByBusinessKey(String value, @Nullable String tenantId) {
        ProcessInstanceQuery running =
                engine.getRuntimeService().createProcessInstanceQuery().processInstanceBusinessKey(value);
        Receivers.ofTenant(tenantId, running::processInstanceTenantId);
        for (ProcessInstance instance : running.listPage(0, MAX_FOUND)) {
            if (instances.add(instance.getId())) {
                List<String> at = engine.getRuntimeService().getActiveActivityIds(instance.getId());
                known.add("process instance " + instance.getId() + " of " + instance.getProcessDefinitionKey()
                        + " has it as business key and is at "
                        + String.join(", ", at.subList(0, Math.min(MAX_FOUND, at.size())))
                        + (at.size() > MAX_FOUND ? " and " + (at.size() - MAX_FOUND) + " more" : ""));
            }
        }
        if (!engine.isDbHistoryUsed() || engine.getHistoryLevel() == HistoryLevel.NONE) {
            return;
        }
        HistoricProcessInstanceQuery ended = engine.getHistoryService()
                .createHistoricProcessInstanceQuery()
                .processInstanceBusinessKey(value)
                .finished();
        Receivers.ofTenant(tenantId, ended::processInstanceTenantId);
        for (HistoricProcessInstance instance :
                ended.orderByProcessInstanceEndTime().desc().listPage(0, MAX_FOUND)) {
            String deleted = instance.getDeleteReason();
            known.add("process instance " + instance.getId() + " of " + instance.getProcessDefinitionKey()
                    + " had it as business key and "
                    + (deleted == null
                            ? "ended at activity " + Objects.requireNonNullElse(instance.getEndActivityId(), "?")
                            : "was deleted (" + Texts.printable(deleted) + ")")
                    + " on " + instance.getEndTime().toInstant());
        }
    }
}
