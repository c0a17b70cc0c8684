package io.github.flowablepubsub.subscriber;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.MessageStore;
import io.github.flowablepubsub.inbox.PausedChannels;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Which channels this node does not pull for now, and why. Their messages stay in Pub/Sub. Thread safe. */
@Internal
public final class ConsumerPauses {
    /** Between two calls of {@link #refresh()}. */
    public static final Duration INTERVAL = Duration.ofSeconds(2);

    private final ChannelRegistry channels;
    private final MessageStore store;
    private final PausedChannels paused;
    private final Set<ChannelId> atBacklog = ConcurrentHashMap.newKeySet();

    public ConsumerPauses(ChannelRegistry channels, MessageStore store, PausedChannels paused) {
        this.paused = paused;
        this.channels = channels;
        this.store = store;
    }

    /** Null if the channel is to be consumed. Never blocks. */
    @Nullable
    String reason(ChannelId channel) {
        ChannelPause pause = paused.find(channel).orElse(null);
        if (pause != null && (pause.scope() == ChannelPause.Scope.CONSUMPTION || acksAfterCorrelation(channel))) {
            return "it was paused by " + Keys.printable(pause.actor());
        }
        return atBacklog.contains(channel)
                ? "it has more unfinished messages than consumer.pauseAtBacklog, and resumes below half of that"
                : null;
    }

    /** Asks the database only for channels that have a limit. */
    public void refresh() {
        channels.consuming().forEach(this::refresh);
    }

    void refresh(RegisteredChannel channel) {
        paused.ensureLoaded();
        long limit = channel.config().consumer().pauseAtBacklog();
        long backlog = limit == 0 ? 0 : store.backlog(channel.id(), (int) Math.min(limit, Integer.MAX_VALUE - 1) + 1);
        if (backlog > limit) {
            atBacklog.add(channel.id());
        } else if (limit == 0 || 2 * backlog < limit) {
            atBacklog.remove(channel.id());
        }
    }

    /** Such a channel stores nothing that it can't deliver, and nacks would use up Pub/Sub's delivery attempts. */
    private boolean acksAfterCorrelation(ChannelId channel) {
        return channels.find(channel)
                .filter(found -> found.config().policy().ack() == ChannelPolicy.Ack.AFTER_CORRELATION)
                .isPresent();
    }
}
