package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.sample.browser.Browser;
import io.github.flowablepubsub.server.PubSubServer;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Tests the console in a WebFlux app with a form login. The security configuration is compiled from a code block in the
 * manual.
 */
@Tag("extended")
class WebFluxTest {

    private static final String IMPORTS =
            """
            import org.springframework.context.annotation.*;
            import org.springframework.security.config.Customizer;
            import org.springframework.security.config.web.server.*;
            import org.springframework.security.web.server.*;
            import org.springframework.security.web.server.csrf.*;
            import org.springframework.web.server.WebFilter;
            import reactor.core.publisher.Mono;
            """;

    @Test
    void aDeepLinkOpensAfterTheLogin_andTheOperatorCanResumeAChannel(@TempDir Path folder) throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromedriver are on the PATH");
        try (URLClassLoader manual = SnippetCompiler.compile("docs/logins.md", "java: webflux", IMPORTS, folder);
                PubSubServer server = PubSubServer.start();
                ConfigurableApplicationContext app = ConsoleApp.run(
                        server,
                        manual.loadClass("ConsoleSecurity"),
                        "--spring.main.web-application-type=reactive",
                        "--spring.security.user.name=erika",
                        "--spring.security.user.password=letmein",
                        "--spring.security.user.roles=OPERATOR");
                Browser browser = Browser.start()) {
            PubSubInboxService inbox = app.getBean(PubSubInboxService.class);
            ChannelId channel = new ChannelId("returns", "");
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> inbox.inboundChannels().contains(channel));
            inbox.pause(channel, ChannelPause.Scope.DELIVERY, "kermit", "maintenance");

            browser.open(ConsoleApp.endpoint(app) + "/console?at=/audit");
            browser.logIn("erika", "letmein");
            browser.textWith("kermit paused the channel");
            browser.click(By.cssSelector("#notices button"));
            browser.click(By.cssSelector("dialog button.main"));
            browser.textWith("The channel was resumed.*erika resumed the channel");
            assertThat(inbox.pauses()).isEmpty();

            ConsoleApp.loseSession(browser);
            browser.type(By.name("q"), "R&D 7\n");
            browser.textWith("Your login has expired");
            browser.run("location.reload()");
            browser.logIn("erika", "letmein");
            browser.textWith("no key is “R&D 7”");
        }
    }
}
