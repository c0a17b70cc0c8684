package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.starter.endpoint.OwnJson;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * Auto-configures the health contributor {@code flowablePubSub}, for the health API of Spring Boot 3 or 4. It reports
 * {@code UP} while the plugin is switched off, because Spring Boot refuses to start if a health group names a missing
 * contributor. {@code management.health.flowablepubsub.enabled=false} removes the contributor.
 */
@AutoConfiguration(after = PubSubAutoConfiguration.class)
@Conditional(HealthEnabledCondition.class)
public class PubSubHealthAutoConfiguration {

    private static PubSubHealth.Report report(
            ObjectProvider<PubSubEngineConfigurator> configurator,
            ObjectProvider<PubSubProperties> properties,
            Environment environment) {
        PubSubProperties settings = properties.getIfAvailable();
        PubSubEngineConfigurator plugin = settings == null ? null : configurator.getIfAvailable();
        if (settings == null || plugin == null) {
            return new PubSubHealth.Report(
                    "UP",
                    EnabledCondition.isEnabled(environment)
                            ? Map.of("enabled", false, "reason", Switches.whyOff(environment))
                            : Map.of("enabled", false));
        }
        return new PubSubHealth(
                        plugin.runtime(), settings.health(), settings.admin().consoleUrl())
                .report();
    }

    /** Registers the health indicator with the API of Spring Boot 4. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    static class Boot4 {

        @Bean
        @ConditionalOnMissingBean(name = "flowablePubSubHealthIndicator")
        org.springframework.boot.health.contributor.HealthIndicator flowablePubSubHealthIndicator(
                ObjectProvider<PubSubEngineConfigurator> configurator,
                ObjectProvider<PubSubProperties> properties,
                Environment environment) {
            return () -> {
                PubSubHealth.Report report = report(configurator, properties, environment);
                return org.springframework.boot.health.contributor.Health.status(report.status())
                        .withDetails(OwnJson.within(report.details()))
                        .build();
            };
        }
    }

    /** Registers the health indicator with the API of Spring Boot 3. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
    static class Boot3 {

        @Bean
        @ConditionalOnMissingBean(name = "flowablePubSubHealthIndicator")
        org.springframework.boot.actuate.health.HealthIndicator flowablePubSubHealthIndicator(
                ObjectProvider<PubSubEngineConfigurator> configurator,
                ObjectProvider<PubSubProperties> properties,
                Environment environment) {
            return () -> {
                PubSubHealth.Report report = report(configurator, properties, environment);
                return org.springframework.boot.actuate.health.Health.status(report.status())
                        .withDetails(OwnJson.within(report.details()))
                        .build();
            };
        }
    }
}
