package io.github.flowablepubsub.server.broker;

import com.google.pubsub.v1.StreamingPullRequest;

/** Validates the requests of a streaming pull. */
final class StreamingPullRequests {

    private static final long KEEP_ALIVE_PROTOCOL = 1;

    private StreamingPullRequests() {}

    static void requireInitial(StreamingPullRequest request) {
        if (request.getSubscription().isEmpty()) {
            throw Errors.invalid("The initial request on a stream must name the subscription");
        }
        Limits.requireAckDeadline(request.getStreamAckDeadlineSeconds());
    }

    static void requireSubsequent(StreamingPullRequest request) {
        if (!request.getSubscription().isEmpty()
                || request.getMaxOutstandingMessages() != 0
                || request.getMaxOutstandingBytes() != 0
                || protocolVersion(request) != 0) {
            throw Errors.invalid("subscription, max_outstanding_messages, max_outstanding_bytes and protocol_version"
                    + " can only be set on the initial request of a stream");
        }
    }

    static boolean asksForKeepAlive(StreamingPullRequest initial) {
        return protocolVersion(initial) >= KEEP_ALIVE_PROTOCOL;
    }

    static boolean isPing(StreamingPullRequest request) {
        return request.equals(StreamingPullRequest.getDefaultInstance());
    }

    /**
     * Reads {@code protocol_version} by name, because an application's BOM may select an older client whose requests
     * lack the field.
     */
    private static long protocolVersion(StreamingPullRequest request) {
        var field = StreamingPullRequest.getDescriptor().findFieldByName("protocol_version");
        return field == null ? 0 : (Long) request.getField(field);
    }
}
