package io.github.flowablepubsub.sample;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * The sample application. It runs its scripted demo once, and then stays up for inspection, or exits if
 * {@code SAMPLE_EXIT=true}.
 */
@SpringBootApplication
@EnableConfigurationProperties(SampleProperties.class)
public class SampleApplication {

    /** Returns the configured application builder, which tests use as well. */
    public static SpringApplicationBuilder builder() {
        return new SpringApplicationBuilder(SampleApplication.class)
                // The console can edit a message only if it may show the body. That is safe here, because the sample's
                // messages and variables hold no secrets.
                .properties("flowable.pubsub.admin.show-payload=true", "flowable.pubsub.admin.show-variables=true")
                .initializers(new PubSubEndpoint());
    }

    static void main(String[] args) {
        // With AUTO_SERVER=TRUE, H2 would otherwise listen on all interfaces.
        System.getProperties().putIfAbsent("h2.bindAddress", "127.0.0.1");
        ConfigurableApplicationContext context = builder().run(args);
        if (context.getBean(SampleProperties.class).exit()) {
            System.exit(SpringApplication.exit(context));
        }
    }
}
