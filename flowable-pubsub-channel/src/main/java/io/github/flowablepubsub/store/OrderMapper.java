package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.List;
import org.apache.ibatis.annotations.Param;
import org.jspecify.annotations.Nullable;

/** The statements that order the messages of one instance, across keys and channels. */
@Internal
public interface OrderMapper {

    /**
     * Which older messages to find. At least one root or case is required.
     *
     * @param roots root process instances, with all processes that they call
     * @param cases case instances
     * @param exceptElements the elements whose waits don't count, as {@code DEFINITION_ID/ACTIVITY_ID}
     * @param before the messages must have been published before this time
     * @param beforeRow or at that time, if their row has a lower id than this; 0 for none
     * @param exceptReasons rows with these reasons don't count
     * @param parkedWithin a parked row counts only if it was received within this many microseconds, and has not
     *     expired; null if all count
     */
    record Search(
            Collection<String> roots,
            Collection<String> cases,
            Collection<String> exceptElements,
            OffsetDateTime before,
            long beforeRow,
            List<OlderMessage.Kind> kinds,
            Collection<Reason> exceptReasons,
            @Nullable Long parkedWithin) {

        public Search(
                Collection<String> roots,
                Collection<String> cases,
                Collection<String> exceptElements,
                OffsetDateTime before,
                long beforeRow,
                List<OlderMessage.Kind> kinds,
                Collection<Reason> exceptReasons) {
            this(roots, cases, exceptElements, before, beforeRow, kinds, exceptReasons, null);
        }
    }

    /**
     * Runs the query that {@code OlderMessages} describes.
     *
     * @param variables the process variables by which channels correlate BPMN messages
     * @param businessKeys whether a channel correlates BPMN messages by the business key
     * @param sharedTenant the tenant whose waits take the messages of all tenants; null if there is none
     */
    List<OlderMessage> older(
            Search search,
            Collection<String> variables,
            boolean businessKeys,
            @Nullable String sharedTenant,
            Collection<ChannelId> exceptChannels);

    int markAwaited(long id);

    /** Returns 1 if the row was marked. */
    int clearAwaited(long id);

    List<InboxMapper.WaitingRow> yieldingTo(@Param("many") Collection<Long> ids);

    /**
     * Makes yielding rows due now. It leaves the version of a row that is due already, whose delivery may be running.
     *
     * @param elapsed the microseconds since the transaction began
     */
    int wake(Collection<Long> ids, long elapsed);

    /** Returns the row that a row has last yielded to; null if there is none, or it has been woken. */
    @Nullable
    Long yieldsTo(long id);

    record PartKey(NewMessage message, String key) {}

    /** Stores the part keys of messages that were just inserted. */
    int addPartKeysOfNew(@Param("parts") List<PartKey> parts);

    int addPartKeys(long id, Collection<String> keys);

    int removePartKeys(long id);

    int setMatchKey(long id, String key);

    /** Finds a page of the unfinished rows that have no match key, oldest first. */
    List<Long> unkeyed(MessageState state, long skip, int limit);

    /** Locks a row if it has no match key, unless it is locked elsewhere. */
    List<Long> lockUnkeyed(long id);
}
