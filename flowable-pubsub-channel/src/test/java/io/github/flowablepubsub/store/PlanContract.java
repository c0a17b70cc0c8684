package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.StatementCost;
import io.github.flowablepubsub.store.InboxMapper.DueFrom;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Checks that the cost of SQL statements does not grow with the inbox (guarantee "flat cost"). Measures each statement
 * with a few rows of every kind, and again with {@value #FULL} times as many. The kinds of row are: due with distinct
 * order keys, queued under one order key, waiting, held back, parked and done.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("flat-cost")
abstract class PlanContract {

    private static final int FEW = 16;
    private static final int DOUBLINGS = 8;
    private static final int FULL = 1 << DOUBLINGS;
    private static final int PAGE = 200;

    private static final String COLUMNS = "CHANNEL_TENANT_ID_, TENANT_ID_, BODY_HASH_, EVENT_KEY_, CORRELATION_KEY_,"
            + " STATE_, REASON_, ATTEMPTS_, NEXT_ATTEMPT_, EXPIRES_AT_, FINISHED_AT_, PAYLOAD_, ATTRIBUTES_,"
            + " PUBLISHED_AT_, RECEIVED_AT_, CHANNEL_KEY_, MATCH_KEY_, RESEND_HASH_";

    private final TestDatabase kind;
    private final ChannelId channel = new ChannelId("fill", "");
    private final Map<String, Long> few = new LinkedHashMap<>();
    private final Map<String, Long> full = new LinkedHashMap<>();
    private @Nullable InboxFixture started;

    PlanContract(TestDatabase kind) {
        this.kind = kind;
    }

    private InboxFixture fixture() {
        return Objects.requireNonNull(started);
    }

    @BeforeAll
    void fill() {
        started = new InboxFixture(kind);
        for (int i = 0; i < FEW; i++) {
            fixture().stored(channel, "due" + i, "due" + i, "e");
            fixture().stored(channel, "busy" + i, "busy", "e");
            for (String state : List.of("waits", "held", "parked", "done")) {
                fixture().stored(channel, state + i, state.equals("held") ? "held" : state + i, "e");
            }
        }
        sql("update FLW_PUBSUB_INBOX set STATE_ = 'WAITING', REASON_ = 'NO_MATCH' where MESSAGE_ID_ like 'waits%'");
        sql("update FLW_PUBSUB_INBOX set NEXT_ATTEMPT_ = null where MESSAGE_ID_ like 'waits%'");
        sql("update FLW_PUBSUB_INBOX set STATE_ = 'WAITING', REASON_ = 'HELD_BACK', NEXT_ATTEMPT_ = null"
                + " where MESSAGE_ID_ like 'held%'");
        sql("update FLW_PUBSUB_INBOX set STATE_ = 'PARKED', REASON_ = 'AMBIGUOUS' where MESSAGE_ID_ like 'parked%'");
        sql("update FLW_PUBSUB_INBOX set STATE_ = 'DONE', FINISHED_AT_ = CURRENT_TIMESTAMP"
                + " where MESSAGE_ID_ like 'done%'");
        sql("update FLW_PUBSUB_INBOX set ORDER_KEY_ = 'stuck' where MESSAGE_ID_ like 'parked%'");
        fixture().stored(channel, "free", "free", "e");
        sql("update FLW_PUBSUB_INBOX set MATCH_KEY_ = 'hash/e'");
        sql("update FLW_PUBSUB_INBOX set RESEND_HASH_ = null where MESSAGE_ID_ like 'due%'");
        sql("update FLW_PUBSUB_INBOX set CORRELATION_KEY_ = null where MESSAGE_ID_ = 'due1'");
        sql("update FLW_PUBSUB_INBOX set RESEND_HASH_ = 'equal', PUBLISHED_AT_ = case when MESSAGE_ID_ like 'done1%'"
                + " then PUBLISHED_AT_ + interval '1' day else PUBLISHED_AT_ - interval '1' day end"
                + " where MESSAGE_ID_ like 'done%'");
        sql("insert into ACT_RU_EXECUTION (ID_, ROOT_PROC_INST_ID_) values ('root', 'root')");
        sql("insert into ACT_RU_EVENT_SUBSCR (ID_, EXECUTION_ID_, EVENT_TYPE_, CONFIGURATION_, CREATED_)"
                + " values ('wait', 'root', 'e', 'hash', CURRENT_TIMESTAMP)");
        measure(few);
        for (int i = 0; i < DOUBLINGS; i++) {
            sql("insert into FLW_PUBSUB_INBOX (MESSAGE_ID_, ORDER_KEY_, " + COLUMNS + ") select concat(MESSAGE_ID_, '."
                    + i
                    + "'), case when ORDER_KEY_ in ('busy', 'held', 'stuck') then ORDER_KEY_ else concat(ORDER_KEY_, '."
                    + i
                    + "') end, " + COLUMNS + " from FLW_PUBSUB_INBOX where MESSAGE_ID_ <> 'free'");
        }
        sql("insert into FLW_PUBSUB_MATCH_KEY (INBOX_ID_, EVENT_KEY_, CONFIGURATION_)"
                + " select ID_, EVENT_KEY_, concat('c', ID_) from FLW_PUBSUB_INBOX where STATE_ = 'WAITING'");
        subscribe();
        analyze();
        assertThat(fixture().database.rows("OPEN")).isEqualTo(2L * FEW * FULL + 1);
        measure(full);
        System.out.println("Costs on " + kind + " with few rows " + few + ", with " + FULL + " times as many " + full);
    }

    /** Inserts one event subscription for each inbox row, each with a distinct correlation key. */
    private void subscribe() {
        sql(
                "insert into ACT_RU_EXECUTION (ID_, ROOT_PROC_INST_ID_) select concat('e', ID_), concat('e', ID_) from FLW_PUBSUB_INBOX");
        sql(
                "insert into ACT_RU_EVENT_SUBSCR (ID_, EXECUTION_ID_, EVENT_TYPE_, CONFIGURATION_, CREATED_)"
                        + " select concat('s', ID_), concat('e', ID_), 'e', concat('c', ID_), CURRENT_TIMESTAMP from FLW_PUBSUB_INBOX");
    }

    @AfterAll
    void stop() {
        fixture().close();
    }

    private void sql(String statement) {
        fixture().inbox.sql(statement);
    }

    /** Updates the query planner's table statistics, as the database eventually does on its own. */
    private void analyze() {
        if (kind == TestDatabase.MARIADB) {
            fixture().database.strings("analyze table FLW_PUBSUB_INBOX, ACT_RU_EVENT_SUBSCR, ACT_RU_EXECUTION");
        } else {
            sql("analyze");
        }
    }

    private void measure(Map<String, Long> costs) {
        StatementCost cost = new StatementCost(fixture());
        DueFrom from = new DueFrom(channel, DueContract.LONG_AGO);
        Lane free = new Lane(channel, "free");
        costs.put(
                "a page of the parked",
                cost.of(
                        OperatorMapper.class,
                        "parkedAndJobs",
                        Map.of("afterRow", 0L, "afterJob", "a", "lastJob", "z", "limit", FEW)));
        measureOlder(costs, cost);
        measureLooks(costs, cost);
        measureState(costs, cost);
        measureTimerHold(costs, cost);
        measureCopies(costs, cost);
        costs.put(
                "subscriptions of a key",
                cost.of(EngineMapper.class, "twins", Map.of("eventKey", "e", "configuration", "c1", "limit", 20)));
        costs.put("lock", cost.of(InboxMapper.class, "lockLane", free));
        costs.put("head of a free key", cost.of(InboxMapper.class, "oldestOpen", free));
        costs.put("head of a busy key", cost.of(InboxMapper.class, "oldestOpen", new Lane(channel, "busy")));
        costs.put("head behind many held back", cost.of(InboxMapper.class, "oldestOpen", new Lane(channel, "held")));
        costs.put(
                "next held back",
                cost.of(
                        InboxMapper.class,
                        "oldestHeldBack",
                        Map.of("lane", new Lane(channel, "held"), "eventKey", "e")));
        costs.put(
                "next waiting event",
                cost.of(
                        InboxMapper.class,
                        "nextWaiting",
                        Map.of("lane", new Lane(channel, "held"), "afterEventKey", "")));
        costs.put(
                "oldest parked",
                cost.of(
                        InboxMapper.class,
                        "oldest",
                        Map.of("lane", new Lane(channel, "stuck"), "state", MessageState.PARKED)));
        costs.put("waiting for nothing", cost.of(InboxMapper.class, "waitingWithoutReason", Map.of("limit", PAGE)));
        costs.put("next key", cost.of(InboxMapper.class, "nextOrderKey", Map.of("channel", channel, "after", "busy")));
        costs.put("due", cost.of(InboxMapper.class, "due", Map.of("channels", List.of(from), "limit", PAGE)));
        costs.put(
                "subscribed",
                cost.of(
                        InboxMapper.class,
                        "waitingFor",
                        Map.of("eventKey", "e", "configuration", "c1", "after", 0L, "limit", PAGE)));
    }

    /** The delivered rows are equal, as a scheduler's are, and were published a day before or after the others. */
    private void measureCopies(Map<String, Long> costs, StatementCost cost) {
        costs.put("head without key or hash", cost.of(InboxMapper.class, "oldestOpen", new Lane(channel, "due1")));
        long id = fixture().inbox.rows("MESSAGE_ID_ = 'due0'").get(0).id();
        sql("update FLW_PUBSUB_INBOX set RESEND_HASH_ = 'equal' where ID_ = " + id);
        costs.put("head with a common body", cost.of(InboxMapper.class, "oldestOpen", new Lane(channel, "due0")));
        Map<String, Object> search = new HashMap<>(Map.of("id", id, "key", "due0", "tenant", ""));
        search.putAll(Map.of("events", List.of("e"), "reach", Relatives.Reach.LOOKALIKES));
        costs.put("lookalikes of a common body", cost.of(CopyMapper.class, "related", search));
        sql("update FLW_PUBSUB_INBOX set RESEND_HASH_ = null where ID_ = " + id);
        costs.put("lookalikes without a hash", cost.of(CopyMapper.class, "related", search));
    }

    @Test
    void lookingForAResendReadsNoHistory() {
        assertGrowsByNoMoreThan(20, "head without key or hash");
        assertGrowsByNoMoreThan(20, "head with a common body");
        assertGrowsByNoMoreThan(20, "lookalikes of a common body");
        assertGrowsByNoMoreThan(20, "lookalikes without a hash");
    }

    @Test
    void onlyTheNewestMessagesOfABusyKeyAreLoaded() {
        Relatives busy = fixture().call(session -> Relatives.ofKey(session, 0, Set.of("e"), "busy", ""));

        assertThat(busy.rows()).hasSize(1000);
        assertThat(List.of(busy.unfinished().orElseThrow().id().toString()))
                .isEqualTo(
                        fixture().database.strings("select max(ID_) from FLW_PUBSUB_INBOX where ORDER_KEY_ = 'busy'"));
    }

    private void measureTimerHold(Map<String, Long> costs, StatementCost cost) {
        OffsetDateTime now = OffsetDateTime.now(ZoneOffset.UTC);
        Map<String, Object> search =
                new HashMap<>(Map.of("channel", channel, "event", "e", "tenant", "", "before", now));
        search.putAll(Map.of("keys", List.of("free"), "offeredBy", now, "parkedWithin", 1L));
        costs.put("open message of a key", cost.of(TimerMapper.class, "unfinishedWithKey", search));
    }

    @Test
    void decidingWhetherATimerIsHeldReadsNoBacklog() {
        assertGrowsByNoMoreThan(20, "open message of a key");
    }

    private static void measureOlder(Map<String, Long> costs, StatementCost cost) {
        List<OlderMessage.Kind> kinds =
                List.of(OlderMessage.Kind.OPEN, OlderMessage.Kind.NO_MATCH, OlderMessage.Kind.PARKED);
        for (int years : List.of(-1, 1)) {
            var search = new OrderMapper.Search(
                    List.of("root"), List.of(), List.of(), InboxFixture.NOON.plusYears(years), 0, kinds, List.of());
            Map<String, Object> parameters = new HashMap<>(Map.of(
                    "search", search, "variables", List.of("v"), "businessKeys", true, "exceptChannels", List.of()));
            costs.put(
                    years < 0 ? "no older message" : "older messages", cost.of(OrderMapper.class, "older", parameters));
        }
    }

    @Test
    void findingTheOlderMessagesOfAnInstanceReadsNeitherItsBacklogNorItsHistory() {
        assertGrowsByNoMoreThan(60, "older messages");
        assertGrowsByNoMoreThan(60, "no older message");
    }

    private void measureLooks(Map<String, Long> costs, StatementCost cost) {
        InboxFilter parked = InboxFilter.PARKED;
        costs.put("first page of the parked", look(parked, cost));
        costs.put("first page of the parked of a channel", look(parked.withChannel("fill"), cost));
        costs.put("first page of a key", look(InboxFilter.UNFINISHED.withCorrelationKey("parked1"), cost));
        costs.put(
                "unfinished by channel and reason", cost.of(OperatorMapper.class, "groups", Map.of("limit", 100_000)));
        costs.put("last day up to a limit", cost.of(OperatorMapper.class, "lastDay", Map.of("limit", PAGE)));
    }

    private static long look(InboxFilter filter, StatementCost cost) {
        return cost.of(
                OperatorMapper.class, "page", Map.of("filter", filter, "after", 0L, "newest", false, "limit", FEW));
    }

    /** To deliver a message, a worker locks only one row of the lane table, however many messages are due. */
    // Regression test for db-scheduler#441
    @Test
    void withManyDueRowsADeliveryLocksOneRowAndAScanReadsOnePage() {
        assertGrowsByNoMoreThan(20, "lock");
        // The query reads at most a page for each of two states, and each row twice: in the index and in the table.
        assertThat(cost(full, "due")).isLessThanOrEqualTo(cost(few, "due") + 5L * PAGE);
    }

    // Regression test for graphile/worker#240, graphile/worker#558
    @Test
    void theCostOfTakingTheNextMessageDoesNotGrowWithAnyBacklog() {
        assertGrowsByNoMoreThan(20, "head of a free key");
        assertGrowsByNoMoreThan(20, "head of a busy key");
        assertGrowsByNoMoreThan(20, "head behind many held back");
        assertGrowsByNoMoreThan(20, "next held back");
        assertGrowsByNoMoreThan(20, "next waiting event");
        assertGrowsByNoMoreThan(20, "oldest parked");
        assertGrowsByNoMoreThan(20, "waiting for nothing");
    }

    @Test
    void findingTheNextOrderKeyOrTheRowsWaitingForAnEventSubscriptionHasConstantCost() {
        // To find the next greater order key, H2 reads all rows with the current order key.
        long backlogOfTheKeyBefore = kind == TestDatabase.H2 ? (long) FEW * FULL : 0;
        assertGrowsByNoMoreThan(20 + backlogOfTheKeyBefore, "next key");
        assertGrowsByNoMoreThan(20, "subscribed");
    }

    private void measureState(Map<String, Long> costs, StatementCost cost) {
        Map<String, Object> some = Map.of("channels", List.of(channel), "limit", PAGE);
        costs.put("unfinished up to a limit", cost.of(OperatorMapper.class, "countUnfinished", some));
        costs.put("next channel of the table", cost.of(OperatorMapper.class, "nextChannelKey", Map.of("after", "~")));
        costs.put(
                "its tenant", cost.of(OperatorMapper.class, "nextTenant", Map.of("key", channel.key(), "after", "t")));
        costs.put("parked up to a limit", cost.of(OperatorMapper.class, "countParked", some));
        costs.put("oldest of each state", cost.of(OperatorMapper.class, "oldest", some));
        costs.put("unscheduled up to a limit", cost.of(OperatorMapper.class, "oldestUnscheduled", some));
        costs.put("failing up to a limit", cost.of(OperatorMapper.class, "longestFailing", some));
    }

    /** These queries run every 10 seconds while metrics are scraped. */
    @Test
    void inboxStatisticsReadABoundedNumberOfRows() {
        assertGrowsByNoMoreThan(20 + 5L * PAGE, "unfinished up to a limit");
        assertGrowsByNoMoreThan(20 + 5L * PAGE, "unscheduled up to a limit");
        assertGrowsByNoMoreThan(20 + 10L * PAGE, "failing up to a limit");
        assertGrowsByNoMoreThan(20 + 3L * PAGE, "parked up to a limit");
        assertGrowsByNoMoreThan(20 + 5L * PAGE, "last day up to a limit");
        assertGrowsByNoMoreThan(20, "oldest of each state");
        assertGrowsByNoMoreThan(20, "next channel of the table");
        assertGrowsByNoMoreThan(20, "its tenant");
    }

    /** This query runs for each new event subscription. */
    @Test
    void checkingForASecondEventSubscriptionWithTheSameCorrelationKeyHasConstantCost() {
        assertGrowsByNoMoreThan(20, "subscriptions of a key");
    }

    /** This query runs every few seconds. */
    @Test
    void parkedRowsAreReadAPageAtATime() {
        assertGrowsByNoMoreThan(20 + FEW, "a page of the parked");
    }

    /** An operator's query must stay cheap, however many other rows exist. */
    @Test
    void listingAPageOfParkedRowsHasConstantCost() {
        assertGrowsByNoMoreThan(20 + FEW, "first page of the parked");
        assertGrowsByNoMoreThan(20 + FEW, "first page of the parked of a channel");
        // This cost may grow: the test's copied rows share their correlation key, and the query reads all rows with
        // that key.
        assertGrowsByNoMoreThan(20 + 4L * FULL, "first page of a key");
    }

    /**
     * The query reads each unfinished row twice: in an index and in the table. MariaDB's limit is higher, because
     * MariaDB also counts reads of its temporary tables.
     */
    @Test
    void countingMessagesByChannelAndReasonReadsNoFinishedRows() {
        long unfinished = 5L * FEW * FULL;
        assertThat(cost(full, "unfinished by channel and reason"))
                .isLessThanOrEqualTo((kind == TestDatabase.MARIADB ? 6 : 2) * unfinished + 1000);
    }

    private static long cost(Map<String, Long> costs, String what) {
        return Objects.requireNonNull(costs.get(what), what);
    }

    /**
     * Asserts that a statement costs little more on the full table. Deeper indexes add a few blocks or rows; a needless
     * scan adds thousands.
     */
    private void assertGrowsByNoMoreThan(long growth, String what) {
        assertThat(cost(full, what)).as(what).isLessThanOrEqualTo(cost(few, what) + growth);
    }
}
