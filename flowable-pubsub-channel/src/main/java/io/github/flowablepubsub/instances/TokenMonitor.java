package io.github.flowablepubsub.instances;

import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.store.InboxTransactions;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the running process instances that have no token, and logs a warning when it finds further ones. */
final class TokenMonitor {
    private static final Logger log = LoggerFactory.getLogger(TokenMonitor.class);

    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private final int maxIds;
    private volatile Set<String> known = Set.of();

    TokenMonitor(InboxTransactions transactions, ChannelRegistry channels, int maxIds) {
        this.transactions = transactions;
        this.channels = channels;
        this.maxIds = maxIds;
    }

    /** Returns the number of instances that the last check has found. Never blocks. */
    long count() {
        return known.size();
    }

    synchronized void check() {
        List<String> found = transactions.call(session -> EmptyScopeQuery.monitored(session, channels));
        List<String> fresh =
                found.stream().filter(id -> !known.contains(id)).limit(maxIds).toList();
        if (!fresh.isEmpty()) {
            log.warn(
                    "Instances without a token: {}, including {}. The process or a sub-process has no branch left, but Flowable has not ended it, so the next steps and any caller are stuck. For the repair, see docs/troubleshooting.md#an-instance-has-no-token",
                    found.size(),
                    String.join(", ", fresh));
        }
        known = Set.copyOf(found);
    }
}
