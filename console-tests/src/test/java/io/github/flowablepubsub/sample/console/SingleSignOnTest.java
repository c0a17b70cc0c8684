package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumingThat;

import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.sample.browser.Browser;
import io.github.flowablepubsub.server.PubSubServer;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests the console behind an OpenID Connect login. The security configuration and properties come from the manual. */
@Tag("extended")
@Tag("slow")
class SingleSignOnTest {

    private static final String ENDPOINT_REQUEST =
            SpringBootVersion.getVersion().startsWith("3.")
                    ? "org.springframework.boot.actuate.autoconfigure.security.servlet.EndpointRequest"
                    : "org.springframework.boot.security.autoconfigure.actuate.web.servlet.EndpointRequest";

    private static final String IMPORTS =
            """
            import java.util.*;
            import org.springframework.context.annotation.*;
            import org.springframework.security.config.Customizer;
            import org.springframework.security.config.annotation.web.builders.HttpSecurity;
            import org.springframework.security.core.GrantedAuthority;
            import org.springframework.security.core.authority.SimpleGrantedAuthority;
            import org.springframework.security.core.authority.mapping.GrantedAuthoritiesMapper;
            import org.springframework.security.oauth2.core.oidc.user.OidcUserAuthority;
            import org.springframework.security.web.SecurityFilterChain;
            import %s;
            """
                    .formatted(ENDPOINT_REQUEST);

    @Test
    void theGroupsClaimGrantsReadOrWriteAccess_andTheAuditTrailNamesTheUser(@TempDir Path folder) throws Exception {
        try (URLClassLoader manual = SnippetCompiler.compile("docs/logins.md", "java: sso", IMPORTS, folder);
                IdentityProvider provider = new IdentityProvider();
                PubSubServer server = PubSubServer.start();
                ConfigurableApplicationContext app =
                        ConsoleApp.run(server, manual.loadClass("ConsoleLogin"), properties(provider))) {
            PubSubInboxService inbox = app.getBean(PubSubInboxService.class);
            server.publish(ConsoleApp.TOPIC, "not JSON");
            long row = await().atMost(Duration.ofSeconds(60))
                    .until(() -> inbox.find(InboxFilter.PARKED, 0, 1).messages(), parked -> !parked.isEmpty())
                    .get(0)
                    .id();
            String discard = "/" + row + "/discard";

            provider.signIn("gonzo");
            User stranger = new User(app);
            HttpResponse<String> health = stranger.get("/../health");
            assertThat(health.body()).contains("flowablePubSub");
            assertThat(health.previousResponse()).as("a redirect to the login").isEmpty();
            assertThat(stranger.get("/console").statusCode()).isEqualTo(403);
            assertThat(stranger.get("/" + row).statusCode()).isEqualTo(403);
            assertThat(stranger.get("/instances/variables?q=1").body()).contains("read-roles");

            provider.signIn("kermit", "staff", "order-support");
            User reader = new User(app);
            HttpResponse<String> page = reader.get("/console?at=/audit");
            assertThat(page.statusCode()).isEqualTo(200);
            assertThat(page.uri()).hasPath("/actuator/pubsubinbox/console").hasParameter("at", "/audit");
            assertThat(reader.get("/" + row).body()).contains("\"reason\":\"UNREADABLE\"");
            assertThat(reader.get("/session").body()).contains("\"user\":\"kermit\"", "\"mayWrite\":false");
            assertThat(reader.get("/instances/variables?q=1").statusCode()).isEqualTo(200);
            HttpResponse<String> refusal = reader.post(discard, reader.csrfToken());
            assertThat(refusal.statusCode()).isEqualTo(403);
            assertThat(refusal.body()).contains("write-roles");

            provider.signIn("erika", "order-operations");
            User operator = new User(app);
            String token = operator.csrfToken();
            assertThat(operator.post(discard, "").statusCode()).isEqualTo(403);
            assertThat(operator.post(discard, token).statusCode()).isEqualTo(200);

            assertThat(inbox.audit(Long.MAX_VALUE, 10))
                    .extracting(AuditEntry::actor, AuditEntry::action, AuditEntry::row)
                    .containsExactly(tuple("erika", "DISCARD", row));

            assumingThat(Browser.isInstalled(), () -> checkExpiredLogin(app));
        }
    }

    private static void checkExpiredLogin(ConfigurableApplicationContext app) throws IOException {
        try (Browser browser = Browser.start()) {
            browser.open(ConsoleApp.endpoint(app) + "/console?at=/audit");
            browser.textWith("erika discarded");

            ConsoleApp.loseSession(browser);
            browser.click(By.linkText("Overview"));
            browser.textWith("Your login has expired");

            browser.run("location.reload()");
            assertThat(browser.textWith("Logged in as erika.*returns")).doesNotContain("expired");
        }
    }

    private static String[] properties(IdentityProvider provider) throws IOException {
        String login = Manual.block("docs/logins.md", "properties: sso").replaceAll("https://\\S+", provider.issuer());
        return Stream.of(
                        Manual.block("docs/console.md", "properties: console"),
                        login,
                        "SSO_CLIENT_SECRET=secret",
                        "flowable.pubsub.admin.show-variables=true")
                .flatMap(String::lines)
                .map(property -> "--" + property)
                .toArray(String[]::new);
    }

    /**
     * An HTTP client that keeps cookies and follows redirects like a browser, so its first request performs the login.
     */
    private static final class User {
        private final HttpClient client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .cookieHandler(new CookieManager())
                .followRedirects(HttpClient.Redirect.NORMAL)
                .build();
        private final String endpoint;

        User(ConfigurableApplicationContext app) {
            endpoint = ConsoleApp.endpoint(app);
        }

        HttpResponse<String> get(String path) throws IOException, InterruptedException {
            return client.send(
                    HttpRequest.newBuilder(URI.create(endpoint + path).normalize())
                            .build(),
                    BodyHandlers.ofString());
        }

        HttpResponse<String> post(String path, String csrfToken) throws IOException, InterruptedException {
            HttpRequest request = HttpRequest.newBuilder(URI.create(endpoint + path))
                    .headers("Content-Type", "application/json", "X-CSRF-TOKEN", csrfToken)
                    .POST(BodyPublishers.ofString("{\"why\": \"a test message\"}"))
                    .build();
            return client.send(request, BodyHandlers.ofString());
        }

        String csrfToken() throws IOException, InterruptedException {
            String session = get("/session").body();
            Matcher token = Pattern.compile("\"token\":\"([^\"]+)\"").matcher(session);
            assertThat(token.find()).as(session).isTrue();
            return token.group(1);
        }
    }
}
