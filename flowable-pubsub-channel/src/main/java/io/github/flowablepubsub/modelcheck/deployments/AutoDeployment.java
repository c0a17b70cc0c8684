package io.github.flowablepubsub.modelcheck.deployments;

import io.github.flowablepubsub.Internal;
import org.flowable.common.engine.api.repository.EngineDeployment;
import org.jspecify.annotations.Nullable;

/**
 * Describes the files that a framework deploys while the application starts. Flowable commits them in several
 * deployments.
 */
@Internal
public interface AutoDeployment {

    /** Returns whether this deployment is the last of the framework's start-up deployments. */
    boolean endsWith(EngineDeployment deployment);

    /**
     * Returns whether the current or a later start-up deployment contains a process or case with this definition key.
     */
    boolean brings(String definitionKey);

    /** Returns whether the framework has deployed the application's event and channel files, so that none follows. */
    boolean hasDeployedEvents();

    /** Returns whether the event registry's deployment of this name has all the application's events and channels. */
    boolean hasAllEvents(@Nullable String deploymentName);
}
