package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.sample.browser.Browser;
import io.github.flowablepubsub.server.PubSubServer;
import java.time.Duration;
import java.util.Map;
import javax.sql.DataSource;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.By;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** The console must not depend on how the app writes its own JSON. */
@Tag("extended")
@Tag("slow")
class AppJsonSettingsTest {

    /** Spring Boot 3 and 4 have different properties for numbers, and each ignores the other's. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--spring.jackson.default-property-inclusion=non_empty",
                "--spring.jackson.generator.write-numbers-as-strings=true"
                        + " --spring.jackson.json.write.write-numbers-as-strings=true"
            })
    void theConsoleShowsAndCountsMessages(String settings) throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromedriver are on the PATH");
        String login = " --spring.security.user.password=letmein --spring.security.user.roles=OPERATOR";
        try (PubSubServer server = PubSubServer.start();
                ConfigurableApplicationContext app =
                        ConsoleApp.run(server, Object.class, (settings + login).split(" ", -1));
                Browser browser = Browser.start()) {
            storeTwoParkedAndThreeWaiting(server, app);
            String name = settings.contains("non_empty") ? "json-non-empty" : "json-numbers-as-text";

            browser.open(ConsoleApp.endpoint(app) + "/console");
            browser.logIn("user", "letmein");
            assertThat(browser.textWith("Try again|Problems"))
                    .contains("Parked")
                    .doesNotContain("Try again");
            browser.wholePictures(name + "-overview");

            browser.type(By.name("q"), "R-1\n");
            assertThat(browser.textWith("Try again|R-1.*aiting")).doesNotContain("Try again");

            browser.open(ConsoleApp.endpoint(app) + "/console#/messages?state=PARKED,WAITING");
            assertThat(browser.textWith("Discard all \\d+")).containsPattern("Discard all 5\\b");
            browser.wholePictures(name + "-messages");
        }
    }

    private static void storeTwoParkedAndThreeWaiting(PubSubServer server, ConfigurableApplicationContext app) {
        app.getBean(EventRepositoryService.class)
                .createDeployment()
                .addEventDefinition(
                        "returned.event",
                        """
                        {"key": "returned", "payload": [{"name": "returnId", "type": "string", "correlationParameter": true}]}
                        """)
                .deploy();
        for (int i = 1; i <= 5; i++) {
            String body = i <= 3 ? "{\"returnId\": \"R-" + i + "\"}" : "no JSON";
            server.publish(ConsoleApp.TOPIC, ByteString.copyFromUtf8(body), Map.of("event", "returned"), "");
        }
        JdbcTemplate database = new JdbcTemplate(app.getBean(DataSource.class));
        String settled = "select count(*) from FLW_PUBSUB_INBOX where STATE_ in ('PARKED', 'WAITING')";
        await().atMost(Duration.ofMinutes(1)).until(() -> database.queryForObject(settled, Integer.class) == 5);
    }
}
