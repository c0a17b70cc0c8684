package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The statements that keep the tables small. They lock only what nobody else holds. The SQL is in {@code CleanupMapper.xml}. */
@Internal
public interface CleanupMapper {

    /**
     * Finds the rows of a channel that were finished longest ago, and at least so many microseconds: those whose body was cleared
     * (1), or the others (0).
     */
    List<Long> finished(ChannelId channel, int cleared, long micros, int limit);

    /** After how many microseconds the finished rows of a channel lose their body, and are removed. */
    record Ages(ChannelId channel, long withBody, long cleared) {}

    /** Finds those of these channels that have a row to clear or to remove. */
    List<ChannelId> dueForRetention(List<Ages> channels);

    record Finished(Long id, String messageId, @Nullable String dedupKey) {}

    /** Locks those of these rows that are finished and that nobody else holds; one that was opened again is not among them. */
    List<Finished> lockFinished(Collection<Long> ids);

    /** Reads those of these messages that still have their bodies. */
    List<InboxMessage> uncleared(Collection<Long> ids);

    /** Clears bodies, attributes, and errors, which may quote them, of rows that are locked. */
    int clear(Collection<Long> ids);

    int remove(Collection<Long> ids);

    record LockRow(String orderKey, Boolean idle) {}

    /** Reads lock rows of a channel in key order; idle are those that are so old and have no message that is open or waits. */
    List<LockRow> lockRows(ChannelId channel, String after, long micros, int limit);

    /** Locks those of these lanes that nobody else holds. */
    List<String> lockLanes(ChannelId channel, Collection<String> orderKeys);

    /** Removes lock rows; whoever needs one again makes it. */
    int removeLanes(ChannelId channel, Collection<String> orderKeys);
}
