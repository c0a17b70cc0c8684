package io.github.flowablepubsub.store;

import com.google.common.primitives.Longs;
import io.github.flowablepubsub.Internal;
import org.jspecify.annotations.Nullable;

/** Names an outbox row where operators otherwise see the id of a send job. */
@Internal
public final class OutboxIds {

    private static final String PREFIX = "outbox-";

    private OutboxIds() {}

    public static String of(long row) {
        return PREFIX + row;
    }

    /** Returns the row that an id names; null for the id of a job. */
    public static @Nullable Long rowOf(@Nullable String id) {
        return id != null && id.startsWith(PREFIX) ? Longs.tryParse(id.substring(PREFIX.length())) : null;
    }
}
