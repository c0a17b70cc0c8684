package compatibility;

import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubSettings;
import java.util.Set;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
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

    /** Adds the plugin to the process engine, and to the app engine if the app has one. */
    @Bean
    static BeanPostProcessor pubSubInEngines(ObjectProvider<PubSubEngineConfigurator> pubSub) {
        Set<String> engines = Set.of(
                EngineConfigurationConstants.KEY_PROCESS_ENGINE_CONFIG,
                EngineConfigurationConstants.KEY_APP_ENGINE_CONFIG);
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean instanceof AbstractEngineConfiguration engine && engines.contains(engine.getEngineCfgKey())) {
                    engine.addConfigurator(pubSub.getObject());
                }
                return bean;
            }
        };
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
