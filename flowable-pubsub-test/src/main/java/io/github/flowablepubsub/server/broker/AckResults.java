package io.github.flowablepubsub.server.broker;

import com.google.pubsub.v1.StreamingPullResponse.AcknowledgeConfirmation;
import com.google.pubsub.v1.StreamingPullResponse.ModifyAckDeadlineConfirmation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result for each ack id of a request. Clients receive these results only with exactly-once delivery. Otherwise
 * acks are best effort, and a late ack is not an error.
 */
record AckResults(boolean exactlyOnce, Map<String, AckOutcome> outcomes) {

    /** Throws Pub/Sub's error if an ack id failed and the subscription has exactly-once delivery. */
    void requireDone() {
        Map<String, String> failures = new LinkedHashMap<>();
        outcomes.forEach((ackId, outcome) -> {
            if (outcome != AckOutcome.DONE) {
                failures.put(ackId, outcome.failure());
            }
        });
        if (exactlyOnce && !failures.isEmpty()) {
            throw Errors.ackIdsFailed(failures);
        }
    }

    AcknowledgeConfirmation ofAcks() {
        return AcknowledgeConfirmation.newBuilder()
                .addAllAckIds(with(AckOutcome.DONE))
                .addAllInvalidAckIds(with(AckOutcome.INVALID))
                .addAllUnorderedAckIds(with(AckOutcome.UNORDERED))
                .addAllTemporaryFailedAckIds(with(AckOutcome.UNAVAILABLE))
                .build();
    }

    ModifyAckDeadlineConfirmation ofDeadlines() {
        return ModifyAckDeadlineConfirmation.newBuilder()
                .addAllAckIds(with(AckOutcome.DONE))
                .addAllInvalidAckIds(with(AckOutcome.INVALID))
                .addAllTemporaryFailedAckIds(with(AckOutcome.UNAVAILABLE))
                .build();
    }

    private List<String> with(AckOutcome wanted) {
        return outcomes.entrySet().stream()
                .filter(entry -> entry.getValue() == wanted)
                .map(Map.Entry::getKey)
                .toList();
    }
}
