package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.tuple;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.operations.RepairResult.Done;
import io.github.flowablepubsub.operations.RepairResult.NotAsSeen;
import io.github.flowablepubsub.operations.RepairResult.Refused;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.flowable.common.engine.api.FlowableObjectNotFoundException;
import org.flowable.common.engine.api.FlowableOptimisticLockingException;
import org.flowable.common.engine.api.delegate.event.FlowableEventListener;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.event.AbstractFlowableEngineEventListener;
import org.flowable.engine.delegate.event.FlowableActivityEvent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how an operator keeps one of several copies of a payment, and counts the bookings. */
public interface KeepContract {

    int RACES = Integer.getInteger("keep.races", 5);

    Lab lab();

    @Test
    default void keepDeliversTheKeptMessageAndDiscardsItsCopies() {
        Payments payments = new Payments(lab(), "keep-one");
        String order = payments.startOrder("A");
        long mistyped = payments.publish("a", "first", "WAITING");
        long wrong = payments.publish("A", "second", "PARKED");
        long right = payments.publish("A", "third", "PARKED");

        assertThat(payments.keep(right, mistyped, wrong)).isEqualTo(new Done(right, MessageState.OPEN));

        assertThat(payments.settled(mistyped, wrong, right)).containsExactly("DISCARDED", "DISCARDED", "DONE");
        assertThat(payments.bookings(order)).isOne();
        assertThat(new Jobs(lab()).count(wrong)).isZero();
        assertThat(payments.audit())
                .extracting(AuditEntry::row, AuditEntry::action, AuditEntry::detail)
                .containsExactly(
                        tuple(right, "RETRY", "was PARKED DUPLICATE_CONFLICT, kept"),
                        tuple(wrong, "DISCARD", "was PARKED DUPLICATE_CONFLICT, row " + right + " was kept"),
                        tuple(mistyped, "DISCARD", "was WAITING NO_MATCH, row " + right + " was kept"));
        assertThat(payments.audit())
                .extracting(AuditEntry::actor, AuditEntry::why)
                .containsOnly(tuple("erika", "compared"));
    }

    @Test
    default void keepWritesNothingIfOneCopyHasChanged() {
        Payments payments = new Payments(lab(), "keep-changed");
        long first = payments.publish("A", "first", "WAITING");
        long second = payments.publish("A", "second", "PARKED");
        long third = payments.publish("A", "third", "PARKED");
        List<Seen> copies = List.of(payments.seen(second), payments.seen(first));
        payments.startOrder("A");
        payments.awaitDelivery(first);

        assertThat(payments.inbox.keep(payments.seen(third), copies, false, "erika", "compared"))
                .isEqualTo(new NotAsSeen(first, MessageState.DONE));

        assertThat(payments.settled(second, third)).containsOnly("PARKED");
        assertThat(payments.audit()).isEmpty();
    }

    @Test
    default void keepParksTheKeptMessageIfAnUnnamedCopyWasDelivered() {
        Payments payments = new Payments(lab(), "keep-delivered");
        String order = payments.startOrder("A");
        long waiting = payments.publish("B", "first", "WAITING");
        long delivered = payments.publish("A", "second", "PARKED");
        long surplus = payments.publish("A", "third", "PARKED");
        payments.inbox.retry(payments.seen(delivered), "erika");
        payments.awaitDelivery(delivered);

        assertThat(payments.keep(waiting, surplus)).isEqualTo(new Done(waiting, MessageState.PARKED));

        assertThat(payments.message(waiting).error()).contains("a copy may have been delivered");
        assertThat(new Jobs(lab()).count(waiting)).isOne();
        assertThat(payments.bookings(order)).isOne();
    }

    @Test
    default void keepNoticesADeliveredCopyWithoutAParkedConflict() {
        Payments payments = new Payments(lab(), "keep-unparked");
        String order = payments.startOrder("A");
        long holder = payments.publish("B", "first", "WAITING");
        payments.renameChannel();
        long delivered = payments.publish("A", "second", "PARKED");
        long waiting = payments.publish("C", "third", "PARKED");
        payments.inbox.retry(payments.seen(delivered), "erika");
        payments.inbox.retry(payments.seen(waiting), "erika");
        payments.awaitDelivery(delivered);

        assertThat(payments.keep(holder, waiting)).isEqualTo(new Done(holder, MessageState.PARKED));
        assertThat(payments.bookings(order)).isOne();
    }

    @Test
    default void keepRefusesACopyOfAnotherTenantOrChannel() {
        Payments payments = new Payments(lab(), "keep-own", List.of("north", "south"));
        long kept = payments.publish("north", "A", "first", "WAITING");
        long ofTenant = payments.publish("south", "A", "first", "WAITING");
        long ofChannel = new Payments(lab(), "keep-foreign").publish("A", "first", "WAITING");

        for (long row : List.of(ofTenant, ofChannel)) {
            assertThat(payments.keep(kept, row)).asString().contains("Refused", "Row " + row + " belongs to another");
        }
        assertThat(payments.audit()).isEmpty();
    }

    @Test
    default void keepRefusesToDiscardTheLastDeliverableCopy() {
        Payments payments = new Payments(lab(), "keep-refused");
        long first = payments.publish("A", "first", "WAITING");
        long second = payments.publish("A", "second", "PARKED");
        payments.discard(first);

        assertThat(payments.keep(first, second)).isEqualTo(new Refused(first, "It is discarded, which is final"));
        assertThat(payments.keep(second, first)).asString().contains("Refused", "No other copy can still be delivered");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> payments.keep(second, second))
                .withMessageContaining("not the kept row " + second);
        assertThat(payments.settled(second)).containsExactly("PARKED");
    }

    @Test
    default void aHeldBackMessageIsKeptInPlaceOfItsPredecessor() {
        Payments payments = new Payments(lab(), "keep-held");
        long first = payments.publish("A", "first", "WAITING");
        long second = payments.publish("A", "second", "PARKED");
        payments.inbox.retry(payments.seen(second), "erika");
        Lab.eventually("held back", () -> payments.message(second).heldBack());

        assertThat(payments.keep(second, first)).isInstanceOf(Done.class);
        String order = payments.startOrder("A");

        payments.awaitDelivery(second);
        assertThat(payments.bookings(order)).isOne();
    }

    @Test
    default void keepLeavesAnotherTenantsMessageWithTheSameKey() {
        Payments payments = new Payments(lab(), "keep-tenants", List.of("north", "south"));
        String north = payments.startOrder("A", "north");
        String south = payments.startOrder("A", "south");
        payments.publish("south", "A", "first", "DONE");
        long mistyped = payments.publish("north", "a", "first", "WAITING");
        long corrected = payments.publish("north", "A", "second", "PARKED");

        assertThat(payments.copies(corrected)).containsExactly(mistyped);
        assertThat(payments.keep(corrected, mistyped)).isEqualTo(new Done(corrected, MessageState.OPEN));

        payments.awaitDelivery(corrected);
        assertThat(Stream.of(north, south).map(payments::bookings)).containsOnly(1);
    }

    @Test
    default void aMessageIsKeptAcrossARenamedChannel() {
        Payments payments = new Payments(lab(), "keep-renamed");
        long first = payments.publish("A", "first", "WAITING");
        payments.renameChannel();
        long second = payments.publish("A", "second", "PARKED");

        assertThat(payments.copies(second)).containsExactly(first);
        assertThat(payments.keep(first, second)).isEqualTo(new Done(first, MessageState.OPEN));
        String order = payments.startOrder("A");

        payments.awaitDelivery(first);
        assertThat(payments.settled(second)).containsExactly("DISCARDED");
        assertThat(payments.bookings(order)).isOne();
    }

    @Test
    @Tag("extended")
    default void keepDiscardsNoCopyDuringItsDelivery() {
        Payments payments = new Payments(lab(), "keep-running");
        long running = payments.publish("A", "first", "WAITING");
        long kept = payments.publish("A", "second", "PARKED");
        AtomicInteger runs = new AtomicInteger();
        CountDownLatch finish = new CountDownLatch(1);
        FlowableEventListener step = new AbstractFlowableEngineEventListener() {
            @Override
            protected void activityCompleted(FlowableActivityEvent event) {
                if (event.getActivityId().equals("unpaid")) {
                    runs.incrementAndGet();
                    Uninterruptibles.awaitUninterruptibly(finish);
                }
            }
        };
        RuntimeService runtime = lab().node.engine.getRuntimeService();
        runtime.addEventListener(step);
        try {
            String order = payments.startOrder("A");
            Lab.eventually("the step runs", () -> runs.get() > 0);

            RepairResult result = payments.keep(kept, running);
            finish.countDown();

            List<String> states = payments.settled(running, kept);
            assertThat(runs).as("runs of the step").hasValue(1);
            assertThat(result).isInstanceOf(RepairResult.Busy.class);
            assertThat(states).containsExactly("DONE", "PARKED");
            assertThat(payments.bookings(order)).isOne();
        } finally {
            finish.countDown();
            runtime.removeEventListener(step);
        }
    }

    @Test
    @Tag("extended")
    default void twoOperatorsWhoKeepOppositeCopiesBookOnce() {
        Payments payments = new Payments(lab(), "keep-opposite");
        for (int i = 0; i < RACES; i++) {
            payments.nextPayment();
            Seen first = payments.seen(payments.publish("A" + i, "first", "WAITING"));
            Seen second = payments.seen(payments.publish("A" + i, "second", "PARKED"));
            List<RepairResult> results = new CopyOnWriteArrayList<>();

            race(() -> results.add(payments.keep(first, second)), () -> results.add(payments.keep(second, first)));
            String order = payments.startOrder("A" + i);

            assertThat(results).filteredOn(Done.class::isInstance).hasSize(1);
            Lab.eventually("booked", () -> payments.bookings(order) > 0);
            assertThat(payments.settled(first.id(), second.id())).containsExactlyInAnyOrder("DONE", "DISCARDED");
            assertThat(payments.bookings(order)).isOne();
        }
    }

    /** If each took its own row first, both would fail at the other's, in every try. */
    @Test
    default void twoOperatorsWhoKeepOppositeCopiesInLockstepBookOnce() {
        Payments payments = new Payments(lab(), "keep-lockstep");
        long waiting = payments.publish("A", "first", "WAITING");
        Seen second = payments.seen(payments.publish("A", "second", "PARKED"));
        payments.inbox.park(payments.seen(waiting), "erika", "unclear");
        Seen first = payments.seen(waiting);
        String order = payments.startOrder("A");
        Lockstep lockstep = new Lockstep(lab());
        List<RepairResult> results = new CopyOnWriteArrayList<>();

        race(
                () -> results.add(lockstep.run(() -> payments.keep(first, second))),
                () -> results.add(lockstep.run(() -> payments.keep(second, first))));

        assertThat(results).hasOnlyElementsOfTypes(Done.class, NotAsSeen.class);
        assertThat(payments.settled(first.id(), second.id())).containsExactlyInAnyOrder("DONE", "DISCARDED");
        assertThat(payments.bookings(order)).isOne();
    }

    @Test
    @Tag("extended")
    default void keepBooksOnceWhileTheOtherCopyFindsItsReceiver() {
        Payments payments = new Payments(lab(), "keep-receiver");
        for (int i = 0; i < RACES; i++) {
            payments.nextPayment();
            String key = "A" + i;
            Seen first = payments.seen(payments.publish(key, "first", "WAITING"));
            Seen second = payments.seen(payments.publish(key, "second", "PARKED"));
            List<String> order = new CopyOnWriteArrayList<>();

            race(() -> payments.keep(second, first), () -> order.add(payments.startOrder(key)));

            Lab.eventually("booked", () -> payments.bookings(order.get(0)) > 0);
            assertThat(payments.settled(first.id(), second.id()))
                    .isIn(List.of("DISCARDED", "DONE"), List.of("DONE", "PARKED"));
            assertThat(payments.bookings(order.get(0))).isOne();
        }
    }

    @Test
    @Tag("extended")
    default void keepBooksOnceWhileTheOtherCopysJobIsMoved() {
        Payments payments = new Payments(lab(), "keep-moved");
        Jobs jobs = new Jobs(lab());
        for (int i = 0; i < RACES; i++) {
            payments.nextPayment();
            String order = payments.startOrder("A" + i);
            payments.publish("mistyped" + i, "first", "WAITING");
            Seen moved = payments.seen(payments.publish("A" + i, "second", "PARKED"));
            Seen kept = payments.seen(payments.publish("A" + i, "third", "PARKED"));
            String job = jobs.deadLetter(moved.id()).getId();

            race(() -> payments.keep(kept, moved), () -> move(jobs, job));

            // A moved job never retries a conflict. Its locks can only make the operator try again.
            if (!payments.settled(moved.id(), kept.id()).equals(List.of("DISCARDED", "DONE"))) {
                payments.keep(payments.seen(kept.id()), payments.seen(moved.id()));
            }
            jobs.awaitNone(moved.id());
            assertThat(payments.settled(moved.id(), kept.id())).containsExactly("DISCARDED", "DONE");
            assertThat(payments.bookings(order)).isOne();
        }
    }

    @Test
    default void anEditThatWouldDiscardTheLastCopyIsRefused() {
        Payments payments = new Payments(lab(), "keep-last");
        long first = payments.publish("A", "first", "WAITING");
        payments.renameChannel();
        long second = payments.publish("A", "second", "PARKED");
        payments.discard(first);
        String order = payments.startOrder("A");

        assertThat(payments.edit(second, payments.body("", "A", "first")))
                .asString()
                .contains(
                        "Refused",
                        "discarded message " + payments.message(first).messageId(),
                        "by a space");
        payments.edit(second, payments.body("", "A", "first") + " ");

        assertThat(payments.settled(second)).containsExactly("DONE");
        assertThat(payments.bookings(order)).isOne();
    }

    @Test
    default void anEditedDuplicateIsDiscardedIfAnotherCopyRemains() {
        Payments payments = new Payments(lab(), "keep-surplus");
        String order = payments.startOrder("A");
        long first = payments.publish("a", "first", "WAITING");
        long right = payments.publish("A", "second", "PARKED");
        long third = payments.publish("A", "third", "PARKED");
        long fourth = payments.publish("A", "fourth", "PARKED");
        payments.discard(first);
        String twin = payments.body("", "a", "first");

        assertThat(payments.edit(third, twin)).isEqualTo(new Done(third, MessageState.DISCARDED));
        payments.inbox.retry(payments.seen(right), "erika");
        payments.awaitDelivery(right);
        assertThat(payments.edit(fourth, twin)).isEqualTo(new Done(fourth, MessageState.DISCARDED));

        assertThat(payments.bookings(order)).isOne();
    }

    @Test
    @Tag("extended")
    default void twoEditsIntoADiscardedMessageLeaveOneCopy() {
        Payments payments = new Payments(lab(), "keep-edits");
        for (int i = 0; i < RACES; i++) {
            payments.nextPayment();
            long first = payments.publish("A" + i, "first", "WAITING");
            long second = payments.publish("B" + i, "second", "PARKED");
            long third = payments.publish("C" + i, "third", "PARKED");
            payments.discard(first);
            String twin = payments.body("", "A" + i, "first");

            race(() -> payments.edit(second, twin), () -> payments.edit(third, twin));

            assertThat(payments.settled(second, third)).contains("PARKED");
        }
    }

    /** Does what the Admin UI's <em>Move job</em> does. */
    private static void move(Jobs jobs, String job) {
        try {
            jobs.management().moveDeadLetterJobToExecutableJob(job, 3);
        } catch (FlowableObjectNotFoundException | FlowableOptimisticLockingException lost) {
            // The discard has removed the job first.
        }
    }

    private static void race(Runnable one, Runnable other) {
        CountDownLatch ready = new CountDownLatch(2);
        Stream.of(one, other)
                .map(action -> CompletableFuture.runAsync(
                        () -> {
                            ready.countDown();
                            Uninterruptibles.awaitUninterruptibly(ready);
                            action.run();
                        },
                        task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
