package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.pipeline.ParsedMessage;
import io.github.flowablepubsub.channel.pipeline.ReadResult;
import io.github.flowablepubsub.store.InboxRow;
import java.time.Duration;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/**
 * A stored message, as input to the search for its receivers.
 *
 * @param waitingSince when the message began to wait for a receiver; null if it has not waited, or if an operator has
 *     reopened it
 * @param age the time from the message's arrival until its inbox row was read
 * @param row its inbox row; null unless the message is being delivered
 */
@Internal
public record PendingMessage(
        ParsedMessage parsed, @Nullable OffsetDateTime waitingSince, Duration age, @Nullable InboxRow row) {

    @Nullable
    EnteredFor enteredFor() {
        return EnteredFor.namedBy(parsed.incoming().messageId());
    }

    public PendingMessage storedAs(InboxRow stored) {
        return new PendingMessage(parsed, waitingSince, age, stored);
    }

    /** Returns a copy whose event stays unknown, even if it is deployed meanwhile. */
    public PendingMessage readAs(ReadResult.UnknownEvent unknown) {
        return new PendingMessage(parsed.readAs(unknown), waitingSince, age, row);
    }
}
