package io.github.flowablepubsub.server;

import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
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
 * later tests keep consuming, so they must not share one.
 */
final class PubSubTestContext implements ContextCustomizerFactory {

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> configuration) {
        Set<PubSubTopic> topics =
                TestContextAnnotationUtils.getMergedRepeatableAnnotations(testClass, PubSubTopic.class);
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
            // On first use, and not by auto-creation at deployment: a test may create the topic itself after the start.
            server.registry().allowImplicitTopics();
            DefaultListableBeanFactory beans = (DefaultListableBeanFactory) context.getBeanFactory();
            beans.registerSingleton("pubSubServer", server);
            beans.registerDisposableBean("pubSubServer", server::close);
            RootBeanDefinition inbox = new RootBeanDefinition(
                    TestInbox.class, () -> new TestInbox(server, beans.getBean(DataSource.class)));
            inbox.setLazyInit(true); // a test may have no database
            beans.registerBeanDefinition("pubSubTestInbox", inbox);
            for (PubSubTopic topic : topics) {
                server.createTopic(topic.value());
                for (String subscription : topic.subscriptions()) {
                    server.createSubscription(subscription, topic.value(), SubscriptionOptions.ordered());
                }
            }
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource(
                            "pubSubServer",
                            Map.of(
                                    "flowable.pubsub.embedded.enabled",
                                    "false",
                                    "flowable.pubsub.project-id",
                                    PubSubServer.PROJECT,
                                    "flowable.pubsub.emulator-host",
                                    server.endpoint(),
                                    "spring.cloud.gcp.pubsub.project-id",
                                    PubSubServer.PROJECT,
                                    "spring.cloud.gcp.pubsub.emulator-host",
                                    server.endpoint())));
        }
    }
}
