package io.github.flowablepubsub.system;

import io.github.flowablepubsub.inbox.MessageState;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A channel without a fault of its own keeps delivering while the steps of another one hang. */
final class ProgressInvariant {
    private final Driver driver;

    ProgressInvariant(Driver driver) {
        this.driver = driver;
    }

    /** The steps go on hanging until the probes are delivered, so the result does not depend on the machine's speed. */
    void checkBeside(ChannelSpec hanging) {
        check(
                channel -> !channel.equals(hanging),
                () -> driver.cluster.application.hangingSteps(hanging) + " steps of channel " + hanging + " hang");
    }

    /** Some keys of the channel go on failing until its probe is delivered. */
    void checkOtherKeysOf(ChannelSpec failing) {
        check(failing::equals, () -> "other keys fail");
    }

    private void check(Predicate<ChannelSpec> probed, Supplier<String> situation) {
        List<MessageFacts> probes = driver.journal.channels().stream()
                .filter(channel -> probed.test(channel.spec) && !hasFaultOfItsOwn(channel))
                .map(channel -> driver.publishProbe(channel.spec, 0, Fault.NONE))
                .toList();
        driver.journal.note(probes.size() + " probes");
        driver.observer.require(() -> probes.stream()
                .filter(ProgressInvariant::isOverdue)
                .map(probe -> Violation.ofCluster("channel " + probe.channel.spec + " does not deliver " + probe
                        + " while " + situation.get() + ": " + driver.cluster.server.stats(probe.channel.spec.key())))
                .toList());
    }

    /** {@link OutcomeInvariant} judges a dead letter. */
    static boolean isOverdue(MessageFacts probe) {
        return !probe.is(MessageState.DONE)
                && !probe.deadLettered
                && !(probe.row == null && probe.channel.mayBeAtBacklog());
    }

    private boolean hasFaultOfItsOwn(ChannelFacts channel) {
        // Its large bodies may wait for memory that a hanging step holds. Unacked, they fill the flow control of its
        // streams.
        boolean waitsForMemory = channel.spec.afterCorrelation()
                && channel.hasLargeBodies()
                && driver.journal.channels().stream().anyMatch(other -> hangs(other) && other.hasLargeBodies());
        return channel.isPaused() || hangs(channel) || waitsForMemory;
    }

    private boolean hangs(ChannelFacts channel) {
        return !driver.cluster.application.setToHang(channel.spec).isEmpty();
    }
}
