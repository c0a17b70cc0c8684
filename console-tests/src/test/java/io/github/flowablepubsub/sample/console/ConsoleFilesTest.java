package io.github.flowablepubsub.sample.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.flowablepubsub.sample.browser.Browser;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.starter.endpoint.RouteTable;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.security.core.userdetails.MapReactiveUserDetailsService;
import org.springframework.security.core.userdetails.ReactiveUserDetailsService;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.crypto.bcrypt.BCryptPasswordEncoder;
import org.springframework.security.crypto.password.PasswordEncoder;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;

/** Fetches the console's files with a Basic login and no session, and checks which of them a browser may cache. */
@Tag("extended")
@Tag("slow")
class ConsoleFilesTest {

    private static final Path FILES =
            Path.of("../flowable-pubsub-starter/src/main/resources/io/github/flowablepubsub/starter/console");
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String READER = "erika:letmein";
    private static final String OTHER_BUILD = "/assets/0123456789abcdef";

    static class Users {
        /** Has the lowest strength, because each request hashes the password. */
        @Bean
        PasswordEncoder passwordEncoder() {
            return new BCryptPasswordEncoder(4);
        }

        @Bean
        UserDetailsService servletUsers(PasswordEncoder encoder) {
            return new InMemoryUserDetailsManager(users(encoder));
        }

        @Bean
        ReactiveUserDetailsService reactiveUsers(PasswordEncoder encoder) {
            return new MapReactiveUserDetailsService(users(encoder));
        }

        private static List<UserDetails> users(PasswordEncoder encoder) {
            String password = encoder.encode("letmein");
            return List.of(
                    User.withUsername("erika")
                            .password(password)
                            .roles("READER")
                            .build(),
                    User.withUsername("guest").password(password).roles("GUEST").build());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "server, /shop, --server.servlet.context-path=/shop",
        "management, '', --management.server.port=0 --management.server.address=127.0.0.1"
    })
    void springMvcLetsTheBrowserCacheOnlyThisBuildsFiles(String port, String contextPath, String options)
            throws Exception {
        try (PubSubServer server = PubSubServer.start();
                ConfigurableApplicationContext app = ConsoleApp.run(server, Users.class, options.split(" "))) {
            String endpoint = "http://127.0.0.1:" + app.getEnvironment().getProperty("local." + port + ".port")
                    + contextPath + "/actuator/pubsubinbox";
            String assets = assetFolder(endpoint);
            assertThat(assets).matches("/assets/[0-9a-f]{16}");

            assertThat(getEachFile(endpoint + assets))
                    .allSatisfy(response -> assertThat(response.headers().allValues("Cache-Control"))
                            .containsExactly("private, max-age=31536000, immutable"));
            assertRefusalsAreUncached(endpoint + assets);
            assertEverythingElseIsUncached(endpoint);
        }
    }

    @Test
    void webFluxServesTheFilesUncached() throws Exception {
        try (PubSubServer server = PubSubServer.start();
                ConfigurableApplicationContext app =
                        ConsoleApp.run(server, Users.class, "--spring.main.web-application-type=reactive")) {
            String endpoint = ConsoleApp.endpoint(app);

            assertThat(assetFolder(endpoint)).isEmpty();
            assertEverythingElseIsUncached(endpoint);
        }
    }

    @Test
    void aSecondLoadFetchesNoScriptOrStyleSheet() throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromedriver are on the PATH");
        try (PubSubServer server = PubSubServer.start();
                ConfigurableApplicationContext app = ConsoleApp.run(server, Users.class);
                Browser browser = Browser.start()) {
            String page = ConsoleApp.endpoint(app) + "/console";
            browser.open(page);
            browser.logIn("erika", "letmein");
            assertThat(fetchedByTheOverview(browser)).contains("/session", "/overview.js", "/order.js", "/console.css");

            browser.open("about:blank");
            browser.open(page);

            assertThat(fetchedByTheOverview(browser)).contains("/session").doesNotContain(".js", ".css");
        }
    }

    /** Returns the addresses that the page has fetched over the network. */
    private static String fetchedByTheOverview(Browser browser) throws IOException {
        browser.textWith("Nothing is parked");
        ConsoleApp.awaitAllViews(browser);
        return String.valueOf(browser.run("return performance.getEntriesByType('resource')"
                + ".filter(each => each.transferSize > 0).map(each => each.name)"));
    }

    /** Returns the path, below the endpoint, of the folder from which the page loads its entry script. */
    private static String assetFolder(String endpoint) throws Exception {
        Matcher script = Pattern.compile("src=\"(\\S*?)/?console\\.js\"")
                .matcher(get(endpoint + "/console", READER).body());
        assertThat(script.find()).isTrue();
        return script.group(1).isEmpty() ? "" : "/" + script.group(1);
    }

    /** Checks that the folder has each script and style sheet, and that each needs the login. */
    private static List<HttpResponse<String>> getEachFile(String folder) throws Exception {
        List<Path> files;
        try (Stream<Path> all = Files.walk(FILES)) {
            files = all.filter(file -> file.toString().matches(".*\\.(js|css)")).toList();
        }
        assertThat(files).contains(FILES.resolve("order/order.js"));
        List<HttpResponse<String>> responses = new ArrayList<>();
        for (Path file : files) {
            String url = folder + "/" + FILES.relativize(file);
            HttpResponse<String> response = get(url, READER);
            assertThat(response.body()).as(url).isEqualTo(Files.readString(file));
            assertThat(response.headers().firstValue("Content-Type").orElseThrow())
                    .startsWith(url.endsWith(".js") ? "text/javascript" : "text/css");
            assertUncached(get(url, "erika:wrong"), 401);
            responses.add(response);
        }
        return responses;
    }

    private static void assertEverythingElseIsUncached(String endpoint) throws Exception {
        assertUncached(get(endpoint + "/console", READER), 200);
        assertThat(getEachFile(endpoint)).allSatisfy(response -> assertUncached(response, 200));
        assertRefusalsAreUncached(endpoint);

        HttpResponse<String> ofOtherBuild = get(endpoint + OTHER_BUILD + "/order/order.js", READER);
        assertUncached(ofOtherBuild, 200);
        assertThat(ofOtherBuild.body()).isEqualTo(Files.readString(FILES.resolve("order/order.js")));
        assertUncached(get(endpoint + OTHER_BUILD + "/console", READER), 404);
        assertUncached(get(endpoint + OTHER_BUILD + "/session", READER), 404);

        for (String route : RouteTable.readingPaths("1")) {
            HttpResponse<String> response = get(endpoint + route, READER);
            assertThat(response.body()).as(route).startsWith("{").doesNotContain("no such route");
            assertThat(cacheControl(response)).as(route).contains("no-store");
        }
        assertThat(get(endpoint + "/messages/list", READER).body()).contains("\"messages\":[]");
    }

    private static void assertRefusalsAreUncached(String folder) throws Exception {
        assertUncached(get(folder + "/console.js", "guest:letmein"), 403);
        HttpRequest beforeLogin = HttpRequest.newBuilder(URI.create(folder + "/console.js"))
                .header("Accept", "text/html")
                .build();
        assertUncached(HTTP.send(beforeLogin, HttpResponse.BodyHandlers.ofString()), 302);
        for (String path :
                List.of("/../console/console.js", "/%2e%2e/console.js", "/order/..%2fconsole.js", "/order/none.js")) {
            HttpResponse<String> response = get(folder + path, READER);
            assertThat(response.statusCode()).as(path).isBetween(400, 404);
            // The server refuses some of these paths before Spring Security adds its header.
            assertThat(cacheControl(response)).as(path).matches("|.*no-store.*");
        }
    }

    private static void assertUncached(HttpResponse<String> response, int status) {
        assertThat(response.statusCode()).as("%s", response.uri()).isEqualTo(status);
        assertThat(cacheControl(response)).as("%s", response.uri()).contains("no-store");
    }

    private static String cacheControl(HttpResponse<String> response) {
        return String.join(", ", response.headers().allValues("Cache-Control"));
    }

    private static HttpResponse<String> get(String url, String login) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
