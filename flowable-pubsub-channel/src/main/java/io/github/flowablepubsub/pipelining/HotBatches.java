package io.github.flowablepubsub.pipelining;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.time.Duration;

/**
 * Decides which batches the driver may keep prepared. Each path through a model has a text of its own. Keeping all
 * would push the application's statements out of the driver's cache, and fill the server's memory with copies of the
 * same plans. Any other batch still takes one round trip, but is planned each time. Thread safe.
 */
final class HotBatches {

    /** An eighth of the 256 texts that the driver keeps for a connection by default. */
    static final int MAX = 32;

    /** The driver itself prepares a text on the server only from its fifth use. */
    private static final int MIN_USES = 5;

    private final Cache<Integer, Integer> uses =
            CacheBuilder.newBuilder().maximumSize(8 * MAX).build();
    private final Cache<Integer, Boolean> kept =
            CacheBuilder.newBuilder().expireAfterAccess(Duration.ofMinutes(1)).build();

    boolean admit(String text) {
        Integer key = text.hashCode();
        if (kept.getIfPresent(key) != null) {
            return true;
        }
        kept.cleanUp();
        boolean admitted = uses.asMap().merge(key, 1, Integer::sum) >= MIN_USES && kept.size() < MAX;
        if (admitted) {
            kept.put(key, true);
        }
        return admitted;
    }
}
