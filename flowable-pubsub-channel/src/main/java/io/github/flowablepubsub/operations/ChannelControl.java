package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.store.ActionMapper;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.LostRaces;
import io.github.flowablepubsub.store.PausedChannels;
import io.github.flowablepubsub.support.Texts;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Pauses and resumes inbound channels. */
record ChannelControl(InboxTransactions transactions, ChannelRegistry channels, PausedChannels paused) {
    private static final Logger log = LoggerFactory.getLogger(ChannelControl.class);

    /**
     * Returns the registered channel with this id. Throws {@link IllegalArgumentException} if the channel is not
     * deployed or can't be used.
     */
    RegisteredChannel known(ChannelId channel) {
        String unusable = channels.unusable().get(channel);
        return channels.find(channel)
                .orElseThrow(() -> unusable == null
                        ? notDeployed(channel)
                        : new IllegalArgumentException("Channel " + channel + " can't be used: " + unusable));
    }

    private IllegalArgumentException notDeployed(ChannelId channel) {
        return new IllegalArgumentException("There is no inbound Pub/Sub channel " + channel + "; deployed: "
                + channels.all().stream().map(RegisteredChannel::id).toList());
    }

    /** Returns the pause that the channel already had. */
    Optional<ChannelPause> pause(ChannelId channel, ChannelPause.Scope scope, OperatorAction action) {
        if (!channels.isDeployed(channel)) {
            throw notDeployed(channel);
        }
        // Another operator may insert the row first.
        Optional<ChannelPause> earlier =
                LostRaces.retry(() -> transactions.call(session -> writePause(session, channel, scope, action)));
        if (earlier.filter(pause -> pause.covers(scope)).isEmpty()) {
            log.warn(
                    "Channel {} paused ({}) by {}: {}",
                    channel,
                    scope,
                    Texts.printable(action.actor()),
                    Texts.printable(action.why()));
        }
        paused.refresh();
        return earlier;
    }

    private static Optional<ChannelPause> writePause(
            InboxSession session, ChannelId channel, ChannelPause.Scope scope, OperatorAction action) {
        ActionMapper actions = session.actions();
        Optional<ChannelPause> earlier = Optional.empty();
        if (actions.lockPause(channel) == null) {
            actions.insertPause(channel, scope.name(), action.actor(), action.why());
        } else {
            earlier = actions.pauses().stream()
                    .filter(pause -> pause.channelId().equals(channel))
                    .findFirst();
            if (earlier.isEmpty()) {
                actions.updatePause(channel, scope.name(), action.actor(), action.why());
            } else if (earlier.get().covers(scope)) {
                return earlier;
            } else {
                actions.widenPause(channel);
            }
        }
        // Stored format: the console parses "scope" and the name. Never reword.
        action.audit(session, ActionMapper.Subject.of(channel, null), "scope " + scope);
        return earlier;
    }

    boolean resume(ChannelId channel, OperatorAction action) {
        boolean resumed = transactions.call(session -> {
            if (session.actions().updatePause(channel, null, action.actor(), action.why()) == 0) {
                return false;
            }
            action.audit(session, ActionMapper.Subject.of(channel, null), "was paused");
            return true;
        });
        if (resumed) {
            log.info("Channel {} resumed by {}", channel, Texts.printable(action.actor()));
        }
        paused.refresh();
        return resumed;
    }

    List<ChannelPause> pauses() {
        return paused.refresh();
    }
}
