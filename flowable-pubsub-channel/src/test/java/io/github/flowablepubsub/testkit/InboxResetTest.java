package io.github.flowablepubsub.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("extended")
@Tag("slow")
class InboxResetTest {

    /** Compares the engine's row counts per table, as Flowable's own check for a clean database after a test does. */
    @ParameterizedTest
    @EnumSource(names = {"POSTGRES", "MARIADB"})
    void aResetLeavesNoRowInAnyTable(TestDatabase kind) {
        try (Lab lab = Lab.start(kind)) {
            lab.channel("orders", "{}");
            TestInbox inbox = new TestInbox(lab.server, lab.database.source());
            Map<String, Long> before =
                    RowCounts.ofData(lab.node.engine.getManagementService().getTableCount());
            inbox.awaitState(lab.publish("orders", "not JSON"), "PARKED");
            inbox.awaitState(lab.publish("orders", Models.completion("1", 1)), "WAITING");
            for (int i = 0; i < 50; i++) {
                lab.publish("orders", Models.completion("under way " + i, 1));
            }

            inbox.reset();

            assertThat(lab.server.unacked("orders-sub")).isZero();
            lab.node.pubsub.stop();
            assertThat(RowCounts.ofData(lab.node.engine.getManagementService().getTableCount()))
                    .isEqualTo(before);
        }
    }

    @Test
    void anAppWithoutThePluginsTablesCanResetItsServer() {
        Database plain = TestDatabase.H2.create();
        try (PubSubServer server = PubSubServer.start()) {
            plain.update("create table ACT_RU_DEADLETTER_JOB (ID_ text, EXCEPTION_STACK_ID_ text, HANDLER_TYPE_ text)");
            server.createTopic("orders");
            server.publish("orders", "{}");

            new TestInbox(server, plain.source()).reset();

            assertThat(server.published("orders")).isEmpty();
        }
    }

    @Test
    void aResetAfterTheLastOutcomeLeavesNoRowEither() {
        try (Lab lab = Lab.start(TestDatabase.H2)) {
            lab.channel("orders", "{}");
            TestInbox inbox = new TestInbox(lab.server, lab.database.source());
            Map<String, Long> before =
                    RowCounts.ofData(lab.node.engine.getManagementService().getTableCount());
            for (int test = 0; test < 5; test++) {
                inbox.awaitState(lab.publish("orders", Models.completion("1", 1)), "WAITING");

                inbox.reset();

                assertThat(RowCounts.ofData(
                                lab.node.engine.getManagementService().getTableCount()))
                        .isEqualTo(before);
            }
        }
    }
}
