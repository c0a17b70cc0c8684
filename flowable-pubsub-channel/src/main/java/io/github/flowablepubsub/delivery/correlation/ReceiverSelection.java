package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.ChannelPolicy.Cardinality;
import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.support.Texts;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * The matching event subscriptions that receive a message, given how many receivers the channel's {@code cardinality}
 * allows.
 *
 * @param chosen the receivers; empty if the match is ambiguous
 * @param ambiguous the candidates if there are more than the cardinality allows; otherwise empty
 */
record ReceiverSelection(List<EventSubscription> chosen, List<EventSubscription> ambiguous) {

    /**
     * The maximum number of matching receivers to show to an operator. This many usually fit into the inbox column
     * {@code LAST_ERROR_}.
     */
    private static final int MAX_SHOWN = 10;

    /**
     * Selects the receivers among the matching event subscriptions. Within one process or case definition, a
     * subscription with a correlation key takes precedence over a subscription without one, which matches every event
     * of its type. With the cardinality {@code all} both are selected, as in Flowable's own channels.
     *
     * @param definition returns an event subscription's definition key and tenant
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
     * Returns the chosen receivers. If the channel broadcasts without buffering and at least one receiver is active,
     * suspended receivers are skipped: such a channel delivers only to the receivers that are listening when a message
     * arrives.
     */
    List<EventSubscription> withoutSkipped(
            ChannelPolicy policy, @Nullable OffsetDateTime waitingSince, Predicate<EventSubscription> suspended) {
        if (chosen.size() < 2 || policy.cardinality() != Cardinality.ALL || buffers(policy)) {
            return chosen;
        }
        List<EventSubscription> active =
                chosen.stream().filter(suspended.negate()).toList();
        // A message that already waits for a suspended instance keeps waiting, even if active receivers subscribe
        // later.
        boolean promised = waitingSince != null
                && chosen.stream().anyMatch(each -> Receivers.instance(each) != null && existedAt(each, waitingSince))
                && active.stream().noneMatch(each -> existedAt(each, waitingSince));
        return active.isEmpty() || promised ? chosen : active;
    }

    private static boolean existedAt(EventSubscription subscription, OffsetDateTime time) {
        return !subscription.getCreated().toInstant().isAfter(time.toInstant());
    }

    private static boolean buffers(ChannelPolicy policy) {
        return policy.ack() == ChannelPolicy.Ack.AFTER_STORE && hasTimeToLive(policy);
    }

    static boolean hasTimeToLive(ChannelPolicy policy) {
        return !policy.buffer().timeToLive().isZero() || policy.buffer().timeToLiveAttribute() != null;
    }

    /**
     * Describes the competing receivers of an ambiguous message, for the operator who has to choose one.
     *
     * @param details loads a receiver's details; called only for the receivers that the text lists
     */
    String describe(Function<EventSubscription, Subscription> details) {
        return ambiguous.size() + " receivers match, more than the channel allows" + shown(ambiguous, details);
    }

    private static String shown(List<EventSubscription> some, Function<EventSubscription, Subscription> details) {
        String begin = some.size() > MAX_SHOWN ? ", here the first " + MAX_SHOWN + ": " : ": ";
        return some.stream()
                .limit(MAX_SHOWN)
                .map(details)
                .map(Subscription::describe)
                .collect(Collectors.joining("; ", begin, ""));
    }

    /**
     * Returns the event subscriptions that an operator can choose as receiver: those of waiting executions and plan
     * items, but no start events.
     */
    private static Stream<EventSubscription> waiting(List<EventSubscription> matches) {
        return matches.stream().filter(match -> Receivers.execution(match) != null);
    }

    /**
     * Returns the details of up to ten matching receivers that an operator can choose; see
     * {@link ManualDelivery#candidates}.
     */
    static List<Subscription> candidates(
            List<EventSubscription> matches, Function<EventSubscription, Subscription> details) {
        return waiting(matches).limit(MAX_SHOWN).map(details).toList();
    }

    /**
     * Returns the one matching event subscription with the execution or instance id that an operator chose; see
     * {@link ManualDelivery#deliverTo}.
     */
    static EventSubscription chosenByOperator(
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
