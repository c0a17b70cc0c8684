package io.github.flowablepubsub.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.Lane;
import org.flowable.common.engine.api.FlowableException;
import org.jspecify.annotations.Nullable;

/** Somebody else was faster: a receiver moved on, or a row was changed, since the look-up. Rolls back; another look follows. */
@Internal
public final class LostRaceException extends FlowableException {

    private static final long serialVersionUID = 1L;

    /** Its lock row may be missing: it is to be made, and committed, before the next look. */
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
