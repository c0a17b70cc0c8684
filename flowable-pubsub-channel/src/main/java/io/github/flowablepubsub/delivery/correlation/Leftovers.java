package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelPolicy.OnLeftover;
import io.github.flowablepubsub.delivery.correlation.Callers.Hierarchy;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.InboxRow;
import java.util.Date;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a message from an instance if it may be meant for an earlier one. Both of these must hold:
 *
 * <ol>
 *   <li>It was published before its receiver's root instance began, and before every message that this instance got.
 *   <li>Another instance of that definition had its key, by a message or as its business key.
 * </ol>
 *
 * <p>A message that was published after its instance began costs no statement. {@link EndedInstances} judges the
 * messages that have no receiver.
 */
record Leftovers(Receivers receivers) {

    @Nullable
    Undelivered check(TriggerChecks.Subject subject) {
        InboxRow row = subject.row();
        InstanceLocks locks = subject.locks();
        if (row == null || locks == null) {
            return null;
        }
        Callers callers = locks.callers();
        Stream<Hierarchy> waiting = subject.found().receivers().stream()
                .filter(to -> Receivers.execution(to) != null)
                .map(callers::of);
        return Stream.concat(waiting, subject.lookedUp().stream().map(callers::ofProcess))
                .map(receiver -> check(subject.channel().config(), row, receiver, locks))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private @Nullable Undelivered check(ChannelConfig channel, InboxRow row, Hierarchy receiver, InstanceLocks locks) {
        String key = row.correlationKey();
        Date began = receiver.root().began();
        if (key == null || began == null || !appliesTo(channel, row.eventKey())) {
            return null;
        }
        return new LeftoverEvidence(receivers.engine(), row, receiver, began.toInstant(), locks::age)
                .find(key)
                .map(earlier -> Outcome.undelivered(
                        Reason.LEFTOVER,
                        ErrorText.of("It was published before its receiver, instance "
                                + receiver.root().id() + ", began. " + earlier)))
                .orElse(null);
    }

    static boolean appliesTo(ChannelConfig channel, @Nullable String event) {
        return !channel.isBroadcast(event) && channel.policy(event).parking().onLeftover() != OnLeftover.DELIVER;
    }
}
