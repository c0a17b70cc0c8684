package io.github.flowablepubsub.system;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Scripted scenarios (episodes) whose sequence of steps would rarely occur at random. Each episode uses its own
 * correlation keys.
 */
final class Episodes {
    static final long BEYOND_TIME_TO_LIVE = ChannelSpec.SHORT_TIME_TO_LIVE.toMillis() + 250;

    private final Script script;
    private final Dice dice;
    private final ChannelSpec channel;

    Episodes(Script script) {
        this.script = script;
        this.dice = script.dice;
        this.channel = script.channel;
    }

    /**
     * Returns the steps of one random scenario that the channel's options allow. Scenarios that need a rare option are
     * listed several times, to make them more likely.
     */
    List<Step> some() {
        List<Runnable> possible = new ArrayList<>(List.of(
                this::stepsHang,
                this::outage,
                this::hookFails,
                this::largeBodies,
                // With BPMN messages, several correlation keys can't share an instance, because an instance has only
                // one business key.
                channel.hasBpmnMessages() ? this::hookFails : this::keysShareAnInstance,
                this::ordersTimeOut,
                this::ordersTimeOut));
        if (channel.afterCorrelation()) {
            possible.addAll(List.of(this::stepsHang, this::publishedDuringPause));
        } else {
            possible.addAll(List.of(
                    this::mistypedKeys,
                    this::mistypedKeys,
                    this::stepKeepsFailing,
                    this::pauseDuringLongStep,
                    this::pauseAfterBackoff));
        }
        if (channel.deduplicates() && !channel.afterCorrelation()) {
            possible.addAll(
                    List.of(this::conflict, this::conflict, this::editIntoCorrection, this::editIntoCorrection));
        } else if (!channel.afterCorrelation()) {
            possible.add(this::editIntoCorrection);
        } else if (channel.deduplicates() && channel.deadLetterTopic()) {
            possible.add(this::conflict);
        }
        if (channel.expires()) {
            possible.addAll(Collections.nCopies(3, this::receiversAppearDuringPause));
        }
        if (channel.waitsForParked()) {
            possible.addAll(Collections.nCopies(channel.expires() ? 6 : 1, this::heldBackBehindParked));
        }
        if (channel.pauseAtBacklog() > 0) {
            possible.addAll(Collections.nCopies(5, this::burstOverBacklogLimit));
        }
        dice.oneOf(possible).run();
        return script.steps();
    }

    /** Returns the scenarios that each channel with a look-up plays, because few histories have such channels. */
    List<Step> lookupRaces() {
        messagesForABusyInstance();
        script.publish(script.burst(6, "ordered", Fault.FAILS_ONCE)); // about half of their actions catch
        if (!channel.afterCorrelation()) {
            newerMessagesBeforeNextOffer();
        }
        return script.steps();
    }

    /** Sends messages with other correlation keys to an instance in which a process step hangs. */
    private void messagesForABusyInstance() {
        Message hanging = script.message(dice.newKey(), "loaded", Fault.HANGS);
        List<Message> others = script.burst(2, "loaded", Fault.NONE);
        List<String> keys = Stream.concat(Stream.of(hanging), others.stream())
                .map(message -> message.content().key())
                .toList();
        script.add(new Step.StartSharedInstance(channel, keys, dice.node()));
        script.publish(hanging);
        script.await(Pacing.Situation.STEPS_HANG);
        script.publish(others);
        script.elapse(200);
        script.release();
    }

    /**
     * Starts the receivers of buffered messages, and at once publishes another event for each. That message usually
     * arrives before the buffered one is offered again, and must not overtake it.
     */
    private void newerMessagesBeforeNextOffer() {
        List<Message> early = new ArrayList<>(script.burst(4, "packed", Fault.NONE));
        early.addAll(script.burst(2, "packed", Fault.KEEPS_FAILING));
        script.publish(early);
        script.await(Pacing.Situation.NOTHING_OPEN);
        for (Message older : early) {
            Message newer = script.message(older.content().key(), "shipped", Fault.NONE);
            script.add(new Step.StartThenPublish(channel, newer, dice.node()));
        }
        script.elapse(100);
        script.release();
    }

    /**
     * Makes process steps hang. On a channel without a concurrency limit, publishes more such messages than both nodes
     * together have database connections.
     */
    private void stepsHang() {
        List<Message> messages = new ArrayList<>(script.burst(channel.cap() > 0 ? 5 : 22, "ordered", Fault.HANGS));
        if (dice.percent(30)) {
            messages.set(0, Script.padded(messages.get(0), dice.oneOf(List.of(Content.LARGE, Content.HUGE))));
        }
        script.publish(messages);
        script.await(Pacing.Situation.STEPS_HANG);
        script.add(new Step.ProbeOtherChannels(channel));
        script.release();
    }

    private void outage() {
        Script meanwhile = new Script(channel, dice);
        meanwhile.publish(script.burst(3, "ordered", Fault.NONE));
        int roll = dice.between(1, 4);
        if (roll <= 2) {
            meanwhile.add(new Step.Redeploy(channel, dice.node()));
        } else if (roll == 3) {
            meanwhile.pause();
        }
        script.add(new Step.Outage(channel, meanwhile.steps()));
        script.resume();
        List<Message> later = script.burst(3, "ordered", Fault.NONE);
        script.add(roll % 2 == 0 ? new Step.PublishWhileAcksFail(channel, later) : new Step.Publish(channel, later));
    }

    private void hookFails() {
        String key = dice.newKey();
        script.start(Receiver.SHIPPING, key);
        script.publish(
                script.message(key, "packed", Fault.HOOK_FAILS_ONCE),
                script.message(key, "shipped", Fault.NONE),
                script.message(key, "packed", Fault.NONE));
    }

    /**
     * Makes the application's SQL statements time out for a burst of messages, and checks that other messages are still
     * delivered. The burst outnumbers the channel's threads on both nodes.
     */
    private void ordersTimeOut() {
        Fault fault = dice.oneOf(List.of(Fault.STEP_TIMES_OUT, Fault.HOOK_TIMES_OUT));
        script.publish(script.burst(channel.cap() > 0 ? 5 : 9 * channel.streams(), "ordered", fault));
        script.add(new Step.ProbeOtherKeys(channel));
        script.release();
    }

    /**
     * Sends messages with different correlation keys to one instance. The process steps are slow, so that concurrent
     * deliveries would overlap.
     */
    private void keysShareAnInstance() {
        List<Message> messages = script.burst(4, "loaded", Fault.SLOW);
        List<String> keys =
                messages.stream().map(message -> message.content().key()).toList();
        Step start = new Step.StartSharedInstance(channel, keys, dice.node());
        boolean early = !channel.afterCorrelation() && dice.percent(50);
        if (!early) {
            script.add(start);
        }
        script.publish(messages);
        if (early) {
            script.add(start);
        }
    }

    private void largeBodies() {
        List<Message> messages = new ArrayList<>();
        script.burst(4, "ordered", Fault.SLOW).forEach(message -> messages.add(Script.padded(message, Content.LARGE)));
        messages.set(1, Script.padded(messages.get(1), Content.HUGE));
        script.publish(messages);
    }

    /** Publishes right after one node pauses the channel, while the other node is still receiving. */
    private void publishedDuringPause() {
        script.pause();
        script.publish(script.burst(4, "ordered", Fault.NONE));
        script.elapse(700);
        script.resume();
    }

    /**
     * Has an operator correct the mistyped correlation keys of three messages. Each corrected message is older than
     * another message that already waits with the correct key.
     */
    private void mistypedKeys() {
        List<Message> mistyped = new ArrayList<>(script.burst(3, "packed", Fault.NONE));
        mistyped.set(1, damaged(mistyped.get(1), Content.Damage.BAD_VALUE));
        mistyped.set(2, damaged(mistyped.get(2), Content.Damage.TRUNCATED));
        List<Message> successors = script.burst(3, dice.oneOf(Receiver.SHIPPING.events()), Fault.NONE);
        script.publish(mistyped);
        script.publish(successors);
        script.await(Pacing.Situation.NOTHING_OPEN);
        if (dice.percent(50)) {
            script.repair(Step.Repair.Action.PARK, mistyped.get(0));
        }
        if (dice.percent(60)) {
            script.pause();
        }
        for (int i = 0; i < mistyped.size(); i++) {
            Message message = mistyped.get(i);
            script.edit(
                    message,
                    message.content().corrected(successors.get(i).content().key()));
        }
        script.startReceiversOf(successors);
        script.resume();
    }

    private static Message damaged(Message message, Content.Damage damage) {
        return new Message(message.name(), message.content().with(damage), message.fault());
    }

    private void stepKeepsFailing() {
        String key = dice.newKey();
        Message failing = script.message(key, "packed", Fault.KEEPS_FAILING);
        script.start(Receiver.SHIPPING, key);
        script.publish(failing, script.message(key, "shipped", Fault.NONE), script.message(key, "ordered", Fault.NONE));
        script.elapse(300);
        script.release();
        script.repair(dice.oneOf(List.of(Step.Repair.Action.values())), failing);
    }

    /**
     * Pauses the channel after a failed message has been retried. The later messages of its order key lost their
     * next-attempt time during the backoff, and the pause stops the worker before it reaches them. After the resume,
     * the relay's sweep must still find those messages.
     */
    private void pauseAfterBackoff() {
        String key = dice.newKey();
        script.start(Receiver.SHIPPING, key);
        script.publish(script.message(key, "packed", Fault.KEEPS_FAILING));
        script.publish(script.message(key, "shipped", Fault.HANGS), script.message(key, "packed", Fault.NONE));
        script.elapse(450);
        script.releaseFirst();
        script.await(Pacing.Situation.STEPS_HANG);
        script.pause();
        script.release();
        script.elapse(150);
        script.resume();
    }

    private void pauseDuringLongStep() {
        script.publish(script.burst(1, "ordered", Fault.HANGS_THEN_FAILS_ONCE));
        script.await(Pacing.Situation.STEPS_HANG);
        script.add(new Step.ProbeOtherChannels(channel));
        script.await(Pacing.Situation.LONG_STEP_MARKED);
        script.pause();
        script.release();
        script.elapse(150);
        script.resume();
    }

    private void conflict() {
        Message first = script.message(dice.newKey(), "ordered", Fault.NONE);
        Message second = script.message(first.content().labelled(dice.newMessageName()));
        script.publish(first);
        script.await(Pacing.Situation.NOTHING_OPEN);
        script.publish(second, script.message(first.content()));
        if (!channel.afterCorrelation()) {
            script.await(Pacing.Situation.NOTHING_OPEN);
            Content corrected = second.content().corrected(first.content().key());
            script.edit(
                    second,
                    dice.oneOf(
                            List.of(second.content(), second.content(), corrected, corrected.withRef(second.name()))));
        }
    }

    /** An operator keeps one of two early copies, sometimes just as their receiver appears. */
    List<Step> keepOneCopy() {
        Message first = script.message(dice.newKey(), "paid", Fault.NONE);
        Message second = script.message(first.content().labelled(dice.newMessageName()));
        for (Message copy : List.of(first, second)) {
            script.publish(copy);
            script.await(Pacing.Situation.NOTHING_OPEN);
        }
        boolean racing = dice.percent(30);
        if (racing) {
            script.startReceiversOf(List.of(first));
        }
        Message kept = dice.oneOf(List.of(first, second));
        boolean park = dice.percent(30);
        script.keep(kept, kept.equals(first) ? second : first, park);
        if (park) {
            script.edit(kept, kept.content().corrected(kept.content().key()));
        }
        if (!racing) {
            script.startReceiversOf(List.of(first));
        }
        return script.steps();
    }

    /** An operator corrects a message, unaware that the publisher has already sent the same correction. */
    private void editIntoCorrection() {
        Message mistyped = script.message(dice.newKey(), "paid", Fault.NONE);
        Content corrected = mistyped.content().corrected(dice.newKey());
        Message correction = script.message(dice.percent(60) ? corrected : corrected.withRef(corrected.label()));
        script.startReceiversOf(List.of(correction));
        script.publish(mistyped);
        script.await(Pacing.Situation.NOTHING_OPEN);
        script.publish(correction);
        script.await(Pacing.Situation.NOTHING_OPEN);
        script.repair(Step.Repair.Action.RETRY, correction);
        script.repair(Step.Repair.Action.PARK, mistyped);
        script.edit(mistyped, correction.content());
    }

    /**
     * Starts receivers during a pause, after their messages would have expired. Delivering the backlog then takes
     * longer than the time to live.
     */
    private void receiversAppearDuringPause() {
        List<Message> early = script.burst(channel.cap() > 0 ? 6 : 14, "paid", Fault.HANGS);
        script.publish(early);
        script.await(Pacing.Situation.NOTHING_OPEN);
        script.pause();
        script.elapse(ChannelSpec.SHORT_TIME_TO_LIVE.toMillis());
        script.startReceiversOf(early);
        script.resume();
        script.elapse(BEYOND_TIME_TO_LIVE);
        script.release();
    }

    private void heldBackBehindParked() {
        String key = dice.newKey();
        Message parked = script.message(key, "packed", Fault.NONE);
        script.publish(parked);
        script.await(Pacing.Situation.NOTHING_OPEN);
        script.repair(Step.Repair.Action.PARK, parked);
        script.publish(script.message(key, "paid", Fault.NONE));
        script.elapse(channel.expires() ? BEYOND_TIME_TO_LIVE : 100);
        switch (dice.between(1, 3)) {
            case 1 -> script.repair(Step.Repair.Action.DISCARD, parked);
            case 2 -> script.edit(parked, parked.content().corrected(dice.newKey()));
            default -> {
                script.start(Receiver.SHIPPING, key);
                script.repair(Step.Repair.Action.RETRY, parked);
            }
        }
        script.elapse(300);
        script.start(Receiver.BILLING, key);
    }

    /**
     * Publishes a burst that exceeds {@code pauseAtBacklog}. Some messages never get a receiver, and keep the backlog
     * at or above half the limit from then on.
     */
    private void burstOverBacklogLimit() {
        script.publish(script.burst(channel.pauseAtBacklog() / 2, "paid", Fault.NONE));
        script.publish(script.burst(channel.pauseAtBacklog(), "ordered", Fault.HANGS));
        script.await(Pacing.Situation.BACKPRESSURE);
        script.release();
    }
}
