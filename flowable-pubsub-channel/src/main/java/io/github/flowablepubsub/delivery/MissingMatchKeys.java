package io.github.flowablepubsub.delivery;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.pipeline.MessageReader;
import io.github.flowablepubsub.channel.pipeline.SchemaUnavailableException;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives match keys to the unfinished rows that an earlier release has stored, by reading their bodies one at a time.
 * It runs only when a search has met such a row. Thread safe.
 */
@Internal
public final class MissingMatchKeys {

    private static final Logger log = LoggerFactory.getLogger(MissingMatchKeys.class);

    private static final int PAGE = 200;

    /** The channel of a younger row may be so new that this node has not loaded it yet. */
    private static final Duration CHANNEL_IS_KNOWN_AFTER = Duration.ofMinutes(5);

    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private final MessageReader reader;
    private final Executor executor;
    private final AtomicBoolean running = new AtomicBoolean();

    public MissingMatchKeys(
            InboxTransactions transactions, ChannelRegistry channels, MessageReader reader, Executor executor) {
        this.transactions = transactions;
        this.channels = channels;
        this.reader = reader;
        this.executor = executor;
    }

    /** Starts to fill in the keys, unless that is under way. Never blocks. */
    public void fillSoon() {
        if (channels.isLoaded() && running.compareAndSet(false, true)) {
            try {
                executor.execute(this::fillAll);
            } catch (RejectedExecutionException stopped) {
                running.set(false);
            }
        }
    }

    private void fillAll() {
        try {
            // Open rows come first each time, because messages wait for them.
            Multiset<MessageState> skipped = EnumMultiset.create(MessageState.class);
            boolean more = true;
            while (more && !Thread.currentThread().isInterrupted()) {
                more = fillPage(MessageState.OPEN, skipped)
                        || fillPage(MessageState.WAITING, skipped)
                        || fillPage(MessageState.PARKED, skipped);
            }
        } catch (RuntimeException | Error e) {
            log.warn("Can't add match keys to the messages of an earlier release: {}", DatabaseFailures.summary(e));
        } finally {
            running.set(false);
        }
    }

    /** Returns whether the page had any row. */
    private boolean fillPage(MessageState state, Multiset<MessageState> skipped) {
        List<Long> page = transactions.call(session -> session.order().unkeyed(state, skipped.count(state), PAGE));
        for (long row : page) {
            if (!fill(row)) {
                skipped.add(state);
            }
        }
        return !page.isEmpty();
    }

    private boolean fill(long row) {
        try {
            return transactions.call(session -> fill(session, row));
        } catch (SchemaUnavailableException e) {
            return false; // as after each start; the next search comes back to the row
        } catch (RuntimeException | LinkageError | OutOfMemoryError e) {
            // A row without a key would keep other messages waiting. If the database is away, this fails too.
            log.debug("Can't read the match keys of row {}", row, e);
            if (DatabaseFailures.isDatabasesFault(e) && !DatabaseFailures.refusesValue(e)) {
                throw e;
            }
            return transactions.call(session -> write(session, row, List.of()));
        }
    }

    private boolean fill(InboxSession session, long row) {
        InboxMessage message = session.operators().message(row);
        InboxContent content = session.operators().content(row);
        if (message == null || content == null) {
            return true;
        }
        RegisteredChannel channel = channels.find(message.channel()).orElse(null);
        if (channel == null) {
            return message.receivedAt().plus(CHANNEL_IS_KNOWN_AFTER).isBefore(message.now())
                    && write(session, row, List.of());
        } else if (message.eventKey() == null
                || message.cleared()
                || channel.config().hasLookup()) {
            return write(session, row, List.of());
        }
        Incoming incoming = content.incoming(message.messageId(), message.orderingKey(), message.publishedAt());
        return write(session, row, reader.matchKeys(channel, reader.readUnfiltered(channel, incoming)));
    }

    /** An edit or another node may have written the keys meanwhile. */
    private static boolean write(InboxSession session, long row, List<String> keys) {
        boolean locked = !session.order().lockUnkeyed(row).isEmpty();
        if (locked) {
            session.setMatchKeys(row, keys);
        }
        return locked;
    }
}
