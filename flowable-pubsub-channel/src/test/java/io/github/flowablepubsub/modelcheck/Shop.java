package io.github.flowablepubsub.modelcheck;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.modelcheck.deployments.ModelCheck;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.UnaryOperator;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;

/**
 * A test fixture that deploys files to an engine and runs the model check on them. The plugin does not start
 * automatically.
 */
public final class Shop implements AutoCloseable {

    /** The key of an event consumer that {@link #hints} counts as the application's own. */
    static final String OWN_CONSUMER = "own";

    private final PubSubServer server = PubSubServer.start();
    public final Database database = TestDatabase.H2.create();
    public final Node node;

    public Shop() {
        this(settings -> settings);
    }

    public Shop(UnaryOperator<PubSubSettings> settings) {
        node = node(settings);
    }

    /** Starts another engine on this fixture's database. */
    public Node node(UnaryOperator<PubSubSettings> settings) {
        return Node.start(
                database,
                settings.apply(
                        Node.settings(server.endpoint()).setAutoStart(false).setAutoCreate(true)),
                engine -> engine.setAsyncExecutorActivate(false));
    }

    public ProcessEngineConfigurationImpl configuration() {
        return (ProcessEngineConfigurationImpl) node.engine.getProcessEngineConfiguration();
    }

    public EventRegistryEngineConfiguration registry() {
        return (EventRegistryEngineConfiguration)
                configuration().getEngineConfigurations().get(EngineConfigurationConstants.KEY_EVENT_REGISTRY_CONFIG);
    }

    /**
     * Deploys each string as a process, channel or event definition, depending on its content. A process gets the file
     * name {@code processId.bpmn}.
     */
    public Shop deploy(String... contents) {
        return deployFor("", contents);
    }

    public Shop deployFor(String tenant, String... contents) {
        deploy(node, tenant, contents);
        return this;
    }

    /** Deploys like {@link #deploy(String...)}, through any node. */
    static void deploy(Node node, String tenant, String... contents) {
        for (String content : contents) {
            if (content.startsWith("<")) {
                deployProcessFile(
                        node, tenant, content.replaceFirst("(?s).*?<process id=.([^\"']*).*", "$1.bpmn"), content);
            } else {
                String extension = content.contains("channelType") ? ".channel" : ".event";
                node.events()
                        .createDeployment()
                        .tenantId(tenant)
                        .addString("shop" + extension, content)
                        .deploy();
            }
        }
    }

    void deployProcessFile(String tenant, String path, String content) {
        deployProcessFile(node, tenant, path, content);
    }

    private static void deployProcessFile(Node node, String tenant, String path, String content) {
        node.engine
                .getRepositoryService()
                .createDeployment()
                .tenantId(tenant)
                .addString(path, content)
                .deploy();
        // Flowable orders deployments by their time in milliseconds, so two must not have the same time.
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(1));
    }

    public List<ModelFinding> findings() {
        return node.pubsub.inbox().checkModels();
    }

    /** Returns each finding as {@code CODE:element}. */
    public List<String> found() {
        return findings().stream()
                .map(finding -> finding.code() + ":" + finding.element())
                .toList();
    }

    /** Returns the model check's findings of severity {@code HINT}, which {@link #findings} leaves out. */
    public List<ModelFinding> hints() {
        ModelCheck check = new ModelCheck(
                configuration(),
                registry(),
                () -> registry().getEventRegistryEventConsumers().containsKey(OWN_CONSUMER),
                ModelCheckMode.WARN,
                IgnoredFindings.NONE,
                InstantSource.system());
        return check.checkNow().stream()
                .filter(finding -> finding.severity() == ModelFinding.Severity.HINT)
                .toList();
    }

    public void undeployAll() {
        processes().createDeploymentQuery().list().forEach(deployment -> processes()
                .deleteDeployment(deployment.getId(), true));
        node.events().createDeploymentQuery().list().forEach(deployment -> node.events()
                .deleteDeployment(deployment.getId()));
    }

    private RepositoryService processes() {
        return node.engine.getRepositoryService();
    }

    @Override
    public void close() {
        node.close();
        server.close();
    }
}
