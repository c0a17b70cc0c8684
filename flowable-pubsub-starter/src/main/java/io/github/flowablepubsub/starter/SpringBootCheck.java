package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.support.version.FlowableVersion;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Fails start-up on Spring Boot 2, which can't bind the starter's properties. The error explains how to use the plugin
 * without the starter.
 */
final class SpringBootCheck implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        String boot = String.valueOf(SpringBootVersion.getVersion());
        if (boot.startsWith("2.") && EnabledCondition.isEnabled(context.getEnvironment())) {
            FlowableVersion.requireSupported();
            throw new IllegalStateException("flowable-pubsub-starter needs Spring Boot 3.1 or later, but found " + boot
                    + ". Depend on flowable-pubsub-channel instead, and add a PubSubEngineConfigurator bean: see"
                    + " \"Spring Boot 2.7\" in docs/versions.md");
        }
    }
}
