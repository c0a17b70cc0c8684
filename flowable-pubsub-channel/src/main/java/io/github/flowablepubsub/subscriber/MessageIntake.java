package io.github.flowablepubsub.subscriber;

import com.google.protobuf.Timestamp;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.pipeline.SchemaUnavailableException;
import io.github.flowablepubsub.events.InboxEvent;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.MessageStore;
import io.github.flowablepubsub.support.MessageMdc;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles received messages, with one subclass for each mode of {@code policy.ack}. Each message is acked or nacked
 * once, and counted. Thread safe.
 */
abstract class MessageIntake {

    private static final Logger log = LoggerFactory.getLogger(MessageIntake.class);

    /** A received message and the inbox row that it was converted to. */
    record Item(OutstandingMessage received, NewMessage row) {}

    final ChannelId channel;
    final IntakeContext context;
    final MessageConverter converter;
    final DatabaseWaits databaseWaits;
    final AtomicLong stored = new AtomicLong();
    final AtomicLong duplicates = new AtomicLong();
    final AtomicLong nacked = new AtomicLong();
    volatile @Nullable Instant lastMessage;
    private volatile Runnable restartSubscriber = () -> {};

    private final DuplicateCounter duplicateCounter;

    MessageIntake(ChannelId channel, IntakeContext context) {
        this.channel = channel;
        this.context = context;
        this.converter = new MessageConverter(context.probe());
        this.databaseWaits = new DatabaseWaits(channel, context);
        this.duplicateCounter = new DuplicateCounter(channel, context.store(), context.scheduler());
    }

    /**
     * Accepts a message on the subscriber's callback thread. This object is then responsible for acking or nacking the
     * message.
     */
    abstract void add(OutstandingMessage received);

    /**
     * Returns how many dedicated threads the subscriber needs for calling {@link #add}; 0 if {@code add} never blocks.
     */
    int threads() {
        return 0;
    }

    /**
     * Prepares this handler for the messages of a new subscriber.
     *
     * @param restartSubscriber stops that subscriber, and has a new subscriber started once the database is available.
     *     It is called before all outstanding messages are nacked
     */
    void resume(Runnable restartSubscriber) {
        this.restartSubscriber = restartSubscriber;
    }

    /** Stops the subscriber until the database is available. Its remaining messages are nacked. */
    final void restartSubscriber() {
        restartSubscriber.run();
    }

    /**
     * Nacks the held messages of abandoned {@link PullSession}s, which could otherwise be held forever. Never blocks.
     */
    void releaseAbandoned() {}

    /** Stops handling messages. Outstanding messages are finished within the timeout, or nacked. */
    abstract void stop(long timeoutMillis);

    /**
     * Converts messages to rows with the currently deployed event definitions.
     *
     * @throws SchemaUnavailableException if a message's schema revision is not available yet. The caller holds the
     *     messages without a timeout, because each nack would count towards dead-lettering
     * @throws RuntimeException if the database fails
     */
    final List<Item> read(RegisteredChannel current, List<OutstandingMessage> messages) {
        context.reader().refresh();
        return messages.stream()
                .map(received -> new Item(received, convert(current, received)))
                .toList();
    }

    private NewMessage convert(RegisteredChannel current, OutstandingMessage received) {
        String messageId = received.message().getMessageId();
        return MessageMdc.with(channel.key(), messageId, null, null, () -> converter.convert(current, received));
    }

    /**
     * Acks the messages of a committed transaction.
     *
     * @throws RuntimeException if the commit is in doubt; nothing is acked then
     */
    final void ack(List<OutstandingMessage> messages, MessageStore.Deduplicated result) {
        context.store().confirm(channel, result.fresh());
        messages.forEach(OutstandingMessage::ack);
    }

    /** Counts and reports messages that were committed and acked. */
    final void committed(MessageStore.Deduplicated result) {
        count(result.fresh().size(), result.duplicateIds().size());
        for (String conflict : result.ignoredConflicts()) {
            log.warn("{}. Channel {} drops it as a duplicate (policy.deduplication.onConflict)", conflict, channel);
            context.events().measure(m -> m.conflicts(channel, 1));
        }
        for (NewMessage row : result.fresh()) {
            Reason reason = row.reason();
            if (reason == Reason.FILTERED) {
                context.events().publish(new InboxEvent.Discarded(identity(row), reason, null));
            } else if (reason != null) {
                log.warn(
                        "Message parked as {} (channel {}, message {}): {}. {} Retry or discard it with PubSubInboxService, or by"
                                + " SQL, see docs/operations.md",
                        reason,
                        channel,
                        row.messageId(),
                        row.error(),
                        Reason.advice(reason.name()));

                context.events().publish(new InboxEvent.Parked(identity(row), reason, null));
            }
        }
        if (!result.duplicateIds().isEmpty()) {
            countDuplicates(result.duplicateIds());
        }
    }

    private InboxEvent.Message identity(NewMessage row) {
        return new InboxEvent.Message(channel, null, row.messageId(), row.eventKey(), row.correlationKey());
    }

    private void countDuplicates(List<String> messageIds) {
        log.debug("{} duplicates of messages of channel {} acked: {}", messageIds.size(), channel, messageIds);
        duplicateCounter.count(messageIds);
    }

    private void count(int newMessages, int duplicateMessages) {
        stored.addAndGet(newMessages);
        duplicates.addAndGet(duplicateMessages);
        lastMessage = Instant.now();
        context.events().measure(m -> m.received(channel, newMessages + duplicateMessages, duplicateMessages));
    }

    /**
     * Nacks the messages that are not acked or nacked yet, and keeps later messages of their ordering keys from
     * overtaking them.
     */
    final void nackInOrder(List<OutstandingMessage> messages) {
        messages.stream().filter(received -> !received.answered().get()).forEach(received -> received.nackedKeys()
                .add(received.message()));
        nackUnanswered(messages);
    }

    /** Nacks the messages that are not acked or nacked yet, and counts them. */
    final void nackUnanswered(List<OutstandingMessage> messages) {
        List<Duration> ages = messages.stream()
                .filter(OutstandingMessage::nack)
                .map(MessageIntake::age)
                .toList();
        int count = ages.size();
        if (count > 0) {
            nacked.addAndGet(count);
            context.events().measure(m -> m.nacked(channel, count));
            ages.forEach(age -> context.events().measure(m -> m.nackedAfter(channel, age)));
        }
    }

    private static Duration age(OutstandingMessage received) {
        Timestamp published = received.message().getPublishTime();
        Duration age = Duration.ofMillis(System.currentTimeMillis())
                .minusSeconds(published.getSeconds())
                .minusNanos(published.getNanos());
        return age.isNegative() ? Duration.ZERO : age;
    }
}
