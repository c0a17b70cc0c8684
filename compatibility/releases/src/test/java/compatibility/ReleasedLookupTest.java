package compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.TestInbox;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import javax.tools.ToolProvider;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.impl.cfg.StandaloneProcessEngineConfiguration;
import org.flowable.eventregistry.impl.cfg.StandaloneEventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.configurator.EventRegistryEngineConfigurator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles a look-up against the latest release, and runs its class file on the current build. */
class ReleasedLookupTest {

    private static final String CHANNEL =
            """
            {"key": "payments", "channelType": "inbound", "type": "pubsub", "subscription": "payments",
             "channelEventKeyDetection": {"fixedValue": "paid"}, "receiverDelegateExpression": "${lookup}"}
            """;
    private static final String EVENT =
            """
            {"key": "paid", "payload": [{"name": "order", "type": "string", "correlationParameter": true}]}
            """;
    private static final String PROCESS =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" targetNamespace="test">
              <process id="order">
                <startEvent id="start"/>
                <sequenceFlow sourceRef="start" targetRef="ship"/>
                <userTask id="ship"/>
              </process>
            </definitions>
            """;

    private final Map<Object, Object> beans = new HashMap<>();

    @Test
    void itsChangesInPlaceAreStillSaved(@TempDir Path classes) throws Exception {
        compileAgainst(Release.LATEST, classes);
        try (URLClassLoader program = new URLClassLoader(
                        new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
                PubSubServer pubSub = PubSubServer.start();
                HikariDataSource database = new HikariDataSource()) {
            database.setJdbcUrl("jdbc:h2:mem:released-lookup");
            pubSub.createSubscription("payments", pubSub.createTopic("payments"));
            ProcessEngine engine = start(database, pubSub);
            try {
                beans.put(
                        "lookup",
                        program.loadClass("PaymentLookup")
                                .getConstructor(ProcessEngine.class)
                                .newInstance(engine));
                deploy(engine);
                for (String method : List.of("to", "of")) {
                    String instance = engine.getRuntimeService()
                            .startProcessInstanceByKey("order", method, Map.of("payments", new ArrayList<>()))
                            .getId();

                    String message = pubSub.publish("payments", "{\"order\": \"" + method + "\"}");
                    new TestInbox(pubSub, database).awaitState(message, "DONE");

                    assertThat(engine.getRuntimeService().getVariable(instance, "payments"))
                            .as(method)
                            .isEqualTo(List.of("paid"));
                    var task = engine.getTaskService().createTaskQuery().processInstanceId(instance);
                    assertThat(task.singleResult().getPriority()).as(method).isEqualTo(90);
                }
            } finally {
                engine.close();
            }
        }
    }

    private static void compileAgainst(Release release, Path classes) {
        List<String> classPath = new ArrayList<>(Release.CLASS_PATH);
        classPath.set(
                classPath.indexOf(Release.CURRENT.jar("channel").toString()),
                release.jar("channel").toString());
        String[] arguments = {
            "-proc:none",
            "-cp",
            String.join(File.pathSeparator, classPath),
            "-d",
            classes.toString(),
            "programs/PaymentLookup.java"
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .as("the compiler's exit code")
                .isZero();
    }

    private ProcessEngine start(DataSource database, PubSubServer pubSub) {
        var events = new StandaloneEventRegistryEngineConfiguration();
        events.setBeans(beans);
        var configuration = new StandaloneProcessEngineConfiguration();
        configuration.setDataSource(database);
        configuration.setDatabaseSchemaUpdate("true");
        configuration.setDisableIdmEngine(true);
        configuration.setEventRegistryConfigurator(
                new EventRegistryEngineConfigurator().setEventEngineConfiguration(events));
        configuration.addConfigurator(new PubSubEngineConfigurator(new PubSubSettings()
                .setConnection(PubSubConnection.toEmulator(PubSubServer.PROJECT, pubSub.endpoint()))));
        return configuration.buildProcessEngine();
    }

    private static void deploy(ProcessEngine engine) {
        engine.getRepositoryService()
                .createDeployment()
                .addString("order.bpmn20.xml", PROCESS)
                .addString("paid.event", EVENT)
                .addString("payments.channel", CHANNEL)
                .deploy();
    }
}
