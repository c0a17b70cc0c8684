package io.github.flowablepubsub.system;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.Sends;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.runtime.ProcessInstanceBuilder;

/**
 * Executes each {@code Step} of a test scenario on the {@code Cluster}, and records the actions and their times in the
 * {@code Journal}.
 */
final class Driver {
    /**
     * The length of a simulated Pub/Sub outage: long enough for the clients to fail twice, and short enough for their
     * backoff to stay below a second.
     */
    private static final Duration OUTAGE = Duration.ofMillis(150);

    /**
     * How long the database's disk stays full: long enough to use up a message's delivery attempts if the consumer
     * wrongly nacked the message.
     */
    private static final Duration FULL_DISK = Duration.ofMillis(400);

    /** How long acks fail: long enough for a node to receive a message and send its ack. */
    private static final Duration FAILING_ACKS = Duration.ofMillis(400);

    final Cluster cluster;
    final Journal journal;
    final Observer observer;

    /** The ids of the process instances, by receiver and correlation key. */
    private final Map<String, String> instances = new HashMap<>();

    Driver(Cluster cluster, Journal journal, Observer observer) {
        this.cluster = cluster;
        this.journal = journal;
        this.observer = observer;
    }

    void play(Step step) {
        journal.begin(step);
        step.playOn(this);
        observer.observe();
        if (step.channel() != null) {
            journal.channel(step.channel()).lastStep = Instant.now();
        }
    }

    Operator operator(int node) {
        return new Operator(this, cluster.node(node).pubsub.inbox());
    }

    Pacing pacing(ChannelSpec channel) {
        return new Pacing(this, journal.channel(channel));
    }

    void publish(ChannelSpec spec, Message message) {
        Content content = message.content();
        ChannelFacts channel = journal.channel(spec);
        cluster.application.arm(spec, message);
        Instant before = Instant.now();
        String orderingKey = spec.orderingKeys() && content.readable() ? content.key() : "";
        String id = cluster.server.publish(spec.key(), content.bytes(), message.attributes(content), orderingKey);
        channel.messages.add(new MessageFacts(channel, message, id, before));
        // Gives each message a distinct publish time, because the inbox orders messages by publish time.
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(1));
    }

    /**
     * Publishes an extra message to check that the channel still delivers. The message has a unique correlation key and
     * targets a start event, so it always has a receiver.
     */
    MessageFacts publishProbe(ChannelSpec channel, int padding, Fault fault) {
        String name = journal.newProbeName();
        Message probe = new Message(name, Content.of(name, name, "ordered").withPadding(padding), fault);
        publish(channel, probe);
        return journal.facts(probe);
    }

    /**
     * Starts one process instance, which waits for a message with the first of the given correlation keys. A
     * {@link Receiver#FREIGHT} instance waits for all the keys.
     */
    void startInstance(ChannelSpec channel, Receiver receiver, String processKey, List<String> keys, int node) {
        String first = keys.get(0);
        // With a second instance, messages with this correlation key would have two receivers and be ambiguous.
        if (!instances.containsKey(receiver + first)) {
            ProcessInstanceBuilder builder =
                    switch (channel.routing()) {
                        case EVENTS ->
                            runtime(node)
                                    .createProcessInstanceBuilder()
                                    .processDefinitionKey(processKey)
                                    .variable("order", Tenants.order(first))
                                    .transientVariable(
                                            "orders",
                                            keys.stream().map(Tenants::order).toList());
                        case BPMN_MESSAGES -> MessageModel.instance(runtime(node), channel, receiver, first);
                        case LOOKUP -> LookupModel.instance(runtime(node), receiver, keys);
                    };
            if (channel.tenants()) {
                builder.overrideProcessDefinitionTenantId(Tenants.tenant(first));
            }
            Span start = Span.of(() -> {
                String id = builder.start().getId();
                keys.forEach(key -> instances.put(receiver + key, id));
            });
            keys.forEach(key -> journal.instanceStarted(receiver, key, start));
        }
    }

    String instance(Receiver receiver, String key) {
        return Objects.requireNonNull(instances.get(receiver + key));
    }

    /**
     * Suspends the instance that waits for this correlation key. Must be called before any message with that key is
     * published.
     */
    void suspend(Receiver receiver, String key, int node) {
        runtime(node).suspendProcessInstanceById(instance(receiver, key));
        journal.suspended(receiver, key);
    }

    void activate(Receiver receiver, String key, int node) {
        journal.messages().stream()
                .filter(message -> message.content.key().equals(key) && message.is(MessageState.DONE))
                .forEach(message -> journal.report(message.violation("was delivered to a suspended instance")));
        journal.instanceStarted(
                receiver, key, Span.of(() -> runtime(node).activateProcessInstanceById(instance(receiver, key))));
    }

    private RuntimeService runtime(int node) {
        return cluster.node(node).engine.getRuntimeService();
    }

    void redeliver(ChannelSpec channel, boolean acked) {
        if (acked) {
            journal.channel(channel).messages.stream()
                    .filter(MessageFacts::isDiscardedByExpiry)
                    .forEach(message -> message.replaysDue = message.replays + 1);
            cluster.server.redeliver(channel.key());
        } else {
            cluster.server.expireLeases(channel.key());
        }
        disrupted(channel);
    }

    void redeploy(ChannelSpec channel, int node) {
        cluster.deploy(List.of(channel), node);
        disrupted(channel);
    }

    void duringOutage(ChannelSpec channel, Runnable steps) {
        disrupted(channel);
        cluster.server.failStreams(channel.key(), Status.UNAVAILABLE);
        Uninterruptibles.sleepUninterruptibly(OUTAGE);
        steps.run();
        cluster.server.heal(channel.key());
        disrupted(channel);
    }

    void withFailingAcks(ChannelSpec channel, Runnable steps) {
        cluster.pubSub.answerAcks(channel.key(), Status.INTERNAL);
        steps.run();
        Uninterruptibles.sleepUninterruptibly(FAILING_ACKS);
        cluster.pubSub.answerAcks(channel.key(), Status.OK);
        redeliver(channel, false);
    }

    void withFullDisk(Runnable steps) {
        cluster.pools().forEach(pool -> pool.diskFull = true);
        try {
            steps.run();
            Uninterruptibles.sleepUninterruptibly(FULL_DISK);
        } finally {
            cluster.pools().forEach(pool -> pool.diskFull = false);
        }
    }

    void retryFailingSend(int index) {
        Node node = cluster.node(index);
        boolean retried = observer.await(Duration.ofMillis(1500), () -> Outbox.unsent(node).stream()
                .filter(send -> send.state() == Sends.State.FAILING)
                .anyMatch(send -> node.pubsub.inbox().retrySend(send.job(), "operator", null)));
        journal.note(retried ? "retried" : "gave up");
    }

    void stopNode(int node) {
        journal.nodeWasStopped = true;
        cluster.node(node).pubsub.stop();
        journal.history.channels().forEach(this::disrupted);
    }

    void startNode(int node, boolean newEngine) {
        if (newEngine) {
            cluster.replaceEngine(node);
        } else {
            cluster.node(node).pubsub.start();
        }
    }

    private void disrupted(ChannelSpec channel) {
        journal.channel(channel).lastDisruption = Instant.now();
    }
}
