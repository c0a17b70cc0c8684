package io.github.flowablepubsub.system;

import java.util.Collections;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A broken invariant.
 *
 * @param channel whose steps explain it; null for all
 * @param keys whose steps explain it; empty for all
 */
record Violation(@Nullable ChannelSpec channel, Set<String> keys, String what) {
    static Violation ofCluster(String what) {
        return new Violation(null, Set.of(), what);
    }

    boolean concerns(Step step) {
        boolean sameChannel = channel == null || step.channel() == null || channel.equals(step.channel());
        return sameChannel && (keys.isEmpty() || step.keys().isEmpty() || !Collections.disjoint(keys, step.keys()));
    }
}
