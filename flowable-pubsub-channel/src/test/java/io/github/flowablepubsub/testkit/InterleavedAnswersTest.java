package io.github.flowablepubsub.testkit;

import static io.github.flowablepubsub.lab.Models.flow;
import static io.github.flowablepubsub.server.Answer.allOf;
import static io.github.flowablepubsub.server.Answer.message;
import static io.github.flowablepubsub.server.Answer.nothing;
import static io.github.flowablepubsub.server.Answer.oneOf;
import static io.github.flowablepubsub.testkit.InterleavingsLab.branches;
import static io.github.flowablepubsub.testkit.InterleavingsLab.job;
import static io.github.flowablepubsub.testkit.InterleavingsLab.step;
import static io.github.flowablepubsub.testkit.InterleavingsLab.stories;
import static io.github.flowablepubsub.testkit.Subscriptions.BILLING;
import static io.github.flowablepubsub.testkit.Subscriptions.CANCELLED;
import static io.github.flowablepubsub.testkit.Subscriptions.FAILED;
import static io.github.flowablepubsub.testkit.Subscriptions.INVOICES;
import static io.github.flowablepubsub.testkit.Subscriptions.PAID;
import static io.github.flowablepubsub.testkit.Subscriptions.answer;
import static io.github.flowablepubsub.testkit.Subscriptions.await;
import static io.github.flowablepubsub.testkit.Subscriptions.body;
import static io.github.flowablepubsub.testkit.Subscriptions.interruption;
import static io.github.flowablepubsub.testkit.Subscriptions.invoice;
import static io.github.flowablepubsub.testkit.Subscriptions.model;
import static io.github.flowablepubsub.testkit.Subscriptions.pause;
import static io.github.flowablepubsub.testkit.Subscriptions.timeout;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.Answer;
import io.github.flowablepubsub.server.Interleavings;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests the partner's answers, messages that follow a step, and messages that the interleavings find lost. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InterleavedAnswersTest {

    private final InterleavingsLab kit = Subscriptions.deployTo(new InterleavingsLab(TestDatabase.H2));

    @AfterAll
    void close() {
        kit.close();
    }

    @Test
    void anAnswerFollowsItsRequest_andEachAlternativeIsPlayed() {
        Set<List<String>> answers = new HashSet<>();

        kit.startOf(model(interruption("declined", "wait", "failed"), invoice("send"), await("wait", "paid")))
                .whenSent(INVOICES, request -> {
                    assertThat(request.body()).contains("4711");
                    return oneOf(answer(PAID), allOf(answer(FAILED), oneOf(answer(PAID), nothing())), nothing());
                })
                .allowWaiting("wait")
                .allowLeftover("paid", "failed")
                .runs(6)
                .check(run -> {
                    assertThat(String.join("\n", run.steps()))
                            .containsPattern("Send job send runs.\nThe partner on invoices gets ");
                    answers.add(run.answers().stream()
                            .map(message -> message.event() + " " + message.state())
                            .toList());
                });

        assertThat(answers)
                .containsExactlyInAnyOrder(
                        List.of(),
                        List.of("paid DONE"),
                        List.of("failed DONE"),
                        List.of("paid DONE", "failed WAITING"),
                        List.of("failed DONE", "paid WAITING"));
    }

    @Tag("slow")
    @Test
    void theExampleOfTheManualPlaysMonthsOfBilling() {
        try (InterleavingsLab own = new InterleavingsLab(TestDatabase.H2)) {
            Subscriptions.deployTo(own, "{\"deduplication\": {\"key\": \"payload:text\"}}");
            String number = "<flowable:eventOutParameter source='text' target='number'/></extensionElements>";
            own.lab.node.deployProcess(Models.definitions(
                    "order",
                    "<startEvent id='start'/>" + flow("start", "send")
                            + invoice("send")
                                    .replace(
                                            "source=\"send\"",
                                            "source='${vars:getOrDefault(\"number\", \"I\").concat(\"I\")}'")
                            + flow("send", "wait")
                            + await("wait", "paid").replace("</extensionElements>", number) + flow("wait", "book")
                            + job("book") + flow("book", "month") + pause("month", "P30D") + flow("month", "send")
                            + interruption("declined", "wait", "failed") + flow("declined", "writeOff")
                            + timeout("overdue", "wait", "P14D") + flow("overdue", "writeOff")
                            + "<endEvent id='writeOff'/>"));
            Set<Object> booked = ConcurrentHashMap.newKeySet();
            own.work = execution -> booked.add(execution.getVariable("number"));
            Runnable signUp = () -> {
                booked.clear();
                own.lab.startOrder("order", "4711");
            };
            TestInbox inbox = own.inbox;

            inbox.interleavings()
                    .action("sign up", signUp)
                    .whenSent("invoices", request -> {
                        Answer paid = message("billing", webhook("paid", request));
                        Answer failed = message("billing", webhook("failed", request));
                        return oneOf(paid, failed, allOf(paid, paid), nothing()).within(Duration.ofDays(2));
                    })
                    .allTimers(Duration.ofDays(100))
                    .requireReached("writeOff")
                    .check(run -> assertThat(booked).isEqualTo(paidInvoices(run.answers())));
        }
    }

    private static String webhook(String event, Interleavings.Request request) {
        return body(event, field(request.body(), "text"));
    }

    private static Set<String> paidInvoices(List<Interleavings.Message> answers) {
        return answers.stream()
                .filter(answer -> field(answer.body(), "type").equals("paid"))
                .map(answer -> field(answer.body(), "text"))
                .collect(Collectors.toSet());
    }

    private static String field(String body, String name) {
        return JsonParser.parseString(body).getAsJsonObject().get(name).getAsString();
    }

    @Test
    void aRequestThatARetriedSendJobRepeatsGetsTheSameAnswerAgain() {
        AtomicInteger asked = new AtomicInteger();

        kit.startOf(branches(new String[] {invoice("send")}, new String[] {await("wait", "cancelled")}))
                .whenSent(INVOICES, request -> answer(body("paid", "P-" + asked.incrementAndGet())))
                .message(BILLING, CANCELLED)
                .allowLeftover("paid")
                .replay("a1 send send/send<<m1")
                .check(run -> assertThat(run.answers())
                        .extracting(Interleavings.Message::body)
                        .containsExactly(body("paid", "P-1"), body("paid", "P-1")));
    }

    @Test
    void anAnswerCanComeAfterATimer_unlessItIsPromisedEarlier() {
        String model = model(timeout("deadline", "wait", "P14D"), invoice("send"), await("wait", "paid"));

        assertThatThrownBy(kit.startOf(model).allTimers(1).whenSent(INVOICES, request -> answer(PAID))::check)
                .hasMessageStartingWith("A message paid is left over.")
                .hasMessageContainingAll("The clock moves on by 14 days.", ".allowLeftover(\"paid\")");
        kit.startOf(model)
                .allTimers(1)
                .whenSent(INVOICES, request -> answer(PAID).within(Duration.ofDays(14)))
                .runs(3)
                .check(run -> assertThat(run.delivered("paid")).hasSize(1));
    }

    @Test
    void aMessageFollowsAnElementAnActionOrAnotherMessage() {
        List<String> stories =
                stories(kit.sequence(job("check"), await("a", "paid"), await("b", "failed"), await("c", "cancelled"))
                        .message(BILLING, PAID)
                        .after("a")
                        .message(BILLING, FAILED)
                        .after("m1")
                        .message(BILLING, CANCELLED)
                        .after("start the order")
                        .action("start the order", () -> {})
                        .runs(8));

        assertThat(stories).allSatisfy(story -> assertThat(story)
                .containsSubsequence("Job check runs", "m1 (paid)", "m2 (failed)")
                .doesNotContain("m1 (paid) " + PAID + " arrives, and waits"));
        assertThat(stories).allMatch(story -> story.indexOf("start the order") < story.indexOf("m3"));
    }

    @Test
    void aPartnerOrAStepThatIsNeverPlayedFailsTheTest() {
        Interleavings test = kit.sequence(step("a"))
                .whenSent(INVOICES, request -> nothing())
                .message(BILLING, PAID)
                .after("typo")
                .requireReached("a", "b")
                .runs(1);

        assertThatThrownBy(test::check)
                .hasMessageContainingAll(
                        "sent a message to the topic invoices",
                        "m1 has arrived in no run. It follows \"typo\"",
                        "the required element b.")
                .hasMessageNotContaining("element a.");
    }

    @Test
    void anEventOfThePartnerThatFindsAReceiverInNoRunFailsTheTest() {
        Interleavings test = kit.startOf(
                        model(timeout("deadline", "wait", "P1D"), invoice("send"), await("wait", "paid")))
                .whenSent(INVOICES, request -> answer(PAID.replace("4711", "wrong")))
                .allTimers(1)
                .allowLeftover("paid")
                .runs(2);

        assertThatThrownBy(test::check)
                .hasMessageContainingAll("No answer paid has found a receiver", "wrong", ".allowUndelivered(\"paid\")");
        test.allowUndelivered("paid").check();
    }

    @Test
    void wrongUseIsRefusedWithItsFix() {
        Interleavings test = kit.sequence(invoice("send"))
                .whenSent(INVOICES, request -> null)
                .runs(1);

        assertThatThrownBy(test::check)
                .hasMessageStartingWith("Your answer to a message on invoices has failed.")
                .hasMessageContaining("Answer.nothing()");
        assertThatThrownBy(() -> test.whenSent(INVOICES, request -> nothing())).hasMessageContaining("Answer.oneOf");
        assertThatThrownBy(() -> test.after("send")).hasMessageContaining("must follow the message");
        assertThatThrownBy(() -> test.allTimers(Duration.ZERO)).hasMessageContaining("positive duration");
        assertThatThrownBy(Answer::oneOf).hasMessageContaining("nothing()");
        assertThatThrownBy(kit.sequence(step("a")).whenSent("invoice", request -> nothing())::check)
                .hasMessageContainingAll("no topic invoice", "invoices");
    }

    @Test
    void aLeftoverFailsTheRun_unlessItIsAllowedOrItsPolicyDiscardsIt() {
        Subscriptions.channel(kit, "lapsing", "{\"events\": {\"paid\": {\"parking\": {\"onNoMatch\": \"discard\"}}}}");
        Interleavings test = kit.sequence(await("wait", "paid"))
                .message(BILLING, PAID)
                .message(BILLING, Subscriptions.body("paid", "second"))
                .runs(2);

        assertThatThrownBy(test.allowLeftover("failed")::check).hasMessageStartingWith("A message paid is left over.");
        test.allowLeftover("paid").check();
        kit.sequence(await("wait", "paid"))
                .message("lapsing", PAID)
                .message("lapsing", Subscriptions.body("paid", "second"))
                .runs(2)
                .check();
    }

    @Test
    void aDroppedMessageFailsTheRunIfAFieldOfItsEventDiffers() {
        Subscriptions.channel(
                kit, "lenient", "{\"deduplication\": {\"key\": \"correlationKey\", \"onConflict\": \"ignore\"}}");
        Interleavings test = kit.sequence(await("wait", "paid"))
                .message("lenient", PAID)
                .message("lenient", PAID.replace("}", ", \"attempt\": 2}"))
                .runs(2);
        test.check();

        assertThatThrownBy(test.message("lenient", body("paid", "another payment"))::check)
                .hasMessageStartingWith("A message paid was dropped as a duplicate, although its content differs.")
                .hasMessageContaining("another payment");
        test.allowUndelivered("paid").check();
    }

    @Test
    void aJobMayBeCancelledIfItsElementIsAllowed() {
        String inside =
                Models.chainOf(invoice("send")).replace("\"start\"", "'s'").replace("\"end\"", "'e'");
        Interleavings test = kit.startOf(model(
                        interruption("cancel", "ask", "cancelled"),
                        "<subProcess id=\"ask\">" + inside + "</subProcess>"))
                .message(BILLING, CANCELLED)
                .replay("a1 m1");

        assertThatThrownBy(test.allowCancelledJob("other")::check).hasMessageContaining(".allowCancelledJob(\"send\")");
        test.allowCancelledJob("send").check();
    }
}
