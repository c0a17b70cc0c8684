package io.github.flowablepubsub.operations.timeline;

import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.store.ProgressMapper;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Finds the inbox messages that have the event and key of a wait, whichever instance received them, with one query. */
final class WaitMessages {
    private final ChannelRegistry channels;
    private final List<InboxMessage> candidates;

    WaitMessages(ProgressMapper mapper, ChannelRegistry channels, List<WaitingInstance> waits) {
        this.channels = channels;
        List<String> keys = waits.stream()
                .map(WaitingInstance::correlationKey)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        this.candidates = keys.isEmpty() ? List.of() : mapper.newestOfEachKind(keys);
    }

    /** Returns the newest message of each state, newest first. A message without a tenant reaches every tenant. */
    List<WaitingInstance.Message> of(WaitingInstance wait) {
        Map<MessageState, WaitingInstance.Message> newest = new LinkedHashMap<>();
        for (InboxMessage message : candidates) {
            if (Objects.equals(message.correlationKey(), wait.correlationKey())
                    && (message.tenantId().isEmpty() || message.tenantId().equals(wait.tenant()))
                    && hasEvent(message, wait.event())) {
                newest.putIfAbsent(
                        message.state(),
                        new WaitingInstance.Message(
                                message.id(),
                                message.state(),
                                message.receivedAt().toInstant()));
            }
        }
        return List.copyOf(newest.values());
    }

    /**
     * Returns whether a message has this event key or BPMN message name. Any channel that names the message's event can
     * supply the name, because the message's own channel may have been replaced, or may read a dead-letter topic.
     */
    private boolean hasEvent(InboxMessage message, String awaited) {
        String event = message.eventKey();
        return Keys.indexed(awaited).equals(event)
                || channels.all().stream()
                        .filter(channel -> channel.id().equals(message.channel())
                                || (event != null && channel.config().namesEvent(event)))
                        .map(RegisteredChannel::config)
                        .anyMatch(config -> awaited.equals(config.messageOf(event)));
    }
}
