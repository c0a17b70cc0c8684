package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.events.InboxEvent;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.InterceptedDataSource.Call;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.flowable.common.engine.api.delegate.event.AbstractFlowableEventListener;
import org.flowable.common.engine.api.delegate.event.FlowableEngineEventType;
import org.flowable.common.engine.api.delegate.event.FlowableEntityEvent;
import org.flowable.common.engine.api.delegate.event.FlowableEvent;
import org.flowable.job.api.Job;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the messages of a bulk operation share their transactions, and each is repaired as if alone. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RepairBatchContract {

    private static final int MANY = 40;

    private final List<InboxEvent> events = new CopyOnWriteArrayList<>();
    private final Set<String> deletedJobs = ConcurrentHashMap.newKeySet();
    private volatile InterceptedDataSource.Interceptor onCall = call -> {};

    private final Database database;
    private final Lab lab;
    private final PubSubInboxService service;

    private int tests;

    /** The running test's channel. Its delivery is paused, so the rows stay as the operation leaves them. */
    private String channel;

    RepairBatchContract(TestDatabase kind) {
        database = kind.create();
        lab = Lab.start(
                database,
                Map.of(),
                settings -> settings.setListeners(List.of(events::add)),
                engine -> engine.setDataSource(InterceptedDataSource.wrap(database.pool(), call -> onCall.on(call))));
        service = lab.node.pubsub.inbox();
        lab.node.engine.getRuntimeService().addEventListener(new DeletedJobs(), FlowableEngineEventType.ENTITY_DELETED);
    }

    private final class DeletedJobs extends AbstractFlowableEventListener {
        @Override
        public void onEvent(FlowableEvent event) {
            if (((FlowableEntityEvent) event).getEntity() instanceof Job job) {
                deletedJobs.add(job.getId());
            }
        }

        @Override
        public boolean isFailOnException() {
            return true;
        }
    }

    @AfterEach
    void forget() {
        onCall = call -> {};
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @ParameterizedTest
    @Tag("flat-cost")
    @CsvSource({"PARKED, OPEN", "PARKED, DISCARDED", "WAITING, OPEN", "WAITING, DISCARDED"})
    void aMessageCostsOneStatement_andGetsItsAuditEntryAndEvent(MessageState from, MessageState to) {
        List<Long> ids = store(from, MANY, 1);
        List<String> jobs =
                database.strings("select ID_ from ACT_RU_DEADLETTER_JOB where ELEMENT_ID_ = '" + channel + "'");
        long traces = database.count("ACT_GE_BYTEARRAY", "NAME_ = 'stacktrace'");
        List<Call> calls = new ArrayList<>();
        onThisThread(calls::add);

        InboxBulk bulk = to == MessageState.OPEN ? retry(filter(from)) : discard(filter(from));

        forget();
        assertThat(calls.stream().filter(call -> call.isCommitOf("update", "flw_pubsub_inbox")))
                .hasSize(2);
        assertThat(calls.stream().filter(call -> call.isStatement())).hasSizeBetween(MANY, MANY + 30);
        assertThat(bulk.done()).isEqualTo(MANY);
        assertThat(rows()).allMatch(row -> row.state().equals(to.name()));
        assertThat(audited()).isEqualTo(to == MessageState.OPEN ? ids : Lists.reverse(ids));
        assertThat(service.auditOperations(Long.MAX_VALUE, 1).get(0).entries()).isEqualTo(MANY);
        assertThat(jobs).hasSize(from == MessageState.PARKED ? MANY : 0).allMatch(deletedJobs::contains);
        assertThat(database.count("ACT_RU_DEADLETTER_JOB", "ELEMENT_ID_ = '" + channel + "'"))
                .isZero();
        assertThat(database.count("ACT_GE_BYTEARRAY", "NAME_ = 'stacktrace'")).isEqualTo(traces - jobs.size());
        assertThat(database.count("FLW_PUBSUB_MATCH_KEY", "INBOX_ID_ >= " + ids.get(0)))
                .isZero();
        Lab.eventually(
                "the listener is notified",
                () -> events.stream().filter(this::isRepair).count() == MANY);
    }

    /** Each search reads all rows of its keys, so one per page would take quadratic time for a single key. */
    @Test
    @Tag("flat-cost")
    void thePagesOfARetryShareOneSearchForCopies() {
        List<Long> ids = store(MessageState.PARKED, 110, 1);
        List<Call> calls = new ArrayList<>();
        onThisThread(calls::add);

        InboxBulk bulk = retry(filter(MessageState.PARKED));

        assertThat(bulk.done()).isEqualTo(ids.size());
        assertThat(calls.stream().filter(call -> call.isStatement("max(id_) row_")))
                .hasSize(1);
    }

    @Test
    void aBusyLaneIsSkipped_andNoLaterMessageIsChangedBeforeItWasTried() throws SQLException {
        List<Long> ids = store(MessageState.WAITING, 7, 1);
        List<Long> openWhileWaiting = new ArrayList<>();
        onThisThread(call -> {
            if (call.isStatement("from flw_pubsub_lane", "order_key_ = ? for update")) {
                openWhileWaiting.add(database.count("FLW_PUBSUB_INBOX", "STATE_ = 'OPEN' and ID_ > " + ids.get(4)));
            }
        });
        InboxBulk bulk;
        try (Connection delivery = database.source().getConnection();
                Statement lock = delivery.createStatement()) {
            delivery.setAutoCommit(false);
            lock.execute(
                    "select * from FLW_PUBSUB_LANE where CHANNEL_KEY_ = '%s' and CHANNEL_TENANT_ID_ = '' and ORDER_KEY_ = '%s' for update"
                            .formatted(
                                    channel,
                                    service.get(ids.get(4)).orElseThrow().orderKey()));
            bulk = retry(filter(MessageState.WAITING));
            delivery.rollback();
        }

        assertThat(bulk.done()).isEqualTo(6);
        assertThat(bulk.examples()).singleElement().isInstanceOf(RepairResult.Busy.class);
        assertThat(bulk.examples().get(0).id()).isEqualTo(ids.get(4));
        assertThat(openWhileWaiting).hasSizeGreaterThan(2).containsOnly(0L);
    }

    @Test
    void aMessageThatChangesAfterItWasReadIsSkipped() {
        List<Long> ids = store(MessageState.PARKED, 8, 1);
        AtomicBoolean first = new AtomicBoolean(true);
        onThisThread(call -> {
            if (call.isCommitOf("flw_pubsub_audit") && first.getAndSet(false)) {
                set(ids.get(3), "REASON_ = 'AMBIGUOUS', ATTEMPTS_ = 7");
            }
        });

        InboxBulk bulk = discard(filter(MessageState.PARKED).withReason(Reason.NO_MATCH));

        assertThat(bulk.done()).isEqualTo(7);
        assertThat(bulk.examples()).containsExactly(new RepairResult.NotAsSeen(ids.get(3), MessageState.PARKED));
        assertThat(audited()).hasSize(7).doesNotContain(ids.get(3));
    }

    @Test
    void aMessageThatTheDatabaseRefusesFailsAlone() {
        List<Long> ids = store(MessageState.PARKED, 8, 1);
        database.update("alter table FLW_PUBSUB_AUDIT add constraint KEPT check (INBOX_ID_ <> " + ids.get(3) + ")");

        InboxBulk bulk = discard(filter(MessageState.PARKED));

        assertThat(bulk.done()).isEqualTo(7);
        assertThat(bulk.examples()).singleElement().isInstanceOf(RepairResult.Refused.class);
        assertThat(audited()).hasSize(7).doesNotContain(ids.get(3));
        assertThat(service.get(ids.get(3)).orElseThrow().jobId()).isNotNull();
    }

    @Test
    void refusedMessagesStayAsTheyAre_andADiscardFreesTheMessagesHeldBack() {
        List<Long> ids = store(MessageState.WAITING, 6, 2);
        List<Long> twoHeadsAndTwoHeldBack = List.of(ids.get(0), ids.get(1), ids.get(6), ids.get(7));

        InboxBulk retried =
                service.retrySelected(filter(MessageState.WAITING), twoHeadsAndTwoHeldBack, null, "erika", null);
        InboxBulk discarded = discard(filter(MessageState.WAITING).withReason(Reason.NO_MATCH));

        assertThat(retried.done()).isEqualTo(2);
        assertThat(retried.examples()).hasSize(2).allMatch(RepairResult.Refused.class::isInstance);
        assertThat(discarded.done()).isEqualTo(4);
        assertThat(rows().subList(6, 12))
                .extracting(InboxTable.Row::state)
                .containsExactlyInAnyOrder("WAITING", "WAITING", "OPEN", "OPEN", "OPEN", "OPEN");
    }

    @Test
    void aDiscardSchedulesTheMessagesBehindThoseInBackoff_andWakesThoseThatYield() {
        List<Long> ids = store(MessageState.WAITING, 6, 2);
        String inBackoff = "STATE_ = 'OPEN', NEXT_ATTEMPT_ = timestamp '2037-01-01 00:00:00', REASON_ = ";
        ids.subList(0, 6).forEach(id -> set(id, inBackoff + "'PROCESS_FAILED'"));
        ids.subList(6, 12).forEach(id -> set(id, "STATE_ = 'OPEN', NEXT_ATTEMPT_ = null, REASON_ = null"));
        set(ids.get(1), "AWAITED_ = 1");
        set(ids.get(11), inBackoff + "'YIELDING', YIELDS_TO_ = " + ids.get(1));

        assertThat(service.discardSelected(filter(MessageState.OPEN), ids.subList(3, 6), null, "erika", "obsolete")
                        .done())
                .isEqualTo(3);
        assertThat(service.discardSelected(filter(MessageState.OPEN), ids.subList(0, 3), null, "erika", "obsolete")
                        .done())
                .isEqualTo(3);

        assertThat(database.count(
                        "FLW_PUBSUB_INBOX",
                        ofChannel() + " and STATE_ = 'OPEN' and NEXT_ATTEMPT_ < timestamp '2036-01-01 00:00:00'"))
                .isEqualTo(6);
    }

    @Test
    void ofTwoOperatorsOnlyOneChangesEachMessage() {
        List<Long> ids = store(MessageState.PARKED, MANY, 1);

        CompletableFuture<InboxBulk> retried = CompletableFuture.supplyAsync(() -> retry(filter(MessageState.PARKED)));
        InboxBulk discarded = discard(filter(MessageState.PARKED));

        assertThat(retried.join().done() + discarded.done()).isEqualTo(MANY);
        assertThat(audited()).containsExactlyInAnyOrderElementsOf(ids);
        assertThat(database.count("FLW_PUBSUB_INBOX", ofChannel() + " and STATE_ = 'DISCARDED'"))
                .isEqualTo(discarded.done());
    }

    /** Stores rounds of one message for each order on a new channel, and returns their ids. */
    private List<Long> store(MessageState state, int orders, int rounds) {
        channel = "orders" + ++tests;
        lab.channel(channel, state == MessageState.PARKED ? "{\"buffer\": {\"timeToLive\": \"PT0S\"}}" : "{}");
        for (int round = 1; round <= rounds; round++) {
            for (int order = 0; order < orders; order++) {
                lab.publish(channel, Models.completion(channel + "-" + order, round));
            }
            int stored = round * orders;
            Lab.eventually(
                    "all are " + state,
                    () -> database.count("FLW_PUBSUB_INBOX", ofChannel() + " and STATE_ = '" + state + "'") == stored);
        }
        service.pause(new ChannelId(channel, ""), ChannelPause.Scope.DELIVERY, "erika", "repair");
        // A retry goes by publish time, and then by id.
        database.update(
                "update FLW_PUBSUB_INBOX set PUBLISHED_AT_ = timestamp '2026-01-01 00:00:00' where " + ofChannel());
        return rows().stream().map(InboxTable.Row::id).toList();
    }

    private void onThisThread(InterceptedDataSource.Interceptor interceptor) {
        Thread thread = Thread.currentThread();
        onCall = call -> {
            if (call.done() && Thread.currentThread().equals(thread)) {
                interceptor.on(call);
            }
        };
    }

    private boolean isRepair(InboxEvent event) {
        return event instanceof InboxEvent.Repaired repaired
                ? repaired.message().channel().key().equals(channel)
                : event instanceof InboxEvent.Discarded discarded
                        && discarded.message().channel().key().equals(channel);
    }

    private InboxFilter filter(MessageState state) {
        return InboxFilter.UNFINISHED.withStates(List.of(state)).withChannel(channel);
    }

    private InboxBulk retry(InboxFilter filter) {
        return service.retryAll(filter, "erika");
    }

    private InboxBulk discard(InboxFilter filter) {
        return service.discardAll(filter, 0, MANY, "erika", "obsolete");
    }

    private void set(long id, String assignments) {
        database.update("update FLW_PUBSUB_INBOX set " + assignments + " where ID_ = " + id);
    }

    private List<InboxTable.Row> rows() {
        return lab.inbox.rows(ofChannel());
    }

    private List<Long> audited() {
        return database
                .strings("select INBOX_ID_ from FLW_PUBSUB_AUDIT where INBOX_ID_ > 0 and " + ofChannel()
                        + " order by ID_")
                .stream()
                .map(Long::valueOf)
                .toList();
    }

    private String ofChannel() {
        return "CHANNEL_KEY_ = '" + channel + "'";
    }
}
