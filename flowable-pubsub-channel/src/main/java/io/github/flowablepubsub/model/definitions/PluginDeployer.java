package io.github.flowablepubsub.model.definitions;

import io.github.flowablepubsub.Internal;
import java.util.List;
import org.flowable.eventregistry.impl.persistence.deploy.Deployer;

/** A deployer that the plugin adds to the event registry. Unlike an application's deployer, it changes no stored event. */
@Internal
public interface PluginDeployer extends Deployer {

    /** Returns the deployers that this one runs. */
    default List<Deployer> deployers() {
        return List.of();
    }
}
