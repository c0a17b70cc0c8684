package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.model.ChannelCoverage;
import io.github.flowablepubsub.model.definitions.StoredProcesses;
import io.github.flowablepubsub.model.timers.WantedWaits;
import io.github.flowablepubsub.store.TimerMapper.Token;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.flowable.engine.repository.ProcessDefinition;

/** A channel, and the waits for which it may bring messages. A look-up serves those that its {@code awaitedAt} lists. */
@Internal
public record ServedWaits(RegisteredChannel channel, List<Token> waits) {

    /** Selects in a model what these channels may serve. */
    public static WantedWaits wantedBy(Collection<RegisteredChannel> channels) {
        return new WantedWaits(
                event -> channels.stream().anyMatch(channel -> channel.config().mayBring(event)),
                process -> channels.stream()
                        .anyMatch(channel -> process.equals(channel.coverage().process())),
                activity -> channels.stream().anyMatch(channel -> isAwaitedAt(channel, activity)));
    }

    /** Leaves out the channels that serve none of the waits. */
    public static List<ServedWaits> of(Collection<RegisteredChannel> channels, List<Token> waits) {
        return channels.stream()
                .map(channel -> new ServedWaits(
                        channel, waits.stream().filter(servedBy(channel)).toList()))
                .filter(served -> !served.waits().isEmpty())
                .toList();
    }

    public boolean byLookup() {
        return channel.config().hasLookup();
    }

    private static Predicate<Token> servedBy(RegisteredChannel channel) {
        if (channel.config().hasLookup()) {
            return wait -> wait.activity() != null
                    && channel.isMeantFor(wait.tenant())
                    && isAwaitedAt(channel, wait.activity());
        }
        ChannelCoverage coverage = channel.coverage();
        return wait -> wait.eventType() != null
                && coverage.servesWait(wait.tenant(), wait.eventType(), wait.messageName(), () -> processKey(wait));
    }

    private static boolean isAwaitedAt(RegisteredChannel channel, String activity) {
        return channel.config().awaitedAt().values().stream().anyMatch(listed -> listed.contains(activity));
    }

    private static String processKey(Token wait) {
        return StoredProcesses.definition(wait.definition())
                .map(ProcessDefinition::getKey)
                .orElse("");
    }
}
