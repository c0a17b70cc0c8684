package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.flowablepubsub.sample.Invoices;
import io.github.flowablepubsub.sample.Orders;
import io.github.flowablepubsub.sample.SampleApplication;
import io.github.flowablepubsub.sample.browser.Browser;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.springframework.context.ConfigurableApplicationContext;

/** Follows the first repair of the sample's README on PostgreSQL. */
@Tag("extended")
@Tag("slow")
class SampleOnPostgresTest {

    private static final String ORDER = "A-1007";

    @Test
    void theSearchFindsTheOrder_andItsAdviceInvoicesItOnce() throws IOException {
        assumeTrue(Browser.isInstalled(), "chromium and chromedriver are on the PATH");
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start();
                ConfigurableApplicationContext app = SampleApplication.builder()
                        .run(
                                "--spring.datasource.url=" + postgres.getJdbcUrl("postgres", "postgres"),
                                "--spring.datasource.username=postgres",
                                "--sample.password=letmein",
                                "--sample.leave-ambiguous=true");
                Browser browser = Browser.start()) {
            String port = app.getEnvironment().getProperty("local.server.port");
            browser.open("http://admin:letmein@127.0.0.1:" + port + "/actuator/pubsubinbox/console");

            browser.type(By.name("q"), ORDER + "\n");
            browser.textWith(ORDER + ".*has arrived, but is parked.*Timeline");
            browser.click(By.cssSelector(".diagnosis .main"));
            browser.click(By.xpath("//button[.='Deliver to this one']"));
            browser.type(By.name("why"), "handed over twice\n");

            browser.textWith("The message was delivered");
            Invoices invoices = app.getBean(Invoices.class);
            ConsoleFixture.soon().until(() -> invoices.find(ORDER).isPresent());
            assertThat(invoices.find(ORDER).orElseThrow().aufrufe()).isOne();
            assertThat(app.getBean(Orders.class).waiting(ORDER)).isEmpty();
        }
    }
}
