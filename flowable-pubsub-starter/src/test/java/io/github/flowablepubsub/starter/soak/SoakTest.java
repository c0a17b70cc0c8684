package io.github.flowablepubsub.starter.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects random faults, and checks that no message is lost, duplicated or reordered, and that each sent event takes
 * effect once. The run is short by default; see {@code docs/contributing/checks.md} for {@code soak.messages},
 * {@code soak.faults} and {@code soak.seed}.
 */
@Tag("extended")
@Tag("slow")
class SoakTest {
    private static final int PER_ORDER = 10;

    private final int orders = Integer.getInteger("soak.messages", 1500) / PER_ORDER;
    private final int faults = Integer.getInteger("soak.faults", 4);
    private final long seed = Long.getLong("soak.seed", 4711);
    private final Random random = new Random(seed);

    @Test
    void everyMessageIsDeliveredOnceAndInOrder(@TempDir Path data) throws Exception {
        System.out.printf("Soak: %d messages, %d faults, seed %d%n", orders * PER_ORDER, faults, seed);
        List<SoakCluster.Fault> plan = new ArrayList<>();
        while (plan.size() < faults) {
            plan.addAll(List.of(SoakCluster.Fault.values()));
        }
        Collections.shuffle(plan, random);
        try (SoakCluster cluster = new SoakCluster(data)) {
            cluster.start();
            int published = 0;
            for (int fault = 1; fault <= faults; fault++) {
                // Publishes ahead of the deliveries, so that each fault hits both incoming and outgoing messages.
                awaitBookings(cluster, (long) Math.max(0, published - orders / faults) * PER_ORDER);
                for (; published < fault * orders / faults; published++) {
                    publish(cluster, "order" + published);
                }
                awaitBookings(
                        cluster,
                        Math.min(
                                (long) published * PER_ORDER,
                                cluster.database.count("LEDGER", "true") + 1 + random.nextInt(20)));
                int node = random.nextInt(SoakCluster.NODES);
                System.out.printf("Fault %d: %s, node %d%n", fault, plan.get(fault - 1), node);
                cluster.inject(plan.get(fault - 1), node);
            }
            awaitBookings(cluster, (long) orders * PER_ORDER);
            cluster.pubsub.awaitEmpty("orders-sub", Duration.ofMinutes(5));
            awaitOn(cluster, "all sends", () -> cluster.database.count("ACT_RU_EXECUTION", "true") == 0);
            cluster.pubsub.awaitEmpty("invoices-sub", Duration.ofMinutes(5));
            awaitOn(cluster, "all invoices", () -> cluster.database.count("FLW_PUBSUB_INBOX", "STATE_ = 'OPEN'") == 0);

            assertThat(cluster.database.strings("select ORDER_ from INVOICE"))
                    .hasSize(orders)
                    .doesNotHaveDuplicates();
            assertThat(cluster.database.strings(
                            "select string_agg(TEXT_, ' ' order by ID_) from LEDGER group by ORDER_"))
                    .hasSize(orders)
                    .containsOnly("0 1 2 3 4 5 6 7 8 9");
            assertThat(cluster.database.count("FLW_PUBSUB_INBOX", "STATE_ <> 'DONE'"))
                    .isZero();
            assertThat(cluster.database.count("ACT_RU_EXECUTION", "true")).isZero();
            System.out.println("Redeliveries recognised: "
                    + cluster.database.strings("select sum(DUPLICATES_) from FLW_PUBSUB_INBOX"));
        }
    }

    /**
     * Publishes an order's messages. The start message has a random position, so the messages before it are buffered.
     */
    private void publish(SoakCluster cluster, String order) {
        List<String> bodies = new ArrayList<>();
        for (int n = 1; n < PER_ORDER - 1; n++) {
            bodies.add(body(random.nextBoolean() ? "item" : "note", order, n));
        }
        bodies.add(body("close", order, PER_ORDER - 1));
        bodies.add(random.nextInt(PER_ORDER), body("open", order, 0));
        bodies.forEach(body -> cluster.pubsub.publish("orders", ByteString.copyFromUtf8(body), Map.of(), order));
    }

    private static String body(String event, String order, int number) {
        return "{\"type\": \"%s\", \"auftragId\": \"%s\", \"text\": \"%d\"}".formatted(event, order, number);
    }

    private static void awaitBookings(SoakCluster cluster, long count) {
        awaitOn(cluster, count + " bookings", () -> cluster.database.count("LEDGER", "true") >= count);
    }

    private static void awaitOn(SoakCluster cluster, String what, BooleanSupplier condition) {
        await(what)
                .pollInterval(Duration.ofMillis(250))
                .atMost(Duration.ofMinutes(5))
                .until(() -> {
                    cluster.restartDeadNodes();
                    return condition.getAsBoolean();
                });
    }
}
