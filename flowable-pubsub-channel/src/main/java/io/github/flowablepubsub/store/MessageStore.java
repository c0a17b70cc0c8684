package io.github.flowablepubsub.store;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.inbox.StoreHook;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.common.engine.api.FlowableException;
import org.jspecify.annotations.Nullable;

/** Stores and deduplicates new messages. Thread safe. */
@Internal
public final class MessageStore {

    /** The maximum number of messages per batch. More would exceed the parameter limit of a statement. */
    public static final int MAX_BATCH = 500;

    /** The largest difference between the publish times of copies that Pub/Sub's internal publish retries create. */
    public static final Duration PUBLISH_RETRY_TOLERANCE = Duration.ofMinutes(1);

    /**
     * The largest difference between the publish times of two copies on an emulator. It is short, because an emulator
     * reuses message ids after a restart.
     */
    public static final Duration EMULATOR_TOLERANCE = Duration.ofSeconds(1);

    private final InboxTransactions transactions;
    private final Function<ChannelId, List<ChannelId>> predecessors;
    private final List<StoreHook> hooks;
    private final Duration tolerance;

    /**
     * Creates a store that calls the application's hooks.
     *
     * @param tolerance the largest difference between the publish times of two copies of a message
     */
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
     * The result of deduplicating messages.
     *
     * @param fresh the new messages in their original order, in the form in which they are stored. A message whose id
     *     was already in use has a new id, and a conflicting duplicate has a reason to be parked
     * @param duplicateIds for each duplicate, the message id of the stored copy. That is either the duplicate's own id,
     *     or the id of another message with the same deduplication key
     * @param ignoredConflicts describes the duplicates whose content differs from the stored message
     * @param lateRepeats the new messages that are stored as suspected copies, although their key is taken
     */
    public record Deduplicated(
            List<NewMessage> fresh,
            List<String> duplicateIds,
            List<String> ignoredConflicts,
            List<LateRepeat> lateRepeats) {

        static Deduplicated of(NewMessage fresh) {
            return new Deduplicated(List.of(fresh), List.of(), List.of(), List.of());
        }

        /**
         * For a stored message that was edited or whose keys were read again, returns the change that discards the
         * message as a duplicate, or parks it as a conflicting duplicate. Returns null if the message is not a
         * duplicate.
         */
        public @Nullable RowChange rejection() {
            if (fresh.isEmpty()) {
                return RowChange.discarded(null, ErrorText.ofDetails("Duplicate of message " + duplicateIds.get(0)));
            }
            NewMessage keyed = fresh.get(0);
            Reason conflict = keyed.reason();
            return conflict == null
                    ? null
                    : RowChange.parked(conflict, ErrorText.parse(conflict.name(), keyed.error()));
        }
    }

    /**
     * How a channel treats deduplication keys.
     *
     * @param window how long a finished row still blocks messages with the same deduplication key
     * @param ignoreConflicts whether a message with a known key but different content is dropped as a duplicate instead
     *     of parked
     * @param isBroadcast whether a message's event has {@code cardinality: all}
     * @param mayReuseId whether a message's key is an id that its publisher may give to separate events; see
     *     {@link LateRepeat}
     */
    public record KeyPolicy(
            Duration window,
            boolean ignoreConflicts,
            Predicate<NewMessage> isBroadcast,
            Predicate<NewMessage> mayReuseId) {

        /** Creates a policy under which each key identifies an event. */
        public KeyPolicy(Duration window, boolean ignoreConflicts, Predicate<NewMessage> isBroadcast) {
            this(window, ignoreConflicts, isBroadcast, message -> false);
        }
    }

    /**
     * Stores the new messages of one channel and creates their lanes, in one transaction that is committed on return.
     *
     * @param messages at most {@link #MAX_BATCH}
     * @throws RuntimeException if nothing was stored: the database failed, one message can't be stored, or another node
     *     stored one of them concurrently. A retry resolves the last case.
     */
    public Deduplicated storeKeyed(ChannelId channel, List<KeyedMessage> messages, KeyPolicy policy) {
        AtomicBoolean commitsHooks = new AtomicBoolean();
        try {
            return transactions.call(session -> {
                Deduplicated result = store(session, channel, messages, policy);
                commitsHooks.set(!hooks.isEmpty() && !result.fresh().isEmpty());
                return result;
            });
        } catch (RuntimeException e) {
            // Attribute a failed commit to the hooks, because a hook's changes may be written only at the commit, as
            // with JPA.
            throw commitsHooks.get() ? new HookFailedException("StoreHook, or the commit of its changes,", e) : e;
        }
    }

    /** Stores messages like {@link #storeKeyed}, if no wait is known to take them. */
    public Deduplicated store(ChannelId channel, List<NewMessage> messages, KeyPolicy policy) {
        return storeKeyed(channel, withoutKeys(messages), policy);
    }

    private static List<KeyedMessage> withoutKeys(List<NewMessage> messages) {
        return messages.stream().map(each -> new KeyedMessage(each, List.of())).toList();
    }

    /**
     * Verifies that committed messages have rows, but only if a connection pooler has ever mixed up this node's
     * prepared statements. The driver's {@code COMMIT} may then have run as a {@code ROLLBACK}, without an error.
     *
     * @throws RuntimeException if a message has no row, or the database fails
     */
    public void confirm(ChannelId channel, List<NewMessage> committed) {
        if (committed.isEmpty() || transactions.trustsCommits()) {
            return;
        }
        Set<String> ids = ids(committed);
        if (transactions
                        .readCommittedOnly(session -> session.inbox().known(channel, ids))
                        .size()
                < ids.size()) {
            throw new FlowableException(
                    "Committed messages have no rows", new SQLException("The commit was lost", "26000"));
        }
    }

    /** Stores the new messages of one channel and creates their lanes, within a running transaction. */
    public Deduplicated store(InboxSession session, ChannelId channel, List<KeyedMessage> messages, KeyPolicy policy) {
        // Deduplication may give a message another id, but keeps its content.
        IdentityHashMap<InboxContent, List<String>> keys = new IdentityHashMap<>();
        messages.forEach(each -> keys.put(each.message().content(), each.keys()));
        Deduplicated result = deduplicate(
                session, channel, messages.stream().map(KeyedMessage::message).toList(), policy);
        List<NewMessage> fresh = result.fresh();
        if (!fresh.isEmpty()) {
            createLanes(session, channel, fresh);
            insertKeyed(
                    session,
                    fresh.stream()
                            .map(each -> new KeyedMessage(each, Objects.requireNonNull(keys.get(each.content()))))
                            .toList());
            LateRepeat.link(session, channel, result.lateRepeats());
        }
        Set<String> parked = ids(fresh.stream()
                .filter(message -> message.state() == MessageState.PARKED)
                .toList());
        if (!parked.isEmpty()) {
            List<Long> rows = session.inbox().lockMessages(channel, parked).stream()
                    .map(InboxMapper.Locked::id)
                    .toList();
            session.notifyParkedListener(rows, /* parked= */ true);
        }
        return result;
    }

    /** Inserts rows that the running transaction also finishes, and calls the application's hooks. */
    public void insert(InboxSession session, ChannelId channel, Deduplicated found) {
        insertKeyed(session, withoutKeys(found.fresh()));
        LateRepeat.link(session, channel, found.lateRepeats());
    }

    private void insertKeyed(InboxSession session, List<KeyedMessage> fresh) {
        session.inbox().insert(fresh);
        List<OrderMapper.PartKey> parts = fresh.stream()
                .filter(each -> each.message().state() != MessageState.DISCARDED)
                .flatMap(each -> each.partKeys().stream().map(key -> new OrderMapper.PartKey(each.message(), key)))
                .toList();
        Lists.partition(parts, 2 * MAX_BATCH).forEach(some -> session.order().addPartKeysOfNew(some));
        HookCalls.storing(
                hooks, session, fresh.stream().map(KeyedMessage::message).toList());
    }

    private static Set<String> ids(List<NewMessage> messages) {
        return messages.stream().map(NewMessage::messageId).collect(Collectors.toSet());
    }

    static void createLanes(InboxSession session, ChannelId channel, List<NewMessage> messages) {
        Collection<String> missing =
                messages.stream().map(NewMessage::orderKey).collect(Collectors.toCollection(TreeSet::new));
        session.inbox().existingLanes(channel, missing).forEach(missing::remove);
        List<Lane> lanes = missing.stream().map(key -> new Lane(channel, key)).toList();
        if (!lanes.isEmpty()) {
            session.inbox().createLanes(lanes);
        }
    }

    /**
     * Separates new messages from duplicates, and claims the deduplication keys of the new messages. The caller must
     * insert the new messages in the same transaction.
     *
     * @throws RuntimeException with a unique key violation if another transaction has taken a key in the meantime
     */
    public Deduplicated deduplicate(
            InboxSession session, ChannelId channel, List<NewMessage> messages, KeyPolicy policy) {
        // Look for duplicates before inserting: the insert of a duplicate would block while the original row is being
        // delivered.
        List<ChannelId> channels = withPredecessors(channel, predecessors);
        Deduplicated byId = Redeliveries.separate(session, channels, tolerance, messages);
        if (byId.fresh().stream().allMatch(message -> message.dedupKey() == null)) {
            return byId;
        }
        return new DeduplicationKeys(session, channels, policy).take(byId.fresh(), byId.duplicateIds());
    }

    /** Returns the row that holds a message's deduplication key, without taking or releasing a key. */
    public Optional<Long> holderOfKey(InboxSession session, NewMessage message, KeyPolicy policy) {
        if (message.dedupKey() == null) {
            return Optional.empty();
        }
        List<String> keys = List.of(message.dedupKey());
        long window = TimeUnit.MICROSECONDS.convert(policy.window());
        return withPredecessors(message.channel(), predecessors).stream()
                .flatMap(channel -> session.inbox().keyHolders(channel, keys, window).stream())
                .filter(holder -> !holder.free())
                .flatMap(holder -> Stream.ofNullable(holder.rowId()))
                .findFirst();
    }

    /**
     * Returns the channels whose Pub/Sub subscription this channel has taken over, then the channel itself. The channel
     * comes last so that its rows take precedence.
     */
    static List<ChannelId> withPredecessors(ChannelId channel, Function<ChannelId, List<ChannelId>> predecessors) {
        List<ChannelId> all = new ArrayList<>(predecessors.apply(channel));
        all.add(channel);
        return all;
    }

    /** Counts the open and waiting rows of a channel, each up to the limit. */
    public Map<MessageState, Long> backlog(ChannelId channel, int limit) {
        return transactions.call(session -> session.operators().countUnfinished(List.of(channel), limit)).stream()
                .collect(Collectors.toMap(OperatorMapper.Count::state, OperatorMapper.Count::rows));
    }

    /**
     * Adds redeliveries to the duplicate counts of their rows, without waiting for locks.
     *
     * @param messageIds one entry per copy, with at most {@link #MAX_BATCH} distinct ids
     * @return the copies that were not counted because another transaction has locked their row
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
