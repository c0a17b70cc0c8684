package io.github.flowablepubsub.servertest;

import static io.github.flowablepubsub.servertest.Contract.eventually;

import com.google.pubsub.v1.ReceivedMessage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A redelivered message, and two times between which the server's delay lies. Slow requests only widen that range, so
 * check a minimum delay against {@code receivedAfter}, and a maximum delay against {@code withheldFor}.
 *
 * @param withheldFor from the end of the request that caused the delay to the start of the last empty pull
 * @param receivedAfter from the start of that request to the end of the pull that returned the message
 */
record Redelivery(ReceivedMessage message, Duration withheldFor, Duration receivedAfter) {

    /** Runs the request, such as a nack, and pulls until the message is back. */
    static Redelivery after(Runnable request, Pulls pulls) {
        long sent = System.nanoTime();
        request.run();
        long answered = System.nanoTime();
        AtomicLong lastEmptyPull = new AtomicLong(answered);
        List<ReceivedMessage> received = eventually()
                .until(
                        () -> {
                            long start = System.nanoTime();
                            List<ReceivedMessage> messages = pulls.now(1);
                            if (messages.isEmpty()) {
                                lastEmptyPull.set(start);
                            }
                            return messages;
                        },
                        messages -> !messages.isEmpty());
        return new Redelivery(
                received.get(0),
                Duration.ofNanos(lastEmptyPull.get() - answered),
                Duration.ofNanos(System.nanoTime() - sent));
    }
}
