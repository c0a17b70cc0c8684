package io.github.flowablepubsub.operations.timeline;

import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper.InstanceRow;
import io.github.flowablepubsub.store.ProgressMapper;
import org.flowable.bpmn.model.EndEvent;
import org.flowable.bpmn.model.EventSubProcess;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.StartEvent;
import org.jspecify.annotations.Nullable;

/** Reads from the engine's history where a process instance has ended, within a transaction. */
final class Endings {

    private Endings() {}

    /**
     * Returns the end event or interrupting event sub-process that ended an instance. Returns null if the instance was
     * deleted or cancelled, or if the history shows neither.
     */
    static Timeline.@Nullable Ending find(InboxSession session, Definitions definitions, InstanceRow instance) {
        if (instance.status().equals(Timeline.Status.CANCELLED.name())) {
            return null;
        }
        String endEvent = null;
        String subProcess = null;
        for (ProgressMapper.Visit visit :
                session.progress().visits(ProgressMapper.ActivityTable.ACT_HI_ACTINST, instance.id())) {
            FlowElement element =
                    definitions.element(instance.definition(), visit.activity()).orElse(null);
            if (element instanceof EndEvent) {
                endEvent = Bpmn.nameOrId(element);
            } else if (element instanceof StartEvent start && visit.completed() > 0 && interruptsProcess(start)) {
                subProcess = Bpmn.nameOrId(start.getSubProcess());
            }
        }
        return endEvent == null && subProcess == null ? null : new Timeline.Ending(endEvent, subProcess);
    }

    private static boolean interruptsProcess(StartEvent start) {
        return Bpmn.interrupts(start)
                && start.getSubProcess() instanceof EventSubProcess parent
                && parent.getSubProcess() == null;
    }
}
