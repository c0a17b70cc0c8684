package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.delivery.relay.Relay;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.support.Threads;
import java.time.Duration;
import java.util.Collection;

/** A relay with its sweep, but without a node's other background tasks. */
final class SweptRelay {

    private final Relay relay;
    private final Thread sweep;

    SweptRelay(Relay relay) {
        this.relay = relay;
        this.sweep = Threads.thread("pubsub-sweep", () -> {
            try {
                while (true) {
                    relay.sweepAndWait();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    void start() {
        relay.start();
        sweep.start();
    }

    void offer(Collection<Lane> lanes) {
        relay.offer(lanes);
    }

    void stop(Duration timeout) {
        relay.stop(timeout);
        sweep.interrupt();
    }
}
