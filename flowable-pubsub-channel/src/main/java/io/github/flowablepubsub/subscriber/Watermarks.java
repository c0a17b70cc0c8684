package io.github.flowablepubsub.subscriber;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelPolicy.Ack;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.subscriber.SubscriptionProgress.Contact;
import io.github.flowablepubsub.subscriber.SubscriptionProgress.Seen;
import io.github.flowablepubsub.subscriber.Watermark.State;
import io.github.flowablepubsub.support.Backoff;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows how far the consumers of all nodes have stored each channel's messages. It answers without SQL, from this node's
 * consumers and from a copy of the others' rows. Ask it before you read the inbox, so that a message which is being
 * stored is seen in one place or the other. Thread safe.
 */
@Internal
public final class Watermarks {

    private static final Logger log = LoggerFactory.getLogger(Watermarks.class);

    /** The interval at which {@link #refresh} is to be called. */
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Duration LAST_RECORD_TIMEOUT = Duration.ofSeconds(2);

    /** Where a channel stands in relation to a time, from best to worst. */
    public enum Progress {
        /** All messages from before that time are stored. */
        PASSED,
        /** No consumer records anything. There may be none, or only those of an earlier build. */
        UNKNOWN,
        /** A message from before that time may still come. */
        BEHIND,
        /** The same, but a consumer is silent, stuck or cut off, or all have stopped. */
        DOWN
    }

    private record Copy(Instant readAt, ImmutableListMultimap<String, Seen> bySubscription) {}

    private enum Phase {
        STOPPED,
        STARTING,
        RUNNING
    }

    private final ChannelRegistry channels;
    private final WatermarkTable table;
    private final Duration quiet;
    private final Duration lease;
    private final LogLimit<String> failures = LogLimit.perMinute(1);

    /** This node's consumers. One that has stopped stays until the copy shows that. */
    private final List<Backlog> local = new CopyOnWriteArrayList<>();

    private volatile Copy copy = new Copy(Instant.EPOCH, ImmutableListMultimap.of());
    private volatile Phase phase = Phase.STOPPED;

    /**
     * Creates the view of a node that has not started yet.
     *
     * @param quiet how long Pub/Sub may take to send the next message of a backlog
     * @param lease how long Pub/Sub may take to notice that a consumer is dead
     */
    public Watermarks(InboxTransactions transactions, ChannelRegistry channels, Duration quiet, Duration lease) {
        this.channels = channels;
        this.table = new WatermarkTable(transactions, quiet);
        this.quiet = quiet;
        this.lease = lease;
    }

    /**
     * Returns whether the channel is catching up, so that it may still bring a message that was published strictly
     * before this time. That ends without an operator's help: a channel that is paused, down or removed is not catching
     * up. Neither is a healthy consumer of another node, whose last record is always a moment old. Never blocks.
     */
    public boolean isCatchingUp(ChannelId channel, Instant before) {
        Set<String> subscriptions =
                channels.find(channel).map(RegisteredChannel::subscriptions).orElse(Set.of());
        if (phase == Phase.STOPPED || subscriptions.isEmpty()) {
            return false;
        }
        return isIgnorant(before)
                || subscriptions.stream().anyMatch(name -> progressOf(name).isCatchingUp(before));
    }

    /** Returns whether all consumers of the channel have passed a timer's due date. Never blocks. */
    public Progress progress(RegisteredChannel channel, Instant due) {
        if (channel.subscriptions().isEmpty()) {
            return Progress.PASSED;
        } else if (phase == Phase.STOPPED) {
            return Progress.UNKNOWN;
        } else if (isIgnorant(due)) {
            return Progress.BEHIND;
        }
        Instant now = table.instant();
        return channel.subscriptions().stream()
                .map(name -> progressOf(name).towards(due, now))
                .reduce(Progress.PASSED, Comparators::max);
    }

    /**
     * Returns whether each of the channel's subscriptions has a consumer on some node, even a paused or failing one. True
     * until the others' rows have been read. Never blocks.
     */
    public boolean hasConsumers(RegisteredChannel channel) {
        return copy.readAt().equals(Instant.EPOCH)
                || channel.subscriptions().stream().allMatch(name -> withObsolete(name).consumers().stream()
                        .anyMatch(seen -> !seen.isGone()));
    }

    private boolean isIgnorant(Instant time) {
        Instant readAt = copy.readAt();
        return phase == Phase.STARTING
                || (time.isAfter(readAt) && readAt.plus(quiet).isBefore(table.instant()));
    }

    private SubscriptionProgress progressOf(String subscription) {
        SubscriptionProgress all = withObsolete(subscription);
        Instant readAt = copy.readAt();
        return new SubscriptionProgress(all.consumers().stream()
                .filter(seen -> !all.isObsolete(seen, readAt))
                .toList());
    }

    private SubscriptionProgress withObsolete(String subscription) {
        List<Seen> consumers = new ArrayList<>();
        for (Backlog backlog : local) { // before the copy, which takes over a stopped consumer
            if (backlog.subscription.equals(subscription)) {
                consumers.add(new Seen(backlog.watermark(), Contact.LOCAL));
            }
        }
        Set<String> own = consumers.stream().map(seen -> seen.mark().consumer()).collect(Collectors.toSet());
        copy.bySubscription().get(subscription).stream()
                .filter(seen -> !own.contains(seen.mark().consumer()))
                .forEach(consumers::add);
        return new SubscriptionProgress(consumers);
    }

    /** Adds a consumer of this node, which counts until it has {@linkplain Backlog#stopped stopped}. */
    Backlog add(String subscription, Ack ack, Supplier<Backoff> retryPolicy) {
        Backlog backlog = new Backlog(subscription, ack, quiet, lease, retryPolicy, table);
        local.add(backlog);
        return backlog;
    }

    /** Makes a new consumer known to all nodes. Until then, their timers would not wait for the messages that it takes. */
    void announce(Backlog backlog) {
        table.add(backlog.watermark());
    }

    /** Reads the watermarks of all nodes, and records this node's. Costs nothing without an inbound channel. */
    public synchronized void refresh() {
        if (channels.consuming().isEmpty()
                && local.isEmpty()
                && copy.bySubscription().isEmpty()) {
            return;
        }
        try {
            WatermarkTable.Reading reading = table.read();
            copy = new Copy(reading.at(), Multimaps.index(reading.rows(), seen -> seen.mark()
                    .subscription()));
            record(reading);
        } catch (RuntimeException e) {
            if (phase != Phase.STOPPED && failures.allows("refresh")) {
                log.warn(
                        "Can't read or record in FLW_PUBSUB_WATERMARK how far the channels have stored their messages."
                                + " Timers and messages may wait for that; trying again: {}",
                        DatabaseFailures.summary(e));
            }
        }
    }

    private void record(WatermarkTable.Reading reading) {
        List<String> obsolete = new ArrayList<>();
        for (String subscription : copy.bySubscription().keySet()) {
            SubscriptionProgress all = withObsolete(subscription);
            all.consumers().stream()
                    .filter(seen -> all.isObsolete(seen, reading.at()))
                    .forEach(seen -> obsolete.add(seen.mark().consumer()));
        }
        Set<String> stopped = reading.rows().stream()
                .filter(seen -> seen.mark().state() == State.STOPPED)
                .map(seen -> seen.mark().consumer())
                .collect(Collectors.toSet());
        local.removeIf(backlog -> stopped.contains(backlog.consumer));
        local.forEach(backlog -> backlog.subscriptionReceivedUntil(
                withObsolete(backlog.subscription).receivedUntil()));
        table.write(local.stream().map(Backlog::watermark).toList(), obsolete);
        local.removeIf(backlog -> obsolete.contains(backlog.consumer));
    }

    /** Call this before the node delivers. Until {@link #started}, every channel counts as catching up. */
    public void starting() {
        phase = Phase.STARTING;
    }

    /** Call this once the node has created its consumers. */
    public void started() {
        phase = Phase.RUNNING;
    }

    /**
     * Records that this node's consumers have stopped, so that other nodes don't wait for their leases. Waits only
     * briefly for the database.
     */
    public void stopped() {
        phase = Phase.STOPPED;
        if (!local.isEmpty()) {
            Thread last = Threads.named("pubsub-watermarks").newThread(this::refresh);
            last.start();
            Uninterruptibles.joinUninterruptibly(last, LAST_RECORD_TIMEOUT);
        }
    }
}
