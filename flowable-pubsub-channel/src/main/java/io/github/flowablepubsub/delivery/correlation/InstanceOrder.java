package io.github.flowablepubsub.delivery.correlation;

import com.google.common.base.Strings;
import com.google.common.base.Suppliers;
import io.github.flowablepubsub.channel.ChannelPolicy.Ack;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.delivery.correlation.TriggerChecks.Subject;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.model.definitions.StoredProcesses;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.OlderMessage;
import io.github.flowablepubsub.store.OlderMessage.Kind;
import io.github.flowablepubsub.store.OrderMapper.Search;
import io.github.flowablepubsub.store.TimerMapper.Reach;
import io.github.flowablepubsub.store.TimerMapper.Token;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.repository.ProcessDefinition;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * Lets a message yield to an older one that another wait of its root instance would take, whatever their channels and
 * keys. Lanes use the same sequence, by publish time and then row id, so no two messages can wait for each other.
 * Requires the locks of the receivers' instances.
 */
final class InstanceOrder {

    /** A held-back, suspended or parked message may never go on, or only after the one that would yield to it. */
    private static final List<Kind> DELIVERABLE = List.of(Kind.OPEN, Kind.NO_MATCH);

    private static final Duration PROMPT = Duration.ofSeconds(2);

    private final Receivers receivers;
    private final ChannelRegistry channels;
    private final OlderMessages olderMessages;
    private final CatchingUp catchingUp;
    private final RivalWaits rivals = new RivalWaits();

    InstanceOrder(Receivers receivers, ChannelRegistry channels, OlderMessages olderMessages, CatchingUp catchingUp) {
        this.receivers = receivers;
        this.channels = channels;
        this.olderMessages = olderMessages;
        this.catchingUp = catchingUp;
    }

    @Nullable
    Undelivered check(Subject subject) {
        InboxRow row = subject.row();
        Turn turn = subject.turn();
        if (row == null || turn == null) {
            return null;
        }
        List<EventSubscription> waits = subject.found().receivers().stream()
                .filter(to -> Receivers.execution(to) != null)
                .toList();
        if (reachesMany(waits, subject.channel().config().isBroadcast(row.eventKey()))) {
            return null; // one failing message would hold up all its instances
        }
        Contest contest = new Contest(row, turn);
        waits.forEach(contest::add);
        if (contest.isEmpty()) {
            return null;
        }
        // The inbox is read last, so that a message which is being stored is seen in one place or the other.
        Undelivered behindBacklog = contest.backlog();
        return behindBacklog == null ? contest.olderMessage() : behindBacklog;
    }

    /** An ordinary message may reach one instance of each definition. */
    private boolean reachesMany(List<EventSubscription> waits, boolean broadcast) {
        if (waits.size() < 2) {
            return false;
        }
        Callers callers = new Callers(receivers);
        Map<String, String> roots = new HashMap<>();
        for (EventSubscription to : waits) {
            String root = callers.topmost(to);
            String other = roots.put(broadcast ? "" : receivers.definition(to), root);
            if (other != null && !other.equals(root)) {
                return true;
            }
        }
        return false;
    }

    /** Another event that a receiving case may await. */
    private record CaseWait(EventSubscription receiver, String event) {
        boolean isServedBy(RegisteredChannel channel) {
            return !channel.config().isBroadcast(event)
                    && channel.coverage()
                            .servesWait(Strings.nullToEmpty(receiver.getTenantId()), event, null, () -> "");
        }
    }

    /** One message against the other waits of its instances. The execution tree is read only if there is a candidate. */
    private final class Contest {

        private final InboxSession session = InboxSession.of(Context.getCommandContext());
        private final InboxRow row;
        private final List<ExecutionEntity> own = new ArrayList<>();
        private final List<CaseWait> caseWaits = new ArrayList<>();
        private final Turn turn;
        private final Set<String> roots = new HashSet<>();
        private final Set<String> elements = new HashSet<>();
        private final Supplier<List<Token>> tokens = Suppliers.memoize(() -> roots.stream()
                .flatMap(root -> session.timers().tokens(Reach.ROOT, root).stream())
                .toList());
        private final Supplier<Map<String, Token>> tree = Suppliers.memoize(() -> tokens.get().stream()
                .collect(Collectors.toMap(Token::id, token -> token, (one, other) -> one, HashMap::new)));

        Contest(InboxRow row, Turn turn) {
            this.row = row;
            this.turn = turn;
        }

        /** Adds a receiver, unless its model proves that nothing else waits beside it. */
        void add(EventSubscription to) {
            if (Receivers.isCase(to)) {
                receivers.cases().otherEvents(to).forEach(event -> caseWaits.add(new CaseWait(to, event)));
                return;
            }
            ExecutionEntity wait = receivers.waitingExecution(to);
            if (wait != null && rivals.mayExistFor(wait)) {
                own.add(wait);
                roots.add(RivalWaits.rootOf(wait));
                elements.add(wait.getProcessDefinitionId() + "/" + wait.getActivityId());
            }
        }

        boolean isEmpty() {
            return own.isEmpty() && caseWaits.isEmpty();
        }

        @Nullable
        Undelivered backlog() {
            return channels.all().stream()
                    .filter(channel -> mayBringOlder(channel)
                            && catchingUp.isCatchingUp(
                                    channel.id(), row.publishedAt().toInstant())
                            && (caseWaits.stream().anyMatch(wait -> wait.isServedBy(channel))
                                    || tokens.get().stream().anyMatch(token -> serves(channel, token))))
                    .findFirst()
                    .map(channel -> Outcome.yielding(
                            "Channel " + channel.id()
                                    + " is catching up, and may bring an older message for its instance",
                            null))
                    .orElse(null);
        }

        /**
         * With {@code afterCorrelation}, a channel catches up by delivering, which may need this message first. And a
         * message that came promptly shows that its own channel has no backlog.
         */
        private boolean mayBringOlder(RegisteredChannel channel) {
            boolean late = row.publishedAt().plus(PROMPT).isBefore(row.receivedAt());
            return !channel.config().hasLookup()
                    && channel.config().policy().ack() == Ack.AFTER_STORE
                    && (late || !channel.id().equals(row.lane().channel()));
        }

        private boolean serves(RegisteredChannel channel, Token wait) {
            Supplier<String> process = () -> StoredProcesses.definition(wait.definition())
                    .map(ProcessDefinition::getKey)
                    .orElse("");
            return wait.eventType() != null
                    && !channel.config().isBroadcast(wait.eventType())
                    && !elements.contains(wait.definition() + "/" + wait.activity())
                    && channel.coverage().servesWait(wait.tenant(), wait.eventType(), wait.messageName(), process)
                    && isRival(wait.id());
        }

        @Nullable
        Undelivered olderMessage() {
            Set<String> cases =
                    caseWaits.stream().map(wait -> wait.receiver().getScopeId()).collect(Collectors.toSet());
            Search search = new Search(roots, cases, elements, row.publishedAt(), row.id(), DELIVERABLE, List.of());
            return olderMessages
                    .find(session, search, channel -> !channel.config().hasLookup())
                    .stream()
                    .filter(this::goesFirst)
                    .findFirst()
                    .map(InstanceOrder::yieldTo)
                    .orElse(null);
        }

        private boolean goesFirst(OlderMessage older) {
            boolean open = older.state() == MessageState.OPEN;
            if (older.execution() == null) {
                return open;
            }
            return !older.suspended()
                    && !isBroadcast(older)
                    && (isRival(older.execution()) || isRivalInCase(older))
                    && (open || turn.hasReceiver(older));
        }

        /** It may fail or hang in any one instance, which must not hold up all the others. */
        private boolean isBroadcast(OlderMessage older) {
            return channels.find(older.channel())
                    .filter(channel -> channel.config().isBroadcast(older.eventKey()))
                    .isPresent();
        }

        private boolean isRivalInCase(OlderMessage older) {
            return !tree.get().containsKey(older.execution())
                    && caseWaits.stream()
                            .anyMatch(wait -> Keys.indexed(wait.event()).equals(older.eventKey()));
        }

        private boolean isRival(String execution) {
            return own.stream().anyMatch(wait -> RivalWaits.compete(wait.getId(), execution, tree.get()));
        }
    }

    private static Undelivered yieldTo(OlderMessage older) {
        String earlier = "Row " + older.row() + " of channel " + older.channel() + " was published earlier, and ";
        return older.execution() == null
                ? Outcome.yielding(earlier + "may be for the same instance. Its keys are being read", null)
                : Outcome.yielding(earlier + "is for the same instance", older);
    }
}
