package io.github.flowablepubsub.engine;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.DeletedFiles;
import java.util.List;

/** Lets the starter name the application's channel files, without adding to the API of {@link PubSubRuntime}. */
@Internal
public final class AutoDeployedFiles {

    private AutoDeployedFiles() {}

    /** Keeps the node from pulling for any other channel that was deployed under this name. */
    public static void set(PubSubRuntime runtime, String deploymentName, List<byte[]> channelFiles) {
        DeletedFiles.of(deploymentName, channelFiles).ifPresent(runtime.node().channels::setDeletedFiles);
        runtime.channelsChanged(); // the application's own configurator may have started the node already
    }
}
