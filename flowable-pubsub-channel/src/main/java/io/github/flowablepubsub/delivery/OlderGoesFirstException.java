package io.github.flowablepubsub.delivery;

import org.flowable.common.engine.api.FlowableException;

/**
 * Rolls back a delivery attempt in which the look-up failed for an older waiting message. The failure is not the newer
 * message's fault. The older row must be opened instead, so that its own attempt records the failure.
 */
final class OlderGoesFirstException extends FlowableException {

    private static final long serialVersionUID = 1L;

    final long olderRow;

    OlderGoesFirstException(long olderRow, Throwable cause) {
        super("the look-up failed for an older message of its key, in row " + olderRow, cause);
        this.olderRow = olderRow;
        setLogged(false);
    }
}
