package io.github.flowablepubsub.system;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * Generates a {@link History} from a seed. Each channel gets {@link Episodes}, random steps and sometimes {@link
 * ModelChanges}. Node restarts and {@link Outbox} sends are added. All these sequences are interleaved at random, to
 * combine features in ways that no episode covers.
 */
final class HistoryGenerator {
    private final long seed;
    private final Dice dice;

    private HistoryGenerator(long seed) {
        this.seed = seed;
        this.dice = new Dice(seed);
    }

    static History generate(long seed, Routing routing) {
        HistoryGenerator generator = new HistoryGenerator(seed);
        return generator.history(generator.channels(routing));
    }

    private List<ChannelSpec> channels(Routing routing) {
        return List.of(
                channel("a", false, routing), channel("b", true, routing), channel("c", dice.percent(30), routing));
    }

    private History history(List<ChannelSpec> channels) {
        List<List<Step>> scripts = new ArrayList<>();
        for (ChannelSpec channel : channels) {
            scripts.add(new Episodes(new Script(channel, dice)).some());
            scripts.add(new RandomSteps(new Script(channel, dice)).some());
            if (!channel.hasBpmnMessages() && dice.percent(channel.afterCorrelation() ? 35 : 80)) {
                scripts.add(new ModelChanges(new Script(channel, dice)).some());
            }
            if (!channel.afterCorrelation() && dice.percent(50)) {
                scripts.add(WaitRepairs.script(new Script(channel, dice)));
            }
            if (channel.deduplicates() && !channel.afterCorrelation() && dice.percent(70)) {
                scripts.add(new Episodes(new Script(channel, dice)).keepOneCopy());
            }
            if (channel.hasLookup()) {
                scripts.add(new Episodes(new Script(channel, dice)).lookupRaces());
            }
            if (channel.hasSchema() && dice.percent(50)) {
                scripts.add(SchemaOutage.script(new Script(channel, dice)));
            }
        }
        if (dice.percent(50)) {
            scripts.add(RenamedFilterAttribute.script(new Script(dice.oneOf(channels), dice)));
        }
        if (dice.percent(15)) {
            Script meanwhile = new Script(dice.oneOf(channels), dice);
            meanwhile.publish(meanwhile.burst(3, "ordered", Fault.NONE));
            scripts.add(List.of(new Step.DiskFull(meanwhile.steps())));
        }
        if (dice.percent(35)) {
            int node = dice.node();
            scripts.add(List.of(new Step.StopNode(node), new Step.StartNode(node, dice.percent(12))));
        }
        List<Step> receiving = interleave(scripts);
        return new History(seed, channels, interleave(List.of(receiving, sending())));
    }

    private List<Step> sending() {
        if (dice.percent(40)) {
            return List.of(send(), send());
        }
        Step fail = new Step.FailSends(dice.oneOf(List.of(Outbox.Fault.values())));
        return List.of(send(), fail, send(), new Step.AwaitAndRetrySend(dice.node()), new Step.HealSends(), send());
    }

    private Step send() {
        return new Step.Send(
                Stream.generate(dice::newKey).limit(dice.between(1, 10)).toList(), dice.node());
    }

    private ChannelSpec channel(String name, boolean afterCorrelation, Routing routing) {
        boolean buffers = !afterCorrelation;
        boolean expires = buffers && dice.percent(35);
        return new ChannelSpec(
                History.prefix(seed) + name,
                afterCorrelation,
                /* orderingKeys= */ dice.percent(65),
                /* deadLetterTopic= */ dice.percent(afterCorrelation ? 65 : 20),
                /* strict= */ buffers && dice.percent(40),
                /* waitsForParked= */ buffers && dice.percent(40),
                /* deduplicationKey= */ dice.oneOf(List.of("none", "none", "attribute:ref", "payload:ref")),
                /* cap= */ dice.oneOf(List.of(0, 0, 0, 1, 2)),
                /* streams= */ dice.percent(afterCorrelation ? 50 : 20) ? 2 : 1,
                /* pauseAtBacklog= */ buffers && dice.percent(15) ? 8 : 0,
                expires,
                /* discardsExpired= */ expires && dice.percent(50),
                /* givesUp= */ buffers && dice.percent(60),
                /* tenants= */ dice.percent(50),
                routing);
    }

    /** Merges the scripts at random, preserving the order within each. All such interleavings are equally likely. */
    private List<Step> interleave(List<List<Step>> scripts) {
        List<Deque<Step>> turns = new ArrayList<>();
        for (List<Step> script : scripts) {
            turns.addAll(Collections.nCopies(script.size(), new ArrayDeque<>(script)));
        }
        dice.shuffle(turns);
        return turns.stream().map(Deque::removeFirst).toList();
    }
}
