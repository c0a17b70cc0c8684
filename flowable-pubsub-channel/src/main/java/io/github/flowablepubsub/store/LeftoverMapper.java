package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the rows that show what earlier messages have left: a used key, or values in an instance. */
@Internal
public interface LeftoverMapper {

    /**
     * A delivered message, or one that was parked or discarded as a leftover.
     *
     * @param triggered the column {@code TRIGGERED_}; null if no receiver is known
     * @param deliveredAt the end of the delivery; meaningless for a leftover
     */
    record Neighbour(
            Long id,
            Boolean isLeftover,
            @Nullable String triggered,
            OffsetDateTime publishedAt,
            OffsetDateTime deliveredAt) {

        public List<Triggered.Receiver> receivers() {
            return Triggered.parse(triggered).receivers();
        }
    }

    /**
     * Finds the deliveries with a correlation key in a row's tenant, the leftovers of the row's channel and event with
     * that key, and some deliveries to the instances, the latest delivery first. Reads the 100 rows of the key before
     * this one, and its newest 100.
     */
    List<Neighbour> neighbours(long row, String key, Collection<String> instances);

    /** The values that a plain BPMN message has set, as in {@link Triggered#fieldHashes}. */
    record SetFields(String eventKey, String hashes) {}

    /** Finds the last 100 plain BPMN messages that were delivered to an instance. */
    List<SetFields> setFields(String instance);
}
