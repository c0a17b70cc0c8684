package io.github.flowablepubsub.delivery.correlation;

import com.google.common.base.Strings;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelConfig.KeyDetection;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.pipeline.ReadResult;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.pipelining.Pipeline;
import io.github.flowablepubsub.store.InboxRow;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.DefaultCorrelationKeyGenerator;
import org.flowable.eventregistry.impl.consumer.CorrelationKey;
import org.jspecify.annotations.Nullable;

/**
 * Sends a delivery's search for receivers together with its claim, before the message is read. It guesses that the
 * message has the event of the channel's previous ones, and that its order key is its correlation value. A wrong guess
 * costs one query. Thread safe.
 */
@Internal
public final class ExpectedSearches {

    /** An event, and its only correlation parameter. */
    private record Guess(String event, String parameter) {
        String configurationOf(Lane lane) {
            return new DefaultCorrelationKeyGenerator().generateKey(Map.of(parameter, lane.orderKey()));
        }
    }

    /**
     * What would have been right for a channel's latest message.
     *
     * @param steady whether it was also right for the message before, so that mixed events waste few queries
     */
    private record Latest(@Nullable Guess guess, boolean steady) {}

    private final Map<ChannelId, Latest> latest = new ConcurrentHashMap<>();
    private final Receivers receivers;

    ExpectedSearches(Receivers receivers) {
        this.receivers = receivers;
    }

    /** Call this right before the lane is claimed. */
    public void expectFor(RegisteredChannel channel, Lane lane) {
        Latest known = latest.get(channel.id());
        Guess guess = known != null && known.steady() ? known.guess() : null;
        if (guess != null && isPlain(channel.config())) {
            Pipeline.current().expectNext(receivers.searchFor(guess.event(), List.of(guess.configurationOf(lane))));
        }
    }

    /** Call this once for each delivery attempt. */
    void learnFrom(PendingMessage message, ReadResult reading) {
        RegisteredChannel channel = message.parsed().channel();
        InboxRow row = message.row();
        if (row != null && Pipeline.current().isOn() && isPlain(channel.config())) {
            // A large body takes a query of its own, which comes before the search.
            Guess right = row.bodyBytes() <= InboxRow.SMALL_BODY
                            && reading instanceof ReadResult.Events read
                            && read.events().size() == 1
                    ? rightGuess(read.events().get(0), row.lane())
                    : null;
            latest.compute(
                    channel.id(),
                    (id, before) ->
                            new Latest(right, before == null || (right != null && right.equals(before.guess()))));
        }
    }

    /** A bean that reads the message would run between the claim and the search, and might write. */
    private static boolean isPlain(ChannelConfig channel) {
        KeyDetection detection = channel.channelEventKeyDetection();
        return channel.correlation() == null
                && !channel.hasLookup()
                && !channel.hasTenants()
                && !channel.readsBodyWithBean()
                && (detection == null || detection.delegateExpression() == null);
    }

    private @Nullable Guess rightGuess(EventInstance event, Lane lane) {
        List<EventPayloadInstance> parameters = List.copyOf(event.getCorrelationParameterInstances());
        if (parameters.size() != 1 || !Strings.isNullOrEmpty(event.getTenantId())) {
            return null;
        }
        Guess guess = new Guess(event.getEventKey(), parameters.get(0).getDefinitionName());
        return receivers.correlationKeys(event).stream()
                        .map(CorrelationKey::getValue)
                        .anyMatch(guess.configurationOf(lane)::equals)
                ? guess
                : null;
    }
}
