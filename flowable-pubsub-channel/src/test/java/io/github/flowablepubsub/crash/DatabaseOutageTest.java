package io.github.flowablepubsub.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.testdb.OnMySql;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests database failures during deliveries (see MassTransit#5822). The node must not retry in a busy loop, and must
 * deliver each message once and in order.
 */
@Tag("spring-boot")
@Tag("extended")
@Tag("slow")
class DatabaseOutageTest {

    private static final int ORDERS = 20;
    private static final int TRANCHES = 10;
    private static final Duration OUTAGE = Duration.ofSeconds(3);
    private static final Duration SHORT = Duration.ofMillis(200);

    // Regression test for MassTransit#5822
    @Test
    void aDatabaseOutageWhileMessagesArriveLosesNoMessageAndCausesNoBusyLoop() {
        AtomicBoolean down = new AtomicBoolean();
        AtomicInteger refused = new AtomicInteger();
        InterceptedDataSource.Interceptor outage = call -> {
            if (down.get() && !call.done()) {
                refused.incrementAndGet();
                throw new SQLException("Connection refused by the test", "08001");
            }
        };
        try (Setting setting = new Setting(TestDatabase.H2);
                LogLines log = new LogLines()) {
            CrashNode starter = setting.node("starter", CrashNode.Role.STARTER).deploy(setting.database, "{}");
            setting.node("node", CrashNode.Role.FULL.withoutJobs().sweeping(SHORT), outage);
            start(starter);
            publish(setting, 0, TRANCHES / 2);
            await().until(() -> setting.database.rows("DONE") >= ORDERS);
            down.set(true);
            publish(setting, TRANCHES / 2, TRANCHES);
            Uninterruptibles.sleepUninterruptibly(OUTAGE); // the length of the outage
            int attempts = refused.get();
            int lines = log.all().size();
            down.set(false);
            System.out.println("Outage: " + attempts + " attempts, " + lines + " log lines in " + OUTAGE);

            setting.awaitRows("DONE", ORDERS * TRANCHES, Duration.ofSeconds(60));
            assertEachOnceInOrder(setting);
            assertThat(attempts).isBetween(1, 100);
            assertThat(lines).isLessThan(100);
        }
    }

    /** Connections are cut repeatedly while they are in use. */
    // Regression test for MassTransit#5822
    @ParameterizedTest
    @EnumSource(names = {"POSTGRES", "MARIADB"})
    void terminatingDatabaseConnectionsDuringDeliveriesNeitherLosesNorDuplicatesMessages(TestDatabase kind) {
        try (Setting setting = new Setting(kind);
                LogLines log = new LogLines()) {
            CrashNode starter = setting.node("starter", CrashNode.Role.STARTER).deploy(setting.database, "{}");
            setting.node("node", CrashNode.Role.FULL.withoutJobs().sweeping(SHORT));
            start(starter);
            publish(setting, 0, TRANCHES);
            int cut = 0;
            Instant end = Instant.now().plus(OUTAGE);
            while (Instant.now().isBefore(end)) {
                cut += setting.database.terminateConnections("node");
                Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(100)); // lets the node reconnect
            }
            int lines = log.all().size();
            System.out.println("Cut " + cut + " connections, " + lines + " log lines");
            setting.awaitRows("DONE", ORDERS * TRANCHES, Duration.ofSeconds(60));
            assertEachOnceInOrder(setting);
            assertThat(cut).isGreaterThan(5);
            assertThat(lines).isLessThan(300);
        }
    }

    @Nested
    @Tag("further-database")
    @ExtendWith(OnMySql.class)
    class MySql {
        @Test
        void terminatingConnectionsNeitherLosesNorDuplicatesMessages() {
            terminatingDatabaseConnectionsDuringDeliveriesNeitherLosesNorDuplicatesMessages(TestDatabase.MARIADB);
        }
    }

    private static void start(CrashNode starter) {
        IntStream.range(0, ORDERS).forEach(order -> starter.startOrder("A" + order, TRANCHES - 1));
    }

    private static void publish(Setting setting, int from, int to) {
        for (int tranche = from; tranche < to; tranche++) {
            for (int order = 0; order < ORDERS; order++) {
                setting.publish("A" + order, tranche);
            }
        }
    }

    private static void assertEachOnceInOrder(Setting setting) {
        List<String> expected =
                IntStream.range(0, TRANCHES).mapToObj(Integer::toString).toList();
        for (int order = 0; order < ORDERS; order++) {
            assertThat(setting.effects("A" + order)).as("order A%d", order).isEqualTo(expected);
        }
        assertThat(setting.effects()).isEqualTo(ORDERS * TRANCHES);
        // A database failure must not cause a message to be stored without its event key.
        assertThat(setting.database.count("FLW_PUBSUB_INBOX", "EVENT_KEY_ is null"))
                .isZero();
    }
}
