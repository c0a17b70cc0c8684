package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.channel.pipeline.MessageKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * Limits a broadcast (a message for all matching receivers) to the instances that the delivery attempt's first search
 * found. While the attempt waits for their locks, more instances may subscribe and be busy too. Waiting for each new
 * instance could delay the broadcast forever. Confined to the delivering thread.
 */
final class Audience {

    /**
     * Identifies one search for receivers. A message may have several events, and fetching its body through a claim
     * check may change their correlation values.
     */
    private record Search(String event, @Nullable String tenant, Map<String, ?> correlation) {}

    /** The receivers of a broadcast: the root instances of the waiting receivers, and the start event subscriptions. */
    private record Members(Set<String> instances, Set<String> starts) {}

    private final Callers callers;
    private final Map<Search, Members> firstFound = new HashMap<>();

    Audience(Callers callers) {
        this.callers = callers;
    }

    /**
     * Returns the found receivers, without the instances that have subscribed since the attempt's first search. Removes
     * nothing if no receiver would be left, or if a new instance may have been created by a unique start that the first
     * search found.
     */
    List<EventSubscription> withoutNewcomers(EventInstance event, List<EventSubscription> found) {
        Search search = new Search(event.getEventKey(), event.getTenantId(), MessageKeys.correlationValues(event));
        Members first = firstFound.get(search);
        if (first != null && starts(found).containsAll(first.starts())) {
            List<EventSubscription> known = found.stream()
                    .filter(receiver -> isStart(receiver) || first.instances().contains(callers.topmost(receiver)))
                    .toList();
            if (!known.isEmpty()) {
                return known;
            }
        }
        firstFound.put(search, new Members(instances(found), starts(found)));
        return found;
    }

    /** Returns whether the delivery has searched for the receivers of a broadcast. */
    boolean isBroadcast() {
        return !firstFound.isEmpty();
    }

    private Set<String> instances(List<EventSubscription> found) {
        return found.stream()
                .filter(receiver -> !isStart(receiver))
                .map(callers::topmost)
                .collect(Collectors.toSet());
    }

    private static Set<String> starts(List<EventSubscription> found) {
        return found.stream()
                .filter(Audience::isStart)
                .map(EventSubscription::getId)
                .collect(Collectors.toSet());
    }

    private static boolean isStart(EventSubscription receiver) {
        return Receivers.instance(receiver) == null;
    }
}
