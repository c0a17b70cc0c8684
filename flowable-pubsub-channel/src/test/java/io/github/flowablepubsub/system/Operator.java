package io.github.flowablepubsub.system;

import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.operations.InboxBulk;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Pauses channels and repairs messages through one node. Only actions that the node confirms are recorded in the {@link
 * Journal}.
 */
final class Operator {
    static final String ACTOR = "operator";
    static final String WHY = "system test";
    private static final int TRIES = 3;
    private static final Set<MessageState> UNFINISHED =
            Set.of(MessageState.OPEN, MessageState.WAITING, MessageState.PARKED);

    private final Driver driver;
    private final Journal journal;
    private final PubSubInboxService inbox;

    Operator(Driver driver, PubSubInboxService inbox) {
        this.driver = driver;
        this.journal = driver.journal;
        this.inbox = inbox;
    }

    void pause(ChannelSpec spec, ChannelPause.Scope scope) {
        ChannelFacts channel = journal.channel(spec);
        if (!channel.isPaused()) {
            inbox.pause(spec.id(), scope, ACTOR, WHY);
            channel.pauses.add(new ChannelFacts.Paused(Instant.now(), Instant.MAX));
        }
    }

    void resume(ChannelSpec spec) {
        ChannelFacts channel = journal.channel(spec);
        channel.currentPause().ifPresent(pause -> {
            channel.pauses.set(channel.pauses.indexOf(pause), new ChannelFacts.Paused(pause.from(), Instant.now()));
            if (!inbox.resume(spec.id(), ACTOR, WHY)) {
                journal.report(channel.violation("had lost its pause"));
            }
        });
    }

    void retry(Message message) {
        MessageFacts facts = journal.facts(message);
        Instant begin = Instant.now();
        if (change(facts, Set.of(MessageState.PARKED, MessageState.WAITING), seen -> inbox.retry(seen, ACTOR))
                instanceof RepairResult.Done) {
            reopened(facts, begin);
        }
    }

    void retryFiltered(ChannelSpec spec, List<MessageFacts> filtered) {
        List<Long> ids = filtered.stream()
                .map(facts -> Objects.requireNonNull(facts.row).id())
                .toList();
        Instant begin = Instant.now();
        InboxBulk bulk = inbox.retrySelected(InboxFilter.FILTERED.withChannel(spec.key()), ids, null, ACTOR, WHY);
        journal.note(bulk.done() + " retried");
        List<Long> busy = bulk.examples().stream()
                .filter(RepairResult.Busy.class::isInstance)
                .map(RepairResult::id)
                .toList();
        filtered.stream()
                .filter(facts ->
                        !busy.contains(Objects.requireNonNull(facts.row).id()))
                .forEach(facts -> reopened(facts, begin));
    }

    void park(Message message) {
        MessageFacts facts = journal.facts(message);
        if (change(facts, Set.of(MessageState.OPEN, MessageState.WAITING), seen -> inbox.park(seen, ACTOR, WHY))
                instanceof RepairResult.Done) {
            facts.parkedByOperator = true;
        }
    }

    void discard(Message message) {
        MessageFacts facts = journal.facts(message);
        if (change(facts, UNFINISHED, seen -> inbox.discard(seen, ACTOR, WHY)) instanceof RepairResult.Done) {
            facts.discardedByOperator = true;
        }
    }

    void keep(Message message, Message other, boolean park) {
        MessageFacts kept = journal.facts(message);
        MessageFacts copy = journal.facts(other);
        change(
                copy,
                UNFINISHED,
                seen -> kept.row == null
                        ? new RepairResult.NotAsSeen(seen.id(), null)
                        : keep(kept, inbox.get(kept.row.id()).orElseThrow(), copy, seen, park));
    }

    private RepairResult keep(
            MessageFacts kept, InboxMessage row, MessageFacts copy, InboxMessage.Seen seen, boolean park) {
        Instant begin = Instant.now();
        List<MessageFacts> heldBack = heldBackBehind(kept);
        RepairResult result = inbox.keep(row.seen(), List.of(seen), park, ACTOR, WHY);
        if (result instanceof RepairResult.Done done) {
            copy.discardedByOperator = true;
            if (!UNFINISHED.contains(row.state()) || park != (done.state() == MessageState.PARKED)) {
                journal.report(kept.violation("was " + row.state() + ", and was kept as " + done.state()));
            } else if (park) {
                kept.parkedByOperator |= row.state() != MessageState.PARKED;
            } else if (row.state() != MessageState.OPEN && !row.heldBack()) {
                reopened(kept, begin);
                kept.conflictAccepted = isConflict(row);
                heldBack.forEach(successor -> successor.timeToLiveFrom = begin);
            }
        } else if (result instanceof RepairResult.Refused refused && UNFINISHED.contains(row.state())) {
            journal.report(kept.violation("could not be kept: " + refused.why()));
        }
        return result;
    }

    void edit(Message message, Content into) {
        MessageFacts facts = journal.facts(message);
        if (mayHang(facts.channel, into.key())) {
            journal.note("skipped");
            return;
        }
        Instant begin = Instant.now();
        RepairResult result = change(
                facts,
                Set.of(MessageState.PARKED, MessageState.WAITING),
                seen -> inbox.editAndRetry(seen, into.bytes(), message.attributes(into), ACTOR, WHY));
        if (result instanceof RepairResult.Done) {
            if (!facts.content.readable() || !facts.content.key().equals(into.key())) {
                facts.inLaneBy = Instant.now();
            }
            facts.content = into;
            reopened(facts, begin);
        } else if (result instanceof RepairResult.Refused refused && !repeatsDiscarded(facts, into)) {
            journal.report(facts.violation("could not be edited: " + refused.why()));
        }
    }

    /** Returns whether an edit makes a message an exact copy of a discarded one, for which it may be refused. */
    private static boolean repeatsDiscarded(MessageFacts facts, Content into) {
        return facts.rivalsFor(into).stream()
                .anyMatch(other ->
                        other.is(MessageState.DISCARDED) && other.contents().anyMatch(into::equals));
    }

    /** Enters a message twice, as a double click does. */
    void enter(ChannelSpec spec, Message message, String id) {
        Content content = message.content();
        ChannelFacts channel = journal.channel(spec);
        Supplier<RepairResult> click =
                () -> inbox.enter(spec.id(), id, content.bytes(), message.attributes(content), ACTOR, WHY);
        Instant before = Instant.now();
        RepairResult result = click.get();
        journal.note(result.getClass().getSimpleName());
        if (result instanceof RepairResult.Done) {
            MessageFacts facts = new MessageFacts(channel, message, InboxMessage.ENTERED + id, before);
            channel.messages.add(facts);
            if (click.get() instanceof RepairResult.Done) {
                journal.report(facts.violation("was entered twice"));
            }
        }
    }

    private static boolean isConflict(InboxMessage row) {
        return Reason.named(row.reason()) == Reason.DUPLICATE_CONFLICT;
    }

    private static void reopened(MessageFacts facts, Instant begin) {
        facts.reopened = new Span(begin, Instant.now());
        facts.timeToLiveFrom = begin;
        facts.expiryChecked = false;
        facts.parkedByOperator = false;
    }

    /**
     * Applies an operator's change to the message. Returns null if the message is in none of the {@code from} states.
     */
    private @Nullable RepairResult change(
            MessageFacts facts, Set<MessageState> from, Function<InboxMessage.Seen, RepairResult> change) {
        RepairResult result = null;
        for (int tries = 0; tries < TRIES && (tries == 0 || result instanceof RepairResult.NotAsSeen); tries++) {
            driver.observer.observe();
            InboxMessage row =
                    facts.row == null ? null : inbox.get(facts.row.id()).orElseThrow();
            if (row == null || !from.contains(row.state()) || mayHang(facts.channel, facts.content.key())) {
                journal.note("skipped");
                return null;
            }
            List<MessageFacts> heldBack = heldBackBehind(facts);
            Instant begin = Instant.now();
            result = change.apply(row.seen());
            journal.note(row.state() + ": " + result.getClass().getSimpleName());
            if (result instanceof RepairResult.Done) {
                facts.conflictAccepted = isConflict(row);
                heldBack.forEach(successor -> successor.timeToLiveFrom = begin);
            }
        }
        return result;
    }

    /**
     * Returns the messages that are held back until an operator repairs {@code parked}. Their time to live restarts
     * when they are released.
     */
    private static List<MessageFacts> heldBackBehind(MessageFacts parked) {
        return parked.channel.messages.stream()
                .filter(message -> parked.channel.spec.waitsForParked() && parked.is(MessageState.PARKED))
                .filter(message -> message.is(MessageState.WAITING, Reason.HELD_BACK)
                        && message.predecessors().contains(parked))
                .toList();
    }

    /**
     * Returns whether the process step of a message with this order key may hang. An operator's action would then wait
     * five seconds for the key's lock, and change nothing.
     */
    private boolean mayHang(ChannelFacts channel, String key) {
        return driver.cluster.application.setToHang(channel.spec).stream()
                .anyMatch(message -> message.content().key().equals(key));
    }
}
