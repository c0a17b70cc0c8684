package compatibility;

import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubSettings;
import org.flowable.app.spring.SpringAppEngineConfiguration;
import org.flowable.spring.SpringProcessEngineConfiguration;
import org.flowable.spring.boot.EngineConfigurationConfigurer;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.env.Environment;

/** Adds the Pub/Sub channel to an app on Spring Boot 2.7. Copy this class into your app. */
@Configuration
class PubSubConfiguration {

    private final boolean enabled;

    PubSubConfiguration(Environment environment) {
        enabled = environment.getProperty("flowable.pubsub.enabled", Boolean.class, true);
    }

    @Bean
    PubSubEngineConfigurator pubSub(Environment environment) {
        if (!enabled) {
            return PubSubEngineConfigurator.disabled();
        }
        String project = environment.getRequiredProperty("flowable.pubsub.project-id");
        String emulator = environment.getProperty("flowable.pubsub.emulator-host");
        return new PubSubEngineConfigurator(new PubSubSettings()
                .setConnection(new PubSubConnection(project, emulator, null, null))
                .setPlaceholders(environment::resolveRequiredPlaceholders)
                .setAutoStart(false));
    }

    @Bean
    EngineConfigurationConfigurer<SpringProcessEngineConfiguration> pubSubInProcessEngine(
            PubSubEngineConfigurator pubSub) {
        return engine -> engine.addConfigurator(pubSub);
    }

    // Only with the app engine, which flowable-spring-boot-starter includes.
    @Bean
    EngineConfigurationConfigurer<SpringAppEngineConfiguration> pubSubInAppEngine(PubSubEngineConfigurator pubSub) {
        return engine -> engine.addConfigurator(pubSub);
    }

    @Bean
    ApplicationListener<ApplicationReadyEvent> startPubSub(PubSubEngineConfigurator pubSub) {
        return ready -> {
            if (enabled) {
                pubSub.runtime().start();
            }
        };
    }

    @Bean
    ApplicationListener<ContextClosedEvent> stopPubSub(PubSubEngineConfigurator pubSub) {
        return closed -> {
            if (enabled) {
                pubSub.runtime().stop();
            }
        };
    }
}
