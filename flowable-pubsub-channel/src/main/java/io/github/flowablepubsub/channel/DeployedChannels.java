package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.model.definitions.LatestDefinitions;
import io.github.flowablepubsub.store.StoredDefinition;
import java.util.List;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;

/** Queries the channels whose latest version has the type {@code pubsub}, in the order of their deployment. */
@Internal
public final class DeployedChannels {

    private DeployedChannels() {}

    public static List<StoredDefinition> inbound(AbstractEngineConfiguration engine) {
        return latest(engine, "inbound");
    }

    public static List<StoredDefinition> outbound(AbstractEngineConfiguration engine) {
        return latest(engine, "outbound");
    }

    private static List<StoredDefinition> latest(AbstractEngineConfiguration engine, String direction) {
        return LatestDefinitions.all(engine, StoredDefinition.Kind.CHANNEL).stream()
                .filter(channel -> isPubSub(channel) && channel.direction().equals(direction))
                .toList();
    }

    public static boolean isPubSub(StoredDefinition channel) {
        return channel.implementation().equals(PubSubInboundChannelModel.TYPE);
    }
}
