package io.github.flowablepubsub.system;

import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.Waits;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that each node counts every token at a look-up's {@code awaitedAt} activity once, as the engine does. */
final class WaitsInvariant {

    /** The receive task of {@link LookupModel}. Other channels' processes have this id too, and count as well. */
    private static final String ACTIVITY = "wait";

    private static final List<String> EVENTS = Stream.of(Receiver.values())
            .filter(receiver -> !receiver.isStartEvent())
            .flatMap(receiver -> receiver.events().stream())
            .toList();

    private WaitsInvariant() {}

    /** Returns the JSON value of the channel option. */
    static String awaitedAt() {
        return EVENTS.stream()
                .map(event -> "\"%s\": \"%s\"".formatted(event, ACTIVITY))
                .collect(Collectors.joining(", ", "{", "}"));
    }

    static List<Violation> check(Cluster cluster) {
        long tokens = cluster.node(0)
                .engine
                .getRuntimeService()
                .createExecutionQuery()
                .activityId(ACTIVITY)
                .count();
        return cluster.nodes().stream()
                .map(WaitsInvariant::counted)
                .filter(waits -> waits != tokens)
                .map(waits ->
                        Violation.ofCluster("counts " + waits + " waits of the look-up for " + tokens + " tokens"))
                .toList();
    }

    private static long counted(Node node) {
        String events = String.join(" or ", EVENTS);
        Waits.Filter filter = new Waits.Filter(null, null, events, null, false);
        return node.pubsub.inbox().waiting(filter, null, 1).total();
    }
}
