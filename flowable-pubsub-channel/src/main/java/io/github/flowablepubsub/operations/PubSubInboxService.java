package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxGroups;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.inbox.InboxTransactions;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.operations.RepairResult.Done;
import io.github.flowablepubsub.operations.RepairResult.NotAsSeen;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What operators do with messages: look, understand why one is where it is, and act. In Spring a bean, else from {@code
 * PubSubRuntime.inbox()}. Each call is a transaction of its own, whatever the caller has. Bulk methods use one for each message.
 * Thread safe.
 *
 * <p>Queries read no bodies and take no locks. By state they use an index, up to a page.
 *
 * <p>A change names the message as it was seen ({@link InboxMessage#seen()}). If the message has changed since then, that is reported,
 * and nothing is overwritten. The actor is kept in the row ({@link InboxMessage#finishedBy()}), logged, and reported to listeners.
 * Without an actor, or a reason where one is needed, a change throws an {@code IllegalArgumentException}. While the message is being
 * delivered, a change waits for up to {@code 5 s}.
 *
 * <p>If the database fails, a query throws. A change returns {@link RepairResult.Busy}, and may have been committed: look again.
 */
public final class PubSubInboxService {

    /** Messages that a page may have. */
    public static final int MAX_PAGE = 1000;

    private static final int BULK_PAGE = 100;
    private static final int BULK_TRIES = 5;

    /** How long a bulk method waits for a message that is being delivered. */
    private static final Duration BULK_PATIENCE = Duration.ofMillis(200);

    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private final MessageRepair repair;

    public PubSubInboxService(InboxTransactions transactions, ChannelRegistry channels, MessageRepair repair) {
        this.transactions = transactions;
        this.channels = channels;
        this.repair = repair;
    }

    /**
     * Messages that fit, in the order of their receipt.
     *
     * @param after {@link InboxPage#next()} of the page before, 0 for the first one
     * @param limit 1 to {@value #MAX_PAGE}
     */
    public InboxPage find(InboxFilter filter, long after, int limit) {
        return page(filter, after, false, limit);
    }

    /**
     * The same, the newest first.
     *
     * @param before {@link InboxPage#next()} of the page before, {@link Long#MAX_VALUE} for the first one
     */
    public InboxPage findNewest(InboxFilter filter, long before, int limit) {
        return page(filter, before, true, limit);
    }

    private InboxPage page(InboxFilter filter, long after, boolean newest, int limit) {
        if (limit < 1 || limit > MAX_PAGE) {
            throw new IllegalArgumentException(
                    "A page of inbox messages has a limit of " + limit + ", allowed: 1 to " + MAX_PAGE);
        }
        // One more than the page may have says whether there is another page.
        List<InboxMessage> found =
                transactions.call(session -> session.operators().page(filter, after, newest, limit + 1));
        return found.size() <= limit
                ? new InboxPage(found, null)
                : new InboxPage(found.subList(0, limit), found.get(limit - 1).id());
    }

    /** One message, by the id of its row. */
    public Optional<InboxMessage> get(long id) {
        return Optional.ofNullable(
                transactions.call(session -> session.operators().message(id)));
    }

    /** Body and attributes of a message, by the id of its row: whoever shows them decides who may see them. */
    public Optional<InboxContent> content(long id) {
        return Optional.ofNullable(
                transactions.call(session -> session.operators().content(id)));
    }

    /** How many unfinished messages there are, by channel, state and reason; see {@link InboxGroups#LIMIT}. */
    public InboxGroups groups() {
        List<InboxGroups.Group> groups =
                transactions.call(session -> session.operators().groups(InboxGroups.LIMIT));
        groups.sort(Comparator.comparing(InboxGroups.Group::messages).reversed());
        InboxGroups all = new InboxGroups(groups, true);
        boolean complete = Stream.of(MessageState.values()).allMatch(state -> all.in(state) < InboxGroups.LIMIT);
        return new InboxGroups(groups, complete);
    }

    /**
     * How many messages came in each hour of the last day, by the state that they are in now; of the newest {@value
     * InboxGroups#LIMIT}.
     */
    public List<InboxGroups.Hour> lastDay() {
        return transactions.call(session -> session.operators().lastDay(InboxGroups.LIMIT));
    }

    /** Who waits for a parked message now: those among whom {@link #deliver} can choose, up to ten. */
    public List<Subscription> candidates(long id) {
        return repair.candidates(id);
    }

    /** Why a message is where it is, and what to do next: a sentence each, none without such a row. Never quotes the body. */
    public List<String> explain(long id) {
        return transactions.call(session -> {
            InboxMessage message = session.operators().message(id);
            if (message == null) {
                return List.of();
            }
            boolean inQueue = message.state() == MessageState.OPEN || message.heldBack();
            Long blocker = inQueue ? session.operators().blocker(message) : null;
            return new Explanation(
                            message,
                            channels.find(message.channel()).orElse(null),
                            blocker == null ? null : session.operators().message(blocker),
                            session.engine().startedBy(message))
                    .sentences();
        });
    }

    /**
     * Tries a message again, as if it were new: with a fresh time to live, and failures forgotten. One that is parked, waits
     * for a subscription or an activation, or backs off.
     */
    public RepairResult retry(Seen seen, String actor) {
        return repair.retry(seen, actor, MessageRepair.PATIENCE);
    }

    /**
     * Discards an unfinished message: it is never delivered. Its row stays for {@code policy.deduplication.window}, with its
     * deduplication key.
     *
     * @param why kept in {@link InboxMessage#error()}, before what stood there
     */
    public RepairResult discard(Seen seen, String actor, String why) {
        return repair.discard(seen, actor, why, MessageRepair.PATIENCE);
    }

    /**
     * Takes a message that is open or waits out of the way: parked, with its dead-letter job. What stood in {@link
     * InboxMessage#error()} is kept behind the reason, unless it may quote the body.
     *
     * @param why kept in {@link InboxMessage#error()}
     */
    public RepairResult park(Seen seen, String actor, String why) {
        return repair.park(seen, actor, why);
    }

    /**
     * Delivers a parked message to one receiver, whatever the channel's cardinality: the way out for one that is ambiguous.
     * Delivery and {@code DONE} are one transaction. Nobody else gets it, receivers of other definitions included.
     *
     * @param receiver id of its execution, or of its process instance if that waits once; in cases of its plan item instance, or
     *     case instance
     * @return refused when the receiver does not wait for this message any more, is suspended, or its process fails
     */
    public RepairResult deliver(Seen seen, String receiver, String actor) {
        return repair.deliver(seen, receiver, actor);
    }

    /** {@link #retryAll(InboxFilter, long, int, String)} from the first to the last. */
    public InboxBulk retryAll(InboxFilter filter, String actor) {
        return retryAll(filter, 0, Integer.MAX_VALUE, actor);
    }

    /**
     * Tries again what fits, in the order of its receipt, and returns when all of it was opened. Relays take many of them page by page,
     * so that new messages are not behind thousands of old ones. Messages that are stored meanwhile are not among them.
     *
     * @param filter its states as far as they are not final; names a channel, or {@link InboxFilter#ANY_CHANNEL}
     * @param after {@link InboxBulk#next()} of the call before, 0 for the first one
     * @param max go through no more than so many messages in this call
     */
    public InboxBulk retryAll(InboxFilter filter, long after, int max, String actor) {
        return all(filter, after, max, false, seen -> repair.retry(seen, actor, BULK_PATIENCE));
    }

    /**
     * Discards what fits, see {@link #discard}, the newest first: those that an older one holds back would be delivered before their
     * turn came.
     *
     * @param before {@link InboxBulk#next()} of the call before, {@link Long#MAX_VALUE} or 0 for the first one; only messages with smaller
     *     ids are discarded
     */
    public InboxBulk discardAll(InboxFilter filter, long before, int max, String actor, String why) {
        long from = before == 0 ? Long.MAX_VALUE : before;
        return all(filter, from, max, true, seen -> repair.discard(seen, actor, why, BULK_PATIENCE));
    }

    /** Goes page by page: what it keeps in memory does not grow with the messages. */
    private InboxBulk all(
            InboxFilter filter, long from, int max, boolean newestFirst, Function<Seen, RepairResult> change) {
        if (max < 1) {
            throw new IllegalArgumentException("At most " + max + " messages were asked for, allowed: 1 and more");
        }
        InboxFilter unfinished = unfinished(filter);
        List<InboxMessage> newest = findNewest(unfinished, Long.MAX_VALUE, 1).messages();
        long last = newest.isEmpty() ? 0 : newest.get(0).id();
        int done = 0;
        int others = 0;
        List<RepairResult> examples = new ArrayList<>();
        int left = max;
        Long cursor = from;
        while (cursor != null && left > 0) {
            InboxPage page = page(unfinished, cursor, newestFirst, Math.min(left, BULK_PAGE));
            cursor = page.next();
            left -= page.messages().size();
            for (InboxMessage message : page.messages()) {
                if (message.id() > last && !newestFirst) { // stored meanwhile
                    return new InboxBulk(done, others, examples, null);
                }
                RepairResult result = change(message, unfinished, change);
                if (result instanceof Done) {
                    done++;
                } else if (++others <= InboxBulk.MAX_EXAMPLES) {
                    examples.add(result);
                }
            }
        }
        return new InboxBulk(done, others, examples, cursor);
    }

    /** Again when it has only changed between states that are asked for, as one that is held back no longer. */
    private RepairResult change(InboxMessage message, InboxFilter filter, Function<Seen, RepairResult> change) {
        RepairResult result = change.apply(message.seen());
        for (int tries = 1; tries < BULK_TRIES && result instanceof NotAsSeen && filter.reason() == null; tries++) {
            InboxMessage now = get(message.id()).orElse(null);
            if (now == null || !filter.states().contains(now.state())) {
                return result;
            }
            result = change.apply(now.seen());
        }
        return result;
    }

    private static InboxFilter unfinished(InboxFilter filter) {
        if (filter.channelKey() == null) {
            throw new IllegalArgumentException("A change of many messages names their channel, or "
                    + InboxFilter.ANY_CHANNEL + " for those of all channels; this one names none");
        }
        List<MessageState> states = filter.states().stream()
                .filter(state -> !state.successors().isEmpty())
                .toList();
        if (states.isEmpty()) {
            throw new IllegalArgumentException("The filter names only states that are final (" + filter.states()
                    + "), allowed: one or more of " + InboxFilter.UNFINISHED.states());
        }
        return filter.withStates(states);
    }
}
