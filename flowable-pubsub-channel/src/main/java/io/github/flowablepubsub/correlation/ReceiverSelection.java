package io.github.flowablepubsub.correlation;

import io.github.flowablepubsub.channel.ChannelPolicy.Cardinality;
import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.support.Texts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.eventsubscription.api.EventSubscription;

/**
 * Which of the subscriptions that match get the message, under the channel's cardinality.
 *
 * @param chosen who gets it when the choice is clear
 * @param ambiguous the candidates when there are more than the cardinality allows; else empty
 */
record ReceiverSelection(List<EventSubscription> chosen, List<EventSubscription> ambiguous) {

    /** As many as fit into {@code LAST_ERROR_}, as a rule. */
    private static final int MAX_SHOWN = 10;

    /**
     * Chooses. A subscription that names its correlation wins over one of the same definition without, which matches every
     * event of its type; with {@code all} both get it, as with Flowable's own channels.
     *
     * @param definition process definition key and tenant of a subscription
     */
    static ReceiverSelection of(
            List<EventSubscription> matches, Cardinality cardinality, Function<EventSubscription, String> definition) {
        if (cardinality == Cardinality.ALL || matches.size() < 2) {
            return new ReceiverSelection(matches, List.of());
        }
        Map<String, List<EventSubscription>> byDefinition =
                matches.stream().collect(Collectors.groupingBy(definition, LinkedHashMap::new, Collectors.toList()));
        List<EventSubscription> chosen = new ArrayList<>();
        List<EventSubscription> ambiguous = new ArrayList<>();
        byDefinition.values().forEach(all -> {
            List<EventSubscription> named =
                    all.stream().filter(s -> s.getConfiguration() != null).toList();
            List<EventSubscription> candidates = named.isEmpty() ? all : named;
            (candidates.size() == 1 ? chosen : ambiguous).addAll(candidates);
        });
        if (cardinality == Cardinality.ONE && chosen.size() + ambiguous.size() > 1) {
            ambiguous.addAll(chosen);
        }
        return new ReceiverSelection(ambiguous.isEmpty() ? chosen : List.of(), ambiguous);
    }

    /**
     * Describes the ambiguous ones for whoever has to decide between them.
     *
     * @param details loads what is known of one; asked for those that are shown
     */
    String describe(Function<EventSubscription, Subscription> details) {
        return ambiguous.size() + " receivers match, more than policy.cardinality allows" + shown(ambiguous, details);
    }

    private static String shown(List<EventSubscription> some, Function<EventSubscription, Subscription> details) {
        String begin = some.size() > MAX_SHOWN ? ", here the first " + MAX_SHOWN + ": " : ": ";
        return some.stream()
                .limit(MAX_SHOWN)
                .map(details)
                .map(Subscription::describe)
                .collect(Collectors.joining("; ", begin, ""));
    }

    /** Those that a person can choose. */
    private static Stream<EventSubscription> waiting(List<EventSubscription> matches) {
        return matches.stream().filter(match -> Receivers.execution(match) != null);
    }

    /** What {@link Correlator#candidates} tells of the matches. */
    static List<Subscription> candidates(
            List<EventSubscription> matches, Function<EventSubscription, Subscription> details) {
        return waiting(matches).limit(MAX_SHOWN).map(details).toList();
    }

    /** Picks the receiver that a person has chosen, see {@link Correlator#deliverTo}. */
    static EventSubscription byHand(
            List<EventSubscription> matches, String id, Function<EventSubscription, Subscription> details) {
        List<EventSubscription> named = waiting(matches)
                .filter(match -> id.equals(Receivers.execution(match)))
                .toList();
        if (named.isEmpty()) {
            named = waiting(matches)
                    .filter(match -> id.equals(Receivers.instance(match)))
                    .toList();
        }
        if (named.size() == 1) {
            return named.get(0);
        } else if (named.isEmpty()) {
            List<EventSubscription> others = waiting(matches).toList();
            throw new NotReceivingException("Neither an execution nor an instance with id " + Texts.printable(id)
                    + " waits for this message now; "
                    + (others.isEmpty() ? "nothing does" : "others do" + shown(others, details)));
        }
        throw new NotReceivingException(named.size() + " executions of instance " + Texts.printable(id)
                + " wait for this message, name one of them" + shown(named, details));
    }
}
