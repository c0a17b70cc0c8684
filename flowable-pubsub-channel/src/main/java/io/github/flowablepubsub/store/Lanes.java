package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Lane;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** Applies a statement for the order keys of one channel to lanes of any channels. */
@Internal
public final class Lanes {

    private Lanes() {}

    /** Returns the lanes whose order keys the statement returns. It runs once for each channel. */
    public static Set<Lane> filter(
            Collection<Lane> lanes, BiFunction<ChannelId, Collection<String>, List<String>> statement) {
        Set<Lane> found = new HashSet<>();
        lanes.stream()
                .collect(Collectors.groupingBy(Lane::channel, Collectors.mapping(Lane::orderKey, Collectors.toSet())))
                .forEach((channel, keys) ->
                        statement.apply(channel, keys).forEach(key -> found.add(new Lane(channel, key))));
        return found;
    }
}
