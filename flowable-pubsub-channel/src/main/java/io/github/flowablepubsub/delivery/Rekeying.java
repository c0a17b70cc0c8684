package io.github.flowablepubsub.delivery;

import com.google.common.base.Strings;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.pipeline.KeyReader;
import io.github.flowablepubsub.pipeline.MessageKeys;
import io.github.flowablepubsub.pipeline.MessageReader;
import io.github.flowablepubsub.pipeline.ReadResult;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.MessageStore;
import io.github.flowablepubsub.store.RowChange;
import java.util.Objects;

/**
 * Gives a row the keys that its message has with today's channel and event files: one that was stored without keys, or that an
 * operator retries. So it is ordered and deduplicated like any other. Runs under the lock of the row's present lane.
 */
@Internal
public final class Rekeying {

    private final MessageReader reader;
    private final MessageStore store;

    public Rekeying(MessageReader reader, MessageStore store) {
        this.reader = reader;
        this.store = store;
    }

    sealed interface Result {}

    /** The delivery goes on. */
    record Unchanged() implements Result {}

    /** The row has new keys, and takes its turn in this lane. */
    record Moved(Lane lane) implements Result {}

    /** It is not to be delivered: filtered, unreadable, a duplicate or a conflict. */
    record Rejected(RowChange change) implements Result {}

    static boolean isDue(InboxRow row) {
        boolean retriedOrKeyless = row.hasError() && (row.attempts() == 0 || row.correlationKey() == null);
        return !row.cleared() && (row.eventKey() == null || retriedOrKeyless);
    }

    /** @param write false if the database has refused the keys: then only the filter is asked */
    Result apply(InboxSession session, RegisteredChannel channel, InboxRow row, Incoming message, boolean write) {
        reader.refresh();
        KeyReader keys = new KeyReader(reader, row.eventKey());
        String orderingKey = Strings.nullToEmpty(row.orderingKey());
        KeyReader.Result read = keys.read(channel, message, orderingKey);
        if (read.reading() instanceof ReadResult.Filtered) {
            return new Rejected(RowChange.discarded(Reason.FILTERED, null));
        }
        if (read.reading() instanceof ReadResult.Unreadable unreadable
                && read.keys().eventKey() == null) {
            // The filter has not passed it, and may be what fails.
            return new Rejected(RowChange.parked(Reason.UNREADABLE, unreadable.error()));
        }
        // Keys that differ each time they are read would move the row for ever.
        if (!write
                || !improves(row, read)
                || !read.keys().equals(keys.read(channel, message, orderingKey).keys())) {
            return new Unchanged();
        }
        MessageStore.Deduplicated result = store.rekey(
                session, row, read.row(channel.id(), message, row.content(), null, null), KeyReader.keyPolicy(channel));
        RowChange rejection = result.rejection();
        return rejection == null ? new Moved(result.fresh().get(0).lane()) : new Rejected(rejection);
    }

    private static boolean improves(InboxRow row, KeyReader.Result read) {
        MessageKeys keys = read.keys();
        if (!(read.reading() instanceof ReadResult.Events)) {
            return row.eventKey() == null && keys.eventKey() != null;
        }
        return !Objects.equals(row.eventKey(), keys.eventKey())
                || !Objects.equals(row.correlationKey(), keys.correlationKey())
                || !row.orderKey().equals(keys.orderKey())
                || (row.dedupKey() == null && read.dedupKey() != null);
    }
}
