package io.github.flowablepubsub.sample;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.zaxxer.hikari.HikariDataSource;
import io.github.flowablepubsub.inbox.FilterVerdict;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.Sends;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.starter.endpoint.RouteTable;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.Principal;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests the {@code pubsubinbox} Actuator endpoint over HTTP. */
@Tag("extended")
class InboxEndpointTest {

    private static final String EXPOSED = "--management.endpoints.web.exposure.include=pubsubinbox";

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static final String SECRET = "TopSecret";

    private static final String SEND_THEN_FAIL =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
              <process id="order">
                <startEvent id="start"/>
                <sequenceFlow sourceRef="start" targetRef="send"/>
                <serviceTask id="send" flowable:type="send-event"><extensionElements>
                  <flowable:eventType>e</flowable:eventType>
                  <flowable:channelKey>out</flowable:channelKey>
                  <flowable:failedJobRetryTimeCycle>R1/PT1H</flowable:failedJobRetryTimeCycle>
                </extensionElements></serviceTask>
                <sequenceFlow sourceRef="send" targetRef="bill"/>
                <serviceTask id="bill" flowable:delegateExpression="${failingStep}"/>
              </process>
            </definitions>""";

    /**
     * The Spring Security auto-configurations to exclude, if present. Securing the endpoint is left to the application.
     */
    static final String SECURITY = "org.springframework.boot.autoconfigure.security.servlet.SecurityAutoConfiguration,"
            + "org.springframework.boot.actuate.autoconfigure.security.servlet.ManagementWebSecurityAutoConfiguration,"
            + "org.springframework.boot.security.autoconfigure.web.servlet.SecurityFilterAutoConfiguration,"
            + "org.springframework.boot.security.autoconfigure.web.servlet.ServletWebSecurityAutoConfiguration,"
            + "org.springframework.boot.security.autoconfigure.actuate.web.servlet.ManagementWebSecurityAutoConfiguration";

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class App {
        @Bean
        JavaDelegate failingStep() {
            return execution -> {
                throw new IllegalStateException("Can't bill " + execution.getVariable("text"));
            };
        }

        /** Logs every request in, as a user with the roles READER and OPERATOR. */
        @Bean
        @ConditionalOnProperty("test.logged-in")
        Filter login() {
            return (request, response, chain) -> chain.doFilter(
                    new HttpServletRequestWrapper((HttpServletRequest) request) {
                        @Override
                        public Principal getUserPrincipal() {
                            return () -> "erika";
                        }

                        @Override
                        public boolean isUserInRole(String role) {
                            return List.of("READER", "OPERATOR").contains(role);
                        }
                    },
                    response);
        }
    }

    private final PubSubServer server = PubSubServer.start();

    @AfterEach
    void stop() {
        server.close();
    }

    private ConfigurableApplicationContext run(String... more) {
        server.createTopic("orders");
        server.createSubscription("orders-sub", "orders");
        ConfigurableApplicationContext app = new SpringApplicationBuilder(App.class)
                .properties(Map.of(
                        "spring.autoconfigure.exclude", SECURITY,
                        "spring.main.banner-mode", "off",
                        "flowable.check-process-definitions", "false",
                        "flowable.eventregistry.deploy-resources", "false",
                        "flowable.pubsub.project-id", "sample",
                        "flowable.pubsub.admin.require-login", "false",
                        "flowable.pubsub.policy.buffer.time-to-live", "0s",
                        "flowable.pubsub.emulator-host", server.endpoint()))
                .run(Stream.concat(
                                Stream.of(
                                        "--flowable.pubsub.admin.read-roles=",
                                        "--flowable.pubsub.admin.write-roles=",
                                        "--spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID()
                                                + ";DB_CLOSE_DELAY=-1"),
                                Stream.of(more))
                        .toArray(String[]::new));
        app.getBean(EventRepositoryService.class)
                .createDeployment()
                .addEventDefinition(
                        "e.event",
                        """
                        {"key": "e", "payload": [{"name": "auftragId", "type": "string", "correlationParameter": true}]}
                        """)
                .addChannelDefinition(
                        "c.channel",
                        """
                        {"key": "c", "channelType": "inbound", "type": "pubsub", "subscription": "orders-sub",
                         "channelEventKeyDetection": {"fixedValue": "e"}}
                        """)
                .deploy();
        return app;
    }

    /** Publishes {@code count} messages that no instance waits for, and returns them once they are parked. */
    private List<InboxMessage> parked(ConfigurableApplicationContext app, int count) {
        for (int i = 0; i < count; i++) {
            server.publish("orders", "{\"auftragId\": \"" + i + "\", \"text\": \"" + SECRET + "\"}", Map.of());
        }
        PubSubInboxService service = app.getBean(PubSubInboxService.class);
        await().atMost(Duration.ofSeconds(60))
                .until(() -> service.find(InboxFilter.PARKED, 0, 10).messages().size() == count);
        return service.find(InboxFilter.PARKED, 0, 10).messages();
    }

    private static HttpResponse<String> http(ConfigurableApplicationContext app, String path, @Nullable String body) {
        URI uri = URI.create("http://127.0.0.1:" + app.getEnvironment().getProperty("local.server.port")
                + "/actuator/pubsubinbox" + path);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri);
        if (body != null) {
            request.header("Content-Type", "application/json").POST(BodyPublishers.ofString(body));
        }
        try {
            return HTTP.send(request.build(), BodyHandlers.ofString());
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String ok(ConfigurableApplicationContext app, String path, @Nullable String body) {
        HttpResponse<String> response = http(app, path, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    @Test
    void theEndpointListsRetriesAndDiscardsParkedMessages() {
        try (ConfigurableApplicationContext app = run(EXPOSED)) {
            List<InboxMessage> parked = parked(app, 4);
            InboxMessage first = parked.get(0);
            assertThat(ok(app, "?limit=1&reason=NO_MATCH", null))
                    .contains(
                            "\"messageId\":\"" + first.messageId() + "\"",
                            "\"state\":\"PARKED\"",
                            "\"more\":true,\"next\":" + first.id(),
                            "\"nextPage\":{\"reason\":\"NO_MATCH\",\"limit\":1,\"after\":" + first.id());
            assertThat(ok(app, "?limit=4", null)).contains("\"more\":false}");
            assertThat(ok(app, "?newest=true&limit=1", null))
                    .contains(parked.get(3).messageId());
            assertThat(ok(app, "?correlationKey=2&olderThan=PT0S", null))
                    .contains(parked.get(2).messageId());
            assertThat(ok(app, "?state=OPEN,WAITING", null)).isEqualTo("{\"messages\":[],\"more\":false}");
            assertThat(ok(app, "/groups", null))
                    .contains("\"reason\":\"NO_MATCH\"", "\"messages\":4", "\"complete\":true");
            assertThat(ok(app, "/" + first.id(), null))
                    .contains("\"explanation\":[", "It stays parked until you retry")
                    .doesNotContain(SECRET);

            assertThat(http(app, "/" + first.id() + "/retry", "{\"actor\": \"erika\", \"attempts\": 7}"))
                    .satisfies(response -> assertThat(response.statusCode()).isEqualTo(409))
                    .satisfies(response -> assertThat(response.body()).contains("notAsSeen", "PARKED"));
            String discard = "{\"actor\": \"erika\", \"why\": \"resolved\", \"nextAttempt\": \"%s\"}";
            String other = discard.formatted("2026-01-31T12:00:00Z");
            assertThat(http(app, "/" + first.id() + "/discard", other).body()).contains("notAsSeen");
            assertThat(ok(app, "/" + first.id() + "/discard", discard.formatted(first.nextAttempt())))
                    .contains("\"result\":\"done\"", "\"state\":\"DISCARDED\"");
            assertThat(ok(app, "/" + first.id(), null)).contains("\"by\":\"erika\"", "Discarded: resolved");
            String deliver = "{\"actor\": \"erika\", \"receiver\": \"4711\"}";
            assertThat(http(app, "/" + parked.get(1).id() + "/deliver", deliver).body())
                    .contains("\"result\":\"refused\"", "4711", "nothing does");
            assertThat(ok(app, "/retry", "{\"actor\": \"erika\", \"channel\": \"*\", \"correlationKey\": \"1\"}"))
                    .contains("\"done\":1");
            await().atMost(Duration.ofSeconds(60)).until(() -> ok(app, "?state=PARKED", null)
                    .contains("\"id\":" + parked.get(1).id() + ","));
            String all =
                    "{\"actor\": \"erika\", \"why\": \"all\", \"channel\": \"c\", \"state\": \"PARKED\", \"max\": 2}";
            assertThat(ok(app, "/discard", all))
                    .contains("\"done\":2", "\"next\":" + parked.get(2).id());
        }
    }

    @Test
    void theResponsesMatchTheExamplesInTheDocs() throws IOException {
        try (ConfigurableApplicationContext app = run(EXPOSED)) {
            String first = "/" + parked(app, 2).get(0).id();
            assertMatchesExample(ok(app, "?state=PARKED&limit=1", null), "json: list");
            assertMatchesExample(ok(app, first, null), "json: message");
            assertMatchesExample(ok(app, "/groups", null), "json: groups");
            String retry = "{\"actor\": \"erika\", \"channel\": \"c\", \"max\": 1}";
            assertMatchesExample(ok(app, "/retry", retry), "json: bulk");
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> ok(app, first, null).contains("\"state\":\"PARKED\""));
            String discard = "{\"actor\": \"erika\", \"why\": \"ordered twice\"}";
            assertMatchesExample(ok(app, first + "/discard", discard), "json: result");

            deployFailingOrder(app, "order", false);
            app.getBean(RuntimeService.class).startProcessInstanceByKey("order", "4711", Map.of("auftragId", "4711"));
            assertMatchesExample(ok(app, "/orders/search?q=4711", null), "json: timeline");
        }
    }

    private static void assertMatchesExample(String response, String marker) throws IOException {
        ObjectMapper json = new ObjectMapper();
        assertMatches(json.readTree(response), json.readTree(Manual.block("docs/http-api.md", marker)), marker);
    }

    /** Compares booleans and constants such as {@code PARKED}. Of ids, times and other values, compares the type. */
    private static void assertMatches(JsonNode actual, JsonNode documented, String path) {
        assertThat(actual.getNodeType()).as("the type of %s", path).isEqualTo(documented.getNodeType());
        if (documented.isBoolean() || documented.asText().matches("[A-Z_]+")) {
            assertThat(actual.asText()).as(path).isEqualTo(documented.asText());
        }
        documented
                .properties()
                .forEach(field ->
                        assertMatches(actual.path(field.getKey()), field.getValue(), path + "/" + field.getKey()));
        if (documented.has(0)) {
            assertMatches(actual.path(0), documented.get(0), path + "/0");
        }
    }

    @Test
    void everyRouteRefusesAnInvalidCursor_andNamesTheParameter() {
        try (ConfigurableApplicationContext app = run(EXPOSED)) {
            for (String route : List.of("/instances/waiting", "/instances/overdue")) {
                for (String cursor : List.of("3", "x", "1.2_", "-1.0_a", "999999999999.0_a")) {
                    assertRefused(http(app, route + "?after=" + cursor, null), "after is " + cursor + ", allowed: ");
                }
                assertThat(http(app, route + "?after=99999999999.999999999_%00", null)
                                .statusCode())
                        .isEqualTo(200);
            }
            String bulk = "{\"actor\": \"erika\", \"why\": \"test\", \"channel\": \"*\", \"%s\": \"%s\"}";
            for (String cursor : List.of("x", "1.5", "99999999999999999999")) {
                String refusal = " is " + cursor + ", allowed: a whole number";
                assertRefused(http(app, "?after=" + cursor, null), "after" + refusal);
                assertRefused(http(app, "/audit/entries?before=" + cursor, null), "before" + refusal);
                assertRefused(http(app, "/audit/operations?before=" + cursor, null), "before" + refusal);
                assertRefused(http(app, "/retry", bulk.formatted("after", cursor)), "after" + refusal);
                assertRefused(http(app, "/discard", bulk.formatted("before", cursor)), "before" + refusal);
            }
            for (long extreme : List.of(Long.MIN_VALUE, -1L, Long.MAX_VALUE)) {
                for (String read : List.of(
                        "?after=", "?newest=true&after=", "/audit/entries?before=", "/audit/operations?before=")) {
                    assertThat(http(app, read + extreme, null).statusCode())
                            .as(read + extreme)
                            .isEqualTo(200);
                }
                assertThat(http(app, "/retry", bulk.formatted("after", extreme)).statusCode())
                        .isEqualTo(200);
                assertThat(http(app, "/discard", bulk.formatted("before", extreme))
                                .statusCode())
                        .isEqualTo(200);
            }
        }
    }

    @Test
    void keepAcceptsOnlyCopiesAsTheyAreNow() {
        try (ConfigurableApplicationContext app = run(EXPOSED)) {
            List<InboxMessage> parked = parked(app, 2);
            String path = "/" + parked.get(0).id() + "/keep";
            InboxMessage copy = parked.get(1);
            String version = copy.id() + "/PARKED/" + copy.attempts() + "/" + copy.nextAttempt();
            String body = "{\"actor\": \"erika\", \"why\": \"copy\", \"park\": true, \"others\": \"%s\"}";

            for (String others : List.of(
                    "", "7", version + ",", "x/PARKED/1/", "7/LOST/1/", "7/PARKED/1/noon", version + "," + version)) {
                assertThat(http(app, path, body.formatted(others)).statusCode())
                        .as(others)
                        .isEqualTo(400);
            }
            HttpResponse<String> outdated = http(app, path, body.formatted(version.replace("PARKED", "WAITING")));
            assertThat(outdated.statusCode()).isEqualTo(409);
            assertThat(outdated.body()).contains("notAsSeen", "\"id\":" + copy.id());
            assertThat(ok(app, path, body.formatted(version))).contains("\"state\":\"PARKED\"");
            assertThat(ok(app, "/" + copy.id(), null)).contains("\"state\":\"DISCARDED\"");
        }
    }

    @Test
    void anInvalidRequestIsAClientError() {
        try (ConfigurableApplicationContext app = run(EXPOSED)) {
            InboxMessage message = parked(app, 1).get(0);
            String path = "/" + message.id();
            assertThat(http(app, path + "/retry", "{}").statusCode())
                    .as("no actor")
                    .isEqualTo(400);
            assertThat(http(app, path + "/discard", "{\"actor\": \"erika\"}").statusCode())
                    .as("no reason")
                    .isEqualTo(400);
            assertThat(http(app, path + "/eat", "{\"actor\": \"erika\"}").statusCode())
                    .isEqualTo(400);
            assertThat(http(app, "/park", "{\"actor\": \"erika\"}").statusCode())
                    .isEqualTo(400);
            assertThat(http(app, "?state=GONE", null).statusCode()).isEqualTo(400);
            String discard = "{\"actor\": \"erika\", \"why\": \"obsolete\", \"reason\": \"NO_MATCH\"%s}";
            assertThat(http(app, "/discard", discard.formatted(", \"chanel\": \"x\""))
                            .body())
                    .as("mistyped, so without a filter")
                    .contains("There is no parameter chanel, allowed: ", "channel");
            assertThat(http(app, "/discard", discard.formatted("")).body())
                    .as("of every channel, without saying so")
                    .contains("* for those of all channels");
            assertThat(http(app, path + "/discard", discard.formatted("")).statusCode())
                    .as("a single message has no reason to be found by")
                    .isEqualTo(400);
            for (String read : List.of("?chanel=x", "/groups?channel=x", path + "?verbose=true")) {
                assertThat(http(app, read, null).statusCode()).as(read).isEqualTo(400);
            }
            assertThat(http(app, "?errorText=" + SECRET, null).statusCode())
                    .as("it may be in errors that are not shown")
                    .isEqualTo(400);
            assertThat(http(app, "?olderThan=PT2562047788015215H", null).statusCode())
                    .isEqualTo(400);
            assertThat(http(app, "?channel=%00", null).statusCode()).isEqualTo(400);
            assertThat(http(app, "/retry", "{\"actor\": \"erika\", \"channel\": \"c\", \"max\": 1000000}")
                            .statusCode())
                    .isEqualTo(400);
            assertThat(http(app, "?limit=0", null).statusCode()).isEqualTo(400);
            String wrong = "{\"actor\": \"erika\", \"nextAttempt\": \"yesterday\"}";
            assertThat(http(app, path + "/retry", wrong).statusCode()).isEqualTo(400);
            assertThat(http(app, "/all", null).statusCode()).isEqualTo(400);
            assertThat(http(app, "/4711", null).statusCode()).isEqualTo(404);
            assertThat(http(app, "/4711/retry", "{\"actor\": \"erika\"}").statusCode())
                    .isEqualTo(404);
            assertThat(app.getBean(PubSubInboxService.class)
                            .get(message.id())
                            .orElseThrow()
                            .seen())
                    .isEqualTo(message.seen());
        }
    }

    @Test
    void aFilterParameterIsEitherAppliedOrRejected_neverSilentlyIgnored() {
        try (ConfigurableApplicationContext app = run(
                EXPOSED,
                "--test.logged-in=true",
                "--flowable.pubsub.admin.write-roles=OPERATOR",
                "--flowable.pubsub.admin.show-payload=true")) {
            long row = parked(app, 1).get(0).id();
            List<String> filters = List.of(
                    "state=WAITING",
                    "channel=NOPE",
                    "channelTenant=NOPE",
                    "reason=AMBIGUOUS",
                    "event=NOPE",
                    "correlationKey=NOPE",
                    "messageId=NOPE",
                    "olderThan=1d",
                    "newerThan=1ms",
                    "withoutKey=true",
                    "errorText=NOPE");
            for (String route : List.of("", "/messages/list", "/messages/counts", "/messages/selection")) {
                assertThat(ok(app, route, null)).contains("NO_MATCH");
                filters.forEach(filter -> assertThat(ok(app, route + "?" + filter, null))
                        .as(filter)
                        .doesNotContain("NO_MATCH"));
            }

            assertThat(ok(app, "/messages/selection?copies=true", null)).contains("NO_MATCH", "deliveredLater");
            assertThat(ok(app, "/messages/selection?copies=true&before=1", null))
                    .doesNotContain("NO_MATCH");

            List<String> refused = new ArrayList<>(List.of(
                    "/instances/overdue?correlationKey=NOPE",
                    "/instances/waiting?channel=NOPE",
                    "/messages/counts?process=NOPE",
                    "/audit/operations?operation=1",
                    "/sends/unsent?q=NOPE"));
            for (String route : List.of(
                    "/groups?",
                    "/messages/failed?",
                    "/messages/timeline?q=" + row + "&",
                    "/orders/search?q=0&",
                    "/instances/suspended?",
                    "/jobs/failed?",
                    "/jobs/late?",
                    "/sends/unsent?",
                    "/audit/entries?")) {
                ok(app, route, null);
                filters.forEach(filter -> refused.add(route + filter));
            }
            assertThat(refused).allSatisfy(path -> assertRefused(http(app, path, null), "There is no parameter"));
            assertRefused(
                    http(app, "/jobs/selected/retry", "{\"ids\": \"1\", \"instance\": \"2\"}"),
                    "There is no parameter instance, allowed: why, actor, ids, operation, operationKey, within");
            String retry = "{\"channel\": \"*\", %s}";
            assertRefused(
                    http(app, "/retry", retry.formatted("\"ids\": \"1,2\", \"versions\": \"a\"")),
                    "versions must have one version for each of the 2 ids");
            assertRefused(http(app, "/retry", retry.formatted("\"versions\": \"a\"")), "this one has none");
            assertRefused(http(app, "/retry", retry.formatted("\"operationKey\": \"a\"")), "this one has none");
            assertRefused(
                    http(app, "/retry", retry.formatted("\"ids\": \"1\", \"operationKey\": \"a b\"")),
                    "operationKey must be 1 to 64");
            assertRefused(http(app, "/" + row + "/retry", "{\"receiver\": \"2\"}"), "There is no parameter receiver");
            for (String route : List.of("/orders/search?q=0&", "/messages/counts?", "/sends/unsent?")) {
                assertRefused(http(app, route + "before=9", null), "There is no parameter before");
            }
            assertRefused(http(app, "?before=9", null), "There is no parameter before");
            assertRefused(http(app, "/" + row + "/retry", "{\"limit\": 2}"), "There is no parameter limit");
            assertRefused(http(app, "?olderThan=soon", null), "olderThan is soon, allowed: a duration");
            assertRefused(http(app, "/instances/waiting?process=%00", null), "process has a NUL character");
            assertThat(ok(app, "?state=OPEN&state=PARKED", null)).contains("NO_MATCH");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyShowPayloadRevealsAFailedJobsErrorAndFrames(boolean shown) {
        try (ConfigurableApplicationContext app = run(EXPOSED, "--flowable.pubsub.admin.show-payload=" + shown)) {
            app.getBean(RepositoryService.class)
                    .createDeployment()
                    .addString(
                            "order.bpmn",
                            SEND_THEN_FAIL.replace(
                                    "flowable:type=\"send-event\"",
                                    "flowable:async=\"true\" flowable:expression=\"${true}\""))
                    .deploy();
            app.getBean(RuntimeService.class).startProcessInstanceByKey("order", "0", Map.of("text", SECRET));
            PubSubInboxService service = app.getBean(PubSubInboxService.class);
            String group = await().atMost(Duration.ofMinutes(1))
                    .until(() -> service.failedJobs(1).groups(), groups -> !groups.isEmpty())
                    .get(0)
                    .id();

            for (String route :
                    List.of("/jobs/failed", "/jobs/group?q=" + URLEncoder.encode(group, UTF_8), "/orders/search?q=0")) {
                String response = ok(app, route, null);
                assertThat(response).as(route).contains("Exception");
                assertThat(response.contains(SECRET)).as(response).isEqualTo(shown);
                assertThat(shown || !response.contains("\"frames\""))
                        .as(response)
                        .isTrue();
            }
        }
    }

    @Test
    void withoutShowPayloadAPublishErrorIsShown_butTheErrorOfTheFollowingStepIsHidden() {
        try (ConfigurableApplicationContext app = run(EXPOSED, "--flowable.pubsub.admin.show-payload=false")) {
            app.getBean(EventRepositoryService.class)
                    .createDeployment()
                    .addChannelDefinition(
                            "out.channel",
                            """
                            {"key": "out", "channelType": "outbound", "type": "pubsub", "topic": "bills"}
                            """)
                    .deploy();
            app.getBean(RepositoryService.class)
                    .createDeployment()
                    .addString("order.bpmn", SEND_THEN_FAIL)
                    .deploy();
            app.getBean(RuntimeService.class).startProcessInstanceByKey("order", "0", Map.of("text", SECRET));
            List<String> routes = List.of(
                    "/sends/unsent",
                    "/orders/search?q=0",
                    "/messages/timeline?q=" + parked(app, 1).get(0).id());
            PubSubInboxService service = app.getBean(PubSubInboxService.class);

            String job = awaitFailedSend(service, "NOT_FOUND").job();
            assertThat(routes)
                    .allSatisfy(route -> assertThat(ok(app, route, null)).contains("Channel out can't publish to"));

            server.createTopic("bills");
            assertThat(service.retrySend(job, "erika", "the topic exists")).isTrue();
            awaitFailedSend(service, SECRET);
            assertThat(routes).allSatisfy(route -> assertThat(ok(app, route, null))
                    .doesNotContain(SECRET)
                    .contains("show-payload"));
        }
    }

    private static Sends.Send awaitFailedSend(PubSubInboxService service, String error) {
        return await().atMost(Duration.ofSeconds(60))
                .until(() -> service.sends(1).unsent(), sends -> sends.stream()
                        .anyMatch(send -> String.valueOf(send.error()).contains(error)))
                .get(0);
    }

    private static void assertRefused(HttpResponse<String> response, String why) {
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains(why);
    }

    @Test
    void duringADatabaseOutageRequestsGet503WithTheCause() throws SQLException {
        try (ConfigurableApplicationContext app = run(EXPOSED, "--spring.datasource.hikari.connection-timeout=1000");
                Connection connection = app.getBean(DataSource.class).getConnection();
                Statement h2 = connection.createStatement()) {
            h2.execute("set exclusive 2"); // closes all other connections, and refuses new ones
            List<HttpResponse<String>> responses = List.of(
                    http(app, "/groups", null),
                    http(app, "/orders/search?q=1", null),
                    http(app, "/1/retry", "{\"actor\": \"erika\"}"));
            HttpResponse<String> page = http(app, "/console", null);
            h2.execute("set exclusive 0");
            // Evict the closed connections, because HikariCP does not recognize H2's error for a closed connection.
            app.getBean(HikariDataSource.class).getHikariPoolMXBean().softEvictConnections();

            assertThat(page.statusCode()).isEqualTo(200);
            assertThat(responses).allSatisfy(response -> {
                assertThat(response.statusCode()).isEqualTo(503);
                assertThat(response.body()).contains("\"unavailable\":\"database\"", "The database is unavailable.");
            });
            await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> ok(app, "/groups", null));
        }
    }

    @Test
    void aBulkRetrySkipsFilteredMessagesUnlessTheRequestAsksForThem() {
        try (ConfigurableApplicationContext app = run(EXPOSED)) {
            parked(app, 1);
            app.getBean(JdbcTemplate.class)
                    .update(
                            "update FLW_PUBSUB_INBOX set STATE_ = 'DISCARDED', REASON_ = 'FILTERED', LAST_ERROR_ = ?",
                            FilterVerdict.error("/a has no value").stored());
            String request = "{\"channel\": \"*\", \"actor\": \"erika\"%s}";

            assertThat(ok(app, "/retry", request.formatted(""))).contains("\"done\":0");
            assertThat(ok(app, "/retry", request.formatted(", \"reason\": \"FILTERED\"")))
                    .contains("\"done\":1");
        }
    }

    /**
     * The error of a failed delivery may quote the message body. That error remains in the inbox row when the message
     * is later held back, delivered or filtered.
     */
    @Test
    void aMessagesLastErrorStaysHiddenByDefaultAfterItsStateChanges() {
        try (ConfigurableApplicationContext app = run(EXPOSED)) {
            InboxMessage message = parked(app, 1).get(0);
            for (String now : List.of(
                    "STATE_ = 'WAITING', REASON_ = 'HELD_BACK'",
                    "STATE_ = 'DISCARDED', REASON_ = 'FILTERED'",
                    "STATE_ = 'DONE', REASON_ = null")) {
                app.getBean(JdbcTemplate.class)
                        .update("update FLW_PUBSUB_INBOX set LAST_ERROR_ = '" + SECRET + "', " + now);
                assertThat(ok(app, "/" + message.id(), null)).doesNotContain(SECRET);
            }
        }
    }

    @Test
    void aDiscardIsAttributedToTheLoggedInUserEvenIfTheRequestNamesAnotherActor() {
        try (ConfigurableApplicationContext app =
                run(EXPOSED, "--test.logged-in=true", "--flowable.pubsub.admin.show-payload=true")) {
            InboxMessage message = parked(app, 1).get(0);
            assertThat(ok(app, "/" + message.id(), null)).contains(SECRET, "\"payloadIsBase64\":false");
            assertThat(http(app, "/instances/variables?q=1", null))
                    .as("show-payload does not reveal variables")
                    .matches(response -> isForbidden(response, "show-variables"));
            ok(app, "/" + message.id() + "/discard", "{\"why\": \"obsolete\", \"actor\": \"kermit\"}");
            assertThat(app.getBean(PubSubInboxService.class)
                            .get(message.id())
                            .orElseThrow()
                            .finishedBy())
                    .isEqualTo("erika");
        }
    }

    @Test
    void aPreviewMapsAMessageWithoutStoringIt() {
        try (ConfigurableApplicationContext app = run(
                EXPOSED,
                "--test.logged-in=true",
                "--flowable.pubsub.admin.write-roles=OPERATOR",
                "--flowable.pubsub.admin.show-payload=true")) {
            await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> assertThat(
                            ok(app, "/channels/c/preview", "{\"payload\": \"{\\\"auftragId\\\": 7}\"}"))
                    .contains("\"correlationKey\":\"7\"", "\"fields\":{\"auftragId\":\"7\"}"));
            assertThat(ok(app, "/channels/c/preview", "{\"payload\": \"{\"}")).contains("not valid JSON");
            assertThat(http(app, "/channels/other/preview", "{}").statusCode()).isEqualTo(400);
            assertThat(app.getBean(JdbcTemplate.class).queryForList("select ID_ from FLW_PUBSUB_INBOX"))
                    .isEmpty();
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void theEndpointIsNotExposedByDefault(CapturedOutput output) {
        try (ConfigurableApplicationContext app = run(
                "--management.endpoints.web.exposure.include=health",
                "--logging.level.io.github.flowablepubsub.starter=info")) {
            assertThat(http(app, "", null).statusCode()).isEqualTo(404);
            assertThat(http(app, "/console", null).statusCode()).isEqualTo(404);
            assertThat(output).doesNotContain("Pub/Sub console");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--spring.mvc.servlet.path=/api --management.endpoints.web.base-path=/manage",
                "--management.server.port=0 --management.server.address=127.0.0.1 --management.server.base-path=/ops"
            })
    @ExtendWith(OutputCaptureExtension.class)
    void theLoggedConsoleUrlWorksWithCustomPaths(String options, CapturedOutput output) throws Exception {
        String common =
                EXPOSED + " --logging.level.io.github.flowablepubsub.starter=info --server.servlet.context-path=/shop ";
        try (ConfigurableApplicationContext app = run((common + options).split(" "))) {
            assertThat(app.isRunning()).isTrue();
            List<URI> logged = Pattern.compile("The Pub/Sub console is at (\\S+)")
                    .matcher(output)
                    .results()
                    .map(line -> URI.create(line.group(1)))
                    .toList();
            assertThat(logged).singleElement().extracting(URI::getHost).isEqualTo("127.0.0.1");
            assertThat(HTTP.send(HttpRequest.newBuilder(logged.get(0)).build(), BodyHandlers.ofString())
                            .body())
                    .contains("console.js");
        }
    }

    @Test
    void anonymousRequestsAreRefusedByDefault() {
        try (ConfigurableApplicationContext app = run(EXPOSED, "--flowable.pubsub.admin.require-login=true")) {
            for (String path : List.of("", "/console", "/groups")) {
                assertThat(http(app, path, null).statusCode()).as(path).isEqualTo(403);
            }
            assertThat(http(app, "/retry", "{\"actor\": \"erika\", \"channel\": \"*\"}"))
                    .satisfies(response -> assertThat(response.statusCode()).isEqualTo(403))
                    .satisfies(response -> assertThat(response.body()).contains("Nobody is logged in"));
        }
    }

    @Test
    void theEndpointServesTheConsole_andTheStatusOfTheChannels() {
        try (ConfigurableApplicationContext app = run(EXPOSED)) {
            Map<String, String> files = Map.of(
                    "/console?continue", "text/html",
                    "/console.css", "text/css",
                    "/console.js", "text/javascript",
                    "/components/dom.js", "text/javascript");
            files.forEach((path, type) -> {
                HttpResponse<String> response = http(app, path, null);
                assertThat(response.statusCode()).as(path).isEqualTo(200);
                assertThat(response.headers().firstValue("Content-Type"))
                        .hasValueSatisfying(found -> assertThat(found).startsWith(type));
            });
            parked(app, 1);
            await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> assertThat(ok(app, "/channels", null))
                    .contains("\"channel\":\"c\",\"state\":\"RUNNING\"", "\"relay\":true", "\"stored\":1"));
            assertThat(ok(app, "/day", null)).contains("\"state\":\"PARKED\",\"messages\":1");
        }
    }

    @ParameterizedTest
    @CsvSource({"'', nobody may open it until you set flowable.pubsub.admin.read-roles", "STAFF, STAFF)"})
    @ExtendWith(OutputCaptureExtension.class)
    void aUserWithoutAConfiguredRoleReadsAndChangesNothing(String writeRoles, String logged, CapturedOutput output) {
        try (ConfigurableApplicationContext app = run(
                EXPOSED,
                "--test.logged-in=true",
                "--logging.level.io.github.flowablepubsub.starter=info",
                "--flowable.pubsub.admin.require-login=true",
                "--flowable.pubsub.admin.write-roles=" + writeRoles)) {
            String row = parked(app, 1).get(0).id().toString();

            assertThat(RouteTable.readingPaths(row))
                    .allMatch(path -> isForbidden(http(app, path, null), "flowable.pubsub.admin.read-roles"));
            assertThat(RouteTable.writingPaths(row))
                    .allMatch(path -> isForbidden(http(app, path, "{\"why\": \"x\"}"), "write-roles"));
            assertThat(http(app, "/console", null))
                    .matches(page -> isForbidden(page, "flowable.pubsub.admin.read-roles"));
            assertThat(app.getBean(PubSubInboxService.class)
                            .find(InboxFilter.PARKED, 0, 10)
                            .messages())
                    .hasSize(1);
            assertThat(output).contains(logged);
        }
    }

    @Test
    void editAndPauseAreRefusedWithoutConfiguredRoles() {
        try (ConfigurableApplicationContext app = run(EXPOSED)) {
            assertThat(RouteTable.writingPaths("1"))
                    .filteredOn(path -> !isForbidden(http(app, path, "{}"), "write-roles"))
                    .as("the changes that need no write role")
                    .containsOnly(
                            "/retry",
                            "/discard",
                            "/1/retry",
                            "/1/discard",
                            "/1/park",
                            "/1/keep",
                            "/1/deliver",
                            "/sends/1/retry");
            for (String path :
                    List.of("/orders/search", "/orders/all", "/instances/waiting?limit=0", "/messages/timeline?q=x")) {
                assertThat(http(app, path, null).statusCode()).as(path).isEqualTo(400);
            }
        }
    }

    @Test
    void withOnlyReadRolesEveryChangeIsRefused() {
        try (ConfigurableApplicationContext app =
                run(EXPOSED, "--test.logged-in=true", "--flowable.pubsub.admin.read-roles=READER")) {
            ok(app, "/groups", null);

            assertThat(RouteTable.writingPaths("1"))
                    .isNotEmpty()
                    .allMatch(path -> isForbidden(http(app, path, "{}"), "write-roles"));
        }
    }

    @Test
    void withoutShowPayloadAnOperatorCannotPreviewEditOrEnterAMessage() {
        try (ConfigurableApplicationContext app =
                run(EXPOSED, "--test.logged-in=true", "--flowable.pubsub.admin.write-roles=OPERATOR")) {
            String message = "/messages/" + parked(app, 1).get(0).id();

            assertThat(List.of(
                            http(app, message + "/preview", "{}"),
                            http(app, message + "/edit", "{}"),
                            http(app, "/channels/c/preview", "{}"),
                            http(app, "/channels/c/enter", "{}"),
                            http(app, "/waits/1/draft", "{\"instance\": \"1\"}")))
                    .allMatch(response -> isForbidden(response, "show-payload"));
        }
    }

    @Test
    void showVariablesWorksWithoutShowPayloadOrAWriteRole() {
        try (ConfigurableApplicationContext app = run(EXPOSED, "--flowable.pubsub.admin.show-variables=true")) {
            String instance = startFailingOrder(app, "shown", true);

            assertThat(ok(app, "/instances/variables?q=" + instance, null))
                    .contains(
                            "{\"name\":\"text\",\"type\":\"string\",\"value\":\"" + SECRET + "\",\"local\":false}",
                            "\"more\":false");
            assertThat(ok(app, "/session", null)).contains("\"mayReadVariables\":true");
            assertRefused(http(app, "/instances/variables", null), "The instance is missing");
        }
    }

    private static boolean isForbidden(HttpResponse<String> response, String property) {
        return response.statusCode() == 403 && response.body().contains(property);
    }

    /**
     * Covers both places that store an error: the inbox row for a synchronous step, and the job for an asynchronous
     * step.
     */
    @Test
    void withoutShowPayloadNoRouteShowsTheErrorTextOfAFailedStep() {
        try (ConfigurableApplicationContext app = run(EXPOSED)) {
            String syncInstance = startFailingOrder(app, "sync-order", false);
            String asyncInstance = startFailingOrder(app, "async-order", true);
            PubSubInboxService service = app.getBean(PubSubInboxService.class);
            await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
                assertThat(service.failedMessages().groups())
                        .anyMatch(group -> group.examples().get(0).error().contains(SECRET));
                assertThat(service.failedJobs(1).groups())
                        .anyMatch(group -> group.example().error().contains(SECRET));
            });
            String row = service.failedMessages().groups().get(0).ids().get(0).toString();
            String jobGroup = service.failedJobs(1).groups().get(0).id();
            String textId = service.failedMessages().groups().get(0).textId();

            assertThat(List.of("/" + row, "/jobs/group?q=" + jobGroup))
                    .allSatisfy(path -> assertThat(ok(app, path, null)).contains("IllegalStateException"));
            assertThat(Stream.of(row, jobGroup, syncInstance, asyncInstance)
                            .flatMap(id -> RouteTable.readingPaths(id).stream())
                            .distinct())
                    .filteredOn(path -> http(app, path, null).body().contains(SECRET))
                    .isEmpty();

            // A reader who guesses the text can't compute these ids, because they depend on the database's secret.
            assertThat(ok(app, "/messages/failed", null)).contains(textId);
            assertThat(app.getBean(JdbcTemplate.class)
                            .update("update ACT_GE_PROPERTY set VALUE_ = 'other' where NAME_ = 'pubsub.cause.secret'"))
                    .isOne();
            assertThat(ok(app, "/messages/failed", null)).contains("textId").doesNotContain(textId);
            assertThat(ok(app, "/jobs/failed", null)).contains("texts").doesNotContain(jobGroup);
        }
    }

    /** Starts an instance and publishes its message, after which a step fails. Returns the instance's id. */
    private String startFailingOrder(ConfigurableApplicationContext app, String key, boolean async) {
        deployFailingOrder(app, key, async);
        String instance = app.getBean(RuntimeService.class)
                .startProcessInstanceByKey(key, Map.of("auftragId", key, "text", SECRET))
                .getId();
        server.publish("orders", "{\"auftragId\": \"" + key + "\"}", Map.of());
        return instance;
    }

    private static void deployFailingOrder(ConfigurableApplicationContext app, String key, boolean async) {
        String process =
                """
                <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                    xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
                  <process id="%s">
                    <startEvent id="start"/>
                    <sequenceFlow sourceRef="start" targetRef="wait"/>
                    <intermediateCatchEvent id="wait"><extensionElements>
                      <flowable:eventType>e</flowable:eventType>
                      <flowable:eventCorrelationParameter name="auftragId" value="${auftragId}"/>
                    </extensionElements></intermediateCatchEvent>
                    <sequenceFlow sourceRef="wait" targetRef="bill"/>
                    <serviceTask id="bill" flowable:async="%s" flowable:delegateExpression="${failingStep}">
                      <extensionElements>
                        <flowable:failedJobRetryTimeCycle>R1/PT1H</flowable:failedJobRetryTimeCycle>
                      </extensionElements>
                    </serviceTask>
                  </process>
                </definitions>"""
                        .formatted(key, async);
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString(key + ".bpmn", process)
                .deploy();
    }
}
