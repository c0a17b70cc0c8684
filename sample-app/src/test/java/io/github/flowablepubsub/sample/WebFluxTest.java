package io.github.flowablepubsub.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.sample.browser.Browser;
import io.github.flowablepubsub.server.PubSubServer;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import javax.tools.ToolProvider;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** The console in a WebFlux app with a form login, whose security is compiled from the manual. */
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

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class App {}

    @Test
    void aDeepLinkSurvivesTheLogin_andAnActionIsAccepted(@TempDir Path folder) throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromedriver are on the PATH");
        try (URLClassLoader manual = compileSnippet(folder);
                PubSubServer server = PubSubServer.start();
                ConfigurableApplicationContext app = run(server, manual.loadClass("ConsoleSecurity"));
                Browser browser = Browser.start()) {
            PubSubInboxService inbox = app.getBean(PubSubInboxService.class);
            ChannelId channel = new ChannelId("returns", "");
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> inbox.inboundChannels().contains(channel));
            inbox.pause(channel, ChannelPause.Scope.DELIVERY, "kermit", "maintenance");

            browser.open("http://127.0.0.1:" + app.getEnvironment().getProperty("local.server.port")
                    + "/actuator/pubsubinbox/console?at=/audit");
            logIn(browser);
            browser.textWith("kermit paused the channel");
            browser.click(By.cssSelector("#notices button"));
            browser.click(By.cssSelector("dialog button.main"));
            browser.textWith("The channel was resumed.*erika resumed the channel");
            assertThat(inbox.pauses()).isEmpty();

            browser.deleteCookies();
            browser.type(By.name("q"), "R&D 7\n");
            browser.textWith("Your login has expired");
            browser.run("location.reload()");
            logIn(browser);
            browser.textWith("no key is “R&D 7”");
        }
    }

    private static void logIn(Browser browser) {
        browser.type(By.name("username"), "erika");
        browser.type(By.name("password"), "geheim\n");
    }

    private static URLClassLoader compileSnippet(Path folder) throws IOException {
        Path source = Files.writeString(
                folder.resolve("ConsoleSecurity.java"), IMPORTS + Manual.snippet("console.md", "java: webflux"));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-cp",
                                System.getProperty("java.class.path"),
                                source.toString()))
                .isZero();
        return new URLClassLoader(new URL[] {folder.toUri().toURL()}, WebFluxTest.class.getClassLoader());
    }

    private static ConfigurableApplicationContext run(PubSubServer server, Class<?> security) {
        server.createTopic("returns");
        server.createSubscription("returns-sub", "returns");
        ConfigurableApplicationContext app = new SpringApplicationBuilder(App.class, security)
                .run(
                        "--spring.main.web-application-type=reactive",
                        "--spring.datasource.url=jdbc:h2:mem:webflux;DB_CLOSE_DELAY=-1",
                        "--spring.security.user.name=erika",
                        "--spring.security.user.password=geheim",
                        "--spring.security.user.roles=OPERATOR",
                        "--flowable.check-process-definitions=false",
                        "--flowable.eventregistry.deploy-resources=false",
                        "--flowable.pubsub.project-id=sample",
                        "--flowable.pubsub.emulator-host=" + server.endpoint());
        app.getBean(EventRepositoryService.class)
                .createDeployment()
                .addChannelDefinition(
                        "returns.channel",
                        """
                        {"key": "returns", "channelType": "inbound", "type": "pubsub", "subscription": "returns-sub",
                         "eventKeyAttribute": "event"}
                        """)
                .deploy();
        return app;
    }
}
