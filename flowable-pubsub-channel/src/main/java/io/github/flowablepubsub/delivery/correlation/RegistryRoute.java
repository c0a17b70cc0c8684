package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.channel.pipeline.MessageKeys;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.MatchKeys;
import io.github.flowablepubsub.support.Texts;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.impl.consumer.CorrelationKey;
import org.flowable.eventregistry.model.EventModel;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/** Routes an event to the event registry subscriptions of BPMN and CMMN models that name its event type. */
final class RegistryRoute extends Route {

    /**
     * The maximum number of correlation parameters per event. The query for receivers contains a correlation key for
     * each subset of the parameters, so ten parameters already make about a thousand keys.
     */
    static final int MAX_PARAMETERS = 10;

    private final UniqueStarts uniqueStarts;

    private boolean forRunningInstance;
    private boolean uniqueStartWithoutKey;

    RegistryRoute(Receivers receivers, EventInstance event, Set<String> parameters, @Nullable EventModel model) {
        super(receivers, event, parameters, model);
        this.uniqueStarts = new UniqueStarts(receivers);
    }

    @Override
    @Nullable
    String validationError() {
        int count = MessageKeys.present(event).size();
        return count <= MAX_PARAMETERS
                ? null
                : "Event " + event.getEventKey() + " has " + count + " correlation parameters, at most "
                        + MAX_PARAMETERS + " are possible";
    }

    @Override
    List<EventSubscription> find() {
        List<EventSubscription> found = uniqueStarts.withoutOverridden(receivers.find(event), event);
        uniqueStartWithoutKey = !parameters.isEmpty()
                && MessageKeys.present(event).isEmpty()
                && found.stream().anyMatch(uniqueStarts::isUnique);
        if (uniqueStartWithoutKey) {
            // A unique start needs a correlation value, and a message reaches all its receivers or none.
            return List.of();
        }
        List<EventSubscription> now = found.stream()
                .filter(subscription -> !uniqueStarts.isForRunningInstance(subscription, event))
                .toList();
        forRunningInstance = now.size() < found.size();
        return now;
    }

    @Override
    List<EventSubscription> candidates() {
        return receivers.candidates(event);
    }

    @Override
    Outcome.Undelivered noMatch() {
        Set<String> missing = new LinkedHashSet<>(parameters);
        missing.removeAll(MessageKeys.correlationValues(event).keySet());
        String without = "no value for correlation parameter " + String.join(", ", missing);
        if (!missing.isEmpty() && missing.size() == parameters.size()) {
            return Outcome.undelivered(
                    Reason.NO_CORRELATION_VALUE,
                    ErrorText.of("Event " + event.getEventKey() + " has " + without
                            + (uniqueStartWithoutKey
                                    ? ", which its unique start needs"
                                    : ", and nothing matches without it")));
        }
        String instead = forRunningInstance ? " (the unique instance that it would start is running)" : "";
        String note = missing.isEmpty() ? "" : " (it has " + without + ")";
        if (parameters.isEmpty()) {
            note = " (its definition has no correlation parameter; if the model correlates by a field, set"
                    + " correlationParameter on it)";
        }
        return Outcome.noMatch(
                "event " + event.getEventKey() + Texts.inTenant(event.getTenantId()) + instead + note, awaited());
    }

    @Override
    MatchKeys awaited() {
        return awaited(forRunningInstance);
    }

    /** Returns the lookup keys of a message that waits, in some cases although a start event matches it. */
    MatchKeys awaited(boolean despiteStarts) {
        Set<String> configurations = new HashSet<>();
        configurations.add(despiteStarts ? MatchKeys.ANY_INSTANCE : MatchKeys.ANY);
        receivers.correlationKeys(event).stream().map(CorrelationKey::getValue).forEach(configurations::add);
        return new MatchKeys(event.getEventKey(), configurations);
    }

    @Override
    boolean deliver(EventSubscription to) {
        if (uniqueStarts.isUnique(to)) {
            return uniqueStarts.start(to, event);
        } else if (Receivers.execution(to) == null) {
            receivers.start(to, event, null);
        } else {
            receivers.trigger(to, event);
        }
        return true;
    }
}
