package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.flowablepubsub.sample.browser.Browser;
import io.github.flowablepubsub.server.PubSubServer;
import java.io.IOException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests the groups of failed messages with the default settings, which hide error texts. */
@Tag("extended")
class HiddenCausesTest {

    private static final String PARK =
            """
            insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, BODY_HASH_, CORRELATION_KEY_, ORDER_KEY_, STATE_,
                REASON_, LAST_ERROR_, PAYLOAD_, ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_, NEXT_ATTEMPT_)
            values ('returns', '%1$s', 'hash', '%1$s', '%1$s', 'PARKED', 'PROCESS_FAILED',
                'java.lang.IllegalStateException at activity book ‖ %2$s', '{}', '{}', now(), now(), now())
            """;

    @Test
    void twoCausesAreToldApartByAnExample_andNeitherTextIsShown() throws IOException {
        assumeTrue(Browser.isInstalled(), "chromium and chromedriver are on the PATH");
        try (PubSubServer server = PubSubServer.start();
                ConfigurableApplicationContext app = ConsoleApp.run(
                        server,
                        Object.class,
                        "--spring.security.user.password=letmein",
                        "--spring.security.user.roles=OPERATOR");
                Browser browser = Browser.start()) {
            JdbcTemplate sql = new JdbcTemplate(app.getBean(DataSource.class));
            sql.update(PARK.formatted("X-1", "Order 1 was cancelled"));
            sql.update(PARK.formatted("X-2", "Order 2 was cancelled"));
            sql.update(PARK.formatted("P-1", "Price list is not loaded"));
            browser.open(ConsoleApp.endpoint(app) + "/console");
            browser.logIn("user", "letmein");
            browser.textWith("as in message X-1.*as in message P-1");

            browser.click(By.cssSelector(".problems th a[aria-label*='X-1']"));
            browser.click(By.xpath("//button[.='Discard all 2']"));
            browser.textWith("Discard 2 parked messages.*as in message X-1.*2 texts that differ only");

            browser.wholePictures("causes-hidden");
            assertThat(String.valueOf(browser.run("return location.href + document.body.outerHTML")))
                    .doesNotContain("cancelled", "Price");
            browser.type(By.name("why"), "refunded\n");
            browser.textWith("2 messages were discarded");
            assertThat(sql.queryForList(
                            "select CORRELATION_KEY_ from FLW_PUBSUB_INBOX where STATE_ = 'PARKED'", String.class))
                    .containsExactly("P-1");
        }
    }
}
