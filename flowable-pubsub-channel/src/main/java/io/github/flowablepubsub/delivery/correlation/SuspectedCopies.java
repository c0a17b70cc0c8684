package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.delivery.correlation.TriggerChecks.Subject;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.Relative;
import io.github.flowablepubsub.store.Suspicion;
import org.flowable.common.engine.impl.context.Context;
import org.jspecify.annotations.Nullable;

/** Parks a message under {@link Suspicion} that would trigger something. */
@Internal
public final class SuspectedCopies {

    private final UniqueStarts uniqueStarts;
    private final AppConsumers appConsumers;

    SuspectedCopies(Receivers receivers, AppConsumers appConsumers) {
        this.uniqueStarts = new UniqueStarts(receivers);
        this.appConsumers = appConsumers;
    }

    /** Returns whether equal messages of an event are suspected to be a publisher's resends. */
    public static boolean suspectsResends(ChannelConfig channel, @Nullable String eventKey) {
        return !channel.policy(eventKey).deduplication().key().equals("none");
    }

    /** Runs no SQL for an ordinary message. */
    public static Suspicion judge(InboxSession session, InboxRow row, ChannelConfig channel) {
        return Suspicion.of(
                session, row, channel.equivalentEvents(row.eventKey()), suspectsResends(channel, row.eventKey()));
    }

    @Nullable
    Undelivered check(Subject subject) {
        InboxRow row = subject.row();
        if (row == null
                || row.lookalikes() == InboxRow.Lookalikes.NONE
                || subject.found().rejection() != null) {
            return null;
        }
        InboxSession session = InboxSession.of(Context.getCommandContext());
        ChannelConfig channel = subject.channel().config();
        Suspicion suspicion = judge(session, row, channel);
        ErrorText objection = suspicion.objection();
        if (objection == null) {
            return suspectsResends(channel, row.eventKey()) ? runningCopy(session, suspicion) : null;
        }
        // This outcome is final, so that an instance which ends just now is not started again.
        return triggersNothing(subject)
                ? Outcome.undelivered(Reason.UNIQUE_INSTANCE_EXISTS, ErrorText.of(""))
                : Outcome.undelivered(Reason.DUPLICATE_CONFLICT, objection);
    }

    private boolean triggersNothing(Subject subject) {
        return !subject.channel().config().hasLookup()
                && appConsumers.isEmpty()
                && subject.found().targets().stream()
                        .allMatch(target -> uniqueStarts.isRunning(target.to(), target.route().event));
    }

    /**
     * Lets the first of equal messages yield while a later one is being delivered in another lane. That one may have been
     * read before this row was committed. Any later attempt sees this row, and stops by itself, so no two yield to each
     * other.
     */
    private static @Nullable Undelivered runningCopy(InboxSession session, Suspicion suspicion) {
        for (Relative copy : suspicion.openInOtherLanes()) {
            boolean idle = !session.inbox().lockLane(copy.lane()).isEmpty();
            InboxMessage now = session.operators().message(copy.id());
            if (!idle || (now != null && now.state() == MessageState.DONE)) {
                return Outcome.yielding("Row " + copy.id() + " is equal, and is being delivered", null);
            }
        }
        return null;
    }
}
