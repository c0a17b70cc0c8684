package io.github.flowablepubsub.store;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.api.gax.core.NoCredentialsProvider;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Map;
import org.flowable.common.engine.api.Engine;
import org.flowable.common.engine.api.engine.EngineLifecycleListener;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Also has the cases that don't depend on the database. */
@Tag("extended")
@Tag("slow")
class CopiedDatabaseH2Test extends CopiedDatabaseContract {

    @Override
    Database create() {
        return TestDatabase.H2.create();
    }

    @Override
    Database copy(Database original) {
        Database copy = create();
        original.strings("script nopasswords nosettings").forEach(copy::update);
        return copy;
    }

    @Test
    void aCopyInAStagingProjectUsesThatProjectsSubscriptionAndTopic() {
        Database original = create();
        fill(original, "payments-sub");
        Database copy = copy(original);
        server.createTopic("projects/staging/topics/invoices");
        server.createTopic("projects/staging/topics/payments");
        server.createSubscription("projects/staging/subscriptions/payments-sub", "projects/staging/topics/payments");

        try (Node staging = start(copy, inProject("staging"))) {
            assertThat(refusalOf(staging)).isEmpty();
            server.publish("projects/staging/topics/payments", Models.completion("4711", 1));
            eventually("the order", () -> tasks(copy).contains("paid"));
            eventually("the sends", () -> unsent(copy) == 0);
        }
        assertThat(server.published("projects/staging/topics/invoices")).hasSize(2);
        assertThat(server.published("invoices")).isEmpty();
    }

    /** A clone of the server looks like the original itself, so only the project tells them apart. */
    @Test
    void anotherProjectIsRefusedAFullName_untilTheManualsStatementLetsTwoAppsShareIt() {
        Database database = create();
        fill(database, "projects/sample/subscriptions/payments-sub");

        try (Node other = start(database, inProject("other"))) {
            String share = Manual.block("docs/databases.md", "sql: share").strip();
            assertThat(refusalOf(other)).contains("project sample", "project other", share);

            database.update(share);

            server.publish("payments", Models.completion("4711", 1));
            eventually("the order", () -> tasks(database).contains("paid"));
        }
        try (Node first = start(database, settings())) {
            assertThat(refusalOf(first)).isEmpty();
        }
    }

    @Test
    void anEmulatorIsRefusedOnADatabaseThatHasServedGoogleCloud_butNotOnItsCopy() {
        Database database = create();
        var real = new PubSubConnection("sample", null, server.endpoint(), NoCredentialsProvider.create());
        try (Node node = start(database, settings().setConnection(real))) {
            node.deployEvents(Map.of("e.event", Models.EVENT, "payments.channel", Models.channel("payments-sub")));
            eventually("the record", () -> database.count("FLW_PUBSUB_RESOURCE", "1 = 1") == 1);
        }
        server.createTopic("payments");
        server.createSubscription("payments-sub", "payments");
        String forget = "DELETE FROM FLW_PUBSUB_RESOURCE";
        try (Node afterFailedConnection = start(database, settings())) {
            assertThat(refusalOf(afterFailedConnection)).isEmpty();
        }

        database.update("delete from FLW_PUBSUB_RESOURCE where EMULATOR_");
        database.update("update FLW_PUBSUB_RESOURCE set SERVED_ = true"); // LocalModeTest has a real connection

        assertThatThrownBy(() -> start(database, settings()).close())
                .hasStackTraceContaining("projects/sample/subscriptions/payments-sub")
                .hasStackTraceContaining("flowable.pubsub.embedded.enabled")
                .hasStackTraceContaining(forget);

        try (Node onCopy = start(copy(database), settings())) {
            assertThat(refusalOf(onCopy)).isEmpty();
        }
        database.update(forget);
        try (Node node = start(database, settings())) {
            assertThat(refusalOf(node)).isEmpty();
        }
    }

    /** A test may get a clone of a template database, and another project than local mode. */
    @Test
    void aNewEmulatorServesAnyCopyAndProject() {
        Database original = create();
        String subscription = "projects/sample/subscriptions/payments-sub";
        fill(original, subscription);
        Database copy = copy(original);

        try (PubSubServer fresh = PubSubServer.start()) {
            fresh.createTopic("payments");
            fresh.createSubscription(subscription, "payments");
            try (Node node =
                    start(copy, settings().setConnection(PubSubConnection.toEmulator("other", fresh.endpoint())))) {
                assertThat(refusalOf(node)).isEmpty();
                fresh.publish("payments", Models.completion("4711", 1));
                eventually("the order", () -> tasks(copy).contains("paid"));
            }
        }
    }

    @Test
    void sendsWaitUntilTheNodeCanTellThatItsDatabaseIsNoCopy() {
        Database database = create();
        fill(database, "payments-sub");
        var hideTable = new EngineLifecycleListener() {
            @Override
            public void onEngineBuilt(Engine engine) {
                database.update("alter table FLW_PUBSUB_RESOURCE rename to HIDDEN");
            }

            @Override
            public void onEngineClosed(Engine engine) {}
        };

        try (Node node = Node.start(database, settings(), engine -> engine.addEngineLifecycleListener(hideTable))) {
            eventually(
                    "the send",
                    () -> !server.published("invoices").isEmpty()
                            || database.count("FLW_PUBSUB_OUTBOX", "LAST_ERROR_ like '%FLW_PUBSUB_RESOURCE%'") == 1);
            assertThat(server.published("invoices")).isEmpty();

            database.update("alter table HIDDEN rename to FLW_PUBSUB_RESOURCE");

            eventually("the published row", () -> database.count("FLW_PUBSUB_OUTBOX", "1 = 1") == 0);
            assertThat(server.published("invoices"))
                    .filteredOn(message -> message.getData().toStringUtf8().contains("row"))
                    .hasSize(1);
            eventually("the consumer", () -> refusalOf(node).isEmpty());
        }
    }

    @Test
    void aRunningNodeKeepsItsSubscriptionIfTheDatabaseIsReplacedUnderIt() {
        Database database = create();
        fill(database, "payments-sub");
        try (Node node = start(database, settings())) {
            assertThat(refusalOf(node)).isEmpty();

            database.update("update FLW_PUBSUB_RESOURCE set DATABASE_ = 'before the switch'");
            // A new channel has the node read the table before its next full check.
            node.deployEvents(Map.of("more.channel", Models.outbound("more", "{}")));

            eventually("the new owner", () -> database.count("FLW_PUBSUB_RESOURCE", "DATABASE_ = database()") == 3);
        }
        try (Node restarted = start(database, settings())) {
            assertThat(refusalOf(restarted)).isEmpty();
        }
    }

    private PubSubSettings inProject(String project) {
        return settings().setConnection(PubSubConnection.toEmulator(project, server.endpoint()));
    }
}
