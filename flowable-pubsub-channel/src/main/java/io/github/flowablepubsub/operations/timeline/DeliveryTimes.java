package io.github.flowablepubsub.operations.timeline;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Comparators;
import com.google.common.collect.ListMultimap;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.store.ProgressMapper.Run;
import io.github.flowablepubsub.store.Triggered;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.StartEvent;
import org.jspecify.annotations.Nullable;

/**
 * Dates the deliveries to one instance, so that each precedes the steps that it ran. A row's {@code FINISHED_AT_} does
 * not suffice: on MySQL and MariaDB it is the end of the delivery's transaction, and elsewhere the start.
 */
final class DeliveryTimes {
    private final ActivityHistory history;
    private final Map<String, List<Instant>> triggersByActivity = new HashMap<>();
    private final ListMultimap<String, Instant> deliveriesByActivity = ArrayListMultimap.create();

    /**
     * Prepares to date the deliveries of a timeline's messages.
     *
     * @param triggered the receivers of these messages, by row id
     */
    DeliveryTimes(ActivityHistory history, Collection<InboxMessage> messages, Map<Long, Triggered> triggered) {
        this.history = history;
        for (InboxMessage message : messages) {
            for (Triggered.Receiver receiver :
                    triggered.getOrDefault(message.id(), Triggered.NONE).receivers()) {
                if (receiver.activity() != null
                        && receiver.instance().equals(history.instance().id())) {
                    deliveriesByActivity.put(receiver.activity(), stored(message));
                }
            }
        }
    }

    static Instant stored(InboxMessage message) {
        return Objects.requireNonNullElse(message.finishedAt(), message.receivedAt())
                .toInstant();
    }

    /**
     * Returns when a message triggered the instance, or the stored time if the engine's history shows no earlier one.
     *
     * @param activity null if a look-up has delivered the message
     */
    Instant of(InboxMessage message, @Nullable String activity) {
        Instant stored = stored(message);
        // A delivered row keeps the end of its delivery in NEXT_ATTEMPT_.
        Instant end =
                message.nextAttempt() == null ? stored : message.nextAttempt().toInstant();
        if (stored.isBefore(end)) {
            return stored;
        }
        Instant triggered = triggerOf(activity, stored, end);
        return triggered == null || triggered.isBefore(message.receivedAt().toInstant())
                ? stored
                : Comparators.min(triggered, stored);
    }

    /** Returns when the instance started if this delivery started it; otherwise null. */
    @Nullable
    Instant startCausedBy(Timeline.Delivered delivery) {
        Instant started = history.instance().started();
        if (delivery.activity() != null) {
            return isProcessStart(node(delivery.activity())) ? started : null;
        }
        // Only the times can show that a look-up has started the instance, or that a case was started.
        return started != null && !started.isBefore(delivery.at().truncatedTo(ChronoUnit.MILLIS)) ? started : null;
    }

    private static boolean isProcessStart(@Nullable FlowNode node) {
        return node instanceof StartEvent && !Bpmn.isListener(node);
    }

    private @Nullable FlowNode node(@Nullable String activity) {
        return history.nodes().stream()
                .filter(each -> Objects.equals(activity, each.getId()))
                .findFirst()
                .orElse(null);
    }

    /**
     * Pairs an activity's deliveries with its triggers in order, because the app's clock may differ from the
     * database's. If their numbers differ, returns the last trigger up to the delivery's end.
     */
    private @Nullable Instant triggerOf(@Nullable String activity, Instant stored, Instant end) {
        List<Instant> triggers = triggersByActivity.computeIfAbsent(
                activity, id -> triggers(id).sorted().toList());
        List<Instant> deliveries =
                deliveriesByActivity.get(activity).stream().sorted().toList();
        if (activity != null && deliveries.size() == triggers.size()) {
            return triggers.get(deliveries.indexOf(stored));
        }
        return triggers.stream()
                .filter(at -> !at.isAfter(end))
                .max(Instant::compareTo)
                .orElse(null);
    }

    private Stream<Instant> triggers(@Nullable String activity) {
        Stream<Instant> start = Stream.ofNullable(history.instance().started());
        if (activity == null && !history.runs().isEmpty()) {
            return Stream.concat(
                    start,
                    history.runs().stream()
                            .skip(1)
                            .filter(Run::firstOfTransaction)
                            .map(Run::started));
        }
        FlowNode node = node(activity);
        if (node == null) {
            return Stream.empty();
        } else if (StepHistory.isSequential(node)) {
            // The last run has a delete reason, so it is not among the completions.
            return history.runs().stream()
                    .filter(run -> run.activity().equals(activity))
                    .map(Run::ended)
                    .filter(Objects::nonNull);
        }
        return isProcessStart(node) ? start : history.completions(node);
    }
}
