package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.starter.fixtures.HealthView;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/**
 * Tests under which settings the health contributor is registered. This matters because start-up fails if a health
 * group names a missing contributor.
 */
class HealthSwitchesTest {

    private static final String BEAN = "flowablePubSubHealthIndicator";

    @EnableConfigurationProperties(PubSubProperties.class)
    static class Properties {}

    @ParameterizedTest
    @CsvSource({
        "none=set, true",
        "defaults.enabled=false, false",
        "flowablepubsub.enabled=false, false",
        "defaults.enabled=false flowablepubsub.enabled=true, true",
        "defaults.enabled=true flowablepubsub.enabled=false, false"
    })
    void springBootsPropertiesEnableAndDisableTheHealthIndicator(String properties, boolean present) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(PubSubHealthAutoConfiguration.class))
                .withUserConfiguration(Properties.class)
                .withBean(PubSubEngineConfigurator.class)
                .withPropertyValues(("management.health." + properties.replace(" ", " management.health.")).split(" "))
                .run(app -> assertThat(app.containsBean(BEAN)).isEqualTo(present));
    }

    @Test
    void healthIsUpIfThePluginIsDisabled() {
        try (TestApp testApp = new TestApp();
                var app = testApp.run("--flowable.pubsub.enabled=false")) {
            HealthView health = new HealthView(app.getBean(BEAN));
            assertThat(health.status()).isEqualTo("UP");
            assertThat(health.details().get("enabled")).isEqualTo(false);
        }
    }
}
