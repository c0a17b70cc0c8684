package io.github.flowablepubsub.delivery.correlation;

import com.google.common.collect.Comparators;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.delivery.correlation.TriggerChecks.Subject;
import io.github.flowablepubsub.model.timers.Deadline;
import io.github.flowablepubsub.model.timers.InterruptedWaits;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.TimerMapper.PendingTimer;
import io.github.flowablepubsub.support.Texts;
import java.time.Duration;
import java.time.Instant;
import org.flowable.common.engine.impl.context.Context;
import org.jspecify.annotations.Nullable;

/**
 * Lets a message yield to a timer that would end its wait, and was due before the message was published. Only messages
 * from before that due date hold the timer, so each of them waits for something strictly earlier.
 */
@Internal
public final class EarlierTimers {

    /** How long a message waits for a timer that is not held. The timer is then reported as late. */
    private static final Duration PATIENCE = Duration.ofMinutes(30);

    private final ChannelRegistry channels;
    private final TimerExecutors executors;

    public EarlierTimers(ChannelRegistry channels, TimerExecutors executors) {
        this.channels = channels;
        this.executors = executors;
    }

    /** An entered message does not yield: its publish time only says when the operator acted. */
    @Nullable
    Undelivered check(Subject subject, Receivers receivers) {
        InboxRow row = subject.row();
        if (row == null || subject.entered() != null) {
            return null;
        }
        ThreatenedWaits waits = new ThreatenedWaits(subject, row, receivers);
        if (waits.isEmpty()) {
            return null;
        }
        InboxSession session = InboxSession.of(Context.getCommandContext());
        // By a clock that a test has set back, a timer may not be due although its date has passed.
        Instant now = receivers.engine().getClock().getCurrentTime().toInstant();
        Instant before = Comparators.min(row.publishedAt().toInstant(), now.plusMillis(1));
        for (PendingTimer timer : waits.timersBefore(before, session.timers())) {
            Deadline deadline = isAbandoned(timer, row, now)
                    ? null
                    : InterruptedWaits.of(timer.event(), ServedWaits.wantedBy(channels.all()), session.timers())
                            .orElse(null);
            if (deadline != null
                    && deadline.waits().stream().anyMatch(waits::contains)
                    && executors.willFire(session, timer.event())) {
                return Outcome.yieldingToTimer(
                        "Timer " + Texts.printable(deadline.activity()) + " of its instance was due at " + timer.due()
                                + ", before the message was published, and fires first");
            }
        }
        return null;
    }

    /** No executor may ever take the timer, as with a job category that no node runs. */
    private static boolean isAbandoned(PendingTimer timer, InboxRow row, Instant now) {
        Instant offered = timer.created() == null ? timer.due() : Comparators.max(timer.due(), timer.created());
        return !timer.held()
                && offered.plus(PATIENCE).isBefore(now)
                && row.receivedAt().plus(PATIENCE).isBefore(row.now());
    }
}
