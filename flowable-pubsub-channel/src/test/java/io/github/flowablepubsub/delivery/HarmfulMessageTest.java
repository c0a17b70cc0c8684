package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.eventregistry.api.InboundEventFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests failures that look like a database outage but are caused by a single message. Such a message must be reported,
 * and must not block other messages. MariaDB runs with its default {@code max_allowed_packet} of 16 MB, and closes a
 * connection that sends more.
 */
@Tag("nothing-stops-the-rest")
@Tag("spring-boot")
@Tag("extended")
@Tag("slow")
public class HarmfulMessageTest {

    /** Close to Pub/Sub's maximum message size. */
    private static final int LARGE = 9_900_000;

    private static final int VARIABLE = 20_000_000;

    private final JavaDelegate inflate = execution -> execution.setVariable("everything", "x".repeat(VARIABLE));

    private final InboundEventFilter<Object> filter = (event, message) -> {
        Object trouble = message.getHeaders().get("outage");
        if ("database".equals(trouble)) {
            throw new FlowableException("Customer database", new SQLException("connection refused", "08001"));
        } else if ("query".equals(trouble)) {
            throw new IllegalStateException(new SQLException("unknown article", "P0001"));
        } else if (trouble != null) {
            throw new IllegalStateException("cannot do it");
        }
        return true;
    };

    private Lab start(TestDatabase kind) {
        // Use a long timeout for database outages, so that the test fails if the plugin mistakes a message's failure
        // for an outage.
        Lab lab = Lab.start(
                kind.create(),
                Map.of("inflate", inflate, "filter", filter),
                settings -> settings.setDatabasePatience(Duration.ofMinutes(10)));
        lab.node.deployEvents(Map.of("b.event", Models.event("started"), "f.event", Models.event("finished")));
        return lab;
    }

    private static String body(String event, String order, String text) {
        return "{\"type\": \"%s\", \"auftragId\": \"%s\", \"text\": \"%s\"}".formatted(event, order, text);
    }

    @Test
    public void aBodyTooLargeForTheDatabaseStaysInPubSub() {
        try (Lab lab = start(TestDatabase.MARIADB);
                LogLines log = new LogLines()) {
            lab.channel("large", "{}", "{\"jsonField\": \"type\"}");
            String text = lab.publish("large", body("finished", "a", "'".repeat(LARGE)));
            lab.publish("large", ByteString.copyFrom(new byte[LARGE]), Map.of());
            List<String> small = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                small.add(lab.publish("large", body("finished", i % 2 == 0 ? "a" : "b" + i, "")));
            }
            for (String id : small) {
                Lab.eventually(
                        "stored: " + id,
                        () -> !lab.inbox.rows("MESSAGE_ID_ = '" + id + "'").isEmpty());
            }
            Lab.eventually("come again", () -> lab.server.stats("large-sub").nacks() >= 8);
            assertThat(lab.server.unacked("large-sub")).isEqualTo(2);
            assertThat(log.all().stream().filter(line -> line.startsWith("ERROR")))
                    .singleElement()
                    .asString()
                    .contains("max_allowed_packet", text, "channel large");
        }
    }

    @Test
    public void aMessageIsParkedIfItsProcessSetsAVariableTooLargeForTheDatabase() {
        try (Lab lab = start(TestDatabase.MARIADB)) {
            lab.channel(
                    "large",
                    "{\"retry\": {\"initialDelay\": \"PT0.05S\", \"maxDelay\": \"PT0.2S\", \"giveUpAfter\": \"PT1S\"}}",
                    "{\"jsonField\": \"type\"}");
            lab.node.deployProcess(Models.chain(
                    "inflate",
                    Models.catchEvent("wait", "started"),
                    Models.service("step", "inflate"),
                    Models.userTask("afterwards")));
            lab.node.deployProcess(
                    Models.chain("finish", Models.catchEvent("wait", "finished"), Models.userTask("afterwards")));
            lab.startOrder("inflate", "a");
            lab.startOrder("finish", "a");
            String first = lab.publish("large", body("started", "a", ""));
            String second = lab.publish("large", body("finished", "a", ""));
            InboxTable.Row parked = lab.inbox.messageInState(first, "PARKED");
            assertThat(parked.reason()).isEqualTo("PROCESS_FAILED");
            assertThat(parked.error()).contains("max_allowed_packet");
            lab.inbox.messageInState(second, "DONE");
        }
    }

    @Test
    public void aMessageIsRetriedAndThenParkedIfTheEventFiltersSqlQueryAlwaysFails() {
        try (Lab lab = start(TestDatabase.H2)) {
            lab.server.createTopic("filter");
            lab.server.createSubscription("filter-sub", "filter");
            lab.node.deployEvents(Map.of(
                    "filter.channel",
                    Models.channel(
                            "filter",
                            "filter-sub",
                            "{\"retry\": {\"initialDelay\": \"PT0.05S\", \"giveUpAfter\": \"PT0.5S\"}}",
                            "{\"jsonField\": \"type\"}",
                            ", \"eventFilterDelegateExpression\": \"${filter}\"")));

            String message = lab.publish(
                    "filter", ByteString.copyFromUtf8(body("finished", "a", "")), Map.of("outage", "query"));

            InboxTable.Row parked = lab.inbox.messageInState(message, "PARKED");
            assertThat(parked.reason()).isEqualTo("PROCESS_FAILED");
            assertThat(parked.attempts()).isGreaterThan(1);
            assertThat(parked.error()).contains("The channel bean failed", "unknown article");
        }
    }

    /** The event filter fails because a separate database that it queries is down. The engine's database is healthy. */
    @Test
    public void aFilterThatFailsForOneMessageHoldsUpNoOther() {
        try (Lab lab = start(TestDatabase.H2)) {
            lab.server.createTopic("filter");
            lab.server.createSubscription("filter-sub", "filter");
            lab.node.deployEvents(Map.of(
                    "filter.channel",
                    Models.channel(
                            "filter",
                            "filter-sub",
                            "{\"deduplication\": {\"key\": \"attribute:flowable-event-id\"}}",
                            "{\"jsonField\": \"type\"}",
                            ", \"eventFilterDelegateExpression\": \"${filter}\"")));
            lab.node.deployProcess(
                    Models.chain("finish", Models.catchEvent("wait", "finished"), Models.userTask("afterwards")));
            lab.startOrder("finish", "a");
            ByteString body = ByteString.copyFromUtf8(body("finished", "a", ""));
            Map<String, String> event = Map.of("outage", "database", "flowable-event-id", "7");
            String database = lab.publish("filter", body, event);
            lab.publish("filter", body, event);
            String other = lab.publish("filter", body, Map.of("outage", "otherwise"));
            String good = lab.publish("filter", body, Map.of());
            lab.inbox.messageInState(good, "DONE");
            assertThat(lab.inbox.messageInState(other, "PARKED").reason()).isEqualTo("UNREADABLE");
            Lab.eventually("it is seen", () -> lab.inbox.rows("MESSAGE_ID_ = '" + database + "'").stream()
                    .anyMatch(row -> "INFRASTRUCTURE_FAILED".equals(row.reason())));
            Lab.eventually(
                    "its copy is known, though neither can be read",
                    () -> lab.database.count("FLW_PUBSUB_INBOX", "DUPLICATES_ = 1") == 1);
            assertThat(lab.inbox.rows()).hasSize(3);
        }
    }
}
