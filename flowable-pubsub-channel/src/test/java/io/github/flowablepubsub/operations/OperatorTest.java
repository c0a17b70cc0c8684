package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.events.InboxEvent;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.RepairResult.Busy;
import io.github.flowablepubsub.operations.RepairResult.Done;
import io.github.flowablepubsub.operations.RepairResult.NotAsSeen;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.flowable.engine.delegate.JavaDelegate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Operator actions on messages while the relay is running. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OperatorTest {

    private static final int MANY = 130;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch inDelivery = new CountDownLatch(1);
    private final CountDownLatch goOn = new CountDownLatch(1);
    private final List<InboxEvent> heard = new CopyOnWriteArrayList<>();
    private final JavaDelegate slow = execution -> {
        inDelivery.countDown();
        await(goOn);
    };
    private final Lab lab = Lab.start(
            TestDatabase.POSTGRES.createHostile(),
            Map.of("slow", slow),
            settings -> settings.setListeners(List.of(heard::add)));

    private PubSubInboxService service() {
        return lab.node.pubsub.inbox();
    }

    @BeforeAll
    void start() {
        lab.node.deployProcess(Models.PROCESS);
        lab.node.deployEvents(Map.of("l.event", Models.event("slow")));
        lab.node.deployProcess(Models.chain(
                "slow", Models.catchEvent("w", "slow"), Models.service("s", "slow"), Models.userTask("t")));
        lab.channel("no-buffer", "{\"buffer\": {\"timeToLive\": \"PT0S\"}}");
        lab.channel("buffer", "{}");
        lab.channel("slow", "{}", "{\"fixedValue\": \"slow\"}");
        lab.channel(
                "once", "{\"deduplication\": {\"key\": \"attribute:event\"}, \"buffer\": {\"timeToLive\": \"PT0S\"}}");
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(60, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @AfterAll
    void stop() {
        goOn.countDown();
        threads.shutdownNow();
        lab.close();
    }

    private InboxTable.Row inState(String channel, String order, String state) {
        return lab.inbox.messageInState(lab.publishNew(channel, Models.completion(order, 4711)), state);
    }

    private Seen seen(long row) {
        return service().get(row).orElseThrow().seen();
    }

    private InboxTable.Row row(long id) {
        return lab.inbox.rows("ID_ = " + id).get(0);
    }

    private @Nullable String by(long id) {
        return service().get(id).orElseThrow().finishedBy();
    }

    private RepairResult act(String what, long row) {
        return switch (what) {
            case "retry" -> service().retry(seen(row), "erika");
            case "discard" -> service().discard(seen(row), "erika", "not needed");
            case "park" -> service().park(seen(row), "erika", "later");
            default -> service().deliver(seen(row), "4711", "erika");
        };
    }

    @Test
    void aMessageCannotBeDiscardedDuringItsDelivery() throws Exception {
        String instance = lab.startOrder("slow", "l1");
        String message = lab.publish("slow", "{\"auftragId\": \"l1\"}");
        await(inDelivery);
        InboxFilter filter = InboxFilter.UNFINISHED.withChannel("slow");
        Seen seen = service().find(filter, 0, 10).messages().get(0).seen();
        assertThat(service()
                        .discardAll(filter, Long.MAX_VALUE, 10, "erika", "gone")
                        .examples())
                .hasOnlyElementsOfType(Busy.class);
        Future<RepairResult> discard = threads.submit(() -> service().discard(seen, "erika", "gone"));
        goOn.countDown();
        assertThat(discard.get(60, TimeUnit.SECONDS)).isEqualTo(new NotAsSeen(seen.id(), MessageState.DONE));
        lab.inbox.messageInState(message, "DONE");
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    @Test
    void retryAndDiscardRemoveTheDeadLetterJob_andManualParkingCreatesOne() {
        Jobs jobs = new Jobs(lab);
        long retried = inState("no-buffer", "job1", "PARKED").id();
        long discarded = inState("no-buffer", "job2", "PARKED").id();
        assertThat(jobs.count(retried) + jobs.count(discarded)).isEqualTo(2);
        String instance = lab.startOrder("order-fulfilment", "job1");
        assertThat(act("retry", retried)).isInstanceOf(Done.class);
        assertThat(jobs.count(retried)).isZero();
        assertThat(act("discard", discarded)).isInstanceOf(Done.class);
        assertThat(jobs.count(discarded)).isZero();
        Lab.eventually("delivered", () -> lab.tasks(instance) == 1);
        assertThat(by(retried)).isEqualTo("erika");
        long parked = inState("buffer", "job3", "WAITING").id();
        assertThat(act("park", parked)).isInstanceOf(Done.class);
        assertThat(jobs.deadLetter(parked).getExceptionMessage())
                .startsWith("job3 PARKED_BY_OPERATOR: Parked by hand: later");
        assertThat(lab.database.count("FLW_PUBSUB_MATCH_KEY", "INBOX_ID_ = " + parked))
                .isZero();
        lab.startOrder("order-fulfilment", "job3");
        assertThat(row(parked).state()).as("out of the way").isEqualTo("PARKED");
        Lab.eventually(
                "told",
                () -> heard.stream()
                                .map(InboxEvent::toString)
                                .filter(event -> event.contains("by=erika"))
                                .filter(event -> event.contains("row=" + retried + ",")
                                        || event.contains("row=" + discarded + ",")
                                        || event.contains("row=" + parked + ","))
                                .count()
                        == 3);
    }

    @Test
    void anActionIsRefusedIfTheMessageFailedAgainSinceItWasRead() {
        long row = inState("no-buffer", "again", "PARKED").id();
        Seen seen = seen(row);
        assertThat(service().retry(seen, "erika")).isInstanceOf(Done.class);
        Lab.eventually("failed again", () -> row(row).state().equals("PARKED"));
        assertThat(row(row).attempts()).isEqualTo(seen.attempts());
        assertThat(service().discard(seen, "kermit", "gone")).isEqualTo(new NotAsSeen(row, MessageState.PARKED));
        assertThat(service().discard(seen(row), "kermit", "gone")).isInstanceOf(Done.class);
    }

    @Test
    void parkingOrDiscardingAMessageReleasesTheMessageHeldBackBehindIt() {
        long first = inState("buffer", "series", "WAITING").id();
        InboxTable.Row second = inState("buffer", "series", "WAITING");
        assertThat(second.reason()).isEqualTo("HELD_BACK");
        assertThat(act("park", first)).isInstanceOf(Done.class);
        Lab.eventually("goes on", () -> "NO_MATCH".equals(row(second.id()).reason()));
        InboxTable.Row third = inState("buffer", "series", "WAITING");
        assertThat(act("discard", second.id())).isInstanceOf(Done.class);
        Lab.eventually("goes on", () -> "NO_MATCH".equals(row(third.id()).reason()));
        assertThat(act("retry", third.id())).isInstanceOf(Done.class);
        Lab.eventually("looked at again", () -> row(third.id()).state().equals("WAITING"));
        String instance = lab.startOrder("order-fulfilment", "series");
        Lab.eventually("delivered", () -> lab.tasks(instance) == 1);
    }

    @Test
    void aCopyOfAMessageThatAnOperatorDiscardedIsParkedOnce() {
        ByteString body = ByteString.copyFromUtf8(Models.completion("g", 1));
        InboxTable.Row first = lab.inbox.messageInState(lab.publish("once", body, Map.of("event", "7")), "PARKED");
        assertThat(act("discard", first.id())).isInstanceOf(Done.class);
        InboxTable.Row resend = lab.inbox.messageInState(lab.publish("once", body, Map.of("event", "7")), "PARKED");
        lab.publish("once", body, Map.of("event", "7"));
        Lab.eventually("counted", () -> row(resend.id()).duplicates() == 1);
        assertThat(resend.reason()).isEqualTo("DUPLICATE_CONFLICT");
        assertThat(lab.inbox.rows("CHANNEL_KEY_ = 'once'")).hasSize(2);
    }

    @Test
    @Tag("extended")
    void aBulkRetryStopsAtItsLimit_andASecondCallContinuesWithTheRemainingMessages() {
        List<String> messages = new ArrayList<>();
        for (int i = 0; i < MANY; i++) {
            messages.add(lab.publish("no-buffer", Models.completion("many" + i, 1)));
        }
        messages.forEach(message -> lab.inbox.messageInState(message, "PARKED"));
        for (int i = 0; i < MANY; i++) {
            lab.startOrder("order-fulfilment", "many" + i);
        }
        InboxFilter filter = InboxFilter.PARKED.withChannel("no-buffer").withReason(Reason.NO_MATCH);
        InboxBulk firstCall = service().retryAll(filter, 0, 30, "erika");
        assertThat(firstCall.done()).isEqualTo(30);
        InboxBulk rest = service().retryAll(filter, Objects.requireNonNull(firstCall.next()), 100_000, "erika");
        assertThat(rest.done()).isGreaterThanOrEqualTo(MANY - 30);
        assertThat(rest.next()).isNull();
        messages.forEach(message -> lab.inbox.messageInState(message, "DONE"));
    }

    /** Inserts parked rows for a channel that no node knows, so that no relay touches them. */
    private void parkForNobody(int count) {
        for (int i = 0; i < count; i++) {
            assertThat(lab.inbox.sql("insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, BODY_HASH_, ORDER_KEY_,"
                            + " STATE_, ATTEMPTS_, NEXT_ATTEMPT_, ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_)"
                            + " values ('nobody', 'd" + i + "', 'h', 'd" + i
                            + "', 'PARKED', 1, CURRENT_TIMESTAMP, '{}',"
                            + " CURRENT_TIMESTAMP, CURRENT_TIMESTAMP)"))
                    .isEqualTo(1);
        }
    }

    @Test
    @Tag("extended")
    void aBulkOperationRequiresAChannelAndAnUnfinishedState() {
        parkForNobody(MANY);
        InboxFilter filter = InboxFilter.PARKED.withChannel("nobody");
        assertThat(service().retryAll(filter, "erika").done()).isEqualTo(MANY);
        assertThat(lab.database.count("FLW_PUBSUB_INBOX", "CHANNEL_KEY_ = 'nobody' and STATE_ = 'OPEN'"))
                .isEqualTo(MANY);
        InboxBulk discarded = service()
                .discardAll(InboxFilter.UNFINISHED.withChannel("nobody"), Long.MAX_VALUE, 1000, "erika", "abandoned");
        assertThat(discarded.done()).isEqualTo(MANY);
        assertThat(discarded.next()).isNull();
        assertThatThrownBy(() -> service().retryAll(InboxFilter.PARKED, "erika"))
                .hasMessageContaining("* for those of all channels");
        assertThatThrownBy(() -> service().retryAll(filter.withStates(List.of(MessageState.DONE)), "erika"))
                .hasMessageContaining("only states that are final");
    }

    @Test
    @Tag("extended")
    void aBulkDiscardDoesNotReleaseHeldBackMessagesForDelivery() {
        lab.channel("series", "{}");
        // With three messages for each order, the bulk discard has to read more than one page.
        int orders = 40;
        for (int round = 1; round <= 3; round++) {
            List<String> ids = new ArrayList<>();
            for (int order = 0; order < orders; order++) {
                ids.add(lab.publish("series", Models.completion("st" + order, round)));
            }
            ids.forEach(id -> lab.inbox.messageInState(id, "WAITING"));
        }

        // Stop the relay: it would lock the order key after each discard, and the bulk discard waits only briefly for
        // that lock.
        lab.node.pubsub.stop();
        InboxBulk all;
        try {
            all = service()
                    .discardAll(
                            InboxFilter.UNFINISHED.withChannel("series"), Long.MAX_VALUE, 1000, "erika", "cancelled");
        } finally {
            lab.node.pubsub.start();
        }

        assertThat(all.done()).as(all.toString()).isEqualTo(3 * orders);
        assertThat(all.others()).isZero();
        assertThat(lab.inbox.rows("CHANNEL_KEY_ = 'series' and STATE_ = 'DISCARDED'"))
                .hasSize(3 * orders);
        assertThat(lab.database.count(
                        "FLW_PUBSUB_AUDIT", "CHANNEL_KEY_ = 'series' and DETAIL_ like '%was WAITING HELD_BACK'"))
                .as("messages that were still held back when they were discarded")
                .isEqualTo(2L * orders);
        assertThat(lab.inbox.rows("CHANNEL_KEY_ = 'series' and ATTEMPTS_ > 0"))
                .as("only the first message of each order has had a delivery attempt")
                .hasSize(orders);
    }
}
