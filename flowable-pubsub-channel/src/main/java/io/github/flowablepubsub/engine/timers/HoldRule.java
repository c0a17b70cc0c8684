package io.github.flowablepubsub.engine.timers;

import com.google.common.collect.Comparators;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.delivery.correlation.OlderMessages;
import io.github.flowablepubsub.delivery.correlation.ServedWaits;
import io.github.flowablepubsub.model.timers.Deadline;
import io.github.flowablepubsub.model.timers.InterruptedWaits;
import io.github.flowablepubsub.model.timers.WantedWaits;
import io.github.flowablepubsub.operations.HeldTimer.Cause;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.TimerMapper.DueTimer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides whether a timer is held. Valid for one transaction. */
final class HoldRule {

    /** How long a timely message can stay unseen: in transit, leased by a stopped node, or behind an unnoticed outage. */
    private static final Duration MAX_GRACE = Duration.ofSeconds(90);

    private final InboxSession session;
    private final ChannelRegistry channels;
    private final ChannelBacklogs backlogs;
    private final ChannelBacklogs.Snapshot snapshot;
    private final OlderMessages older;

    HoldRule(InboxSession session, ChannelRegistry channels, ChannelBacklogs backlogs, OlderMessages older) {
        this.session = session;
        this.channels = channels;
        this.backlogs = backlogs;
        this.snapshot = backlogs.new Snapshot(session);
        this.older = older;
    }

    /** Returns whether the timer ends a wait that a channel may serve. Reads only Flowable's tables. */
    boolean concerns(DueTimer timer) {
        Deadline deadline = deadline(timer);
        return deadline != null && (!channels.isLoaded() || !served(deadline).isEmpty());
    }

    /** Returns why the timer must not fire yet; empty if it may. Requires READ COMMITTED. */
    Optional<Hold> hold(DueTimer timer) {
        if (!channels.isLoaded()) {
            return concerns(timer) ? Optional.of(new Hold(Cause.BACKLOG, null, null)) : Optional.empty();
        }
        Deadline deadline = deadline(timer);
        while (deadline != null) {
            Optional<Hold> hold = hold(timer, deadline);
            if (hold.isPresent()) {
                return hold;
            }
            // A delivery may have led to further waits meanwhile.
            Deadline now = deadline(timer);
            deadline = now == null || new HashSet<>(deadline.waits()).containsAll(now.waits()) ? null : now;
        }
        return Optional.empty();
    }

    private Optional<Hold> hold(DueTimer timer, Deadline deadline) {
        List<ServedWaits> served = served(deadline);
        // The inbox is read last, so that a message which is being stored is seen in one place or the other.
        return served.stream()
                .flatMap(each -> snapshot
                        .hold(each.channel(), timer.due())
                        .or(() -> grace(each.channel(), deadline.began(), timer.due()))
                        .stream())
                .findFirst()
                .or(() -> new TimelyMessages(session, older, timer, deadline).find(served));
    }

    /** No timer loses more than a hundredth of its length. A test's clock, which is ahead of this one, holds nothing. */
    private static Optional<Hold> grace(RegisteredChannel channel, Instant began, Instant due) {
        if (channel.subscriptions().isEmpty() || due.isAfter(Instant.now())) {
            return Optional.empty();
        }
        Duration share = Duration.between(began, due).dividedBy(100);
        return Optional.of(new Hold(Cause.BACKLOG, channel.id(), null, due.plus(Comparators.min(share, MAX_GRACE))))
                .filter(Hold::isInGrace);
    }

    /** Applies only the part of the rule that concerns the inbox. */
    Optional<Hold> timelyMessage(DueTimer timer) {
        return Optional.ofNullable(deadline(timer))
                .flatMap(deadline -> new TimelyMessages(session, older, timer, deadline).find(served(deadline)));
    }

    /** Applies only the part of the rule that concerns a channel's state. Runs no query for each timer. */
    Optional<Hold> byChannel(RegisteredChannel channel, Instant due) {
        return snapshot.hold(channel, due);
    }

    /** Returns null if the timer ends no wait. Until the channels are known, a look-up may serve any token. */
    private @Nullable Deadline deadline(DueTimer timer) {
        boolean known = channels.isLoaded();
        if (known ? channels.all().isEmpty() : !backlogs.isStartingOrStopping()) {
            return null;
        }
        WantedWaits wanted = known ? ServedWaits.wantedBy(channels.all()) : WantedWaits.ALL;
        return InterruptedWaits.of(timer, wanted, session.timers())
                .filter(deadline -> !deadline.waits().isEmpty())
                .orElse(null);
    }

    private List<ServedWaits> served(Deadline deadline) {
        return ServedWaits.of(channels.all(), deadline.waits());
    }
}
