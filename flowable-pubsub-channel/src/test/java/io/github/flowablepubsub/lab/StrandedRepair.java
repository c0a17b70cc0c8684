package io.github.flowablepubsub.lab;

import io.github.flowablepubsub.testdb.Database;
import java.util.List;
import org.flowable.bpmn.model.BoundaryEvent;
import org.flowable.bpmn.model.EndEvent;
import org.flowable.bpmn.model.SubProcess;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.persistence.entity.ExecutionEntityManager;
import org.flowable.engine.impl.util.CommandContextUtil;

/** The steps of the manual's entry "An instance is stranded". */
public final class StrandedRepair {
    private StrandedRepair() {}

    /** Returns the ids of the scopes that the manual's query finds. */
    public static List<String> find(Database database) {
        return database.strings(query());
    }

    /** Moves the tokens that the manual's query finds at joins to the end event {@code cancelled}, scope by scope. */
    public static void repairJoins(Database database, RuntimeService runtimeService) {
        String rows = " from (" + query() + ") found where JOIN_ID is not null";
        for (String scope : database.strings("select distinct SCOPE_ID" + rows)) {
            String ofScope = rows + " and SCOPE_ID = '" + scope + "'";
            repairJoin(
                    runtimeService,
                    database.strings("select PROC_INST_ID_" + ofScope).get(0),
                    database.strings("select TOKEN_ID" + ofScope));
        }
    }

    /** Contains the documented snippet verbatim. */
    public static void repairJoin(RuntimeService runtimeService, String instanceId, List<String> idsAtJoin) {
        runtimeService
                .createChangeActivityStateBuilder()
                .processInstanceId(instanceId)
                .moveExecutionsToSingleActivityId(idsAtJoin, "cancelled")
                .changeState();
    }

    public static String query() {
        return Manual.block("docs/troubleshooting.md", "sql: without-token");
    }

    /** Contains the documented snippet verbatim. */
    public static void repair(ManagementService managementService, String scopeId) {
        managementService.executeCommand(context -> {
            ExecutionEntityManager executions = CommandContextUtil.getExecutionEntityManager(context);
            ExecutionEntity scope = executions.findById(scopeId);
            for (ExecutionEntity child : executions.findChildExecutionsByParentExecutionId(scopeId)) {
                if (child.isEventScope()) {
                    executions.deleteExecutionAndRelatedData(child, null, false);
                } else if (!(child.getCurrentFlowElement() instanceof BoundaryEvent event
                        && event.getAttachedToRefId().equals(scope.getActivityId()))) {
                    throw new IllegalArgumentException(scopeId + " has a token");
                }
            }
            ExecutionEntity ending = scope;
            if (!scope.isProcessInstanceType()) {
                // Flowable leaves a sub-process only when a token ends in it.
                EndEvent end = new EndEvent();
                end.setId("repair");
                end.setParentContainer((SubProcess) scope.getCurrentFlowElement());
                ending = executions.createChildExecution(scope);
                ending.setCurrentFlowElement(end);
            }
            CommandContextUtil.getAgenda(context).planEndExecutionOperation(ending);
            return null;
        });
    }
}
