package io.github.flowablepubsub.publisher;

import java.time.Duration;
import org.flowable.common.engine.api.FlowableException;
import org.jspecify.annotations.Nullable;

/** Signals that Pub/Sub has not confirmed a message. The message may still have been published. */
final class PublishException extends FlowableException {
    private static final long serialVersionUID = 1L;

    private final String channel;
    private final Duration retryFor;

    PublishException(String message, @Nullable Throwable cause, String channel, Duration retryFor) {
        super(message, cause);
        this.channel = channel;
        this.retryFor = retryFor;
    }

    String channel() {
        return channel;
    }

    /** Returns how long the send may be retried; zero leaves it Flowable's number of retries. */
    Duration retryFor() {
        return retryFor;
    }
}
