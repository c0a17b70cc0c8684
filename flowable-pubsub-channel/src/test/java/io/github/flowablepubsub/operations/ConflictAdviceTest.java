package io.github.flowablepubsub.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the advice that operators see for a conflicting duplicate (same deduplication key, different body). Each test
 * follows the advice, and checks how often the process books the payment.
 */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConflictAdviceTest {

    private static final ChannelId PAYMENTS = new ChannelId("paid", "");
    private static final ChannelId RELEASES = new ChannelId("released", "");
    private static final ChannelId BROADCASTS = new ChannelId("announced", "");

    private static final String SEPARATE = "Separate events";
    private static final String NOT_NEEDED = "The event was delivered another way";
    private static final String OTHER_IS_RIGHT = "Same event, still needed, and the other is right";
    private static final String OTHER_IS_WRONG = "Same event, still needed, and the other is wrong";

    /** What a choice can tell an operator to do. A condition such as "if it is wrong" is the operator's to check. */
    private static final Pattern STEP =
            Pattern.compile("(?i)(discard|retry) (this one|it|the other)|edit (and retry it|the other)");

    private final List<String> bookings = new CopyOnWriteArrayList<>();
    private final List<String> notes = new CopyOnWriteArrayList<>();
    private final JavaDelegate book = execution -> {
        bookings.add(execution.getVariable("orderId", String.class));
        notes.add(String.valueOf(execution.getVariable("note")));
    };
    /** The rows that the operator knows to report another event than the message on the page. */
    private final List<Long> separateEvents = new ArrayList<>();

    private final Lab lab = Lab.start(TestDatabase.H2, Map.of("book", book));
    private final PubSubInboxService inbox = lab.node.pubsub.inbox();

    private int tests;
    private String order = "";
    private String reference = "";

    @BeforeAll
    void deploy() {
        deployChannel(PAYMENTS, true, "");
        deployChannel(BROADCASTS, true, ", \"cardinality\": \"all\"");
        String mapping = "<flowable:eventCorrelationParameter name='orderId' value='${orderId}'/>"
                + "<flowable:eventOutParameter source='note' target='note'/>";
        // The processes wait again, so that a surplus delivery shows as a second booking.
        Map.of("billing", PAYMENTS, "listening", BROADCASTS)
                .forEach((process, channel) -> lab.node.deployProcess(Models.chain(
                        process,
                        waitFor("first", channel.key(), mapping),
                        Models.service("book", "book"),
                        waitFor("second", channel.key(), mapping),
                        Models.service("bookAgain", "book"))));
        deployChannel(RELEASES, false, ", \"cardinality\": \"all\"");
        lab.node.deployProcess(
                Models.chain("shipping", waitFor("wait", "released", ""), Models.service("ship", "book")));
    }

    @BeforeEach
    void nextOrder() {
        order = "A-" + ++tests;
        bookings.clear();
        notes.clear();
        separateEvents.clear();
        reference = "R-" + tests;
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    static Stream<ChannelId> channels() {
        return Stream.of(PAYMENTS, BROADCASTS);
    }

    static Stream<Arguments> channelsAndStates() {
        return channels().flatMap(channel -> Stream.of(MessageState.WAITING, MessageState.PARKED)
                .map(state -> Arguments.of(channel, state)));
    }

    static Stream<Arguments> channelsAndEndsOfAnOriginal() {
        return channels().flatMap(channel -> Stream.of(MessageState.PARKED, MessageState.DISCARDED)
                .map(state -> Arguments.of(channel, state)));
    }

    @ParameterizedTest
    @MethodSource("channels")
    void aCopyOfADeliveredMessageIsNotBookedAgain(ChannelId channel) {
        List<String> instances = startReceivers(channel, order);
        long first = publish(channel, order, "first", "DONE");
        long copy = publish(channel, order, "second", "PARKED");

        Diagnosis diagnosis = diagnosis(copy);
        assertThat(diagnosis.cause()).contains("which was delivered");
        assertThat(diagnosis.copies()).singleElement().satisfies(other -> {
            assertThat(other.row()).isEqualTo(first).isEqualTo(diagnosis.mayRepeat());
            assertThat(other.correlationKey()).isEqualTo(order);
            assertThat(other.instances()).containsExactlyInAnyOrderElementsOf(instances);
        });
        follow(
                copy,
                channel.equals(PAYMENTS)
                        ? "Same event, and the other reached the right"
                        : "Same event, and no listener");

        assertBooked(channel, "first");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void aMessageResentWithTheRightOrderIdIsBookedOnce_ifTheTypoHitAnotherOrder(ChannelId channel) {
        startReceivers(channel, order);
        startReceivers(channel, "stranger-" + order);
        publish(channel, "stranger-" + order, "mistyped", "DONE");
        long corrected = publish(channel, order, "corrected", "PARKED");

        follow(
                corrected,
                channel.equals(PAYMENTS)
                        ? "Same event, still needed, and the other reached the wrong"
                        : "Same event, and a listener");

        assertBooked(channel, "mistyped", "corrected");
    }

    @ParameterizedTest
    @MethodSource("channelsAndStates")
    void aMessageResentWithTheRightOrderIdIsBookedOnce_andTheTypoNever(ChannelId channel, MessageState state) {
        startReceivers(channel, order);
        long mistyped = leave(publish(channel, "next-" + order, "mistyped", "WAITING"), state);
        long corrected = publish(channel, order, "corrected", "PARKED");

        assertThat(diagnosis(corrected).cause()).contains("which can still be delivered");
        follow(corrected, OTHER_IS_WRONG);
        startReceivers(channel, "next-" + order);

        assertThat(message(mistyped).state()).isEqualTo(MessageState.DISCARDED);
        assertBooked(channel, "corrected");
    }

    @ParameterizedTest
    @MethodSource("channelsAndStates")
    void anUndeliveredOriginalIsBookedOnce_ifItsDuplicateIsWrong(ChannelId channel, MessageState state) {
        long first = leave(publish(channel, order, "first", "WAITING"), state);
        long wrong = publish(channel, order, "wrong", "PARKED");

        whilePaused(channel, () -> {
            follow(wrong, OTHER_IS_RIGHT);
            startReceivers(channel, order);
        });

        awaitDelivery(first);
        assertBooked(channel, "first");
    }

    /** A channel may discard what expires, so the copy that is kept must not be about to. */
    @ParameterizedTest
    @MethodSource("channels")
    void aWaitingOriginalGetsANewTimeToLive_ifItsDuplicateIsDiscarded(ChannelId channel) {
        long first = publish(channel, order, "first", "WAITING");
        long wrong = publish(channel, order, "wrong", "PARKED");
        OffsetDateTime formerExpiry = message(first).expiresAt();

        whilePaused(channel, () -> {
            follow(wrong, OTHER_IS_RIGHT);
            assertThat(message(first).state()).as("retried").isEqualTo(MessageState.OPEN);
        });

        lab.inbox.messageInState(message(first).messageId(), "WAITING");
        assertThat(message(first).expiresAt()).isAfter(formerExpiry);
        whilePaused(channel, () -> startReceivers(channel, order));
        awaitDelivery(first);
        assertBooked(channel, "first");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void aCorrectedMessageIsNotRetried_ifTheOtherWasDeliveredAfterTheOperatorReadTheAdvice(ChannelId channel) {
        long wrong = publish(channel, order, "wrong", "WAITING");
        long corrected = publish(channel, order, "corrected", "PARKED");
        Diagnosis read = diagnosis(corrected);
        whilePaused(channel, () -> startReceivers(channel, order));
        awaitDelivery(wrong);

        follow(corrected, read, OTHER_IS_WRONG);

        assertThat(diagnosis(corrected).cause()).contains("which was delivered");
        assertBooked(channel, "wrong");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void theLastCopyIsKept_ifTheRightOneWasDiscardedAfterTheOperatorReadTheAdvice(ChannelId channel) {
        long right = publish(channel, order, "first", "WAITING");
        long wrong = publish(channel, order, "wrong", "PARKED");
        Diagnosis read = diagnosis(wrong);
        leave(right, MessageState.DISCARDED);
        startReceivers(channel, order);

        follow(wrong, read, OTHER_IS_RIGHT);
        follow(wrong, "This one is wrong");

        assertBooked(channel, "edited");
    }

    @Test
    void theLastCopyIsKept_ifAColleagueHasDiscardedTheParkedOneAfterTheOperatorReadTheAdvice() {
        long wrong = publish(PAYMENTS, order, "wrong", "WAITING");
        long right = publish(PAYMENTS, order, "right", "PARKED");
        Diagnosis read = diagnosis(right);
        leave(right, MessageState.DISCARDED);

        follow(right, read, OTHER_IS_WRONG);

        assertThat(message(wrong).state()).isEqualTo(MessageState.WAITING);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOtherCopyIsNotRetried_ifAColleagueDeliversThisOneJustBeforeItsDiscard(boolean entered) {
        String instance = start("billing", order);
        long other = leave(publish(PAYMENTS, "mistyped-" + order, "first", "WAITING"), MessageState.PARKED);
        long copy = entered ? enter(PAYMENTS, instance, "PARKED") : publish(PAYMENTS, order, "second", "PARKED");

        follow(
                copy,
                diagnosis(copy),
                entered ? "Same event, still needed" : OTHER_IS_RIGHT,
                () -> act("retry this one", copy));

        assertThat(message(other).state()).isEqualTo(MessageState.PARKED);
        assertBooked(PAYMENTS, entered ? "entered" : "second");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBroadcastIsKeptForALaterListener(boolean removed) {
        String early = start("listening", order);
        long delivered = publish(BROADCASTS, order, "first", "DONE");
        long copy = publish(BROADCASTS, order, "second", "PARKED");
        if (removed) {
            remove(delivered);
        } else {
            publish(BROADCASTS, order, "third", "PARKED");
        }

        assertThat(diagnosis(copy).choices())
                .filteredOn(choice -> choice.contains(": discard this one"))
                .hasSize(2)
                .allSatisfy(choice -> assertThat(choice).contains("start events that need it now or later"));
        lab.node.engine.getRuntimeService().deleteProcessInstance(early, "finished");
        start("listening", order);
        follow(copy, removed ? "Same event, and they show" : "Same event, still needed");

        assertThat(notes).containsExactly("first", "second");
    }

    @Test
    void aPaymentIsBookedOnce_ifAnUnlistedCopyWaitsUnderAnotherReference() {
        long wrong = publish(PAYMENTS, order, "wrong", "WAITING");
        long corrected = publish(PAYMENTS, order, "corrected", "PARKED");
        reference += "-new";
        long unlisted = publish(PAYMENTS, order, "sent again", "WAITING");

        assertThat(diagnosis(corrected).copies())
                .extracting(Diagnosis.Copy::row)
                .containsExactly(wrong);
        assertThat(diagnosis(corrected).nextStep()).containsSubsequence("not listed here", "Resolve a conflict");
        // The manual's steps for several copies.
        leave(wrong, MessageState.DISCARDED);
        leave(unlisted, MessageState.DISCARDED);
        startReceivers(PAYMENTS, order);
        act("retry this one", corrected);

        assertBooked(PAYMENTS, "corrected");
    }

    @Test
    void aSecondInstalmentIsBooked_ifTheFirstWasDiscarded() {
        leave(publish(PAYMENTS, order, "first", "WAITING"), MessageState.DISCARDED);
        long second = publish(PAYMENTS, order, "second", "PARKED");
        startReceivers(PAYMENTS, order);

        follow(second, SEPARATE);

        assertBooked(PAYMENTS, "second");
    }

    @Test
    void anEnteredPaymentIsBookedOnce_ifTheOperatorMayNotEditTheWrongPublishedOne() {
        String instance = start("billing", order);
        long mistyped = publish(PAYMENTS, "mistyped-" + order, "mistyped", "WAITING");
        long entry = enter(PAYMENTS, instance, "PARKED");

        assertThat(diagnosis(entry).nextStep()).containsSubsequence("you may not edit", "Resolve a conflict");
        // The manual's steps for keeping the entered copy.
        leave(mistyped, MessageState.DISCARDED);
        act("retry this one", entry);

        assertBooked(PAYMENTS, "entered");
    }

    @Test
    void theOperatorChoosesWhichOfTwoEnteredMessagesToKeep() {
        String instance = start("billing", order);
        String stranger = start("billing", "stranger-" + order);
        inbox.pause(PAYMENTS, ChannelPause.Scope.DELIVERY, "erika", "maintenance");
        long right = enter(PAYMENTS, instance, "OPEN");
        order = "stranger-" + order;
        long wrong = enter(PAYMENTS, stranger, "PARKED");
        String cause = diagnosis(wrong).cause();
        String advice = diagnosis(wrong).nextStep();
        leave(wrong, MessageState.DISCARDED);
        inbox.resume(PAYMENTS, "erika", "done");

        assertThat(cause).contains("unless its wait has ended");
        assertThat(advice).contains("a right one if there is one", "Check that it can still be delivered");
        awaitDelivery(right);
        assertThat(bookings).containsExactly(message(right).correlationKey());
    }

    @ParameterizedTest
    @MethodSource("channels")
    void theLastCopyIsBookedOnce_ifTheOtherWasDiscarded(ChannelId channel) {
        startReceivers(channel, order);
        leave(publish(channel, "mistyped-" + order, "mistyped", "WAITING"), MessageState.DISCARDED);
        long corrected = publish(channel, order, "corrected", "PARKED");

        assertThat(diagnosis(corrected).cause()).contains("which was discarded");
        follow(corrected, "This one is right");

        assertBooked(channel, "corrected");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void aWrongLastCopyIsBookedOnceAfterItsEdit(ChannelId channel) {
        leave(publish(channel, order, "first", "WAITING"), MessageState.DISCARDED);
        long wrong = publish(channel, order, "wrong", "PARKED");
        startReceivers(channel, order);

        follow(wrong, "This one is wrong");

        assertBooked(channel, "edited");
    }

    /** The inbox can't link the corrected message, which has another deduplication key and came before the repeat. */
    @ParameterizedTest
    @MethodSource("channelsAndEndsOfAnOriginal")
    void aRepeatIsNotBooked_ifACorrectedMessageHasReplacedItsOriginal(ChannelId channel, MessageState state) {
        startReceivers(channel, order);
        String original = reference;
        leave(publish(channel, "mistyped-" + order, "mistyped", "WAITING"), state);
        reference += "-new";
        publish(channel, order, "corrected", "DONE");
        reference = original;
        long repeat = publish(channel, "mistyped-" + order, "mistyped again", "PARKED");

        assertThat(diagnosis(repeat).copies()).extracting(Diagnosis.Copy::state).containsExactly(state);
        assertThat(diagnosis(repeat).choices())
                .filteredOn(choice -> choice.contains("retry") && !choice.startsWith(SEPARATE))
                .isNotEmpty()
                .allSatisfy(choice -> assertThat(choice).contains("still needed"))
                .allMatch(
                        choice -> choice.contains("even one that has already received") == channel.equals(BROADCASTS));
        follow(repeat, NOT_NEEDED);

        assertThat(message(repeat).state()).isEqualTo(MessageState.DISCARDED);
        assertBooked(channel, "corrected");
    }

    @Test
    void theAdviceWarnsThatAnEditIntoTheDiscardedMessageLosesTheLastCopy() {
        leave(publish(PAYMENTS, order, "first", "WAITING"), MessageState.DISCARDED);
        long wrong = publish(PAYMENTS, order, "wrong", "PARKED");

        assertThat(diagnosis(wrong).nextStep()).contains("Don't make it an exact copy of the other");
        inbox.editAndRetry(message(wrong).seen(), body(order, "first").getBytes(UTF_8), Map.of(), "erika", "as first");

        assertThat(message(wrong).state()).isEqualTo(MessageState.DISCARDED);
    }

    @ParameterizedTest
    @MethodSource("channels")
    void aCopyIsNotBookedAgain_ifTheOtherWasDeliveredAndIsGone(ChannelId channel) {
        startReceivers(channel, order);
        long first = publish(channel, order, "first", "DONE");
        long copy = publish(channel, order, "second", "PARKED");
        remove(first);

        assertThat(diagnosis(copy).cause()).contains("whose outcome is no longer known");
        assertThat(diagnosis(copy).copies()).isEmpty();
        follow(copy, "Same event, and your own systems show that");

        assertBooked(channel, "first");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void aCopyIsBookedOnce_ifTheOtherWasDiscardedAndIsGone(ChannelId channel) {
        long first = leave(publish(channel, order, "first", "WAITING"), MessageState.DISCARDED);
        long copy = publish(channel, order, "second", "PARKED");
        remove(first);
        startReceivers(channel, order);

        follow(copy, "Same event, and they show that");

        assertBooked(channel, "second");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void twoInstalmentsAreBothBooked_ifTheFirstWasDelivered(ChannelId channel) {
        startReceivers(channel, order);
        publish(channel, order, "first", "DONE");

        follow(publish(channel, order, "second", "PARKED"), SEPARATE);

        assertBooked(channel, "first", "second");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void twoInstalmentsAreBothBooked_ifTheFirstStillWaits(ChannelId channel) {
        publish(channel, order, "first", "WAITING");
        long second = publish(channel, order, "second", "PARKED");

        whilePaused(channel, () -> {
            follow(second, SEPARATE);
            startReceivers(channel, order);
        });

        awaitDelivery(second);
        assertBooked(channel, "first", "second");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void twoInstalmentsAreBothBooked_ifTheFirstIsGone(ChannelId channel) {
        startReceivers(channel, order);
        long first = publish(channel, order, "first", "DONE");
        long second = publish(channel, order, "second", "PARKED");
        remove(first);

        follow(second, SEPARATE);

        assertBooked(channel, "first", "second");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void aCopyThatNobodyShouldGetIsNeverBooked(ChannelId channel) {
        leave(publish(channel, order, "first", "WAITING"), MessageState.DISCARDED);
        long copy = publish(channel, order, "second", "PARKED");

        follow(copy, NOT_NEEDED);
        startReceivers(channel, order);

        assertThat(message(copy).state()).isEqualTo(MessageState.DISCARDED);
        assertBooked(channel);
    }

    /** The key has the characters that SQL's LIKE treats specially. Another key begins with it. */
    @ParameterizedTest
    @MethodSource("channels")
    void aThirdCopyIsNotTakenForTheLast_ifTheFirstWasDiscardedAndTheSecondDelivered(ChannelId channel) {
        reference = "R_%!" + tests + "#2";
        publish(channel, "other-" + order, "unrelated", "WAITING");
        reference = "R_%!" + tests;
        startReceivers(channel, order);
        leave(publish(channel, "mistyped-" + order, "mistyped", "WAITING"), MessageState.DISCARDED);
        long second = publish(channel, order, "second", "PARKED");
        follow(second, "This one is right");
        long third = publish(channel, "retyped-" + order, "third", "PARKED");

        assertThat(diagnosis(third).copies()).extracting(Diagnosis.Copy::row).containsExactly(second);
        follow(
                third,
                channel.equals(PAYMENTS)
                        ? "Same event, and the other reached the right"
                        : "Same event, and no listener");

        assertBooked(channel, "second");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void oneOfThreeUndeliveredCopiesIsBookedOnce(ChannelId channel) {
        startReceivers(channel, order);
        long first = publish(channel, "next-" + order, "first", "WAITING");
        long second = publish(channel, order, "second", "PARKED");
        long third = publish(channel, order, "third", "PARKED");

        assertThat(diagnosis(third).copies()).extracting(Diagnosis.Copy::row).containsExactly(first, second);
        assertThat(diagnosis(third).nextStep())
                .contains("a right one if there is one", "no copy has meanwhile reached")
                .containsSubsequence("park it if it is wrong and open", "discard the other undelivered copies")
                .doesNotContain("a copy reached");
        follow(third, "Same event, still needed");
        startReceivers(channel, "next-" + order);

        assertThat(Stream.of(first, second).map(row -> message(row).state())).containsOnly(MessageState.DISCARDED);
        assertBooked(channel, "third");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void noCopyIsLeftWaiting_ifOneOfThreeWasDelivered(ChannelId channel) {
        startReceivers(channel, order);
        long first = publish(channel, "next-" + order, "first", "WAITING");
        act("retry this one", publish(channel, order, "second", "PARKED"));
        long third = publish(channel, order, "third", "PARKED");

        follow(third, "Same event, and a copy reached");
        startReceivers(channel, "next-" + order);

        assertThat(Stream.of(first, third).map(row -> message(row).state())).containsOnly(MessageState.DISCARDED);
        assertBooked(channel, "second");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void aSecondInstalmentIsBooked_ifARepeatOfTheDeliveredFirstIsDiscarded(ChannelId channel) {
        startReceivers(channel, order);
        publish(channel, order, "first", "DONE");
        long repeat = publish(channel, order, "first again", "PARKED");
        long second = publish(channel, order, "second", "PARKED");
        separateEvents.add(second);

        follow(repeat, "Same event, and a copy reached");

        assertThat(message(second).state()).isEqualTo(MessageState.PARKED);
        follow(second, SEPARATE);
        assertBooked(channel, "first", "second");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void aSecondInstalmentIsBooked_ifOneOfTwoUndeliveredCopiesOfTheFirstIsKept(ChannelId channel) {
        startReceivers(channel, order);
        publish(channel, "mistyped-" + order, "mistyped", "WAITING");
        long corrected = publish(channel, order, "first", "PARKED");
        long second = publish(channel, order, "second", "PARKED");
        separateEvents.add(second);

        follow(corrected, "Same event, still needed");

        assertThat(message(second).state()).isEqualTo(MessageState.PARKED);
        follow(second, SEPARATE);
        assertBooked(channel, "first", "second");
    }

    @Test
    void aCopyIsNotTakenForTheLast_ifThePaymentWasResentWithANewReference() {
        startReceivers(PAYMENTS, order);
        leave(publish(PAYMENTS, "mistyped-" + order, "mistyped", "WAITING"), MessageState.DISCARDED);
        long copy = publish(PAYMENTS, order, "second", "PARKED");
        reference += "-new";
        publish(PAYMENTS, order, "resent", "DONE");

        follow(copy, "Same event, and the other reached the right");

        assertBooked(PAYMENTS, "resent");
    }

    @Test
    void theOtherMessageIsNotSaidToBeGone_ifTheDeduplicationKeyIsTooLongToFindIt() {
        reference += "x".repeat(200);
        long first = publish(PAYMENTS, order, "first", "WAITING");
        long copy = publish(PAYMENTS, order, "second", "PARKED");

        assertThat(diagnosis(copy).cause())
                .contains("Its last error names the first")
                .doesNotContain("no longer");
        assertThat(diagnosis(copy).nextStep()).startsWith("Your own systems show that no other message");
        assertThat(diagnosis(copy).nextStep()).contains("Then discard the other undelivered copies");
        assertThat(message(copy).error()).contains("row " + first);
    }

    @Test
    void theDeadLetterJobHasTheAdviceOfTheDiagnosis() {
        String instance = startReceivers(PAYMENTS, order).get(0);
        long first = publish(PAYMENTS, order, "first", "DONE");
        long copy = publish(PAYMENTS, order, "second", "PARKED");

        Jobs jobs = new Jobs(lab);
        String report = jobs.management()
                .getDeadLetterJobExceptionStacktrace(jobs.deadLetter(copy).getId())
                .replaceAll("\\s+", " ");

        assertThat(report)
                .contains(diagnosis(copy).cause(), "Check in the console that it still holds")
                .contains("Row " + first + ", event paid, key " + order + ": delivered to " + instance)
                .contains(diagnosis(copy).choices());
    }

    @ParameterizedTest
    @MethodSource("channels")
    void aMistypedMessageIsCorrectedAndBookedOnce_ifAnOperatorEntersItsPaymentAsWell(ChannelId channel) {
        String instance = startReceivers(channel, order).get(0);
        publish(channel, "mistyped-" + order, "mistyped", "WAITING");
        long entry = enter(channel, instance, "PARKED");

        follow(entry, "Same event");

        assertBooked(channel, "edited");
    }

    /** The console has no button that edits an open message. */
    @Test
    void anOpenMessageIsParkedBeforeItIsEdited() {
        String instance = start("billing", order);
        long mistyped = publish(PAYMENTS, "mistyped-" + order, "mistyped", "WAITING");

        whilePaused(PAYMENTS, () -> {
            act("retry this one", mistyped);
            long entry = enter(PAYMENTS, instance, "PARKED");
            assertThat(diagnosis(entry).nextStep()).contains("first park the other if it is wrong");
            leave(mistyped, MessageState.PARKED);
            leave(entry, MessageState.DISCARDED);
            act("edit the other", mistyped);
        });

        awaitDelivery(mistyped);
        assertBooked(PAYMENTS, "edited");
    }

    @Test
    void theRealPaymentIsBookedOnce_ifAnEnteredCopyWithAnotherReferenceIsParked() {
        String instance = start("billing", order);
        inbox.pause(PAYMENTS, ChannelPause.Scope.DELIVERY, "erika", "maintenance");
        byte[] guessed = body(order, "entered").replace("R-", "guessed-").getBytes(UTF_8);
        inbox.enter(PAYMENTS, "phoned", guessed, Map.of(), "erika", "by phone");
        lab.node.engine.getRuntimeService().deleteProcessInstance(instance, "to be started again");
        inbox.resume(PAYMENTS, "erika", "done");
        long entry = lab.inbox
                .messageInState(InboxMessage.ENTERED + "phoned", "WAITING")
                .id();
        leave(entry, MessageState.PARKED);
        long real = publish(PAYMENTS, order, "real", "WAITING");

        assertThat(inbox.diagnose(real).orElseThrow().nextStep())
                .contains(
                        "neither was delivered, first discard the entered message",
                        "edit this one if it is wrong",
                        "Its time to live ends");
        leave(entry, MessageState.DISCARDED);
        byte[] corrected = body(order, "corrected").getBytes(UTF_8);
        Lab.eventually(
                "the edit is accepted",
                () -> inbox.editAndRetry(message(real).seen(), corrected, Map.of(), "erika", "wrong note")
                        instanceof RepairResult.Done);
        start("billing", order);
        lab.inbox.messageInState(message(real).messageId(), "DONE");

        assertThat(bookings).containsExactly(order);
    }

    @ParameterizedTest
    @MethodSource("channels")
    void theRealMessageIsBookedOnce_ifTheManuallyEnteredCopyWasNotDelivered(ChannelId channel) {
        String instance = startReceivers(channel, order).get(0);
        whilePaused(channel, () -> leave(enter(channel, instance, "OPEN"), MessageState.PARKED));
        long real = publish(channel, order, "real", "PARKED");

        assertThat(diagnosis(real).nextStep())
                .as("an entered message may be undeliverable, so it is never the one to keep")
                .doesNotContain(OTHER_IS_RIGHT);
        follow(real, "Same event");

        assertBooked(channel, "real");
    }

    @Test
    void retryingAKeylessBroadcastReachesTheInstancesThatItsManuallyEnteredCopyMissed() {
        List<String> orders = List.of("B-1", "B-2", "B-3", "B-4", "B-5");
        List<String> instances =
                orders.stream().map(each -> start("shipping", each)).toList();
        enter(RELEASES, instances.get(0), "DONE");
        long real = publish(RELEASES, order, "real", "PARKED");
        assertThat(bookings).containsExactly("B-1");

        assertThat(diagnosis(real).copies().get(0).instances()).containsExactly(instances.get(0));
        assertThat(diagnosis(real).nextStep())
                .contains("all waiting listeners, even one that has already received a copy");
        follow(real, "Same event, and a listener still needs it");

        assertThat(bookings).containsExactlyInAnyOrderElementsOf(orders);
    }

    @Test
    void theRetryOfAnEnteredBroadcastIsSaidToReachOneListener() {
        String first = start("listening", "mistyped-" + order);
        publish(BROADCASTS, "mistyped-" + order, "mistyped", "DONE");
        long entry = enter(BROADCASTS, startReceivers(BROADCASTS, order).get(0), "PARKED");

        assertThat(diagnosis(entry).copies().get(0).instances()).containsExactly(first);
        assertThat(diagnosis(entry).nextStep()).contains("An entered broadcast reaches only one listener");
        follow(entry, "Same event, and a listener still needs it");

        assertThat(notes).containsExactly("mistyped", "entered");
    }

    private void follow(long row, String situation) {
        follow(row, diagnosis(row), situation);
    }

    private void follow(long row, Diagnosis diagnosis, String situation) {
        follow(row, diagnosis, situation, () -> {});
    }

    /** Takes the one choice that begins with the given words, and does what it says, in its order. */
    private void follow(long row, Diagnosis diagnosis, String situation, Runnable beforeTheFirstAction) {
        List<String> choices = diagnosis.choices().stream()
                .filter(choice -> choice.startsWith(situation))
                .toList();
        assertThat(choices).as("%s in: %s", situation, diagnosis.nextStep()).hasSize(1);
        String action = choices.get(0).substring(choices.get(0).indexOf(':'));
        if (action.contains("reload this page") && !stillHolds(row, action)) {
            return;
        }
        List<Long> others = diagnosis.copies().stream()
                .filter(copy -> !action.contains("undelivered") || copy.state() != MessageState.DONE)
                .map(Diagnosis.Copy::row)
                .filter(other -> !action.contains("separate event") || !separateEvents.contains(other))
                .toList();
        beforeTheFirstAction.run();
        Matcher step = STEP.matcher(action);
        while (step.find()) {
            String words = step.group().toLowerCase(Locale.ROOT);
            for (long target : words.endsWith("the other") ? others : List.of(row)) {
                if (!act(words, target)) {
                    assertThat(action.substring(step.end()))
                            .contains("Only if that succeeds, and no copy has meanwhile reached");
                    return;
                }
            }
            if (words.startsWith("edit")) {
                return;
            }
        }
    }

    /** Returns whether the reloaded page shows that the message to keep can still be delivered. */
    private boolean stillHolds(long row, String action) {
        return action.contains("If this one is still parked")
                ? message(row).state() == MessageState.PARKED
                : diagnosis(row).cause().contains("can still be delivered");
    }

    /** Returns whether the action has succeeded. Unless its channel is paused, a retried message is delivered. */
    private boolean act(String words, long row) {
        if (message(row).state().successors().isEmpty()) {
            return false;
        } else if (words.startsWith("discard")) {
            leave(row, MessageState.DISCARDED);
            return true;
        }
        byte[] edited = body(order, "edited").getBytes(UTF_8);
        Lab.eventually(
                words,
                () -> (words.startsWith("edit")
                                ? inbox.editAndRetry(message(row).seen(), edited, Map.of(), "erika", "wrong")
                                : inbox.retry(message(row).seen(), "erika"))
                        instanceof RepairResult.Done);
        if (inbox.pauses().isEmpty()) {
            awaitDelivery(row);
        }
        return true;
    }

    private Diagnosis diagnosis(long row) {
        assertThat(message(row).reason()).isEqualTo("DUPLICATE_CONFLICT");
        Diagnosis diagnosis = inbox.diagnose(row).orElseThrow();
        if (message(row).channel().equals(PAYMENTS)) {
            assertThat(diagnosis.cause() + diagnosis.nextStep()).doesNotContain("broadcast", "listener");
        }
        assertThat(diagnosis.nextStep()).isEqualTo(String.join(" ", diagnosis.choices()));
        return diagnosis;
    }

    /** Checks that each receiver has booked these messages once. */
    private void assertBooked(ChannelId channel, String... expected) {
        assertThat(notes)
                .containsExactlyElementsOf(Stream.of(expected)
                        .flatMap(note -> Collections.nCopies(receivers(channel), note).stream())
                        .toList());
    }

    private static int receivers(ChannelId channel) {
        return channel.equals(BROADCASTS) ? 2 : 1;
    }

    /** Starts the instances that wait for an order's messages. */
    private List<String> startReceivers(ChannelId channel, String orderId) {
        return Stream.generate(() -> start(channel.equals(BROADCASTS) ? "listening" : "billing", orderId))
                .limit(receivers(channel))
                .toList();
    }

    private void awaitDelivery(long row) {
        lab.inbox.messageInState(message(row).messageId(), "DONE");
    }

    /** Keeps a broadcast from reaching the first listener before the second has started. */
    private void whilePaused(ChannelId channel, Runnable steps) {
        inbox.pause(channel, ChannelPause.Scope.DELIVERY, "erika", "maintenance");
        try {
            steps.run();
        } finally {
            inbox.resume(channel, "erika", "done");
        }
    }

    /** Removes a finished message, as retention does. */
    private void remove(long row) {
        lab.inbox.sql("delete from FLW_PUBSUB_DEDUP where MESSAGE_ID_ = '"
                + message(row).messageId() + "'");
        assertThat(lab.inbox.sql("delete from FLW_PUBSUB_INBOX where ID_ = " + row))
                .isOne();
    }

    /**
     * Parks or discards a message as needed to reach the given state. Tries again if the relay has changed the row
     * meanwhile.
     */
    private long leave(long row, MessageState state) {
        Lab.eventually("the message is " + state, () -> {
            if (state == MessageState.PARKED) {
                inbox.park(message(row).seen(), "erika", "doubtful");
            } else if (state == MessageState.DISCARDED) {
                inbox.discard(message(row).seen(), "erika", "wrong");
            }
            return message(row).state() == state;
        });
        return row;
    }

    private InboxMessage message(long row) {
        return inbox.get(row).orElseThrow();
    }

    private String start(String process, String orderId) {
        return lab.startProcess(process, Map.of("orderId", orderId));
    }

    private long publish(ChannelId channel, String orderId, String note, String state) {
        return lab.inbox
                .messageInState(lab.publish(channel.key(), body(orderId, note)), state)
                .id();
    }

    private long enter(ChannelId channel, String instance, String state) {
        String wait = inbox.search(instance).waiting().get(0).subscription();
        String id = inbox.draft(instance, wait, channel, Map.of()).orElseThrow().id();
        assertThat(inbox.enter(channel, id, body(order, "entered").getBytes(UTF_8), Map.of(), "erika", "by phone"))
                .isInstanceOf(RepairResult.Done.class);
        return lab.inbox.messageInState(InboxMessage.ENTERED + id, state).id();
    }

    /**
     * Returns a message body. All messages of one test have the same {@code reference}, which is the deduplication key.
     */
    private String body(String orderId, String note) {
        return "{\"orderId\": \"%s\", \"reference\": \"%s\", \"note\": \"%s\"}".formatted(orderId, reference, note);
    }

    private void deployChannel(ChannelId channel, boolean correlated, String morePolicy) {
        String key = channel.key();
        lab.node.deployEvents(Map.of(
                key + ".event",
                """
                {"key": "%s", "payload": [{"name": "orderId", "type": "string", "correlationParameter": %s},
                  {"name": "reference", "type": "string"}, {"name": "note", "type": "string"}]}
                """
                        .formatted(key, correlated)));
        lab.channel(
                key,
                "{\"deduplication\": {\"key\": \"payload:reference\"}" + morePolicy + "}",
                "{\"fixedValue\": \"" + key + "\"}");
        Lab.eventually("deployed", () -> inbox.inboundChannels().contains(channel));
    }

    private static String waitFor(String id, String event, String correlation) {
        return """
                <receiveTask id="%s"><extensionElements>
                  <flowable:eventType>%s</flowable:eventType>%s
                </extensionElements></receiveTask>
                """
                .formatted(id, event, correlation);
    }
}
