package io.github.flowablepubsub.system;

import io.github.flowablepubsub.inbox.MessageState;
import java.util.List;

/** A channel without a fault of its own keeps delivering while the steps of another one hang. */
final class ProgressInvariant {
    private final Driver driver;

    ProgressInvariant(Driver driver) {
        this.driver = driver;
    }

    /** The steps go on hanging until the probes are delivered, so the result does not depend on the machine's speed. */
    void checkBeside(ChannelSpec hanging) {
        List<MessageFacts> probes = driver.journal.channels().stream()
                .filter(channel -> !channel.spec.equals(hanging) && !hasFaultOfItsOwn(channel))
                .map(channel -> driver.publishProbe(channel.spec, 0, Fault.NONE))
                .toList();
        driver.journal.note(probes.size() + " probes");
        driver.observer.require(() -> probes.stream()
                .filter(ProgressInvariant::isOverdue)
                .map(probe -> Violation.ofCluster("channel " + probe.channel.spec + " does not deliver " + probe
                        + " while "
                        + driver.cluster.application.hangingSteps(hanging) + " steps of channel " + hanging + " hang: "
                        + driver.cluster.server.stats(probe.channel.spec.key())))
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
