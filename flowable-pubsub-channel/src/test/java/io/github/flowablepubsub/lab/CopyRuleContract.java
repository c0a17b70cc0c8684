package io.github.flowablepubsub.lab;

import static io.github.flowablepubsub.inbox.MessageState.DISCARDED;
import static io.github.flowablepubsub.inbox.MessageState.DONE;
import static io.github.flowablepubsub.inbox.MessageState.PARKED;
import static io.github.flowablepubsub.inbox.MessageState.WAITING;
import static io.github.flowablepubsub.lab.Shop.BY_REFERENCE;
import static io.github.flowablepubsub.lab.Shop.NO_KEY;
import static io.github.flowablepubsub.lab.Shop.payment;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.operations.Diagnosis;
import io.github.flowablepubsub.operations.InboxBulk;
import io.github.flowablepubsub.operations.RepairResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.engine.ManagementService;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Repairs messages of which a copy was delivered, and counts the bookings. The sample app runs it over HTTP. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class CopyRuleContract {

    private static final String ONLY_WANTED = ", 'eventFilter': [{'path': '/note', 'in': ['wanted']}]";
    private static final String RENAMED_KEY = ", 'mapping': {'fields': {'auftragId': ['/auftragId', '/order_id']}}";

    private final StatementHook statements = new StatementHook();

    protected abstract Shop.App app();

    /** Retries a message through the API under test. */
    protected void retryByApi(InboxMessage message) {
        assertThat(app().inbox().retry(message.seen(), "erika")).isInstanceOf(RepairResult.Done.class);
    }

    /** Retries a channel's parked messages by a filter, and returns the rows that were left out. */
    protected List<Long> retryByFilter(String channel) {
        InboxBulk bulk = app().inbox().retryAll(InboxFilter.PARKED.withChannel(channel), "erika");
        assertThat(bulk.examples()).extracting(RepairResult::id).isEqualTo(bulk.leftOut());
        return bulk.leftOut();
    }

    protected void retryByIds(String channel, List<Long> rows) {
        InboxBulk bulk =
                app().inbox().retrySelected(InboxFilter.PARKED.withChannel(channel), rows, null, "erika", null);
        assertThat(bulk.done()).isEqualTo(rows.size());
    }

    /** Delivers a message to an instance, and returns the result as a text. */
    protected String deliver(InboxMessage message, String instance) {
        return app().inbox().deliver(message.seen(), instance, "erika").toString();
    }

    enum Way {
        API,
        SQL,
        ADMIN_UI
    }

    @BeforeAll
    void addHook() {
        ((AbstractEngineConfiguration) app().engine().getProcessEngineConfiguration())
                .getSqlSessionFactory()
                .getConfiguration()
                .addInterceptor(statements);
    }

    private void retry(Shop shop, long row, Way way) {
        if (way == Way.API) {
            retryByApi(shop.message(row));
        } else if (way == Way.SQL
                || "DUPLICATE_CONFLICT".equals(shop.message(row).reason())) {
            // The job of a conflict retries nothing, and refers to SQL.
            shop.sql("repair", row);
        } else {
            ManagementService jobs = app().engine().getManagementService();
            Shop.eventually("its job", () -> shop.message(row).jobId() != null);
            var seen = shop.message(row).seen();
            String job = jobs.moveDeadLetterJobToExecutableJob(shop.message(row).jobId(), 3)
                    .getId();
            if (!app().engine()
                    .getProcessEngineConfiguration()
                    .getAsyncExecutor()
                    .isActive()) {
                jobs.executeJob(job);
            }
            Shop.eventually("retried", () -> !shop.message(row).seen().equals(seen));
        }
    }

    private static void assertConflict(Shop shop, long row, long other, MessageState stateOfOther) {
        shop.settle();
        assertThat(shop.message(row).state()).isEqualTo(PARKED);
        assertThat(shop.message(row).reason()).isEqualTo("DUPLICATE_CONFLICT");
        Diagnosis page = shop.inbox.diagnose(row).orElseThrow();
        assertThat(page.copies())
                .extracting(Diagnosis.Copy::row, Diagnosis.Copy::state)
                .containsExactly(tuple(other, stateOfOther));
        assertThat(page.cause()).contains(stateOfOther == DONE ? "which was delivered" : "can still be delivered");
    }

    @ParameterizedTest
    @EnumSource
    void ofTwoParkedCopiesOneIsBooked_andTheRetryOfItsConflictBooksASecondPayment(Way way) {
        Shop shop = new Shop(app(), NO_KEY);
        shop.start("A");
        long first = shop.parked("A", "P-1", "");
        long second = shop.parked("A", "P-1", "");

        retry(shop, first, way);
        retry(shop, second, way);

        assertThat(shop.booked("A")).containsExactly("P-1");
        assertConflict(shop, second, first, DONE);
        retry(shop, second, way);
        assertThat(shop.booked("A")).containsExactly("P-1", "P-1");
    }

    @ParameterizedTest
    @EnumSource(names = {"API", "SQL"})
    void copiesThatWaitForTheirOrderAfterTheRetryAreBookedOnce(Way way) {
        Shop shop = new Shop(app(), NO_KEY);
        String cancelled = shop.start("A");
        long first = shop.parked("A", "P-1", "");
        long second = shop.parked("A", "P-1", "");
        app().engine().getRuntimeService().deleteProcessInstance(cancelled, "started again");

        // The newer one is checked first, and finds no copy yet.
        retry(shop, second, way);
        shop.settle();
        retry(shop, first, way);
        shop.settle();
        shop.start("A");

        Shop.eventually(
                "none waits",
                () -> shop.message(first).state().isOutOfQueue()
                        && shop.message(second).state().isOutOfQueue());
        assertThat(shop.booked("A")).containsExactly("P-1");
        assertConflict(shop, second, first, DONE);
    }

    /** Lets each message start an instance, and have no correlation key. */
    private static void deployStartEvent(Shop shop) {
        shop.deploy("start.event", "{\"key\": \"" + shop.name + "\", \"payload\": []}");
        String start =
                """
                <startEvent id="start"><extensionElements><flowable:eventType>%s</flowable:eventType></extensionElements></startEvent>
                <userTask id="ship"/><sequenceFlow sourceRef="start" targetRef="ship"/>
                """;
        shop.deployProcess(start.formatted(shop.name));
    }

    @Test
    void ofTwoParkedCopiesWithoutACorrelationKeyTheOlderStartsAnInstance() {
        Shop shop = new Shop(app(), NO_KEY);
        String dead = shop.deployDeadLetterChannel();
        deployStartEvent(shop);
        List<Long> originals = new ArrayList<>();
        for (int order = 0; order < 20; order++) {
            originals.add(shop.publish(dead, payment("A" + order, "P", ""), Map.of(), PARKED));
            shop.publish(dead, payment("A" + order, "P", ""), Map.of(), PARKED);
        }

        assertThat(retryByFilter(dead)).isEmpty();

        shop.settle();
        assertThat(shop.messages(dead, DONE)).extracting(InboxMessage::id).isEqualTo(originals);
    }

    @Test
    void copiesWithoutACorrelationKeyStartOneInstance() {
        Shop shop = new Shop(app(), NO_KEY);
        String dead = shop.deployDeadLetterChannel();
        deployStartEvent(shop);
        long delivered = shop.publish(payment("A", "P-1", ""), DONE);
        long copy = shop.publish(dead, payment("A", "P-1", ""), Map.of(), PARKED);
        long other = shop.publish(dead, payment("B", "P-2", ""), Map.of(), PARKED);

        assertThat(retryByFilter(dead)).isEmpty();

        assertConflict(shop, copy, delivered, DONE);
        assertThat(shop.message(other).state()).isEqualTo(DONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "corrected"})
    void aFilteredMessageThatWasSentAgainIsBookedOnce(String resend) {
        Shop shop = new Shop(app(), NO_KEY);
        List.of("A", "B").forEach(shop::start);
        shop.deployChannel(ONLY_WANTED);
        long resent = shop.publish(payment("A", "P-1", "first"), DISCARDED);
        long other = shop.publish(payment("B", "P-2", "first"), DISCARDED);
        shop.deployChannel("");
        long copy = shop.publish(payment("A", "P-1", resend), DONE);

        retry(shop, resent, Way.API);
        retry(shop, other, Way.API);

        assertThat(shop.booked("A")).containsExactly("P-1");
        assertThat(shop.booked("B")).containsExactly("P-2");
        assertConflict(shop, resent, copy, DONE);
    }

    @ParameterizedTest
    @EnumSource(names = {"API", "SQL"})
    void aRetryDoesNotOvertakeACopyThatStillWaits(Way way) {
        Shop shop = new Shop(app(), NO_KEY);
        String cancelled = shop.start("A");
        long original = shop.parked("A", "P-1", "");
        app().engine().getRuntimeService().deleteProcessInstance(cancelled, "started again");
        long copy = shop.publish(payment("A", "P-1", ""), WAITING);

        retry(shop, original, way);

        assertConflict(shop, original, copy, WAITING);
        shop.start("A");
        Shop.eventually("delivered", () -> shop.message(copy).state() == DONE);
        assertThat(shop.booked("A")).containsExactly("P-1");
    }

    @ParameterizedTest
    @EnumSource
    void aDeadLetterThatWasAlsoDeliveredOrCameTwiceIsBookedOnce(Way way) {
        Shop shop = new Shop(app(), BY_REFERENCE);
        String dead = shop.deployDeadLetterChannel();
        List.of("A", "B").forEach(shop::start);
        long delivered = shop.publish(payment("A", "P-1", ""), DONE);
        long surplus = shop.publish(dead, payment("A", "P-1", ""), Map.of(), PARKED);
        long first = shop.publish(dead, payment("B", "P-2", ""), Map.of(), PARKED);
        long second = shop.publish(dead, payment("B", "P-2", ""), Map.of(), PARKED);

        List.of(surplus, first, second).forEach(row -> retry(shop, row, way));

        assertThat(shop.booked("A")).containsExactly("P-1");
        assertThat(shop.booked("B")).containsExactly("P-2");
        assertConflict(shop, surplus, delivered, DONE);
        assertConflict(shop, second, first, DONE);
    }

    @ParameterizedTest
    @EnumSource(names = {"API", "SQL"})
    void aDiscardThatIsUndoneAfterACopyOrAnEntryIsNotBooked(Way way) {
        Shop shop = new Shop(app(), NO_KEY);
        List.of("A", "B").forEach(shop::start);
        long resent = shop.parked("A", "P-1", "");
        long entered = shop.parked("B", "P-2", "");
        List.of(resent, entered).forEach(shop::discard);
        long copy = shop.publish(payment("A", "P-1", ""), DONE);
        byte[] byPhone = payment("B", "P-2", "by phone").getBytes(UTF_8);
        long entry = shop.inbox
                .enter(new ChannelId(shop.name, ""), shop.name, byPhone, Map.of(), "erika", "discarded")
                .id();
        assertThat(shop.booked("B")).containsExactly("P-2");

        for (long row : List.of(resent, entered)) {
            shop.sql("undo-discard", row);
            retry(shop, row, way);
        }

        assertThat(shop.booked("A")).containsExactly("P-1");
        assertThat(shop.booked("B")).containsExactly("P-2");
        assertConflict(shop, resent, copy, DONE);
        assertConflict(shop, entered, entry, DONE);
    }

    @Test
    void aHeldBackCopyThatOnlySqlHasDiscardedRestoredAndRetriedIsNotBooked() {
        Shop shop = new Shop(app(), NO_KEY);
        long first = shop.publish(payment("A", "P-1", ""), WAITING);
        long heldBack = shop.publish(payment("A", "P-1", ""), WAITING);
        shop.sql("discard", heldBack);
        shop.start("A");
        Shop.eventually("delivered", () -> shop.message(first).state() == DONE);

        shop.sql("undo-discard", heldBack);
        shop.sql("repair", heldBack);

        assertThat(shop.booked("A")).containsExactly("P-1");
        assertConflict(shop, heldBack, first, DONE);
    }

    @ParameterizedTest
    @EnumSource
    void anOriginalIsNotBookedAfterItsCorrectedCopy_despiteADeduplicationKey(Way way) {
        Shop shop = new Shop(app(), BY_REFERENCE);
        shop.start("A");
        long original = shop.parked("A", "P-1", "first");
        long corrected = shop.publish(payment("A", "P-1", "corrected"), PARKED);
        retry(shop, corrected, way);
        assertThat(shop.booked("A")).containsExactly("P-1");

        retry(shop, original, way);

        assertThat(shop.booked("A")).containsExactly("P-1");
        assertConflict(shop, original, corrected, DONE);
    }

    @Test
    void aRetryByFilterLeavesOutWhatMayHaveBeenSentAgain_andARetryByIdsIncludesIt() {
        Shop shop = new Shop(app(), NO_KEY);
        List.of("A", "B", "C").forEach(shop::start);
        long resent = shop.parked("A", "P-1", "first");
        shop.parked("B", "P-2", "first");
        long instalment = shop.parked("C", "P-3", "first");
        shop.publish(payment("A", "P-1", "corrected"), DONE);
        shop.publish(payment("C", "P-4", "first"), DONE);

        List<Long> leftOut = retryByFilter(shop.name);

        assertThat(shop.booked("A")).containsExactly("P-1");
        assertThat(shop.booked("B")).containsExactly("P-2");
        assertThat(leftOut).containsExactly(resent, instalment);
        retryByIds(shop.name, List.of(instalment));
        assertThat(shop.booked("C")).containsExactly("P-4", "P-3");
    }

    @ParameterizedTest
    @EnumSource(names = {"API", "SQL"})
    void aMessageThatGetsItsKeyOnlyByTheRetryIsNotBookedAfterACorrectedResend(Way way) {
        Shop shop = new Shop(app(), NO_KEY);
        List.of("A", "B").forEach(shop::start);
        long resent = shop.publish(payment("A", "P-1", "").replace("auftragId", "order_id"), PARKED);
        long other = shop.publish(payment("B", "P-2", "").replace("auftragId", "order_id"), PARKED);
        long copy = shop.publish(payment("A", "P-1", ""), DONE);
        shop.deployChannel(RENAMED_KEY);

        List.of(resent, other).forEach(row -> retry(shop, row, way));

        assertThat(shop.booked("A")).containsExactly("P-1");
        assertThat(shop.booked("B")).containsExactly("P-2");
        assertConflict(shop, resent, copy, DONE);
        assertThat(retryByFilter(shop.name)).as("a conflict is left out").containsExactly(resent);
        assertThat(shop.booked("A")).containsExactly("P-1");
    }

    /** Returns the row of a payment that was parked without its deduplication key, and that the channel can read now. */
    private static long storedWithoutKey(Shop shop) {
        shop.deployChannel(", 'mapping': {'required': ['text'], 'fields': {'text': '/reference'}}");
        long row = shop.publish(payment("A", "P-1", ""), PARKED);
        shop.deployChannel("");
        return row;
    }

    @Test
    void aMessageWithoutItsKeysIsNotDeliveredToAChosenReceiver_soThatItsRepeatIsADuplicate() {
        Shop shop = new Shop(app(), BY_REFERENCE);
        String instance = shop.start("A");
        long row = storedWithoutKey(shop);

        String result = deliver(shop.message(row), instance);
        if (shop.message(row).state() == PARKED) {
            retry(shop, row, Way.API);
            shop.settle();
        }
        shop.publish(payment("A", "P-1", ""));

        assertThat(shop.booked("A")).containsExactly("P-1");
        assertThat(result).contains("Retry it");
    }

    @Test
    void aCopyIsDeliveredToAChosenReceiverOnlyAfterTheRetryOfItsConflict() {
        Shop shop = new Shop(app(), NO_KEY);
        String one = shop.start("A");
        String other = shop.start("A");
        long first = shop.publish(payment("A", "P-1", ""), PARKED);
        long second = shop.publish(payment("A", "P-1", ""), PARKED);
        deliver(shop.message(first), one);

        assertThat(deliver(shop.message(second), other)).contains("copy of row " + first, "Retry it");

        retry(shop, second, Way.API);
        assertConflict(shop, second, first, DONE);
        retry(shop, second, Way.API);
        assertThat(shop.booked("A")).isEmpty();
        assertThat(shop.message(second).reason()).isEqualTo("AMBIGUOUS");
        deliver(shop.message(second), other);
        assertThat(shop.booked("A")).containsExactly("P-1");
    }

    /** Retries a message, whose next attempt fails at its first statement that has the given text. */
    private void retryWithFailure(Shop shop, long row, Way way, String statement) {
        AtomicBoolean failed = new AtomicBoolean();
        statements.begin(
                StatementHook.Fault.TIMES_OUT,
                sql -> Thread.currentThread().getName().startsWith("pubsub-relay")
                        && sql.contains(statement)
                        && failed.compareAndSet(false, true));
        retry(shop, row, way);
        shop.settle();
        statements.end();
        assertThat(failed).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"API", "SQL"})
    void aPaymentWhoseRepeatWasBookedIsADuplicate_evenIfAStatementOfItsRetryFails(Way way) {
        Shop shop = new Shop(app(), BY_REFERENCE);
        shop.start("A");
        long row = storedWithoutKey(shop);
        shop.publish(payment("A", "P-1", ""), DONE);

        retryWithFailure(shop, row, way, "FLW_PUBSUB_DEDUP");

        assertThat(shop.booked("A")).containsExactly("P-1");
        assertThat(shop.message(row).state()).isEqualTo(DISCARDED);
    }

    @Test
    void aFailedStatementNeitherSkipsTheSearchForCopiesNorUndoesTheRetryOfAConflict() {
        Shop shop = new Shop(app(), NO_KEY);
        shop.start("A");
        long original = shop.parked("A", "P-1", "");
        long copy = shop.publish(payment("A", "P-1", ""), DONE);

        retryWithFailure(shop, original, Way.SQL, "FLW_EVENT_DEFINITION");
        assertConflict(shop, original, copy, DONE);
        retryWithFailure(shop, original, Way.SQL, "FLW_EVENT_DEFINITION");

        assertThat(shop.booked("A")).containsExactly("P-1", "P-1");
    }

    @Test
    void equalPaymentsThatWereNeverReopenedAreBothBookedWithoutASearchForCopies() {
        Shop shop = new Shop(app(), NO_KEY);
        AtomicBoolean searched = new AtomicBoolean();
        statements.begin(StatementHook.Fault.TIMES_OUT, sql -> {
            if (Thread.currentThread().getName().startsWith("pubsub-relay") && sql.contains("ORIGINAL_HASH_")) {
                searched.set(true);
            }
            return false;
        });
        shop.publish(payment("A", "P-1", ""), WAITING);
        long second = shop.publish(payment("A", "P-1", ""), WAITING);

        shop.start("A");

        Shop.eventually("finished", () -> shop.message(second).state().isOutOfQueue());
        statements.end();
        assertThat(shop.booked("A")).containsExactly("P-1", "P-1");
        assertThat(searched).isFalse();
    }

    @Test
    void aDeduplicationKeyTellsEqualPaymentsApart() {
        Shop shop = new Shop(app(), "attribute:id");
        shop.start("A");
        shop.block("A", true);
        shop.publish(shop.name, payment("A", "P", ""), Map.of("id", "1"), PARKED);
        shop.publish(shop.name, payment("A", "P", ""), Map.of("id", "2"), PARKED);
        shop.block("A", false);

        assertThat(retryByFilter(shop.name)).isEmpty();

        assertThat(shop.booked("A")).containsExactly("P", "P");
    }
}
