package io.github.flowablepubsub.system.paths;

import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.subscriber.ConsumerStatus;
import io.github.flowablepubsub.system.paths.Timetable.Order;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Publishes the messages of a {@link Timetable}, and lets its deadlines pass, under one kind of load.
 *
 * <p>The inbox can't know of a message that is on its way from Pub/Sub to a healthy consumer. So while the nodes run, a
 * round is stored before the next one is published.
 */
final class LoadedRun {

    enum Load {
        NONE,
        /** The steps after the messages of two channels are slow. */
        SLOW_CHANNELS,
        /** The delivery of random channels is paused and resumed. */
        PAUSES,
        /** Each order starts in a random round, and finds its earlier messages buffered. */
        LATE_STARTS,
        /** From a random round on, the plugin is stopped on all nodes, and the messages stay in Pub/Sub. */
        RESTART
    }

    /** Publish times and due dates have whole milliseconds, and must differ. */
    private static final Duration TICK = Duration.ofMillis(2);

    private final Lab lab;
    private final List<Node> nodes;
    private final Load load;
    private final Random random;
    private final Set<ChannelId> paused = new HashSet<>();
    private boolean stopped;
    private int published;

    LoadedRun(Lab lab, List<Node> nodes, Load load, Random random) {
        this.lab = lab;
        this.nodes = nodes;
        this.load = load;
        this.random = random;
    }

    /** Returns when all is published, and the load has ended. The nodes may still have work to do. */
    void play(Timetable timetable, Map<RandomModel, String> definitions, Trail trail, Deadlines deadlines) {
        awaitConsumers();
        if (load == Load.SLOW_CHANNELS) {
            trail.slowChannels.addAll(List.of(anyChannel(), anyChannel()));
        }
        int stopRound = load == Load.RESTART ? random.nextInt(3) : -1;
        List<Order> unstarted = new ArrayList<>(timetable.orders());
        for (int round = 0; round < timetable.rounds(); round++) {
            for (Order order : List.copyOf(unstarted)) {
                if (load != Load.LATE_STARTS || random.nextInt(timetable.rounds() - round) == 0) {
                    order.start(anyNode().engine, definitions);
                    unstarted.remove(order);
                }
            }
            if (load == Load.PAUSES) {
                togglePause(new ChannelId(anyChannel(), ""));
            } else if (round == stopRound) {
                nodes.forEach(node -> node.pubsub.stop());
                stopped = true;
            }
            if (timetable.deadlines().contains(round)) {
                deadlines.pass(timetable.deadlines().indexOf(round), lab.database);
                Uninterruptibles.sleepUninterruptibly(TICK);
            }
            publish(timetable.orders(), round);
        }
        List.copyOf(paused).forEach(this::togglePause);
        if (stopped) {
            nodes.forEach(node -> node.pubsub.start());
        }
    }

    private void publish(List<Order> orders, int round) {
        for (Order order : orders) {
            if (round < order.messages().size()) {
                Event event = order.messages().get(round);
                lab.publish(event.channel(), event.body(order.id()));
                published++;
            }
        }
        Uninterruptibles.sleepUninterruptibly(TICK);
        if (!stopped) {
            Lab.eventually("the round is stored", () -> lab.database.count("FLW_PUBSUB_INBOX", "1 = 1") == published);
        }
    }

    private void togglePause(ChannelId channel) {
        if (paused.add(channel)) {
            anyNode().pubsub.inbox().pause(channel, ChannelPause.Scope.DELIVERY, "operator", "maintenance");
        } else {
            paused.remove(channel);
            anyNode().pubsub.inbox().resume(channel, "operator", null);
        }
    }

    private void awaitConsumers() {
        await("the consumers").atMost(Duration.ofMinutes(1)).until(() -> nodes.stream()
                .allMatch(node -> node.pubsub.consumers().stream()
                                .filter(consumer -> consumer.state() == ConsumerStatus.State.RUNNING)
                                .count()
                        == Event.CHANNELS.size()));
    }

    private String anyChannel() {
        return Event.CHANNELS.get(random.nextInt(Event.CHANNELS.size()));
    }

    private Node anyNode() {
        return nodes.get(random.nextInt(nodes.size()));
    }
}
