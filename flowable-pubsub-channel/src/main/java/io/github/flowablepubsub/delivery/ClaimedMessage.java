package io.github.flowablepubsub.delivery;

import com.google.protobuf.UnsafeByteOperations;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.capacity.MessageMemory;
import io.github.flowablepubsub.channel.pipeline.ReadResult;
import io.github.flowablepubsub.delivery.correlation.Correlator;
import io.github.flowablepubsub.delivery.correlation.EndedInstances;
import io.github.flowablepubsub.delivery.correlation.LostRaceException;
import io.github.flowablepubsub.delivery.correlation.OlderLookupFailedException;
import io.github.flowablepubsub.delivery.correlation.Outcome;
import io.github.flowablepubsub.delivery.correlation.PendingMessage;
import io.github.flowablepubsub.delivery.correlation.SuspectedCopies;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.OlderMessage;
import io.github.flowablepubsub.store.RowChange;
import io.github.flowablepubsub.store.Suspicion;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * An {@code OPEN} inbox row that a delivery has read while holding the lock of the row's lane. Loads and parses the
 * message on first use, and writes the delivery's outcome to the row. Confined to the delivering thread.
 */
final class ClaimedMessage {

    private final DeliveryContext context;
    private final Correlator correlator;
    private final RegisteredChannel channel;
    private final InboxRow row;
    private final BodyReservation memory;

    private @Nullable Incoming incoming;
    private @Nullable PendingMessage parsed;

    ClaimedMessage(DeliveryContext context, RegisteredChannel channel, InboxRow row, BodyReservation memory) {
        this.context = context;
        this.correlator = context.correlator();
        this.channel = channel;
        this.row = row;
        this.memory = memory;
    }

    InboxRow row() {
        return row;
    }

    /**
     * Reserves memory for a large body, including its inflated size.
     *
     * @throws BodyReservation.NotGrantedException if the memory is not available now
     */
    void reserveMemory(InboxSession session) {
        memory.growTo(row.bodyBytes());
        byte[] body = row.bodyBytes() > MessageMemory.SMALL ? load(session).body() : row.payloadBytes();
        memory.growTo(row.bodyBytes() + inflatedSize(channel, body));
    }

    private static long inflatedSize(RegisteredChannel channel, byte @Nullable [] body) {
        return body == null ? 0 : channel.inflatedSize(UnsafeByteOperations.unsafeWrap(body));
    }

    Incoming load(InboxSession session) {
        if (incoming == null) {
            incoming = row.incoming(session);
        }
        return incoming;
    }

    PendingMessage parse(InboxSession session) {
        if (parsed == null) {
            parsed = correlator
                    .parseOnce(
                            channel,
                            load(session),
                            row.waiting() == null ? null : row.waitingSince(),
                            Duration.between(row.receivedAt(), row.now()))
                    .storedAs(row);
        }
        return parsed;
    }

    /** Frees the parsed events after a failure, because they may have filled the heap. */
    void forgetEvents() {
        parsed = null;
    }

    /**
     * Returns the outcome of a message that has expired, or whose body retention has cleared. Returns empty for any
     * other message, whose receivers must be searched for.
     */
    Optional<Outcome> outcomeWithoutSearch(InboxSession session) {
        if (row.expired()
                && new Expiry(session, row, channel)
                        .hasExpiredWaiting(time ->
                                correlator.mayHaveHadReceiverAt(parse(session).parsed(), time))) {
            String event = String.valueOf(row.eventKey());
            return Optional.of(
                    row.reason() == Reason.NO_EVENT_DEFINITION
                            ? Outcome.unknownEvent(event, tenantId(session))
                            : Outcome.noMatch("event " + event, null));
        }
        if (row.cleared()) {
            return Optional.of(Outcome.undelivered(
                    Reason.UNREADABLE,
                    ErrorText.ofDetails("The message was finished, and its body cleared after the retention period;"
                            + " to have it delivered, publish it again")));
        }
        return Optional.empty();
    }

    private String tenantId(InboxSession session) {
        InboxMessage message = session.operators().message(row.id());
        return message == null ? "" : message.tenantId();
    }

    /** Returns whether the message may be delivered now, because no older message with its order key must go first. */
    boolean isNext(InboxSession session, LaneOrder order, RunningDeliveries.Running running) {
        return order.isNext(
                row,
                older -> channel.config().hasLookup()
                        ? running.askAboutOlder(
                                older.id(), () -> mayHaveReceiver(session, channel, older.id(), older.bodyBytes()))
                        : mayHaveReceiver(session, channel, older.id(), older.bodyBytes()));
    }

    /**
     * Returns whether an older waiting message has a receiver now. Also returns true if the check fails: the older
     * message then gets its own attempt, which records the error.
     *
     * @throws OlderGoesFirstException if the channel's look-up fails for the older message
     */
    private boolean mayHaveReceiver(InboxSession session, RegisteredChannel of, long older, long bodyBytes) {
        memory.growTo(bodyBytes);
        InboxMessage message = session.operators().message(older);
        InboxContent content = session.operators().content(older);
        if (message == null || content == null) {
            return false;
        }
        memory.growTo(bodyBytes + inflatedSize(of, content.bytes()));
        try {
            Incoming olderMessage = content.incoming(message.messageId(), message.orderingKey(), message.publishedAt());
            Duration age = Duration.between(message.receivedAt(), row.now());
            PendingMessage pending = correlator.parseOnce(of, olderMessage, message.waitingSince(), age);
            return correlator.hasReceiver(pending);
        } catch (OlderLookupFailedException e) {
            throw new OlderGoesFirstException(older, e);
        } catch (RuntimeException | LinkageError e) {
            return true;
        }
    }

    /** Returns whether a buffered message of any channel has a receiver now. */
    boolean mayHaveReceiver(InboxSession session, OlderMessage older) {
        return context.channels()
                .find(older.channel())
                .filter(of -> mayHaveReceiver(session, of, older.row(), older.bodyBytes()))
                .isPresent();
    }

    /** Returns whether the message's event is still not deployed. Runs its own transaction. */
    boolean stillLacksEvent() {
        return context.transactions()
                .call(session -> parse(session).parsed().result() instanceof ReadResult.UnknownEvent);
    }

    /** Returns why the message would have to wait now, or null if it has a receiver. Runs its own transaction. */
    @Nullable
    Reason reasonToWait() {
        return context.transactions().call(session -> correlator.reasonToWait(parse(session)));
    }

    /**
     * Computes the inbox row's update for a delivery outcome, from the message's time to live and the channel's policy.
     * Records on the row whether an undelivered message is a suspected copy.
     */
    RowChange decide(InboxSession session, Outcome outcome) {
        Expiry expiry = new Expiry(session, row, channel);
        Decision.Facts facts = new Decision.Facts(
                row,
                outcome instanceof Outcome.Delivered
                        ? row.now()
                        : expiry.end(), // a delivered message skips the expiry queries
                expiry.timeToLive(),
                ThreadLocalRandom.current().nextDouble(),
                () -> correlator.queries().diagnose(session, channel, row),
                () -> session.inbox().backoffRestart(row.lane()),
                outcome instanceof Outcome.Undelivered undelivered ? suspect(session, undelivered.reason()) : null,
                () -> endedInstance(session));
        return Decision.decide(outcome, facts, channel.config().policy(row.eventKey()));
    }

    /** Returns the row of which the message is a suspected resend, or null. */
    private @Nullable Long suspect(InboxSession session, Reason reason) {
        if (reason == Reason.YIELDING || reason == Reason.INFRASTRUCTURE_FAILED) {
            return null; // the row stays open, and keeps its place
        }
        Suspicion suspicion = SuspectedCopies.judge(session, row, channel.config());
        if (reason != Reason.DUPLICATE_CONFLICT) {
            suspicion = suspicion.unlessSeries();
        }
        suspicion.record(session);
        return suspicion.original();
    }

    private Optional<EndedInstances.Finding> endedInstance(InboxSession session) {
        return Optional.of(row.id())
                .filter(id -> EndedInstances.makeLeftovers(channel.config(), row.eventKey()))
                .map(session.operators()::message)
                .flatMap(message -> EndedInstances.of(session, channel.config(), message))
                .flatMap(EndedInstances::ifLate);
    }

    /**
     * Applies the change to the message's inbox row.
     *
     * @throws LostRaceException if the row has changed since it was read
     */
    void write(InboxSession session, RowChange change) {
        if (!session.change(row, change)) {
            throw new LostRaceException("Inbox row changed while it was worked on (" + row.describe()
                    + ", read as OPEN with " + row.attempts() + " attempts); nothing was done, it is looked at again");
        }
    }

    /** Returns whether the database shows that this change was applied to the row after the row was read. */
    boolean isStoredAs(InboxSession session, RowChange change) {
        InboxMessage stored = session.operators().message(row.id());
        return stored != null
                && stored.state() == change.state()
                && !stored.seen().equals(row.seen());
    }

    /** Reports a change of the inbox row to the log, listeners and metrics. Call this method after the commit. */
    void report(RowChange change, Duration took) {
        boolean deadLetterJob =
                channel.config().policy(row.eventKey()).parking().deadLetterJob();
        context.reporter().changed(row, change, took, deadLetterJob);
    }
}
