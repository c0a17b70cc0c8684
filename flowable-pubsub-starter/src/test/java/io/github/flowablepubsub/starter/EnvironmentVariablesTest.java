package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Tests the environment variables and system properties whose names begin like the plugin's properties. */
class EnvironmentVariablesTest {

    @EnableConfigurationProperties(PubSubProperties.class)
    static class App {}

    @ParameterizedTest
    @CsvSource({
        "FLOWABLE_PUBSUB_ENABLE, FLOWABLE_PUBSUB_ENABLED",
        "FLOWABLE_PUBSUB_SUBSCRIBER_ENABLE, FLOWABLE_PUBSUB_SUBSCRIBER_ENABLED",
        "FLOWABLE_PUBSUB_ADMIN_REQUIRE_LOGINS, FLOWABLE_PUBSUB_ADMIN_REQUIRELOGIN",
        "flowable.pubsub.admin.show-payloads, flowable.pubsub.admin.show-payload"
    })
    void aMisspelledNameIsRefused_andTheProposedOneTakesEffect(String typo, String proposed) {
        assertThatThrownBy(() -> start(Map.of(typo, "secret")))
                .hasMessageContaining(typo + " (did you mean " + proposed + "?)")
                .hasMessageNotContaining("secret");

        assertThat(start(Map.of(proposed, "false"))).isNotEqualTo(start(Map.of(proposed, "true")));
    }

    @Test
    void allUnknownNamesAreListed_unlessThePluginIsDisabled() {
        Map<String, Object> settings =
                new HashMap<>(Map.of("FLOWABLE_PUBSUB_PORT", "8085", "FLOWABLE_PUBSUB_RELAY_OFF", "false"));
        assertThatThrownBy(() -> start(settings))
                .hasMessageContainingAll("FLOWABLE_PUBSUB_PORT", "FLOWABLE_PUBSUB_RELAY_OFF");

        settings.put("FLOWABLE_PUBSUB_ENABLED", "false");
        assertThat(start(settings).enabled()).isFalse();
    }

    @Test
    void everySpellingThatSpringBindsIsAccepted() {
        PubSubProperties properties = start(Map.of(
                "FLOWABLE_PUBSUB_PROJECT_ID", "shop",
                "FLOWABLE_PUBSUB_STOPTIMEOUT", "3s",
                "FLOWABLE_PUBSUB_MODEL_CHECK_MODE", "warn",
                "FLOWABLE_PUBSUB_ADMIN_READROLES_0", "a",
                "FLOWABLE_PUBSUB_ADMIN_READROLES_1_", "b",
                "FLOWABLE_PUBSUB_POLICY_BUFFER_TIMETOLIVE", "1h",
                "FLOWABLE_PUBSUB_AUTOCREATE_TOPICS_ORDERS", "replies",
                "FLOWABLE_PUBSUB_EMBEDDED_PORT", "23100",
                "FLOWABLE_PUBSUB_EMULATORHOST", "",
                "flowable.pubsub.relay.sweepInterval", "2s"));

        assertThat(properties.projectId()).isEqualTo("shop");
        assertThat(properties.stopTimeout()).isEqualTo(Duration.ofSeconds(3));
        assertThat(properties.modelCheck().mode()).hasToString("WARN");
        assertThat(properties.admin().readRoles()).containsExactly("a", "b");
        assertThat(properties.relay().sweepInterval()).isEqualTo(Duration.ofSeconds(2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "_EMULATOR", "_CONSUMER", "_CONSUMER_EU", "_POLICY", "_RELAY"})
    void theVariablesOfAKubernetesServicePass(String service) {
        Map<String, Object> variables = new HashMap<>();
        Map.of(
                        "_SERVICE_HOST", "127.0.0.1",
                        "_SERVICE_PORT", "80",
                        "_SERVICE_PORT_HTTP_METRICS", "80",
                        "_PORT", "tcp://127.0.0.1:80",
                        "_PORT_80_TCP", "tcp://127.0.0.1:80",
                        "_PORT_80_TCP_PROTO", "tcp",
                        "_PORT_80_TCP_PORT", "80",
                        "_PORT_53_UDP_ADDR", "127.0.0.1")
                .forEach((suffix, value) -> variables.put("FLOWABLE_PUBSUB" + service + suffix, value));
        Map<String, Object> own = Map.of("FLOWABLE_PUBSUB_CONSUMER_PARALLELPULLCOUNT", "2");
        variables.putAll(own);

        assertThat(start(variables).toSettings())
                .usingRecursiveComparison()
                .isEqualTo(start(own).toSettings());

        variables.put("FLOWABLE_PUBSUB_CONSUMER_PARALELPULLCOUNT", "2");
        assertThatThrownBy(() -> start(variables)).hasMessageContaining("paralelpullcount");
    }

    /** Starts an app without an engine. Names in capitals are environment variables, the others system properties. */
    private static PubSubProperties start(Map<String, Object> settings) {
        Map<String, Object> variables = new HashMap<>();
        Map<String, Object> options = new HashMap<>();
        settings.forEach((name, value) -> (name.startsWith("FLOWABLE") ? variables : options).put(name, value));
        StandardEnvironment environment = new StandardEnvironment();
        environment
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource(
                        StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables));
        environment
                .getPropertySources()
                .addFirst(new MapPropertySource(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME, options));
        try (var context = new SpringApplicationBuilder(App.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .environment(environment)
                .run()) {
            PubSubProperties properties = context.getBean(PubSubProperties.class);
            new PubSubEngineConfigurator(properties.toSettings()).close(); // checks the channel defaults
            return properties;
        }
    }
}
