package io.github.flowablepubsub.server.broker;

import com.google.pubsub.v1.StreamingPullRequest;
import com.google.pubsub.v1.StreamingPullResponse;
import org.jspecify.annotations.Nullable;

/** Handles the acks and deadline changes in the requests of a streaming pull. */
final class StreamAcks {

    private StreamAcks() {}

    /**
     * Applies a request's acks and deadline changes, and returns the response that confirms them. Returns null if
     * exactly-once delivery is off, or if the request has nothing to confirm.
     */
    static @Nullable StreamingPullResponse apply(LiveSubscription subscription, StreamingPullRequest request) {
        if (request.getModifyDeadlineAckIdsCount() != request.getModifyDeadlineSecondsCount()) {
            throw Errors.invalid("modify_deadline_ack_ids and modify_deadline_seconds differ in size");
        }
        StreamingPullResponse.Builder confirmation = StreamingPullResponse.newBuilder();
        boolean confirmed = false;
        if (request.getAckIdsCount() > 0) {
            AckResults results = subscription.acknowledge(request.getAckIdsList());
            confirmation.setAcknowledgeConfirmation(results.ofAcks());
            confirmed |= results.exactlyOnce();
        }
        if (request.getModifyDeadlineAckIdsCount() > 0) {
            AckResults results = subscription.modifyDeadlines(
                    request.getModifyDeadlineAckIdsList(), request::getModifyDeadlineSeconds);
            confirmation.setModifyAckDeadlineConfirmation(results.ofDeadlines());
            confirmed |= results.exactlyOnce();
        }
        return confirmed ? confirmation.build() : null;
    }
}
