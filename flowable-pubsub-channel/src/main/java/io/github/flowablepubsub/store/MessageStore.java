package io.github.flowablepubsub.store;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.inbox.StoreHook;
import io.github.flowablepubsub.store.InboxMapper.Holder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Stores messages, each once. Thread safe. */
@Internal
public final class MessageStore {

    /** How many messages may be stored together: more would be too many parameters for a statement. */
    public static final int MAX_BATCH = 500;

    /** How far apart the publish times of Pub/Sub's own retries may be. */
    public static final Duration PUBLISH_RETRY_TOLERANCE = Duration.ofMinutes(1);

    /** The same for an emulator, which reuses its ids after a restart. */
    public static final Duration EMULATOR_TOLERANCE = Duration.ofSeconds(1);

    private final InboxTransactions transactions;
    private final Function<ChannelId, List<ChannelId>> predecessors;
    private final List<StoreHook> hooks;
    private final Duration tolerance;

    /**
     * @param predecessors channels that had the subscription of this one before: a message that they have stored may come again
     */
    public MessageStore(InboxTransactions transactions, Function<ChannelId, List<ChannelId>> predecessors) {
        this(transactions, predecessors, List.of(), PUBLISH_RETRY_TOLERANCE);
    }

    /** The same with hooks, and with how far apart the publish times of two copies of a message may be */
    public MessageStore(
            InboxTransactions transactions,
            Function<ChannelId, List<ChannelId>> predecessors,
            List<StoreHook> hooks,
            Duration tolerance) {
        this.hooks = hooks;
        this.tolerance = tolerance;
        this.transactions = transactions;
        this.predecessors = predecessors;
    }

    /**
     * Which messages are new.
     *
     * @param fresh the new ones, in their order, as their rows have them: some with another id, some with a conflict
     * @param duplicateIds for each of the others the id of the message that it repeats: its own, or that of another message with
     *     the same deduplication key
     * @param ignoredConflicts describes those duplicates whose content differs from the message that they repeat
     */
    public record Deduplicated(List<NewMessage> fresh, List<String> duplicateIds, List<String> ignoredConflicts) {

        /** For a single message that has a row: returns the change that ends it as a duplicate or parks it as a conflict, or null. */
        public @Nullable RowChange rejection() {
            if (fresh.isEmpty()) {
                return RowChange.discarded(null, "Duplicate of message " + duplicateIds.get(0));
            }
            NewMessage keyed = fresh.get(0);
            Reason conflict = keyed.reason();
            return conflict == null ? null : RowChange.parked(conflict, keyed.error());
        }
    }

    /**
     * How a channel treats deduplication keys.
     *
     * @param window how long a finished row holds its key
     * @param ignoreConflicts the same key with other content is a duplicate, and is not parked
     */
    public record KeyPolicy(Duration window, boolean ignoreConflicts) {}

    /**
     * Stores the new ones among these messages of one channel, with their lanes, in one transaction that is committed when this
     * returns.
     *
     * @param messages at most {@link #MAX_BATCH}
     * @param window how long a finished row holds its deduplication key
     * @throws RuntimeException when nothing was stored: the database failed, one message can't be stored, or another node
     *     stored one of them at the same moment. Trying again tells the last case apart.
     */
    public Deduplicated store(ChannelId channel, List<NewMessage> messages, Duration window) {
        return store(channel, messages, new KeyPolicy(window, false));
    }

    public Deduplicated store(ChannelId channel, List<NewMessage> messages, KeyPolicy policy) {
        return transactions.call(session -> {
            Deduplicated result = deduplicate(session, channel, messages, policy);
            List<NewMessage> fresh = result.fresh();
            if (!fresh.isEmpty()) {
                createLanes(session, channel, fresh);
                insert(session, fresh);
            }
            Set<String> parked = ids(fresh.stream()
                    .filter(message -> message.state() == MessageState.PARKED)
                    .toList());
            if (!parked.isEmpty()) {
                session.inbox().lockMessages(channel, parked).forEach(row -> session.parked(row.id(), true));
            }
            return result;
        });
    }

    /** Inserts rows within a running transaction, and calls the application's hooks. */
    public void insert(InboxSession session, List<NewMessage> fresh) {
        session.inbox().insert(fresh);
        HookCalls.storing(hooks, session, fresh);
    }

    /**
     * Gives an open row the keys that its message has now, under the lock of its present lane. A row keeps a deduplication key that it has.
     *
     * @return the message as its row has it now, or the id of the message that it turned out to repeat
     */
    public Deduplicated rekey(InboxSession session, InboxRow row, NewMessage message, KeyPolicy policy) {
        Deduplicated result = row.dedupKey() == null ? takeKeyAgain(session, message, policy) : fresh(message, null);
        result.fresh().forEach(keyed -> move(session, row.id(), row.lane(), row.eventKey(), keyed));
        return result;
    }

    /**
     * Replaces the content of a row, and gives it the keys of a new message with that content. Call it under the lock of the row's
     * present lane. The original keeps its deduplication key, so that a repetition of it stays a duplicate.
     *
     * @return the message as its row has it now, or the id of the message that it turned out to repeat
     */
    public Deduplicated edit(InboxSession session, InboxMessage row, NewMessage edited, KeyPolicy policy) {
        ActionMapper actions = session.actions();
        actions.keepOriginal(
                row.id(),
                Objects.requireNonNull(session.operators().content(row.id())).body());
        ActionMapper.DedupKeys held = actions.dedupKeys(row.id());
        String current = held.current();
        if (current != null && !current.equals(held.original())) {
            session.inbox()
                    .releaseKeys(
                            row.channel(), List.of(new CleanupMapper.Finished(row.id(), row.messageId(), current)));
        }
        actions.edit(row.id(), edited);

        Deduplicated result = takeKeyAgain(session, edited, policy);
        // A conflict with the row's own original is none, and neither is one that the operator has already seen on this
        // row.
        String wanted = edited.dedupKey();
        boolean accepted = wanted != null
                && (wanted.equals(held.original())
                        || conflictKey(wanted, held.bodyHash(), row.eventKey()).equals(current));
        if (accepted && !result.fresh().isEmpty()) {
            result = fresh(edited, result.fresh().get(0).dedupKey());
        }
        NewMessage keyed = result.fresh().isEmpty()
                ? withKey(edited, null)
                : result.fresh().get(0);
        move(session, row.id(), row.lane(), row.eventKey(), keyed);
        return result;
    }

    /** Deduplicates a message that has a row. It may find its own row holding the key, and is no duplicate of that. */
    private Deduplicated takeKeyAgain(InboxSession session, NewMessage message, KeyPolicy policy) {
        if (message.dedupKey() == null) {
            return fresh(message, null);
        }
        Deduplicated result = deduplicateByKey(session, message.channel(), policy, List.of(message), new ArrayList<>());
        return result.duplicateIds().contains(message.messageId())
                ? fresh(message, ownKey(session, message, policy))
                : result;
    }

    /** Returns which of the message's two possible keys its own row holds. */
    private @Nullable String ownKey(InboxSession session, NewMessage message, KeyPolicy policy) {
        Holder conflict = holders(session, message.channel(), policy.window(), List.of(message))
                .get(conflictKey(message));
        return conflict != null && conflict.messageId().equals(message.messageId())
                ? conflict.dedupKey()
                : message.dedupKey();
    }

    private static Deduplicated fresh(NewMessage message, @Nullable String dedupKey) {
        return new Deduplicated(List.of(withKey(message, dedupKey)), List.of(), List.of());
    }

    private static NewMessage withKey(NewMessage message, @Nullable String dedupKey) {
        return NewMessages.with(message, message.messageId(), dedupKey, null, null);
    }

    /** Writes a row's keys. If it leaves its lane or event, the message that it held back there is opened. */
    private static void move(InboxSession session, long id, Lane from, @Nullable String fromEvent, NewMessage keyed) {
        createLanes(session, keyed.channel(), List.of(keyed));
        session.inbox().rekey(id, keyed);
        if (fromEvent != null && !(from.equals(keyed.lane()) && fromEvent.equals(keyed.eventKey()))) {
            session.openHeldBack(from, fromEvent);
        }
    }

    private static Set<String> ids(List<NewMessage> messages) {
        return messages.stream().map(NewMessage::messageId).collect(Collectors.toSet());
    }

    private static void createLanes(InboxSession session, ChannelId channel, List<NewMessage> messages) {
        Collection<String> missing =
                messages.stream().map(NewMessage::orderKey).collect(Collectors.toCollection(TreeSet::new));
        session.inbox().existingLanes(channel, missing).forEach(missing::remove);
        List<Lane> lanes = missing.stream().map(key -> new Lane(channel, key)).toList();
        if (!lanes.isEmpty()) {
            session.inbox().createLanes(lanes);
        }
    }

    /**
     * Tells new messages from those that have a row, and takes the deduplication keys of the new ones. Within a running transaction,
     * which then inserts them.
     *
     * @throws RuntimeException with a violated unique key when another transaction has taken a key meanwhile
     */
    public Deduplicated deduplicate(
            InboxSession session, ChannelId channel, List<NewMessage> messages, KeyPolicy policy) {
        // Read first: inserting a duplicate of a row that is being correlated would wait for that transaction.
        Deduplicated byId = new Redeliveries(session.inbox(), withPredecessors(channel), tolerance).separate(messages);
        if (byId.fresh().stream().allMatch(message -> message.dedupKey() == null)) {
            return byId;
        }
        return deduplicateByKey(session, channel, policy, byId.fresh(), byId.duplicateIds());
    }

    /** The channel itself is the last: what it has stored counts most. */
    private List<ChannelId> withPredecessors(ChannelId channel) {
        List<ChannelId> all = new ArrayList<>(predecessors.apply(channel));
        all.add(channel);
        return all;
    }

    // ---- Deduplication keys. Each is a row in FLW_PUBSUB_DEDUP. Its primary key lets only one of two writers have it.
    // Keys are taken in sorted order before anything else is written, so that writers can't deadlock.

    /**
     * Takes the keys of these messages, in the transaction that stores them.
     *
     * @param duplicateIds gets, for each message that repeats another one, the id of that
     * @return the others, in their order; one that contradicts an earlier message has a key of its own, and the conflict
     */
    private Deduplicated deduplicateByKey(
            InboxSession session,
            ChannelId channel,
            KeyPolicy policy,
            List<NewMessage> messages,
            List<String> duplicateIds) {
        Map<String, Holder> holders = holders(session, channel, policy.window(), messages);
        List<String> ignoredConflicts = new ArrayList<>();
        List<NewMessage> fresh = new ArrayList<>();
        Map<String, NewMessage> taken = new TreeMap<>();
        for (NewMessage message : messages) {
            NewMessage own = message;
            Holder first = holders.get(own.dedupKey());
            if (first == null && own.dedupKey() != null) {
                // What this message once contradicted may have given the key back. A conflict that is repeated stays a
                // duplicate.
                first = holders.get(conflictKey(message));
            }
            if (first != null && difference(message, first) != null && policy.ignoreConflicts()) {
                ignoredConflicts.add(conflict(message, first));
            } else if (first != null && difference(message, first) != null) {
                String id = message.messageId();
                own = NewMessages.with(
                        message, id, conflictKey(message), Reason.DUPLICATE_CONFLICT, conflict(message, first));
                first = holders.get(own.dedupKey());
            }
            String key = own.dedupKey();
            if (first != null) {
                duplicateIds.add(first.messageId());
            } else {
                fresh.add(own);
                if (key != null) {
                    holders.put(key, new Holder(key, own.messageId(), null, own.bodyHash(), own.eventKey(), false));
                    taken.put(key, own);
                }
            }
        }
        if (!taken.isEmpty()) {
            session.inbox().takeKeys(taken.values());
        }
        return new Deduplicated(fresh, duplicateIds, ignoredConflicts);
    }

    /** Who has these keys. Those that are free again are given back. */
    private Map<String, Holder> holders(
            InboxSession session, ChannelId channel, Duration window, List<NewMessage> messages) {
        Set<String> keys = new TreeSet<>();
        for (NewMessage message : messages) {
            if (message.dedupKey() != null) {
                keys.add(message.dedupKey());
                keys.add(conflictKey(message));
            }
        }
        long micros = TimeUnit.MICROSECONDS.convert(window);
        Map<String, Holder> holders = new HashMap<>();
        List<Holder> free = new ArrayList<>();
        for (ChannelId each : withPredecessors(channel)) {
            for (Holder holder : session.inbox().keyHolders(each, keys, micros)) {
                if (!holder.free()) {
                    holders.put(holder.dedupKey(), holder);
                } else if (each.equals(channel)) {
                    free.add(holder);
                }
            }
        }
        if (!free.isEmpty()) {
            session.inbox().releaseKeys(channel, free);
        }
        return holders;
    }

    /** A conflict is parked once, however often its publisher sends it. */
    private static String conflictKey(NewMessage message) {
        return conflictKey(message.dedupKey(), message.bodyHash(), message.eventKey());
    }

    private static String conflictKey(@Nullable String dedupKey, String bodyHash, @Nullable String eventKey) {
        return Keys.column(dedupKey + "#" + bodyHash + "#" + eventKey);
    }

    /** What makes them two messages, null when nothing does. One whose event can't be read is known by its content. */
    private static @Nullable String difference(NewMessage message, Holder first) {
        String event = message.eventKey();
        if (first.dedupKey().startsWith(NewMessage.EVENT_ID_KEY)) {
            return null;
        } else if (event != null && first.eventKey() != null && !event.equals(first.eventKey())) {
            return "event";
        } else if (!NewMessages.hasBodyOf(message, first.bodyHash())) {
            return "body";
        }
        return message.bodyHash().equals(first.bodyHash()) ? null : "header payload";
    }

    private static String conflict(NewMessage message, Holder first) {
        String row = first.rowId() == null ? "" : " (row " + first.rowId() + ")";
        return "Message " + message.messageId() + " has the deduplication key of message " + first.messageId() + row
                + ", which came first, but another " + difference(message, first);
    }

    /** Counts the open and waiting rows of a channel, each up to the limit. */
    public Map<MessageState, Long> backlog(ChannelId channel, int limit) {
        return transactions.call(session -> session.operators().countUnfinished(List.of(channel), limit)).stream()
                .collect(Collectors.toMap(OperatorMapper.Count::state, OperatorMapper.Count::rows));
    }

    /** Looks whether the database takes rows; throws when not. One that only reads can't store messages. */
    public void probe() {
        Lane probe = new Lane(ChannelId.UNIQUE_STARTS, "probe " + UUID.randomUUID());
        transactions.call(session -> {
            session.inbox().createLanes(List.of(probe));
            return session.cleanup().removeLanes(probe.channel(), List.of(probe.orderKey()));
        });
    }

    /** Whether the database takes no rows; never throws. */
    public boolean isAway() {
        try {
            probe();
            return false;
        } catch (RuntimeException e) {
            return true;
        }
    }

    /**
     * Counts redeliveries on their rows, and waits for no lock.
     *
     * @param messageIds once for each copy; at most {@link #MAX_BATCH} different ones
     * @return the copies that were not counted, because another transaction holds their row
     */
    public Multiset<String> countDuplicates(ChannelId channel, Collection<String> messageIds) {
        return transactions.call(session -> {
            InboxMapper inbox = session.inbox();
            Multiset<String> left = HashMultiset.create(messageIds);
            Map<Integer, List<Long>> rowsByCopies = new HashMap<>();
            for (InboxMapper.Locked row : inbox.lockMessages(channel, Set.copyOf(left.elementSet()))) {
                int copies = left.setCount(row.messageId(), 0);
                rowsByCopies.computeIfAbsent(copies, any -> new ArrayList<>()).add(row.id());
            }
            rowsByCopies.forEach((copies, rows) -> inbox.countDuplicates(rows, copies));
            if (!left.isEmpty()) {
                left.retainAll(inbox.known(channel, Set.copyOf(left.elementSet())).stream()
                        .map(InboxMapper.Known::messageId)
                        .collect(Collectors.toSet()));
            }
            return left;
        });
    }
}
