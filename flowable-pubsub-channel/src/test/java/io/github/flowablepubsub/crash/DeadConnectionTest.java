package io.github.flowablepubsub.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.pubsub.v1.SubscriberGrpc;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.FaultyPubSub;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.subscriber.ConsumerStatus;
import io.github.flowablepubsub.testdb.TestDatabase;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a Pub/Sub connection that stays open but no longer carries data is reported as an outage. */
@Tag("outages-are-reported")
@Tag("extended")
@Tag("slow")
class DeadConnectionTest {
    @Test
    void onlyADeadConnectionIsReportedAndRebuilt() throws IOException {
        Server mute = silentServer(false);
        Server quiet = silentServer(true);
        FaultyPubSub healthy = new FaultyPubSub();
        try (PubSubServer server = healthy.server;
                TcpProxy proxy = new TcpProxy(server.port());
                LogLines log = new LogLines()) {
            server.createTopic("orders");
            server.createSubscription("orders-sub", "orders");
            try (Node alive = node("quiet", "127.0.0.1:" + quiet.getPort());
                    Node idle = node("idle", server.endpoint());
                    Node frozen = node("frozen", proxy.endpoint());
                    Node unanswered = node("mute", "127.0.0.1:" + mute.getPort())) {
                await().until(() -> isRunning(frozen));
                proxy.freeze();

                await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> assertThat(log.all())
                        .anyMatch(line -> line.startsWith("WARN Channel frozen consumes nothing"))
                        .anyMatch(line -> line.startsWith("WARN Channel mute consumes nothing")));
                await("a new connection").until(() -> isRunning(frozen));
                await().during(Duration.ofSeconds(6))
                        .until(() -> !unanswered.pubsub.consumers().get(0).isUp());
                assertThat(isRunning(alive)).isTrue();
                assertThat(log.all()).noneMatch(line -> line.startsWith("WARN Channel quiet"));
                assertThat(isRunning(idle)).isTrue();
                assertThat(healthy.emptyAcks())
                        .as("probes of healthy connections")
                        .isZero();
            }
        } finally {
            mute.shutdownNow();
            quiet.shutdownNow();
        }
    }

    private static boolean isRunning(Node node) {
        return node.pubsub.consumers().stream().anyMatch(consumer -> consumer.state() == ConsumerStatus.State.RUNNING);
    }

    private static Node node(String channel, String endpoint) {
        return Node.start(TestDatabase.H2.create(), Node.settings(endpoint))
                .deployEvents(Map.of("c.channel", Models.channel(channel, "orders-sub", "{}", Lab.FIXED, "")));
    }

    /** Starts a gRPC server that accepts streaming pulls but never responds to them. */
    private static Server silentServer(boolean refusesOtherCalls) throws IOException {
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(SubscriberGrpc.SERVICE_NAME);
        SubscriberGrpc.getServiceDescriptor().getMethods().forEach(method -> add(service, method, refusesOtherCalls));
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(service.build())
                .build()
                .start();
    }

    private static <Q, A> void add(
            ServerServiceDefinition.Builder service, MethodDescriptor<Q, A> method, boolean refuses) {
        service.addMethod(method, (call, headers) -> {
            if (refuses && method.getType() == MethodDescriptor.MethodType.UNARY) {
                call.close(Status.UNAVAILABLE, new Metadata());
            }
            return new ServerCall.Listener<>() {};
        });
    }
}
