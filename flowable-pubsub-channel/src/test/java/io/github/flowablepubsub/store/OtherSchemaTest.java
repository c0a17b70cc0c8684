package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests start-up when another schema has an inbox too. Unless a schema is configured, Flowable looks for a table in all
 * schemas.
 */
@Tag("extended")
@Tag("spring-boot")
class OtherSchemaTest {

    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRES"})
    void anAppCreatesItsOwnInboxEvenIfAnotherDatabaseSchemaHasAnInboxTable(TestDatabase kind) {
        Database database = kind.createHostile();
        database.update("insert into public.FLW_PUBSUB_INBOX values (7)");
        try (PubSubServer server = PubSubServer.start()) {
            server.createTopic("orders");
            server.createSubscription("orders-sub", "orders");
            InboxTable inbox = new InboxTable(database);
            String id = server.publish("orders", ByteString.copyFromUtf8(Models.completion("A-1", 1)), Map.of(), "");

            try (Node first = startWithoutSchema(database, server)) {
                first.deployEvents(Map.of("e.event", Models.EVENT, "c.channel", Models.channel("orders-sub")));
                first.deployProcess(Models.PROCESS);
                inbox.messageInState(id, "WAITING");
            }
            try (Node restarted = startWithoutSchema(database, server)) {
                restarted
                        .engine
                        .getRuntimeService()
                        .startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "A-1"));
                inbox.messageInState(id, "DONE");
            }
        }
        assertThat(database.strings("select OTHER_ from public.FLW_PUBSUB_INBOX"))
                .containsExactly("7");
    }

    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRES", "MARIADB"})
    void startUpFailsIfTheAppsOwnSchemaHasAnInboxTableButNoRecordedSchemaVersion(TestDatabase kind) {
        Database database = kind.createHostile();
        database.update("create table FLW_PUBSUB_INBOX (ID_ integer)");
        try (PubSubServer server = PubSubServer.start()) {
            assertThatThrownBy(() -> startWithoutSchema(database, server))
                    .hasStackTraceContaining("If the first start broke off");
        }
    }

    private static Node startWithoutSchema(Database database, PubSubServer server) {
        return Node.start(database, Node.settings(server.endpoint()), engine -> engine.setDatabaseSchema(null));
    }
}
