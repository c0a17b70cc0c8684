package io.github.flowablepubsub.subscriber;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.MessageStore;
import io.github.flowablepubsub.store.PausedChannels;
import io.github.flowablepubsub.support.Texts;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks which channels this node currently does not pull, and why. Their messages stay in Pub/Sub. Thread safe. */
@Internal
public final class ConsumerPauses {
    /** The interval at which {@link #refresh()} is to be called. */
    public static final Duration INTERVAL = Duration.ofSeconds(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Logger log = LoggerFactory.getLogger(ConsumerPauses.class);

    private final ChannelRegistry channels;
    private final MessageStore store;
    private final PausedChannels paused;
    private final StalledBacklogs stalls;
    private final Set<ChannelId> atBacklog = ConcurrentHashMap.newKeySet();

    public ConsumerPauses(
            ChannelRegistry channels,
            MessageStore store,
            PausedChannels paused,
            InboxTransactions transactions,
            Watermarks watermarks) {
        this.stalls = new StalledBacklogs(transactions, watermarks);
        this.paused = paused;
        this.channels = channels;
        this.store = store;
    }

    /** Returns why a channel must not be pulled now, or null if it may be. Never blocks. */
    @Nullable
    String reason(ChannelId channel) {
        ChannelPause pause = paused.find(channel).orElse(null);
        if (pause != null && (pause.scope() == ChannelPause.Scope.CONSUMPTION || acksAfterCorrelation(channel))) {
            return "it was paused by " + Texts.printable(pause.actor());
        }
        return atBacklog.contains(channel) && !stalls.mustPull(channel)
                ? "it has more open and waiting messages than consumer.pauseAtBacklog. It resumes below half of that"
                        + " limit, or within the limit once no message is open. If the waiting messages alone exceed"
                        + " the limit, deploy the channel with a higher limit"
                : null;
    }

    /**
     * Updates which channels are paused by their backlog. Counts rows only for channels that set
     * {@code consumer.pauseAtBacklog}.
     */
    public void refresh() {
        channels.consuming().forEach(this::refresh);
    }

    void refresh(RegisteredChannel channel) {
        paused.ensureLoaded();
        long limit = channel.config().consumer().pauseAtBacklog();
        Map<MessageState, Long> rows =
                limit == 0 ? Map.of() : store.backlog(channel.id(), (int) Math.min(limit, Integer.MAX_VALUE - 1) + 1);
        long open = rows.getOrDefault(MessageState.OPEN, 0L);
        long backlog = open + rows.getOrDefault(MessageState.WAITING, 0L);
        if (backlog > limit) {
            atBacklog.add(channel.id());
        } else if (open == 0 || 2 * backlog < limit) {
            // Also resume once no row is open, because the relay can't reduce a backlog of only WAITING rows.
            atBacklog.remove(channel.id());
        }
        if (atBacklog.contains(channel.id())) {
            stalls.overLimit(channel, backlog);
        } else {
            stalls.withinLimit(channel.id());
        }
    }

    /**
     * Blocks until the channel is resumed, or the wait is cancelled. Called after a delivery has found the channel
     * paused.
     */
    void awaitResume(ChannelId channel, BooleanSupplier cancelled) {
        try {
            if (!paused.contains(channel)) {
                // The cached pauses are outdated: another node has paused the channel.
                paused.refresh();
            }
        } catch (RuntimeException e) {
            log.debug("Can't read the paused channels", e);
        }
        do {
            Uninterruptibles.sleepUninterruptibly(POLL_INTERVAL);
        } while (paused.contains(channel) && !cancelled.getAsBoolean());
    }

    /**
     * Returns whether a channel uses {@code afterCorrelation}. Such a channel stops pulling on any pause: it cannot
     * buffer messages, and nacks would use up Pub/Sub's delivery attempts.
     */
    private boolean acksAfterCorrelation(ChannelId channel) {
        return channels.find(channel)
                .filter(found -> found.config().policy().ack() == ChannelPolicy.Ack.AFTER_CORRELATION)
                .isPresent();
    }
}
