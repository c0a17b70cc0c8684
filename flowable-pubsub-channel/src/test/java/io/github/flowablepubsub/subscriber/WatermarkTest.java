package io.github.flowablepubsub.subscriber;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.protobuf.Timestamp;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.channel.ChannelPolicy.Ack;
import io.github.flowablepubsub.subscriber.SubscriptionProgress.Contact;
import io.github.flowablepubsub.subscriber.SubscriptionProgress.Seen;
import io.github.flowablepubsub.subscriber.Watermarks.Progress;
import io.github.flowablepubsub.support.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Plays consumers by a simulated clock, and asks what their watermarks mean for a timer and for a message. */
class WatermarkTest {

    private static final Duration QUIET = Duration.ofSeconds(10);
    private static final Duration LEASE = Duration.ofSeconds(90);
    private static final Duration RETRY = Duration.ofSeconds(40);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Instant DUE = Instant.ofEpochSecond(1000);
    private static final Instant TIMELY = DUE.minusSeconds(1);

    private Instant now = DUE;
    private boolean givenUp;
    private Backlog backlog = consumer(Ack.AFTER_STORE);

    /** What this node has read of other nodes. */
    private final List<Seen> others = new ArrayList<>();

    @Test
    void eachConnectionGetsTimeForItsFirstMessages() {
        assertBehindFor(QUIET);

        backlog.paused();
        now = now.plusSeconds(60);
        assertThat(timer(DUE)).isEqualTo(Progress.PASSED);
        assertThat(timer(now)).isEqualTo(Progress.BEHIND);
        assertThat(isCatchingUp(now)).as("in the pause").isFalse();
        backlog.served();
        assertThat(isCatchingUp(now)).as("after the pause").isTrue();
    }

    @Test
    void aConsumerThatKeepsFailingToConnectHoldsTimersButNoMessagesForLong() {
        assertThat(isCatchingUp(DUE)).isTrue();
        now = now.plus(Backlog.CONNECTING);
        backlog.disconnected();

        assertThat(isCatchingUp(DUE)).isFalse();
        assertThat(timer(DUE)).isEqualTo(Progress.DOWN);

        others.add(healthy());
        assertThat(timer(DUE)).as("beside a consumer that gets the backlog").isEqualTo(Progress.PASSED);
    }

    @Test
    void anOutageOfPubSubCountsFromBeforeItWasNoticed() {
        pull(Duration.ofSeconds(23));
        assertThat(timer(DUE)).isEqualTo(Progress.PASSED);

        backlog.unreachable();
        now = now.plus(Duration.ofDays(1));

        assertThat(timer(DUE)).isEqualTo(Progress.DOWN);
        assertThat(isCatchingUp(DUE)).isFalse();
        assertBehindFor(QUIET);
    }

    @Test
    void aSubscriptionThatIsGoneHoldsNothing() {
        backlog.nothingToReceive();
        now = now.plusSeconds(5);

        assertThat(timer(now)).isEqualTo(Progress.PASSED);
        assertThat(timer(now.plus(Duration.ofDays(3)))).isEqualTo(Progress.PASSED);
        assertThat(isCatchingUp(now)).isFalse();
    }

    @Test
    void anOutstandingMessageCountsOnlyForLaterTimes() {
        pull(QUIET);
        Instant published = now;
        AckReplyConsumer reply = receive("payment", published);
        now = now.plusMillis(5);

        assertThat(isCatchingUp(published)).as("for the message itself").isFalse();
        assertThat(timer(published)).isEqualTo(Progress.PASSED);
        assertThat(isCatchingUp(now)).isTrue();
        assertThat(timer(now)).isEqualTo(Progress.BEHIND);
        reply.ack();
        assertThat(isCatchingUp(now)).isFalse();
        assertThat(timer(now)).isEqualTo(Progress.PASSED);
    }

    @Test
    void aStuckMessageHoldsTimersButNoMessagesForLong() {
        receive("stuck", TIMELY);
        pull(Backlog.PATIENCE.plus(SECOND));

        assertThat(timer(DUE)).isEqualTo(Progress.DOWN);
        assertThat(isCatchingUp(DUE)).isFalse();
    }

    @Test
    void aBacklogCountsUntilNoOldMessageHasComeForTheQuietTime() {
        pull(Duration.ofMinutes(1));
        receive("old", TIMELY).ack();
        assertBehindFor(QUIET.plus(SECOND));

        receive("old", TIMELY).ack();
        assertThat(timer(DUE)).as("after its ack was lost").isEqualTo(Progress.PASSED);
    }

    @Test
    void aNackCountsUntilSomeConsumerHasOutlastedTheRetryDelay() {
        givenUp = true;
        receive("payment", TIMELY).nack();
        now = now.plus(RETRY);
        backlog.waitsForDatabase();
        others.add(healthy());
        assertThat(timer(DUE)).isEqualTo(Progress.BEHIND);

        now = now.plus(QUIET).plus(SECOND);
        assertThat(timer(DUE)).as("while nobody has pulled").isNotEqualTo(Progress.PASSED);
        others.set(0, healthy());
        assertThat(timer(DUE)).isEqualTo(Progress.PASSED);
    }

    @Test
    void aPoisonMessageCountsOnlyForAWhile() {
        receive("poison", TIMELY).nack();
        pull(RETRY);
        assertThat(timer(DUE)).isEqualTo(Progress.BEHIND);

        for (int attempt = 0; attempt < 4; attempt++) {
            receive("poison", TIMELY).nack();
            pull(RETRY);
        }
        receive("poison", TIMELY);

        assertThat(timer(DUE)).isEqualTo(Progress.PASSED);
        assertThat(isCatchingUp(DUE)).isFalse();
    }

    @Test
    void withAfterCorrelationOnlyTheNacksOfAnOutageCount() {
        backlog = consumer(Ack.AFTER_CORRELATION);
        pull(QUIET);
        Instant published = now;
        now = now.plus(SECOND);
        receive("early", published).nack();
        receive("early", published);
        assertThat(timer(now)).isEqualTo(Progress.PASSED);

        givenUp = true;
        receive("payment", published).nack();
        Instant due = now;
        assertThat(timer(due)).isEqualTo(Progress.BEHIND);

        // This message may yield to a channel that yields to the nack, so it must not keep the nack alive.
        receive("yielding", due);
        pull(RETRY.plus(QUIET));
        assertThat(timer(due)).isEqualTo(Progress.PASSED);
        assertThat(isCatchingUp(due)).isFalse();
    }

    @Test
    void shortPullsBetweenPausesAddUpOnceTheyBringOnlyNewerMessages() {
        pullInBursts(() -> {});
        assertThat(timer(DUE)).as("after no message").isEqualTo(Progress.BEHIND);
        pullInBursts(() -> receive("old" + now, TIMELY).ack());
        assertThat(timer(DUE)).as("after old messages").isEqualTo(Progress.BEHIND);

        pullInBursts(() -> receive("new" + now, now).ack());

        assertThat(timer(DUE)).isEqualTo(Progress.PASSED);
        assertThat(timer(now)).isEqualTo(Progress.BEHIND);
    }

    @Test
    void anotherNodesRecordingLagHoldsATimerButNoMessage() {
        pull(QUIET);
        Backlog other = connected();
        other.watch(message("busy", now.minusMillis(20)), silentReply(), () -> false);
        others.add(new Seen(other.watermark(), Contact.RECORDING));
        pull(SECOND.multipliedBy(2));

        assertThat(timer(now)).isEqualTo(Progress.BEHIND);
        assertThat(isCatchingUp(now)).isFalse();
        assertThat(timer(now.plus(Duration.ofDays(3)))).as("by a test's clock").isEqualTo(Progress.PASSED);

        others.set(0, new Seen(other.watermark(), Contact.RECORDING));
        assertThat(isCatchingUp(now)).as("once the message is overdue").isTrue();
    }

    @Test
    void aSilentConsumerCountsUntilAnotherHasReceivedItsLeases() {
        Watermark last = healthy().mark();
        pull(QUIET);
        others.add(new Seen(last, Contact.SILENT));
        assertThat(timer(now)).isEqualTo(Progress.DOWN);
        assertThat(isCatchingUp(now)).isTrue();

        backlog.paused();
        now = now.plus(LEASE).plus(RETRY);
        Seen dead = new Seen(last, Contact.DEAD);
        others.set(0, dead);
        assertThat(progress().isObsolete(dead, now)).isFalse();
        pull(QUIET);
        assertThat(progress().isObsolete(dead, now)).isTrue();
        assertThat(progress().isObsolete(new Seen(last, Contact.SILENT), now)).isFalse();
    }

    @Test
    void theLastConsumerHoldsTimersForAWhileAfterItsStop() {
        pull(QUIET);
        backlog.stopped();
        Seen stopped = new Seen(backlog.watermark(), Contact.SILENT);
        now = now.plus(SubscriptionProgress.SUCCESSION);

        assertThat(timer(now)).isEqualTo(Progress.DOWN);
        assertThat(isCatchingUp(now)).isFalse();
        assertThat(progress().isObsolete(stopped, now)).isFalse();
        assertThat(progress().isObsolete(stopped, now.plus(SECOND))).isTrue();

        others.add(healthy());
        assertThat(timer(now)).as("beside another consumer").isEqualTo(Progress.PASSED);
    }

    private Backlog consumer(Ack ack) {
        return new Backlog("sub", ack, QUIET, LEASE, () -> new Backoff(RETRY, 1, RETRY), () -> now);
    }

    /** Returns a consumer that has been pulling for long enough. */
    private Backlog connected() {
        Instant end = now;
        now = end.minus(QUIET);
        Backlog other = consumer(Ack.AFTER_STORE);
        for (; now.isBefore(end); now = now.plus(SECOND)) {
            other.served();
        }
        return other;
    }

    private Seen healthy() {
        return new Seen(connected().watermark(), Contact.RECORDING);
    }

    private SubscriptionProgress progress() {
        return new SubscriptionProgress(
                Stream.concat(Stream.of(new Seen(backlog.watermark(), Contact.LOCAL)), others.stream())
                        .toList());
    }

    private Progress timer(Instant due) {
        backlog.subscriptionReceivedUntil(progress().receivedUntil());
        return progress().towards(due, now);
    }

    private boolean isCatchingUp(Instant before) {
        return progress().isCatchingUp(before);
    }

    private void pull(Duration time) {
        backlog.served();
        for (int second = 0; second < time.toSeconds(); second++) {
            now = now.plus(SECOND);
            backlog.served();
        }
    }

    private void pullInBursts(Runnable arrivals) {
        for (int second = 0; second < QUIET.toSeconds(); second++) {
            arrivals.run();
            backlog.served();
            now = now.plusSeconds(1);
            backlog.paused();
            now = now.plusSeconds(4);
        }
    }

    private void assertBehindFor(Duration time) {
        pull(time.minus(SECOND));
        assertThat(timer(DUE)).isEqualTo(Progress.BEHIND);
        assertThat(isCatchingUp(DUE)).isTrue();
        pull(SECOND);
        assertThat(timer(DUE)).isEqualTo(Progress.PASSED);
        assertThat(isCatchingUp(DUE)).isFalse();
    }

    private AckReplyConsumer receive(String id, Instant published) {
        return backlog.watch(message(id, published), silentReply(), () -> givenUp);
    }

    private static PubsubMessage message(String id, Instant published) {
        return PubsubMessage.newBuilder()
                .setMessageId(id)
                .setPublishTime(Timestamp.newBuilder()
                        .setSeconds(published.getEpochSecond())
                        .setNanos(published.getNano()))
                .build();
    }

    private static AckReplyConsumer silentReply() {
        return new AckReplyConsumer() {
            @Override
            public void ack() {}

            @Override
            public void nack() {}
        };
    }
}
