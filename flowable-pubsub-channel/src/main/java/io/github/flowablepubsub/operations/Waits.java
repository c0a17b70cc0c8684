package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.WaitingInstance;
import java.util.List;
import java.util.Map;

/**
 * Instances that wait for a message.
 *
 * @param byChannel how many subscriptions there are in all, by channel key
 * @param instances the longest-waiting of them, oldest first
 */
public record Waits(Map<String, Long> byChannel, List<WaitingInstance> instances) {
    static final Waits NONE = new Waits(Map.of(), List.of());

    public long total() {
        return byChannel.values().stream().mapToLong(Long::longValue).sum();
    }
}
