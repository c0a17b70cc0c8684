package io.github.flowablepubsub.delivery.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.subscriber.Watermarks;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that idle channels share threads and polling queries, so that each further channel adds almost no load. */
@Tag("flat-cost")
class IdleChannelsTest {
    private static final int CHANNELS = 33;

    @Test
    @Tag("extended")
    void idleChannelsShareTheirSqlStatementsAndThreads() {
        Database database = TestDatabase.H2.create();
        List<String> statements = Collections.synchronizedList(new ArrayList<>());
        DataSource source = InterceptedDataSource.wrap(database.pool(), call -> {
            if (call.done() && call.isStatement("flw_pubsub")) {
                statements.add(call.sql());
            }
        });
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (PubSubServer server = PubSubServer.start();
                Node node = Node.start(
                        database,
                        Node.settings(server.endpoint())
                                .setSweepInterval(Duration.ofMillis(100))
                                .setRetentionInterval(Duration.ofMillis(1200)),
                        engine -> engine.setDataSource(source))) {
            await("no watermarks without a channel")
                    .during(Watermarks.INTERVAL.multipliedBy(2))
                    .until(() -> count(statements, "from flw_pubsub_watermark") == 0);
            Map<String, String> files = new HashMap<>(Map.of("e.event", Models.EVENT));
            server.createTopic("orders");
            for (int i = 0; i < CHANNELS; i++) {
                server.createSubscription("sub" + i, "orders");
                files.put(i + ".channel", Models.channel("c" + i, "sub" + i, "{}", Lab.FIXED, ""));
            }
            node.deployEvents(files);
            server.publish("orders", Models.completion("1", 1));
            await().until(() -> database.rows("WAITING") == CHANNELS);
            await().untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(thread -> !before.contains(thread)
                            && thread.getName().matches("(pubsub(?!-server)|Subscriber|Gax).*"))
                    .hasSizeLessThan(CHANNELS));

            // Count the SQL statements per full sweep instead of per second. By default, a full sweep runs once a
            // minute.
            statements.clear();
            await().until(() -> wholePasses(statements) >= 3);
            assertThat(statements.size() / wholePasses(statements)).isLessThan(100);
            // One statement records all channels.
            assertThat(count(statements, "into flw_pubsub_watermark"))
                    .isBetween(1L, count(statements, "from flw_pubsub_watermark") + 1);
        }
    }

    private static long wholePasses(List<String> statements) {
        return count(statements, "reason_ is null order by");
    }

    private static long count(List<String> statements, String part) {
        return List.copyOf(statements).stream()
                .filter(sql -> sql.contains(part))
                .count();
    }
}
