package io.github.flowablepubsub.engine.timers;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelPolicy.Ack;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.operations.HeldTimer.Cause;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.TimerMapper.LateArrival;
import io.github.flowablepubsub.subscriber.ConsumerManager;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Knows whether a channel may have messages that were published in time, but are not in the inbox yet. Thread safe. */
@Internal
public final class ChannelBacklogs {

    /**
     * Flowable's executor starts before the plugin, and stops after it. The limit frees the timers of a node on which
     * the plugin stays stopped.
     */
    private static final Duration WHILE_STOPPED = Duration.ofMinutes(2);

    /** How long the consumers of other nodes take to notice a resumption, and to connect. */
    private static final Duration CONSUMERS_START = Duration.ofSeconds(8);

    private final ConsumerManager consumers;
    private final Duration quiet;
    private volatile Instant startingUntil = Instant.now().plus(WHILE_STOPPED);

    /**
     * Creates the view of a node that has not started yet.
     *
     * @param quiet how long no old message must have arrived for a backlog to count as stored
     */
    public ChannelBacklogs(ConsumerManager consumers, Duration quiet) {
        this.consumers = consumers;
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

    /** Reads each fact of the database at most once, for any number of timers. Valid for one transaction. */
    final class Snapshot {
        private final InboxSession session;
        private @Nullable List<ChannelPause> pauses;
        private @Nullable List<ChannelId> resumed;
        private @Nullable List<LateArrival> late;

        Snapshot(InboxSession session) {
            this.session = session;
        }

        Optional<Hold> hold(RegisteredChannel channel, Instant due) {
            ChannelId id = channel.id();
            if (isPaused(channel)) {
                return Optional.of(new Hold(Cause.PAUSE, id, null));
            }
            boolean behind = consumers.consumes(id)
                    ? consumers.mayHaveMessageBefore(id, due)
                    : !channel.subscriptions().isEmpty() && (isStartingOrStopping() || wasJustResumed(id));
            return behind || storesBacklog(id, due) ? Optional.of(new Hold(Cause.BACKLOG, id, null)) : Optional.empty();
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

        private boolean wasJustResumed(ChannelId channel) {
            if (resumed == null) {
                resumed = session.timers().resumedWithin(TimeUnit.MICROSECONDS.convert(CONSUMERS_START.plus(quiet)));
            }
            return resumed.contains(channel);
        }

        private boolean storesBacklog(ChannelId channel, Instant due) {
            if (late == null) {
                long micros = TimeUnit.MICROSECONDS.convert(quiet);
                late = session.timers().lateArrivals(micros, micros / 2);
            }
            return late.stream()
                    .anyMatch(arrival -> channel.equals(new ChannelId(arrival.channel(), arrival.tenant()))
                            && arrival.published().toInstant().isBefore(due));
        }
    }
}
