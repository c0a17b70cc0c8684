package io.github.flowablepubsub.server;

import io.github.flowablepubsub.server.helpers.TestEngine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.sql.DataSource;
import org.flowable.engine.ProcessEngine;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/**
 * Starts a server for each application context whose tests have a {@link PubSubTopic}. Contexts that Spring caches for
 * later tests keep consuming, so they must not share a server.
 */
final class PubSubTestContext implements ContextCustomizerFactory {

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> configuration) {
        Set<PubSubTopic> topics =
                TestContextAnnotationUtils.getMergedRepeatableAnnotations(testClass, PubSubTopic.class);
        if (topics.stream().anyMatch(topic -> topic.value().isEmpty() && topic.subscriptions().length > 0)) {
            throw new IllegalArgumentException("@PubSubTopic on " + testClass.getName()
                    + " names subscriptions, but no topic. Add the topic as value, or remove the subscriptions");
        }
        return topics.isEmpty() ? null : new Topics(topics);
    }

    /**
     * The context customizer for a set of topics. It is part of Spring's cache key, so tests with equal topics share a
     * context.
     */
    private record Topics(Set<PubSubTopic> topics) implements ContextCustomizer {

        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            PubSubServer server = PubSubServer.start();
            // Create topics on first use, not when a channel is deployed, so that a test can still create a topic
            // itself after start-up.
            server.registry().allowImplicitTopics();
            DefaultListableBeanFactory beans = (DefaultListableBeanFactory) context.getBeanFactory();
            beans.registerSingleton("pubSubServer", server);
            beans.registerDisposableBean("pubSubServer", server::close);
            RootBeanDefinition inbox = new RootBeanDefinition(TestInbox.class, () -> inbox(server, beans));
            inbox.setLazyInit(true); // a test may have no database
            beans.registerBeanDefinition("pubSubTestInbox", inbox);
            Map<String, Object> properties = new HashMap<>(Map.of(
                    "flowable.pubsub.embedded.enabled",
                    "false",
                    "flowable.pubsub.project-id",
                    PubSubServer.PROJECT,
                    "flowable.pubsub.emulator-host",
                    server.endpoint(),
                    "spring.cloud.gcp.pubsub.project-id",
                    PubSubServer.PROJECT,
                    "spring.cloud.gcp.pubsub.emulator-host",
                    server.endpoint()));
            for (PubSubTopic topic : topics) {
                if (topic.value().isEmpty()) {
                    properties.put("flowable.pubsub.auto-create.enabled", "true");
                } else {
                    create(server, topic);
                }
            }
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("pubSubServer", properties));
        }

        private static void create(PubSubServer server, PubSubTopic topic) {
            server.createTopic(topic.value());
            for (String subscription : topic.subscriptions()) {
                server.createSubscription(subscription, topic.value(), SubscriptionOptions.ordered());
            }
        }

        /**
         * Creates a {@code TestInbox} for this application context's engine bean. Flowable's registry of engines can't
         * be used, because the engines of all cached contexts have the same name.
         */
        private static TestInbox inbox(PubSubServer server, BeanFactory beans) {
            return new TestInbox(server, beans.getBean(DataSource.class), () -> Optional.ofNullable(
                            beans.getBeanProvider(ProcessEngine.class).getIfAvailable())
                    .map(TestEngine::new));
        }
    }
}
