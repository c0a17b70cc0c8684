package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.WaitingInstance;
import java.util.List;
import java.util.Map;

/**
 * The instances that wait for a message, with their totals.
 *
 * @param byChannel the total number of waiting subscriptions by channel key, whatever the query's limit
 * @param instances the longest-waiting instances up to the query's limit, oldest first
 */
public record Waits(Map<String, Long> byChannel, List<WaitingInstance> instances) {

    /** Returns the number of waiting subscriptions over all channels, including those that are not listed. */
    public long total() {
        return byChannel.values().stream().mapToLong(Long::longValue).sum();
    }
}
