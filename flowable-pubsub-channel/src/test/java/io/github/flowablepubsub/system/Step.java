package io.github.flowablepubsub.system;

import io.github.flowablepubsub.inbox.ChannelPause;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One action of a generated test scenario ({@code History}). A step does nothing if it is no longer applicable, such as
 * editing a message that is already delivered. Steps whose name starts with {@code Await} time out silently: they only
 * make a situation more likely, and no invariant depends on them.
 */
interface Step {
    void playOn(Driver driver);

    /** Returns the channel that this step concerns, or null for all channels. */
    default @Nullable ChannelSpec channel() {
        return null;
    }

    /** Returns the correlation keys that this step concerns, or an empty list for all keys. */
    default List<String> keys() {
        return List.of();
    }

    private static List<String> keysOf(List<Message> messages) {
        return messages.stream().map(message -> message.content().key()).toList();
    }

    private static String abbreviated(List<Message> messages) {
        int shown = Math.min(4, messages.size());
        return messages.subList(0, shown)
                + (messages.size() > shown ? " and " + (messages.size() - shown) + " more" : "");
    }

    record Publish(ChannelSpec channel, List<Message> messages) implements Step {
        @Override
        public void playOn(Driver driver) {
            messages.forEach(message -> driver.publish(channel, message));
        }

        @Override
        public List<String> keys() {
            return keysOf(messages);
        }

        @Override
        public String toString() {
            return "Publish[channel=" + channel + ", " + abbreviated(messages) + "]";
        }
    }

    record StartInstances(ChannelSpec channel, Receiver receiver, List<String> keys, int node) implements Step {
        @Override
        public void playOn(Driver driver) {
            keys.forEach(key -> driver.startInstance(channel, receiver, receiver.name(), List.of(key), node));
        }
    }

    /** Starts a message's receiver and publishes the message, with no other step in between. */
    record StartThenPublish(ChannelSpec channel, Message message, int node) implements Step {
        @Override
        public void playOn(Driver driver) {
            new StartInstances(channel, message.content().receiver(), keys(), node).playOn(driver);
            driver.publish(channel, message);
        }

        @Override
        public List<String> keys() {
            return List.of(message.content().key());
        }
    }

    /** Starts one instance that waits for all the given correlation keys. The keys must have the same tenant. */
    record StartSharedInstance(ChannelSpec channel, List<String> keys, int node) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.startInstance(channel, Receiver.FREIGHT, Receiver.FREIGHT.name(), keys, node);
        }
    }

    /** Ends the simulated faults of the given messages, so that their processing no longer hangs or fails. */
    record Release(ChannelSpec channel, List<Message> messages) implements Step {
        @Override
        public void playOn(Driver driver) {
            messages.forEach(driver.cluster.application::release);
        }

        @Override
        public List<String> keys() {
            return keysOf(messages);
        }

        @Override
        public String toString() {
            return "Release[channel=" + channel + ", " + abbreviated(messages) + "]";
        }
    }

    /**
     * Checks that the other channels still deliver while this channel's process steps hang; see
     * {@link ProgressInvariant}.
     */
    record ProbeOtherChannels(ChannelSpec channel) implements Step {
        @Override
        public void playOn(Driver driver) {
            new ProgressInvariant(driver).checkBeside(channel);
        }
    }

    record ProbeOtherKeys(ChannelSpec channel) implements Step {
        @Override
        public void playOn(Driver driver) {
            new ProgressInvariant(driver).checkOtherKeysOf(channel);
        }
    }

    record Pause(ChannelSpec channel, ChannelPause.Scope scope, int node) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.operator(node).pause(channel, scope);
        }
    }

    record Resume(ChannelSpec channel, int node) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.operator(node).resume(channel);
        }
    }

    record Edit(ChannelSpec channel, Message message, Content into, int node) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.operator(node).edit(message, into);
        }

        @Override
        public List<String> keys() {
            return List.of(message.content().key(), into.key());
        }
    }

    record Keep(ChannelSpec channel, Message kept, Message copy, boolean park, int node) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.operator(node).keep(kept, copy, park);
        }

        @Override
        public List<String> keys() {
            return List.of(kept.content().key(), copy.content().key());
        }
    }

    record Repair(ChannelSpec channel, Action action, Message message, int node) implements Step {
        enum Action {
            RETRY,
            PARK,
            DISCARD
        }

        @Override
        public void playOn(Driver driver) {
            Operator operator = driver.operator(node);
            switch (action) {
                case RETRY -> operator.retry(message);
                case PARK -> operator.park(message);
                case DISCARD -> operator.discard(message);
            }
        }

        @Override
        public List<String> keys() {
            return List.of(message.content().key());
        }
    }

    /** Makes Pub/Sub redeliver the channel's unacked messages and, if {@code acked} is true, the acked messages too. */
    record Redeliver(ChannelSpec channel, boolean acked) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.redeliver(channel, acked);
        }
    }

    /**
     * Sets whether Pub/Sub keeps delivering on a half-closed gRPC stream. A node half-closes its streams when the
     * channel is paused.
     */
    record KeepHalfClosedStreams(ChannelSpec channel, boolean keep) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.cluster.server.keepHalfClosedStreams(channel.key(), keep);
        }
    }

    record Redeploy(ChannelSpec channel, int node) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.redeploy(channel, node);
        }
    }

    /**
     * Makes Pub/Sub refuse the channel's streaming pulls, and runs the steps in {@code meanwhile} while the clients
     * wait to reconnect.
     */
    record Outage(ChannelSpec channel, List<Step> meanwhile) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.duringOutage(channel, () -> meanwhile.forEach(step -> step.playOn(driver)));
        }
    }

    /** Publishes the given messages while Pub/Sub refuses the channel's acks. Pub/Sub then redelivers the messages. */
    record PublishWhileAcksFail(ChannelSpec channel, List<Message> messages) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.withFailingAcks(channel, () -> new Publish(channel, messages).playOn(driver));
        }
    }

    /** Makes inserts into the inbox fail on both nodes while the given steps run. That must cause no nack. */
    record DiskFull(List<Step> meanwhile) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.withFullDisk(() -> meanwhile.forEach(step -> step.playOn(driver)));
        }
    }

    /** Starts an instance of the {@link Outbox}'s process for each order. */
    record Send(List<String> keys, int node) implements Step {
        @Override
        public void playOn(Driver driver) {
            keys.forEach(key -> driver.cluster.outbox.send(key, driver.cluster.node(node)));
        }
    }

    record FailSends(Outbox.Fault fault) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.cluster.outbox.fail(fault);
        }
    }

    /** Waits until a job that sends an outbound event fails, and has an operator retry the job at once. */
    record AwaitAndRetrySend(int node) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.retryFailingSend(node);
        }
    }

    record HealSends() implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.cluster.outbox.heal();
        }
    }

    record StopNode(int node) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.stopNode(node);
        }
    }

    record StartNode(int node, boolean newEngine) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.startNode(node, newEngine);
        }
    }

    /**
     * Waits until the given time has passed since the channel's previous step, including time spent on other channels.
     */
    record Elapse(ChannelSpec channel, long millis) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.pacing(channel).elapse(Duration.ofMillis(millis));
        }
    }

    record Await(ChannelSpec channel, Pacing.Situation situation) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.pacing(channel).await(situation);
        }
    }
}
