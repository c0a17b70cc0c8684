package io.github.flowablepubsub.sample;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.sample.QuickStartCopy.Replica;
import io.github.flowablepubsub.server.PubSubServer;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.net.CookieManager;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Follows docs/deployment.md to turn the quick start into an app on PostgreSQL. This check runs only when selected with
 * {@code -Dtest}, because it builds the app against the jars in the local Maven repository.
 */
class DeploymentCheck {

    private static final String SOURCES = "src/main/java/com/example/orders/";
    private static final String INBOX = "/actuator/pubsubinbox";
    private static final String HEALTH = "/actuator/health";
    private static final String METRICS = "/actuator/prometheus";
    private static final String JOBS = "/process-api/management/deadletter-jobs";

    private static final String OWN_PAGES =
            """
            package com.example.orders;

            import org.flowable.engine.*;
            import org.springframework.web.bind.annotation.*;

            @RestController
            record Orders(RuntimeService runtime, TaskService tasks) {
                @PostMapping("/orders/{id}")
                void start(@PathVariable String id) {
                    runtime.startProcessInstanceByKey("order-fulfilment", java.util.Map.of("orderId", id));
                }

                @GetMapping("/orders/{id}/invoices")
                long invoices(@PathVariable String id) {
                    return tasks.createTaskQuery().processVariableValueEquals("orderId", id).count();
                }
            }
            """;

    private static final String IDM_USER =
            """
            package com.example.orders;

            @org.springframework.stereotype.Component
            class Erika {
                Erika(org.flowable.idm.api.IdmIdentityService idm) {
                    var user = idm.newUser("erika");
                    user.setPassword("erika-secret");
                    idm.saveUser(user);
                    STEPS
                }
            }
            """;

    private static final String OWN_CHAIN =
            """
            package com.example.orders;

            import org.springframework.context.annotation.*;
            import org.springframework.security.config.Customizer;
            import org.springframework.security.config.annotation.web.builders.HttpSecurity;
            import org.springframework.security.config.web.*;
            import org.springframework.security.web.SecurityFilterChain;
            import org.springframework.security.web.servlet.util.matcher.PathPatternRequestMatcher;

            @Configuration
            class OwnChain {
                @Bean
                SecurityFilterChain pages(HttpSecurity http) throws Exception {
                    var console = PathPatternRequestMatcher.withDefaults().matcher("/actuator/pubsubinbox/**");
                    return http.authorizeHttpRequests(requests -> requests
                                    .requestMatchers(console).authenticated()
                                    .requestMatchers("/orders/public/**").permitAll()
                                    .anyRequest().authenticated())
                            .formLogin(Customizer.withDefaults())
                            .httpBasic(Customizer.withDefaults())
                            .build();
                }

                @Bean
                PathPatternRequestMatcherBuilderFactoryBean requestMatcherBuilder() {
                    return new PathPatternRequestMatcherBuilderFactoryBean();
                }
            }
            """;

    private final EmbeddedPostgres postgres;
    private final PubSubServer pubSub = PubSubServer.start();
    private final Map<String, String> environment;

    DeploymentCheck() throws IOException {
        postgres = EmbeddedPostgres.start();
        JdbcTemplate server = new JdbcTemplate(postgres.getPostgresDatabase());
        server.execute("create user orders password 'orders-secret'");
        server.execute("create database orders owner orders");
        pubSub.createTopic("order-completed");
        pubSub.createSubscription("order-completed-sub", "order-completed");
        environment = Map.of(
                "PUBSUB_EMULATOR_HOST", pubSub.endpoint(),
                "DB_HOST", "127.0.0.1:" + postgres.getPort(),
                "DB_PASSWORD", "orders-secret",
                "OPERATOR_PASSWORD", "operator-secret",
                "READER_PASSWORD", "reader-secret",
                "PROMETHEUS_PASSWORD", "prometheus-secret",
                "REST_PASSWORD", "rest-secret");
    }

    @AfterEach
    void stop() throws IOException {
        pubSub.close();
        postgres.close();
    }

    @Test
    void theQuickStartRunsInProduction() throws Exception {
        QuickStartCopy app = new QuickStartCopy("deployed-quick-start");
        app.add(SOURCES + "Orders.java", OWN_PAGES);
        app.follow("deployment.md");
        app.build(true);

        long buffered;
        try (Replica replica = app.start(environment)) {
            assertWhoGetsIn(replica);
            Visitor operator = Visitor.throughLoginForm(replica, "operator");
            operator.act("/orders/4711", "{}");
            publish("4711");
            awaitOneInvoice(operator, "4711");
            buffered = buffer(operator, "4712");
            assertThat(replica.log())
                    .content()
                    .contains("Channel orderUpdates consumes")
                    .doesNotContain("Local mode");
        }

        try (Replica replica = app.start(environment)) {
            Visitor prometheus = Visitor.withPassword(replica, "prometheus");
            eventually(() -> assertThat(prometheus.get(METRICS).body())
                    .containsPattern("flowable_pubsub_inbox_messages\\{.*state=\"WAITING\".*} 1"));
            Visitor operator = Visitor.throughLoginForm(replica, "operator");
            assertThat(operator.json(INBOX + "/" + buffered)
                            .path("correlationKey")
                            .asText())
                    .isEqualTo("4712");
            operator.act("/orders/4712", "{}");
            awaitOneInvoice(operator, "4712");

            String retry = INBOX + "/" + parkAndStartOrder(operator, "4713") + "/retry";
            assertThat(operator.post(retry, "{}").statusCode())
                    .as("without the CSRF token")
                    .isEqualTo(403);
            assertThat(Visitor.throughLoginForm(replica, "reader")
                            .postWithToken(retry, "{}")
                            .statusCode())
                    .as("as a reader")
                    .isEqualTo(403);
            operator.act(retry, "{}");
            awaitOneInvoice(operator, "4713");
            awaitOneInvoice(operator, "4711");
        }
    }

    @Test
    void theRestApiWorksWithTheFullStarterOfFlowable7() throws Exception {
        QuickStartCopy app = new QuickStartCopy("deployed-full-starter");
        app.replace("pom.xml", "(starter-parent</artifactId>\\s*)<version>[^<]+", "$1<version>3.5.16");
        app.replace("pom.xml", "starter-process(</artifactId>\\s*)<version>[^<]+", "starter$1<version>7.2.0");
        app.replace("pom.xml", "starter-webmvc", "starter-web");
        app.add(SOURCES + "Orders.java", OWN_PAGES);
        app.follow("deployment.md");
        app.follow("admin-ui.md");
        app.build(false);

        try (Replica replica = app.start(environment)) {
            assertWhoGetsIn(replica);
            Visitor operator = Visitor.throughLoginForm(replica, "operator");
            parkAndStartOrder(operator, "4711");

            Visitor adminUi = Visitor.withPassword(replica, "rest");
            eventually(() -> assertThat(adminUi.json(JOBS).path("data")).hasSize(1));
            String job = JOBS + "/" + adminUi.json(JOBS).at("/data/0/id").asText();
            assertThat(adminUi.post(job, "{\"action\": \"move\"}").statusCode()).isEqualTo(204);
            awaitOneInvoice(operator, "4711");
        }

        // The same app with its own profile, filter chain and users, adapted as logins.md and admin-ui.md say.
        app.renameProfile("prod");
        app.replace(SOURCES + "Logins.java", "\"production\"", "\"prod\"");
        app.replace(SOURCES + "Logins.java", "(?s)@Bean\\s+SecurityFilterChain everythingElse.*", "}");
        assertThat(OWN_CHAIN).containsIgnoringWhitespaces(Manual.block("docs/admin-ui.md", "java: matchers"));
        app.add(SOURCES + "OwnChain.java", OWN_CHAIN);
        app.add(SOURCES + "Erika.java", IDM_USER.replace("STEPS", Manual.block("docs/logins.md", "java: idm")));
        app.build(false);

        try (Replica replica = app.start(environment)) {
            Visitor anonymous = new Visitor(replica, Map.of());
            anonymous.expect(200, "/orders/public/invoices");
            anonymous.expect(401, "/orders/1/invoices", INBOX, JOBS);
            Visitor.withPassword(replica, "erika").expect(403, pathOf("deployment.md", "forbidden"), JOBS);
            Visitor erika = Visitor.throughLoginForm(replica, "erika");
            erika.act(INBOX + "/" + parkAndStartOrder(erika, "4712") + "/retry", "{}");
            awaitOneInvoice(erika, "4712");
        }
    }

    private static void assertWhoGetsIn(Replica replica) throws Exception {
        Visitor anonymous = new Visitor(replica, Map.of());
        eventually(() -> anonymous.expect(200, HEALTH));
        anonymous.expect(
                401, "/", "/orders/1/invoices", "/error", "/actuator", METRICS, INBOX, INBOX + "/console", JOBS);
        Visitor.withPassword(replica, "operator").expect(200, "/orders/1/invoices", INBOX, INBOX + "/console");
        Visitor.withPassword(replica, "operator").expect(403, METRICS, JOBS, pathOf("deployment.md", "forbidden"));
        Visitor.withPassword(replica, "reader").expect(200, INBOX, INBOX + "/console");
        Visitor.withPassword(replica, "reader").expect(403, METRICS, JOBS);
        Visitor.withPassword(replica, "prometheus").expect(200, METRICS);
        Visitor.withPassword(replica, "prometheus").expect(403, INBOX, JOBS);
        Visitor.withPassword(replica, "rest").expect(403, INBOX, METRICS);
        assertWhoSeesHealthDetails(replica);
    }

    private static void assertWhoSeesHealthDetails(Replica replica) throws Exception {
        for (String user : List.of("reader", "operator")) {
            JsonNode health = Visitor.withPassword(replica, user).json(pathOf("deployment.md", "health"));
            assertThat(health.at("/components/flowablePubSub/details").toString())
                    .as(user)
                    .contains("orderUpdates");
        }
        for (Visitor other : List.of(
                new Visitor(replica, Map.of()),
                Visitor.withPassword(replica, "prometheus"),
                Visitor.throughLoginForm(replica, "reader"))) {
            assertThat(other.get(HEALTH).body()).contains("UP").doesNotContain("flowablePubSub");
        }
    }

    /** Returns the path that a curl command of the manual requests. */
    private static String pathOf(String page, String command) throws IOException {
        return Manual.block("docs/" + page, "command: " + command).strip().replaceFirst(".*localhost:8080", "");
    }

    private void publish(String order) {
        pubSub.publish("order-completed", "{\"orderId\": \"" + order + "\"}");
    }

    /** Publishes a message for an order that has not started, and returns the id of the message's inbox row. */
    private long buffer(Visitor operator, String order) throws Exception {
        publish(order);
        String waiting = INBOX + "?state=WAITING&correlationKey=" + order;
        eventually(() -> assertThat(operator.json(waiting).path("messages")).hasSize(1));
        return operator.json(waiting).at("/messages/0/id").asLong();
    }

    /**
     * Parks a message and then starts its order, so that a retry would deliver the message. Returns the inbox row id.
     */
    private long parkAndStartOrder(Visitor operator, String order) throws Exception {
        long row = buffer(operator, order);
        // Keep trying, because parking is refused while a delivery attempt locks the inbox row.
        eventually(() -> operator.act(INBOX + "/" + row + "/park", "{\"why\": \"ask the carrier\"}"));
        operator.act("/orders/" + order, "{}");
        assertThat(operator.json(INBOX + "/" + row).path("state").asText()).isEqualTo("PARKED");
        return row;
    }

    private static void awaitOneInvoice(Visitor user, String order) {
        eventually(() ->
                assertThat(user.get("/orders/" + order + "/invoices").body()).isEqualTo("1"));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(assertion);
    }

    /** An HTTP client with its own cookies. A user's password is the user name followed by "-secret". */
    private static final class Visitor {

        private final HttpClient client =
                HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
        private final Replica replica;
        private final Map<String, String> headers;

        Visitor(Replica replica, Map<String, String> headers) {
            this.replica = replica;
            this.headers = headers;
        }

        static Visitor withPassword(Replica replica, String user) {
            String login = Base64.getEncoder().encodeToString((user + ":" + user + "-secret").getBytes(UTF_8));
            return new Visitor(replica, Map.of("Authorization", "Basic " + login));
        }

        static Visitor throughLoginForm(Replica replica, String user) throws Exception {
            Visitor visitor = new Visitor(replica, Map.of());
            String token = Pattern.compile("name=\"_csrf\"[^>]* value=\"([^\"]+)")
                    .matcher(visitor.get("/login").body())
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(1);
            String form = "username=" + user + "&password=" + user + "-secret&_csrf=" + token;
            visitor.send(
                    visitor.request("/login", form).setHeader("Content-Type", "application/x-www-form-urlencoded"));
            visitor.expect(200, INBOX + "/console");
            return visitor;
        }

        void expect(int status, String... paths) throws Exception {
            for (String path : paths) {
                assertThat(get(path).statusCode()).as(path).isEqualTo(status);
            }
        }

        /** Posts with the session's CSRF token, as the console does. */
        HttpResponse<String> postWithToken(String path, String body) throws Exception {
            JsonNode csrf = json(INBOX + "/session").path("csrf");
            return send(request(path, body)
                    .header(csrf.path("header").asText(), csrf.path("token").asText()));
        }

        void act(String path, String body) throws Exception {
            HttpResponse<String> response = postWithToken(path, body);
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }

        JsonNode json(String path) throws Exception {
            return new ObjectMapper().readTree(get(path).body());
        }

        HttpResponse<String> get(String path) throws Exception {
            return send(HttpRequest.newBuilder(replica.address().resolve(path)));
        }

        HttpResponse<String> post(String path, String body) throws Exception {
            return send(request(path, body));
        }

        private HttpRequest.Builder request(String path, String body) {
            return HttpRequest.newBuilder(replica.address().resolve(path))
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(body));
        }

        private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
            headers.forEach(request::header);
            return client.send(request.timeout(Duration.ofMinutes(1)).build(), HttpResponse.BodyHandlers.ofString());
        }
    }
}
