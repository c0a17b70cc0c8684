package io.github.flowablepubsub.server.broker;

import com.google.pubsub.v1.ReceivedMessage;

/**
 * One outstanding delivery, neither acked nor nacked yet. Replaced when its deadline changes.
 *
 * @param number a sequence number that is unique within the Pub/Sub subscription, and is part of the ack id
 * @param attempt number of the delivery attempt, from 1; 0 if attempts are not counted
 * @param deadline the {@link System#nanoTime()} at which the lease expires
 */
record Lease(String ackId, long number, QueuedMessage message, Lane lane, Lessee lessee, int attempt, long deadline) {

    boolean isOver(long now) {
        return deadline - now <= 0;
    }

    Lease until(long newDeadline) {
        return new Lease(ackId, number, message, lane, lessee, attempt, newDeadline);
    }

    ReceivedMessage received() {
        return ReceivedMessage.newBuilder()
                .setAckId(ackId)
                .setMessage(message.message())
                .setDeliveryAttempt(attempt)
                .build();
    }
}
