package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the SQL statements in {@code docs/troubleshooting.md} and {@code docs/operations.md}, and checks that each does
 * what the page says.
 */
class DocumentedSqlTest {

    private static final String CHANNEL = "orderUpdates";

    private final AtomicBoolean broken = new AtomicBoolean();
    private final JavaDelegate step = execution -> {
        if (broken.get()) {
            throw new IllegalStateException("The service provider is not there");
        }
    };

    /**
     * The SQL statements of the docs. Each is keyed by the name in the HTML comment above it, such as
     * {@code sql: repair}.
     */
    record Page(Map<String, String> statements) {
        String get(String name) {
            return Objects.requireNonNull(statements.get(name), name);
        }
    }

    static Page page() {
        return new Page(Stream.of("docs/troubleshooting.md", "docs/operations.md")
                .flatMap(page -> Manual.blocks(page).stream())
                .filter(block -> block.marker().startsWith("sql: "))
                .collect(Collectors.toMap(block -> block.marker().substring("sql: ".length()), Manual.Block::text)));
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRES", "MARIADB"})
    @Tag("extended")
    void everyDocumentedStatementWorksAsDescribed(TestDatabase kind) throws IOException {
        Page page = page();
        assertThat(page.statements())
                .containsOnlyKeys(
                        "groups",
                        "order",
                        "message",
                        "before",
                        "subscriptions",
                        "without-token", // StrandedContract runs it
                        "repair",
                        "repair-many",
                        "discard",
                        "undo-discard",
                        "undo-discard-many");
        broken.set(true);
        Database database = kind.create();
        try (Lab lab = Lab.start(database, Map.of("work", step))) {
            lab.channel(CHANNEL, "{\"retry\": {\"giveUpAfter\": \"PT0S\"}}");
            lab.node.deployProcess(Models.chain(
                    "working",
                    Models.catchEvent("wait", "orderCompleted"),
                    Models.service("step", "work"),
                    Models.userTask("afterwards")));
            InboxTable.Row waiting = row(lab, "WAITING", "4711");
            InboxTable.Row behind = row(lab, "WAITING", "4711");
            assertThat(behind.reason()).isEqualTo("HELD_BACK");

            assertThat(database.strings("select STATE_ from (" + page.get("groups") + ") g"))
                    .containsExactly("WAITING", "WAITING");
            assertThat(database.strings(page.get("order"))).containsExactly("" + waiting.id(), "" + behind.id());
            assertThat(database.strings(page.get("message").replace("8123456789", behind.messageId())))
                    .containsExactly("" + behind.id());
            assertThat(database.strings(of(page.get("before"), behind))).containsExactly("" + waiting.id());

            assertThat(database.strings(page.get("subscriptions"))).isEmpty();
            String instance = lab.startOrder("working", "4712");
            assertThat(database.strings(page.get("subscriptions"))).containsExactly(instance);

            assertThat(lab.inbox.sql(of(page.get("discard"), waiting))).isEqualTo(1);
            Lab.eventually("what it held back goes on", () -> "NO_MATCH"
                    .equals(lab.inbox
                            .messageInState(behind.messageId(), "WAITING")
                            .reason()));
            assertThat(lab.inbox.sql(of(page.get("discard"), waiting)))
                    .as("finished already")
                    .isZero();

            InboxTable.Row one = row(lab, "PARKED", "4712");
            lab.startOrder("working", "4713");
            InboxTable.Row other = row(lab, "PARKED", "4713");
            broken.set(false);
            assertThat(lab.inbox.sql(of(page.get("repair"), one))).isEqualTo(1);
            lab.inbox.messageInState(one.messageId(), "DONE");
            assertThat(lab.tasks(instance)).isEqualTo(1);
            assertThat(lab.inbox.sql(of(page.get("repair"), one)))
                    .as("a delivered row is not reopened")
                    .isZero();
            assertThat(lab.inbox.sql(of(page.get("repair"), waiting)))
                    .as("nor a discarded one")
                    .isZero();
            assertThat(lab.inbox.sql(of(page.get("repair"), behind)))
                    .as("a waiting one is")
                    .isEqualTo(1);
            assertThat(lab.inbox.sql(page.get("repair").replaceFirst("WHERE .*", page.get("repair-many"))))
                    .isEqualTo(1);
            lab.inbox.messageInState(other.messageId(), "DONE");
        }
    }

    private static String of(String statement, InboxTable.Row row) {
        assertThat(statement).contains("ID_ = 1");
        return statement.replace("ID_ = 1", "ID_ = " + row.id());
    }

    private static InboxTable.Row row(Lab lab, String state, String order) {
        return lab.inbox.messageInState(lab.publishNew(CHANNEL, Models.completion(order, 1)), state);
    }
}
