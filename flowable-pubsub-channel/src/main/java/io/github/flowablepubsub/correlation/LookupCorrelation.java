package io.github.flowablepubsub.correlation;

import io.github.flowablepubsub.channel.DelegateExpressions;
import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.pipeline.EventDefinitions;
import io.github.flowablepubsub.pipeline.ParsedMessage;
import io.github.flowablepubsub.pipeline.ReadResult;
import io.github.flowablepubsub.store.Triggered;
import io.github.flowablepubsub.support.Texts;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.jspecify.annotations.Nullable;

/** Correlates messages by the {@link ReceiverLookup} that their channel names. */
final class LookupCorrelation implements Correlation {

    private final DelegateExpressions beans;
    private final EventDefinitions definitions;

    LookupCorrelation(DelegateExpressions beans, EventDefinitions definitions) {
        this.beans = beans;
        this.definitions = definitions;
    }

    @Override
    public Trigger findAndLock(PendingMessage pending, InstanceLocks locks, Runnable beforeApplicationCode) {
        ParsedMessage message = pending.parsed();
        ReadResult reading = readWithCurrentDefinitions(message);
        if (!(reading instanceof ReadResult.Events read)) {
            return isNext -> isNext.getAsBoolean() ? Outcome.withoutEvents(reading) : new Outcome.NotNext();
        }
        beforeApplicationCode.run();
        List<Delivery> deliveries = InstanceLocks.search(
                () -> find(message, read.events()), found -> locks.lockProcessInstances(instances(found)));
        if (deliveries.isEmpty()) {
            // An early message overtakes nothing, so the look-up is not asked about the older ones.
            return isNext -> early(message.channel(), read);
        }
        return isNext -> isNext.getAsBoolean() ? deliver(deliveries) : new Outcome.NotNext();
    }

    private ReadResult readWithCurrentDefinitions(ParsedMessage message) {
        ReadResult reading = message.result();
        if (reading instanceof ReadResult.Events) {
            return reading;
        }
        definitions.refresh();
        return message.result();
    }

    /** Returns the delivery of each event. Returns none if any event is early, because delivery is all or nothing. */
    private List<Delivery> find(ParsedMessage message, List<EventInstance> events) {
        ReceiverLookup lookup = bean(message.channel());
        EntityChanges before = EntityChanges.ofCurrentCommand();
        List<Delivery> deliveries = new ArrayList<>();
        Set<String> instances = new HashSet<>();
        for (EventInstance event : events) {
            Optional<Delivery> found = lookup.find(new OfferedMessage(event, message.incoming()));
            if (!EntityChanges.ofCurrentCommand().equals(before)) {
                throw new LookupMistakeException("The look-up " + name(message.channel())
                        + " changed an instance, and was rolled back. A look-up must only read, because it is called"
                        + " again: move the change into the action of Delivery.to or Delivery.of");
            } else if (Objects.isNull(found)) {
                throw new LookupMistakeException("The look-up " + name(message.channel())
                        + " returned null. Return Optional.empty() if the message is early");
            } else if (found.isEmpty()) {
                return List.of();
            }
            String instance = found.get().processInstanceId();
            if (instance != null && !instances.add(instance)) {
                // Both look-ups saw the instance before either action, so the second action may skip a wait.
                throw new LookupMistakeException("The look-up " + name(message.channel())
                        + " found the same instance for two events of one message. Publish the events one by one, or"
                        + " handle them as one event");
            }
            deliveries.add(found.get());
        }
        return deliveries;
    }

    private ReceiverLookup bean(RegisteredChannel channel) {
        try {
            return beans.find(channel.id().key(), expression(channel), ReceiverLookup.class);
        } catch (RuntimeException e) {
            throw new FlowableException(
                    "The look-up " + name(channel) + " of channel " + channel.id() + " can't be called", e);
        }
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

    private static Undelivered early(RegisteredChannel channel, ReadResult.Events read) {
        Undelivered early = Outcome.polled("The look-up " + name(channel) + " found no receiver");
        String hint = read.hint();
        return hint == null ? early : early.withHint(hint);
    }

    private static Outcome deliver(List<Delivery> deliveries) {
        deliveries.forEach(delivery -> delivery.action().run());
        EndedBranches.updateTheirScopes();
        return new Outcome.Delivered(new Triggered(instances(deliveries).stream()
                .map(instance -> new Triggered.Receiver(instance, null))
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
            return !find(older.parsed(), read.events()).isEmpty();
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
