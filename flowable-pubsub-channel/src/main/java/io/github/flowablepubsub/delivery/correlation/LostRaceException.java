package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.Lane;
import org.flowable.common.engine.api.FlowableException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a concurrent transaction changed a receiver or inbox row after it was read, or holds a lock that is
 * needed. The delivery is rolled back and retried.
 */
@Internal
public final class LostRaceException extends FlowableException {

    private static final long serialVersionUID = 1L;

    /**
     * The lane that could not be locked, or null. A lane is locked through a database row; if that row is missing, the
     * caller must create and commit it before retrying.
     */
    public final transient @Nullable Lane lane;

    public LostRaceException(String message) {
        this(message, null);
    }

    LostRaceException(String message, @Nullable Lane lane) {
        super(message);
        this.lane = lane;
        setLogged(false); // expected under concurrency, and handled
    }
}
