package io.github.flowablepubsub.delivery.correlation;

import com.google.common.collect.Comparators;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelPolicy.OnLeftover;
import io.github.flowablepubsub.delivery.correlation.Fanout.Target;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.delivery.correlation.TriggerChecks.Subject;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.LeftoverMapper.Neighbour;
import io.github.flowablepubsub.store.Recheck;
import io.github.flowablepubsub.store.RowChange.WaitTimes;
import io.github.flowablepubsub.store.Triggered;
import io.github.flowablepubsub.support.Texts;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.flowable.bpmn.model.Process;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.util.ProcessDefinitionUtil;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * Parks a message that an earlier instance with the same key may have left in the buffer. All of these must hold:
 *
 * <ol>
 *   <li>The message was buffered before its receiver's root instance began.
 *   <li>An earlier instance of that process got a message with its key.
 *   <li>The message was not published after the one that started the new instance.
 * </ol>
 *
 * <p>It judges by the inbox's rows, so it sees no further back than they are kept.
 */
record Leftovers(Receivers receivers) {

    @Nullable
    Undelivered check(Subject subject, Target target) {
        InboxRow row = subject.row();
        ChannelConfig channel = subject.channel().config();
        EventSubscription to = target.to();
        WaitTimes buffered = row == null ? null : row.buffered();
        if (row == null || buffered == null || !appliesTo(row, channel) || to.getExecutionId() == null) {
            return null; // a start event and a case have no execution
        }
        ExecutionEntity waiting = receivers.waitingExecution(to);
        ExecutionEntity root = waiting == null ? null : waiting.getRootProcessInstance();
        if (waiting == null || root == null) {
            return null;
        }
        // Read before the query's time, so that a slow query can't hide a leftover by making the instance seem older.
        Duration age = ageOf(root);
        List<Neighbour> rows = InboxSession.of(Context.getCommandContext()).neighbours(row, root.getId());
        if (rows.stream().allMatch(each -> each.reached(root.getId()))) {
            return null;
        }
        Neighbour first = rows.stream()
                .filter(each -> each.reached(root.getId()) || each.reached(waiting.getProcessInstanceId()))
                .findFirst()
                .orElse(null);
        OffsetDateTime began = rows.get(0).now().minus(age);
        if (first != null && hasStarted(first, root)) {
            if (isPublishedAfter(row, first)) {
                return null; // it has only overtaken its start
            }
            began = first.deliveredAt();
        } else if (first != null) {
            began = Comparators.min(began, first.deliveredAt()); // the engine's clock may be set or skewed
        }
        // A message may begin to wait anew at any time. Only an operator's retry of a leftover makes it a new one.
        OffsetDateTime since = row.recheck() == Recheck.NEW_COPIES ? buffered.since() : row.receivedAt();
        return since.isBefore(began)
                ? earlierUse(rows, began, channel, root, waiting)
                        .map(earlier -> leftover(row, to, earlier))
                        .orElse(null)
                : null;
    }

    private static boolean appliesTo(InboxRow row, ChannelConfig channel) {
        return row.correlationKey() != null
                && !channel.isBroadcast(row.eventKey())
                && channel.policy(row.eventKey()).parking().onLeftover() == OnLeftover.PARK;
    }

    /**
     * Returns the last delivery to an earlier instance of the receiver's process. Another leftover stands in for it,
     * because a long run of leftovers hides that delivery from the query.
     */
    private static Optional<Neighbour> earlierUse(
            List<Neighbour> rows,
            OffsetDateTime began,
            ChannelConfig channel,
            ExecutionEntity root,
            ExecutionEntity waiting) {
        return rows.stream()
                .filter(each -> !each.isLeftover() && each.deliveredAt().isBefore(began))
                .filter(each -> channel.correlation() == null
                        ? receives(root, each) || receives(waiting, each)
                        : each.channelKey().equals(channel.key())) // such a channel serves one process
                .max(Comparator.comparing(Neighbour::deliveredAt))
                .or(() -> rows.stream().filter(Neighbour::isLeftover).findFirst());
    }

    private Undelivered leftover(InboxRow row, EventSubscription to, Neighbour earlier) {
        String fate = earlier.isLeftover()
                ? "is a leftover too"
                : "went to the earlier instance " + earlier.receivers().get(0).instance();
        return Outcome.undelivered(
                Reason.LEFTOVER,
                ErrorText.of("It was buffered before its receiver began: "
                        + receivers.details(to).describe()
                        + ". Row " + earlier.id() + " with the same key " + fate + ". If all messages of event "
                        + Texts.printable(row.eventKey())
                        + " are meant for the next instance, set policy.parking.onLeftover to deliver for that event"));
    }

    /** The messages of a batch share their publish time. Their rows then decide, as they do within a lane. */
    private static boolean isPublishedAfter(InboxRow row, Neighbour other) {
        return row.publishedAt().isEqual(other.publishedAt())
                ? row.id() > other.id()
                : row.publishedAt().isAfter(other.publishedAt());
    }

    /** Some Flowable versions record no activity for a start event. */
    private static boolean hasStarted(Neighbour delivery, ExecutionEntity root) {
        return delivery.receivers().stream()
                .filter(each -> each.instance().equals(root.getId()))
                .map(Triggered.Receiver::activity)
                .anyMatch(activity -> activity == null || model(root).getFlowElement(activity) instanceof StartEvent);
    }

    /**
     * Returns whether the execution's model receives the delivery's event at the same activity. That stands in for
     * "the same process", which no row records.
     */
    private static boolean receives(ExecutionEntity execution, Neighbour delivery) {
        return delivery.receivers().stream()
                .map(Triggered.Receiver::activity)
                .anyMatch(activity -> activity == null
                        ? Receivers.startEvents(execution.getProcessDefinitionId())
                                .contains(delivery.eventKey())
                        : delivery.eventKey().equals(Bpmn.event(model(execution).getFlowElement(activity, true))));
    }

    /** The start time is by the engine's clock, so it can't be compared with the database's times. */
    private Duration ageOf(ExecutionEntity instance) {
        return Duration.between(
                instance.getStartTime().toInstant(),
                receivers.engine().getClock().getCurrentTime().toInstant());
    }

    private static Process model(ExecutionEntity execution) {
        return ProcessDefinitionUtil.getProcess(execution.getProcessDefinitionId());
    }
}
