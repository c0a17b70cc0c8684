package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import java.time.OffsetDateTime;
import java.util.List;
import org.apache.ibatis.annotations.Param;
import org.jspecify.annotations.Nullable;

/** Finds the rows that show whether a buffered message's key was used before. */
@Internal
public interface LeftoverMapper {

    /**
     * A delivered message, or one that was parked as a leftover.
     *
     * @param triggered the column {@code TRIGGERED_}; null for a leftover
     * @param deliveredAt the end of the delivery; meaningless for a leftover
     * @param now the time of the query
     */
    record Neighbour(
            Long id,
            String channelKey,
            String eventKey,
            @Nullable String triggered,
            OffsetDateTime publishedAt,
            OffsetDateTime deliveredAt,
            OffsetDateTime now) {

        public boolean isLeftover() {
            return triggered == null;
        }

        public List<Triggered.Receiver> receivers() {
            return Triggered.parse(triggered).receivers();
        }

        public boolean reached(String instance) {
            return receivers().stream().anyMatch(each -> each.instance().equals(instance));
        }
    }

    /**
     * Finds the deliveries with the row's tenant and correlation key in all channels, the leftovers of its event, and
     * some deliveries to the instance, in the order of delivery. Reads the 100 rows of the key before this one, and its
     * newest 100.
     *
     * @param elapsed the transaction's age in microseconds
     */
    List<Neighbour> neighbours(
            @Param("row") InboxRow row, @Param("instance") String instance, @Param("elapsed") long elapsed);
}
