package io.github.flowablepubsub.subscriber;

import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.channel.pipeline.KeyReader;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A received message and the means to ack or nack it. Only the first ack or nack takes effect.
 *
 * @param onAnswer runs when the message is acked or nacked
 * @param keys reads the message's keys, and caches the channel filter's result while storing is retried
 * @param session the session that received the message
 * @param nackedKeys the nacked ordering keys of the stream that received the message
 */
record OutstandingMessage(
        PubsubMessage message,
        Instant arrival,
        AckReplyConsumer reply,
        Runnable onAnswer,
        AtomicBoolean answered,
        KeyReader keys,
        PullSession session,
        NackedKeys nackedKeys) {

    void ack() {
        if (answered.compareAndSet(false, true)) {
            onAnswer.run();
            session.acks.acked();
            reply.ack();
        }
    }

    /** Nacks the message. Returns false, and does nothing, if it was already acked or nacked. */
    boolean nack() {
        boolean first = answered.compareAndSet(false, true);
        if (first) {
            onAnswer.run();
            reply.nack();
        }
        return first;
    }

    /**
     * Returns a key that groups the messages which must be handled in order: the ordering key if Pub/Sub orders this
     * message, and otherwise a unique object.
     */
    Object sequence() {
        return nackedKeys.isOrdered(message) ? message.getOrderingKey() : new Object();
    }

    int size() {
        return message.getSerializedSize();
    }

    /**
     * Returns whether an earlier message of the same ordering key was nacked. Call this method for each message in the
     * order of receipt.
     */
    boolean followsNacked() {
        return nackedKeys.isSuccessor(message);
    }
}
