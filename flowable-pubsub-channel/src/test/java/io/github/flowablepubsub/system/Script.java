package io.github.flowablepubsub.system;

import io.github.flowablepubsub.inbox.ChannelPause;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Builds a list of test steps for one channel, and picks a random node to execute each step. */
final class Script {
    final ChannelSpec channel;
    final Dice dice;
    private final List<Step> steps = new ArrayList<>();
    private final List<Message> unreleased = new ArrayList<>();

    Script(ChannelSpec channel, Dice dice) {
        this.channel = channel;
        this.dice = dice;
    }

    List<Step> steps() {
        return List.copyOf(steps);
    }

    Message message(String key, String event, Fault fault) {
        String name = dice.newMessageName();
        return new Message(name, Content.of(name, key, event), fault);
    }

    Message message(Content content) {
        return new Message(dice.newMessageName(), content, Fault.NONE);
    }

    /** Creates the given number of messages, each with a new correlation key. */
    List<Message> burst(int messages, String event, Fault fault) {
        return Stream.generate(() -> message(dice.newKey(), event, fault))
                .limit(messages)
                .toList();
    }

    static Message padded(Message message, int bytes) {
        return new Message(message.name(), message.content().withPadding(bytes), message.fault());
    }

    void add(Step step) {
        steps.add(step);
    }

    void publish(Message... messages) {
        publish(List.of(messages));
    }

    void publish(List<Message> messages) {
        add(new Step.Publish(channel, messages));
        messages.stream()
                .filter(message -> message.fault().lastsUntilReleased())
                .forEach(unreleased::add);
    }

    void start(Receiver receiver, String key) {
        add(new Step.StartInstances(channel, receiver, List.of(key), dice.node()));
    }

    void startReceiversOf(List<Message> messages) {
        List<String> keys =
                messages.stream().map(message -> message.content().key()).toList();
        add(new Step.StartInstances(channel, messages.get(0).content().receiver(), keys, dice.node()));
    }

    void pause() {
        add(new Step.Pause(channel, dice.oneOf(List.of(ChannelPause.Scope.values())), dice.node()));
    }

    void resume() {
        add(new Step.Resume(channel, dice.node()));
    }

    /** Adds a step that ends the injected faults of this script's messages. Other scripts are unaffected. */
    void release() {
        if (!unreleased.isEmpty()) {
            add(new Step.Release(channel, List.copyOf(unreleased)));
            unreleased.clear();
        }
    }

    /** Adds a step that ends only the oldest injected fault of this script. */
    void releaseFirst() {
        add(new Step.Release(channel, List.of(unreleased.remove(0))));
    }

    void edit(Message message, Content into) {
        add(new Step.Edit(channel, message, into, dice.node()));
    }

    void keep(Message kept, Message copy, boolean park) {
        add(new Step.Keep(channel, kept, copy, park, dice.node()));
    }

    void repair(Step.Repair.Action action, Message message) {
        add(new Step.Repair(channel, action, message, dice.node()));
    }

    void await(Pacing.Situation situation) {
        add(new Step.Await(channel, situation));
    }

    void elapse(long millis) {
        add(new Step.Elapse(channel, millis));
    }
}
