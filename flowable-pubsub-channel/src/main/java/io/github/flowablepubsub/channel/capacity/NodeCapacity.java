package io.github.flowablepubsub.channel.capacity;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.ChannelId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * Shares a node's workers, connections and memory among its channels, in both ack modes. Each channel is guaranteed a
 * share. The rest is granted fairly, and freeing a resource wakes the next waiting request. Thread safe.
 */
@Internal
public final class NodeCapacity {

    /**
     * A pseudo-channel under which all jobs that publish events compete with the inbound channels for database
     * connections. No real channel can have this key.
     */
    private static final ChannelId SENDS = new ChannelId("#sends", "");

    private final Concurrency concurrency;
    private final ChannelRegistry channels;
    private final long outstandingBytes;
    private final MessageMemory storing;
    private final MessageMemory delivering;

    /** The number of connections that each channel's deliveries hold. */
    private final Multiset<ChannelId> connections = HashMultiset.create();

    private final List<Request> waiting = new ArrayList<>();

    private boolean sends;

    /**
     * Divides the message memory: half for outstanding (pulled but unacked) messages, and a quarter each for storing
     * and delivering. The two quarters are separate, so that a slow process step never keeps messages from being
     * stored.
     */
    public NodeCapacity(Concurrency concurrency, long messageMemory, ChannelRegistry channels) {
        this.concurrency = concurrency;
        this.channels = channels;
        this.outstandingBytes = messageMemory / 2;
        this.storing = new MessageMemory(messageMemory / 4, () -> channels.all().size());
        this.delivering =
                new MessageMemory(messageMemory / 4, () -> channels.all().size());
    }

    public Concurrency concurrency() {
        return concurrency;
    }

    /** Returns the memory for bodies that are being stored. */
    public MessageMemory storing() {
        return storing;
    }

    /** Returns the memory for bodies that are being delivered. */
    public MessageMemory delivering() {
        return delivering;
    }

    /** Returns the maximum total size of this node's outstanding (pulled but unacked) messages. */
    public long outstandingBytes() {
        return outstandingBytes;
    }

    /**
     * Returns the maximum total size of the outstanding (pulled but unacked) messages of one Pub/Sub subscription. The
     * node's limit is divided equally among its Pub/Sub subscriptions.
     */
    public long outstandingBytesPerSubscription() {
        int subscriptions = channels.all().stream()
                .mapToInt(channel -> channel.subscriptions().size())
                .sum();
        return outstandingBytes / Math.max(1, subscriptions);
    }

    /** Returns whether a channel may have one more relay worker, given the number of busy workers of each channel. */
    public boolean admitsWorker(ChannelId channel, Multiset<ChannelId> busy) {
        return admits(channel, busy, concurrency.maxWorkers(), channels.all().size());
    }

    /**
     * Returns whether a channel may take one more slot, meaning a worker or a connection. A channel without a slot may
     * take any free slot. Any other channel must stay within its {@code maxConcurrentDeliveries}, and leave a slot free
     * for each channel that has none. At most half of the limit is kept free in this way.
     *
     * @param competitors the number of channels that share the limit
     */
    private boolean admits(ChannelId channel, Multiset<ChannelId> busy, int limit, int competitors) {
        int free = limit - busy.size();
        int own = busy.count(channel);
        if (own == 0) {
            // One send job may always run. Otherwise hanging deliveries would block the threads of Flowable's job
            // executor.
            return free > 0 || channel.equals(SENDS);
        }
        int cap = channels.find(channel)
                .map(found -> found.config().consumer().maxConcurrentDeliveries())
                .orElse(0);
        int idleChannels = Math.max(0, competitors - busy.elementSet().size());
        return (cap == 0 || own < cap) && free > Math.min(idleChannels, limit / 2);
    }

    /** Waits until a delivery of this channel may take a connection. The caller must {@link #releaseConnection}. */
    public void acquireConnection(ChannelId channel) throws InterruptedException {
        Request request = new Request(channel, Thread.currentThread(), new CountDownLatch(1));
        synchronized (this) {
            waiting.add(request);
            grantConnections();
        }
        try {
            request.granted().await();
        } catch (InterruptedException e) {
            withdraw(request);
            throw e;
        }
    }

    public synchronized void releaseConnection(ChannelId channel) {
        connections.remove(channel);
        grantConnections();
    }

    /**
     * Reserves one database connection for the jobs that publish events. One such job may run even when deliveries have
     * reached the connection limit, so without the reservation it would take a connection that the application needs.
     */
    public synchronized void reserveForSends() {
        sends = true;
    }

    /** Waits until a send job may take a connection. The caller must {@link #releaseSendConnection}. */
    public void acquireSendConnection() throws InterruptedException {
        acquireConnection(SENDS);
    }

    public void releaseSendConnection() {
        releaseConnection(SENDS);
    }

    /** Counts how many of the given threads wait for a connection. */
    public synchronized int waitingForConnection(Set<Thread> threads) {
        return (int) waiting.stream()
                .filter(request -> threads.contains(request.thread()))
                .count();
    }

    /** Returns whether no connection and no memory is held or requested. */
    public synchronized boolean isIdle() {
        return connections.isEmpty() && waiting.isEmpty() && storing.isIdle() && delivering.isIdle();
    }

    private record Request(ChannelId channel, Thread thread, CountDownLatch granted) {}

    private synchronized void withdraw(Request request) {
        if (!waiting.remove(request)) {
            releaseConnection(request.channel());
        }
    }

    private void grantConnections() {
        for (Request next = nextRequest(); next != null; next = nextRequest()) {
            waiting.remove(next);
            connections.add(next.channel());
            next.granted().countDown();
        }
    }

    /**
     * Returns the next request to grant: of the channels that may take a connection, the channel that holds the fewest
     * goes first, with its oldest request.
     */
    private @Nullable Request nextRequest() {
        int competitors = channels.all().size() + (sends || connections.contains(SENDS) ? 1 : 0);
        Request next = null;
        for (Request request : waiting) {
            boolean fewer = next == null || connections.count(request.channel()) < connections.count(next.channel());
            if (fewer && admits(request.channel(), connections, concurrency.connections(), competitors)) {
                next = request;
            }
        }
        return next;
    }
}
