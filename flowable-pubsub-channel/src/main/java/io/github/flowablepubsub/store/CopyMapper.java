package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.InboxMessage;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The queries of {@link CopyRule}. */
@Internal
public interface CopyMapper {

    /**
     * What tells whether two rows are copies. The hashes leave out the header fields, which only a row with a
     * deduplication key has hashed.
     *
     * @param originalHash the hash of the body before the first edit; null if there was none
     */
    record Fingerprint(
            String bodyHash, @Nullable String originalHash, @Nullable String dedupKey, @Nullable Recheck recheck) {

        public List<String> hashes() {
            return Stream.concat(Stream.of(bodyHash), Stream.ofNullable(originalHash))
                    .toList();
        }
    }

    Fingerprint fingerprint(long id);

    /**
     * Returns the row of another message, on any channel, that has this one's correlation key, and its body or its
     * deduplication key. Leaves out those that the channel's deduplication tells apart. Prefers a delivered message,
     * then a pending one, then a parked one.
     *
     * @param onlyRivals true for a message that was delivered, or will be without a further search for copies
     * @param onlyNew true to leave out the earlier messages that no operator has reopened
     */
    @Nullable
    Long twin(InboxMessage message, Fingerprint own, Collection<String> events, boolean onlyRivals, boolean onlyNew);

    /**
     * Returns the row of a message with this one's event and correlation key that was published later, and is delivered
     * or pending. A pending one does not count if it was reopened too, as by the same bulk retry.
     *
     * @param deduplicated true to leave out the channel's messages that have a deduplication key
     */
    @Nullable
    Long resend(InboxMessage message, Collection<String> events, boolean deduplicated);
}
