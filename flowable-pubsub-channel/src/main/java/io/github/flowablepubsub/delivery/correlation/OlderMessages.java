package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.OlderMessage;
import io.github.flowablepubsub.store.OrderMapper.Search;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.flowable.common.engine.api.scope.ScopeTypes;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.jspecify.annotations.Nullable;

/** Finds the unfinished messages that came first for the waits of an instance. Messages and timers both ask here. */
@Internal
public final class OlderMessages {

    private final ChannelRegistry channels;
    private final EventRegistryEngineConfiguration registry;
    private final Runnable fillInKeys;

    /**
     * Creates the search.
     *
     * @param fillInKeys has the missing match keys computed in the background; must not block
     */
    public OlderMessages(ChannelRegistry channels, EventRegistryEngineConfiguration registry, Runnable fillInKeys) {
        this.channels = channels;
        this.registry = registry;
        this.fillInKeys = fillInKeys;
    }

    /**
     * Returns up to two messages for each wait and kind, oldest first. It covers events and plain BPMN messages, and
     * compares stored keys, so it reads no body. It runs one statement, and repeats it only to leave out a channel.
     *
     * <p>A row of an earlier release, or one inserted by SQL, has no match key. If such a row is old enough and in the
     * state of a wanted kind, the oldest is returned with a null {@link OlderMessage#execution}, whatever its reason.
     * That means "not known yet": ask again shortly, because this call has the missing keys filled in.
     *
     * <p>It does not find the messages of a look-up, nor those with a correlation value for a wait that has none.
     *
     * @param counts selects the channels; one that this node does not know never counts
     */
    public List<OlderMessage> find(InboxSession session, Search search, Predicate<RegisteredChannel> counts) {
        Set<ChannelId> except = new HashSet<>();
        while (true) {
            List<OlderMessage> found = session.order()
                    .older(
                            search,
                            channels.correlationVariables(),
                            channels.anyFindsByBusinessKey(),
                            sharedTenant(),
                            except);
            if (found.stream().anyMatch(message -> message.execution() == null)) {
                fillInKeys.run();
            }
            List<ChannelId> unwanted = found.stream()
                    .map(OlderMessage::channel)
                    .filter(channel -> channels.find(channel).filter(counts).isEmpty())
                    .toList();
            if (!except.addAll(unwanted)) {
                return found;
            }
        }
    }

    private @Nullable String sharedTenant() {
        return registry.isFallbackToDefaultTenant()
                ? registry.getDefaultTenantProvider().getDefaultTenant("", ScopeTypes.EVENT_REGISTRY, "")
                : null;
    }
}
