package io.github.flowablepubsub.testkit;

import static io.github.flowablepubsub.server.Answer.allOf;
import static io.github.flowablepubsub.testkit.InterleavingsLab.branches;
import static io.github.flowablepubsub.testkit.InterleavingsLab.job;
import static io.github.flowablepubsub.testkit.Subscriptions.BILLING;
import static io.github.flowablepubsub.testkit.Subscriptions.CANCELLED;
import static io.github.flowablepubsub.testkit.Subscriptions.INVOICES;
import static io.github.flowablepubsub.testkit.Subscriptions.PAID;
import static io.github.flowablepubsub.testkit.Subscriptions.answer;
import static io.github.flowablepubsub.testkit.Subscriptions.await;
import static io.github.flowablepubsub.testkit.Subscriptions.interruption;
import static io.github.flowablepubsub.testkit.Subscriptions.invoice;
import static io.github.flowablepubsub.testkit.Subscriptions.model;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.Interleavings;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests that {@code allowLeftover} allows a message that comes too late, but none that a wrong key makes a wait miss. */
@Tag("extended")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InterleavedLeftoversTest {

    private static final String IGNORED = "A message cancelled is left over, although withdraw waited for its event.";
    private static final String RIGHT_KEY = "${auftragId}";

    private final InterleavingsLab kit = Subscriptions.deployTo(new InterleavingsLab(TestDatabase.H2));

    @AfterAll
    void close() {
        kit.close();
    }

    /** The order can be cancelled at two user tasks. The second cancellation has the given key. */
    private Interleavings cancellable(String key) {
        return kit.startOf(model(
                        interruption("cancel", "check", "cancelled")
                                + interruption("withdraw", "refund", "cancelled")
                                        .replace(RIGHT_KEY, key),
                        Models.userTask("check"),
                        Models.userTask("refund")))
                .userTask("check")
                .userTask("refund")
                .message(BILLING, CANCELLED)
                .allowLeftover("cancelled");
    }

    @Test
    void aWaitWithAWrongKeyFailsTheTest_andTheReportedRunRepeatsThat() {
        String report = catchThrowable(cancellable("R-1")::check).getMessage();

        assertThat(report).startsWith(IGNORED).contains("4711", "waits for a receiver", "allowUndelivered");
        String moves = report.substring(report.indexOf(".replay(\"") + 9, report.lastIndexOf('"'));
        assertThatThrownBy(cancellable("R-1").replay(moves)::check).hasMessageStartingWith(IGNORED);
        cancellable("R-1").allowUndelivered("cancelled").replay(moves).check();
    }

    @Test
    void withTheRightKey_aMessageThatComesTooLateIsAllowed() {
        assertThat(InterleavingsLab.stories(cancellable(RIGHT_KEY)))
                .anyMatch(story -> story.contains("is delivered to withdraw"))
                .anyMatch(story -> story.endsWith("waits for a receiver."));
    }

    @Test
    void aPolicyThatDiscardsLeftoversAllowsALateMessage_butNeitherAnUnknownNorAWrongKey() {
        Subscriptions.channel(kit, "scans", "{\"parking\": {\"onLeftover\": \"discard\"}}");
        Function<String, Interleavings> paidAnd = body -> kit.sequence(await("wait", "paid"))
                .message("scans", PAID)
                .message("scans", body)
                .runs(2);

        paidAnd.apply(Subscriptions.body("paid", "again")).check();
        assertThatThrownBy(paidAnd.apply(PAID.replace("4711", "4712"))::check)
                .hasMessageStartingWith("A message paid is left over.");
        String waits = interruption("cancel", "check", "cancelled")
                + interruption("withdraw", "refund", "cancelled").replace(RIGHT_KEY, "R-1");
        Interleavings wrongKey = kit.startOf(
                        model(waits, await("wait", "paid"), Models.userTask("check"), Models.userTask("refund")))
                .userTask("check")
                .userTask("refund")
                .message("scans", PAID)
                .message("scans", CANCELLED);
        assertThatThrownBy(wrongKey::check).hasMessageStartingWith(IGNORED);
    }

    @Test
    void aWrongKeyThatDiffersInEachRunFailsTheTest() {
        assertThatThrownBy(cancellable("${execution.processInstanceId}")::check).hasMessageStartingWith(IGNORED);
    }

    @Test
    void aWrongKeyThatTwoOrdersShareFailsTheTest() {
        Interleavings test = cancellable("R-1")
                .action("start another", () -> kit.lab.startOrder("order", "4712"))
                .runs(16);

        assertThatThrownBy(test::check).hasMessageStartingWith(IGNORED);
    }

    @Test
    void aKeyThatIsWrongOnlyAfterARaceFailsTheTest() {
        kit.work = execution -> execution.setVariable("reference", "4711");
        String wait = await("withdraw", "cancelled").replace(RIGHT_KEY, "${vars:getOrDefault('reference', 'none')}");
        Interleavings test = kit.startOf(
                        branches(new String[] {job("number")}, new String[] {Models.userTask("check"), wait}))
                .userTask("check")
                .message(BILLING, CANCELLED)
                .allowWaiting()
                .allowLeftover("cancelled");

        assertThatThrownBy(test::check).hasMessageStartingWith(IGNORED);
    }

    @Test
    void anAnswerWithAWrongKeyFailsTheTest_althoughAnotherAnswerIsDelivered() {
        String second = await("withdraw", "cancelled").replace(RIGHT_KEY, "4712");
        Interleavings test = kit.sequence(invoice("send"), await("first", "cancelled"), second)
                .whenSent(INVOICES, request -> allOf(answer(CANCELLED), answer(CANCELLED.replace("4711", "4713"))))
                .allowWaiting()
                .allowLeftover("cancelled");

        assertThatThrownBy(test::check).hasMessageStartingWith(IGNORED);
    }

    @Test
    void anotherOrderMayWaitForTheEvent_atAnyElement() {
        kit.lab.node.deployProcess(Models.chain("other", await("elsewhere", "paid")));

        kit.startOf(model(
                        interruption("cancel", "check", "cancelled"), Models.userTask("check"), await("wait", "paid")))
                .action("start another", () -> kit.lab.startOrder("order", "4712"))
                .action("start another process", () -> kit.lab.startOrder("other", "4713"))
                .userTask("check")
                .message(BILLING, PAID)
                .message(BILLING, PAID)
                .message(BILLING, CANCELLED)
                .allowWaiting()
                .allowLeftover("paid", "cancelled")
                .runs(16)
                .check();
    }

    @Test
    void anotherParcelMayWaitForTheEvent() {
        String parcels = "<subProcess id=\"parcels\"><multiInstanceLoopCharacteristics>"
                + "<loopCardinality>2</loopCardinality></multiInstanceLoopCharacteristics><startEvent id='begin'/>"
                + await("wait", "paid").replace(RIGHT_KEY, "P-${loopCounter}") + Models.flow("begin", "wait")
                + "</subProcess>";

        kit.sequence(parcels)
                .message(BILLING, PAID.replace("4711", "P-0"))
                .message(BILLING, PAID.replace("4711", "P-0"))
                .allowWaiting("wait")
                .allowLeftover("paid")
                .runs(3)
                .check(run -> assertThat(run.delivered("paid")).hasSize(1));
    }

    @Test
    void theOrderMayWaitForItsNextInvoice() {
        kit.sequence(await("deposit", "paid"), await("balance", "paid").replace(RIGHT_KEY, "4711-2"))
                .message(BILLING, PAID)
                .message(BILLING, PAID)
                .message(BILLING, PAID.replace("4711", "4711-2"))
                .allowLeftover("paid")
                .runs(4)
                .check(run -> assertThat(run.delivered("paid")).hasSize(2));
    }
}
