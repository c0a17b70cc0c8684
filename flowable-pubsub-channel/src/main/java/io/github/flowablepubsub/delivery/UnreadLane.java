package io.github.flowablepubsub.delivery;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Lists;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.KeySource;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.store.AfterCommit;
import io.github.flowablepubsub.store.InboxMapper;
import io.github.flowablepubsub.store.InboxMapper.Position;
import io.github.flowablepubsub.store.InboxMapper.Unread;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.MessageStore;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.function.Consumer;

/**
 * Preserves the ordering of retried messages that were stored without an order key. Each of them has a lane of its own,
 * so the workers would read their keys in parallel, and a newer message could reach its key's lane first. Instead they
 * pass through one lane per channel, where their keys are read oldest first. No message is delivered from that lane.
 *
 * <p>An operator's retry moves its row there at once. After a retry by SQL, the first worker that meets one of the rows
 * moves them all. It needs no lock of their lanes, because no worker delivers such a row before it has passed through.
 * Thread safe.
 */
@Internal
public final class UnreadLane {

    /** The rows that one statement has reopened, which share their due time. */
    private record Retry(ChannelId channel, OffsetDateTime dueAt) {}

    /** The retries that have no rows left to move. Otherwise each row of a retry would read all the others. */
    private final Cache<Retry, Boolean> gathered =
            CacheBuilder.newBuilder().maximumSize(1000).build();

    private final Consumer<Lane> relay;

    UnreadLane(Consumer<Lane> relay) {
        this.relay = relay;
    }

    static boolean is(Lane lane) {
        return lane.orderKey().equals(InboxRow.UNREAD_LANE);
    }

    /** Moves a row that an operator has just reopened to this lane, if it lacks its order key. Returns the row's lane. */
    public static Lane enter(InboxSession session, InboxMessage row, RegisteredChannel channel) {
        boolean moved = isOwn(row.lane(), row.messageId())
                && session.inbox().moveUnread(unread(channel), List.of(row.id()), InboxRow.UNREAD_LANE) == 1;
        return moved ? of(channel) : row.lane();
    }

    /** Returns a row to its own lane, unless it has got an order key meanwhile. Requires the lock of the row's lane. */
    static Lane leave(InboxSession session, InboxRow row) {
        Lane own = new Lane(row.lane().channel(), Keys.ownLane(row.messageId()));
        session.inbox().moveBack(row.id(), InboxRow.UNREAD_LANE, own.orderKey());
        return own;
    }

    /**
     * Returns whether a row that passed through this lane has returned to its own. It must then lose its reason, or it
     * would count as just reopened, and enter again.
     */
    static boolean hasReturned(InboxRow row, Lane to) {
        return is(row.lane()) && isOwn(to, row.messageId());
    }

    /**
     * Returns whether a reopened row must wait until keys have been read: its own, or those of an older message, which
     * may turn out to have the same order key. Requires the lock of the row's lane.
     */
    boolean delays(InboxSession session, InboxRow row, RegisteredChannel channel) {
        if (!row.isNewOrReopened() || !row.hasError() || is(row.lane())) {
            return false;
        }
        InboxMapper inbox = session.inbox();
        if (isOwn(row.lane(), row.messageId())) {
            if (inbox.isUnread(unread(channel), row.id())) {
                gather(session, channel, row);
                return true;
            }
        } else if (wasRetriedWithUnread(inbox, row, channel)) {
            gather(session, channel, row);
            return true;
        } else {
            Position unread = inbox.oldest(of(channel), MessageState.OPEN);
            if (unread != null && unread.isBefore(row.publishedAt(), row.id())) {
                return true;
            }
        }
        // Since the row was read, it may have been moved, or an older one may have joined its lane.
        Position oldest = inbox.oldest(row.lane(), MessageState.OPEN);
        return oldest == null || !oldest.id().equals(row.id());
    }

    private boolean wasRetriedWithUnread(InboxMapper inbox, InboxRow row, RegisteredChannel channel) {
        Retry retry = new Retry(channel.id(), row.dueAt());
        if (gathered.getIfPresent(retry) != null) {
            return false;
        }
        boolean found = inbox.hasUnreadDueAt(unread(channel), retry.dueAt());
        if (!found) {
            gathered.put(retry, true);
        }
        return found;
    }

    /** Moves all of the channel's reopened rows that lack their order key, unless another worker has this lane's lock. */
    private void gather(InboxSession session, RegisteredChannel channel, InboxRow met) {
        Lane lane = of(channel);
        if (session.lock(lane)) {
            // The row that the worker has met has no due time if SQL has cleared it.
            session.inbox().schedule(met.id());
            List<Long> ids = session.inbox().unread(unread(channel));
            for (List<Long> page : Lists.partition(ids, MessageStore.MAX_BATCH)) {
                session.inbox().moveUnread(unread(channel), page, InboxRow.UNREAD_LANE);
            }
            AfterCommit.run(() -> relay.accept(lane));
        }
    }

    private static Lane of(RegisteredChannel channel) {
        return new Lane(channel.id(), InboxRow.UNREAD_LANE);
    }

    private static boolean isOwn(Lane lane, String messageId) {
        return lane.orderKey().equals(Keys.ownLane(messageId));
    }

    private static Unread unread(RegisteredChannel channel) {
        return new Unread(channel.id(), channel.options().order().type() == KeySource.Type.PARAMETER);
    }
}
