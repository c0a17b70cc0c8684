package io.github.flowablepubsub.operations.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.delivery.correlation.KeyParts;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.ManyRows;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.QueryLimits;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.operations.instances.InstanceKeys;
import io.github.flowablepubsub.operations.retention.RetentionTest;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests the search for an order, and for similar keys, with more rows than they read. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class SearchLimitsTest {

    private static final String PROCESS = "order-fulfilment";
    private static final String DONE = "STATE_ = 'DONE'";
    private static final String PARKED = "STATE_ = 'PARKED'";
    private static final String NO_MATCH = "REASON_ = 'NO_MATCH'";

    /** So long that its other spellings take several queries. */
    private static final String LONG_KEY = "abcdefgh".repeat(20);

    private final Lab lab =
            Lab.start(TestDatabase.H2.create(), Map.of(), settings -> settings.setSweepInterval(Duration.ofHours(1))
                    .setRetentionEnabled(false));
    private final PubSubInboxService service = lab.node.pubsub.inbox();
    private final RuntimeService runtime = lab.node.engine.getRuntimeService();
    private final InboxTransactions transactions = RetentionTest.transactions(lab.node);
    private final ManyRows rows = new ManyRows(lab.database);

    @BeforeAll
    void deploy() {
        lab.channel("orders", "{\"cardinality\": \"all\"}").node.deployProcess(Models.PROCESS);
        lab.node.deployProcess(Models.chain("task", Models.userTask("approve"), Models.userTask("next")));
        Lab.eventually("the channel", () -> !service.inboundChannels().isEmpty());
    }

    @BeforeEach
    void clear() {
        lab.inbox.sql("truncate table FLW_PUBSUB_INBOX");
        lab.inbox.sql("delete from ACT_RU_EVENT_SUBSCR");
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void aTimelineWithTooManyMessagesHasTheNewest_andSaysThatItIsIncomplete() {
        rows.messages("orders", TimelineSearch.MAX_ENTRIES + 1, DONE, "CORRELATION_KEY_ = 'chatty'", "ID_ = X");

        Timeline timeline = service.search("chatty");

        assertThat(timeline.complete()).isFalse();
        assertThat(entries(timeline, Timeline.Received.class))
                .extracting(Timeline.Received::row)
                .hasSize(TimelineSearch.MAX_ENTRIES)
                .contains(TimelineSearch.MAX_ENTRIES + 1L);
    }

    @Test
    void aTimelineWithTooManyActionsSaysThatItIsIncomplete() {
        rows.insert(
                "FLW_PUBSUB_AUDIT",
                TimelineSearch.MAX_ENTRIES + 1,
                "ACTION_ = 'RETRY'",
                "CHANNEL_KEY_ = 'orders'",
                "CORRELATION_KEY_ = 'repaired'");

        Timeline timeline = service.search("repaired");

        assertThat(timeline.complete()).isFalse();
        assertThat(entries(timeline, Timeline.Action.class)).hasSize(TimelineSearch.MAX_ENTRIES);
    }

    @Test
    void aTimelineWithTooManyInstancesSaysThatItIsIncomplete() {
        int limit = QueryLimits.of("operations.timeline.TimelineSearch.MAX_INSTANCES");
        IntStream.rangeClosed(0, limit).forEach(i -> lab.startOrder(PROCESS, "crowded"));

        Timeline timeline = service.search("crowded");

        assertThat(timeline.complete()).isFalse();
        assertThat(timeline.instances()).hasSize(limit);
    }

    @Test
    void aTimelineFollowsALimitedNumberOfRelatedKeys() {
        int limit = QueryLimits.of("operations.timeline.TimelineSearch.MAX_KEYS");
        String instance = runtime.startProcessInstanceByKey("task").getId();
        rows.messages("orders", limit + 1, DONE, "INSTANCE_ID_ = '" + instance + "'");
        rows.messages("orders", limit + 1, PARKED);

        assertThat(entries(service.search(instance), Timeline.Received.class))
                .filteredOn(message -> message.state() == MessageState.PARKED)
                .hasSize(limit);
    }

    @Test
    void aMessageIsFoundAmongManyChannels() {
        int limit = QueryLimits.of("operations.timeline.TimelineSearch.CHANNELS_PER_QUERY");
        rows.messages("", limit + 1, "CHANNEL_KEY_ = 'c' || lpad(X, 9, '0')", "MESSAGE_ID_ = 'm' || X", PARKED);

        assertThat(entries(service.search("m" + (limit + 1)), Timeline.Received.class))
                .hasSize(1);
        assertThat(entries(service.search("k" + (limit + 1)), Timeline.Received.class))
                .hasSize(1);
    }

    @Test
    void aTimelineShowsACompletedTaskAfterMoreActivitiesThanItReads() {
        String instance = runtime.startProcessInstanceByKey("task").getId();
        TaskService tasks = lab.node.engine.getTaskService();
        tasks.complete(tasks.createTaskQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId());
        rows.copy(
                "ACT_RU_ACTINST",
                "ACT_ID_ = 'start' and PROC_INST_ID_ = '" + instance + "'",
                QueryLimits.of("operations.timeline.ActivityHistory.MAX_RUNS"),
                "START_TIME_ = dateadd(day, -1, START_TIME_)");

        assertThat(entries(service.search(instance), Timeline.Completed.class))
                .extracting(Timeline.Completed::activity)
                .containsExactly("approve");
    }

    @Test
    void aTimelineFindsAWaitsParkedMessageDespiteMoreWaitingMessagesThanItCompares() {
        String instance = lab.startOrder(PROCESS, "parcel");
        runtime.removeVariable(instance, "auftragId"); // only a message can reveal the wait's key now
        rows.messages(
                "orders", QueryLimits.of("operations.timeline.TimelineWaits.MAX_COMPARED") + 1, "STATE_ = 'WAITING'");
        rows.messages("orders", 1, PARKED, "CORRELATION_KEY_ = 'parcel'");

        assertThat(entries(service.search(instance), Timeline.Received.class))
                .extracting(Timeline.Received::correlationKey)
                .containsExactly("parcel");
    }

    @Test
    void aTimelineListsALimitedNumberOfAnInstancesWaits() {
        String instance = lab.startOrder(PROCESS, "parcels");
        runtime.removeVariable(instance, "auftragId");
        rows.copy("ACT_RU_EVENT_SUBSCR", "1 = 1", QueryLimits.of("operations.timeline.TimelineWaits.MAX_KEYS"));
        rows.messages("orders", 1, PARKED, "CORRELATION_KEY_ = 'parcels'");

        Timeline timeline = service.search(instance);

        assertThat(timeline.waiting()).hasSize(TimelineSearch.MAX_ENTRIES);
        assertThat(entries(timeline, Timeline.Received.class)).hasSize(1);
    }

    @Test
    void aSearchThatMatchesMoreSpellingsThanItSeeksSaysThatThereAreMore() {
        int count = QueryLimits.of("operations.timeline.KeySearch.MAX_SEEKS") + 1;
        List<String> spellings =
                KeySearch.wordSpellings("a-b-c-d-e-f-g-h-i-j").stream().toList();
        assertThat(spellings).hasSizeGreaterThanOrEqualTo(count);
        rows.messages("orders", spellings.size(), DONE, "CORRELATION_KEY_ = " + oneOf(spellings) + " || '-1'");

        Timeline timeline = service.search("a-b-c-d-e-f-g-h-i-j");

        assertThat(timeline.suggestions()).hasSize(KeySearch.MAX_KEYS);
        assertThat(timeline.moreSuggestions()).isTrue();
    }

    /** The search for a prefix reads 5000 index entries. */
    @Test
    void theKeysWithAPrefixAreSuggestedEvenIfThousandsOfOtherKeysFollow() {
        rows.messages("orders", 5000, DONE, "CORRELATION_KEY_ = 'SO-2' || X");
        rows.messages("orders", 2, DONE, "CORRELATION_KEY_ = 'SO-1' || X");

        assertThat(service.search("SO-1").suggestions()).containsExactly("SO-11", "SO-12");
    }

    /** The search by a variable reads the 10,000 instances that ended last. */
    @Test
    void aRecentlyEndedInstanceIsFoundByItsVariableAmongThousandsOfOlderOnes() {
        String instance = lab.startOrder("task", "ended");
        runtime.deleteProcessInstance(instance, "cancelled");
        rows.copy(
                "ACT_HI_PROCINST",
                "ID_ = '" + instance + "'",
                10_000,
                "PROC_INST_ID_ = ID_ || '-' || X",
                "END_TIME_ = dateadd(day, -1, END_TIME_)");

        assertThat(service.search("ended").instances())
                .extracting(Timeline.Instance::id)
                .containsExactly(instance);
    }

    @Test
    void subscribedKeysAreFoundAmongMoreHashesThanOneQueryTakes() {
        List<String> keys = IntStream.rangeClosed(
                        0, QueryLimits.of("operations.instances.InstanceKeys.HASHES_PER_QUERY"))
                .mapToObj(i -> "key" + i)
                .toList();
        List<String> hashes = keys.stream().map(this::hash).toList();
        lab.startOrder(PROCESS, "original");
        rows.copy("ACT_RU_EVENT_SUBSCR", "1 = 1", keys.size(), "CONFIGURATION_ = " + oneOf(hashes));

        List<String> subscribed = transactions.call(
                session -> new InstanceKeys(session.instances(), new ChannelRegistry(name -> name)).subscribed(keys));

        assertThat(subscribed).hasSameElementsAs(keys);
    }

    @Test
    void aWaitWithASimilarKeyIsFoundByTheLastQuery_behindMoreNewerWaitsThanAreCompared() {
        Map<String, String> inQueryOrder = new HashMap<>();
        Spellings.variants(LONG_KEY).forEach(variant -> inQueryOrder.put(hash(variant), variant));
        assertThat(inQueryOrder).hasSizeGreaterThan(QueryLimits.of("operations.timeline.SimilarKeys.HASHES_PER_QUERY"));
        String meant = lab.startOrder(PROCESS, Iterables.getLast(inQueryOrder.values()));
        rows.copy(
                "ACT_RU_EVENT_SUBSCR",
                "PROC_INST_ID_ = '" + lab.startOrder(PROCESS, "other") + "'",
                QueryLimits.of("operations.timeline.SimilarKeys.MAX_COMPARED"),
                "CREATED_ = dateadd(second, 1, CREATED_)");
        rows.messages("orders", 1, PARKED, NO_MATCH, "CORRELATION_KEY_ = '" + LONG_KEY + "'");

        assertThat(service.similar(lab.inbox.rows().get(0).id()))
                .extracting(WaitingInstance::instance)
                .containsExactly(meant);
    }

    @Test
    void aMessageWithASimilarKeyIsFoundByTheLastQuery_behindMoreNewerMessagesThanAreCompared() {
        List<String> variants = Spellings.variants(LONG_KEY);
        assertThat(variants).hasSizeGreaterThan(QueryLimits.of("operations.timeline.SimilarMessages.KEYS_PER_QUERY"));
        String mistyped = Keys.column(Iterables.getLast(variants));
        rows.messages("orders", 1, PARKED, NO_MATCH, "CORRELATION_KEY_ = '" + mistyped + "'");
        rows.messages("orders", QueryLimits.of("operations.timeline.SimilarMessages.MAX_COMPARED"), PARKED, NO_MATCH);

        assertThat(service.similarMessages(LONG_KEY))
                .extracting(InboxMessage::correlationKey)
                .containsExactly(mistyped);
    }

    private String hash(String key) {
        return transactions.call(
                session -> KeyParts.hashes(key, Set.of("auftragId")).get(0));
    }

    /** Returns an SQL expression that gives each new row the next of these values. */
    private static String oneOf(List<String> values) {
        return values.stream().collect(Collectors.joining("', '", "array['", "'][X]"));
    }

    private static <T> List<T> entries(Timeline timeline, Class<T> type) {
        return timeline.entries().stream()
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }
}
