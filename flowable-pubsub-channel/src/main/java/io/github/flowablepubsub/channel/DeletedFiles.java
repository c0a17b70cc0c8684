package io.github.flowablepubsub.channel;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.reading.JsonFiles;
import io.github.flowablepubsub.store.StoredDefinition;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.flowable.eventregistry.api.EventDeployment;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.jspecify.annotations.Nullable;

/**
 * Finds the channels that a framework has deployed at start-up, but from a file that this application lacks. Flowable
 * keeps their definitions, and deleting a file causes no new deployment, so each node judges by its own files.
 *
 * <p>A channel that appears while the node runs belongs to a newer release, and never counts. That release may have
 * renamed a channel, and may be withdrawn before it consumes anything. Not thread safe.
 */
@Internal
public final class DeletedFiles {

    private final String deploymentName;
    private final Set<String> keys;

    /** The channels that were deployed when the node started; null until they are read. */
    private @Nullable Set<ChannelId> atStart;

    private DeletedFiles(String deploymentName, Set<String> keys) {
        this.deploymentName = deploymentName;
        this.keys = keys;
    }

    /**
     * Reads the keys of the application's channel files.
     *
     * @param deploymentName the name under which the framework deploys them
     * @return empty if a key can't be read, because any channel may then be that file's
     */
    public static Optional<DeletedFiles> of(String deploymentName, List<byte[]> channelFiles) {
        Set<String> keys = new HashSet<>();
        for (byte[] file : channelFiles) {
            Optional<String> key = JsonFiles.text(file).map(DeletedFiles::keyOf);
            if (key.isEmpty()) {
                return Optional.empty();
            }
            keys.add(key.get());
        }
        return Optional.of(new DeletedFiles(deploymentName, keys));
    }

    private static @Nullable String keyOf(String file) {
        try {
            return ChannelConfigReader.MAPPER
                    .reader()
                    .with(JsonParser.Feature.ALLOW_COMMENTS) // as the application's own mapper may
                    .readTree(file)
                    .path("key")
                    .asText(null);
        } catch (JsonProcessingException notJson) {
            return null;
        }
    }

    /** Returns those of the latest channel definitions whose file was deleted. */
    Set<ChannelId> among(List<StoredDefinition> channels, EventRepositoryService repository) {
        if (atStart == null) {
            atStart = channels.stream().map(DeletedFiles::idOf).collect(Collectors.toSet());
        }
        Set<ChannelId> known = atStart;
        List<StoredDefinition> unmatched = channels.stream()
                .filter(channel -> !keys.contains(channel.key()) && known.contains(idOf(channel)))
                .toList();
        if (unmatched.isEmpty()) {
            return Set.of();
        }
        Set<String> automatic = repository.createDeploymentQuery().deploymentName(deploymentName).list().stream()
                .filter(DeletedFiles::standsAlone)
                .map(EventDeployment::getId)
                .collect(Collectors.toSet());
        return unmatched.stream()
                .filter(channel -> automatic.contains(channel.deploymentId()))
                .map(DeletedFiles::idOf)
                .collect(Collectors.toSet());
    }

    /** The channels in another engine's deployment, such as an archive of processes, take on that deployment's name. */
    private static boolean standsAlone(EventDeployment deployment) {
        String parent = deployment.getParentDeploymentId();
        return parent == null || parent.equals(deployment.getId());
    }

    private static ChannelId idOf(StoredDefinition channel) {
        return new ChannelId(channel.key(), channel.tenantId());
    }
}
