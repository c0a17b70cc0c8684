package io.github.flowablepubsub.sample.comparison;

import com.google.cloud.pubsub.v1.MessageReceiver;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Typical {@code MessageReceiver} callbacks that apps write when they consume Pub/Sub without the plugin. */
final class Receivers {

    private static final Logger log = LoggerFactory.getLogger(Receivers.class);

    private static final int TRIES = 30;

    /** The pause between retries in the subscriber callback. Scaled down from the ten seconds used in production. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    private Receivers() {}

    /**
     * Returns a callback that acks even if processing fails, so that a bad message can't block the Pub/Sub
     * subscription.
     */
    static MessageReceiver ackInCatch(OrderProcess process) {
        return (message, pubSub) -> {
            try {
                process.complete(message);
                pubSub.ack();
            } catch (RuntimeException e) {
                log.error("Can't handle message {}", message.getMessageId(), e);
                pubSub.ack();
            }
        };
    }

    /**
     * Returns a callback that blocks and retries while no process instance waits for the message, for at most five
     * simulated minutes. Any other exception propagates, so the client library nacks the message.
     */
    static MessageReceiver retryInCallback(OrderProcess process) {
        return (message, pubSub) -> {
            for (int i = 0; i < TRIES; i++) {
                try {
                    process.complete(message);
                    pubSub.ack();
                    return;
                } catch (OrderProcess.NobodyWaits e) {
                    sleep();
                }
            }
        };
    }

    /**
     * Does what Spring Cloud GCP's {@code PubSubInboundChannelAdapter} does with {@code AckMode.AUTO_ACK} and an error
     * channel: the error handler gets the exception, and then the message is acked.
     */
    static MessageReceiver autoAck(OrderProcess process) {
        return (message, pubSub) -> {
            try {
                process.complete(message);
            } catch (RuntimeException e) {
                log.error("Error handler: message {} failed", message.getMessageId(), e);
            }
            pubSub.ack();
        };
    }

    /**
     * Returns a callback that nacks on failure, and relies on the Pub/Sub subscription's retry policy and dead-letter
     * topic.
     */
    static MessageReceiver nack(OrderProcess process) {
        return (message, pubSub) -> {
            try {
                process.complete(message);
                pubSub.ack();
            } catch (RuntimeException e) {
                log.warn("Message {} is tried again: {}", message.getMessageId(), e.toString());
                pubSub.nack();
            }
        };
    }

    private static void sleep() {
        try {
            Thread.sleep(PAUSE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
