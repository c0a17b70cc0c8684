package io.github.flowablepubsub.operations;

import com.google.common.base.CharMatcher;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.MessageReader;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxGroups;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.inbox.InboxTransactions;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.MessageStore;
import io.github.flowablepubsub.inbox.PausedChannels;
import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.operations.RepairResult.Done;
import io.github.flowablepubsub.operations.RepairResult.NotAsSeen;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What operators do with messages: look, understand why one is where it is, and act. In Spring a bean, else from {@code
 * PubSubRuntime.inbox()}. Each call is a transaction of its own, whatever the caller has. Bulk methods use one for each message.
 * Thread safe.
 *
 * <p>Queries read no bodies and take no locks. By state they use an index, up to a page.
 *
 * <p>A change names the message as it was seen ({@link InboxMessage#seen()}). If the message has changed since then, that is reported,
 * and nothing is overwritten. The actor is kept in the row ({@link InboxMessage#finishedBy()}), written to the audit trail, logged, and reported to listeners.
 * Without an actor, or a reason where one is needed, a change throws an {@code IllegalArgumentException}. While the message is being
 * delivered, a change waits for up to {@code 5 s}.
 *
 * <p>If the database fails, a query throws. A change returns {@link RepairResult.Busy}, and may have been committed: look again.
 */
public final class PubSubInboxService {

    /** Messages that a page may have. */
    public static final int MAX_PAGE = 1000;

    private static final int MAX_SEARCH = 4000;
    private static final int MAX_CHANNELS = 200;
    private static final int BULK_PAGE = 100;
    private static final int BULK_TRIES = 5;

    /** How long a bulk method waits for a message that is being delivered. */
    private static final Duration BULK_PATIENCE = Duration.ofMillis(200);

    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private final MessageRepair repair;
    private final MessageEditor editor;
    private final ChannelControl control;

    public PubSubInboxService(
            InboxTransactions transactions,
            ChannelRegistry channels,
            MessageRepair repair,
            MessageReader reader,
            MessageStore store,
            PausedChannels paused) {
        this.transactions = transactions;
        this.channels = channels;
        this.repair = repair;
        this.editor = new MessageEditor(channels, reader, repair.correlator(), store);
        this.control = new ChannelControl(transactions, channels, paused);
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
        checkLimit(limit);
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
        InboxGroups all = new InboxGroups(List.copyOf(groups), true);
        List<MessageState> capped = Stream.of(MessageState.values())
                .filter(state -> all.in(state) >= InboxGroups.LIMIT)
                .toList();
        for (MessageState state : capped) {
            // One channel's backlog must not hide the others.
            groups.removeIf(group -> group.state() == state);
            for (ChannelId channel :
                    transactions.call(session -> session.operators().channels(MAX_CHANNELS))) {
                groups.addAll(
                        transactions.call(session -> session.operators().groupsOf(channel, state, InboxGroups.LIMIT)));
            }
        }
        groups.sort(Comparator.comparing(InboxGroups.Group::messages).reversed());
        return new InboxGroups(groups, capped.isEmpty());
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
        return explanation(id).map(Explanation::sentences).orElse(List.of());
    }

    /** The short form of {@link #explain}: cause and next step. */
    public Optional<Diagnosis> diagnose(long id) {
        return explanation(id).map(Explanation::diagnosis);
    }

    private Optional<Explanation> explanation(long id) {
        return transactions.call(session -> Explanation.read(session, channels, id));
    }

    /**
     * Tries a message again, as if it were new: with a fresh time to live, and failures forgotten. One that is parked, waits
     * for a subscription or an activation, or backs off.
     */
    public RepairResult retry(Seen seen, String actor) {
        return retry(seen, actor, null);
    }

    /** The same, with a reason for the audit trail. */
    public RepairResult retry(Seen seen, String actor, @Nullable String why) {
        return repair.retry(seen, actor, why, MessageRepair.PATIENCE);
    }

    /** Reads edited content as the channel would, and changes nothing. Empty without such a row. */
    public Optional<EditPreview> preview(long id, byte[] body, Map<String, String> attributes) {
        return get(id).map(row -> transactions.call(session -> editor.preview(row, InboxContent.of(body, attributes))));
    }

    /**
     * Replaces body and attributes of a parked message, and retries it with recomputed keys. The original is kept, and a
     * redelivery of it is still a duplicate. Content that the channel can't read is refused.
     */
    public RepairResult editAndRetry(Seen seen, byte[] body, Map<String, String> attributes, String actor, String why) {
        return repair.edit(seen, editor, InboxContent.of(body, attributes), actor, why);
    }

    /** An edited message as it was received. Empty if it was never edited, or after {@code policy.retention.payload}. */
    public Optional<InboxContent> original(long id) {
        return Optional.ofNullable(
                        transactions.call(session -> session.actions().original(id)))
                .map(raw ->
                        new InboxContent(InboxContent.of(raw.body(), Map.of()).text(), raw.body(), raw.attributes()));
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
        return deliver(seen, receiver, actor, null);
    }

    /** The same, with a reason for the audit trail. */
    public RepairResult deliver(Seen seen, String receiver, String actor, @Nullable String why) {
        return repair.deliver(seen, receiver, actor, why);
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
        return retryAll(filter, after, max, actor, null);
    }

    /** The same, with a reason for the audit trail. */
    public InboxBulk retryAll(InboxFilter filter, long after, int max, String actor, @Nullable String why) {
        return all(filter, after, max, false, seen -> repair.retry(seen, actor, why, BULK_PATIENCE));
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

    /** The longest-waiting instances. Boundary events and event sub-processes count only if their event has its own {@code expectWithin}. */
    public Waits waiting(int limit) {
        checkLimit(limit);
        return transactions.call(session -> new WaitQuery(session, channels, null).waiting(limit));
    }

    /** The instances that have waited for longer than {@code policy.expectWithin}. */
    public Waits overdue(int limit) {
        checkLimit(limit);
        if (!WaitQuery.anyLimit(channels)) {
            return Waits.NONE;
        }
        return transactions.call(session -> new WaitQuery(session, channels, null).overdue(false, limit));
    }

    /** The outbound channels and their unsent events. */
    public Sends sends(int limit) {
        checkLimit(limit);
        return transactions.call(session -> new SendQuery(session).find(null, null, limit));
    }

    /** Hands a failing or dead-lettered send to the job executor. False if the job is no such send, or is already executable. */
    public boolean retrySend(String job, String actor, @Nullable String why) {
        return new SendRetry(transactions).retry(job, new OperatorAction(OperatorAction.Kind.RETRY_SEND, actor, why));
    }

    /**
     * Finds an order. A prefix that fits several keys gives {@link Timeline#suggestions()}.
     *
     * @param text a correlation key or its prefix, a business key, a message id or an instance id; surrounding spaces are ignored
     */
    public Timeline search(String text) {
        String wanted = CharMatcher.whitespace().trimFrom(Keys.text(text));
        if (wanted.isEmpty() || wanted.length() > MAX_SEARCH) {
            throw new IllegalArgumentException(
                    "Search for a correlation key, business key, message id or instance id of 1 to " + MAX_SEARCH
                            + " characters");
        }
        return transactions.call(session -> new OrderSearch(session, channels).byText(wanted));
    }

    /** The timeline of the order that a message belongs to, by the id of its row. */
    public Timeline timeline(long id) {
        return transactions.call(session -> new OrderSearch(session, channels).byRow(id));
    }

    /** Empty unless this is a running process instance whose model has a layout. */
    public Optional<Diagram> diagram(String instance) {
        return transactions.call(session -> DiagramReader.read(JobText.plane(instance)));
    }

    /**
     * The audit trail, newest first.
     *
     * @param before id of the previous page's last entry, {@link Long#MAX_VALUE} for the first page
     */
    public List<AuditEntry> audit(long before, int limit) {
        checkLimit(limit);
        return transactions.call(session -> session.actions().auditPage(before, limit));
    }

    /**
     * Pauses an inbound channel until it is resumed. No node starts a delivery after this returns; running deliveries finish.
     * Consumers stop within seconds.
     */
    public void pause(ChannelId channel, ChannelPause.Scope scope, String actor, String why) {
        control.pause(channel, scope, new OperatorAction(OperatorAction.Kind.PAUSE, actor, why));
    }

    /** Resumes a channel, which restarts the time to live of its messages. False if it was not paused. */
    public boolean resume(ChannelId channel, String actor, @Nullable String why) {
        return control.resume(channel, new OperatorAction(OperatorAction.Kind.RESUME, actor, why));
    }

    public List<ChannelPause> pauses() {
        return control.paused().refresh();
    }

    /** The usable inbound channels, whether or not this node consumes them. */
    public List<ChannelId> inboundChannels() {
        return channels.all().stream().map(RegisteredChannel::id).toList();
    }

    private static void checkLimit(int limit) {
        if (limit < 1 || limit > MAX_PAGE) {
            throw new IllegalArgumentException("A page has a limit of " + limit + ", allowed: 1 to " + MAX_PAGE);
        }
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
            throw new IllegalArgumentException("A bulk operation names a channel, or " + InboxFilter.ANY_CHANNEL
                    + " for those of all channels; this one names none");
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
