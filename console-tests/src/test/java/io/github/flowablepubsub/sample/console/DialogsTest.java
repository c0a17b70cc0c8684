package io.github.flowablepubsub.sample.console;

import static io.github.flowablepubsub.inbox.MessageState.PARKED;
import static io.github.flowablepubsub.inbox.MessageState.WAITING;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.sample.browser.Accessibility;
import io.github.flowablepubsub.sample.console.FaultyNetwork.Fault;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;

/** Checks that a dialog keeps its values through every failure, and reports only what it knows. */
@Tag("extended")
@Tag("slow")
class DialogsTest extends PaymentsFixture {

    private static final String NO_ANSWER = "There was no answer from the application";
    private static final String NOT_KNOWN = "It is not known whether the change was made";

    enum Action {
        RETRY,
        DISCARD,
        PARK,
        EDIT,
        ENTER,
        KEEP,
        DELIVER,
        DELIVER_AND_REMOVE,
        REMOVE_TOKEN,
        RETRY_JOB,
        RETRY_SEND,
        PAUSE,
        RESUME
    }

    private FaultyNetwork network;

    @BeforeAll
    void setUp() throws IOException {
        startShop();
        network = new FaultyNetwork(host());
        page = page.replace(host(), network.host());
        browser.open(page);
        browser.look(1280, "light");
    }

    @AfterEach
    void restore() {
        network.fault = Fault.NONE;
        network.gate.countDown();
        inbox.resume(PAYMENTS, "kermit", null);
        browser.run("document.querySelector('dialog')?.remove()");
    }

    @AfterAll
    void stopNetwork() {
        if (network != null) {
            network.close();
        }
    }

    /** Opens an action's dialog for a new order, and fills it in, with the order's key as the reason. */
    private void open(Action action, String order) throws IOException {
        switch (action) {
            case RETRY -> pressOn(pay(order, WAITING), "Retry");
            case DISCARD -> pressOn(pay(order, WAITING), "Discard");
            case PARK -> pressOn(pay(order, WAITING), "Park");
            case EDIT -> {
                begin("order", order);
                pressOn(publish("paid", body(order, "'one'"), PARKED), "Edit and retry");
                preview(body(order, "1"), "Matches");
            }
            case ENTER -> {
                begin("order", order);
                pressFor(order, "Enter the message paid");
                choose("payments");
                browser.type(field("reference"), "R" + order);
                press("Preview");
                browser.textWith("Only this wait gets it");
            }
            case KEEP -> {
                pay(order, WAITING);
                pressOn(publish("paid", body(order, "2"), PARKED), "Keep this one");
            }
            case DELIVER, DELIVER_AND_REMOVE -> {
                begin("twice", order);
                pressOn(pay(order, PARKED), "Deliver to this one");
                if (action == Action.DELIVER) {
                    browser.click(By.cssSelector("dialog [type=checkbox]"));
                }
            }
            case REMOVE_TOKEN -> {
                begin("twice", order);
                pressFor(order, "Remove this token");
            }
            case RETRY_JOB -> {
                deadLetterJobsOf(begin("job", order));
                pressFor(order, "Retry job");
            }
            case RETRY_SEND -> {
                deadLetterJobsOf(begin("send", order));
                pressFor(order, "Retry send");
            }
            case PAUSE -> {
                show("/overview", "Inbound channels.*payments");
                browser.click(By.cssSelector("[aria-label='Pause payments']"));
            }
            case RESUME -> {
                inbox.pause(PAYMENTS, ChannelPause.Scope.DELIVERY, "kermit", "maintenance");
                show("/overview", "is paused");
                press("Resume");
            }
        }
        browser.type(By.name("why"), order);
    }

    private void pressOn(long row, String button) throws IOException {
        show("/" + row, "Delivery attempts");
        press(button);
    }

    private void pressFor(String order, String button) throws IOException {
        show("/search?q=" + order, "Timeline");
        press(button);
    }

    private static String body(String order, String amount) {
        return "{'orderId': '%s', 'amount': %s, 'reference': 'R%s'}"
                .formatted(order, amount, order)
                .replace('\'', '"');
    }

    private String preview(String body, String expected) {
        browser.type(By.name("payload"), Keys.chord(Keys.CONTROL, "a") + Keys.DELETE + body.replace('\'', '"'));
        press("Preview");
        return soon().until(() -> texts(".preview").get(0), text -> text.contains(expected));
    }

    private void choose(String channel) {
        browser.click(By.xpath("//dialog[@open]//option[.='" + channel + "']"));
        soon().until(() -> texts("dialog[open]:has(fieldset) option:checked").contains(channel));
    }

    private static By field(String name) {
        return By.xpath("//dialog[@open]//label[starts-with(span, '" + name + " ')]/input");
    }

    private Object values() {
        return browser.run("return [...document.querySelectorAll('dialog[open] :is(input, textarea)')]"
                + ".map(each => each.type == 'checkbox' ? each.checked : each.value)");
    }

    /** Confirms the dialog, and returns the failure that it shows. */
    private String confirm(Fault fault) throws IOException {
        network.fault = fault;
        browser.run("document.querySelector('dialog .outcome')?.replaceChildren()");
        browser.type(By.name("why"), "\n");
        soon().until(() -> !texts("dialog .failure, #news > div").isEmpty());
        network.fault = Fault.NONE;
        assertThat(texts("#news > div")).as("a report outside the dialog").isEmpty();
        return texts("dialog .failure").get(0);
    }

    private long audited(String why) {
        return inbox.audit(Long.MAX_VALUE, 200).stream()
                .filter(entry -> why.equals(entry.why()))
                .count();
    }

    @ParameterizedTest
    @EnumSource
    void aCutNetworkLeavesTheDialogOpen_andNoResultIsClaimed(Action action) throws IOException {
        String order = "CUT-" + action;
        long entries = action == Action.DELIVER_AND_REMOVE || action == Action.KEEP ? 2 : 1;
        open(action, order);
        Object typed = values();

        assertThat(confirm(Fault.OFFLINE)).isEqualTo(NO_ANSWER + ". Nothing was changed.");
        assertThat(confirm(Fault.LOST_REQUEST)).contains(NO_ANSWER, NOT_KNOWN);
        assertThat(audited(order)).isZero();

        assertThat(confirm(Fault.LOST_RESPONSE)).contains(NO_ANSWER, NOT_KNOWN);
        assertThat(audited(order)).isEqualTo(entries);
        assertThat(confirm(Fault.OFFLINE)).contains(NOT_KNOWN).doesNotContain("Nothing");
        assertThat(values()).isEqualTo(typed);

        assertThat(confirm(Fault.NONE)).contains("Your earlier attempt may have made the change");
        assertThat(audited(order)).isEqualTo(entries);
        assertThat(bookings.stream().filter(order::equals)).hasSizeLessThan(2);
        press("Close");
        soon().until(() -> texts("#news").get(0).contains("check the audit trail"));
    }

    @Test
    void aSaveThatWasLostSucceedsWhenItIsConfirmedAgain() throws IOException {
        open(Action.EDIT, "D-1");
        confirm(Fault.LOST_REQUEST);
        browser.wholePictures("dialog-unknown");
        Accessibility.check(browser);

        press("Save and retry");

        browser.textWith("The message was edited and retried");
        soon().until(() -> bookings.contains("D-1"));
    }

    @Test
    void aProxysTimeoutLeavesTheResultUnknown() throws IOException {
        open(Action.DISCARD, "D-2");

        assertThat(confirm(Fault.GATEWAY_TIMEOUT)).contains(NO_ANSWER + " (status 504)", NOT_KNOWN);
        assertThat(audited("D-2")).isOne();
    }

    @Test
    void aRequestThatTheBrowserRepeatsByItselfIsNotReportedAsUndone() throws IOException {
        open(Action.DISCARD, "D-3");

        assertThat(confirm(Fault.BRIEFLY_LOST_RESPONSE))
                .containsAnyOf("It is now discarded", NOT_KNOWN)
                .doesNotContain("Nothing");
        assertThat(audited("D-3")).isOne();
    }

    @Test
    void aDialogThatIsClosedWhileItWaitsStillReportsItsResult() throws IOException {
        open(Action.DISCARD, "D-4");
        network.gate = new CountDownLatch(1);
        browser.type(By.name("why"), "\n");
        browser.textWith("Waiting for the application");
        press("Close");

        network.gate.countDown();

        browser.textWith("The message was discarded");
    }

    @Test
    void anExpiredLoginKeepsTheEdit_whichIsSavedAfterALoginInAnotherTab() throws IOException {
        // Unlike a password in the address, a form login is not repeated by the browser.
        browser.open("http://" + host().replace("127.0.0.1", "localhost") + "/actuator/pubsubinbox/console");
        try {
            browser.logIn("erika", "letmein");
            browser.textWith("Logged in as erika");
            open(Action.EDIT, "D-5");
            Object typed = values();
            ConsoleApp.loseSession(browser);

            assertThat(confirm(Fault.NONE)).startsWith("Your login has expired. Nothing was changed.");
            browser.wholePictures("dialog-login");
            press("Preview");
            soon().until(() -> texts(".preview").get(0).contains("Log in again in a new tab"));
            press("Log in");
            browser.inNewTab(() -> {
                browser.logIn("erika", "letmein");
                soon().until(() -> texts("#who").contains("Logged in as erika"));
            });
            assertThat(values()).isEqualTo(typed);
            press("Save and retry");

            soon().until(() -> bookings.contains("D-5"));
        } finally {
            browser.open(page);
        }
    }

    @Test
    void anotherChannelKeepsWhatWasTyped_alsoIfItsFormCannotBeLoaded() throws IOException {
        open(Action.ENTER, "D-6");
        browser.type(field("amount"), "42");

        network.fault = Fault.OFFLINE;
        browser.click(By.xpath("//dialog//option[.='" + LEGACY + "']"));
        browser.textWith(NO_ANSWER);
        assertThat(texts("dialog[open] option:checked")).containsExactly("payments");
        network.fault = Fault.NONE;
        choose(LEGACY);
        press("Preview");
        browser.textWith("Only this wait gets it");
        assertThat(texts("dialog[open] .preview dd")).containsExactly("D-6", "42", "RD-6");

        browser.click(By.xpath("//summary[.='Body and attributes']"));
        preview(body("D-6", "43"), "amount 43");
        choose("payments");
        press("Preview");
        browser.textWith("amount\\s+43");
        press("Enter the message");

        soon().until(() -> bookings.contains("D-6"));
        assertThat(audited("D-6")).isOne();
    }

    @Test
    void aSecondPauseNamesTheFirst_andLeavesItAsItIs() throws IOException {
        open(Action.PAUSE, "D-7");
        inbox.pause(PAYMENTS, ChannelPause.Scope.CONSUMPTION, "kermit", "the disk is full");

        assertThat(confirm(Fault.NONE))
                .contains("Channel payments was already paused (consumption)", "by kermit: the disk is full");
        browser.wholePictures("dialog-paused");
        assertThat(inbox.pauses())
                .extracting(pause -> pause.scope() + " " + pause.why())
                .containsExactly("CONSUMPTION the disk is full");
    }

    @Test
    void aSecondPauseMayAlsoStopConsumption() throws IOException {
        open(Action.PAUSE, "D-8");
        inbox.pause(PAYMENTS, ChannelPause.Scope.DELIVERY, "kermit", "billing is down");
        browser.click(By.cssSelector("option[value=CONSUMPTION]"));
        press("Pause");

        browser.textWith(
                "was already paused \\(delivery\\).*by kermit: billing is down. Now consumption is paused too");
        assertThat(inbox.pauses())
                .extracting(pause -> pause.scope() + " " + pause.why())
                .containsExactly("CONSUMPTION billing is down");
    }

    @Test
    void anEntrysPreviewNamesABlankFieldWithoutAdviceOnTheChannelFile() throws IOException {
        begin("order", "D-9");
        pressFor("D-9", "Enter the message paid");
        choose("payments");
        press("Preview");
        browser.textWith("Only this wait gets it");

        assertThat(texts(".preview .trouble")).containsExactly("Field reference is missing.");
    }

    @Test
    void anEditsPreviewNamesAnEmptyBody_missingFields_andWrongValues() throws IOException {
        open(Action.EDIT, "D-10");

        assertThat(preview("{'orderId': 'D-10', 'reference': 'x'}", "Matches")).contains("Field amount is missing.");
        assertThat(preview("{'orderId': 'D-10', 'amuont': 1, 'reference': 'x'}", "Matches"))
                .contains("Field amount is missing, but /amuont exists")
                .doesNotContain("mapping");
        browser.wholePictures("dialog-preview");
        assertThat(preview("", "No receiver")).contains("The body is empty.").doesNotContain("mapping");
        assertThat(preview(body("D-10", "'one'"), "whole number")).endsWith("; fix the message");
        assertThat(preview("{", "not valid JSON")).endsWith("; fix the message");
    }
}
