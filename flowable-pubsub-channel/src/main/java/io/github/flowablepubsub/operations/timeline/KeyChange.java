package io.github.flowablepubsub.operations.timeline;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.store.InboxSession;
import org.jspecify.annotations.Nullable;

/** Decides whether to warn an operator whose edit changes a message's correlation key. */
@Internal
public final class KeyChange {

    private KeyChange() {}

    /**
     * Returns a warning if the new key may redirect the message to another business object, such as another order; null
     * if the edit only corrects the key's spelling.
     */
    public static @Nullable String warning(
            InboxSession session, ChannelRegistry channels, String from, @Nullable String to) {
        if (from.equals(to)) {
            return null;
        } else if (to == null) {
            return "This edit removes the key " + Keys.readable(from)
                    + ", so no instance that waits for it will receive the message.";
        }
        String change = "This edit takes the message from " + Keys.readable(from) + " to " + Keys.readable(to) + ". ";
        if (new TimelineSearch(session, channels).hasInstance(from)) {
            return change + Keys.readable(from) + " has an instance of its own, which will not receive it.";
        }
        return Spellings.areAlike(Keys.original(from), Keys.original(to))
                ? null
                : change + "No instance of " + Keys.readable(from) + " was found, but one may still start.";
    }
}
