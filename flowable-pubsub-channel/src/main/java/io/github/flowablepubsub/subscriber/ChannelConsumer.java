package io.github.flowablepubsub.subscriber;

import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.cloud.pubsub.v1.MessageReceiver;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.channel.ChannelConfig.ConsumerSettings;
import io.github.flowablepubsub.channel.ChannelPolicy.Ack;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.connection.SubscriberFactory;
import io.github.flowablepubsub.events.InboxEvent;
import io.github.flowablepubsub.pipeline.KeyReader;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.subscriber.ConsumerStatus.State;
import io.github.flowablepubsub.support.Causes;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Threads;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Consumes one subscription of a channel: the client library's subscribers receive messages, and the intake stores or
 * delivers them. A check every second verifies that Pub/Sub serves the streams, starts or restarts the subscribers, and
 * reports failures.
 */
final class ChannelConsumer {

    private static final Logger log = LoggerFactory.getLogger(ChannelConsumer.class);

    /** The delay before a failed subscriber is restarted. */
    private static final Duration RESTART = Duration.ofSeconds(3);

    private final RegisteredChannel channel;
    private final String subscription;
    private final MessageIntake intake;
    private final IntakeContext context;
    private final PullContext pull;
    private final StreamFlowControl flow;
    private final SubscriptionOrdering ordering = new SubscriptionOrdering();

    private final AtomicInteger outstanding = new AtomicInteger();

    /** Set while a check is scheduled or runs, and until the start, so that no check pulls from a subscription that is still being created. */
    private final AtomicBoolean checking = new AtomicBoolean(true);

    /**
     * When a message was last acked or nacked, or arrived while none was outstanding. Used to detect a hanging intake.
     */
    private volatile Instant progress = Instant.now();

    /**
     * The consumer's state and when it was entered.
     *
     * @param error the current problem; null if there is none
     */
    private record Condition(State state, Instant since, @Nullable String error) {}

    /**
     * The consumer's current state. Written under the lock but read without it, so that a status query never blocks.
     */
    private volatile Condition condition = new Condition(State.CONNECTING, Instant.now(), null);

    /** The session that currently pulls messages; null while there is none. */
    private volatile @Nullable PullSession session;

    /** Sessions that stopped pulling for a pause or an outage, and still have outstanding messages. */
    private final List<PullSession> draining = new CopyOnWriteArrayList<>();

    private volatile Instant nextStart = Instant.MIN;

    /** Set while the consumer waits for the database's probe, and then connects. */
    private final AtomicBoolean connecting = new AtomicBoolean();

    private final LogLimit<String> reminders = LogLimit.perMinute(1);
    private boolean failureReported;

    private final SubscriptionCheck check;
    private final StallDetector stalls;

    ChannelConsumer(
            RegisteredChannel channel,
            String subscription,
            MessageIntake intake,
            IntakeContext context,
            PullContext pull) {
        this.pull = pull;
        this.flow = new StreamFlowControl(channel.config().consumer(), context.capacity());

        this.channel = channel;
        this.subscription = subscription;
        this.intake = intake;
        this.context = context;
        this.check = new SubscriptionCheck(subscription, pull.connections());
        this.stalls = new StallDetector(channel.id(), pull.maxSilence());
    }

    void start() {
        pull.connections().autoCreate().subscription(subscription);
        checking.set(false);
        requestCheck(Duration.ZERO);
        checkSubscription(channel);
    }

    /** Checks the subscriber on a scheduler thread after the delay, unless the previous check has not ended. */
    void requestCheck(Duration delay) {
        if (condition.state() != State.STOPPED && checking.compareAndSet(false, true)) {
            try {
                var unused = context.scheduler()
                        .schedule(Threads.surviving(this::runCheck), delay.toNanos(), TimeUnit.NANOSECONDS);
            } catch (RuntimeException | Error e) {
                checking.set(false); // or this consumer would never be checked again
                throw e;
            }
        }
    }

    private void runCheck() {
        try {
            if (condition.state() != State.STOPPED) {
                checkSubscriber();
            }
        } finally {
            checking.set(false);
        }
    }

    /** Compares the deployed channel with the settings of its subscription, on a separate thread. */
    void checkSubscription(RegisteredChannel current) {
        check.start(current);
    }

    private void checkSubscriber() {
        try {
            if (check.isDue()) {
                checkSubscription(context.channels().find(channel.id()).orElse(channel));
            }
            draining.removeIf(PullSession::stopIfDrained);
            PullSession current = session;
            Throwable failure = current == null ? null : current.failure();
            if (outstanding.get() == 0) {
                flow.reset();
            }
            String pause = context.pauses().reason(channel.id());
            String schemaOutage = context.channels()
                    .find(channel.id())
                    .map(context.reader().revisions()::outage)
                    .orElse(null);
            String databaseOutage = intake.databaseWaits.outage(deliveryThreads());
            if (pause != null) {
                pause(pause);
            } else if (schemaOutage != null) {
                stopPulling();
                become(State.CONNECTING, Instant.now(), schemaOutage);
            } else if (databaseOutage != null) {
                stopPulling();
                become(State.RESTARTING, Instant.now(), databaseOutage);
            } else if (current == null) {
                connectAfterProbe();
            } else if (failure != null) {
                throw failure;
            } else if (!connection().equals(current.connection)) {
                restart("its credentials have changed");
            } else {
                follow(current);
            }
        } catch (Throwable e) {
            restart(Causes.root(e).toString());
        }
    }

    /** Connects once the database accepts writes. Occupies no thread meanwhile, because the probe may block for long. */
    private void connectAfterProbe() {
        if (Instant.now().isAfter(nextStart) && connecting.compareAndSet(false, true)) {
            try {
                var unused = context.probe()
                        .start()
                        .whenCompleteAsync((any, failure) -> probed(failure), context.scheduler());
            } catch (RuntimeException | Error e) {
                connecting.set(false);
                throw e;
            }
        }
    }

    private void probed(@Nullable Throwable failure) {
        try {
            if (failure == null) {
                context.pauses().refresh(channel);
                connect();
            } else {
                restart("the database takes no messages: " + DatabaseFailures.summary(failure));
            }
        } catch (Throwable e) {
            restart(Causes.root(e).toString());
        } finally {
            connecting.set(false);
        }
    }

    private synchronized void connect() throws IOException {
        if (condition.state() == State.STOPPED
                || session != null
                || Instant.now().isBefore(nextStart)
                || context.pauses().reason(channel.id()) != null) {
            return; // stopped, paused or failed again since the caller's check
        }
        if (condition.state() == State.PAUSED) {
            log.info("Channel {} resumes consuming {}", channel.id(), subscription);
            condition = new Condition(State.CONNECTING, Instant.now(), null);
        }
        intake.resume(this::restartAndNackAll);
        PullSession started = new PullSession(subscription, connection(), this::subscribersFor);
        session = started;
        started.start();
    }

    private List<SubscriberFactory.Built> subscribersFor(PullSession pulling) throws IOException {
        ConsumerSettings settings = channel.config().consumer();
        List<MessageReceiver> receivers = Stream.generate(() -> new NackedKeys(ordering))
                .limit(settings.parallelPullCount())
                .<MessageReceiver>map(nackedKeys -> (message, reply) -> receive(pulling, nackedKeys, message, reply))
                .toList();
        var source = new SubscriberFactory.Source(
                pulling.connection,
                subscription,
                settings,
                flow.clientLimits(),
                List.of(pulling.streams, flow, ordering),
                deliveryThreads());
        return pull.subscribers().build(source, receivers);
    }

    private PubSubConnection connection() {
        return pull.connections().inbound(channel.id().key(), channel.config().connection());
    }

    /**
     * Returns whether the streams may be replaced. On an old emulator, which answers no pings, they may not: it keeps
     * sending messages to a closed stream.
     */
    private boolean canRenew(PullStreams current) {
        return current.answersPings() || connection().emulatorHost() == null;
    }

    private int deliveryThreads() {
        if (channel.config().policy().ack() == Ack.AFTER_STORE) {
            return 0;
        }
        var consumer = channel.config().consumer();
        int threads = pull.deliveryThreads() * consumer.parallelPullCount();
        int cap = consumer.maxConcurrentDeliveries();
        return cap == 0 ? threads : Math.min(threads, cap);
    }

    private void receive(PullSession from, NackedKeys nackedKeys, PubsubMessage message, AckReplyConsumer reply) {
        progress = outstanding.getAndIncrement() == 0 ? Instant.now() : progress;
        from.outstanding.incrementAndGet();
        int size = message.getSerializedSize();
        OutstandingMessage received = new OutstandingMessage(
                message,
                stalls.watch(message, reply),
                () -> answered(from, size),
                new AtomicBoolean(),
                new KeyReader(context.reader(), null),
                from,
                nackedKeys);
        if (!from.isAbandoned()) {
            stalls.received(message);
            intake.add(received);
        } else {
            received.nack();
        }
    }

    /** Stops pulling. Outstanding messages are still stored, or held until the resume with {@code afterCorrelation}. */
    private synchronized void pause(String why) {
        if (condition.state() != State.PAUSED && condition.state() != State.STOPPED) {
            stopPulling();
            condition = new Condition(State.PAUSED, Instant.now(), null);
            log.warn(
                    "Channel {} pauses consuming {}: {}. Mind the subscription's retention",
                    channel.id(),
                    subscription,
                    why);
        }
    }

    /** Ends the session's streams. Its outstanding messages keep their leases, and no further ones pile up. */
    private synchronized void stopPulling() {
        PullSession current = session;
        if (current != null && condition.state() != State.STOPPED) {
            current.drain();
            draining.add(current);
            session = null;
        }
    }

    private void answered(PullSession from, int size) {
        from.outstanding.decrementAndGet();
        flow.answered(size);
        progress = Instant.now();
        outstanding.decrementAndGet();
    }

    /**
     * Returns whether the intake of an {@code afterStore} channel hangs. A database outage ends the session after one
     * timeout, so no ack or nack for twice that time means that a call does not return.
     */
    private boolean hangs() {
        Duration longest = context.databaseTimeout().multipliedBy(2);
        return channel.config().policy().ack() == Ack.AFTER_STORE
                && outstanding.get() > 0
                && progress.plus(longest).isBefore(Instant.now());
    }

    private void follow(PullSession pulling) {
        PullStreams current = pulling.streams;
        String dead = current.probe();
        if (dead != null) {
            pulling.retireConnection();
            restart(dead);
        } else if (hangs()) {
            String error = outstanding
                    + " outstanding messages are neither stored nor nacked. The database, or a bean that the"
                    + " channel names, does not return. Look at thread pubsub-store-"
                    + channel.id().key();
            become(State.CONNECTING, progress, error);
        } else if (current.areServed()) {
            become(State.RUNNING, Instant.now(), check.fatalFinding());
            if (flow.isOutdated() && canRenew(current)) {
                current.finish();
            }
            // With outstanding messages, a stream may be silent only because it has reached its flow control limit.
            if (!pull.maxSilence().isZero() && outstanding.get() == 0 && canRenew(current)) {
                current.renewSilent(pull.maxSilence(), stalls::renewing);
            }
        } else {
            if (current.takeNotFound()) {
                // An emulator loses its subscriptions when it restarts.
                pull.connections().autoCreate().subscription(subscription);
            }
            String trouble = current.trouble();
            if (trouble != null) {
                become(State.CONNECTING, current.lastServed(), trouble);
            }
        }
    }

    /**
     * Abandons the current session, which nacks the messages that it still hands over. A later check starts a new
     * session once the database is available.
     */
    private synchronized void restart(String why) {
        nextStart = Instant.now().plus(RESTART);
        PullSession current = session;
        if (current != null) {
            current.abandon();
        }
        session = null;
        become(State.RESTARTING, Instant.now(), why);
    }

    private synchronized void restartAndNackAll() {
        draining.forEach(PullSession::abandon);
        restart("the database takes no messages");
    }

    private synchronized void become(State state, Instant since, @Nullable String error) {
        Condition before = condition;
        if (before.state() == State.STOPPED) {
            return;
        }
        condition = new Condition(state, before.state() == state ? before.since() : since, error);
        if (error == null) {
            if (failureReported) {
                failureReported = false;
                reminders.reset();
                log.info("Channel {} consumes {} again", channel.id(), subscription);
                context.events().publish(new InboxEvent.ConsumerRecovered(channel.id(), subscription));
            }
        } else if (reminders.allows(subscription)) {
            if (!failureReported) {
                context.events().publish(new InboxEvent.ConsumerFailed(channel.id(), subscription, error));
            }
            failureReported = true;
            log.warn(
                    "Channel {} consumes nothing from {} since {}, and keeps retrying: {}",
                    channel.id(),
                    subscription,
                    condition.since(),
                    error);
        }
    }

    /**
     * Stops pulling, stores and acks the messages already received, and nacks the rest. Takes at most about twice the
     * stop timeout.
     */
    void stop() {
        List<PullSession> sessions = new ArrayList<>();
        synchronized (this) {
            condition = new Condition(State.STOPPED, Instant.now(), null);

            sessions.addAll(draining);
            Optional.ofNullable(session).ifPresent(sessions::add);
            sessions.forEach(PullSession::stop);
        }
        intake.stop(pull.stopTimeout().toMillis());
        long end = System.nanoTime() + pull.stopTimeout().toNanos();
        for (PullSession stopping : sessions) {
            try {
                stopping.awaitStopped(end);
            } catch (TimeoutException | IllegalStateException e) {
                log.warn("The subscriber of channel {} did not end cleanly: {}", channel.id(), e.toString());
            }
        }
    }

    ConsumerStatus status() {
        Condition now = condition;
        return new ConsumerStatus(
                channel.id(),
                subscription,
                now.state(),
                now.since(),
                now.error(),
                intake.lastMessage,
                intake.stored.get(),
                intake.duplicates.get(),
                intake.nacked.get(),
                check.findings(),
                stalls.lastStall());
    }
}
