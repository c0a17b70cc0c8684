package io.github.flowablepubsub.sample.console;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.collect.ObjectArrays;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.sample.SampleApplication;
import io.github.flowablepubsub.sample.browser.Browser;
import io.github.flowablepubsub.server.PubSubServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Base class for console tests. Starts the sample application and a browser once per test class. The browser logs in as
 * the operator "erika", who may see payloads.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ConsoleFixture {

    /** The model errors that the tests intend: processes that await one event, and bookings that can be cancelled. */
    private static final String INTENDED = Stream.concat(
                    Stream.of(
                                    "auftragAbgeschlossen",
                                    "paid",
                                    "paymentReceived",
                                    "orderChanged",
                                    "shipped",
                                    "delivered",
                                    "signed",
                                    "checked",
                                    "cancelled",
                                    "carrierBooked")
                            .map(event -> "WAIT_TAKES_MESSAGES:" + event),
                    Stream.of("claim/notify", "parcelsBook", "indexedBook").map(step -> "CANCELLED_STEP:" + step))
            .collect(Collectors.joining(","));

    ConfigurableApplicationContext app;
    PubSubInboxService inbox;
    PubSubServer server;
    Browser browser;

    /** The console's address, with erika's credentials. */
    String page;

    private int visits;

    /** Returns the sample application with these additional beans, and without its scripted demo run. */
    static SpringApplicationBuilder withoutStory(Map<String, Object> furtherBeans) {
        return SampleApplication.builder()
                .initializers((ConfigurableApplicationContext context) -> context.addBeanFactoryPostProcessor(beans -> {
                    ((BeanDefinitionRegistry) beans).removeBeanDefinition("storyRunner");
                    furtherBeans.forEach(beans::registerSingleton);
                }));
    }

    /**
     * Starts the application with its own database, and starts the browser. Skips the tests if Chromium is not
     * installed.
     */
    final void start(SpringApplicationBuilder sample, String... arguments) {
        assumeTrue(Browser.isInstalled(), "chromium and chromedriver are on the PATH");
        String[] common = {
            "--spring.datasource.url=jdbc:h2:mem:" + getClass().getSimpleName()
                    + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=10000",
            "--flowable.pubsub.admin.show-payload=true",
            "--sample.user=erika",
            "--sample.password=letmein"
        };
        // Many pages show what a faulty model has caused, so the tests must be able to deploy one.
        app = sample.properties(
                        "flowable.pubsub.model-check.mode=warn", "flowable.pubsub.model-check.ignore=" + INTENDED)
                .run(ObjectArrays.concat(common, arguments, String.class));
        inbox = app.getBean(PubSubInboxService.class);
        server = app.getBean(PubSubServer.class);
        browser = Browser.start();
        page = "http://erika:letmein@" + host() + "/actuator/pubsubinbox/console";
    }

    final String host() {
        return "127.0.0.1:" + app.getEnvironment().getProperty("local.server.port");
    }

    /** Renders a console view afresh, without reloading the page. Returns the page's text once it matches the regex. */
    final String show(String view, String regex) throws IOException {
        browser.run("document.querySelector('main').replaceChildren(); location.hash = '" + view
                + (view.contains("?") ? "&" : "?") + "visit=" + ++visits + "'");
        browser.textWith(regex);
        soon().pollInterval(Duration.ofMillis(20))
                .until(() -> browser.run("return document.querySelector('[aria-busy]')") == null);
        return browser.textWith(regex);
    }

    @SuppressWarnings("unchecked")
    final List<String> texts(String selector) {
        return (List<String>) Objects.requireNonNull(browser.run("return [...document.querySelectorAll(`" + selector
                + "`)].map(each => each.innerText.replace(/\\s+/g, ' ').trim())"));
    }

    static ConditionFactory soon() {
        return await().atMost(Duration.ofSeconds(60));
    }

    @AfterAll
    final void stop() {
        if (browser != null) {
            browser.close();
        }
        if (app != null) {
            app.close();
        }
    }
}
