package io.github.flowablepubsub.operations.timeline;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.Sends;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.operations.instances.SendQuery;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.OutboxIds;
import io.github.flowablepubsub.store.ProgressMapper;
import io.github.flowablepubsub.store.ProgressMapper.ActivityTable;
import io.github.flowablepubsub.store.SendReceipt;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.flowable.bpmn.model.SendEventServiceTask;

/**
 * Builds the timeline entries for an instance's send tasks, which show whether Pub/Sub confirmed each published event.
 * Use within a transaction.
 */
final class SendHistory {
    private final ProgressMapper mapper;
    private final Definitions definitions;
    private final SendQuery sends;
    private final List<Sends.Send> unsent;

    /** Creates a history that omits the send task executions whose jobs are listed in {@code unsent}. */
    SendHistory(InboxSession session, Definitions definitions, SendQuery sends, List<Sends.Send> unsent) {
        this.mapper = session.progress();
        this.definitions = definitions;
        this.sends = sends;
        this.unsent = unsent;
    }

    List<Timeline.Entry> of(String instance, boolean running) {
        Set<String> receipts = new HashSet<>();
        ActivityTable table = running ? ActivityTable.ACT_RU_ACTINST : ActivityTable.ACT_HI_ACTINST;
        return Lists.reverse(mapper.sendRuns(table, instance, TimelineSearch.MAX_ENTRIES)).stream()
                .filter(run -> !isTakenOver(run, receipts))
                .flatMap(run -> entry(instance, run).stream())
                .toList();
    }

    /** A task that a migration has restarted keeps its receipt. Parallel sends can have equal ones, but no older ones. */
    private static boolean isTakenOver(ProgressMapper.SendRun run, Set<String> earlier) {
        return SendReceipt.parse(run.assignee())
                .filter(receipt -> !earlier.add(run.activity() + " " + run.assignee())
                        && receipt.at().isBefore(run.started()))
                .isPresent();
    }

    private Optional<Timeline.Entry> entry(String instance, ProgressMapper.SendRun run) {
        if (!(definitions.element(run.definition(), run.activity()).orElse(null)
                instanceof SendEventServiceTask model)) {
            return Optional.empty();
        }
        String event = model.getEventType();
        SendReceipt receipt = SendReceipt.parse(run.assignee()).orElse(null);
        if (receipt != null && isInOutbox(run)) {
            return Optional.empty();
        } else if (receipt != null) {
            return Optional.of(new Timeline.Sent(receipt.at(), receipt.channels(), event, instance, run.activity()));
        }
        SendQuery.Task task = sends.task(run.definition(), run.activity()).orElse(null);
        if (task == null || isOutstanding(run)) {
            return Optional.empty();
        }
        // Earlier releases did not record Pub/Sub's confirmation. Infer it for a plain send task, which completes only
        // after Pub/Sub has confirmed its event.
        boolean completesByConfirmation = !task.awaitsReply()
                && model.getSkipExpression() == null
                && !task.channel().contains("{");
        if (completesByConfirmation && run.completed() != null) {
            return Optional.of(new Timeline.Sent(run.completed(), task.channel(), event, instance, run.activity()));
        }
        return Optional.of(new Timeline.Unconfirmed(run.started(), event, instance, run.activity()));
    }

    /** A synchronous send gets its receipt before it is published. */
    private boolean isInOutbox(ProgressMapper.SendRun run) {
        return unsent.stream()
                .anyMatch(send -> OutboxIds.rowOf(send.job()) != null
                        && send.execution().equals(run.execution())
                        && send.activity().equals(run.activity()));
    }

    private boolean isOutstanding(ProgressMapper.SendRun run) {
        return run.ended() == null
                && unsent.stream().anyMatch(send -> send.execution().equals(run.execution()));
    }
}
