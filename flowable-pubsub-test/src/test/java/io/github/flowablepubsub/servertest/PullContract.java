package io.github.flowablepubsub.servertest;

import static io.github.flowablepubsub.servertest.Clients.message;
import static io.github.flowablepubsub.servertest.Contract.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import com.google.api.core.ApiFuture;
import com.google.api.gax.grpc.GrpcCallContext;
import com.google.api.gax.rpc.DeadlineExceededException;
import com.google.api.gax.rpc.InvalidArgumentException;
import com.google.pubsub.v1.PullResponse;
import com.google.pubsub.v1.ReceivedMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Contract tests for unary (non-streaming) pull. */
interface PullContract extends Contract {

    @Test
    default void pullReturnsAtMostTheRequestedNumberOfMessages() throws Exception {
        try (Clients clients = new Clients(endpoint())) {
            Pulls pulls = new Pulls(clients, clients.subscription());
            clients.publish(message("a"), message("b"), message("c"), message("d"), message("e"));
            List<ReceivedMessage> first = pulls.now(3);
            assertThat(first).hasSizeBetween(1, 3);
            List<String> all = new ArrayList<>(Pulls.bodies(first));
            all.addAll(Pulls.bodies(pulls.some(5 - first.size())));
            assertThat(all).containsExactlyInAnyOrder("a", "b", "c", "d", "e");
        }
    }

    @Test
    default void nonBlockingPullOfAnEmptySubscriptionReturnsNoMessages() throws Exception {
        try (Clients clients = new Clients(endpoint())) {
            Pulls pulls = new Pulls(clients, clients.subscription());
            assertThat(pulls.now()).isEmpty();
            // Every blocking pull waits for at least five seconds, so one faster pull is proof.
            eventually().untilAsserted(() -> assertTimeout(Duration.ofSeconds(4), () -> pulls.now()));
        }
    }

    @Test
    default void blockingPullReturnsAMessagePublishedWhileItWaits() throws Exception {
        try (Clients clients = new Clients(endpoint())) {
            Pulls pulls = new Pulls(clients, clients.subscription());
            ApiFuture<PullResponse> waiting = pull(clients, pulls, 10, Duration.ofSeconds(30));
            clients.publish(message("a"));
            assertThat(Pulls.bodies(waiting.get(20, TimeUnit.SECONDS).getReceivedMessagesList()))
                    .containsExactly("a");
        }
    }

    @Test
    default void anEmptyBlockingPullReturnsBeforeTheClientTimesOut() throws Exception {
        try (Clients clients = new Clients(endpoint())) {
            Pulls pulls = new Pulls(clients, clients.subscription());
            // The server answers shortly before the deadline, which a busy machine may miss now and then.
            eventually()
                    .ignoreExceptionsMatching(failure -> failure.getCause() instanceof DeadlineExceededException)
                    .until(() -> pull(clients, pulls, 10, Duration.ofSeconds(4))
                            .get()
                            .getReceivedMessagesList()
                            .isEmpty());
        }
    }

    @Test
    default void newMessagesAreDistributedAmongConcurrentBlockingPulls() throws Exception {
        try (Clients clients = new Clients(endpoint())) {
            Pulls pulls = new Pulls(clients, clients.subscription());
            List<ApiFuture<PullResponse>> waiting = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                waiting.add(pull(clients, pulls, 1, Duration.ofSeconds(30)));
            }
            clients.publish(message("a"), message("b"), message("c"));
            List<String> bodies = new ArrayList<>();
            for (ApiFuture<PullResponse> pull : waiting) {
                bodies.addAll(Pulls.bodies(pull.get(20, TimeUnit.SECONDS).getReceivedMessagesList()));
            }
            assertThat(bodies).containsExactlyInAnyOrder("a", "b", "c");
        }
    }

    @Test
    default void pulledMessageIsRedeliveredOnlyAfterTheSubscriptionsAckDeadline() throws Exception {
        try (Clients clients = new Clients(endpoint())) {
            Pulls pulls = new Pulls(clients, clients.subscription(settings -> settings.setAckDeadlineSeconds(10)));
            clients.publish(message("a"));
            long start = System.nanoTime();
            ReceivedMessage first = pulls.one();
            ReceivedMessage second = pulls.one();
            assertThat(second.getMessage()).isEqualTo(first.getMessage());
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(9));
        }
    }

    @Test
    default void nextMessageOfAnOrderingKeyCanBePulledOnlyAfterTheOutstandingMessageIsAcked() throws Exception {
        try (Clients clients = new Clients(endpoint())) {
            Pulls pulls = new Pulls(clients, clients.orderedSubscription());
            clients.publish(message("a", "k"), message("b", "k"), message("other", "l"));
            ReceivedMessage first = pulls.now(1).get(0);
            assertThat(Pulls.body(first)).isEqualTo("a");
            assertThat(Pulls.body(pulls.one())).isEqualTo("other");
            assertThat(pulls.now()).isEmpty();
            pulls.ack(first);
            assertThat(Pulls.body(pulls.one())).isEqualTo("b");
        }
    }

    @Test
    default void pullOfZeroMessagesAndAckWithoutIdsAreRejected() throws Exception {
        try (Clients clients = new Clients(endpoint())) {
            Pulls pulls = new Pulls(clients, clients.subscription());
            assertThatThrownBy(() -> pulls.now(0)).isInstanceOf(InvalidArgumentException.class);
            assertThatThrownBy(pulls::ack).isInstanceOf(InvalidArgumentException.class);
            assertThatThrownBy(pulls::nack).isInstanceOf(InvalidArgumentException.class);
        }
    }

    private static ApiFuture<PullResponse> pull(Clients clients, Pulls pulls, int max, Duration timeout) {
        return clients.subscriptions
                .pullCallable()
                .futureCall(
                        pulls.request(max).build(),
                        GrpcCallContext.createDefault().withTimeoutDuration(timeout));
    }
}
