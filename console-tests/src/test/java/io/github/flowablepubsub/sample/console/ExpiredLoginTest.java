package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.flowablepubsub.sample.browser.Browser;
import io.github.flowablepubsub.server.PubSubServer;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.openqa.selenium.By;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.http.SessionCreationPolicy;
import org.springframework.security.web.SecurityFilterChain;

/** Checks that the console's own requests never make the browser ask for a password. */
@Tag("extended")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExpiredLoginTest {

    /** Has two logins in one app, which differ by host name. It is no component, so that the sample does not find it. */
    static class Logins {
        /** The paths whose response had a challenge, on which a browser asks for a password. */
        final List<String> challenged = new CopyOnWriteArrayList<>();

        @Bean
        @Order(1)
        SecurityFilterChain basicWithoutSession(HttpSecurity http) throws Exception {
            return http.securityMatcher(request -> request.getServerName().equals("localhost"))
                    .authorizeHttpRequests(requests -> requests.anyRequest().authenticated())
                    .sessionManagement(sessions -> sessions.sessionCreationPolicy(SessionCreationPolicy.STATELESS))
                    .httpBasic(Customizer.withDefaults())
                    .build();
        }

        /** Equals Spring Boot's default, which the quick start uses. */
        @Bean
        SecurityFilterChain formAndBasic(HttpSecurity http) throws Exception {
            return http.authorizeHttpRequests(requests -> requests.anyRequest().authenticated())
                    .formLogin(Customizer.withDefaults())
                    .httpBasic(Customizer.withDefaults())
                    .build();
        }

        @Bean
        FilterRegistrationBean<Filter> challenges() {
            FilterRegistrationBean<Filter> registration = new FilterRegistrationBean<>((request, response, chain) -> {
                chain.doFilter(request, response);
                String path = ((HttpServletRequest) request).getRequestURI();
                if (((HttpServletResponse) response).containsHeader("WWW-Authenticate") && path.contains("pubsub")) {
                    challenged.add(path);
                }
            });
            registration.setOrder(Ordered.HIGHEST_PRECEDENCE);
            return registration;
        }
    }

    private PubSubServer server;
    private ConfigurableApplicationContext app;
    private Browser browser;
    private List<String> challenged;

    @BeforeAll
    void start() {
        assumeTrue(Browser.isInstalled(), "chromium and chromedriver are on the PATH");
        server = PubSubServer.start();
        app = ConsoleApp.run(
                server,
                Logins.class,
                "--spring.security.user.name=erika",
                "--spring.security.user.password=letmein",
                "--spring.security.user.roles=OPERATOR");
        challenged = app.getBean(Logins.class).challenged;
        browser = Browser.start();
    }

    @AfterAll
    void stop() {
        if (browser != null) {
            browser.close();
        }
        if (app != null) {
            app.close();
            server.close();
        }
    }

    @Test
    void aLostSessionIsReportedWithoutAPasswordPrompt_andTryAgainLeadsToTheLogin() throws IOException {
        browser.open(ConsoleApp.endpoint(app) + "/console?at=/audit");
        browser.logIn("erika", "letmein");
        browser.textWith("Logged in as erika");
        challenged.clear();

        ConsoleApp.loseSession(browser);
        browser.click(By.linkText("Overview"));

        ConsoleFixture.soon().until(() -> !challenged.isEmpty() || hasFailed());
        assertThat(challenged).isEmpty();
        browser.textWith("Your login has expired");

        browser.click(By.xpath("//button[.='Try again']"));
        browser.logIn("erika", "letmein");

        browser.textWith("Logged in as erika.*Problems");
    }

    /** The browser sends its cached password unasked only to the paths below the console's folder. */
    @Test
    void basicLoginWithoutASessionListsMessages() throws IOException {
        server.publish(ConsoleApp.TOPIC, "not JSON");
        browser.open(ConsoleApp.endpoint(app).replace("127.0.0.1", "erika:letmein@localhost") + "/console");
        browser.textWith("Unreadable");
        challenged.clear();

        browser.click(By.linkText("Messages"));

        assertThat(browser.textWith("Retry all 1|expired")).doesNotContain("expired");
        assertThat(challenged).isEmpty();
    }

    private boolean hasFailed() {
        return browser.run("return document.querySelector('.failure')") != null;
    }
}
