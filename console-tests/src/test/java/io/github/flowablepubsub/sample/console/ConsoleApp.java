package io.github.flowablepubsub.sample.console;

import io.github.flowablepubsub.sample.browser.Browser;
import io.github.flowablepubsub.server.PubSubServer;
import java.util.UUID;
import java.util.stream.Stream;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** An app with the console, one channel and no process, for the tests of the manual's security setups. */
final class ConsoleApp {

    static final String TOPIC = "returns";

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class App {}

    private ConsoleApp() {}

    static ConfigurableApplicationContext run(PubSubServer server, Class<?> security, String... arguments) {
        server.createTopic(TOPIC);
        server.createSubscription("returns-sub", TOPIC);
        Stream<String> common = Stream.of(
                "--spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1",
                "--flowable.check-process-definitions=false",
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.pubsub.project-id=sample",
                "--flowable.pubsub.emulator-host=" + server.endpoint());
        ConfigurableApplicationContext app = new SpringApplicationBuilder(App.class, security)
                .run(Stream.concat(common, Stream.of(arguments)).toArray(String[]::new));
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

    /** Logs the user out once the console has loaded all its views, which it does just after showing the first. */
    static void loseSession(Browser browser) {
        awaitAllViews(browser);
        browser.deleteCookies();
    }

    /** Waits until the page's entry script has finished. Importing it by another address would run it a second time. */
    static void awaitAllViews(Browser browser) {
        browser.run("return import(document.querySelector('script').src).then(() => null)");
    }

    static String endpoint(ConfigurableApplicationContext app) {
        return "http://127.0.0.1:" + app.getEnvironment().getProperty("local.server.port") + "/actuator/pubsubinbox";
    }
}
