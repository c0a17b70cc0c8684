package io.github.flowablepubsub.starter.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.starter.PubSubAutoConfiguration;
import io.github.flowablepubsub.starter.PubSubDisabledAutoConfiguration;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.util.Map;
import java.util.UUID;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Tests adding the plugin to a running cluster in two rolling releases, as docs/deployment.md describes: first the
 * plugin's jar, then the channel file.
 */
@Tag("extended")
@Tag("slow")
class FirstDeployTest {

    private static final String NO_CHANNEL_FILE = "--flowable.eventregistry.resource-suffixes=**.event";

    private final TestApp testApp = new TestApp();
    private final String database = "--spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

    /**
     * Disables the engines' service loader, to simulate a node without the plugin's jar. Excluding the
     * auto-configurations is not enough, because the service loader would still add the plugin.
     */
    static class NoServiceLoader implements BeanPostProcessor {

        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            if (bean instanceof AbstractEngineConfiguration engine) {
                engine.setEnableConfiguratorServiceLoader(false);
            }
            return bean;
        }
    }

    @AfterEach
    void stop() {
        testApp.close();
    }

    @Test
    void deployingTheJarFirstAndTheChannelFileLaterKeepsOldAndNewNodesWorking() {
        try (var old = withoutJar();
                var first = withJar()) {
            assertThat(first.getBean(PubSubEngineConfigurator.class).runtime().consumers())
                    .isEmpty();
            startOrder(old, "1");
            try (var restarted = withoutJar()) {
                startOrder(restarted, "2");
            }
        }

        try (var first = withJar();
                var second = testApp.run(database)) {
            startOrder(first, "3");
            completeOrder(second, "1");
            try (var restarted = withJar()) {
                completeOrder(restarted, "2");
                completeOrder(restarted, "3");
            }
        }

        // Once the channel is deployed, a node without the plugin's jar fails to start. Old nodes would fail like this
        // if a single release added both the jar and the channel file.
        assertThatThrownBy(() -> withoutJar().close())
                .hasStackTraceContaining("Not supported inbound channel model type was found pubsub");
    }

    private ConfigurableApplicationContext withoutJar() {
        return testApp.run(
                NoServiceLoader.class,
                database,
                NO_CHANNEL_FILE,
                "--spring.autoconfigure.exclude=" + PubSubAutoConfiguration.class.getName() + ","
                        + PubSubDisabledAutoConfiguration.class.getName());
    }

    private ConfigurableApplicationContext withJar() {
        return testApp.run(database, NO_CHANNEL_FILE);
    }

    private static void startOrder(ConfigurableApplicationContext node, String order) {
        assertThat(node.getBean(EventRepositoryService.class).getEventModelByKey("orderCompleted"))
                .isNotNull();
        node.getBean(RuntimeService.class)
                .startProcessInstanceByKey("order-fulfilment", order, Map.of("auftragId", order));
    }

    private void completeOrder(ConfigurableApplicationContext node, String order) {
        testApp.server.publish("replies", "{\"auftragId\": \"" + order + "\"}");
        await().until(() -> node.getBean(TaskService.class)
                        .createTaskQuery()
                        .processInstanceBusinessKey(order)
                        .count()
                == 1);
    }
}
