package io.github.flowablepubsub.store;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
@Tag("mariadb")
class GrownTablesMariaDbTest extends GrownTablesContract {

    GrownTablesMariaDbTest() {
        super(TestDatabase.MARIADB.create());
    }

    /** By such statistics, the process definition has one execution, so the planner would start the join there. */
    @Test
    void pagesScanNoTableWithStatisticsFromEmptyTables() {
        GrownTables.TABLES.forEach(table -> database.update("alter table " + table + " stats_auto_recalc = 0"));
        GrownTables.analyze(database);
        GrownTables.fill(database, RARELY);

        assertCheap(pages(), "with old statistics");
        softly.assertAll();
    }
}
