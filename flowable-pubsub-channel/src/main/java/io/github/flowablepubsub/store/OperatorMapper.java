package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxGroups;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What operators see of the inbox, what metrics and dead-letter jobs need to know of it, and how finished rows are removed. Looking
 * reads no bodies but where it is said, and locks nothing. Used inside an engine command; the SQL is in {@code OperatorMapper.xml}.
 */
@Internal
public interface OperatorMapper {

    // ---- looking at messages

    /**
     * Finds messages in the order of their ids, which is that of their receipt: one page of each state, and of these the first.
     *
     * @param after only those behind this id, in the page's direction
     */
    List<InboxMessage> page(InboxFilter filter, long after, boolean newest, int limit);

    /** Reads one message, null when there is no such row. */
    @Nullable
    InboxMessage message(long id);

    /** Reads what one message brought, null when there is no such row. */
    @Nullable
    InboxContent content(long id);

    /** Counts unfinished messages by channel, state and reason; of each state up to the limit. */
    List<InboxGroups.Group> groups(int limit);

    List<InboxGroups.Group> groupsOf(ChannelId channel, MessageState state, int limit);

    /** Counts the newest messages, up to the limit, by state and by the hour of their receipt in the last 24 hours. */
    List<InboxGroups.Hour> lastDay(int limit);

    /** Finds the message that this one is behind: the oldest that is open in its lane, or that waits there for the same event. */
    @Nullable
    Long blocker(InboxMessage message);

    // ---- comparing parked messages with the engine's dead-letter jobs, see EngineMapper

    /** A parked row, and what its policy is found by. */
    record ParkedRow(Long id, String channelKey, String channelTenantId, @Nullable String eventKey) {
        public ChannelId channel() {
            return new ChannelId(channelKey, channelTenantId);
        }
    }

    /** Reads a page in the order of their ids. */
    List<ParkedRow> parked(long after, int limit);

    /** Locks a row if it is parked and nobody holds it; returns its id, or null. */
    @Nullable
    Long lockParked(long id);

    // ---- how the table stands, for metrics and health: each reads a bounded part of an index

    /** How many rows a channel has in a state. */
    record Count(String channelKey, MessageState state, Long rows) {}

    /** The age of a state's oldest row in microseconds, by the database's clock; negative when its time is yet to come. */
    record Oldest(MessageState state, Long age) {}

    /** Counts open and waiting rows of these channels, of each state and channel up to the limit. */
    List<Count> countUnfinished(Collection<ChannelId> channels, int limit);

    /** Parked rows, up to the limit for each channel. */
    List<Count> countParked(Collection<ChannelId> channels, int limit);

    /**
     * Finds of each channel the open row that is due for longest, and for how long; of each reason the waiting row that came
     * first, and how long ago it was received; the same of the parked row that came first.
     */
    List<Oldest> oldest(Collection<ChannelId> channels);

    /** Finds the first channel key in the table behind this one, null when there is none: so they are found one by one. */
    @Nullable
    String channelBehind(String after);

    /** The same of the tenants of a channel key. */
    @Nullable
    String tenantBehind(String key, @Nullable String after);

    /** Finds the channels that have rows, up to so many. */
    default Set<ChannelId> channels(int limit) {
        Set<ChannelId> channels = new LinkedHashSet<>();
        for (String key = channelBehind(" "); key != null && channels.size() < limit; key = channelBehind(key)) {
            String tenant = tenantBehind(key, null);
            while (tenant != null && channels.size() < limit) {
                channels.add(new ChannelId(key, tenant));
                tenant = tenantBehind(key, tenant);
            }
        }
        return channels;
    }
}
