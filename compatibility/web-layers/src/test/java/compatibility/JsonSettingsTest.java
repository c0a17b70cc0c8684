package compatibility;

import static compatibility.Shop.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.github.flowablepubsub.server.PubSubServer;
import java.lang.management.ManagementFactory;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.management.ObjectName;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.SerializationUtils;

/**
 * Compares the responses under an app's own JSON settings with those under the defaults. The releases' {@code NamesTest}
 * does that for every route, but only with Spring MVC.
 */
class JsonSettingsTest {

    private static final List<String> ROUTES = List.of(
            "health/flowablePubSub",
            "pubsubinbox",
            "pubsubinbox/groups",
            "pubsubinbox/findings",
            "pubsubinbox/session",
            "pubsubinbox/1",
            "pubsubinbox/999",
            "pubsubinbox/messages/counts",
            "pubsubinbox/messages/list?limit=many",
            "pubsubinbox/orders/search?q=waiting",
            "pubsubinbox/instances/waiting",
            "pubsubinbox/jobs/failed",
            "pubsubinbox/sends/unsent");

    /** Has the names of Spring Boot 3, of Spring Boot 4, and of Spring Boot 4 with Jackson 2, which Jersey uses. */
    private static final List<String> SETTINGS = List.of(
            "--spring.jackson.default-property-inclusion=non_empty",
            "--spring.jackson2.default-property-inclusion=non_empty",
            "--spring.jackson.property-naming-strategy=SNAKE_CASE",
            "--spring.jackson2.property-naming-strategy=SNAKE_CASE",
            "--spring.jackson.generator.write-numbers-as-strings=true",
            "--spring.jackson2.generator.write-numbers-as-strings=true",
            "--spring.jackson.json.write.write-numbers-as-strings=true");

    private static final List<String> NOT_ISOLATED = List.of(
            "--management.endpoints.jackson.isolated-json-mapper=false",
            "--management.endpoints.jackson.isolated-object-mapper=false",
            "--management.endpoints.jackson2.isolated-object-mapper=false");

    private static final String UNREADABLE = "Größe \"XL\" 📦";
    private static final PubSubServer pubSub = PubSubServer.start();
    private static final HttpClient http = HttpClient.newHttpClient();
    private static final ObjectMapper json = new ObjectMapper();
    private static Set<String> withDefaults;

    @BeforeAll
    static void storeMessages() throws Exception {
        pubSub.createTopic("orders");
        pubSub.createSubscription("orders-sub", "orders");
        try (var app = start(Stream.of())) {
            app.getBean(RuntimeService.class).startProcessInstanceByKey("order", Map.of("order", "waiting"));
            pubSub.publish("orders", UNREADABLE);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> get(app, "pubsubinbox/1").body().contains("PARKED"));
        }
        try (var app = start(Stream.of())) {
            withDefaults = fieldsOf(app);
        }
        assertThat(withDefaults)
                .contains(
                        "pubsubinbox/groups 200.groups[].messages NUMBER",
                        "pubsubinbox/findings 200.hints ARRAY",
                        "health/flowablePubSub 200.details.outboundChannels ARRAY",
                        "health/flowablePubSub 200.details.table.parked NUMBER",
                        "retry 409.id NUMBER");
    }

    @AfterAll
    static void stop() {
        pubSub.close();
    }

    @Test
    void theAppsSettingsChangeNoResponse() throws Exception {
        assertSameResponses(SETTINGS.stream());
    }

    @Test
    void theyChangeNoneWithoutActuatorsOwnMapperEither() throws Exception {
        assertSameResponses(Stream.concat(SETTINGS.stream(), NOT_ISOLATED.stream()));
    }

    /** For JMX, Spring Boot converts health to plain maps, which must be serializable. */
    @Test
    void healthKeepsItsDetailsOverJmx() throws Exception {
        try (var app = start(Stream.of("--spring.jmx.enabled=true"))) {
            awaitFigures(app);
            ObjectName health = new ObjectName("org.springframework.boot:type=Endpoint,name=Health");

            Object result =
                    ManagementFactory.getPlatformMBeanServer().invoke(health, "health", new Object[0], new String[0]);

            assertThat(SerializationUtils.serialize(result)).isNotEmpty();
            assertThat(json.valueToTree(result)
                            .at("/components/flowablePubSub/details/table/parked")
                            .asInt())
                    .isOne();
        }
    }

    @Test
    void theConsolesFilesAreServed() throws Exception {
        try (var app = start(Stream.of())) {
            assertThat(get(app, "pubsubinbox/console").body()).contains("console.js");
            assertThat(get(app, "pubsubinbox/console/").body()).contains("redirect.js");
            for (String script : List.of("console.js", "order/order.js", "assets/0123456789abcdef/order/order.js")) {
                assertThat(get(app, "pubsubinbox/" + script).headers().firstValue("Content-Type"))
                        .hasValueSatisfying(type -> assertThat(type).startsWith("text/javascript"));
            }
        }
    }

    private static void assertSameResponses(Stream<String> settings) throws Exception {
        try (var app = start(settings)) {
            assertThat(get(app, "stock").body()).isEqualTo("{\"desks\":\"2\"}");

            assertThat(fieldsOf(app)).isEqualTo(withDefaults);
            assertThat(json.readTree(get(app, "pubsubinbox/1").body())
                            .get("payload")
                            .asText())
                    .isEqualTo(UNREADABLE);
        }
    }

    /** Waits until the consumer runs, and the periodic checks have their first results. */
    private static void awaitFigures(ConfigurableApplicationContext app) {
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            String health = get(app, "health/flowablePubSub").body();
            return Stream.of("\"parked\"", "\"state\":\"running\"", "\"deadLettered\"", "{\"orders\":0}")
                    .allMatch(health::contains);
        });
    }

    /** Returns the status, path and type of every field. The values themselves include times. */
    private static Set<String> fieldsOf(ConfigurableApplicationContext app) throws Exception {
        awaitFigures(app);
        Set<String> fields = new TreeSet<>();
        for (String route : ROUTES) {
            add(fields, route, get(app, route));
        }
        HttpRequest outdatedRetry = request(app, "pubsubinbox/1/retry")
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"actor\": \"erika\", \"state\": \"WAITING\"}"))
                .build();
        add(fields, "retry", http.send(outdatedRetry, HttpResponse.BodyHandlers.ofString()));
        return fields;
    }

    private static void add(Set<String> fields, String route, HttpResponse<String> response) throws Exception {
        fields.add(route + " " + response.headers().firstValue("Content-Type").orElseThrow());
        add(fields, route + " " + response.statusCode(), json.readTree(response.body()));
    }

    private static void add(Set<String> fields, String path, JsonNode value) {
        fields.add(path + " " + value.getNodeType());
        value.forEachEntry((name, field) -> add(fields, path + "." + name, field));
        if (value.isArray()) {
            value.forEach(element -> add(fields, path + "[]", element));
        }
    }

    private static ConfigurableApplicationContext start(Stream<String> settings) {
        return Shop.start(pubSub, settings);
    }

    private static HttpResponse<String> get(ConfigurableApplicationContext app, String path) throws Exception {
        return http.send(request(app, path).build(), HttpResponse.BodyHandlers.ofString());
    }
}
