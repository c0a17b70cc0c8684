package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.events.Tracing;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configures the tracing of delivered and published messages if the application has an
 * {@code ObservationRegistry}. Runs after the observation auto-configuration of Spring Boot 3 or 4.
 */
@AutoConfiguration(
        afterName = {
            "org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration",
            "org.springframework.boot.actuate.autoconfigure.observation.ObservationAutoConfiguration"
        })
@ConditionalOnClass(ObservationRegistry.class)
@ConditionalOnBean(ObservationRegistry.class)
public class PubSubTracingAutoConfiguration {

    /** Traces with Micrometer observations, unless the application defines its own {@link Tracing} bean. */
    @Bean
    @ConditionalOnMissingBean(Tracing.class)
    Tracing pubSubTracing(ObservationRegistry registry) {
        return new ObservationTracing(registry);
    }
}
