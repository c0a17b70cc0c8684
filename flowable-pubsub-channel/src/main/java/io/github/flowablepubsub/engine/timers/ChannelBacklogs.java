package io.github.flowablepubsub.engine.timers;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelPolicy.Ack;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.operations.HeldTimer.Cause;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.subscriber.Watermarks;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Knows whether a channel may have messages that were published in time, but are not in the inbox yet. Thread safe. */
@Internal
public final class ChannelBacklogs {

    /**
     * Flowable's executor starts before the plugin, and stops after it. The limit frees the timers of a node on which
     * the plugin stays stopped.
     */
    private static final Duration WHILE_STOPPED = Duration.ofMinutes(2);

    /** How long the consumers of other nodes take to connect, if they start with this one. */
    private static final Duration CONSUMERS_START = Duration.ofSeconds(8);

    private final Watermarks watermarks;
    private final Duration quiet;
    private volatile Instant startingUntil = Instant.now().plus(WHILE_STOPPED);

    /**
     * Creates the view of a node that has not started yet.
     *
     * @param quiet how long no old message must have arrived for a backlog to count as stored
     */
    public ChannelBacklogs(Watermarks watermarks, Duration quiet) {
        this.watermarks = watermarks;
        this.quiet = quiet;
    }

    public void started() {
        startingUntil = Instant.now().plus(CONSUMERS_START).plus(quiet);
    }

    public void stopped() {
        startingUntil = Instant.now().plus(WHILE_STOPPED);
    }

    boolean isStartingOrStopping() {
        return Instant.now().isBefore(startingUntil);
    }

    /** Reads the pauses at most once, for any number of timers. Valid for one transaction. */
    final class Snapshot {
        private final InboxSession session;
        private @Nullable List<ChannelPause> pauses;

        Snapshot(InboxSession session) {
            this.session = session;
        }

        Optional<Hold> hold(RegisteredChannel channel, Instant due) {
            return cause(channel, due).map(cause -> new Hold(cause, channel.id(), null));
        }

        private Optional<Cause> cause(RegisteredChannel channel, Instant due) {
            if (channel.subscriptions().isEmpty()) {
                return Optional.empty(); // it brings nothing, even if it was paused before it was renamed
            }
            // Nobody will resume a channel that was paused and then deleted.
            boolean isDeleted = channel.lacksFile() && !watermarks.hasConsumers(channel);
            if (!isDeleted && isPaused(channel)) {
                return Optional.of(Cause.PAUSE);
            }
            return switch (watermarks.progress(channel, due)) {
                case PASSED -> Optional.empty();
                case UNKNOWN -> isStartingOrStopping() ? Optional.of(Cause.BACKLOG) : Optional.empty();
                case BEHIND -> Optional.of(Cause.BACKLOG);
                case DOWN -> Optional.of(Cause.CONSUMER);
            };
        }

        /** A pause that only stops deliveries lets the messages into the inbox, where each holds its own timer. */
        private boolean isPaused(RegisteredChannel channel) {
            if (pauses == null) {
                pauses = session.actions().pauses();
            }
            return pauses.stream()
                    .anyMatch(pause -> pause.channelId().equals(channel.id())
                            && (pause.scope() == ChannelPause.Scope.CONSUMPTION
                                    || channel.config().policy().ack() == Ack.AFTER_CORRELATION));
        }
    }
}
