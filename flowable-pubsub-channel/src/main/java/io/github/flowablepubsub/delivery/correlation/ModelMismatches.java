package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelPolicy.Cardinality;
import io.github.flowablepubsub.channel.pipeline.EventDefinitions;
import io.github.flowablepubsub.delivery.correlation.Fanout.Target;
import io.github.flowablepubsub.delivery.correlation.Ignored.Code;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.delivery.correlation.TriggerChecks.Subject;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.model.Receiver;
import io.github.flowablepubsub.store.InboxRow;
import java.util.List;
import java.util.Map;
import org.flowable.eventregistry.model.EventModel;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain TriggerChecks checks} that a receiver's model fits the event. They park what the model check's findings
 * of the same names foresee, unless the finding is ignored. The model check alone can't prevent these deliveries: running
 * instances keep their old model, and get the latest event.
 */
record ModelMismatches(Receivers receivers, EventDefinitions definitions, Findings findings) {

    /** Objects to a wait that matches every order's message. */
    @Nullable
    Undelivered missingCorrelation(Subject subject, Target target) {
        EventSubscription to = target.to();
        if (!(target.route() instanceof RegistryRoute route)
                || Receivers.execution(to) == null
                || subject.channel().config().policy(route.event.getEventKey()).cardinality() == Cardinality.ALL) {
            return null;
        }
        Receiver element = receivers.receiver(to);
        // A migrated instance can have another key than its model says, so the event subscription decides first.
        boolean hasKey = to.getConfiguration() != null;
        if (element == null || (hasKey && (element.correlation().isEmpty() || element.readsVariables()))) {
            return null;
        }
        Map<String, String> constants = hasKey ? element.correlation() : Map.of();
        List<String> unused = route.parameters.stream()
                .filter(parameter -> !constants.containsKey(parameter))
                .toList();
        if (unused.isEmpty() || findings.isIgnored(Code.MISSING_CORRELATION, to, element.id())) {
            return null;
        }
        requireLatestEvent(route, subject.row());
        if (subject.entered() != null && subject.entered().is(to)) {
            return null; // an operator who enters a message for a wait has decided whose message it is
        }
        return Outcome.undelivered(
                Reason.MISSING_CORRELATION,
                ErrorText.of("A receiver waits for event " + route.event.getEventKey()
                        + " without correlation parameter " + String.join(", ", unused) + ": "
                        + receivers.details(to).describe() + ". If it is meant to get every order's message, "
                        + findings.howToIgnore(Code.MISSING_CORRELATION, to, element.id())));
    }

    /** Objects to a receiver that would read null for a field that the event does not define. */
    @Nullable
    Undelivered unknownField(Subject subject, Target target) {
        EventSubscription to = target.to();
        if (!(target.route() instanceof RegistryRoute route)
                || mayAddFields(subject.channel().config())) {
            return null;
        }
        EventModel event = route.model;
        Receiver element = receivers.receiver(to);
        if (event == null || element == null) {
            return null;
        }
        List<String> unknown = element.outParameters().stream()
                .filter(field ->
                        event.getPayload(field) == null && !route.fields().containsKey(field))
                .filter(field -> !findings.isIgnored(Code.UNKNOWN_FIELD, to, element.idOf(field)))
                .distinct()
                .toList();
        if (unknown.isEmpty() || findings.isIgnored(Code.UNKNOWN_FIELD, to, element.id())) {
            return null;
        }
        requireLatestEvent(route, subject.row());
        return Outcome.undelivered(
                Reason.UNKNOWN_FIELD,
                ErrorText.of("Element " + element.id() + " of " + (Receivers.isCase(to) ? "case " : "process ")
                        + receivers.definitionKey(to) + " reads field " + String.join(", ", unknown) + ", which event "
                        + route.event.getEventKey() + " does not have. If its variable may be null, "
                        + findings.howToIgnore(
                                Code.UNKNOWN_FIELD, to, unknown.stream().map(element::idOf))));
    }

    /** Returns whether a bean builds the events, whose optional fields then need no definition. */
    private static boolean mayAddFields(ChannelConfig channel) {
        return channel.payloadExtractorDelegateExpression() != null
                || channel.eventTransformerDelegateExpression() != null
                || channel.pipelineDelegateExpression() != null;
    }

    /** Repeats the delivery if the cached event is stale: a new model may fit the event that was deployed with it. */
    @SuppressWarnings("ReferenceEquality")
    private void requireLatestEvent(RegistryRoute route, @Nullable InboxRow row) {
        if (row != null) {
            definitions.refresh();
            if (definitions.modelOf(route.event) != route.model) {
                throw new LostRaceException("Event " + route.event.getEventKey() + " was deployed again");
            }
        }
    }
}
