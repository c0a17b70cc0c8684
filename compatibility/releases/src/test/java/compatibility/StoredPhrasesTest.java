package compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.operations.RepairResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Checks the stored phrases: texts in the inbox and the audit trail that the plugin later parses. The current build
 * must write the same phrases as earlier builds, and must understand their recorded rows.
 */
@ParameterizedClass
@EnumSource(names = {"SCHEMA_4_SECOND_WITH_LOCK", "SCHEMA_4_FIRST_RELEASE", "SCHEMA_4_REVISION_3"})
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StoredPhrasesTest {

    private static final String FRESH = "jdbc:h2:mem:fresh;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=10000";

    private static String recorded;
    private static Repairs upgraded;

    @Parameter
    Release release;

    @BeforeAll
    static void play() {
        try (Repairs node = new Repairs(FRESH)) {
            node.play();
        }
    }

    @BeforeParameterizedClassInvocation
    static void restoreAndUpgrade(Release release) throws IOException {
        recorded = FRESH.replace("fresh", release.name());
        new Repairs(recorded).close(); // creates Flowable's tables
        StoredRows.restore(release, StoredRows.repairs(release), "H2", jdbc(recorded));
        upgraded = new Repairs(recorded);
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        upgraded.close();
    }

    @Order(1) // runs first, because another test's retry changes a recorded row
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            FLW_PUBSUB_AUDIT | ACTION_        | ENTER
            FLW_PUBSUB_AUDIT | ACTION_        | DELIVER
            FLW_PUBSUB_AUDIT | DETAIL_        | event itemShipped, tenant north
            FLW_PUBSUB_AUDIT | DETAIL_        | .*, left waiting: [0-9a-f-]+
            FLW_PUBSUB_AUDIT | DETAIL_        | .*, left no double token
            FLW_PUBSUB_AUDIT | DETAIL_        | new bulk operation, .*
            FLW_PUBSUB_AUDIT | DETAIL_        | bulk operation [0-9]+, .*
            ACT_RU_ACTINST   | DELETE_REASON_ | double token removed
            FLW_PUBSUB_INBOX | LAST_ERROR_    | Discarded by eventFilter: .*
            FLW_PUBSUB_INBOX | LAST_ERROR_    | Discarded by a bean of the channel ‖.*
            FLW_PUBSUB_INBOX | LAST_ERROR_    | (?s).*, caused by .* at activity record ‖ .*
            FLW_PUBSUB_INBOX | MESSAGE_ID_    | entered-wait-[0-9a-f]{20}-1
            FLW_PUBSUB_DEDUP | DEDUP_KEY_     | event id twice
            """)
    void textsStoredInTheDatabaseKeepTheFormatOfAnEarlierRelease(String table, String column, String phrase) {
        for (String database : List.of(recorded, FRESH)) {
            assertThat(jdbc(database).queryForList("select " + column + " from " + table, String.class))
                    .as(database)
                    .anyMatch(text -> text != null && text.matches(phrase), phrase);
        }
    }

    @Order(2)
    @ParameterizedTest
    @CsvSource({
        "FLW_PUBSUB_DEDUP, DEDUP_KEY_, north/itemShipped/flowable-event-id sent",
        "FLW_PUBSUB_DEDUP, DEDUP_KEY_, north/itemShipped/CloudEvent /shop 7",
        "FLW_PUBSUB_INBOX, RECHECK_, COPIES",
        "FLW_PUBSUB_INBOX, RECHECK_, ACCEPTED"
    })
    void textsSinceRevision3KeepTheirFormat(String table, String column, String phrase) {
        assumeRevision3();
        textsStoredInTheDatabaseKeepTheFormatOfAnEarlierRelease(table, column, phrase);
    }

    @Test
    void retryingAnOldReleasesFilteredMessageParksItAsADuplicateOfAManuallyEnteredMessage() throws IOException {
        InboxMessage filtered = filtered().get(0);
        String channel = Files.readString(Path.of("../resources/repairs.channel"));
        upgraded.engine
                .getRepositoryService()
                .createDeployment()
                .tenantId(Repairs.TENANT)
                .addString("repairs.channel", channel.replace("/item", "/order"))
                .deploy();

        // The retry leaves out the message that a bean has discarded.
        assertThat(upgraded.inbox.retryAll(InboxFilter.FILTERED.withChannel(InboxFilter.ANY_CHANNEL), Repairs.OPERATOR))
                .extracting("done", "others")
                .containsExactly(1, 0);

        assertThat(upgraded.awaitRow(filtered.messageId(), MessageState.PARKED).reason())
                .isEqualTo("DUPLICATE_CONFLICT");
    }

    @Test
    void aMessageThatAnApplicationBeanDiscardedInAnOldReleaseCannotBeRetried() {
        List<InboxMessage> filtered = filtered();

        assertThat(upgraded.inbox.retry(filtered.get(filtered.size() - 1).seen(), Repairs.OPERATOR))
                .isInstanceOfSatisfying(RepairResult.Refused.class, refused -> assertThat(refused.why())
                        .contains("A bean"));
    }

    @Test
    void aDoubleTokenLeftWaitingByAnOldReleaseIsStillDetected() {
        String instance = upgraded.engine
                .getRuntimeService()
                .createProcessInstanceQuery()
                .processInstanceBusinessKey("tokens")
                .singleResult()
                .getId();

        assertThat(upgraded.inbox.doubleTokens(instance))
                .singleElement()
                .matches(token -> token.leftBehindAt() != null);
    }

    @Test
    void aBulkDiscardByAnOldReleaseIsShownAsOneOperationInTheAuditTrail() {
        assertThat(upgraded.inbox.auditOperations(Long.MAX_VALUE, 100))
                .filteredOn(operation -> operation.first().action().equals("DISCARD"))
                .singleElement()
                .matches(operation -> operation.entries() == 2);
    }

    @Test
    void anEventThatAnOldReleaseStoredIsRecognizedAsADuplicateWhenRepublished() {
        String id = upgraded.publish("twice", "{\"order\": \"twice\", \"item\": \"pen\"}");
        upgraded.pubSub.awaitEmpty("orders-sub", Duration.ofMinutes(1));

        assertThat(jdbc(recorded).queryForList("select MESSAGE_ID_ from FLW_PUBSUB_INBOX", String.class))
                .isNotEmpty()
                .doesNotContain(id);
    }

    @Test
    void aChannelWithoutADeduplicationKeyRecognizesTheEventIdsThatAnOldReleaseStored() {
        assumeRevision3();
        List<String> ids = Repairs.EVENT_IDS.stream()
                .map(id -> upgraded.publishParcel(id, "book"))
                .toList();
        upgraded.pubSub.awaitEmpty("parcels-sub", Duration.ofMinutes(1));

        assertThat(jdbc(recorded).queryForList("select MESSAGE_ID_ from FLW_PUBSUB_INBOX", String.class))
                .isNotEmpty()
                .doesNotContainAnyElementsOf(ids);
    }

    private void assumeRevision3() {
        assumeTrue(release.compareTo(Release.SCHEMA_4_REVISION_3) >= 0, "Earlier builds did not store these texts");
    }

    private static List<InboxMessage> filtered() {
        return upgraded.inbox.find(InboxFilter.FILTERED, 0, 10).messages();
    }

    private static JdbcTemplate jdbc(String url) {
        return new JdbcTemplate(new DriverManagerDataSource(url));
    }
}
