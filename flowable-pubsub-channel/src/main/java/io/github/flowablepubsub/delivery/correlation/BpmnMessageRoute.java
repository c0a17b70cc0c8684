package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.channel.ChannelConfig.BpmnMessageTarget;
import io.github.flowablepubsub.channel.pipeline.MessageKeys;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.EngineMapper;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.MatchKeys;
import io.github.flowablepubsub.store.VariableValue;
import io.github.flowablepubsub.support.Texts;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.runtime.ProcessInstanceBuilder;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.model.EventModel;
import org.flowable.eventsubscription.api.EventSubscription;
import org.flowable.eventsubscription.service.EventSubscriptionService;
import org.jspecify.annotations.Nullable;

/**
 * Routes an event as a plain BPMN message: to the waiting instances whose process variable or business key equals the
 * event's correlation value or, if there are none, to the definition's message start event.
 */
final class BpmnMessageRoute extends Route {

    /** The length of Flowable's {@code BUSINESS_KEY_} columns. */
    private static final int MAX_BUSINESS_KEY = 255;

    private final BpmnMessageTarget target;
    private final @Nullable Object value;

    /** The correlation value as a process variable stores it; null if it is absent, or can't be compared. */
    private final @Nullable VariableValue comparable;

    /**
     * The id of the instance that an earlier search for this message found, if any. That instance is checked first,
     * because searching all instances needs a table scan.
     */
    private final @Nullable String foundBefore;

    BpmnMessageRoute(
            Receivers receivers,
            BpmnMessageTarget target,
            EventInstance event,
            Set<String> parameters,
            @Nullable EventModel model,
            @Nullable String foundBefore) {
        super(receivers, event, parameters, model);
        this.foundBefore = foundBefore;
        this.target = target;
        this.value = MessageKeys.correlationValues(event).values().stream()
                .findFirst()
                .orElse(null);
        this.comparable = value == null ? null : VariableValue.of(value);
    }

    @Override
    @Nullable
    String validationError() {
        if (target.messageOf(event.getEventKey()) == null) {
            return "Event " + event.getEventKey() + " is not listed in the channel's correlation.messageNames. Add it"
                    + " with the name of its BPMN message, then retry this message. If no process needs the event,"
                    + " discard this message, and drop further ones with eventFilter";
        } else if (parameters.size() > 1) {
            return "Event " + event.getEventKey() + " has " + parameters.size() + " correlation parameters ("
                    + String.join(", ", parameters) + "), but the channel's correlation compares one with "
                    + target.comparedWith() + ". Keep one of them in the event definition, then retry this message";
        }
        return value == null ? null : valueError(value);
    }

    private @Nullable String valueError(Object value) {
        String subject = "The correlation value of event " + event.getEventKey();
        String unfit = target.businessKey() && value instanceof String text ? businessKeyError(text) : null;
        if (unfit != null) {
            return subject + " can't be a business key: " + unfit + ". Edit the message, or fix the publisher";
        } else if (comparable != null) {
            return null;
        }
        return subject + " can't be compared with " + target.comparedWith() + ": it is "
                + (value instanceof String text
                        ? "a text of " + text.length() + " characters, at most " + VariableValue.MAX_TEXT
                                + " are possible"
                        : "neither string, integer, long, double nor boolean, but a "
                                + value.getClass().getSimpleName());
    }

    /** Returns why Flowable's column can't hold this business key; null if it can. */
    private @Nullable String businessKeyError(String key) {
        if (key.length() > MAX_BUSINESS_KEY) {
            return "it has " + key.length() + " characters, at most " + MAX_BUSINESS_KEY + " are possible";
        }
        boolean mySql = receivers.engine().getDatabaseType().equals("mysql");
        return key.equals(mySql ? Texts.inBasicPlane(key) : Texts.storable(key))
                ? null
                : "it has a character that Flowable's tables can't store";
    }

    /** Returns the name of the BPMN message that the event maps to. The event must have passed validation. */
    private String message() {
        return Objects.requireNonNull(target.messageOf(event.getEventKey()));
    }

    /** Returns whether the channel delivers the given event as the same BPMN message as this one. */
    boolean isSameMessage(String eventKey) {
        return message().equals(target.messageOf(eventKey));
    }

    /**
     * Returns whether the channel uses the correlation value as business key, but the event has no correlation value.
     */
    private boolean lacksBusinessKey() {
        return target.businessKey() && value == null;
    }

    @Override
    List<EventSubscription> find() {
        EngineMapper mapper = InboxSession.of(Context.getCommandContext()).engine();
        List<String> ids = waiting(mapper);
        if (ids.isEmpty() && !lacksBusinessKey()) {
            ids = mapper.starts(message(), target.processDefinitionKey(), event.getTenantId());
        }
        EventSubscriptionService subscriptions =
                receivers.engine().getEventSubscriptionServiceConfiguration().getEventSubscriptionService();
        return ids.stream()
                .<EventSubscription>map(subscriptions::findById)
                .filter(Objects::nonNull) // null if the event subscription has just been deleted
                .toList();
    }

    /**
     * Returns the ids of the event subscriptions whose instance has the event's correlation value as its variable or
     * business key.
     */
    private List<String> waiting(EngineMapper mapper) {
        String process = target.processDefinitionKey();
        String variable = target.variable();
        String tenant = event.getTenantId();
        if (comparable == null) {
            return List.of();
        } else if (variable == null) {
            String key = String.valueOf(value);
            return exactly(key, mapper.receiversByBusinessKey(message(), process, key, tenant));
        }
        String text = comparable.text();
        List<String> ids = foundBefore == null
                ? List.of()
                : exactly(text, mapper.receivers(message(), process, variable, comparable, tenant, foundBefore));
        return ids.isEmpty()
                ? exactly(text, mapper.receivers(message(), process, variable, comparable, tenant, null))
                : ids;
    }

    /**
     * Keeps only exact text matches, because the database's collation may ignore case or trailing blanks. Keeps all
     * matches if the text is null, as for a numeric value.
     */
    private static List<String> exactly(@Nullable String text, List<EngineMapper.Receiver> matches) {
        return matches.stream()
                .filter(found -> text == null || text.equals(found.text()))
                .map(EngineMapper.Receiver::subscriptionId)
                .toList();
    }

    @Override
    Outcome.Undelivered noMatch() {
        String process = target.processDefinitionKey();
        if (comparable != null) {
            String place = target.findsByBusinessKey()
                    ? "as business key"
                    : "in process variable " + target.variable() + ", of type " + comparable.type() + ",";
            return Outcome.noMatch(
                    "message " + message() + " of process " + process + " with the event's value " + place, awaited());
        }
        String missing = parameters.isEmpty()
                ? "correlation parameter"
                : "value for correlation parameter " + String.join(", ", parameters);
        String purpose = lacksBusinessKey()
                ? " to use as business key"
                : " to compare with " + target.comparedWith() + ", and process " + process
                        + " does not start with message " + message();
        return Outcome.undelivered(
                Reason.NO_CORRELATION_VALUE,
                ErrorText.of("Event " + event.getEventKey() + " has no " + missing + purpose));
    }

    @Override
    MatchKeys awaited() {
        String process = target.processDefinitionKey();
        String variable = target.variable();
        Set<String> configurations = new HashSet<>();
        configurations.add(MatchKeys.ofStart(process));
        if (comparable != null) {
            configurations.add(
                    variable == null
                            ? MatchKeys.ofBusinessKey(process, String.valueOf(value))
                            : MatchKeys.ofVariable(process, variable, comparable));
        }
        return new MatchKeys(message(), configurations);
    }

    @Override
    boolean deliver(EventSubscription to) {
        Map<String, @Nullable Object> variables = fields();
        if (value != null && target.variable() != null) {
            variables.put(target.variable(), value);
        }
        RuntimeService runtime = receivers.engine().getRuntimeService();
        if (to.getExecutionId() != null) {
            receivers.requireSubscribed(to);
            runtime.messageEventReceived(to.getEventName(), to.getExecutionId(), variables);
        } else {
            ProcessInstanceBuilder start = runtime.createProcessInstanceBuilder()
                    .messageName(to.getEventName())
                    .variables(variables);
            if (value != null && target.businessKey()) {
                start.businessKey(value.toString());
            }
            Receivers.ofTenant(to.getTenantId(), start::tenantId);
            start.start();
        }
        return true;
    }
}
