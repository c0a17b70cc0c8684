package compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the latest release's nodes and documented SQL work on upgraded tables, and that a rollback works. */
class RollbackTest extends Deployments {

    private static final int BUSY_ORDERS = 20;

    @Test
    void aRollingDeployAndItsRollbackDeliverEveryMessageOnce() throws IOException, InterruptedException {
        EngineProcess old = install(Release.LATEST, "PostgreSQL");
        for (int order = 0; order < BUSY_ORDERS; order++) {
            old.run("order busy" + order);
        }
        AtomicInteger published = new AtomicInteger();
        ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
        load.scheduleWithFixedDelay(
                () -> shipments.publish("busy" + published.getAndIncrement() % BUSY_ORDERS),
                0,
                25,
                TimeUnit.MILLISECONDS);
        try {
            awaitDeliveries(old);
            EngineProcess current = start(Release.CURRENT);
            assertThat(Integer.parseInt(property("revision"))).isPositive();
            awaitDeliveries(current);
            awaitDeliveries(old);
            stop(Release.LATEST);
            shipments.unblock(current, "old-");
            shipments.storeEveryState(current, "new-");

            start(Release.LATEST);
            awaitDeliveries(old);
            awaitDeliveries(current);
            stop(Release.CURRENT);
            shipments.unblock(old, "new-");
            awaitDeliveries(old);
        } finally {
            load.shutdown();
        }
        assertThat(load.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        finish(Release.LATEST);
    }

    @Test
    void anInstanceContinuesIfAnOldNodeEndsOneBranchAndItsSuccessorTheOther() throws IOException {
        String delivered = "FLW_PUBSUB_INBOX where CORRELATION_KEY_ like 'parcel_' and STATE_ = 'DONE'";
        install(Release.LATEST, "PostgreSQL").run("two-parcels");
        shipments.publish("parcel1");
        await().until(() -> count(delivered) == 1);
        stop(Release.LATEST);

        shipments.publish("parcel2");
        start(Release.CURRENT);

        await().until(() -> count(delivered) == 2);
        assertThat(count("ACT_RU_TASK where TASK_DEF_KEY_ = 'invoice'")).isEqualTo(1);
        stop(Release.CURRENT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"H2", "PostgreSQL", "MariaDB"})
    void theDocumentedRollbackRestoresSchema3_andTheNextUpgradeWorks(String database) throws IOException {
        restore(Release.SCHEMA_3, database);
        List<String> schema3 = columnNames();
        shipments.storeEveryState(start(Release.CURRENT), "new-");
        stop(Release.CURRENT);

        Release.CURRENT
                .documentedSql("compatibility/upgrading-earlier-builds.md", "rollback")
                .forEach(shipments.jdbc::execute);

        assertThat(property("version")).isEqualTo("3");
        assertThat(columnNames()).containsAll(schema3);
        EngineProcess current = start(Release.CURRENT);
        shipments.unblock(current, "old-");
        shipments.unblock(current, "new-");
        finish(Release.CURRENT);
    }

    @Test
    void theSqlInTheLatestReleasesDocsStillRunsOnTheCurrentSchema() throws IOException {
        install(Release.CURRENT, "PostgreSQL");
        stop(Release.CURRENT);
        dropUnackedMessages();

        for (String page :
                List.of("troubleshooting", "monitoring", "operations", "modelling", "erasing-data", "upgrading")) {
            Release.LATEST.documentedSql("docs/" + page + ".md", "(?!rollback|remove)[\\w -]+").stream()
                    .map(RollbackTest::asStatement)
                    .forEach(shipments.jdbc::execute);
        }

        // Runs last, because it drops the tables.
        Release.LATEST.documentedSql("docs/upgrading.md", "remove").forEach(shipments.jdbc::execute);
        start(Release.CURRENT);
        assertThat(shipments.rows()).isEmpty();
        stop(Release.CURRENT);
    }

    /** Some SQL blocks of the docs are only a condition, which needs a SELECT in front. */
    private static String asStatement(String sql) {
        return sql.replaceFirst("^\\s*(WHERE|AND)\\b", "SELECT ID_ FROM FLW_PUBSUB_INBOX WHERE");
    }

    private int count(String rows) {
        return shipments.jdbc.queryForObject("select count(*) from " + rows, Integer.class);
    }

    private List<String> columnNames() {
        return List.of(shipments
                .jdbc
                .queryForRowSet("select * from FLW_PUBSUB_INBOX where 1 = 0")
                .getMetaData()
                .getColumnNames());
    }

    private static void awaitDeliveries(EngineProcess node) throws IOException {
        int before = node.run("deliveries");
        await().until(() -> node.run("deliveries") >= before + 25);
    }
}
