package io.github.flowablepubsub.servertest;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.time.Duration;
import java.util.Set;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** The base of the contract tests: the service under test, and its known deviations from Pub/Sub. */
interface Contract {

    /** Known ways in which a server under test, such as Google's emulator, deviates from Pub/Sub's documentation. */
    enum Gap {
        /** After a nack, the later messages with the same ordering key are not redelivered. */
        SUCCESSORS_NOT_REDELIVERED,
        /** After a nack, later messages with the same ordering key are delivered before the nacked message. */
        NACKED_MESSAGE_NOT_FIRST,
        /** After its first nack, a message is redelivered immediately, despite a retry policy. */
        FIRST_RETRY_NOT_DELAYED,
        /** A backoff counts the ticks of a one-second timer, so its length varies by up to a second. */
        BACKOFF_COUNTS_TICKS,
        /**
         * With exactly-once delivery, a streaming pull does not confirm the acks that the client sends on the stream.
         */
        STREAM_DOES_NOT_CONFIRM,
        /** Messages acked by a forward seek can't be replayed, even if the subscription retains acked messages. */
        SEEK_DROPS_WHAT_IT_ACKS,
        /** The client's keep-alive on an idle stream is not answered. */
        KEEP_ALIVE_NOT_ANSWERED
    }

    /** Returns the {@code HOST:PORT} of the Pub/Sub server under test. */
    String endpoint();

    /** Returns the known ways in which the server under test deviates from Pub/Sub's documented behaviour. */
    default Set<Gap> gaps() {
        return Set.of();
    }

    default void assumeWithout(Gap gap) {
        assumeFalse(gaps().contains(gap), () -> "known gap of this service: " + gap);
    }

    static ConditionFactory eventually() {
        return Awaitility.await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20));
    }
}
