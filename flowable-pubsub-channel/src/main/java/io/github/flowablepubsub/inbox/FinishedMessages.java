package io.github.flowablepubsub.inbox;

import io.github.flowablepubsub.Internal;
import java.util.function.Supplier;

/** Creates the messages that archive hooks get. It keeps the constructor of {@link FinishedMessage} out of the API. */
@Internal
public final class FinishedMessages {

    private FinishedMessages() {}

    public static FinishedMessage of(InboxMessage message, Supplier<InboxContent> content) {
        return new FinishedMessage(message, content);
    }
}
