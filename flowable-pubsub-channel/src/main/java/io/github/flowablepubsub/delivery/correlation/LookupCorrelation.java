package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.channel.DelegateExpressions;
import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.pipeline.EventDefinitions;
import io.github.flowablepubsub.channel.pipeline.ParsedMessage;
import io.github.flowablepubsub.channel.pipeline.ReadResult;
import io.github.flowablepubsub.delivery.correlation.Correlation.Trigger;
import io.github.flowablepubsub.delivery.correlation.Outcome.Detail;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.guard.LookupCalls;
import io.github.flowablepubsub.guard.LookupMistakeException;
import io.github.flowablepubsub.guard.PendingContinuations;
import io.github.flowablepubsub.guard.Tokens;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.FailureText;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.Triggered;
import io.github.flowablepubsub.support.Texts;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.jspecify.annotations.Nullable;

/** Correlates messages by the {@link ReceiverLookup} that their channel names. */
final class LookupCorrelation implements Correlation {

    /**
     * What the look-up has found for a message.
     *
     * @param deliveries one for each event; none if any event is early, because delivery is all or nothing
     * @param pendingAt the activity whose asynchronous job makes the message early; null in any other case
     * @param calls knows what the look-up has read, and runs the actions
     */
    private record Answer(List<Delivery> deliveries, @Nullable String pendingAt, LookupCalls calls) {}

    private final DelegateExpressions beans;
    private final EventDefinitions definitions;
    private final Tokens tokens;
    private final TriggerChecks checks;

    LookupCorrelation(
            DelegateExpressions beans, EventDefinitions definitions, Receivers receivers, TriggerChecks checks) {
        this.beans = beans;
        this.definitions = definitions;
        this.tokens = new StoredTokens(receivers);
        this.checks = checks;
    }

    @Override
    public Trigger findAndLock(PendingMessage pending, InstanceLocks locks, Runnable beforeApplicationCode) {
        ParsedMessage message = pending.parsed();
        ReadResult reading = readWithCurrentDefinitions(message);
        if (!(reading instanceof ReadResult.Events read)) {
            return turn -> turn.isNext() ? Outcome.withoutEvents(reading) : new Outcome.NotNext();
        }
        beforeApplicationCode.run();
        Answer answer = InstanceLocks.search(
                () -> find(message, read.events()), found -> locks.lockProcessInstances(instances(found.deliveries())));
        if (answer.deliveries().isEmpty()) {
            // An early message overtakes nothing, so the look-up is not asked about the older ones.
            return turn -> early(message.channel(), read, answer);
        }
        return turn -> turn.isNext() ? deliver(pending, answer, locks, beforeApplicationCode) : new Outcome.NotNext();
    }

    private ReadResult readWithCurrentDefinitions(ParsedMessage message) {
        ReadResult reading = message.result();
        if (reading instanceof ReadResult.Events) {
            return reading;
        }
        definitions.refresh();
        return message.result();
    }

    private Answer find(ParsedMessage message, List<EventInstance> events) {
        return RunningLookup.ofCurrentCommand().run(expression(message.channel()), () -> askAboutEach(message, events));
    }

    private Answer askAboutEach(ParsedMessage message, List<EventInstance> events) {
        ReceiverLookup lookup = bean(message.channel());
        List<Delivery> deliveries = new ArrayList<>();
        Set<String> instances = new HashSet<>();
        LookupCalls calls = newCalls(message);
        for (EventInstance event : events) {
            PendingContinuations continuations = new PendingContinuations(tokens);
            Optional<Delivery> found = ask(lookup, message, event, calls, continuations::noteAll);
            if (found.isEmpty()) {
                return new Answer(List.of(), null, calls);
            }
            String instance = found.get().processInstanceId();
            if (instance != null && !instances.add(instance)) {
                // Both look-ups saw the instance before either action, so the second action may skip a wait.
                throw new LookupMistakeException(FailureText.lookup(expression(message.channel()))
                        + " found the same instance for two events of one message. Publish the events one by one, or"
                        + " handle them as one event");
            }
            String pendingAt = instance == null
                    ? null
                    : continuations.activityToWaitFor(
                            instance,
                            hiding -> mayFindAgain(
                                    instance, () -> ask(lookup, message, event, newCalls(message), hiding)));
            if (pendingAt != null) {
                return new Answer(List.of(), pendingAt, calls);
            }
            deliveries.add(found.get());
        }
        return new Answer(deliveries, null, calls);
    }

    private LookupCalls newCalls(ParsedMessage message) {
        return new LookupCalls(expression(message.channel()), tokens);
    }

    /** A look-up that throws when tokens are hidden from it gives no answer, so waiting is the safe choice. */
    private static boolean mayFindAgain(String instance, Supplier<Optional<Delivery>> question) {
        try {
            return question.get()
                    .filter(found -> instance.equals(found.processInstanceId()))
                    .isPresent();
        } catch (LookupMistakeException e) {
            throw e;
        } catch (RuntimeException e) {
            return true;
        }
    }

    private static Optional<Delivery> ask(
            ReceiverLookup lookup,
            ParsedMessage message,
            EventInstance event,
            LookupCalls calls,
            UnaryOperator<@Nullable Object> onResult) {
        Optional<Delivery> found =
                calls.ask(() -> lookup.find(new OfferedMessage(event, message.incoming())), onResult);
        if (Objects.isNull(found)) {
            throw new LookupMistakeException(FailureText.lookup(expression(message.channel()))
                    + " returned null. Return Optional.empty() if the message is early");
        }
        return found;
    }

    private ReceiverLookup bean(RegisteredChannel channel) {
        return beans.findForDelivery(
                channel.id().key(), "receiverDelegateExpression", expression(channel), ReceiverLookup.class);
    }

    private static String expression(RegisteredChannel channel) {
        return Objects.requireNonNull(channel.config().receiverDelegateExpression());
    }

    private static String name(RegisteredChannel channel) {
        return Texts.printable(expression(channel));
    }

    private static List<String> instances(List<Delivery> deliveries) {
        return deliveries.stream()
                .map(Delivery::processInstanceId)
                .filter(Objects::nonNull)
                .toList();
    }

    private static Undelivered early(RegisteredChannel channel, ReadResult.Events read, Answer answer) {
        ErrorText error = ErrorText.of("The look-up " + name(channel) + " found no receiver");
        Undelivered early = new Undelivered(Reason.NO_MATCH, error, null, Detail.POLLED);
        String hint = answer.pendingAt() == null
                ? read.hint()
                : "The asynchronous job at activity " + Texts.printable(answer.pendingAt()) + " must finish first";
        return hint == null ? early : early.withHint(hint);
    }

    private Outcome deliver(PendingMessage message, Answer answer, InstanceLocks locks, Runnable beforeAction) {
        Outcome objection = checks.beforeLookupAction(message, instances(answer.deliveries()), locks);
        if (objection != null) {
            return objection;
        }
        Runnable afterCall = () -> UnlockedBranches.check(locks);
        for (Delivery delivery : answer.deliveries()) {
            beforeAction.run();
            answer.calls().act(delivery.action(), afterCall);
        }
        return new Outcome.Delivered(new Triggered(instances(answer.deliveries()).stream()
                .map(instance -> locks.callers().ofProcess(instance).triggeredAt(null))
                .toList()));
    }

    /**
     * {@inheritDoc}
     *
     * @throws OlderLookupFailedException if the look-up fails
     */
    @Override
    public boolean hasReceiver(PendingMessage older) {
        if (!(older.parsed().result() instanceof ReadResult.Events read)) {
            return false;
        }
        try {
            return !find(older.parsed(), read.events()).deliveries().isEmpty();
        } catch (RuntimeException | Error e) {
            throw new OlderLookupFailedException(e);
        }
    }

    /** Only the look-up can tell, and it is called only in a delivery attempt, where the delivery timeout applies. */
    @Override
    public @Nullable Reason reasonToWait(PendingMessage message) {
        return message.parsed().result() instanceof ReadResult.Events ? null : Reason.NO_MATCH;
    }

    /** A receiver may have appeared since the message was last offered, so the message gets a last attempt. */
    @Override
    public boolean mayHaveHadReceiverAt(ParsedMessage message, OffsetDateTime time) {
        return true;
    }
}
