package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.sample.browser.Accessibility;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;

/** Tests that a view is current, or says that it is not. */
@Tag("extended")
@Tag("slow")
class RefreshPageTest extends OutageFixture {

    private static final String OUTAGE = "no data from the database since";

    @Test
    void anUnfoldedRowDoesNotHideAnOutage_andIsStillUnfoldedAfterIt() throws IOException {
        publishUnreadable(2);
        show("/overview", "Unreadable");
        browser.click(By.cssSelector(".unfold"));
        soon().until(() -> texts(".members li").size() == 2);
        connectionTimeout(1000);

        stopDatabase();
        returnToTheTab();

        browser.textWith(OUTAGE + ".*The database is unavailable");
        assertThat(texts(".counts b")).hasSize(8).containsOnly("?");

        startDatabase();
        awaitDatabase();
        returnToTheTab();

        soon().until(() -> texts(".members:not([hidden]) li").size() == 2);
        assertThat(browser.textWith("2\\s+Parked")).doesNotContain(OUTAGE);
    }

    @Test
    void anUnfoldedRowThatHangsDoesNotHideTheOutage() throws IOException {
        publishUnreadable(2);
        show("/overview", "Unreadable");
        connectionTimeout(120_000);
        stopDatabase();
        evictConnections();

        browser.click(By.cssSelector(".unfold"));
        returnToTheTab();

        assertThat(browser.textWith(OUTAGE + "|shows the state of")).contains(OUTAGE);
        assertThat(texts(".counts b")).containsOnly("?");

        startDatabase();

        soon().until(() -> texts(".members:not([hidden]) li").size() == 2);
    }

    @Test
    void aButtonWithTheFocusDoesNotStopTheRefresh_andKeepsTheFocus() throws IOException {
        browser.enter("Pause paid");
        browser.type(By.name("why"), Keys.ESCAPE.toString());

        publishUnreadable(7);

        browser.textWith("7\\s+Parked");
        assertThat(focus()).isEqualTo("Pause paid");
    }

    @Test
    void theViewBehindADialogIsRefreshed_andGetsTheFocusBack() throws IOException {
        browser.enter("Pause shipped");
        browser.type(By.name("why"), "typed");
        publishUnreadable(1);

        returnToTheTab();

        browser.textWith("1\\s+Parked");
        assertThat(browser.run("return document.activeElement.value")).isEqualTo("typed");
        browser.type(By.name("why"), Keys.ESCAPE.toString());
        soon().untilAsserted(() -> assertThat(focus()).isEqualTo("Pause shipped"));
    }

    @Test
    void anUnfoldedRowGetsItsNewMembers_andKeepsItsFocusAndSelectedText() throws IOException {
        publishFailing("R", 2);
        show("/overview", "ArithmeticException");
        browser.click(By.cssSelector(".unfold"));
        browser.textWith("R-1");
        browser.run("const link = [...document.querySelectorAll('.members a')].find(each => each.innerText === 'R-1');"
                + " link.focus(); getSelection().selectAllChildren(link)");
        publishFailing("RR", 1);
        publishUnreadable(5);

        returnToTheTab();

        browser.textWith("Unreadable.*RR-0");
        assertThat(texts("[aria-expanded=true]")).containsExactly("Parked: Process failed");
        assertThat(focus()).isEqualTo("Message R-1");
        assertThat(browser.run("return String(getSelection())")).isEqualTo("R-1");
    }

    @Test
    void aReloadInAnOutageClaimsNoCount() throws IOException {
        connectionTimeout(1000);
        stopDatabase();

        browser.open("about:blank");
        browser.open(page);

        assertThat(browser.textWith("Problems")).contains(OUTAGE, "Not known.").doesNotContain("no problem");
        assertThat(texts(".counts a")).contains("? Stranded", "? Parked");
        browser.wholePictures("outage-overview");
        Accessibility.check(browser);
    }

    /** The pool's timeout is 30 seconds, so the requests first hang, and then fail one after another. */
    @Test
    void anOutageHasOneSteadyNotice() throws IOException {
        browser.run(
                """
                window.notices = [];
                new MutationObserver(() => {
                  const now = [...document.querySelectorAll('main .notice, main .failure, main > * > .loading, #age .notice')]
                    .map(each => each.querySelector('p')?.innerText ?? each.innerText).join(' | ');
                  if (now !== (notices.at(-1) ?? '')) notices.push(now);
                }).observe(document.body, {childList: true, subtree: true});
                """);

        stopDatabase();
        returnToTheTab();

        browser.textWith("The database is unavailable");
        // The time in which the last requests fail, and two further refreshes begin.
        soon().during(Duration.ofSeconds(35)).until(() -> notices().size() == 1);
        assertThat(notices()).singleElement().asString().contains(OUTAGE).doesNotContain("|");
        browser.wholePictures("outage-long");
    }

    @Test
    void aListIsRefreshed_andKeepsItsSelectionAndFocus() throws IOException {
        publishFailing("C", 3);
        show("/messages?state=PARKED", "3 messages");
        browser.click(By.cssSelector("[aria-label='Select C-1']"));
        publishUnreadable(2);

        returnToTheTab();

        assertThat(browser.textWith("5 messages")).contains("Discard 1 selected");
        assertThat(texts("tr:has(:checked) th a")).containsExactly("C-1");
        assertThat(focus()).isEqualTo("Select C-1");

        publishUnreadable(50);
        returnToTheTab();

        assertThat(browser.textWith("55 messages")).contains("Discard 1 selected", "Newer messages are listed once");
        assertThat(texts("tr:has(:checked) th a")).containsExactly("C-1");
    }

    @Test
    void aViewThatIsNotCurrentSaysHowOldItIs() throws IOException {
        publishUnreadable(1);
        long row = Objects.requireNonNull(sql.queryForObject("select ID_ from FLW_PUBSUB_INBOX", Long.class));
        assertThat(show("/" + row, "Unreadable")).doesNotContain("shows the state of");

        advanceTheBrowsersClock();

        browser.textWith("This page shows the state of [^\\n]*, 5 min ago\\.");
        browser.wholePictures("old-view");
        Accessibility.check(browser);
        browser.click(By.xpath("//button[.='Refresh']"));
        soon().until(() -> texts("#age .notice").isEmpty());

        show("/messages", "1 message");
        stopDatabase();
        evictConnections();
        returnToTheTab();
        advanceTheBrowsersClock();

        assertThat(browser.textWith("5 min ago\\.")).contains("1 message");
    }

    private void advanceTheBrowsersClock() {
        browser.run("const now = Date.now; Date.now = () => now() + 300_000");
    }

    private String focus() {
        return String.valueOf(
                browser.run("return document.activeElement.ariaLabel ?? document.activeElement.innerText"));
    }

    private List<?> notices() {
        return (List<?>) Objects.requireNonNull(browser.run("return notices"));
    }
}
