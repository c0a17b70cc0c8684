package io.github.flowablepubsub.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The statements of {@code docs/erasing-data.md} remove all rows of one order, and none of another. */
@Tag("extended")
@Tag("once")
class ErasureTest {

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
    void onlyTheOtherOrderRemains(TestDatabase kind) throws IOException {
        try (Lab lab = Lab.start(kind)) {
            lab.channel("orders", "{\"deduplication\": {\"key\": \"attribute:id\"}}");
            storeAParkedAndAWaitingMessage(lab, "4712");
            Map<String, Long> otherOrder = counts(lab);
            storeAParkedAndAWaitingMessage(lab, "4711");
            assertThat(counts(lab))
                    .allSatisfy((table, count) -> assertThat(count).as(table).isGreaterThan(otherOrder.get(table)));

            List.of(ReadmeTest.snippet("docs/erasing-data.md", "sql: erase").split(";", -1))
                    .forEach(lab.database::update);

            Lab.eventually("the job is gone too", () -> counts(lab).equals(otherOrder));
            assertThat(lab.inbox.rows("CORRELATION_KEY_ = '4712'")).hasSize(2);
        }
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
