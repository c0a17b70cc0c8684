package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import java.util.Collection;
import java.util.List;
import org.apache.ibatis.annotations.Param;
import org.jspecify.annotations.Nullable;

/** The statements with which the consumers of all nodes tell each other how far they have stored their messages. */
@Internal
public interface WatermarkMapper {

    /** One consumer's row. Times are microseconds since 1970. */
    record Row(
            String consumer,
            String subscription,
            String state,
            long receivedUntil,
            @Nullable Long oldestUnstored,
            long recordedAt,
            long expiresAt) {}

    /** Returns the database's time in microseconds. */
    long clock();

    List<Row> all();

    /** Inserts or replaces the rows with one statement. */
    void record(@Param("rows") Collection<Row> rows);

    /** Locks the rows of these consumers, and returns their ids. Skips a row that a dead node's transaction has locked. */
    List<String> lock(@Param("consumers") Collection<String> consumers);

    void remove(@Param("consumers") Collection<String> consumers);

    /** Returns the publish time of the channel's oldest yielding message, in microseconds. Reads all its open rows. */
    @Nullable
    Long oldestYielding(@Param("channel") ChannelId channel);
}
