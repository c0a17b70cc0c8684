package io.github.flowablepubsub.server.broker;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.Subscription;
import com.google.pubsub.v1.Topic;
import io.github.flowablepubsub.server.support.Internal;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * All topics, subscriptions and schemas by full name. Creation and deletion are mutually exclusive; reads never block.
 */
@Internal
public final class Registry {

    private final InstantSource ownClock;
    private final List<Consumer<Subscription>> listeners = new CopyOnWriteArrayList<>();
    private final ConcurrentSkipListMap<String, LiveTopic> topics = new ConcurrentSkipListMap<>();
    private final ConcurrentSkipListMap<String, LiveSubscription> subscriptions = new ConcurrentSkipListMap<>();
    private final Set<String> deletedTopics = ConcurrentHashMap.newKeySet();
    private final SchemaService schemas = new SchemaService();
    private final ServerMemory memory = new ServerMemory();
    private volatile boolean implicitTopics;
    private volatile InstantSource clock;

    /**
     * Creates an empty registry.
     *
     * @param clock the source of publish times, against which retention is also measured
     */
    public Registry(InstantSource clock) {
        this.ownClock = clock;
        this.clock = clock;
    }

    public Instant time() {
        return clock.instant();
    }

    /** Goes by another clock, until {@link #useOwnClock} is called. */
    public void follow(InstantSource other) {
        clock = other;
    }

    public void useOwnClock() {
        clock = ownClock;
    }

    public synchronized Topic createTopic(Topic config) {
        SupportedFields.require(config);
        return createTopic(config, UnaryOperator.identity());
    }

    /** Creates a topic that passes each published message through the given function. */
    public synchronized Topic createTopic(Topic config, UnaryOperator<PubsubMessage> stamp) {
        ResourceNames.requireTopic(config.getName());
        if (topics.putIfAbsent(config.getName(), new LiveTopic(config, this::now, stamp, memory)) != null) {
            throw Errors.exists(config.getName());
        }
        return config;
    }

    /** Enables creating topics on first use, by {@link #createIfImplicit}. A deleted topic is not created again. */
    public void allowImplicitTopics() {
        implicitTopics = true;
    }

    /** Returns whether the topic is missing, and would be created on first use. */
    boolean isImplicit(String name) {
        return implicitTopics && !topics.containsKey(name) && !deletedTopics.contains(name);
    }

    public void createIfImplicit(String name) {
        if (isImplicit(name)) {
            synchronized (this) {
                if (isImplicit(name)) {
                    createTopic(Topic.newBuilder().setName(name).build());
                }
            }
        }
    }

    LiveTopic topic(String name) {
        return Errors.requireFound(topics.get(name), name);
    }

    NavigableMap<String, Topic> topics(String project) {
        return configs(topics, ResourceNames.prefix(project, "topics"), LiveTopic::config);
    }

    public synchronized void deleteTopic(String name) {
        topic(name).delete();
        deletedTopics.add(name);
        topics.remove(name);
    }

    /**
     * Publishes the message to the dead-letter topic. Returns false if the topic no longer exists. Must not be called
     * with a lock held.
     */
    boolean forward(String topic, PubsubMessage message) {
        LiveTopic found = topics.get(topic);
        if (found == null) {
            return false;
        }
        found.accept(List.of(message));
        return true;
    }

    /** Returns the latest messages of a topic, oldest first. */
    public List<PubsubMessage> published(String topic) {
        return isImplicit(topic) ? List.of() : topic(topic).latest();
    }

    public List<String> publish(String topic, List<PubsubMessage> messages) {
        memory.requireRoom();
        return topic(topic).publish(messages);
    }

    /** Refuses messages from now on while the unacked ones fill the server's memory. Tests may queue any number. */
    public void limitUnacked() {
        memory.countUnacked(() -> subscriptions.values().stream()
                .mapToLong(LiveSubscription::unackedBytes)
                .sum());
    }

    public synchronized Subscription createSubscription(Subscription request) {
        String name = request.getName();
        ResourceNames.requireSubscription(name);
        ResourceNames.requireTopic(request.getTopic());
        SupportedFields.require(request);
        if (subscriptions.containsKey(name)) {
            throw Errors.exists(name);
        }
        LiveTopic topic = topic(request.getTopic());
        Subscription config = SubscriptionConfig.complete(request);
        requireDeadLetterTopic(config);
        LiveSubscription subscription = new LiveSubscription(config, this, memory);
        // Register the name before the first message can reach the subscription.
        subscriptions.put(name, subscription);
        topic.attach(subscription);
        listeners.forEach(listener -> listener.accept(config));
        return subscription.config();
    }

    synchronized Subscription updateSubscription(Subscription request, FieldMask mask) {
        LiveSubscription subscription = subscription(request.getName());
        Subscription config = SubscriptionConfig.update(subscription.config(), request, mask);
        requireDeadLetterTopic(config);
        subscription.reconfigure(config);
        return config;
    }

    public LiveSubscription subscription(String name) {
        return Errors.requireFound(subscriptions.get(name), name);
    }

    NavigableMap<String, Subscription> subscriptions(String project) {
        return configs(subscriptions, ResourceNames.prefix(project, "subscriptions"), LiveSubscription::config);
    }

    private static <R, C> NavigableMap<String, C> configs(
            NavigableMap<String, R> resources, String prefix, Function<R, C> config) {
        TreeMap<String, C> found = new TreeMap<>();
        resources.tailMap(prefix).forEach((name, resource) -> {
            if (name.startsWith(prefix)) {
                found.put(name, config.apply(resource));
            }
        });
        return found;
    }

    public synchronized void deleteSubscription(String name) {
        LiveSubscription subscription = subscription(name);
        subscriptions.remove(name);
        LiveTopic topic = topics.get(subscription.config().getTopic());
        if (topic != null) {
            topic.detach(subscription);
        }
        subscription.delete();
    }

    public void onSubscription(Consumer<Subscription> listener) {
        listeners.add(listener);
    }

    /** Returns the counters of all subscriptions, by full name. */
    public Map<String, SubscriptionCounts> stats() {
        return ImmutableMap.copyOf(Maps.transformValues(subscriptions, LiveSubscription::stats));
    }

    public List<String> topicNames() {
        return List.copyOf(topics.keySet());
    }

    public SchemaService schemas() {
        return schemas;
    }

    public void reset() {
        schemas.healAll();
        subscriptions.values().forEach(LiveSubscription::reset);
        forgetPublished();
    }

    public void forgetPublished() {
        topics.values().forEach(LiveTopic::forgetLatest);
    }

    void seek(String subscription, Timestamp time) {
        subscription(subscription).seek(time, now());
    }

    /**
     * Does the periodic upkeep of each Pub/Sub subscription: expires ack deadlines, ends elapsed retry backoffs, and
     * drops messages whose retention has ended.
     */
    public void sweep() {
        long nanoTime = System.nanoTime();
        Timestamp now = now();
        subscriptions.values().forEach(subscription -> {
            subscription.sweep(nanoTime);
            subscription.forget(now);
        });
    }

    /** Returns the current time with millisecond precision, like Pub/Sub's publish times. */
    private Timestamp now() {
        return Timestamps.fromMillis(clock.millis());
    }

    private void requireDeadLetterTopic(Subscription config) {
        if (config.hasDeadLetterPolicy()) {
            topic(config.getDeadLetterPolicy().getDeadLetterTopic());
        }
    }
}
