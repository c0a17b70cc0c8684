package io.github.flowablepubsub.system;

import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.operations.DoubleToken;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RemovalResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Scenarios in which an operator repairs a waiting instance while its message is in transit. Each uses its own
 * correlation key.
 */
final class WaitRepairs {

    private WaitRepairs() {}

    static List<Step> script(Script script) {
        Dice dice = script.dice;
        String key = dice.newKey();
        Message real = script.message(key, "paid", Fault.NONE);
        script.start(Receiver.BILLING, key);
        int roll = dice.between(1, 100);
        // The other repairs need an event subscription, which the receiver of a look-up lacks.
        if (roll <= 20 || script.channel.hasLookup()) {
            Message keyless = new Message(real.name(), real.content().with(Content.Damage.TRUNCATED), Fault.NONE);
            script.add(
                    new EnterThenRepair(script.channel, keyless, script.message(key, "paid", Fault.NONE), dice.node()));
            return script.steps();
        } else if (roll <= 35) {
            script.add(new EnterBefore(script.channel, real, script.message(key, "paid", Fault.NONE), dice.node()));
            return script.steps();
        } else if (roll <= 55) {
            script.add(new EnterBeside(script.channel, real, script.message(key, "paid", Fault.NONE), dice.node()));
            return script.steps();
        }
        script.add(new AddToken(script.channel, key, dice.node()));
        script.publish(real);
        if (dice.percent(70)) {
            script.await(Pacing.Situation.NOTHING_OPEN);
        }
        script.add(new EndDoubleToken(script.channel, real, dice.percent(50), dice.node()));
        script.publish(script.message(key, "paid", Fault.NONE));
        return script.steps();
    }

    record AddToken(ChannelSpec channel, String key, int node) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.cluster
                    .node(node)
                    .engine
                    .getRuntimeService()
                    .createChangeActivityStateBuilder()
                    .processInstanceId(driver.instance(Receiver.BILLING, key))
                    .moveSingleActivityIdToActivityIds("wait", List.of("start", "wait"))
                    .changeState();
        }
    }

    /**
     * A test step that resolves a double token: delivers the message if it is parked, and then tries to remove each
     * token. Exactly one token must remain.
     */
    record EndDoubleToken(ChannelSpec channel, Message message, boolean withDelivery, int node) implements Step {
        @Override
        public void playOn(Driver driver) {
            PubSubInboxService inbox = driver.cluster.node(node).pubsub.inbox();
            String instance =
                    driver.instance(Receiver.BILLING, message.content().key());
            MessageFacts facts = driver.journal.facts(message);
            facts.hadDoubleToken = true;
            String receiver = inbox.doubleTokens(instance).get(0).execution();
            if (facts.is(MessageState.PARKED)) {
                InboxMessage.Seen seen = inbox.get(
                                Objects.requireNonNull(facts.row).id())
                        .orElseThrow()
                        .seen();
                driver.journal.note(String.valueOf(
                        withDelivery
                                ? inbox.deliverAndRemoveTokens(seen, receiver, Operator.ACTOR, Operator.WHY)
                                : inbox.deliver(seen, receiver, Operator.ACTOR)));
            }
            for (DoubleToken token : inbox.doubleTokens(instance)) {
                RemovalResult result = inbox.removeToken(instance, token.subscription(), Operator.ACTOR, Operator.WHY);
                driver.journal.note(result.getClass().getSimpleName());
            }
            long waits = driver.cluster
                    .node(node)
                    .engine
                    .getRuntimeService()
                    .createEventSubscriptionQuery()
                    .processInstanceId(instance)
                    .count();
            if (waits != 1) {
                driver.journal.report(facts.violation("has an instance with " + waits + " tokens after their repair"));
            }
        }
    }

    /**
     * A test step in which an operator enters a message manually while the real message is parked without a correlation
     * key. The operator then edits the real message to add the key.
     */
    record EnterThenRepair(ChannelSpec channel, Message real, Message entered, int node) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.publish(channel, real);
            MessageFacts facts = driver.journal.facts(real);
            driver.observer.await(Duration.ofSeconds(1), () -> facts.is(MessageState.PARKED));
            if (facts.is(MessageState.PARKED)) {
                driver.operator(node).enter(channel, entered, entered.name());
                facts.replacedByEntry =
                        facts.channel.messages.stream().anyMatch(other -> other.message.equals(entered));
                driver.operator(node)
                        .edit(real, real.content().corrected(real.content().key()));
            }
        }
    }

    /** A test step in which the real message comes after an operator has entered one with a made-up reference. */
    record EnterBefore(ChannelSpec channel, Message real, Message entered, int node) implements Step {
        @Override
        public void playOn(Driver driver) {
            driver.operator(node).enter(channel, entered, entered.name());
            boolean wasEntered =
                    driver.journal.channel(channel).messages.stream().anyMatch(other -> other.message.equals(entered));
            driver.publish(channel, real);
            driver.journal.facts(real).replacedByEntry = wasEntered;
        }
    }

    /**
     * A test step in which an operator prepares a manual message for the instance's first wait, and submits it just
     * after the real message is published.
     */
    record EnterBeside(ChannelSpec channel, Message real, Message entered, int node) implements Step {
        @Override
        public void playOn(Driver driver) {
            PubSubInboxService inbox = driver.cluster.node(node).pubsub.inbox();
            String instance = driver.instance(Receiver.BILLING, real.content().key());
            String wait = driver.cluster
                    .node(node)
                    .engine
                    .getRuntimeService()
                    .createEventSubscriptionQuery()
                    .processInstanceId(instance)
                    .singleResult()
                    .getId();
            String id = inbox.draft(instance, wait, channel.id(), Map.of())
                    .orElseThrow()
                    .id();
            driver.publish(channel, real);
            driver.operator(node).enter(channel, entered, id);
        }
    }
}
