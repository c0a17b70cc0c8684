package io.github.flowablepubsub.system;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Scripted scenarios (episodes) in which models, tenants and receivers change. Each uses its own correlation keys. */
final class ModelChanges {

    private final Script script;
    private final Dice dice;
    private final ChannelSpec channel;

    ModelChanges(Script script) {
        this.script = script;
        this.dice = script.dice;
        this.channel = script.channel;
    }

    /**
     * Returns the steps of one random scenario that the channel's options allow. Scenarios that need a rare option are
     * listed several times, to make them more likely.
     */
    List<Step> some() {
        List<Runnable> possible = new ArrayList<>();
        if (!channel.hasLookup()) {
            possible.addAll(List.of(this::migration, this::suspension, this::uniqueStart, this::broadcast));
        } else if (!channel.expires()) {
            // The plugin does not know why a look-up finds nobody, so a suspension does not stop the time to live.
            possible.add(this::suspension);
        }
        if (!channel.afterCorrelation() && !channel.expires()) {
            possible.addAll(Collections.nCopies(channel.tenants() && channel.deduplicates() ? 6 : 1, this::lateEvent));
            possible.addAll(Collections.nCopies(channel.hasLookup() ? 0 : 2, this::lateProcess));
        }
        if (!channel.afterCorrelation() && channel.deduplicates()) {
            possible.addAll(Collections.nCopies(2, this::realMessageAfterCorrection));
        }
        if (channel.discardsExpired()) {
            possible.addAll(Collections.nCopies(4, this::seekAfterExpiry));
        }
        if (!possible.isEmpty()) {
            dice.oneOf(possible).run();
        }
        return script.steps();
    }

    /**
     * Migrates an instance, and deletes the old process definition. The instance keeps the old definition's event
     * subscriptions until it receives its first message.
     */
    private void migration() {
        String key = dice.newKey();
        // Both steps use the same node, so that no node keeps the deleted version in its cache.
        int node = dice.node();
        script.add(new StartOnOldVersion(channel, key, node));
        script.add(new MigrateAndDelete(channel, key, node));
        publishWhileSuspended(key);
    }

    private void suspension() {
        String key = dice.newKey();
        script.start(Receiver.SHIPPING, key);
        publishWhileSuspended(key);
    }

    private void publishWhileSuspended(String key) {
        script.add(new Suspend(channel, key, dice.node()));
        script.publish(
                script.message(key, dice.oneOf(Receiver.SHIPPING.events()), Fault.NONE),
                script.message(key, dice.oneOf(Receiver.SHIPPING.events()), Fault.NONE));
        awaitAttempts();
        script.add(new Activate(channel, key, dice.node()));
    }

    /** Publishes two messages per key to a unique start, whose process is not the first in its BPMN file. */
    private void uniqueStart() {
        for (String key : keyOfEachTenant()) {
            script.publish(script.message(key, "signed", Fault.SLOW), script.message(key, "signed", Fault.NONE));
        }
    }

    private void broadcast() {
        script.publish(script.burst(1, "announced", Fault.NONE));
        script.publish(script.burst(1, "announced", Fault.FAILS_ONCE));
    }

    /**
     * Publishes messages before their event is deployed, and publishes a duplicate afterwards. The messages of all
     * tenants have the same deduplication key.
     */
    private void lateEvent() {
        String ref = dice.newMessageName();
        List<Message> early = keyOfEachTenant().stream()
                .map(key -> script.message(
                        Content.of(dice.newMessageName(), key, "returned").withRef(ref)))
                .toList();
        script.publish(early);
        awaitAttempts();
        script.add(new DeployLateEvent(channel, dice.node()));
        if (channel.deduplicates()) {
            script.publish(script.message(early.get(0).content()));
        }
    }

    /**
     * Deploys a process after its messages have arrived. The waiting messages are then reopened in several batches, and
     * one message of the first batch fails.
     */
    private void lateProcess() {
        script.publish(script.burst(1, "refunded", Fault.KEEPS_FAILING));
        script.publish(script.burst(5, "refunded", Fault.NONE));
        awaitAttempts();
        script.add(new DeployLateProcess(channel, dice.node()));
        script.elapse(100);
        script.release();
    }

    private void awaitAttempts() {
        if (channel.afterCorrelation()) {
            script.elapse(150); // undelivered messages get no inbox row, so there is nothing to poll
        } else {
            script.await(Pacing.Situation.NOTHING_OPEN);
        }
    }

    private List<String> keyOfEachTenant() {
        String key = dice.newKey();
        return channel.tenants() ? List.of(key, Tenants.twin(key)) : List.of(key);
    }

    /**
     * An operator corrects a message that had another order's deduplication key. Then that order's own message comes.
     */
    private void realMessageAfterCorrection() {
        Message mistyped = script.message(dice.newKey(), "paid", Fault.NONE);
        Content corrected = mistyped.content().corrected(dice.newKey());
        script.publish(mistyped);
        awaitAttempts();
        script.edit(mistyped, corrected.withRef(corrected.label()));
        script.publish(
                script.message(mistyped.content().labelled(dice.newMessageName())), script.message(mistyped.content()));
    }

    private void seekAfterExpiry() {
        List<Message> early = script.burst(2, "paid", Fault.NONE);
        script.publish(early);
        script.elapse(Episodes.BEYOND_TIME_TO_LIVE);
        script.startReceiversOf(early.subList(0, 1));
        script.add(new Step.Redeliver(channel, true));
    }

    /** A test step that acts on the {@link Receiver#SHIPPING} instance of one correlation key. */
    private interface InstanceStep extends Step {
        String key();

        @Override
        default List<String> keys() {
            return List.of(key());
        }
    }

    record StartOnOldVersion(ChannelSpec channel, String key, int node) implements InstanceStep {
        @Override
        public void playOn(Driver driver) {
            var old = Deployments.deployOldVersion(driver.cluster.node(node), Receiver.SHIPPING, key);
            driver.startInstance(channel, Receiver.SHIPPING, old.getKey(), List.of(key), node);
        }
    }

    record MigrateAndDelete(ChannelSpec channel, String key, int node) implements InstanceStep {
        @Override
        public void playOn(Driver driver) {
            Deployments.migrateAndDelete(
                    driver.cluster.node(node), Receiver.SHIPPING, key, driver.instance(Receiver.SHIPPING, key));
        }
    }

    record Suspend(ChannelSpec channel, String key, int node) implements InstanceStep {
        @Override
        public void playOn(Driver driver) {
            driver.suspend(Receiver.SHIPPING, key, node);
        }
    }

    record Activate(ChannelSpec channel, String key, int node) implements InstanceStep {
        @Override
        public void playOn(Driver driver) {
            driver.activate(Receiver.SHIPPING, key, node);
        }
    }

    record DeployLateEvent(ChannelSpec channel, int node) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.cluster.deployments.deployLateEvent(driver.cluster.node(node));
        }
    }

    record DeployLateProcess(ChannelSpec channel, int node) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.cluster.deployments.deployLateProcess(driver.cluster.node(node));
        }
    }
}
