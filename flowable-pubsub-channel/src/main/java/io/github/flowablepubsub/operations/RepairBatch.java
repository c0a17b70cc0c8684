package io.github.flowablepubsub.operations;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.operations.RepairProtocol.Changed;
import io.github.flowablepubsub.operations.RepairProtocol.NotDoneException;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.Lanes;
import io.github.flowablepubsub.store.RowChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link RepairProtocol} for several messages in one transaction. It holds many locks, so it waits for no lane or
 * message. It ends before the first message that is busy or has changed, so that no later message overtakes that one.
 * The caller then repairs that message alone.
 *
 * @param decide computes a row's change, or throws a {@link NotDoneException} to refuse it
 * @param write writes the changes and their audit entries
 * @param committed reports a change
 */
record RepairBatch(
        RepairProtocol protocol,
        Function<InboxMessage, RowChange> decide,
        BiFunction<InboxSession, Map<InboxMessage, RowChange>, List<Changed>> write,
        Consumer<Changed> committed) {

    private static final Logger log = LoggerFactory.getLogger(MessageRepair.class);

    /**
     * Returns the results of the leading messages, which may be none. Returns empty if the transaction has failed for a
     * reason that may concern only one message. Throws at a database outage.
     */
    Optional<List<RepairResult>> run(List<InboxMessage> messages) {
        Map<Long, RepairResult> results = new HashMap<>();
        List<Changed> changed;
        try {
            changed = protocol.transactions().call(session -> change(session, messages, results));
        } catch (RuntimeException | Error failure) {
            if (RepairProtocol.isOutage(failure)) {
                throw failure;
            }
            log.debug("{} messages can't be changed together", messages.size(), failure);
            return Optional.empty();
        }
        changed.forEach(each -> results.put(each.before().id(), protocol.announce(each, committed)));
        return Optional.of(messages.stream()
                .limit(results.size())
                .map(message -> Objects.requireNonNull(results.get(message.id())))
                .toList());
    }

    private List<Changed> change(InboxSession session, List<InboxMessage> messages, Map<Long, RepairResult> refusals) {
        Map<InboxMessage, RowChange> changes = new LinkedHashMap<>();
        for (InboxMessage row : asSeen(session, lockRows(session, lockLanes(session, messages)))) {
            try {
                changes.put(row, decide.apply(row));
            } catch (NotDoneException e) {
                refusals.put(row.id(), e.result);
            }
        }
        List<Changed> changed = changes.isEmpty() ? List.of() : write.apply(session, changes);
        protocol.release(session, changed);
        return changed;
    }

    private List<InboxMessage> lockLanes(InboxSession session, List<InboxMessage> messages) {
        List<Lane> lanes = messages.stream()
                .filter(this::needsLane)
                .map(InboxMessage::lane)
                .toList();
        Set<Lane> locked = Lanes.filter(lanes, session.inbox()::lockLanes);
        return messages.stream()
                .takeWhile(message -> !needsLane(message) || locked.contains(message.lane()))
                .toList();
    }

    /** A parked message may free others of its lane. Two batches must not open those in opposite sequences. */
    private boolean needsLane(InboxMessage message) {
        return message.state() != MessageState.PARKED || protocol.holdsBackAcrossEvents(message);
    }

    private static List<InboxMessage> lockRows(InboxSession session, List<InboxMessage> messages) {
        Set<Long> locked = new HashSet<>();
        messages.stream()
                .collect(Collectors.groupingBy(
                        InboxMessage::state, Collectors.mapping(InboxMessage::id, Collectors.toList())))
                .forEach((state, ids) -> locked.addAll(session.inbox().lock(state, ids)));
        return messages.stream()
                .takeWhile(message -> locked.contains(message.id()))
                .toList();
    }

    /** Reads the locked messages again, up to the first that has changed or moved to another lane. */
    private static List<InboxMessage> asSeen(InboxSession session, List<InboxMessage> locked) {
        Map<Long, InboxMessage> current = locked.isEmpty()
                ? Map.of()
                : Maps.uniqueIndex(
                        session.operators().messages(Lists.transform(locked, InboxMessage::id)), InboxMessage::id);
        List<InboxMessage> rows = new ArrayList<>();
        for (InboxMessage seen : locked) {
            InboxMessage row = current.get(seen.id());
            if (row == null || !row.seen().equals(seen.seen()) || !row.lane().equals(seen.lane())) {
                break;
            }
            rows.add(row);
        }
        return rows;
    }
}
