package compatibility;

import static compatibility.RouteNames.with;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.awaitility.Awaitility;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Runs an application on a release's jars, and prints the routes, parameters, JSON fields and metrics that the
 * application exposes. It sends only requests that the latest release's {@code docs/http-api.md} describes.
 */
final class NamesProbe {

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Shop {
        /** Logs every request in, as a user with all roles. */
        @Bean
        Filter login() {
            return (request, response, chain) -> chain.doFilter(
                    new HttpServletRequestWrapper((HttpServletRequest) request) {
                        @Override
                        public Principal getUserPrincipal() {
                            return () -> "operator";
                        }

                        @Override
                        public boolean isUserInRole(String role) {
                            return true;
                        }
                    },
                    response);
        }
    }

    private static final String INBOX = "pubsubinbox";

    /** A message filter that sets every search parameter, and matches no message. */
    private static final Map<String, String> FILTER = with(
            Map.of("state", "PARKED", "channel", "orders", "channelTenant", "", "reason", "NO_MATCH", "event", "none"),
            Map.of(
                    "correlationKey",
                    "none",
                    "messageId",
                    "0",
                    "olderThan",
                    "PT1H",
                    "newerThan",
                    "2h",
                    "withoutKey",
                    "false",
                    "errorText",
                    "none"));

    private final RouteNames http;
    private final Set<String> names = new TreeSet<>();
    private final PubSubServer pubSub;
    private final ConfigurableApplicationContext app;

    private NamesProbe(PubSubServer pubSub, ConfigurableApplicationContext app) {
        this.pubSub = pubSub;
        this.app = app;
        this.http = new RouteNames(app.getEnvironment().getProperty("local.server.port"), names);
    }

    public static void main(String[] args) throws Exception {
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
        try (PubSubServer pubSub = PubSubServer.start()) {
            for (String topic : List.of("orders", "direct")) {
                pubSub.createTopic(topic);
                pubSub.createSubscription(
                        topic + "-sub", topic, SubscriptionOptions.DEFAULT.withRetryPolicy(Duration.ofMinutes(1)));
            }
            try (var app = SpringApplication.run(
                    Shop.class,
                    "--spring.profiles.active=probe",
                    "--flowable.pubsub.emulator-host=" + pubSub.endpoint())) {
                NamesProbe probe = new NamesProbe(pubSub, app);
                probe.callMessageRoutes();
                probe.callInstanceRoutes();
                probe.callEditRoutes();
                probe.callRoutesWithFilters();
                probe.callAuditRoutes();
                probe.callTokenRoutes();
                probe.callKeepRoute();
                probe.addMetrics();
                probe.names.forEach(System.out::println);
            }
        }
        System.exit(0);
    }

    private void callMessageRoutes() throws Exception {
        RuntimeService runtime = app.getBean(RuntimeService.class);
        runtime.startProcessInstanceByKey("order", Map.of("order", "failing"));
        runtime.startProcessInstanceByKey("order", Map.of("order", "done", "shipped", ""));
        runtime.startProcessInstanceByKey("order", Map.of("order", "twice", "shipped", ""));
        String receiver = runtime.startProcessInstanceByKey("order", Map.of("order", "twice", "shipped", ""))
                .getId();
        String done = message("done", "STATE_ = 'DONE'");
        String failing = message("failing", "REASON_ = 'PROCESS_FAILED'");
        String waiting = message("early", "ALARMED_AT_ is not null");
        String ambiguous = message("twice", "STATE_ = 'PARKED'");
        for (String route : List.of(done, failing, waiting, ambiguous)) {
            http.get(route);
        }
        for (String route : List.of(
                "?limit=1&newest=true&state=PARKED,WAITING",
                "/groups",
                "/day",
                "/channels",
                "/console",
                "",
                "/session",
                "/messages/counts",
                "/messages/selection")) {
            http.get(INBOX + route);
        }
        await().until(() -> !http.get(INBOX + "/messages/failed").path("groups").isEmpty());
        await().until(() -> http.get("health/flowablePubSub").toString().contains("messages are parked"));

        http.post(ambiguous + "/deliver", Map.of("receiver", receiver));
        http.post(done + "/retry", Map.of());
        http.post(waiting + "/park", Map.of());
        http.post(waiting + "/discard", Map.of());
        http.get(waiting);
        http.post(message("twice", "STATE_ = 'PARKED'") + "/retry", Map.of());
        message("twice", "STATE_ = 'PARKED'");
        http.post(INBOX + "/retry", Map.of("channel", "orders", "state", "PARKED", "max", "1"));
        JsonNode page = http.post(INBOX + "/discard", Map.of("channel", "orders", "max", "1"));
        String next = page.get("next").asText();
        JsonNode rest = http.post(INBOX + "/discard", Map.of("channel", "orders", "before", next));
        if (rest.path("done").asInt() > 0) {
            names.add("a discard continues with before");
        }
    }

    private void callInstanceRoutes() throws Exception {
        app.getBean(EventRepositoryService.class)
                .createDeployment()
                .addClasspathResource("invoices.channel")
                .deploy();
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addClasspathResource("invoice.bpmn20.xml")
                .deploy();
        RuntimeService runtime = app.getBean(RuntimeService.class);
        String instance = runtime.startProcessInstanceByKey("invoice", "INV-1", Map.of("order", "INV-1"))
                .getId();
        runtime.suspendProcessInstanceById(runtime.startProcessInstanceByKey("order", "held", Map.of("order", "held"))
                .getId());
        failJob("bill");
        failJob("send");
        String misspelled = row(message("inv-1", "ALARMED_AT_ is not null"));

        Map<String, String> page = Map.of("limit", "1");
        Map<String, String> waits =
                Map.of("process", "order", "activity", "wait", "event", "itemShipped", "olderThan", "1ms");
        for (String route : List.of("/instances/waiting", "/instances/overdue")) {
            http.get(INBOX + route);
            http.get(
                    INBOX + route,
                    with(
                            waits,
                            Map.of(
                                    "after",
                                    http.get(INBOX + route, page).path("next").asText())));
        }
        http.get(INBOX + "/instances/suspended", page);
        http.get(INBOX + "/instances/diagram", Map.of("q", instance));
        http.get(INBOX + "/instances/progress", Map.of("q", instance));
        http.get(INBOX + "/instances/variables", Map.of("q", instance));
        http.get(INBOX + "/messages/list", page);
        http.get(INBOX + "/orders/search", Map.of("q", "INV-1"));
        http.get(INBOX + "/orders/search", Map.of("q", "early"));
        http.get(INBOX + "/orders/similar", Map.of("q", "INV-1"));
        http.get(INBOX + "/messages/similar", Map.of("q", misspelled));
        http.get(INBOX + "/messages/timeline", Map.of("q", row(message("done", "chair", "STATE_ = 'DONE'"))));
        await().until(() -> http.get(INBOX + "/findings").toString().contains("misnamed"));

        String send =
                http.get(INBOX + "/sends/unsent", page).at("/unsent/0/job").asText();
        http.post(INBOX + "/sends/" + send + "/retry", Map.of("instance", instance));
        http.get(INBOX + "/jobs/late", page);
        String group = http.get(INBOX + "/jobs/failed", page).at("/groups/0/id").asText();
        String job = http.get(INBOX + "/jobs/group", with(page, Map.of("q", group)))
                .at("/retryable/0")
                .asText();
        http.post(INBOX + "/jobs/" + job + "/retry", Map.of("instance", instance));
        postTwice(INBOX + "/jobs/selected/retry", Map.of("ids", failJob("bill")));
    }

    /** Runs the job of an activity, and returns the id of the job that will retry it. */
    private String failJob(String activity) {
        ManagementService jobs = app.getBean(ManagementService.class);
        jobs.createTimerJobQuery()
                .elementId(activity)
                .list()
                .forEach(timer -> jobs.moveTimerToExecutableJob(timer.getId()));
        String job = jobs.createJobQuery().elementId(activity).singleResult().getId();
        assertThatThrownBy(() -> jobs.executeJob(job)).isInstanceOf(RuntimeException.class);
        return jobs.createTimerJobQuery().elementId(activity).singleResult().getId();
    }

    private void callEditRoutes() throws Exception {
        RuntimeService runtime = app.getBean(RuntimeService.class);
        String instance = runtime.startProcessInstanceByKey("order", "lost", Map.of("order", "lost", "shipped", ""))
                .getId();
        String wait = runtime.createEventSubscriptionQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId();
        JsonNode draft = http.post(
                INBOX + "/waits/" + wait + "/draft",
                Map.of(
                        "instance",
                        instance,
                        "channel",
                        "orders",
                        "channelTenant",
                        "",
                        "fields",
                        "{\"item\": \"desk\"}"));
        Map<String, String> content =
                Map.of("payload", draft.path("body").asText(), "payloadIsBase64", "false", "attributes", "{}");
        String mistyped = message("mistyped", "ALARMED_AT_ is not null");
        Map<String, String> edit = with(
                content,
                Map.of("nextAttempt", http.get(mistyped).path("nextAttempt").asText()));

        // Pauses delivery, so that the relay changes neither the waiting instance nor the inbox rows.
        Map<String, String> pause = Map.of("scope", "DELIVERY", "channelTenant", "");
        http.post(INBOX + "/channels/orders/pause", pause);
        http.get(INBOX + "/channels");
        http.post(INBOX + "/channels/orders/preview", with(content, Map.of("channelTenant", "")));
        http.post(INBOX + "/messages/" + row(mistyped) + "/preview", edit);
        http.post(
                INBOX + "/channels/orders/enter",
                with(content, Map.of("channelTenant", "", "id", draft.path("id").asText())));
        http.post(INBOX + "/messages/" + row(mistyped) + "/edit", edit);
        http.get(mistyped);
        http.post(INBOX + "/channels/orders/resume", pause);
    }

    private void callRoutesWithFilters() throws Exception {
        http.get(INBOX, with(FILTER, Map.of("limit", "1", "newest", "true", "after", "1")));
        http.get(INBOX + "/messages/counts", FILTER);
        http.get(INBOX + "/messages/selection", with(FILTER, Map.of("newest", "true")));
        http.post(INBOX + "/retry", with(FILTER, Map.of("after", "1")));
        http.post(INBOX + "/discard", with(FILTER, Map.of("before", "1")));

        String changed = message("changed", "ALARMED_AT_ is not null");
        Map<String, String> seen = Map.of("state", "PARKED", "attempts", "99", "nextAttempt", "2020-01-01T00:00:00Z");
        for (String action : List.of("/retry", "/discard", "/park")) {
            http.post(changed + action, seen);
        }
        http.post(changed + "/deliver", with(seen, Map.of("receiver", "none")));
    }

    private void callAuditRoutes() throws Exception {
        for (String action : List.of("/retry", "/discard")) {
            String id = row(message("selected" + action, "ALARMED_AT_ is not null"));
            String operation = postTwice(INBOX + action, Map.of("channel", "orders", "ids", id));
            http.get(INBOX + "/audit/entries", Map.of("operation", operation));
        }
        for (String route : List.of("/audit/entries", "/audit/operations")) {
            String next =
                    http.get(INBOX + route, Map.of("limit", "1")).path("next").asText();
            http.get(INBOX + route, Map.of("before", next));
        }
    }

    private void callTokenRoutes() throws Exception {
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addClasspathResource("double-token.bpmn20.xml")
                .deploy();
        RuntimeService runtime = app.getBean(RuntimeService.class);
        String instance = runtime.startProcessInstanceByKey("doubleToken", Map.of("order", "tokens"))
                .getId();
        var waits = runtime.createEventSubscriptionQuery()
                .processInstanceId(instance)
                .list();
        http.get(INBOX + "/instances/double-tokens", Map.of("q", instance));
        http.post(INBOX + "/waits/" + waits.get(0).getId() + "/remove", Map.of("instance", instance));
        http.post(
                message("tokens", "STATE_ = 'PARKED'") + "/deliver-and-remove",
                Map.of("receiver", waits.get(1).getExecutionId(), "state", "PARKED"));
    }

    private void callKeepRoute() throws Exception {
        String kept = message("kept", "ALARMED_AT_ is not null");
        String copy = message("copy", "ALARMED_AT_ is not null");
        JsonNode seen = http.get(copy);
        String others = String.join(
                "/",
                row(copy),
                seen.path("state").asText(),
                seen.path("attempts").asText(),
                seen.path("nextAttempt").asText());
        http.post(kept + "/keep", Map.of("others", others, "park", "true", "state", "WAITING"));
    }

    /** Posts a bulk request twice, the second time as part of the same bulk operation. Returns the operation's id. */
    private String postTwice(String route, Map<String, String> parameters) throws Exception {
        String operation = http.post(route, parameters).path("operation").asText();
        http.post(route, with(parameters, Map.of("operation", operation)));
        return operation;
    }

    private static String row(String route) {
        return route.substring(INBOX.length() + 1);
    }

    private String message(String order, String condition) {
        return message(order, "desk", condition);
    }

    /** Publishes a message, waits until its inbox row meets the SQL condition, and returns the message's HTTP path. */
    private String message(String order, String item, String condition) {
        byte[] body = ("{\"order\": \"" + order + "\", \"item\": \"" + item + "\"}").getBytes(StandardCharsets.UTF_8);
        String id = pubSub.publish("orders", body, Map.of(), order);
        String query = "select ID_ from FLW_PUBSUB_INBOX where MESSAGE_ID_ = ? and " + condition;
        List<Long> rows = await(condition)
                .until(
                        () -> app.getBean(JdbcTemplate.class).queryForList(query, Long.class, id),
                        found -> !found.isEmpty());
        return INBOX + "/" + rows.get(0);
    }

    private void addMetrics() {
        app.getBean(EventRepositoryService.class)
                .createDeployment()
                .addClasspathResource("direct.channel")
                .deploy();
        pubSub.publish("direct", "not JSON");
        MeterRegistry registry = app.getBean(MeterRegistry.class);
        await().until(() -> registry.find("flowable.pubsub.messages.rejected").counter() != null);
        registry.getMeters().stream()
                .map(Meter::getId)
                .filter(id -> id.getName().startsWith("flowable.pubsub."))
                .forEach(id -> {
                    String name = "metric " + id.getName() + " " + id.getType();
                    names.add(name);
                    id.getTags().forEach(tag -> names.add(name + " " + tag.getKey()));
                });
    }
}
