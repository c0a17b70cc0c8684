package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.delivery.correlation.Fanout.Target;
import io.github.flowablepubsub.delivery.correlation.Outcome.Detail;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.delivery.correlation.ReceiverSearch.Found;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.CopyRule;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.RowChange;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.flowable.common.engine.impl.context.Context;
import org.jspecify.annotations.Nullable;

/**
 * The checks that a message must pass before it triggers anything. Events, BPMN messages, look-ups, previews and an
 * operator's delivery all use this list. Each method returns the first objection, or null if there is none. Use it only
 * inside an engine command.
 */
@Internal
public final class TriggerChecks {

    private enum Stage {
        /** Under the lane's lock, before the search. Only for a row that an operator retries or delivers. */
        REOPENED,
        /** In every search for receivers. A message that fails here has no receiver yet, so newer ones may pass it. */
        SEARCH,
        /** Under the instances' locks. A message that fails here is still woken, and keeps its place in the lane. */
        TRIGGER
    }

    /** The operator's action that an attempt carries out: the first attempt after a retry, or "Deliver to this one". */
    private enum Action {
        NONE,
        RETRY,
        DELIVER
    }

    /**
     * What a check judges.
     *
     * @param found has no targets before the search, after a search that was rejected, and for a look-up
     * @param row null unless the stage is {@code TRIGGER}, and also in a preview and in an operator's delivery
     * @param entered the wait for which an operator entered the message, if any
     * @param reopened null unless the stage is {@code REOPENED}
     * @param turn null if the row is
     * @param lookedUp the process instances that a look-up has found
     * @param locks those of the receivers; null if the row is
     */
    record Subject(
            RegisteredChannel channel,
            Found found,
            @Nullable InboxRow row,
            @Nullable EnteredFor entered,
            @Nullable InboxMessage reopened,
            @Nullable Turn turn,
            List<String> lookedUp,
            @Nullable InstanceLocks locks) {

        Subject(
                RegisteredChannel channel,
                Found found,
                @Nullable InboxRow row,
                @Nullable EnteredFor entered,
                @Nullable InboxMessage reopened,
                @Nullable Turn turn) {
            this(channel, found, row, entered, reopened, turn, List.of(), null);
        }
    }

    /** The rule must run no SQL for an ordinary message, which finds its instance's only wait, without a deadline. */
    private record Check(Stage stage, Function<Subject, @Nullable Undelivered> rule, List<Action> overruledBy) {}

    private final List<Check> checks;

    TriggerChecks(
            ChannelRegistry channels,
            Receivers receivers,
            SuspectedCopies suspects,
            ModelMismatches model,
            WaitingModels waiting,
            InstanceOrder order,
            EarlierTimers timers) {
        Findings findings = model.findings();
        checks = List.of(
                // Both actions overrule it, but only for a message that it has parked. CopyRule knows that.
                new Check(Stage.REOPENED, subject -> copy(subject, channels), List.of()),
                new Check(Stage.SEARCH, each((subject, to) -> notReady(subject, to, receivers)), List.of()),
                new Check(Stage.SEARCH, each(new EarlyMessages(receivers, findings, waiting)::check), List.of()),
                new Check(Stage.TRIGGER, EnteredFor::waitIsGone, List.of(Action.DELIVER)),
                // Before the model's checks, because a retry overrules it whatever the message was parked for.
                new Check(Stage.TRIGGER, new Leftovers(receivers)::check, List.of(Action.RETRY, Action.DELIVER)),
                // The retry of its conflict overrules it, also in later attempts. Suspicion knows that.
                new Check(Stage.TRIGGER, suspects::check, List.of()),
                new Check(Stage.TRIGGER, each(model::missingCorrelation), List.of(Action.DELIVER)),
                new Check(Stage.TRIGGER, each(model::unknownField), List.of()),
                new Check(Stage.TRIGGER, each(new MissingFields(receivers, findings)::check), List.of()),
                new Check(Stage.TRIGGER, each(new LosingBranches(receivers, findings)::check), List.of()),
                // Last, because a message that is parked needs no turn. A retried message keeps its place in time.
                new Check(Stage.TRIGGER, order::check, List.of(Action.DELIVER)),
                new Check(Stage.TRIGGER, subject -> timers.check(subject, receivers), List.of(Action.DELIVER)));
    }

    /** A retry has opened the row, and an operator's delivery finds it parked. */
    public @Nullable Undelivered beforeSearch(RegisteredChannel channel, InboxMessage reopened) {
        Action action = reopened.state() == MessageState.PARKED ? Action.DELIVER : Action.RETRY;
        return run(Stage.REOPENED, action, new Subject(channel, Found.NONE, null, null, reopened, null));
    }

    @Nullable
    Undelivered inSearch(RegisteredChannel channel, Found found) {
        return run(Stage.SEARCH, Action.NONE, new Subject(channel, found, null, null, null, null));
    }

    /** Also returns the search's own rejection. The row is null in a preview. */
    @Nullable
    Undelivered beforeTrigger(
            RegisteredChannel channel,
            Found found,
            @Nullable InboxRow row,
            @Nullable EnteredFor entered,
            @Nullable Turn turn,
            @Nullable InstanceLocks locks) {
        Undelivered objection = run(
                Stage.TRIGGER, actionOf(row), new Subject(channel, found, row, entered, null, turn, List.of(), locks));
        return objection == null ? found.rejection() : objection;
    }

    @Nullable
    Undelivered beforeLookupAction(PendingMessage message, List<String> instances, InstanceLocks locks) {
        Subject subject = new Subject(
                message.parsed().channel(),
                Found.NONE,
                message.row(),
                message.enteredFor(),
                null,
                null,
                instances,
                locks);
        return run(Stage.TRIGGER, actionOf(message.row()), subject);
    }

    private static Action actionOf(@Nullable InboxRow row) {
        return row != null && row.isNewOrReopened() && row.hasError() ? Action.RETRY : Action.NONE;
    }

    @Nullable
    Undelivered forChosenReceiver(RegisteredChannel channel, Target chosen) {
        Subject subject = new Subject(channel, new Found(List.of(chosen), List.of(), null), null, null, null, null);
        Undelivered objection = run(Stage.SEARCH, Action.DELIVER, subject);
        return objection == null ? run(Stage.TRIGGER, Action.DELIVER, subject) : objection;
    }

    private @Nullable Undelivered run(Stage stage, Action action, Subject subject) {
        return first(checks.stream()
                .filter(check -> check.stage() == stage && !check.overruledBy().contains(action))
                .map(check -> check.rule().apply(subject)));
    }

    private static Function<Subject, @Nullable Undelivered> each(
            BiFunction<Subject, Target, @Nullable Undelivered> rule) {
        return subject -> first(subject.found().targets().stream().map(target -> rule.apply(subject, target)));
    }

    private static @Nullable Undelivered first(Stream<@Nullable Undelivered> objections) {
        return objections.filter(Objects::nonNull).findFirst().orElse(null);
    }

    private static @Nullable Undelivered copy(Subject subject, ChannelRegistry channels) {
        InboxMessage message = Objects.requireNonNull(subject.reopened());
        RowChange conflict = new CopyRule(
                        InboxSession.of(Context.getCommandContext()),
                        message,
                        subject.channel().config().equivalentEvents(message.eventKey()))
                .conflict(
                        channels.predecessors(message.channel()),
                        SuspectedCopies.suspectsResends(subject.channel().config(), message.eventKey()));
        return conflict == null
                ? null
                : Outcome.undelivered(Reason.DUPLICATE_CONFLICT, Objects.requireNonNull(conflict.error()));
    }

    /** Delivery is atomic, so the other receivers wait too. */
    private static @Nullable Undelivered notReady(Subject subject, Target target, Receivers receivers) {
        if (receivers.isSuspended(target.to())) {
            long active = subject.found().targets().stream()
                    .filter(each -> !receivers.isSuspended(each.to()))
                    .count();
            String who = Receivers.execution(target.to()) == null ? "A process definition" : "A receiver";
            String others =
                    active == 0 ? "" : " and holds up " + active + " active receiver" + (active == 1 ? "" : "s");
            String text = who + " is suspended" + others + ": "
                    + receivers.details(target.to()).describe() + ". Its activation wakes the message";
            Detail detail = active > 0 ? Detail.HOLDS_UP_OTHERS : Detail.NONE;
            return new Undelivered(
                    Reason.SUSPENDED, ErrorText.of(text), target.route().awaited(), detail);
        } else if (receivers.hasUnsentRequest(target.to())) {
            String text = "Its receiver has not sent its request yet: "
                    + receivers.details(target.to()).describe()
                    + ". The message is delivered when the task's send job succeeds";
            return new Undelivered(
                    Reason.NO_MATCH, ErrorText.of(text), target.route().awaited(), Detail.RECEIVER_PENDING);
        }
        return null;
    }
}
