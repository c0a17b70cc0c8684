package io.github.flowablepubsub.crash;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Two nodes deliver numbered messages for many orders, while the nodes are killed repeatedly and Pub/Sub redelivers
 * messages. Each order's process must receive every message once and in sequence.
 */
@Tag("alone") // needs the whole machine; see the POM
@Tag("extended")
@Tag("load")
class VolumeTest {

    private static final int ORDERS = Integer.getInteger("crash.orders", 100);
    private static final int TRANCHES = Integer.getInteger("crash.tranches", 20);
    private static final long SEED = Long.getLong("crash.seed", System.nanoTime());
    private static final Duration LIMIT = Duration.ofSeconds(Integer.getInteger("crash.limit.seconds", 600));

    private final Random random = new Random(SEED);
    private int orders;
    private int messages;
    private int kills;

    /** Runs with the full number of orders on PostgreSQL, and with half as many on MariaDB. */
    @Tag("no-message-is-lost")
    @ParameterizedTest
    @CsvSource({"POSTGRES, 100", "MARIADB, 50"})
    void everyMessageIsDeliveredOnceAndInOrderDespiteCrashesAndRedeliveries(TestDatabase kind, int percent) {
        orders = ORDERS * percent / 100;
        messages = orders * TRANCHES;
        System.out.println(
                "Volume on " + kind + ": " + orders + " orders of " + TRANCHES + " tranches, -Dcrash.seed=" + SEED);
        try (Setting setting = new Setting(kind)) {
            CrashNode starter = setting.node("starter", CrashNode.Role.STARTER).deploy(setting.database, "{}");
            // A tenth of the process instances start only after their messages have been published.
            int late = orders / 10;
            IntStream.range(late, orders).forEach(order -> starter.startOrder("A" + order, TRANCHES - 1));
            List<ChildNode> children = new ArrayList<>(List.of(child(setting, 1), child(setting, 2)));
            children.forEach(child -> child.awaitSignals("started", 1));
            Instant begin = Instant.now();
            publishAll(setting);
            IntStream.range(0, late).forEach(order -> starter.startOrder("A" + order, TRANCHES - 1));
            killUntilDone(setting, children, begin.plus(LIMIT));
            Duration took = Duration.between(begin, Instant.now());

            long deliveries = setting.server.stats(Models.SUBSCRIPTION).deliveries();
            System.out.printf(
                    "Volume: %d messages in %d ms, %d kills, %d deliveries, by node %s%n",
                    messages,
                    took.toMillis(),
                    kills,
                    deliveries,
                    setting.database.strings(
                            "select concat(NODE_, ' ', count(*)) from LEDGER group by NODE_ order by 1"));
            for (int order = 0; order < orders; order++) {
                assertThat(setting.effects("A" + order)).as("order A%d", order).isEqualTo(expected());
            }
            assertThat(setting.effects()).isEqualTo(messages);
            assertThat(setting.database.rows("DONE")).isEqualTo(messages);
            assertThat(setting.database.count("FLW_PUBSUB_INBOX", "STATE_ <> 'DONE'"))
                    .isZero();
            assertThat(starter.engine
                            .getRuntimeService()
                            .createProcessInstanceQuery()
                            .count())
                    .isZero();
            setting.server.awaitEmpty(Models.SUBSCRIPTION, Duration.ofSeconds(60));
            assertThat(deliveries - messages).isGreaterThanOrEqualTo(messages / 10);
            assertThat(kills).isGreaterThanOrEqualTo(messages >= 10_000 ? 3 : 1);
        }
    }

    private static ChildNode child(Setting setting, int number) {
        return setting.child("n" + number, ChildMain.Hang.NEVER, CrashNode.Role.FULL.sweeping(Duration.ofSeconds(1)));
    }

    private static List<String> expected() {
        return IntStream.range(0, TRANCHES).mapToObj(Integer::toString).toList();
    }

    /**
     * Publishes all messages. Each order's messages keep their sequence, and different orders are interleaved at
     * random.
     */
    private void publishAll(Setting setting) {
        int[] next = new int[orders];
        List<Integer> open = new ArrayList<>(IntStream.range(0, orders).boxed().toList());
        while (!open.isEmpty()) {
            int at = random.nextInt(open.size());
            int order = open.get(at);
            // Publish several messages of one order in a burst, so that some get the same publish time.
            for (int burst = 1 + random.nextInt(3); burst > 0 && next[order] < TRANCHES; burst--) {
                setting.publish("A" + order, next[order]++);
            }
            if (next[order] == TRANCHES) {
                open.remove(at);
            }
        }
    }

    private void killUntilDone(Setting setting, List<ChildNode> children, Instant deadline) {
        boolean redelivered = false;
        long done = 0;
        // Kills are scheduled by the number of delivered messages, so that each kill hits a busy node.
        long nextKill = messages / 8;
        while (done < messages && Instant.now().isBefore(deadline)) {
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(200)); // polls the progress
            done = setting.database.rows("DONE");
            if (!redelivered && setting.server.stats(Models.SUBSCRIPTION).acks() >= messages / 8) {
                redelivered = true;
                setting.server.redeliver(Models.SUBSCRIPTION);
            }
            if (done >= nextKill && done < messages) {
                int victim = random.nextInt(2);
                children.get(victim).kill();
                kills++;
                // Redeliver unacked messages now. Real Pub/Sub would do so later, when their ack deadlines expire.
                setting.server.expireLeases(Models.SUBSCRIPTION);
                children.set(victim, child(setting, victim + 1));
                children.get(victim).awaitSignals("started", 1);
                nextKill = done + messages / 5 + random.nextInt(messages / 10);
                System.out.println("Volume: kill " + kills + " of n" + (victim + 1) + ", done " + done);
            }
        }
    }
}
