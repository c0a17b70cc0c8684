package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import org.flowable.common.engine.api.FlowableException;

/**
 * Thrown when another message is being delivered to a receiver's instance. No process step has run yet, and the
 * transaction must be rolled back.
 */
@Internal
public final class InstanceBusyException extends FlowableException {

    private static final long serialVersionUID = 1L;

    private final String instance;
    private final boolean onOtherNode;

    InstanceBusyException(String instance, boolean onOtherNode) {
        super("Another message is being delivered to its instance");
        this.instance = instance;
        this.onOtherNode = onOtherNode;
        setLogged(false); // expected under concurrency, and handled
    }

    /** Returns the id of the busy instance. */
    public String instance() {
        return instance;
    }

    /**
     * Returns whether another node has locked the instance. This node is then not notified when the lock is released.
     */
    public boolean onOtherNode() {
        return onOtherNode;
    }
}
