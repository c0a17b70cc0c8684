package io.github.flowablepubsub.sample.adminui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.flowablepubsub.sample.browser.Browser;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;

/** Tests that an operator can find, diagnose and retry a parked message in Flowable's Admin UI. */
class AdminUiTest {

    /** The order that the sample leaves with a double token. */
    private static final String ORDER = "A-1007";

    private static final String FAILED_LINE = "at \\S+\\.execute\\(RechnungStellen\\.java:\\d+\\)";

    private static final int PARKED = 50;

    private static final String PASSWORD = "only-for-this-test";

    @Test
    void anOperatorFindsTheParkedMessageReadsWhyAndRepairsIt() throws IOException, InterruptedException {
        assumeTrue(Browser.isInstalled(), "chromium and chromedriver are on the PATH");
        Map<String, String> password = Map.of("SAMPLE_PASSWORD", PASSWORD);
        int port = freePort();
        try (App sample = App.java(
                        "sample",
                        password,
                        "-jar",
                        sampleJar().toString(),
                        "--spring.profiles.active=admin-ui",
                        "--flowable.pubsub.policy.retry.give-up-after=0s",
                        "--flowable.pubsub.policy.cardinality=one", // a second process awaits the completions
                        "--server.port=" + port);
                App adminUi = App.java(
                        "admin-ui",
                        password,
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        AdminUi.class.getName(),
                        "--server.port=0",
                        "--sample.rest.port=" + port);
                Browser browser = Browser.start()) {
            String page = "http://127.0.0.1:" + adminUi.await("started on port\\(s\\): (\\d+)") + "/flowable-ui/admin/";
            String api = sample.await("REST +(http://127.0.0.1:\\d+/process-api)");
            ProcessApi processes = new ProcessApi(api, "admin", PASSWORD);
            repair(browser, page, processes);
            findFailedLine(browser, page, processes);
            sample.await("(?s)parked as PROCESS_FAILED.*(" + FAILED_LINE + ")");
            moveAndDeleteTheJobOfAResend(processes);
        }
    }

    private static void moveAndDeleteTheJobOfAResend(ProcessApi api) throws IOException, InterruptedException {
        String order = "A-4900";
        String first = api.parkResend(order);

        api.moveAllJobs();
        String second = api.awaitJobOtherThan(first, order);
        api.deleteJob(second);
        api.awaitJobOtherThan(second, order);

        assertThat(api.invoices(order)).isEqualTo(1);
    }

    /** Picks the sample's port in advance, because the Admin UI starts at the same time and needs that port. */
    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private static void repair(Browser browser, String page, ProcessApi api) throws IOException, InterruptedException {
        api.fillDeadLetterJobs(PARKED);
        browser.look(1366, "light");
        browser.open(page);
        browser.type(By.id("username"), "admin");
        browser.type(By.id("password"), "test");
        browser.click(By.className("login-button"));
        browser.textWith("Edit REST endpoint");

        listByDueDate(browser);
        assertThat(browser.textWith(ORDER + " AMBIGUOUS.*A-47\\d\\d NO_MATCH"))
                .contains("auftragRueckmeldungen UNREADABLE");
        assertThat(browser.run("return document.querySelector('.landing-logo img').naturalWidth > 0"))
                .as("the logo has loaded")
                .isEqualTo(true);
        browser.picture("admin-ui-jobs", 480);

        browser.click(By.xpath("//*[contains(@class, 'ngCellText')][starts-with(text(), '" + ORDER + " ')]"));
        String record = browser.textWith("AMBIGUOUS.*What to do.*" + ORDER);
        browser.picture("admin-ui-job", 1000);
        List<String> tokens = api.tokens(ORDER);
        assertThat(tokens).hasSize(2);
        assertThat(record).contains(tokens).contains("if they are surplus", "erledigtePositionen");

        // The Admin UI can't remove a token, the REST API can.
        api.removeToken(tokens.get(0));
        assertThat(api.tokens(ORDER)).containsExactly(tokens.get(1));

        browser.click(By.xpath("//button[contains(., 'Move')]"));
        // Waits for the job list, which appears only if the job was moved. The success notice lasts 1.5 seconds, too
        // briefly to wait for.
        browser.textWith("Job type");
        api.awaitEnd(ORDER);
        assertThat(api.invoices(ORDER)).isEqualTo(1);
        assertThat(api.deadLetterJobs()).isEqualTo(PARKED - 1);
        browser.open(page + "#/jobs?jobType=deadletterJob");
        assertThat(browser.textWith("UNREADABLE")).doesNotContain("AMBIGUOUS");

        // The order whose message is overdue has no dead-letter job, so operators find it by its event subscription.
        browser.run("location.hash = '#/event-subscriptions'");
        browser.textWith("^(?!.*UNREADABLE).*auftragAbgeschlossen");
    }

    private static void findFailedLine(Browser browser, String page, ProcessApi api)
            throws IOException, InterruptedException {
        browser.open(page + "#/job/" + api.failStep("A-4800") + "?jobType=deadletterJob");
        browser.textWith("NullPointerException.*" + FAILED_LINE + ".*What to do");
        browser.picture("admin-ui-failed-step", 1000);
    }

    /**
     * Lists the dead-letter jobs by due date, as docs/admin-ui.md describes. The jobs from the sample's demo scenario
     * are the oldest, so they come first.
     */
    private static void listByDueDate(Browser browser) throws IOException {
        browser.click(By.linkText("Process Engine"));
        browser.click(By.linkText("Jobs"));
        browser.textWith("Job type");
        browser.click(By.className("select2-choice"));
        browser.click(By.xpath("//*[@class = 'select2-result-label'][contains(., 'Deadletter jobs')]"));
        browser.textWith("NO_MATCH");
        browser.click(By.xpath("//button[contains(., 'Sort by')]"));
        browser.click(By.linkText("Due date"));
        browser.textWith("^(?:(?!A-47).)*UNREADABLE(?:(?!A-47).)*" + ORDER);
    }

    private static Path sampleJar() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("../target"))) {
            return files.filter(file -> file.toString().endsWith("-app.jar"))
                    .findFirst()
                    .orElseThrow(
                            () -> new IllegalStateException(
                                    "The sample is not built: mvn -Pflowable-7 -Dmaven.test.skip package, in the top directory"));
        }
    }
}
