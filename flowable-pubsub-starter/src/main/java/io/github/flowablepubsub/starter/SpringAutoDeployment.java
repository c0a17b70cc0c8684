package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.modelcheck.deployments.AutoDeployment;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.flowable.common.engine.api.repository.EngineDeployment;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.spring.SpringEngineConfiguration;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.Resource;
import org.springframework.util.ObjectUtils;
import org.springframework.util.xml.StaxUtils;

/**
 * Describes the model files that Flowable's engines auto-deploy, one engine after the other, while the Spring context
 * starts.
 */
record SpringAutoDeployment(AbstractEngineConfiguration processEngine) implements AutoDeployment {

    /** The deployment mode in which an engine deploys all its files at once. */
    private static final String ALL_AT_ONCE = "default";

    private static final Set<String> MODEL_ELEMENTS = Set.of("process", "case");

    @Override
    public boolean endsWith(EngineDeployment deployment) {
        List<SpringEngineConfiguration> engines = unfinished().toList();
        return engines.size() == 1 && deploysAllIn(engines.get(0), deployment.getName());
    }

    @Override
    public boolean hasDeployedEvents() {
        return withFiles().anyMatch(engine -> engine instanceof EventRegistryEngineConfiguration && engine.isRunning());
    }

    @Override
    public boolean hasAllEvents(@Nullable String deploymentName) {
        return unfinished()
                .anyMatch(engine ->
                        engine instanceof EventRegistryEngineConfiguration && deploysAllIn(engine, deploymentName));
    }

    private static boolean deploysAllIn(SpringEngineConfiguration engine, @Nullable String deploymentName) {
        return ALL_AT_ONCE.equalsIgnoreCase(engine.getDeploymentMode())
                && Objects.equals(engine.getDeploymentName(), deploymentName);
    }

    @Override
    public boolean brings(String definitionKey) {
        return unfinished()
                .flatMap(engine -> Stream.of(engine.getDeploymentResources()))
                .filter(file -> String.valueOf(file.getFilename()).matches(".*\\.(bpmn|cmmn|xml)"))
                .anyMatch(file -> defines(file, definitionKey));
    }

    /**
     * Returns the configurations of the engines that have files left to auto-deploy. A configuration's
     * {@code isRunning()} becomes true once its files are deployed.
     */
    private Stream<SpringEngineConfiguration> unfinished() {
        return withFiles().filter(engine -> !engine.isRunning());
    }

    private Stream<SpringEngineConfiguration> withFiles() {
        return processEngine.getEngineConfigurations().values().stream()
                .distinct()
                .filter(SpringEngineConfiguration.class::isInstance)
                .map(SpringEngineConfiguration.class::cast)
                .filter(engine -> !ObjectUtils.isEmpty(engine.getDeploymentResources()));
    }

    private static boolean defines(Resource file, String definitionKey) {
        try (InputStream content = file.getInputStream()) {
            XMLStreamReader xml = StaxUtils.createDefensiveInputFactory().createXMLStreamReader(content);
            while (xml.hasNext()) {
                if (xml.next() == XMLStreamConstants.START_ELEMENT
                        && MODEL_ELEMENTS.contains(xml.getLocalName())
                        && definitionKey.equals(xml.getAttributeValue(null, "id"))
                        && !"false".equals(xml.getAttributeValue(null, "isExecutable"))) {
                    return true;
                }
            }
            return false;
        } catch (IOException | XMLStreamException unreadable) {
            return false; // Flowable can't deploy an unreadable file either
        }
    }
}
