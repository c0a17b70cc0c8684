package io.github.flowablepubsub.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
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
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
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
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConflictAdviceTest {

    private static final ChannelId PAYMENTS = new ChannelId("paid", "");
    private static final ChannelId RELEASES = new ChannelId("released", "");
    private static final ChannelId BROADCASTS = new ChannelId("announced", "");

    private static final String SEPARATE = "Separate events";
    private static final String NOT_NEEDED = "Delivered another way, or not needed";
    private static final String SAME = "Same event:";
    private static final String ARRIVED = "Same event, and ";
    private static final String SAME_AND_NEEDED = "Same event, still needed";
    private static final String NEEDED = "Separate events, or still needed";
    private static final String LAST = "Still needed";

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

    /** Whether the operator knows that the message to deliver has wrong content. */
    private boolean needsEdit;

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
        needsEdit = false;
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
        follow(copy, ARRIVED);

        assertBooked(channel, "first");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void aCorrectionIsBookedIfTheTypoHitAnotherOrder(ChannelId channel) {
        startReceivers(channel, order);
        startReceivers(channel, "stranger-" + order);
        publish(channel, "stranger-" + order, "mistyped", "DONE");
        long corrected = publish(channel, order, "corrected", "PARKED");

        follow(corrected, NEEDED);

        assertBooked(channel, "mistyped", "corrected");
    }

    @ParameterizedTest
    @MethodSource("channelsAndStates")
    void aKeptCorrectionIsBookedInsteadOfTheTypo(ChannelId channel, MessageState state) {
        startReceivers(channel, order);
        long mistyped = leave(publish(channel, "next-" + order, "mistyped", "WAITING"), state);
        long corrected = publish(channel, order, "corrected", "PARKED");

        assertThat(diagnosis(corrected).cause()).contains("which can still be delivered");
        follow(corrected, SAME);
        startReceivers(channel, "next-" + order);

        assertThat(message(mistyped).state()).isEqualTo(MessageState.DISCARDED);
        assertBooked(channel, "corrected");
    }

    @ParameterizedTest
    @MethodSource("channelsAndStates")
    void aKeptOriginalIsBookedOnce(ChannelId channel, MessageState state) {
        long first = leave(publish(channel, order, "first", "WAITING"), state);
        long wrong = publish(channel, order, "wrong", "PARKED");

        whilePaused(channel, () -> {
            follow(wrong, SAME, first);
            startReceivers(channel, order);
        });

        awaitDelivery(first);
        assertBooked(channel, "first");
    }

    /** A channel may discard what expires, so the copy that is kept must not be about to. */
    @ParameterizedTest
    @MethodSource("channels")
    void aKeptOriginalGetsANewTimeToLive(ChannelId channel) {
        long first = publish(channel, order, "first", "WAITING");
        long wrong = publish(channel, order, "wrong", "PARKED");
        OffsetDateTime formerExpiry = message(first).expiresAt();

        whilePaused(channel, () -> {
            follow(wrong, SAME, first);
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
    void nothingIsKeptIfTheOtherWasDeliveredMeanwhile(ChannelId channel) {
        long wrong = publish(channel, order, "wrong", "WAITING");
        long corrected = publish(channel, order, "corrected", "PARKED");
        Page read = page(corrected);
        whilePaused(channel, () -> startReceivers(channel, order));
        awaitDelivery(wrong);

        assertThat(follow(read, SAME, corrected)).isFalse();

        assertThat(diagnosis(corrected).cause()).contains("which was delivered");
        assertBooked(channel, "wrong");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void theLastCopySurvivesIfTheOtherWasDiscardedMeanwhile(ChannelId channel) {
        long right = publish(channel, order, "first", "WAITING");
        long wrong = publish(channel, order, "wrong", "PARKED");
        Page read = page(wrong);
        leave(right, MessageState.DISCARDED);
        startReceivers(channel, order);

        assertThat(follow(read, SAME, right)).isFalse();
        needsEdit = true;
        follow(wrong, LAST);

        assertBooked(channel, "edited");
    }

    @Test
    void theLastCopySurvivesIfThisOneWasDiscardedMeanwhile() {
        long wrong = publish(PAYMENTS, order, "wrong", "WAITING");
        long right = publish(PAYMENTS, order, "right", "PARKED");
        Page read = page(right);
        leave(right, MessageState.DISCARDED);

        assertThat(follow(read, SAME, right)).isFalse();

        assertThat(message(wrong).state()).isEqualTo(MessageState.WAITING);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothingIsKeptIfThisOneWasDeliveredMeanwhile(boolean entered) {
        String instance = start("billing", order);
        long other = leave(publish(PAYMENTS, "mistyped-" + order, "first", "WAITING"), MessageState.PARKED);
        long copy = entered ? enter(PAYMENTS, instance, "PARKED") : publish(PAYMENTS, order, "second", "PARKED");

        Page read = page(copy);
        retry(copy);

        assertThat(follow(read, SAME, other)).isFalse();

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
                .filteredOn(choice -> choice.contains(": discard"))
                .singleElement()
                .asString()
                .contains("nobody needs it, now or later");
        lab.node.engine.getRuntimeService().deleteProcessInstance(early, "finished");
        start("listening", order);
        follow(copy, removed ? NEEDED : SAME_AND_NEEDED);

        assertThat(notes).containsExactly("first", "second");
    }

    @Test
    void aSecondInstalmentIsBooked_ifTheFirstWasDiscarded() {
        leave(publish(PAYMENTS, order, "first", "WAITING"), MessageState.DISCARDED);
        long second = publish(PAYMENTS, order, "second", "PARKED");
        startReceivers(PAYMENTS, order);

        follow(second, LAST);

        assertBooked(PAYMENTS, "second");
    }

    @Test
    void theOperatorChoosesWhichOfTwoEnteredMessagesToKeep() {
        String instance = start("billing", order);
        String stranger = start("billing", "stranger-" + order);
        inbox.pause(PAYMENTS, ChannelPause.Scope.DELIVERY, "erika", "maintenance");
        long right = enter(PAYMENTS, instance, "OPEN");
        order = "stranger-" + order;
        long wrong = enter(PAYMENTS, stranger, "PARKED");
        String advice = diagnosis(wrong).nextStep();
        follow(wrong, SAME, right);
        inbox.resume(PAYMENTS, "erika", "done");

        assertThat(advice).contains("keep the correct one");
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
        follow(corrected, LAST);

        assertBooked(channel, "corrected");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void aWrongLastCopyIsBookedOnceAfterItsEdit(ChannelId channel) {
        leave(publish(channel, order, "first", "WAITING"), MessageState.DISCARDED);
        long wrong = publish(channel, order, "wrong", "PARKED");
        startReceivers(channel, order);

        needsEdit = true;
        follow(wrong, LAST);

        assertBooked(channel, "edited");
    }

    /** The inbox can't link the corrected message, which has another deduplication key and came before the repeat. */
    @ParameterizedTest
    @MethodSource("channelsAndEndsOfAnOriginal")
    void aRepeatOfAReplacedMessageIsNotBooked(ChannelId channel, MessageState state) {
        startReceivers(channel, order);
        String original = reference;
        leave(publish(channel, "mistyped-" + order, "mistyped", "WAITING"), state);
        reference += "-new";
        publish(channel, order, "corrected", "DONE");
        reference = original;
        long repeat = publish(channel, "mistyped-" + order, "mistyped again", "PARKED");

        assertThat(diagnosis(repeat).copies()).extracting(Diagnosis.Copy::state).containsExactly(state);
        follow(repeat, NOT_NEEDED);

        assertThat(message(repeat).state()).isEqualTo(MessageState.DISCARDED);
        assertBooked(channel, "corrected");
    }

    @Test
    void anEditIntoTheDiscardedMessageSaysHowToBookIt() {
        leave(publish(PAYMENTS, order, "first", "WAITING"), MessageState.DISCARDED);
        long wrong = publish(PAYMENTS, order, "wrong", "PARKED");
        startReceivers(PAYMENTS, order);

        assertThat(edit(wrong, body(order, "first"))).asString().contains("Refused", "if only by a space");
        edit(wrong, body(order, "first") + " ");

        awaitDelivery(wrong);
        assertBooked(PAYMENTS, "first");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void aCopyOfARemovedDeliveryIsNotBookedAgain(ChannelId channel) {
        startReceivers(channel, order);
        long first = publish(channel, order, "first", "DONE");
        long copy = publish(channel, order, "second", "PARKED");
        remove(first);

        assertThat(diagnosis(copy).cause()).contains("whose outcome is no longer known", "Only your own systems");
        assertThat(diagnosis(copy).copies()).isEmpty();
        follow(copy, ARRIVED);

        assertBooked(channel, "first");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void aCopyOfARemovedDiscardIsBookedOnce(ChannelId channel) {
        long first = leave(publish(channel, order, "first", "WAITING"), MessageState.DISCARDED);
        long copy = publish(channel, order, "second", "PARKED");
        remove(first);
        startReceivers(channel, order);

        follow(copy, NEEDED);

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
    void aThirdCopyIsComparedWithTheDeliveredSecond(ChannelId channel) {
        reference = "R_%!" + tests + "#2";
        publish(channel, "other-" + order, "unrelated", "WAITING");
        reference = "R_%!" + tests;
        startReceivers(channel, order);
        leave(publish(channel, "mistyped-" + order, "mistyped", "WAITING"), MessageState.DISCARDED);
        long second = publish(channel, order, "second", "PARKED");
        follow(second, LAST);
        long third = publish(channel, "retyped-" + order, "third", "PARKED");

        assertThat(diagnosis(third).copies()).extracting(Diagnosis.Copy::row).containsExactly(second);
        follow(third, ARRIVED);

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
        follow(third, SAME);
        startReceivers(channel, "next-" + order);

        assertThat(Stream.of(first, second).map(row -> message(row).state())).containsOnly(MessageState.DISCARDED);
        assertBooked(channel, "third");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void noCopyIsLeftWaiting_ifOneOfThreeWasDelivered(ChannelId channel) {
        startReceivers(channel, order);
        long first = publish(channel, "next-" + order, "first", "WAITING");
        retry(publish(channel, order, "second", "PARKED"));
        long third = publish(channel, order, "third", "PARKED");

        follow(third, ARRIVED);
        startReceivers(channel, "next-" + order);

        assertThat(Stream.of(first, third).map(row -> message(row).state())).containsOnly(MessageState.DISCARDED);
        assertBooked(channel, "second");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void discardingARepeatLeavesTheSecondInstalment(ChannelId channel) {
        startReceivers(channel, order);
        publish(channel, order, "first", "DONE");
        long repeat = publish(channel, order, "first again", "PARKED");
        long second = publish(channel, order, "second", "PARKED");
        separateEvents.add(second);

        follow(repeat, ARRIVED);

        assertThat(message(second).state()).isEqualTo(MessageState.PARKED);
        follow(second, SEPARATE);
        assertBooked(channel, "first", "second");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void keepingTheFirstInstalmentLeavesTheSecond(ChannelId channel) {
        startReceivers(channel, order);
        publish(channel, "mistyped-" + order, "mistyped", "WAITING");
        long corrected = publish(channel, order, "first", "PARKED");
        long second = publish(channel, order, "second", "PARKED");
        separateEvents.add(second);

        follow(corrected, SAME);

        assertThat(message(second).state()).isEqualTo(MessageState.PARKED);
        follow(second, SEPARATE);
        assertBooked(channel, "first", "second");
    }

    @Test
    void aCopyIsComparedWithAResendUnderAnotherReference() {
        startReceivers(PAYMENTS, order);
        leave(publish(PAYMENTS, "mistyped-" + order, "mistyped", "WAITING"), MessageState.DISCARDED);
        long copy = publish(PAYMENTS, order, "second", "PARKED");
        reference += "-new";
        publish(PAYMENTS, order, "resent", "DONE");

        follow(copy, ARRIVED);

        assertBooked(PAYMENTS, "resent");
    }

    @Test
    void aCopyWithAnOverlongDeduplicationKeyIsBookedOnce() {
        reference += "x".repeat(200);
        long first = publish(PAYMENTS, order, "first", "WAITING");
        long copy = publish(PAYMENTS, order, "second", "PARKED");

        assertThat(diagnosis(copy).cause())
                .contains("Its last error names the first")
                .doesNotContain("no longer");
        assertThat(diagnosis(copy).cause()).contains("Discard an unlisted copy before you retry");
        assertThat(message(copy).error()).contains("row " + first);
        leave(first, MessageState.DISCARDED);
        startReceivers(PAYMENTS, order);
        follow(copy, NEEDED);

        assertBooked(PAYMENTS, "second");
    }

    @Test
    void anEnteredInstalmentIsNotTakenForTheLastCopy() {
        enter(PAYMENTS, start("billing", order), "DONE");
        reference += "-second";
        leave(publish(PAYMENTS, "mistyped-" + order, "second", "WAITING"), MessageState.DISCARDED);
        long twin = publish(PAYMENTS, order, "second", "PARKED");
        long wrong = publish(PAYMENTS, order, "wrong", "PARKED");
        leave(twin, MessageState.DISCARDED);

        assertThat(edit(wrong, body(order, "second"))).isInstanceOf(RepairResult.Refused.class);
        edit(wrong, body(order, "second") + " ");

        awaitDelivery(wrong);
        assertBooked(PAYMENTS, "entered", "second");
    }

    @Test
    void anExpiredBroadcastsJobWarnsOfAnEnteredCopy() {
        ChannelId channel = new ChannelId("expiring", "");
        deployChannel(channel, true, ", \"cardinality\": \"all\", \"buffer\": {\"timeToLive\": \"PT0S\"}");

        assertThat(jobReport(publish(channel, order, "late", "PARKED")))
                .contains("it may be a copy: check its page in the console", "even those that have had a copy");
    }

    @Test
    void theDeadLetterJobPointsToKeepAndStatesNothingStale() {
        long first = publish(PAYMENTS, order, "first", "WAITING");
        long copy = publish(PAYMENTS, order, "second", "PARKED");

        assertThat(new Jobs(lab).deadLetter(copy).getExceptionMessage()).startsWith(order + " DUPLICATE_CONFLICT");
        assertThat(jobReport(copy))
                .contains("as row " + first + ",", "\"Keep this one\" in the console", "PubSubInboxService.keep")
                .containsSubsequence("the other was delivered", "discard this one", "moving or deleting this job")
                .doesNotContain("which can still be delivered");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void aMistypedMessageIsKeptAndEditedBesideAnEntry(ChannelId channel) {
        String instance = startReceivers(channel, order).get(0);
        long mistyped = publish(channel, "mistyped-" + order, "mistyped", "WAITING");
        long entry = enter(channel, instance, "PARKED");

        assertThat(diagnosis(entry).nextStep()).contains("keep the published one");
        assertThat(keep(page(entry), entry)).asString().contains("Refused", "Keep the published one");
        needsEdit = true;
        follow(entry, SAME, mistyped);

        assertBooked(channel, "edited");
    }

    /** The console has no button that edits an open message. */
    @Test
    void anOpenMessageIsParkedBeforeItIsEdited() {
        String instance = start("billing", order);
        long mistyped = publish(PAYMENTS, "mistyped-" + order, "mistyped", "WAITING");

        whilePaused(PAYMENTS, () -> {
            retry(mistyped);
            long entry = enter(PAYMENTS, instance, "PARKED");
            needsEdit = true;
            follow(entry, SAME, mistyped);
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

        assertThat(adviceAfterEntry(real))
                .contains(
                        "Entered row " + entry + " is undelivered. If this is the same event, discard that row.",
                        "edit this message if it is wrong",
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
    void aMessageThatWaitsAfterItsDeliveredEntryIsDiscarded(ChannelId channel) {
        long entry = enterWithGuessedReference(channel, MessageState.DONE);
        long real = publish(channel, order, "real", "WAITING");

        assertThat(adviceAfterEntry(real))
                .startsWith("Entered row " + entry + " was delivered. If this is the same event"
                        + (channel.equals(BROADCASTS) ? " and no other listener needs it" : "")
                        + ", discard this message. Otherwise retry it once parked.");
        remove(entry);
        assertThat(adviceAfterEntry(real))
                .contains("no longer in the inbox", "your own systems", "discard this message");
        leave(real, MessageState.DISCARDED);
        startReceivers(channel, order);

        assertThat(notes).containsExactly("entered");
    }

    @Test
    void anExpiredInstalmentIsRetriedAfterADeliveredEntry() {
        enterWithGuessedReference(PAYMENTS, MessageState.DONE);
        long instalment = publishExpired("instalment");

        assertThat(adviceAfterEntry(instalment)).endsWith("Otherwise retry it, and then its conflict.");
        start("billing", order);
        inbox.retry(message(instalment).seen(), "erika");
        Lab.eventually("its conflict", () -> "DUPLICATE_CONFLICT"
                .equals(message(instalment).reason()));
        retry(instalment);

        assertBooked(PAYMENTS, "entered", "instalment");
    }

    @Test
    void anExpiredMessageReplacesItsUndeliveredEntry() {
        long entry = enterWithGuessedReference(PAYMENTS, MessageState.PARKED);
        long real = publishExpired("real");

        assertThat(adviceAfterEntry(real)).contains("discard that row. Once that has succeeded, retry this message");
        leave(entry, MessageState.DISCARDED);
        start("billing", order);
        retry(real);

        assertBooked(PAYMENTS, "real");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void theRealMessageIsKeptBesideAnUndeliveredEntry(ChannelId channel) {
        String instance = startReceivers(channel, order).get(0);
        whilePaused(channel, () -> leave(enter(channel, instance, "OPEN"), MessageState.PARKED));
        long real = publish(channel, order, "real", "PARKED");

        assertThat(diagnosis(real).nextStep()).contains("keep the published one");
        follow(real, SAME);

        assertBooked(channel, "real");
    }

    @Test
    void aRetriedBroadcastReachesTheListenersThatItsEntryMissed() {
        List<String> orders = List.of("B-1", "B-2", "B-3", "B-4", "B-5");
        List<String> instances =
                orders.stream().map(each -> start("shipping", each)).toList();
        enter(RELEASES, instances.get(0), "DONE");
        long real = publish(RELEASES, order, "real", "PARKED");
        assertThat(bookings).containsExactly("B-1");

        assertThat(diagnosis(real).copies().get(0).instances()).containsExactly(instances.get(0));
        assertThat(diagnosis(real).cause()).contains("all waiting listeners, even those that have had a copy");
        follow(real, NEEDED);

        assertThat(bookings).containsExactlyInAnyOrderElementsOf(orders);
    }

    @Test
    void retryingAnEnteredBroadcastReachesOneListenerAsAdvised() {
        String first = start("listening", "mistyped-" + order);
        publish(BROADCASTS, "mistyped-" + order, "mistyped", "DONE");
        long entry = enter(BROADCASTS, startReceivers(BROADCASTS, order).get(0), "PARKED");

        assertThat(diagnosis(entry).copies().get(0).instances()).containsExactly(first);
        assertThat(diagnosis(entry).cause()).contains("Row " + entry + " was entered, and is for one instance only");
        follow(entry, NEEDED);

        assertThat(notes).containsExactly("mistyped", "entered");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void aKeptMessageStaysParkedIfACopyWasRemoved(ChannelId channel) {
        startReceivers(channel, order);
        long first = publish(channel, order, "first", "DONE");
        long second = publish(channel, order, "second", "PARKED");
        long third = publish(channel, order, "third", "PARKED");
        remove(first);

        assertThat(keep(page(third), second)).isEqualTo(new RepairResult.Done(second, MessageState.PARKED));
        follow(second, ARRIVED);

        assertBooked(channel, "first");
    }

    @ParameterizedTest
    @MethodSource("channels")
    void noCopyIsBookedIfAllAreUnneeded(ChannelId channel) {
        long first = publish(channel, order, "first", "WAITING");
        long second = publish(channel, order, "second", "PARKED");

        follow(second, NOT_NEEDED);
        startReceivers(channel, order);

        assertThat(Stream.of(first, second).map(row -> message(row).state())).containsOnly(MessageState.DISCARDED);
        assertBooked(channel);
    }

    /** A conflict's page as the operator has loaded it, without the messages that report a separate event. */
    private record Page(InboxMessage own, List<String> choices, List<InboxMessage> copies) {
        Stream<InboxMessage> all() {
            return Stream.concat(Stream.of(own), copies.stream());
        }
    }

    private Page page(long row) {
        Diagnosis diagnosis = diagnosis(row);
        List<InboxMessage> copies = diagnosis.copies().stream()
                .filter(copy -> !separateEvents.contains(copy.row()))
                .map(copy -> message(copy.row()))
                .toList();
        return new Page(message(row), diagnosis.choices(), copies);
    }

    private void follow(long row, String situation) {
        follow(row, situation, row);
    }

    /** Loads the page again if the relay has looked at a waiting message meanwhile. */
    private void follow(long row, String situation, long correct) {
        for (int tries = 1; !follow(page(row), situation, correct); tries++) {
            assertThat(tries).as("tries").isLessThan(10);
        }
    }

    /**
     * Takes the one choice that begins with the given words, and does what it says. Returns false if nothing was done,
     * because the page is outdated.
     *
     * @param correct the row to keep, if the choice says to keep one
     */
    private boolean follow(Page page, String situation, long correct) {
        List<String> choices = page.choices().stream()
                .filter(choice -> choice.startsWith(situation))
                .toList();
        assertThat(choices).as("%s in: %s", situation, page.choices()).hasSize(1);
        String action = choices.get(0).substring(choices.get(0).indexOf(':') + 2);
        long row = page.own().id();
        if (action.startsWith("keep the")) {
            RepairResult result = keep(page, correct);
            if (result instanceof RepairResult.NotAsSeen) {
                return false;
            }
            boolean parked = needsEdit || action.contains("which parks it");
            assertThat(result)
                    .isEqualTo(new RepairResult.Done(correct, parked ? MessageState.PARKED : MessageState.OPEN));
            if (parked) {
                retryOrEdit(correct, action);
            } else {
                awaitDeliveryUnlessPaused(correct);
            }
        } else if (action.startsWith("discard all")) {
            page.all().filter(MessageRepair::isUnfinished).forEach(copy -> leave(copy.id(), MessageState.DISCARDED));
        } else if (action.equals("discard this one.")) {
            leave(row, MessageState.DISCARDED);
        } else {
            assertThat(action).startsWith("retry this one");
            retryOrEdit(row, action);
        }
        return true;
    }

    private RepairResult keep(Page page, long row) {
        Map<Boolean, List<InboxMessage.Seen>> kept =
                page.all().map(InboxMessage::seen).collect(Collectors.partitioningBy(seen -> seen.id() == row));
        return inbox.keep(
                Objects.requireNonNull(kept.get(true)).get(0),
                Objects.requireNonNull(kept.get(false)),
                needsEdit,
                "erika",
                "compared");
    }

    private void retryOrEdit(long row, String action) {
        if (needsEdit) {
            assertThat(action).contains("edit");
            assertThat(edit(row, body(order, "edited"))).isInstanceOf(RepairResult.Done.class);
            awaitDeliveryUnlessPaused(row);
        } else {
            retry(row);
        }
    }

    private RepairResult edit(long row, String body) {
        return inbox.editAndRetry(message(row).seen(), body.getBytes(UTF_8), Map.of(), "erika", "wrong");
    }

    private void retry(long row) {
        Lab.eventually("retried", () -> inbox.retry(message(row).seen(), "erika") instanceof RepairResult.Done);
        awaitDeliveryUnlessPaused(row);
    }

    private void awaitDeliveryUnlessPaused(long row) {
        if (inbox.pauses().isEmpty()) {
            awaitDelivery(row);
        }
    }

    /** Enters a message that deduplication can't link to the real one, and ends its instance. */
    private long enterWithGuessedReference(ChannelId channel, MessageState state) {
        String instance = start(channel.equals(BROADCASTS) ? "listening" : "billing", order);
        String real = reference;
        reference = "guessed-" + real;
        AtomicLong entry = new AtomicLong();
        if (state == MessageState.DONE) {
            entry.set(enter(channel, instance, "DONE"));
        } else {
            whilePaused(channel, () -> entry.set(leave(enter(channel, instance, "OPEN"), state)));
        }
        reference = real;
        lab.node.engine.getRuntimeService().deleteProcessInstance(instance, "ended");
        return entry.get();
    }

    private long publishExpired(String note) {
        long row = publish(PAYMENTS, order, note, "WAITING");
        // Ageing the row is not enough: each resume of the channel restarts the time to live.
        String park = "update FLW_PUBSUB_INBOX set STATE_ = 'PARKED' where STATE_ = 'WAITING' and ID_ = " + row;
        Lab.eventually("parked", () -> lab.inbox.sql(park) == 1);
        return row;
    }

    private String adviceAfterEntry(long row) {
        String advice = inbox.diagnose(row).orElseThrow().nextStep();
        assertThat(Splitter.on(' ').split(advice)).as("the advice's words").hasSizeLessThanOrEqualTo(40);
        assertThat(advice).as("the page has no such button").doesNotContainIgnoringCase("keep");
        return advice;
    }

    private String jobReport(long row) {
        Jobs jobs = new Jobs(lab);
        return jobs.management()
                .getDeadLetterJobExceptionStacktrace(jobs.awaitDeadLetter(row).getId())
                .replaceAll("\\s+", " ");
    }

    private Diagnosis diagnosis(long row) {
        assertThat(message(row).reason()).isEqualTo("DUPLICATE_CONFLICT");
        Diagnosis diagnosis = inbox.diagnose(row).orElseThrow();
        if (message(row).channel().equals(PAYMENTS)) {
            assertThat(diagnosis.cause() + diagnosis.nextStep()).doesNotContain("broadcast", "listener");
        }
        assertThat(diagnosis.nextStep()).isEqualTo(String.join(" ", diagnosis.choices()));
        assertThat(Splitter.on(' ').split(diagnosis.nextStep()))
                .as("the advice's words")
                .hasSizeLessThanOrEqualTo(40);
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
