package io.github.flowablepubsub.delivery;

import com.google.protobuf.UnsafeByteOperations;
import io.github.flowablepubsub.capacity.MessageMemory;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.correlation.Correlator;
import io.github.flowablepubsub.correlation.LostRaceException;
import io.github.flowablepubsub.correlation.Outcome;
import io.github.flowablepubsub.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.correlation.Receivers;
import io.github.flowablepubsub.inbox.FailureKind;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.pipeline.ParsedMessage;
import io.github.flowablepubsub.pipeline.SchemaUnavailableException;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.HookFailedException;
import io.github.flowablepubsub.store.InboxMapper;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.RowChange;
import io.github.flowablepubsub.support.Causes;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to deliver a message. In one transaction, under the lock of the message's lane, it triggers the receivers
 * and updates the row. It records how far it got, which determines how a failure of the transaction is classified.
 */
final class DeliveryAttempt {

    /** The maximum number of tries without backoff, the first included, for a message that loses a race. */
    static final int MAX_TRIES = 3;

    private final Correlator correlator;
    private final CompositeFailureClassifier classifier;
    private final RegisteredChannel channel;
    private final long start = System.nanoTime();
    private final BodyReservation memory;
    private final RunningDeliveries deliveries;

    private RunningDeliveries.@Nullable Running running;
    private @Nullable Incoming incoming;
    private @Nullable ParsedMessage parsed;
    private @Nullable InboxRow row;
    private @Nullable Outcome outcome;
    private @Nullable RowChange change;

    /**
     * Whether receivers were found or the non-matching consumer was called. From then on, a failure is attributed to
     * that code and not to the search for receivers.
     */
    private boolean matched;

    /** The id of the activity at which the process failed; null if unknown. */
    private @Nullable String failedAt;

    DeliveryAttempt(DeliveryContext context, RegisteredChannel channel, BodyReservation memory) {
        this.correlator = context.correlator();
        this.classifier = context.failures();
        this.memory = memory;
        this.deliveries = context.running();
        this.channel = channel;
    }

    /** Returns the row that this attempt worked on, or null if it ended before it chose one. */
    @Nullable
    InboxRow row() {
        return row;
    }

    /**
     * Reserves memory for a large body, including its inflated size.
     *
     * @throws BodyReservation.NotGrantedException if the memory is not available now
     */
    void reserveMemory(InboxSession session, InboxRow message) {
        memory.growTo(message.bodyBytes());
        byte[] body = message.bodyBytes() > MessageMemory.SMALL
                ? load(session, message).body()
                : message.payloadBytes();
        memory.growTo(message.bodyBytes() + inflatedSize(body));
    }

    private long inflatedSize(byte @Nullable [] body) {
        return body == null ? 0 : channel.inflatedSize(UnsafeByteOperations.unsafeWrap(body));
    }

    /** Registers the delivery as running. Call it before any application code runs for the message. */
    RunningDeliveries.Running begin(InboxRow message) {
        row = message;
        if (running == null) {
            running = deliveries.begin(message, Duration.ofNanos(System.nanoTime() - start));
        }
        return running;
    }

    /** Unregisters the delivery, and returns whether its row was marked {@code IN_WORK} meanwhile. Idempotent. */
    boolean end() {
        return running != null && running.end();
    }

    /** Loads the message that this attempt is for. Failures from here on are recorded on its row. */
    Incoming load(InboxSession session, InboxRow message) {
        row = message;
        if (incoming == null) {
            incoming = message.incoming(session);
        }
        return incoming;
    }

    private ParsedMessage parse(InboxSession session, InboxRow message) {
        if (parsed == null) {
            parsed = correlator.parseOnce(channel, load(session, message));
        }
        return parsed;
    }

    /** Triggers the receivers of a message, unless it has expired or an older message of its lane must go first. */
    Outcome correlate(InboxSession session, InboxRow message, LaneOrder order) {
        row = message;
        outcome = correlateUnlessExpired(session, message, order);
        return outcome;
    }

    /**
     * Returns whether an older waiting message has a receiver now. Also returns true if the check fails: the older
     * message then gets its own attempt, which records the error.
     */
    private boolean mayHaveReceiver(InboxSession session, InboxMapper.Position older) {
        memory.growTo(older.bodyBytes());
        InboxMessage message = session.operators().message(older.id());
        InboxContent content = session.operators().content(older.id());
        if (message == null || content == null) {
            return false;
        }
        memory.growTo(older.bodyBytes() + inflatedSize(content.bytes()));
        try {
            Incoming olderMessage = content.incoming(message.messageId(), message.orderingKey(), message.publishedAt());
            return correlator.reasonToWait(correlator.parseOnce(channel, olderMessage)) == null;
        } catch (RuntimeException | LinkageError e) {
            return true;
        }
    }

    private Outcome correlateUnlessExpired(InboxSession session, InboxRow message, LaneOrder order) {
        if (message.expired()
                && new Expiry(session, message, channel)
                        .hasExpiredWaiting(time -> correlator.hadReceiverAt(parse(session, message), time))) {
            String event = String.valueOf(message.eventKey());
            return message.reason() == Reason.NO_EVENT_DEFINITION
                    ? Outcome.unknownEvent(event)
                    : Outcome.noMatch("event " + event, null);
        }
        if (message.cleared()) {
            return Outcome.undelivered(
                    Reason.UNREADABLE,
                    "The message was finished, and its body cleared after the retention period;"
                            + " to have it delivered, publish it again");
        }
        BooleanSupplier isNext = () -> order.isNext(message, older -> mayHaveReceiver(session, older));
        try {
            return begin(message)
                    .withTimeout(() -> correlator.correlate(parse(session, message), isNext, () -> matched = true));
        } catch (RuntimeException | Error e) {
            parsed = null; // frees the events, which may have filled the heap
            failedAt = matched ? Receivers.lastActivity() : null;
            throw e;
        }
    }

    /** Computes the row change for an outcome, from the message's time to live and the channel's policy. */
    RowChange decide(InboxSession session, InboxRow message, Outcome result) {
        Expiry expiry = new Expiry(session, message, channel);
        Decision.Facts facts = new Decision.Facts(
                message,
                result instanceof Outcome.Delivered
                        ? message.now()
                        : expiry.end(), // saves the expiry queries for a delivered message
                expiry.timeToLive(),
                ThreadLocalRandom.current().nextDouble(),
                () -> correlator.diagnose(session, channel, message));
        return Decision.decide(result, facts, channel.config().policy(message.eventKey()));
    }

    /**
     * Updates the row, and notifies Flowable's non-matching event consumer if the message is parked or discarded for
     * lack of a receiver.
     *
     * @throws LostRaceException if the row has changed since it was read
     */
    void write(InboxSession session, InboxRow message, RowChange decided) {
        if (!session.change(message, decided)) {
            throw new LostRaceException(
                    "Inbox row changed while it was worked on (" + message.describe() + ", read as OPEN with "
                            + message.attempts() + " attempts); nothing was done, it is looked at again");
        }
        row = message;
        boolean noReceiver = decided.reason() == Reason.NO_MATCH || decided.reason() == Reason.NO_CORRELATION_VALUE;
        if (noReceiver && decided.state().isOutOfQueue()) {
            correlator.reportNonMatching(session, channel, message, () -> matched = true);
        }
        change = decided;
    }

    /** Runs this attempt's transaction. A failure after its commit does not count as the attempt's failure. */
    <T> T inTransaction(InboxTransactions transactions, Function<InboxSession, T> work) {
        return transactions.call(work, (session, result) -> isCommitted(session), () -> Objects.requireNonNull(row)
                .describe());
    }

    private boolean isCommitted(InboxSession session) {
        if (row == null || change == null) {
            return false;
        }
        InboxMessage stored = session.operators().message(row.id());
        return stored != null
                && stored.state() == change.state()
                && !stored.seen().equals(row.seen());
    }

    /** Reports the row change, if there was one. Call it after the commit. */
    void report(DeliveryReporter reporter) {
        if (row != null && change != null) {
            boolean job = channel.config().policy(row.eventKey()).parking().deadLetterJob();
            reporter.changed(row, change, Duration.ofNanos(System.nanoTime() - start), job);
        }
    }

    /**
     * Returns whether a message that this attempt left waiting needs another attempt, because it now has a receiver or
     * its receiver is now suspended.
     */
    boolean canGoOn(InboxTransactions transactions) {
        if (row == null || change == null || change.state() != MessageState.WAITING) {
            return false;
        }
        Reason now = reasonToWait(transactions, row);
        return now == null || (now == Reason.SUSPENDED && change.reason() != Reason.SUSPENDED);
    }

    private @Nullable Reason reasonToWait(InboxTransactions transactions, InboxRow message) {
        return transactions.call(session -> correlator.reasonToWait(parse(session, message)));
    }

    /**
     * Returns whether a failed attempt should be retried at once, as when another message or the process itself took
     * the receiver first. Creates the lock row of a lane that the attempt found missing.
     */
    boolean lostRace(InboxTransactions transactions, Throwable failure) {
        var missing = failure instanceof LostRaceException race ? race.lane : null;
        if (missing != null) {
            transactions.call(session -> session.lock(missing));
        }
        return classifier.isWorthAnotherTry(failure)
                || (matched
                        && row != null
                        && classifier.kind(failure) == FailureKind.PROCESS
                        && reasonToWait(transactions, row) == Reason.NO_MATCH);
    }

    /** Maps the failure of a rolled-back attempt to the outcome that is recorded for the message. */
    Undelivered failure(Throwable failure) {
        if (outcome instanceof Undelivered unreadable && unreadable.reason() == Reason.UNREADABLE) {
            return unreadable; // the read failure also broke the transaction
        }
        if (failure instanceof SchemaUnavailableException) {
            return Outcome.undelivered(Reason.INFRASTRUCTURE_FAILED, failure.getMessage() + Reason.MESSAGES + "none");
        }
        String error = describe(failure);
        if (classifier.kind(failure) != FailureKind.PROCESS
                || (!matched && DatabaseFailures.isDatabasesFault(failure))) {
            return Outcome.undelivered(Reason.INFRASTRUCTURE_FAILED, error);
        }
        if (HookFailedException.isCauseOf(failure)) {
            return Outcome.undelivered(Reason.PROCESS_FAILED, "The StoreHook failed: " + error);
        }
        if (!matched && Causes.include(failure, LinkageError.class)) {
            return Outcome.undelivered(
                    Reason.INFRASTRUCTURE_FAILED,
                    "The application's libraries do not fit together; check their versions: " + error);
        }
        String hint = DatabaseFailures.breaksConnection(failure) ? DatabaseFailures.TOO_LARGE + ": " : "";
        return matched || failure instanceof RunningDeliveries.DeliveryTimeoutException
                ? Outcome.undelivered(Reason.PROCESS_FAILED, hint + error)
                : Outcome.undelivered(
                        Reason.UNREADABLE, "The search for receivers failed, and would fail again: " + error);
    }

    /**
     * Builds the error text: first the exception names and the activity, which never quote the body, then
     * {@link Reason#MESSAGES} and the exception messages, which may.
     */
    private String describe(Throwable failure) {
        String messages = Causes.chain(failure).stream()
                .limit(10)
                .map(Throwable::getMessage)
                .filter(Objects::nonNull)
                .distinct()
                .collect(Collectors.joining("; "));
        return Causes.names(failure)
                + (failedAt == null ? "" : " at activity " + failedAt)
                + Reason.MESSAGES
                + messages;
    }
}
