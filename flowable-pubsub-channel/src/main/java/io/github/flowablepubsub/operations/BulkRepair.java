package io.github.flowablepubsub.operations;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.operations.OperatorAction.Kind;
import io.github.flowablepubsub.operations.RepairResult.Done;
import io.github.flowablepubsub.operations.RepairResult.NotAsSeen;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.OperatorMapper.KeyedMatch;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One call of a bulk retry or discard. It changes up to a page in one transaction, and holds only the positions of the
 * other messages. A retry starts with the message that was published first, because the relay delivers each as soon as
 * it is open. A discard starts with the newest row, because discarding an older one would release the messages held
 * back behind it. A database outage ends the call with its exception.
 */
final class BulkRepair {
    private static final int PAGE = 100;
    private static final int MAX_TRIES = 5;

    /** How many messages share a search for copies. Each search reads all rows of its keys, and needs memory. */
    private static final int COPY_SEARCH = 10_000;

    /** How long to wait for a message that is being delivered. */
    private static final Duration LOCK_TIMEOUT = Duration.ofMillis(200);

    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private final MessageRepair repair;
    private final Kind kind;
    private final InboxFilter filter;
    private final String actor;
    private final @Nullable String why;
    private final FailedMessageGroups failures;

    private final List<RepairResult> examples = new ArrayList<>();
    private final List<Long> leftOut = new ArrayList<>();
    private final List<Long> remaining = new ArrayList<>();
    private int done;
    private int others;
    private int tried;
    private int batchSize = PAGE;

    /** The value of {@code tried} up to which each message has its own transaction, because their batch has failed. */
    private int aloneUntil;

    private @Nullable Long operation;
    private @Nullable String operationKey;
    private Map<Long, String> versions = Map.of();

    BulkRepair(
            InboxTransactions transactions,
            ChannelRegistry channels,
            MessageRepair repair,
            Kind kind,
            InboxFilter filter,
            String actor,
            @Nullable String why) {
        if (filter.channelKey() == null) {
            throw new IllegalArgumentException("A bulk operation names a channel, or " + InboxFilter.ANY_CHANNEL
                    + " for those of all channels; this one names none");
        }
        this.transactions = transactions;
        this.channels = channels;
        this.repair = repair;
        this.kind = kind;
        this.filter = kind == Kind.RETRY ? MessageQueries.retryable(filter) : MessageQueries.unfinished(filter);
        this.actor = actor;
        this.why = why;
        this.failures = new FailedMessageGroups(transactions);
    }

    /**
     * Retries or discards up to {@code max} messages that match the filter. {@code from} is an exclusive row id cursor:
     * a retry continues with higher ids, and a discard with lower ids. A retry leaves out the possible copies.
     */
    InboxBulk all(long from, int max) {
        if (max < 1) {
            throw new IllegalArgumentException("At most " + max + " messages were asked for, allowed: 1 and more");
        }
        MessageQueries queries = new MessageQueries(transactions);
        boolean newestFirst = kind == Kind.DISCARD;
        List<InboxMessage> newest = queries.newest(filter, Long.MAX_VALUE, 1).messages();
        long last = newest.isEmpty() ? 0 : newest.get(0).id();
        List<Position> positions = new ArrayList<>();
        List<KeyedMatch> unchecked = new ArrayList<>();
        Set<Long> copies = new HashSet<>();
        Long cursor = from;
        while (cursor != null && positions.size() < max) {
            InboxPage page = queries.pageToRepair(filter, cursor, newestFirst, Math.min(max - positions.size(), PAGE));
            cursor = page.next();
            for (InboxMessage message : page.messages()) {
                if (message.id() > last && !newestFirst) { // stored after this call began
                    cursor = null;
                } else {
                    positions.add(Position.of(message));
                    if (kind == Kind.RETRY) {
                        unchecked.add(KeyedMatch.of(message));
                    }
                }
            }
            // Before any change, because a retried message would count as a pending copy.
            if (unchecked.size() >= COPY_SEARCH) {
                copies.addAll(possibleCopies(unchecked));
                unchecked.clear();
            }
        }
        copies.addAll(possibleCopies(unchecked));
        for (List<Long> page : Lists.partition(inSequence(positions), PAGE)) {
            Map<Long, InboxMessage> matching = Maps.uniqueIndex(matching(page), InboxMessage::id);
            List<InboxMessage> messages = new ArrayList<>();
            for (long id : page) {
                InboxMessage message = matching.get(id);
                if (message != null && copies.contains(id)) {
                    count(leaveOut(message));
                } else if (message != null) {
                    messages.add(message);
                }
            }
            changeAll(messages, new TimeLimit(null));
        }
        return result(cursor);
    }

    private record Position(long id, OffsetDateTime publishedAt) {
        static Position of(InboxMessage message) {
            return new Position(message.id(), message.publishedAt());
        }
    }

    /** Returns the rows' ids in the sequence in which they are changed. Pub/Sub may have delivered them in another. */
    private List<Long> inSequence(List<Position> positions) {
        Comparator<Position> byId = Comparator.comparingLong(Position::id);
        return positions.stream()
                .sorted(
                        kind == Kind.DISCARD
                                ? byId.reversed()
                                : Comparator.comparing(Position::publishedAt).thenComparing(byId))
                .map(Position::id)
                .toList();
    }

    private List<Long> possibleCopies(List<KeyedMatch> messages) {
        return messages.isEmpty()
                ? List.of()
                : transactions.call(
                        session -> CopySearch.among(session, channels, messages).leftOut());
    }

    private RepairResult leaveOut(InboxMessage message) {
        leftOut.add(message.id());
        return new RepairResult.Refused(
                message.id(),
                "It may be a copy of another message, which its diagnosis names. If it is none, retry it by its id");
    }

    /**
     * Retries or discards the given messages, if they still match the filter.
     *
     * @param seen the versions that the operator saw, by row id. A message that now has another is skipped
     */
    InboxBulk selected(Collection<Long> ids, Map<Long, String> seen, InboxBulk.Step step, TimeLimit limit) {
        operation = step.operation();
        operationKey = step.operationKey();
        versions = seen;
        if (operation != null) {
            AuditTrail.requireOwn(transactions, operation, new OperatorAction(kind, actor, why));
        }
        List<Position> positions = new ArrayList<>();
        for (List<Long> page : Lists.partition(ids.stream().distinct().sorted().toList(), PAGE)) {
            Map<Long, InboxMessage> matching = Maps.uniqueIndex(matching(page), InboxMessage::id);
            for (long id : page) {
                InboxMessage message = matching.get(id);
                positions.add(message == null ? new Position(id, OffsetDateTime.MAX) : Position.of(message));
            }
        }
        for (List<Long> page : Lists.partition(inSequence(positions), PAGE)) {
            Map<Long, InboxMessage> matching = Maps.uniqueIndex(matching(page), InboxMessage::id);
            page.stream().filter(id -> !matching.containsKey(id)).forEach(id -> count(notAsSeen(id)));
            changeAll(
                    page.stream()
                            .flatMap(id -> Stream.ofNullable(matching.get(id)))
                            .toList(),
                    limit);
        }
        if (operationKey != null) { // an earlier copy of this call may have changed all the messages
            operation = AuditTrail.resolve(transactions, operation, operationKey, new OperatorAction(kind, actor, why));
        }
        return result(null);
    }

    /** Reads those of the messages that match the filter, and are as the operator saw them. */
    private List<InboxMessage> matching(List<Long> ids) {
        return transactions.call(session -> session.operators().among(filter, ids)).stream()
                .filter(this::hasSeenVersion)
                .toList();
    }

    private boolean hasSeenVersion(InboxMessage message) {
        String seen = versions.get(message.id());
        return seen == null || seen.equals(message.version()) || seen.equals(failures.versionWithCause(message));
    }

    /** Returns the action for the next change. It begins the operation if no call has done that yet. */
    private OperatorAction nextAction() {
        OperatorAction action = new OperatorAction(kind, actor, why);
        operation = AuditTrail.resolve(transactions, operation, operationKey, action);
        return AuditTrail.inBulk(action, operation, operationKey);
    }

    private RepairResult notAsSeen(long id) {
        boolean isExample = others < InboxBulk.MAX_EXAMPLES;
        InboxMessage now =
                isExample ? transactions.call(session -> session.operators().message(id)) : null;
        return new NotAsSeen(id, now == null ? null : now.state());
    }

    /** Changes the messages in their sequence, until the time is up. */
    private void changeAll(List<InboxMessage> page, TimeLimit limit) {
        List<InboxMessage> rest = new ArrayList<>();
        for (InboxMessage message : page) {
            if (kind == Kind.RETRY && filter.reason() == null && Reason.named(message.reason()) == Reason.LEFTOVER) {
                count(new RepairResult.Refused(
                        message.id(),
                        "It may be left over from an earlier instance. To deliver it to the new one, retry it alone, or"
                                + " filter by the reason LEFTOVER"));
            } else {
                rest.add(message);
            }
        }
        while (!rest.isEmpty() && !limit.isUp()) {
            int size = Ints.min(rest.size(), batchSize, limit.roomAfter(tried));
            List<RepairResult> results = changeLeading(rest.subList(0, size));
            results.forEach(this::count);
            tried += results.size();
            rest.subList(0, results.size()).clear();
        }
        rest.forEach(message -> remaining.add(message.id()));
    }

    /**
     * Changes at least the first of the messages, and returns the results. The operation's first message has its own
     * transaction, because the other audit entries name its entry.
     */
    private List<RepairResult> changeLeading(List<InboxMessage> messages) {
        if (operation != null && messages.size() > 1 && tried >= aloneUntil) {
            Optional<List<RepairResult>> batch = repair.changeTogether(messages, nextAction());
            List<RepairResult> results = batch.orElse(List.of());
            if (batch.isEmpty()) {
                aloneUntil = tried + messages.size();
            }
            // Among many busy messages, a large batch would lock most of its rows in vain.
            batchSize =
                    Math.max(2, 2 * (results.size() == messages.size() ? Math.min(batchSize, PAGE) : results.size()));
            if (!results.isEmpty()) {
                return results;
            }
        }
        return List.of(change(messages.get(0)));
    }

    /**
     * Retries or discards one message. Tries again if the row was changed concurrently but still matches the filter,
     * for example because the message is no longer held back.
     */
    private RepairResult change(InboxMessage message) {
        RepairResult result = change(message.seen());
        for (int tries = 1; tries < MAX_TRIES && result instanceof NotAsSeen && filter.reason() == null; tries++) {
            List<InboxMessage> now = matching(List.of(message.id()));
            if (now.isEmpty()) {
                return result;
            }
            result = change(now.get(0).seen());
        }
        return result;
    }

    private RepairResult change(Seen seen) {
        OperatorAction action = nextAction();
        return kind == Kind.DISCARD
                ? repair.discard(seen, action, LOCK_TIMEOUT)
                : repair.retry(seen, action, LOCK_TIMEOUT);
    }

    private void count(RepairResult result) {
        if (result instanceof Done) {
            done++;
            if (operation == null) {
                operation = transactions
                        .call(session -> new AuditTrail(session).bulkBegunWith(result.id()))
                        .orElse(null);
            }
        } else if (++others <= InboxBulk.MAX_EXAMPLES) {
            examples.add(result);
        }
    }

    private InboxBulk result(@Nullable Long next) {
        return new InboxBulk(done, others, examples, leftOut, remaining, next, operation);
    }
}
