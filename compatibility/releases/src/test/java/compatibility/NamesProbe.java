package compatibility;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.awaitility.Awaitility;
import org.flowable.engine.RuntimeService;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.actuate.endpoint.annotation.AbstractDiscoveredOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointsSupplier;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Runs an application on any release's jars, and prints the routes, parameters, JSON fields and metrics that it shows. */
final class NamesProbe {

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Shop {}

    private static final String INBOX = "pubsubinbox";

    private final ObjectMapper json = new ObjectMapper();
    private final HttpClient http = HttpClient.newHttpClient();
    private final Set<String> names = new TreeSet<>();
    private final PubSubServer pubSub;
    private final ConfigurableApplicationContext app;

    private NamesProbe(PubSubServer pubSub, ConfigurableApplicationContext app) {
        this.pubSub = pubSub;
        this.app = app;
    }

    public static void main(String[] args) throws Exception {
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
        // Release 6570609 lacks these two. Spring Boot tolerates unknown names only as system properties.
        System.setProperty("flowable.pubsub.admin.require-login", "false");
        System.setProperty("flowable.pubsub.admin.console-url", "http://127.0.0.1/console");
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
                probe.callRoutes();
                probe.addParameters();
                probe.addMetrics();
                probe.names.forEach(System.out::println);
            }
        }
        System.exit(0);
    }

    private void callRoutes() throws Exception {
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
            get(route);
        }
        for (String route :
                List.of("?limit=1&newest=true&state=PARKED,WAITING", "/groups", "/day", "/channels", "/console")) {
            get(INBOX + route);
        }
        await().until(() -> get("health/flowablePubSub").contains("messages are parked"));

        post(ambiguous + "/deliver", Map.of("receiver", receiver));
        post(done + "/retry", Map.of());
        post(waiting + "/park", Map.of("why", "test"));
        post(waiting + "/discard", Map.of("why", "test"));
        get(waiting);
        post(message("twice", "STATE_ = 'PARKED'") + "/retry", Map.of());
        message("twice", "STATE_ = 'PARKED'");
        post(INBOX + "/retry", Map.of("channel", "orders", "state", "PARKED", "max", "1"));
        String page = post(INBOX + "/discard", Map.of("channel", "orders", "why", "test", "max", "1"));
        String next = json.readTree(page).get("next").asText();
        String rest = post(INBOX + "/discard", Map.of("channel", "orders", "why", "test", "after", next));
        if (json.readTree(rest).path("done").asInt() > 0) {
            names.add("a discard continues with after");
        }
    }

    /** Publishes a message, waits until its row meets the condition, and returns its route. */
    private String message(String order, String condition) {
        byte[] body = ("{\"order\": \"" + order + "\", \"item\": \"desk\"}").getBytes(StandardCharsets.UTF_8);
        String id = pubSub.publish("orders", body, Map.of(), order);
        String query = "select ID_ from FLW_PUBSUB_INBOX where MESSAGE_ID_ = ? and " + condition;
        List<Long> rows = await(condition)
                .until(
                        () -> app.getBean(JdbcTemplate.class).queryForList(query, Long.class, id),
                        found -> !found.isEmpty());
        return INBOX + "/" + rows.get(0);
    }

    private String get(String route) throws Exception {
        return send(route, HttpRequest.newBuilder());
    }

    private String post(String route, Map<String, String> parameters) throws Exception {
        Map<String, String> body = new HashMap<>(parameters);
        body.put("actor", "operator");
        return send(
                route,
                HttpRequest.newBuilder()
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json.writeValueAsString(body))));
    }

    private String send(String route, HttpRequest.Builder builder) throws Exception {
        String port = app.getEnvironment().getProperty("local.server.port");
        HttpRequest request = builder.uri(URI.create("http://127.0.0.1:" + port + "/actuator/" + route))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        // Any other status means that this release lacks the route.
        if (response.statusCode() == 200 || response.statusCode() == 409) {
            String name = request.method() + " " + route.replaceAll("/\\d+", "/ID") + " " + response.statusCode();
            names.add(name);
            if (response.body().startsWith("{")) {
                addFields(name + " ", json.readTree(response.body()));
            }
        }
        return response.body();
    }

    private void addFields(String path, JsonNode value) {
        names.add(path + " " + value.getNodeType());
        value.forEachEntry((name, field) -> addFields(path + "." + name, field));
        // Whether a bulk operation has examples depends on timing. They have the fields of a single result.
        if (value.isArray() && !path.endsWith(".examples")) {
            value.forEach(element -> addFields(path + "[]", element));
        }
    }

    private void addParameters() {
        for (var endpoint : app.getBean(WebEndpointsSupplier.class).getEndpoints()) {
            for (var operation : endpoint.getOperations()) {
                var route = operation.getRequestPredicate();
                if (route.getPath().startsWith(INBOX)) {
                    ((AbstractDiscoveredOperation) operation)
                            .getOperationMethod().getParameters().stream()
                                    .filter(parameter ->
                                            parameter.getType().getName().startsWith("java."))
                                    .forEach(parameter -> names.add("parameter " + route.getHttpMethod() + " "
                                            + route.getPath() + " " + parameter.getName()));
                }
            }
        }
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
