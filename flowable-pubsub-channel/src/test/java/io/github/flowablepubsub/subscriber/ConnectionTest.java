package io.github.flowablepubsub.subscriber;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the consumer reports a missing or lost connection to Pub/Sub (guarantee "outages are reported"). The
 * client library itself just keeps reconnecting silently.
 */
@Tag("outages-are-reported")
@Tag("extended")
@Tag("slow")
class ConnectionTest {

    private static final String SUB = "completed-sub";

    private static PubSubServer server(int port) {
        PubSubServer server = PubSubServer.start(port);
        server.createTopic("replies");
        server.createSubscription(SUB, "replies");
        return server;
    }

    private static Node node(Database database, String endpoint, String channel) {
        return Node.start(database, Node.settings(endpoint))
                .deployEvents(Map.of(
                        "e.event", Models.EVENT, "c.channel", Models.channel(channel, SUB, "{}", Lab.FIXED, "")));
    }

    private static ConsumerStatus status(Node node) {
        return node.pubsub.consumers().get(0);
    }

    private static void within(Duration limit, Node node, ConsumerStatus.State state) {
        Awaitility.await(state + " within " + limit)
                .atMost(limit)
                .until(() -> status(node).state() == state);
    }

    private static List<String> told(LogLines lines, String channel) {
        return lines.all().stream()
                .filter(line -> line.startsWith("WARN") || line.startsWith("ERROR") || line.contains("again"))
                .filter(line -> line.contains("hannel " + channel))
                .toList();
    }

    /** Waits for the log line too, because a consumer changes its status before it logs the change. */
    private static void awaitReport(Node node, boolean up, LogLines lines, int count) {
        String channel = status(node).channel().key();
        Awaitility.await(channel + " is reported as " + (up ? "up" : "down"))
                .atMost(Duration.ofSeconds(30))
                .until(() -> status(node).isUp() == up && told(lines, channel).size() >= count);
    }

    @Test
    void aMissingOrLostConnectionIsReportedWithin30Seconds_andRecoveryIsLoggedOnce() {
        PubSubServer lost = server(0);
        int lostPort = lost.port();
        PubSubServer closed = server(0);
        int closedPort = closed.port();
        closed.close();
        try (LogLines lines = new LogLines();
                PubSubServer healthy = server(0);
                Node idle = node(TestDatabase.H2.create(), healthy.endpoint(), "quiet");
                Node first = node(TestDatabase.H2.create(), "127.0.0.1:" + lostPort, "lost");
                Node second = node(TestDatabase.H2.create(), "127.0.0.1:" + closedPort, "never")) {
            within(Duration.ofSeconds(15), first, ConsumerStatus.State.RUNNING);
            lost.close();
            for (Node node : List.of(first, second)) {
                awaitReport(node, false, lines, 1);
                assertThat(status(node).state()).isEqualTo(ConsumerStatus.State.CONNECTING);
            }
            assertThat(status(first).error()).contains(":" + lostPort, "UNAVAILABLE", "Connection refused");
            assertThat(told(lines, "lost")).singleElement().asString().contains(":" + lostPort, "Connection refused");
            assertThat(told(lines, "never"))
                    .singleElement()
                    .asString()
                    .contains(":" + closedPort, "Connection refused");

            try (PubSubServer back = server(lostPort);
                    PubSubServer there = server(closedPort)) {
                for (Node node : List.of(first, second)) {
                    awaitReport(node, true, lines, 2);
                    assertThat(status(node).state()).isEqualTo(ConsumerStatus.State.RUNNING);
                }
                back.publish("replies", Models.completion("A-1", 1), Map.of());
                there.publish("replies", Models.completion("A-1", 1), Map.of());
                back.awaitEmpty(SUB, Duration.ofSeconds(30));
                there.awaitEmpty(SUB, Duration.ofSeconds(30));
            }
            assertThat(told(lines, "lost")).hasSize(2).last().asString().startsWith("INFO");
            assertThat(told(lines, "never")).hasSize(2).last().asString().startsWith("INFO");
            assertThat(status(idle).state()).as("nothing to say, and well").isEqualTo(ConsumerStatus.State.RUNNING);
            assertThat(told(lines, "quiet")).isEmpty();
        }
    }
}
