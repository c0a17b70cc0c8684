package io.github.flowablepubsub.store.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests schema revisions: schema changes that only add things, so that the previous release can still run. */
class SchemaRevisionTest {

    private static final String REVISION = "NAME_ = 'pubsub.schema.revision'";
    private static final String ADDITIVE =
            "create (table|index) .*|alter table \\w+ add column (.* default .*|(?!.*not null).*)"
                    + "|(insert into|update|delete from) ACT_GE_PROPERTY .*'pubsub.(schema.revision|cause.secret)'.*";

    private static final PubSubServer server = PubSubServer.start();

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"h2", "postgres", "mysql"})
    void everyRevisionHasAnAdditiveScript(String database) throws IOException {
        for (int revision = 1; revision <= InboxSchemaManager.REVISION; revision++) {
            String sql = Files.readString(Path.of("src/main/resources", script(database, revision)));
            assertThat(List.of(sql.replaceAll("(?m)^--.*", "")
                            .strip()
                            .replaceAll("\\s+", " ")
                            .split("; ?")))
                    .allMatch(statement -> statement.matches(ADDITIVE))
                    .last()
                    .asString()
                    .contains("'pubsub.schema.revision'", "'" + revision + "'");
        }
        assertThat(Path.of("src/main/resources", script(database, InboxSchemaManager.REVISION + 1)))
                .doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"H2, h2", "POSTGRES, postgres", "MARIADB, mysql"})
    void aSchemaUpdateAppliesMissingRevisions_andToleratesARevisionFromANewerRelease(TestDatabase kind, String type) {
        Database database = kind.createHostile();
        try (Node node = Node.start(database, Node.settings(server.endpoint()).setAutoStart(false))) {
            database.update("delete from ACT_GE_PROPERTY where " + REVISION);
            assertThatThrownBy(() -> run(node, InboxSchemaManager::schemaCheckVersion))
                    .hasMessageContainingAll("database-schema-update is false", script(type, 1));

            run(node, InboxSchemaManager::schemaUpdate);
            run(node, InboxSchemaManager::schemaCheckVersion);
            assertThat(revisionAndVersion(database)).containsExactly(String.valueOf(InboxSchemaManager.REVISION), "4");

            database.update("update ACT_GE_PROPERTY set VALUE_ = '999' where " + REVISION);
            run(node, InboxSchemaManager::schemaUpdate);
            run(node, InboxSchemaManager::schemaCheckVersion);
            assertThat(revisionAndVersion(database)).containsExactly("999", "4");

            database.update("update ACT_GE_PROPERTY set VALUE_ = 'latest' where " + REVISION);
            assertThatThrownBy(() -> run(node, InboxSchemaManager::schemaUpdate))
                    .hasMessageContaining("is latest instead of a number");

            run(node, InboxSchemaManager::schemaDrop);
            assertThat(revisionAndVersion(database)).isEmpty();
        }
    }

    /** While an upgrade waits for an exclusive table lock, PostgreSQL queues all other statements on that table. */
    @Test
    @Tag("extended")
    void anUpgradeThatWaitsForALongTransactionLetsOtherNodesWork() throws Exception {
        Database database = TestDatabase.POSTGRES.create();
        try (Node node = Node.start(database, Node.settings(server.endpoint()).setAutoStart(false));
                LogLines log = new LogLines();
                Connection backup = database.source().getConnection();
                Statement dump = backup.createStatement()) {
            database.update("delete from ACT_GE_PROPERTY where " + REVISION);
            backup.setAutoCommit(false);
            dump.execute("select * from FLW_PUBSUB_INBOX");

            var upgrade = CompletableFuture.runAsync(() -> run(node, InboxSchemaManager::schemaUpdate));
            Lab.eventually(
                    "it waits",
                    () -> database.count("pg_locks", "not granted and relation = 'flw_pubsub_inbox'::regclass") > 0);
            database.run("update FLW_PUBSUB_INBOX set ATTEMPTS_ = 1", statement -> {
                statement.setQueryTimeout(30);
                return statement.executeUpdate();
            });
            assertThat(upgrade).isNotDone();
            backup.rollback();

            upgrade.get(1, TimeUnit.MINUTES);
            assertThat(revisionAndVersion(database)).containsExactly(String.valueOf(InboxSchemaManager.REVISION), "4");
            assertThat(log.all()).anyMatch(line -> line.startsWith("WARN") && line.contains("pg_stat_activity"));
        }
    }

    @Test
    void aRevisionThatFailsIsNotRecorded() {
        Database database = TestDatabase.H2.create();
        byte[] script = ("create index BROKEN on MISSING (ID_);\nupdate ACT_GE_PROPERTY set VALUE_ = '999' where "
                        + REVISION + ";\n")
                .getBytes(StandardCharsets.UTF_8);
        try (Node node = Node.start(database, Node.settings(server.endpoint()).setAutoStart(false))) {
            assertThatThrownBy(() -> run(
                            node,
                            schema -> schema.executeSchemaResource(
                                    "upgrade", "pubsub", "broken.sql", new ByteArrayInputStream(script))))
                    .hasMessageContaining("BROKEN");
            assertThat(revisionAndVersion(database)).doesNotContain("999");
        }
    }

    private static String script(String database, int revision) {
        return "io/github/flowablepubsub/db/upgrade/flowable." + database + ".revision." + revision + ".pubsub.sql";
    }

    private static List<String> revisionAndVersion(Database database) {
        return database.strings("select VALUE_ from ACT_GE_PROPERTY where NAME_ like 'pubsub.schema.%' order by NAME_");
    }

    private static void run(Node node, Consumer<InboxSchemaManager> operation) {
        node.engine.getManagementService().executeCommand(context -> {
            operation.accept(new InboxSchemaManager(node.engine.getProcessEngineConfiguration()));
            return null;
        });
    }
}
