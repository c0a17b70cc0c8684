package io.github.flowablepubsub.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The statements of {@code docs/databases.md} remove all rows of one order, and none of another. */
@Tag("extended")
class ErasureTest {

    private static final String PAGE = "docs/databases.md";

    /** The tables in which each order has rows. The last one holds the text of a dead-letter job. */
    private static final List<String> TABLES = List.of(
            "FLW_PUBSUB_INBOX",
            "FLW_PUBSUB_AUDIT",
            "FLW_PUBSUB_LANE",
            "FLW_PUBSUB_DEDUP",
            "FLW_PUBSUB_MATCH_KEY",
            "ACT_RU_DEADLETTER_JOB",
            "ACT_GE_BYTEARRAY");

    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRES", "MARIADB"})
    void erasingAnOrderRemovesItsRowsAndKeepsThoseOfOthers(TestDatabase kind) throws IOException, SQLException {
        try (Lab lab = Lab.start(kind)) {
            lab.channel("orders", "{\"deduplication\": {\"key\": \"attribute:id\"}}");
            storeAParkedAndAWaitingMessage(lab, "4712");
            Map<String, Long> otherOrder = counts(lab);
            storeAParkedAndAWaitingMessage(lab, "4711");
            correct(lab, "47l1", "4711");
            assertThat(counts(lab))
                    .allSatisfy((table, count) -> assertThat(count).as(table).isGreaterThan(otherOrder.get(table)));

            assertThat(otherOrder).containsAllEntriesOf(erase(lab, statements()));

            // The node deletes the dead-letter job in the background. Erase repeatedly, because a relay worker may
            // still recreate a lane's lock row.
            await().untilAsserted(() -> {
                erase(lab, statements());
                lab.inbox.sql("delete from FLW_PUBSUB_LANE where ORDER_KEY_ = '47l1'");
                assertThat(counts(lab)).isEqualTo(otherOrder);
            });
            assertThat(lab.inbox.rows("CORRELATION_KEY_ = '4712'")).hasSize(2);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRES", "MARIADB"})
    void erasingAnOrderAlsoRemovesTheRowsOfItsPaddedKeys(TestDatabase kind) throws IOException, SQLException {
        try (Lab lab = Lab.start(kind)) {
            lab.channel("orders", "{\"deduplication\": {\"key\": \"attribute:id\"}}");
            storeAParkedAndAWaitingMessage(lab, "47110 ");
            Map<String, Long> otherOrder = counts(lab);
            storeAParkedAndAWaitingMessage(lab, "4711 ");
            correct(lab, "47l1", " 4711");

            List<String> forms = lab.database.strings(Manual.block(PAGE, "sql: stored keys"));

            await().untilAsserted(() -> {
                erase(lab, statements());
                for (String form : forms) {
                    erase(
                            lab,
                            statements()
                                    .replace("key 4711'", "key " + Keys.readable(form) + "'")
                                    .replace("= '4711'", "= '" + form + "'"));
                }
                lab.inbox.sql("delete from FLW_PUBSUB_LANE where ORDER_KEY_ = '47l1'");
                assertThat(counts(lab)).isEqualTo(otherOrder);
            });
            assertThat(lab.inbox.rows("CORRELATION_KEY_ like '47110#%'")).hasSize(2);
        }
    }

    private static String statements() throws IOException {
        return Manual.block(PAGE, "sql: erase");
    }

    /**
     * Runs erasure statements in one transaction, and returns how many rows remain in each of the
     * plugin's tables.
     */
    private static Map<String, Long> erase(Lab lab, String statements) throws SQLException {
        Map<String, Long> left = new HashMap<>();
        try (Connection connection = lab.database.source().getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            for (String sql : statements.split(";", -1)) {
                statement.executeUpdate(sql);
            }
            for (String table :
                    TABLES.stream().filter(name -> name.startsWith("FLW_")).toList()) {
                try (ResultSet count = statement.executeQuery("select count(*) from " + table)) {
                    count.next();
                    left.put(table, count.getLong(1));
                }
            }
            connection.commit();
        }
        return left;
    }

    private static void storeAParkedAndAWaitingMessage(Lab lab, String order) {
        long row = storeWaiting(lab, order, 1);
        var inbox = lab.node.pubsub.inbox();
        Lab.eventually("parked", () -> {
            inbox.park(inbox.get(row).orElseThrow().seen(), "operator", "the customer has asked");
            return lab.inbox.rows("STATE_ = 'PARKED' and ID_ = " + row).size() == 1;
        });
        storeWaiting(lab, order, 2);
    }

    private static void correct(Lab lab, String typo, String order) {
        long row = storeWaiting(lab, typo, 3);
        var inbox = lab.node.pubsub.inbox();
        byte[] body = Models.completion(order, 3).getBytes(StandardCharsets.UTF_8);
        Lab.eventually(
                "edited",
                () -> inbox.editAndRetry(inbox.get(row).orElseThrow().seen(), body, Map.of(), "operator", "typo")
                        instanceof RepairResult.Done);
        lab.inbox.messageInState(inbox.get(row).orElseThrow().messageId(), "WAITING");
    }

    private static long storeWaiting(Lab lab, String order, int number) {
        ByteString body = ByteString.copyFromUtf8(Models.completion(order, number));
        return lab.inbox
                .messageInState(lab.publish("orders", body, Map.of("id", order + "-" + number)), "WAITING")
                .id();
    }

    private static Map<String, Long> counts(Lab lab) {
        return TABLES.stream().collect(Collectors.toMap(table -> table, table -> lab.database.count(table, "1 = 1")));
    }
}
