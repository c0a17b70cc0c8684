package io.github.flowablepubsub.servertest;

import static io.github.flowablepubsub.servertest.Clients.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.api.gax.rpc.InvalidArgumentException;
import com.google.protobuf.util.Durations;
import com.google.pubsub.v1.ReceivedMessage;
import com.google.pubsub.v1.RetryPolicy;
import com.google.pubsub.v1.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contract tests for the redelivery delay of a retry policy. */
interface RetryContract extends Contract {

    @Test
    default void redeliveryDelayDoublesUpToTheMaximumBackoff() throws Exception {
        try (Clients clients = new Clients(endpoint())) {
            Pulls pulls = new Pulls(clients, clients.subscription(settings -> settings.setRetryPolicy(policy(1, 2))));
            clients.publish(message("a"));
            long start = System.nanoTime();
            List<Redelivery> redeliveries = nack(pulls, 4);
            // The last three delays take 2 seconds each. The emulator redelivers on one-second ticks, which
            // shortens their sum by less than a second.
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(5));
            for (Redelivery redelivery : redeliveries.subList(1, 4)) {
                if (!gaps().contains(Gap.BACKOFF_COUNTS_TICKS)) {
                    assertThat(redelivery.receivedAfter()).isGreaterThan(Duration.ofMillis(1700));
                }
                // Without a maximum backoff, the last delay would be 8 seconds.
                assertThat(redelivery.withheldFor()).isLessThan(Duration.ofMillis(3900));
            }
            assumeWithout(Gap.FIRST_RETRY_NOT_DELAYED);
            assertThat(redeliveries.get(0).receivedAfter()).isGreaterThan(Duration.ofMillis(900));
        }
    }

    @Test
    default void retryBackoffAlsoAppliesAfterAnExpiredAckDeadline() throws Exception {
        assumeWithout(Gap.FIRST_RETRY_NOT_DELAYED);
        try (Clients clients = new Clients(endpoint())) {
            Pulls pulls = new Pulls(clients, clients.subscription(settings -> settings.setRetryPolicy(policy(2, 2))));
            clients.publish(message("a"));
            ReceivedMessage received = pulls.one();
            Redelivery redelivery = Redelivery.after(() -> pulls.extend(1, received), pulls);
            assertThat(redelivery.receivedAfter()).isGreaterThan(Duration.ofMillis(2900));
            assertThat(redelivery.withheldFor()).isLessThan(Duration.ofSeconds(5));
        }
    }

    @Test
    default void backoffOfANackedMessageDoesNotDelayOtherMessages() throws Exception {
        assumeWithout(Gap.FIRST_RETRY_NOT_DELAYED);
        try (Clients clients = new Clients(endpoint())) {
            Pulls pulls =
                    new Pulls(clients, clients.subscription(settings -> settings.setRetryPolicy(policy(300, 600))));
            clients.publish(message("a"));
            pulls.nack(pulls.one());
            clients.publish(message("b"));
            assertThat(Pulls.body(pulls.one())).isEqualTo("b");
            assertThat(pulls.now()).isEmpty();
        }
    }

    @Test
    default void retryDelayBlocksOnlyItsOwnOrderingKey() throws Exception {
        assumeWithout(Gap.NACKED_MESSAGE_NOT_FIRST);
        try (Clients clients = new Clients(endpoint())) {
            Pulls pulls = new Pulls(clients, clients.subscription(settings -> settings.setEnableMessageOrdering(true)
                    .setRetryPolicy(policy(300, 600))));
            clients.publish(message("a", "k"), message("b", "k"));
            pulls.nack(pulls.now().get(0));
            clients.publish(message("c", "k"), message("other", "l"));
            assertThat(Pulls.body(pulls.one())).isEqualTo("other");
            assertThat(pulls.now()).isEmpty();
        }
    }

    @Test
    default void anOrderingKeyResumesInSequenceAfterTheRetryDelay() throws Exception {
        assumeWithout(Gap.NACKED_MESSAGE_NOT_FIRST);
        try (Clients clients = new Clients(endpoint())) {
            Pulls pulls = new Pulls(clients, clients.subscription(settings -> settings.setEnableMessageOrdering(true)
                    .setRetryPolicy(policy(2, 2))));
            clients.publish(message("a", "k"), message("b", "k"));
            ReceivedMessage first = pulls.now().get(0);
            long start = System.nanoTime();
            pulls.nack(first);
            clients.publish(message("c", "k"));
            assertThat(Pulls.bodies(pulls.some(3))).containsExactly("a", "b", "c");
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(1900));
        }
    }

    @Test
    default void withoutARetryPolicyANackedMessageIsRedeliveredImmediately() throws Exception {
        try (Clients clients = new Clients(endpoint())) {
            Pulls pulls = new Pulls(clients, clients.subscription());
            clients.publish(message("a"));
            // The default retry policy would delay each redelivery by at least ten seconds.
            assertThat(nack(pulls, 5)).allSatisfy(redelivery -> assertThat(redelivery.withheldFor())
                    .isLessThan(Duration.ofSeconds(5)));
        }
    }

    @Test
    default void invalidRetryPolicyIsRejected_andAValidPolicyCanBeReadBack() throws Exception {
        try (Clients clients = new Clients(endpoint())) {
            assertThatThrownBy(() -> clients.subscription(settings -> settings.setRetryPolicy(policy(20, 10))))
                    .isInstanceOf(InvalidArgumentException.class);
            assertThatThrownBy(() -> clients.subscription(settings -> settings.setRetryPolicy(policy(1, 601))))
                    .isInstanceOf(InvalidArgumentException.class);
            String name = clients.subscription(settings -> settings.setRetryPolicy(RetryPolicy.getDefaultInstance()));
            assertThat(clients.subscriptions.getSubscription(name).getRetryPolicy())
                    .isEqualTo(policy(10, 600));
            Subscription.Builder changed =
                    Subscription.newBuilder().setName(name).setRetryPolicy(policy(1, 2));
            assertThat(clients.update(changed, "retry_policy").getRetryPolicy()).isEqualTo(policy(1, 2));
            assertThat(clients.subscriptions.getSubscription(name).getRetryPolicy())
                    .isEqualTo(policy(1, 2));
            clients.update(Subscription.newBuilder().setName(name), "retry_policy");
            assertThat(clients.subscriptions.getSubscription(name).hasRetryPolicy())
                    .isFalse();
        }
    }

    /** Nacks a message {@code count} times, and returns its redeliveries. */
    private static List<Redelivery> nack(Pulls pulls, int count) {
        List<Redelivery> redeliveries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ReceivedMessage received =
                    i == 0 ? pulls.one() : redeliveries.get(i - 1).message();
            redeliveries.add(Redelivery.after(() -> pulls.nack(received), pulls));
        }
        return redeliveries;
    }

    private static RetryPolicy policy(int minimumSeconds, int maximumSeconds) {
        return RetryPolicy.newBuilder()
                .setMinimumBackoff(Durations.fromSeconds(minimumSeconds))
                .setMaximumBackoff(Durations.fromSeconds(maximumSeconds))
                .build();
    }
}
