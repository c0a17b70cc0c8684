package io.github.flowablepubsub.engine.timers;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterables;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.model.definitions.StoredProcesses;
import io.github.flowablepubsub.operations.HeldTimer.Cause;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.TimerMapper.Timer;
import io.github.flowablepubsub.store.TimerMapper.Token;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.repository.ProcessDefinition;

/** Decides whether a timer is held. Valid for one transaction. */
final class HoldRule {

    private static final int ROWS_PER_QUERY = 500;

    /** How long a timely message can stay unseen: in transit, leased by a stopped node, or behind an unnoticed outage. */
    private static final Duration MAX_GRACE = Duration.ofSeconds(90);

    private final InboxSession session;
    private final ChannelRegistry channels;
    private final ChannelBacklogs backlogs;
    private final ChannelBacklogs.Snapshot snapshot;
    private final Definitions definitions = new Definitions();

    HoldRule(InboxSession session, ChannelRegistry channels, ChannelBacklogs backlogs) {
        this.session = session;
        this.channels = channels;
        this.backlogs = backlogs;
        this.snapshot = backlogs.new Snapshot(session);
    }

    /** Returns why the timer of this execution must not fire yet; empty if it may. */
    Optional<Hold> hold(String execution, Instant due) {
        if (!channels.isLoaded()) {
            return backlogs.isStartingOrStopping() && !waits(execution).isEmpty()
                    ? Optional.of(new Hold(Cause.BACKLOG, null, null))
                    : Optional.empty();
        }
        List<Token> waits = channels.all().isEmpty() ? List.of() : waits(execution);
        // The inbox is read last, so that a message which is being stored is seen in one place or the other.
        return channels.all().stream()
                .filter(channel -> waits.stream().anyMatch(wait -> serves(channel, wait)))
                .flatMap(channel -> snapshot.hold(channel, due).or(() -> grace(channel, execution, due)).stream())
                .findFirst()
                .or(() -> timelyMessage(waits, due));
    }

    /** No timer loses more than a hundredth of its length. A test's clock, which is ahead of this one, holds nothing. */
    private static Optional<Hold> grace(RegisteredChannel channel, String execution, Instant due) {
        Date start = CommandContextUtil.getExecutionEntityManager()
                .findById(execution)
                .getStartTime();
        if (start == null || channel.subscriptions().isEmpty() || due.isAfter(Instant.now())) {
            return Optional.empty();
        }
        Duration share = Duration.between(start.toInstant(), due).dividedBy(100);
        return Optional.of(new Hold(Cause.BACKLOG, channel.id(), null, due.plus(Comparators.min(share, MAX_GRACE))))
                .filter(Hold::isInGrace);
    }

    /** Applies only the part of the rule that concerns the inbox. */
    Optional<Hold> timelyMessage(String execution, Instant due) {
        return timelyMessage(waits(execution), due);
    }

    private Optional<Hold> timelyMessage(List<Token> waits, Instant due) {
        for (Token wait : waits) {
            for (RegisteredChannel channel : channels.all()) {
                Optional<Hold> hold = serves(channel, wait)
                        ? new TimelyMessages(session, definitions, channel, wait, due).find()
                        : Optional.empty();
                if (hold.isPresent()) {
                    return hold;
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns those of the known holds, by job id, whose cause still applies. Unlike {@link #hold}, it runs no query for
     * each timer, because thousands may be held for hours.
     */
    Map<String, Hold> lasting(List<Timer> timers, Map<String, Hold> known) {
        List<Long> rows =
                known.values().stream().map(Hold::row).filter(Objects::nonNull).toList();
        Set<Long> open = new HashSet<>();
        Iterables.partition(rows, ROWS_PER_QUERY)
                .forEach(some -> open.addAll(session.timers().stillOpen(some)));
        Map<String, Hold> lasting = new HashMap<>();
        for (Timer timer : timers) {
            Hold hold = known.get(timer.job());
            if (hold != null && hold.channel() != null) {
                channels.find(hold.channel())
                        .flatMap(channel -> hold.isInGrace() || open.contains(hold.row())
                                ? Optional.of(hold)
                                : snapshot.hold(channel, timer.due()))
                        .ifPresent(still -> lasting.put(timer.job(), still));
            }
        }
        return lasting;
    }

    private List<Token> waits(String execution) {
        ExecutionEntity timer = CommandContextUtil.getExecutionEntityManager().findById(execution);
        return timer == null ? List.of() : InterruptedWaits.of(timer, definitions, session.timers());
    }

    private static boolean serves(RegisteredChannel channel, Token wait) {
        Supplier<String> process = () -> StoredProcesses.definition(wait.definition())
                .map(ProcessDefinition::getKey)
                .orElse("");
        return channel.coverage()
                .servesWait(wait.tenant(), Objects.requireNonNull(wait.eventType()), wait.messageName(), process);
    }
}
