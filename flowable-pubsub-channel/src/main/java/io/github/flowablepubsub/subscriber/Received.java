package io.github.flowablepubsub.subscriber;

import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.pipeline.KeyReader;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A message with the way to answer it. Only the first answer counts.
 *
 * @param onAnswer runs when it is acked or nacked
 * @param keys keeps the filter's verdict while storing is retried
 * @param session the session that brought it
 * @param nackedKeys those of the stream that brought it
 */
record Received(
        PubsubMessage message,
        AckReplyConsumer reply,
        Runnable onAnswer,
        AtomicBoolean answered,
        KeyReader keys,
        PullSession session,
        NackedKeys nackedKeys) {

    void ack() {
        if (answered.compareAndSet(false, true)) {
            onAnswer.run();
            reply.ack();
        }
    }

    /** Gives it back to Pub/Sub; returns whether it was not answered yet. */
    boolean nack() {
        boolean first = answered.compareAndSet(false, true);
        if (first) {
            onAnswer.run();
            reply.nack();
        }
        return first;
    }

    int size() {
        return message.getSerializedSize();
    }

    /** Returns whether an earlier message of its ordering key was nacked. Ask once, in the order of receipt. */
    boolean followsNacked() {
        return nackedKeys.isSuccessor(message);
    }
}
