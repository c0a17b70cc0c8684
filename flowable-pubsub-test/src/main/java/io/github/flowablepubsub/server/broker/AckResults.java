package io.github.flowablepubsub.server.broker;

import com.google.common.collect.Maps;
import com.google.pubsub.v1.StreamingPullResponse.AcknowledgeConfirmation;
import com.google.pubsub.v1.StreamingPullResponse.ModifyAckDeadlineConfirmation;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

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

    private Set<String> with(AckOutcome wanted) {
        return Maps.filterValues(outcomes, wanted::equals).keySet();
    }
}
