package compatibility;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.server.PubSubServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.ibatis.datasource.unpooled.UnpooledDataSource;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.impl.cfg.StandaloneInMemProcessEngineConfiguration;
import org.junit.jupiter.api.Test;

class PlainEngineTest {

    @Test
    void twoMessagesWithTheSameKeyBothTriggerTheWaitingInstance_andFireAUniqueStartOnce() {
        deliverOn(new StandaloneInMemProcessEngineConfiguration());
    }

    /** The plugin begins this engine's transactions, in the package that also serves Spring's. */
    @Test
    void anEngineWithoutTransactionsNeedsNoSpring() {
        assertThrows(
                ClassNotFoundException.class, () -> Class.forName("org.springframework.transaction.TransactionStatus"));
        var configuration = new StandaloneInMemProcessEngineConfiguration();
        configuration.setTransactionsExternallyManaged(true);
        // Without a pool, each connection begins in auto-commit mode, whatever an earlier user has set.
        configuration.setDataSource(
                new UnpooledDataSource("org.h2.Driver", "jdbc:h2:mem:external;DB_CLOSE_DELAY=-1", "sa", ""));
        deliverOn(configuration);
    }

    private static void deliverOn(StandaloneInMemProcessEngineConfiguration configuration) {
        try (PubSubServer pubSub = PubSubServer.start()) {
            pubSub.createTopic("orders");
            pubSub.createSubscription("orders-sub", "orders");
            configuration.addConfigurator(new PubSubEngineConfigurator(new PubSubSettings()
                    .setModelCheckIgnore(List.of("START_TAKES_MESSAGES:invoice/start"))
                    .setConnection(PubSubConnection.toEmulator(PubSubServer.PROJECT, pubSub.endpoint()))));
            ProcessEngine engine = configuration.buildProcessEngine();
            try {
                engine.getRepositoryService()
                        .createDeployment()
                        .addClasspathResource("eventregistry/orders.channel")
                        .addClasspathResource("eventregistry/itemShipped.event")
                        .addClasspathResource("processes/order.bpmn20.xml")
                        .addClasspathResource("unique-start.bpmn20.xml")
                        .deploy();
                RuntimeService runtime = engine.getRuntimeService();
                String order = runtime.startProcessInstanceByKey("order", Map.of("order", "1", "shipped", ""))
                        .getId();

                pubSub.publish("orders", "{\"order\": \"1\", \"item\": \"desk\"}");
                pubSub.publish("orders", "{\"order\": \"1\", \"item\": \"lamp\"}");
                pubSub.publish("orders", "not JSON");

                await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                    assertEquals("desk;lamp;", runtime.getVariable(order, "shipped"));
                    assertEquals(
                            1,
                            engine.getManagementService()
                                    .createDeadLetterJobQuery()
                                    .count());
                    assertEquals(0, pubSub.unacked("orders-sub"));
                });
                assertEquals(1, engine.getTaskService().createTaskQuery().count());
            } finally {
                engine.close();
            }
        }
    }
}
