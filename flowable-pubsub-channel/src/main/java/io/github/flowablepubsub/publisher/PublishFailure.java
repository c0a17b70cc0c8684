package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.connection.Advice;
import io.github.flowablepubsub.support.Causes;
import io.github.flowablepubsub.support.version.Libraries;
import io.grpc.Status;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Set;

/** Why an attempt to publish has failed. */
record PublishFailure(Status status, Throwable cause) {

    /** The gRPC status codes after which Google's client retries a publish request. */
    private static final Set<Status.Code> TRANSIENT = Set.of(
            Status.Code.ABORTED,
            Status.Code.CANCELLED,
            Status.Code.DEADLINE_EXCEEDED,
            Status.Code.INTERNAL,
            Status.Code.RESOURCE_EXHAUSTED,
            Status.Code.UNAVAILABLE,
            Status.Code.UNKNOWN);

    private static final Set<Class<? extends IOException>> NETWORK_ERRORS =
            Set.of(SocketException.class, SocketTimeoutException.class, UnknownHostException.class);

    /** Returns whether a retry may succeed without any change. */
    boolean isTransient() {
        if (Libraries.areCauseOf(cause)) {
            return false; // incompatible libraries, whatever the gRPC status
        }
        return TRANSIENT.contains(status.getCode())
                || lacksToken()
                || NETWORK_ERRORS.stream().anyMatch(error -> Causes.include(cause, error));
    }

    /**
     * Returns whether this node could not get an access token, as when GKE's metadata server fails briefly. In that
     * case gRPC creates the status locally, with a cause. If Pub/Sub rejects an access token, the status has no cause.
     */
    private boolean lacksToken() {
        return status.getCode() == Status.Code.UNAUTHENTICATED && status.getCause() != null;
    }

    boolean isTimeout() {
        return status.getCode() == Status.Code.DEADLINE_EXCEEDED;
    }

    boolean mayBeDueToConnection() {
        return isTimeout() || status.getCode() == Status.Code.UNAVAILABLE;
    }

    String describe() {
        return Libraries.areCauseOf(cause)
                ? Causes.root(cause) + "; " + Libraries.adviceForClient()
                : cause.getMessage() + "; " + Advice.forPublish(status);
    }
}
