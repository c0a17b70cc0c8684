package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.channel.pipeline.ParsedMessage;
import io.github.flowablepubsub.inbox.Reason;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/**
 * A way to find and trigger the receivers of a channel's messages: by Flowable's event subscriptions, along one of the
 * two {@link Route}s, or by the application's look-up. Use it only inside an engine command.
 */
interface Correlation {

    /** The second step of a delivery, which follows the search for receivers. */
    interface Trigger {

        /** Triggers the receivers that were found, or returns why it can't. */
        Outcome run(Turn turn);
    }

    /**
     * Finds the message's receivers and locks their instances. Triggers nothing yet.
     *
     * @param beforeApplicationCode runs before either step calls the application's code
     * @throws InstanceBusyException if another delivery runs in one of the instances
     */
    Trigger findAndLock(PendingMessage message, InstanceLocks locks, Runnable beforeApplicationCode);

    /** Returns whether a waiting message has a receiver now, and so goes before a newer message. Takes no lock. */
    boolean hasReceiver(PendingMessage older);

    /** Answers {@link Correlator#reasonToWait}. */
    @Nullable
    Reason reasonToWait(PendingMessage message);

    /** Answers {@link Correlator#mayHaveHadReceiverAt}. */
    boolean mayHaveHadReceiverAt(ParsedMessage message, OffsetDateTime time);
}
