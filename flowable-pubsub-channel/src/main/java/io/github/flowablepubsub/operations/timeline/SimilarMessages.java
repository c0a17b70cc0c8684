package io.github.flowablepubsub.operations.timeline;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper.InboxColumn;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Finds the waiting and parked messages whose correlation key is a different spelling of a given key: the reverse of
 * {@link SimilarKeys}. Looks up each spelling that is one typo away. To cover other spellings, also compares the keys
 * of the newest messages that have no receiver.
 */
@Internal
public final class SimilarMessages {
    private static final int MAX_RESULTS = 5;
    private static final int MAX_COMPARED = 500;
    private static final int KEYS_PER_QUERY = 1000;

    private static final InboxFilter UNMATCHED = InboxFilter.UNFINISHED
            .withStates(List.of(MessageState.WAITING, MessageState.PARKED))
            .withReason(Reason.NO_MATCH);

    private SimilarMessages() {}

    /**
     * Finds the messages whose correlation key is a different spelling of {@code storedKey}. Leaves out a message if an
     * instance has exactly the message's key, because the message belongs to that instance.
     */
    public static List<InboxMessage> find(InboxSession session, ChannelRegistry channels, String storedKey) {
        String key = Keys.original(storedKey);
        Map<Long, InboxMessage> candidates = new TreeMap<>();
        for (List<String> keys :
                Lists.partition(Lists.transform(Spellings.variants(key), Keys::column), KEYS_PER_QUERY)) {
            session.instances()
                    .messagesBy(InboxColumn.CORRELATION_KEY_, keys, MAX_COMPARED)
                    .forEach(message -> candidates.put(message.id(), message));
        }
        session.operators()
                .page(UNMATCHED, Long.MAX_VALUE, true, true, false, MAX_COMPARED)
                .forEach(message -> candidates.put(message.id(), message));
        return candidates.values().stream()
                .filter(message -> UNMATCHED.states().contains(message.state()))
                .filter(message -> message.correlationKey() != null
                        && !message.correlationKey().equals(storedKey)
                        && Spellings.areAlike(key, Keys.withoutHash(message.correlationKey())))
                .limit(MAX_RESULTS)
                .filter(message -> !new TimelineSearch(session, channels)
                        .hasInstance(Objects.requireNonNull(message.correlationKey())))
                .toList();
    }
}
