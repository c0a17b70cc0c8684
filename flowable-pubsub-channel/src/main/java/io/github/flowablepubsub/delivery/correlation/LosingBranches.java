package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.delivery.correlation.Fanout.Target;
import io.github.flowablepubsub.delivery.correlation.Ignored.Code;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.delivery.correlation.TriggerChecks.Subject;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.OutParameter;
import java.util.List;
import java.util.Map;
import org.flowable.bpmn.model.EventGateway;
import org.flowable.bpmn.model.IntermediateCatchEvent;
import org.flowable.bpmn.model.SequenceFlow;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * Parks a message that would erase a variable at an event-based gateway. Flowable applies the out parameters of the
 * losing branches after the winner's, and writes null for a field that the message lacks.
 */
record LosingBranches(Receivers receivers, Findings findings) {

    @Nullable
    Undelivered check(Subject subject, Target target) {
        EventSubscription to = target.to();
        ExecutionEntity waiting = to.getExecutionId() == null ? null : receivers.waitingExecution(to);
        if (!(target.route() instanceof RegistryRoute route)
                || waiting == null
                || !(waiting.getCurrentFlowElement() instanceof IntermediateCatchEvent winner)
                || winner.getIncomingFlows().size() != 1
                || !(winner.getIncomingFlows().get(0).getSourceFlowElement() instanceof EventGateway gateway)
                || findings.isIgnored(Code.LOSING_BRANCH_SETS_VARIABLE, to, gateway.getId())) {
            return null;
        }
        Map<String, @Nullable Object> fields = route.fields();
        List<OutParameter> own = Bpmn.storedOutParameters(winner).toList();
        for (SequenceFlow branch : gateway.getOutgoingFlows()) {
            List<String> erased = Bpmn.storedOutParameters(branch.getTargetFlowElement())
                    .filter(parameter -> !own.contains(parameter) && fields.get(parameter.field()) == null)
                    .map(OutParameter::variable)
                    .filter(variable -> hasValueAfter(own, fields, waiting, variable))
                    .toList();
            if (!erased.isEmpty()) {
                return Outcome.undelivered(
                        Reason.ERASES_VARIABLE,
                        ErrorText.of("The losing branch " + branch.getTargetRef() + " of gateway " + gateway.getId()
                                + " would set variable " + String.join(", ", erased) + " to null: "
                                + receivers.details(to).describe() + ". If the value is no longer needed, "
                                + findings.howToIgnore(Code.LOSING_BRANCH_SETS_VARIABLE, to, gateway.getId())));
            }
        }
        return null;
    }

    /** Reads the variables of the branches' common scope, which Flowable loads anyway to write the null. */
    private static boolean hasValueAfter(
            List<OutParameter> own, Map<String, @Nullable Object> fields, ExecutionEntity waiting, String variable) {
        return own.stream()
                .filter(parameter -> parameter.variable().equals(variable))
                .reduce((earlier, later) -> later)
                .map(parameter -> fields.get(parameter.field()) != null)
                .orElseGet(() -> waiting.getParent().getVariable(variable) != null);
    }
}
