package io.github.flowablepubsub.channel.pipeline;

import com.google.common.cache.CacheBuilder;
import com.google.common.collect.MapMaker;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.PubSubInboundChannelModel;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.reading.SchemaDecoder;
import io.github.flowablepubsub.reading.UnreadableException;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Caches the Avro schema revisions that this node fetches for each channel. Thread safe. */
@Internal
public final class SchemaRevisions {

    /** Pub/Sub's schema service. */
    @FunctionalInterface
    public interface Service {
        /**
         * Returns the definition of a revision. Blocks for a bounded time.
         *
         * @param revision {@code projects/PROJECT/schemas/SCHEMA@ID}
         * @throws UnreadableException if a retry would not help; any other exception is retried
         */
        String definition(RegisteredChannel channel, String revision) throws IOException;
    }

    /** The maximum number of schema revisions that are cached per channel. */
    static final int MAX_REVISIONS = 100;

    private final Service service;

    /**
     * The revisions of each channel, keyed by the identity of its model, because a redeployed channel may have another
     * schema or other credentials.
     */
    private final Map<PubSubInboundChannelModel, Map<String, FetchedRevision>> channels =
            new MapMaker().weakKeys().makeMap();

    public SchemaRevisions(Service service) {
        this.service = service;
    }

    /**
     * Returns a decoder for the schema revision that the message's attributes name, and fetches the revision if
     * necessary. Returns the given decoder if there is no revision to fetch.
     *
     * @throws SchemaUnavailableException if the revision is not available yet
     * @throws UnreadableException if Pub/Sub refuses to return the revision
     */
    SchemaDecoder decoder(RegisteredChannel channel, SchemaDecoder decoder, Map<String, String> attributes) {
        String name = decoder.revisionToFetch(attributes);
        if (name == null) {
            return decoder;
        }
        FetchedRevision revision = channels.computeIfAbsent(channel.model(), any -> newCache())
                .computeIfAbsent(name, any -> new FetchedRevision(name, decoder, service));
        return revision.decoder(channel);
    }

    private static Map<String, FetchedRevision> newCache() {
        return CacheBuilder.newBuilder()
                .concurrencyLevel(1) // with several segments, eviction would begin below the maximum
                .maximumSize(MAX_REVISIONS)
                .<String, FetchedRevision>build()
                .asMap();
    }

    /**
     * Returns why fetching a revision for the channel keeps failing; null if no fetch keeps failing. Also starts the
     * retries that are due, so that calling this method periodically detects the end of an outage. Never blocks.
     */
    public @Nullable String outage(RegisteredChannel channel) {
        return channels.getOrDefault(channel.model(), Map.of()).values().stream()
                .map(revision -> revision.outage(channel))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}
