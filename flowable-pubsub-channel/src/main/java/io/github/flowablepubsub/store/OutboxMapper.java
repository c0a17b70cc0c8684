package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.ibatis.annotations.Param;
import org.jspecify.annotations.Nullable;

/**
 * The statements of the outbox table. Times and durations are microseconds of the database's clock. A row's lane stands
 * for its topic and ordering key, and is null without such a key.
 */
@Internal
public interface OutboxMapper {

    /** The send task that has sent an event. */
    record Task(
            String instance,
            String execution,
            @Nullable String businessKey,
            String activity,
            @Nullable String activityName) {}

    record NewRow(ChannelId channel, String tenant, String event, @Nullable String lane, @Nullable Task task) {}

    /** Inserts a row that the node has leased, and puts its id into {@code key} as {@code id}. */
    void insert(
            @Param("row") NewRow row,
            @Param("message") byte[] message,
            @Param("size") int size,
            @Param("node") String node,
            @Param("lease") long lease,
            @Param("key") Map<String, Object> key);

    /**
     * A row as one node sees it.
     *
     * @param previous the row before this one in its lane
     * @param lease what is left of the node's lease; not positive if it has none
     * @param available whether the node may publish the row when its turn has come
     */
    record Row(
            long id,
            String channelKey,
            String channelTenant,
            @Nullable String lane,
            @Nullable Long previous,
            int size,
            long lease,
            boolean available,
            int failures,
            @Nullable Long failedSince) {

        public ChannelId channel() {
            return new ChannelId(channelKey, channelTenant);
        }
    }

    /** Returns those of the rows that exist, oldest first. */
    List<Row> rows(@Param("ids") Collection<Long> ids, @Param("node") String node);

    /** Returns the rows that follow a row in its lane, oldest first. */
    List<Row> behind(@Param("row") Row row, @Param("node") String node, @Param("limit") int limit);

    /** Returns the available rows that are first in their lanes, oldest first. */
    List<Long> due(@Param("after") long after, @Param("node") String node, @Param("limit") int limit);

    List<Long> firstOf(@Param("lanes") Collection<String> lanes);

    @Nullable
    Long lastOf(@Param("lane") String lane);

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Message(long id, byte[] bytes) {}

    List<Message> messages(@Param("ids") Collection<Long> ids);

    /** Leases a row. Returns 0 if it is not available. */
    int claim(@Param("id") long id, @Param("node") String node, @Param("lease") long lease);

    void renew(@Param("ids") Collection<Long> ids, @Param("node") String node, @Param("lease") long lease);

    /** Ends the node's leases, so that any node may publish the rows. */
    void release(@Param("ids") Collection<Long> ids, @Param("node") String node);

    void remove(@Param("ids") Collection<Long> ids);

    /** What becomes of a row after a failed publish. Without a next attempt, it is dead-lettered. */
    record Failure(@Nullable Long nextAttempt, long failedSince, int failures, String error) {}

    void fail(@Param("id") long id, @Param("node") String node, @Param("failure") Failure failure);

    /** Makes a failed row due. Returns 0 if it has not failed, or is being retried already. */
    int retry(@Param("id") long id);

    long clock();

    /** The rows of one channel in one state, with the age of the oldest. */
    record Count(String channel, String state, long rows, long age) {}

    List<Count> counts(@Param("instances") @Nullable Collection<String> instances, @Param("id") @Nullable Long id);

    record Listed(
            long id,
            String state,
            String channel,
            String tenant,
            String event,
            String instance,
            String execution,
            @Nullable String businessKey,
            String activity,
            @Nullable String activityName,
            long createdAt,
            @Nullable Long nextAttempt,
            @Nullable String error) {}

    /** Returns dead-lettered rows first, then failing and pending ones. A null argument does not restrict the result. */
    List<Listed> list(
            @Param("instances") @Nullable Collection<String> instances,
            @Param("id") @Nullable Long id,
            @Param("limit") int limit);
}
