package io.github.flowablepubsub.sample.console;

import static io.github.flowablepubsub.inbox.MessageState.DONE;
import static io.github.flowablepubsub.inbox.MessageState.PARKED;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.MessageState;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.By;
import org.springframework.jdbc.core.JdbcTemplate;

/** Checks how the console words tokens, the items of a multi-instance activity, and an event gateway. */
@Tag("extended")
@Tag("slow")
class OrderWordingTest extends PaymentsFixture {

    @BeforeAll
    void setUp() {
        startShop("flowable.pubsub.admin.show-variables=true");
        browser.open(page);
        browser.look(1280, "light");
    }

    private String verdict(String order) throws IOException {
        show("/search?q=" + order, "Timeline");
        return texts(".diagnosis").get(0);
    }

    private void deliver(String parcel) {
        publish("delivered", "{'parcelId': '%s', 'reference': '%<s'}".formatted(parcel), DONE);
    }

    private List<String> variables(String name) throws IOException {
        browser.click(By.cssSelector(".variables summary"));
        browser.textWith("Loaded at");
        return texts(".variables tbody th").stream()
                .filter(row -> row.startsWith(name + " "))
                .toList();
    }

    @Test
    void afterOneOfTwoTokensIsRemovedBothPagesAdviseARetry_whichBooksOnce() throws IOException {
        begin("twice", "W-1");
        long row = pay("W-1", PARKED);
        assertThat(verdict("W-1")).contains("Several tokens or instances wait");
        press("Remove this token");
        browser.type(By.name("why"), "surplus\n");
        browser.textWith("The token was removed");

        assertThat(verdict("W-1")).contains("A retry is now enough").doesNotContain("Several");
        assertThat(texts(".timeline li")).noneMatch(line -> line.contains("The wait ended"));
        browser.wholePictures("order-one-token");
        browser.click(By.cssSelector("main .main"));
        browser.textWith("Delivery attempts");
        assertThat(texts(".diagnosis").get(0)).contains("A retry is now enough").doesNotContain("Several");
        assertThat(texts("main .main")).containsExactly("Retry");
        browser.wholePictures("message-one-token");
        press("Retry");
        browser.click(By.cssSelector("dialog .main"));

        soon().until(() -> inbox.get(row).orElseThrow().state() == DONE);
        assertThat(bookings).containsOnlyOnce("W-1");
    }

    @Test
    void aLateMessageNamesItsEndedOrder_andItsRetryNamesTheNewOne() throws IOException {
        String ended = begin("order", "W-late");
        pay("W-late", DONE);
        long row = publish("paid", "{'orderId': 'W-late', 'amount': 2, 'reference': 'late'}", MessageState.WAITING);
        show("/" + row, "Delivery attempts");
        assertThat(texts(".diagnosis").get(0))
                .startsWith("The instance with this message's key has ended")
                .contains(ended, "refund", "parked as a leftover");
        browser.wholePictures("message-late");

        String next = begin("order", "W-late");

        soon().until(() -> inbox.get(row).orElseThrow().state() == PARKED);
        show("/" + row, "Delivery attempts");
        assertThat(texts(".diagnosis").get(0)).contains(ended, "refund", "A retry delivers it to instance " + next);
        browser.wholePictures("message-leftover");
        press("Retry");
        assertThat(texts("dialog[open]").get(0)).contains("Instance " + next + " gets this message");
        browser.click(By.cssSelector("dialog .main"));
        soon().until(() -> inbox.get(row).orElseThrow().state() == DONE);
        assertThat(bookings).filteredOn("W-late"::equals).hasSize(2);
    }

    @Test
    void noRetryIsAdvisedIfTheOtherTokenWentOnWithACopy() throws IOException {
        begin("twice", "W-2");
        long first = pay("W-2", PARKED);
        long second = publish("paid", "{'orderId': 'W-2', 'amount': 1, 'reference': 'other'}", PARKED);
        inbox.deliver(
                inbox.get(first).orElseThrow().seen(),
                inbox.candidates(first).get(0).execution(),
                "erika",
                "one of them");

        show("/" + second, "Delivery attempts");

        assertThat(texts(".diagnosis").get(0))
                .contains("may process the event twice")
                .doesNotContain("enough", "Several");
        assertThat(texts("main .main")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"parcels", "indexed"})
    void jobsDeliveriesDroppedStepsAndVariablesNameTheirParcel(String process) throws IOException {
        String order = "W-" + process + "-";
        String instance = begin(process, order);
        deliver(order + "b");
        deadLetterJobsOf(instance);

        assertThat(verdict(order)).startsWith("The step “Book” for " + order + "b has failed");
        assertThat(texts(".cards > li").get(0)).contains("Book for " + order + "b in");
        assertThat(texts(".timeline li")).anyMatch(line -> line.contains("delivered for " + order + "b triggered"));
        assertThat(variables("loopCounter"))
                .map(row -> row.replace("loopCounter local to “Each parcel” for " + order, ""))
                .containsExactlyInAnyOrder("a", "b", "c");
        browser.wholePictures("order-items-" + process);
        press("Retry job");
        browser.textWith("Book for " + order + "b runs again");
        press("Cancel");

        deliver(order + "c");
        publish("cancelled", "{'orderId': '%s', 'reference': '%<s'}".formatted(order), DONE);
        String dropped = "reached the step “Book” 2 times without running it (for %sb and %<sc)".formatted(order);
        assertThat(verdict(order)).contains(dropped);
        browser.wholePictures("order-dropped-" + process);

        runtime.deleteProcessInstance(instance, "refunded");
        assertThat(verdict(order)).contains(dropped);
    }

    @Test
    void anItemWithoutAKeyIsNamedByItsElementVariable() throws IOException {
        deadLetterJobsOf(begin("labels", "W-3"));

        verdict("W-3");

        assertThat(texts(".cards > li p:has(b)"))
                .anyMatch(card -> card.contains("Print label for parcel = W-3a"))
                .anyMatch(card -> card.contains("Print label for parcel = W-3c"));
    }

    @Test
    void atAnEventGatewayTheOrderWaitsForOneEventOrTheOther_untilItsTimer() throws IOException {
        begin("choice", "W-4");

        assertThat(verdict("W-4"))
                .matches(
                        "This instance waits for either the message \\w+ or the message \\w+ or the timer “14 days”.*");
        assertThat(texts("[aria-label='Waiting now'] tbody tr"))
                .hasSize(3)
                .noneMatch(row -> row.contains("No deadline"))
                .anyMatch(row -> row.contains("shipped or declined"));
        browser.wholePictures("order-gateway");
        assertThat(show("/waiting", "W-4")).doesNotContain("No deadline");
    }

    @Test
    void theOverdueTile_itsRow_andItsListCountInstances() throws IOException {
        begin("twice", "W-5");
        begin("twice", "W-6");
        app.getBean(JdbcTemplate.class)
                .update("update ACT_RU_EVENT_SUBSCR set CREATED_ = dateadd(day, -2, CREATED_) where PROC_INST_ID_ in"
                        + " (select ID_ from ACT_RU_EXECUTION where BUSINESS_KEY_ in ('W-5', 'W-6'))");

        show("/overview", "Overdue: paid");

        assertThat(texts(".counts li")).contains("2 Overdue");
        assertThat(texts(".problems tr")).anyMatch(row -> row.startsWith("2 Overdue: paid"));
        assertThat(show("/waiting?status=overdue", "2 overdue instances")).doesNotContain("4 overdue");
    }

    @Test
    void aChannelsNameStaysWholeAt1280Pixels() throws IOException {
        publish(LEGACY, "paid", "<html>", PARKED);
        browser.look(1280, "light");

        for (String view : List.of("/overview", "/messages")) {
            show(view, "Unreadable");
            assertThat(browser.run(
                            """
                            const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
                            const lines = new Set();
                            while (walker.nextNode()) {
                              const at = walker.currentNode.data.indexOf(arguments[0]);
                              if (at >= 0) {
                                const range = new Range();
                                range.setStart(walker.currentNode, at);
                                range.setEnd(walker.currentNode, at + arguments[0].length);
                                lines.add(range.getClientRects().length);
                              }
                            }
                            return Math.max(...lines);
                            """,
                            LEGACY))
                    .as("lines of the name in %s", view)
                    .isEqualTo(1L);
            assertThat(overflow()).isZero();
        }
    }

    @Test
    void aLongReasonFitsAPhone() throws IOException {
        inbox.pause(PAYMENTS, ChannelPause.Scope.DELIVERY, "erika", "https://tickets.example.com/" + "x".repeat(200));
        inbox.resume(PAYMENTS, "erika", null);

        for (int width : List.of(390, 1280)) {
            browser.look(width, "light");
            show("/audit", "paused the channel");
            assertThat(overflow()).as("at %d pixels", width).isZero();
        }
        browser.wholePictures("audit-long-reason");
    }
}
