package io.github.flowablepubsub.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Keys;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * The wait for which an operator has entered a message. The message's id names it, so that the message never answers a
 * later wait, such as the next round of a loop.
 *
 * @param hash of the id of the wait's subscription
 */
@Internal
public record EnteredFor(String hash) {

    private static final String PREFIX = "wait-";
    private static final int HASH_LENGTH = 20;
    private static final Pattern MESSAGE_ID =
            Pattern.compile(InboxMessage.ENTERED + PREFIX + "([0-9a-f]{" + HASH_LENGTH + "})-\\d+");

    public static EnteredFor subscription(String id) {
        return new EnteredFor(Keys.sha256(id.getBytes(StandardCharsets.UTF_8)).substring(0, HASH_LENGTH));
    }

    /** Returns the wait that a message's id names; null if it names none. */
    public static @Nullable EnteredFor namedBy(@Nullable String messageId) {
        if (messageId == null || !messageId.startsWith(InboxMessage.ENTERED)) {
            return null;
        }
        Matcher id = MESSAGE_ID.matcher(messageId);
        return id.matches() ? new EnteredFor(id.group(1)) : null;
    }

    /** Returns the id of this wait's first, second or later draft. */
    public String draftId(int number) {
        return PREFIX + hash + "-" + number;
    }

    boolean is(EventSubscription receiver) {
        return equals(subscription(receiver.getId()));
    }
}
