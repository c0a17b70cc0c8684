package io.github.flowablepubsub.delivery;

import com.google.common.base.Strings;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.pipeline.KeyReader;
import io.github.flowablepubsub.channel.pipeline.MessageKeys;
import io.github.flowablepubsub.channel.pipeline.MessageReader;
import io.github.flowablepubsub.channel.pipeline.ReadResult;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.delivery.correlation.TriggerChecks;
import io.github.flowablepubsub.inbox.FilterVerdict;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.CopyRule;
import io.github.flowablepubsub.store.EnteredMessages;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.KeyedMessage;
import io.github.flowablepubsub.store.MessageStore;
import io.github.flowablepubsub.store.MessageUpdates;
import io.github.flowablepubsub.store.RowChange;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Recomputes a row's event, correlation, order and deduplication keys from the currently deployed channel and event
 * files. Applies to a row that was stored without keys, or that an operator retries. The row is then ordered and
 * deduplicated like any other, and a reopened row must pass the {@link TriggerChecks}. Runs under the lock of the
 * row's current lane.
 */
@Internal
public final class Rekeying {

    private final MessageReader reader;
    private final MessageUpdates updates;

    public Rekeying(MessageReader reader, MessageUpdates updates) {
        this.reader = reader;
        this.updates = updates;
    }

    sealed interface Result {}

    /**
     * The row keeps its keys, and its delivery continues.
     *
     * @param unknown the message's event if it is not deployed, so that the row still lacks keys; otherwise null
     */
    record Unchanged(ReadResult.@Nullable UnknownEvent unknown) implements Result {}

    /** The row has new keys, and is delivered later from the given lane. */
    record Moved(Lane lane) implements Result {}

    /** The message must not be delivered: it is filtered, unreadable, a duplicate or a possible duplicate. */
    record Rejected(RowChange change) implements Result {}

    static boolean isDue(InboxRow row) {
        boolean retriedOrKeyless = row.hasError() && (row.isNewOrReopened() || row.correlationKey() == null);
        return !row.cleared() && (row.recheck() != null || row.eventKey() == null || retriedOrKeyless);
    }

    /**
     * Extracts the keys from the message again, and stores them if the row's keys are missing or outdated.
     *
     * @param write false if the database has refused the new keys; the message is then only checked against the
     *     channel's filter
     */
    Result apply(
            InboxSession session,
            RegisteredChannel channel,
            InboxRow row,
            Incoming message,
            boolean write,
            TriggerChecks checks) {
        Result result = updateKeys(session, channel, row, message, write);
        // A row that has moved is checked in its new lane. Copies that return to lanes of their own are checked here
        // too, oldest first, because there each would find the other pending.
        boolean checked = result instanceof Moved moved
                ? UnreadLane.hasReturned(row, moved.lane())
                : result instanceof Unchanged unchanged && unchanged.unknown() == null;
        if (!row.searchesCopies() || !checked) {
            return result;
        }
        Undelivered objection = checks.beforeSearch(channel, stored(session, row));
        return objection == null ? result : new Rejected(RowChange.parked(objection.reason(), objection.error()));
    }

    /**
     * Returns whether a retry would give a row keys that it lacks. Only the relay stores them, and without them no
     * repeat of the message is recognized.
     */
    public boolean lacksKeys(InboxSession session, RegisteredChannel channel, InboxMessage row, Incoming message) {
        reader.refresh();
        KeyReader.Result read =
                new KeyReader(reader, row.eventKey()).read(channel, message, Strings.nullToEmpty(row.orderingKey()));
        BooleanSupplier noDedupKey = () -> session.actions().dedupKeys(row.id()).current() == null;
        if (read.reading() instanceof ReadResult.Events) {
            return row.eventKey() == null
                    || (row.correlationKey() == null && read.keys().correlationKey() != null)
                    || (read.dedupKey() != null && noDedupKey.getAsBoolean());
        }
        // The filter and the deduplication attribute are checked only with the keys, so a delivery could bypass them.
        return (row.eventKey() == null
                        || (read.reading() instanceof ReadResult.Unreadable && noDedupKey.getAsBoolean()))
                && reader.readUnfiltered(channel, message) instanceof ReadResult.Events;
    }

    private Result updateKeys(
            InboxSession session, RegisteredChannel channel, InboxRow row, Incoming message, boolean write) {
        reader.refresh();
        KeyReader keys = new KeyReader(reader, row.eventKey());
        String pubsubOrderingKey = Strings.nullToEmpty(row.orderingKey());
        KeyReader.Result read = keys.read(channel, message, pubsubOrderingKey);
        if (read.reading() instanceof ReadResult.Filtered filtered) {
            return new Rejected(RowChange.discarded(Reason.FILTERED, FilterVerdict.error(filtered.condition())));
        }
        Result unchanged = withoutNewKeys(read.reading());
        if (!write) {
            return unchanged;
        }
        NewMessage keyed = read.row(channel.id(), message, row.content(), null, null);
        KeyedMessage matched = new KeyedMessage(keyed, read.matchKeys());
        boolean otherMatchKey = row.matchKey() != null && !row.matchKey().equals(matched.matchKey());
        boolean outdated = improves(row, read)
                || (read.reading() instanceof ReadResult.Events
                        && (otherMatchKey || updates.hasOutdatedKey(session, row, keyed)));
        if (!outdated) {
            return unchanged;
        }
        // Read the keys twice: keys that differ on every read would move the row between lanes forever.
        KeyReader.Result again = keys.read(channel, message, pubsubOrderingKey);
        if (!read.hasKeysOf(again)) {
            return again.reading() instanceof ReadResult.Unreadable ? withoutNewKeys(again.reading()) : unchanged;
        }
        MessageStore.Deduplicated result = updates.rekey(session, row, matched, KeyReader.keyPolicy(channel));
        RowChange rejection = result.rejection();
        if (rejection != null) {
            return new Rejected(rejection);
        }
        RowChange conflict = hasOtherKeys(row, read.keys())
                ? EnteredMessages.conflict(session, row.id(), channel.config().equivalentEvents(keyed.eventKey()))
                : null;
        if (conflict == null && row.searchesCopies() && row.correlationKey() == null) {
            InboxMessage stored = stored(session, row);
            conflict = new CopyRule(session, stored, channel.config().equivalentEvents(stored.eventKey()))
                    .conflictWithResend(keyed.dedupKey() != null);
        }
        return conflict == null ? new Moved(result.fresh().get(0).lane()) : new Rejected(conflict);
    }

    /**
     * Returns the result for a row that keeps its keys. An unreadable message is parked here, because a later read may
     * succeed, and its delivery would then bypass the channel's filter and deduplication.
     */
    private static Result withoutNewKeys(ReadResult reading) {
        return reading instanceof ReadResult.Unreadable unreadable
                ? new Rejected(RowChange.parked(Reason.UNREADABLE, unreadable.problem()))
                : new Unchanged(reading instanceof ReadResult.UnknownEvent unknown ? unknown : null);
    }

    private static InboxMessage stored(InboxSession session, InboxRow row) {
        return Objects.requireNonNull(session.operators().message(row.id()));
    }

    private static boolean hasOtherKeys(InboxRow row, MessageKeys keys) {
        return !Objects.equals(row.eventKey(), keys.eventKey())
                || !Objects.equals(row.correlationKey(), keys.correlationKey());
    }

    private static boolean improves(InboxRow row, KeyReader.Result read) {
        MessageKeys keys = read.keys();
        if (!(read.reading() instanceof ReadResult.Events) && keys.correlationKey() == null) {
            return row.eventKey() == null && keys.eventKey() != null;
        }
        return hasOtherKeys(row, keys) || !row.orderKey().equals(keys.orderKey());
    }
}
