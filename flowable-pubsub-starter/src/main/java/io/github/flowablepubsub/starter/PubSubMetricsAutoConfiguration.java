package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.events.Measures;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configures the metrics {@code flowable.pubsub.*} if the application has a Micrometer {@code MeterRegistry}. Runs
 * after the metrics auto-configuration of Spring Boot 3 or 4.
 */
@AutoConfiguration(
        afterName = {
            "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration",
            "org.springframework.boot.micrometer.metrics.autoconfigure.export.simple.SimpleMetricsExportAutoConfiguration",
            "org.springframework.boot.actuate.autoconfigure.metrics.CompositeMeterRegistryAutoConfiguration",
            "org.springframework.boot.actuate.autoconfigure.metrics.export.simple.SimpleMetricsExportAutoConfiguration"
        })
@ConditionalOnClass(MeterRegistry.class)
@ConditionalOnBean(MeterRegistry.class)
public class PubSubMetricsAutoConfiguration {

    /** Records measurements with Micrometer, unless the application defines its own {@link Measures} bean. */
    @Bean
    @ConditionalOnMissingBean(Measures.class)
    Measures pubSubMeasures(MeterRegistry registry) {
        return new MicrometerMeasures(registry);
    }

    /** Registers the gauges of the inbox table and the relay, if the plugin is enabled. */
    @Bean
    TableGauges pubSubTableGauges(MeterRegistry registry, ObjectProvider<PubSubEngineConfigurator> plugin) {
        return new TableGauges(registry, plugin);
    }
}
