package io.github.flowablepubsub.operations.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.CountedSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class TimelineH2Test extends TimelineContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.H2;
    }

    /**
     * Extra SQL statements would slow down deliveries, because a synchronous send task may run in a delivery's
     * transaction.
     */
    @Test
    void recordingASynchronouslySentEventForTheTimelineNeedsNoExtraSqlStatement() {
        lab.node.deployProcess(Models.chain("counted", send("tell", "out", "", SYNCHRONOUS), Models.userTask("done")));
        CountedSource counted = new CountedSource(kind(), lab.database.pool());
        try (Node node =
                Node.start(lab.database, Node.settings(lab.server.endpoint()).setSubscriberEnabled(false), engine -> {
                    engine.setDataSource(counted.source());
                    engine.setAsyncExecutorActivate(false);
                })) {
            counted.begin(Thread.currentThread().getName()::equals);
            String instance = node.engine
                    .getRuntimeService()
                    .startProcessInstanceByKey("counted", Map.of("auftragId", "n-1"))
                    .getId();
            List<CountedSource.Counted> statements = counted.end();

            assertThat(statements)
                    .map(CountedSource.Counted::sql)
                    .filteredOn(sql -> sql.contains("_ACTINST"))
                    .hasSize(2)
                    .allMatch(sql -> sql.startsWith("insert"));
            assertThat(lab.database.count(
                            "ACT_HI_ACTINST", "PROC_INST_ID_ = '" + instance + "' and ASSIGNEE_ like 'pubsub %Z out'"))
                    .isEqualTo(1);
            assertThat(statements)
                    .filteredOn(statement -> statement.is("FLW_PUBSUB_OUTBOX"))
                    .hasSize(2);
            Lab.eventually(
                    "the outbox row's removal",
                    () -> entries(instance, Timeline.Sent.class).size() == 1);
        }
    }
}
