package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.engine.AutoDeployedFiles;
import io.github.flowablepubsub.engine.PubSubRuntime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.common.spring.SpringEngineConfiguration;
import org.flowable.engine.ProcessEngine;
import org.springframework.core.env.Environment;
import org.springframework.core.io.Resource;

/** Reads the channel files that Flowable deploys while the Spring context starts. */
final class AppChannelFiles {

    private AppChannelFiles() {}

    /** Tells the node which files the application has, unless the application leaves deploying them to others. */
    static void announce(PubSubRuntime runtime, ProcessEngine engine, Environment environment) {
        Object registry = engine.getProcessEngineConfiguration()
                .getEngineConfigurations()
                .get(EngineConfigurationConstants.KEY_EVENT_REGISTRY_CONFIG);
        if (!(registry instanceof SpringEngineConfiguration spring)
                || !Switches.isOn(environment, "flowable.eventregistry.deploy-resources", true)) {
            return;
        }
        Resource[] resources = Objects.requireNonNullElse(spring.getDeploymentResources(), new Resource[0]);
        List<byte[]> files = new ArrayList<>();
        for (Resource file : resources) {
            if (String.valueOf(file.getFilename()).endsWith(".channel")) {
                try {
                    files.add(file.getContentAsByteArray());
                } catch (IOException unreadable) {
                    return; // Flowable reports that when it deploys the file
                }
            }
        }
        // Flowable's starter passes the deployment's name on only if it has found a file.
        String name = resources.length > 0
                ? spring.getDeploymentName()
                : environment.getProperty("flowable.eventregistry.deployment-name", "SpringBootAutoDeployment");
        if (name != null) {
            AutoDeployedFiles.set(runtime, name, files);
        }
    }
}
