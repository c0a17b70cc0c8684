package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.lab.Models;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.runtime.Execution;
import org.flowable.engine.runtime.ProcessInstance;
import org.flowable.engine.runtime.ProcessInstanceQuery;
import org.flowable.task.api.Task;

/** A seeded process model, and 2 to 10 calls on its orders. The journal names no ids, so that two runs compare. */
final class GeneratedAction {

    private static final List<String> ORDERS = List.of("a", "b");

    private final ProcessEngine engine;
    private final RuntimeService runtime;
    private final TaskService tasks;
    private final int seed;
    private final List<String> journal = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();

    /** The lists that the action has read or set, and goes on changing. */
    private final List<List<Integer>> copies = new ArrayList<>();

    private final String deployment;

    /** Whether a call has failed after one of its steps, as a called process does under a suspended caller. */
    boolean caughtHalfDoneCall;

    /** Deploys the model, which calls {@link #step} through the bean {@code step}. */
    GeneratedAction(ProcessEngine engine, int seed) {
        this.engine = engine;
        this.runtime = engine.getRuntimeService();
        this.tasks = engine.getTaskService();
        this.seed = seed;
        deployment = engine.getRepositoryService()
                .createDeployment()
                .addString("order.bpmn20.xml", new GeneratedOrderProcess(seed).xml())
                .addString("called.bpmn20.xml", GeneratedOrderProcess.CALLED)
                .deploy()
                .getId();
    }

    /** A step's change in place is saved. This one gives the same result in any order of parallel steps. */
    void step(DelegateExecution execution) {
        if (execution.getVariable("items") instanceof List<?> items) {
            items.removeIf(item -> (Integer) item % 2 == 1);
        }
        steps.add(execution.getProcessInstanceBusinessKey() + " " + execution.getCurrentActivityId() + " "
                + execution.getVariable("x") + " " + execution.getVariable("items"));
    }

    String start(String order) {
        runtime.startProcessInstanceByKey(
                "order", order, Map.of("x", 0, "items", new ArrayList<>(List.of(1, 2, 3)), "left", order.equals("a")));
        return "started";
    }

    void run() {
        SplittableRandom random = new SplittableRandom(-seed);
        for (int calls = random.nextInt(2, 11); calls > 0; calls--) {
            String order = random.nextInt(4) == 0 ? "b" : "a";
            note(order + ": " + call(order, random.split()));
            if (!copies.isEmpty() && random.nextBoolean()) {
                copies.get(random.nextInt(copies.size())).add(random.nextInt(100));
            }
        }
    }

    /** Parallel steps have no fixed order, so the steps of one call are sorted. */
    private void note(String answer) {
        journal.add(answer + " " + sorted(steps, step -> step));
        steps.clear();
    }

    private String call(String order, SplittableRandom random) {
        ProcessInstance instance = instanceOf(order);
        if (instance == null) {
            return start(order);
        }
        String id = instance.getId();
        int kind = random.nextInt(20);
        try {
            switch (kind) {
                case 0 -> runtime.setVariable(id, "x", random.nextInt(100));
                case 1 -> runtime.setVariable(id, "x", hold(new ArrayList<>(List.of(random.nextInt(100)))));
                case 2 -> runtime.removeVariable(id, "x");
                case 3 -> runtime.deleteProcessInstance(id, "cancelled");
                case 4 -> {
                    if (instance.isSuspended()) {
                        runtime.activateProcessInstanceById(id);
                    } else {
                        runtime.suspendProcessInstanceById(id);
                    }
                }
                case 5 -> {
                    return runtime.getVariable(id, "x") + ", suspended: "
                            + runtime.createProcessInstanceQuery()
                                    .processInstanceId(id)
                                    .suspended()
                                    .list()
                                    .size();
                }
                case 6 -> {
                    return stateOf(order);
                }
                case 7, 8 -> hold(runtime.getVariable(id, "items")).add(random.nextInt(100));
                case 9 -> hold(runtime.getVariables(id).get("items")).clear();
                case 10 -> runtime.setVariable(id, "items", copies.isEmpty() ? hold(new ArrayList<>()) : copies.get(0));
                default -> {
                    return advance(id, random);
                }
            }
            return "call " + kind;
        } catch (FlowableException e) {
            caughtHalfDoneCall |= !steps.isEmpty();
            return "call " + kind + " refused with " + e.getClass().getSimpleName();
        }
    }

    @SuppressWarnings("unchecked")
    private List<Integer> hold(Object list) {
        copies.add((List<Integer>) list);
        return (List<Integer>) list;
    }

    private String advance(String instance, SplittableRandom random) {
        // A trigger before the token's job is wrong in a subscriber too.
        List<Execution> waiting = tokensOf(instance).stream()
                .filter(token -> token.getActivityId().matches("(receive|message|signal|task).*"))
                .filter(token ->
                        !((ExecutionEntity) token).isMultiInstanceRoot() && ((ExecutionEntity) token).isActive())
                .filter(token -> engine.getManagementService()
                                .createJobQuery()
                                .executionId(token.getId())
                                .count()
                        == 0)
                .sorted(Comparator.comparing(Execution::getActivityId))
                .toList();
        if (waiting.isEmpty()) {
            return "nothing waits";
        }
        Execution token = waiting.get(random.nextInt(waiting.size()));
        Map<String, Object> variables = random.nextBoolean() ? Map.of("x", random.nextInt(100)) : Map.of();
        switch (token.getActivityId().replaceAll("\\d", "")) {
            case "receive" -> runtime.trigger(token.getId(), variables);
            case "message" -> runtime.messageEventReceived(Models.MESSAGE, token.getId(), variables);
            case "signal" -> runtime.signalEventReceived("go", token.getId(), variables);
            default -> {
                return workOn(tasks.createTaskQuery().executionId(token.getId()).singleResult(), random);
            }
        }
        return "moved " + token.getActivityId();
    }

    private String workOn(Task task, SplittableRandom random) {
        String user = random.nextBoolean() ? "sales" : "audit";
        switch (random.nextInt(4)) {
            case 0 -> tasks.claim(task.getId(), user);
            case 1 -> {
                task.setAssignee(user);
                tasks.saveTask(task);
            }
            default -> tasks.complete(task.getId());
        }
        task.setAssignee("nobody"); // never saved
        return "tasks of sales: "
                + tasks.createTaskQuery()
                        .taskId(task.getId())
                        .taskAssignee("sales")
                        .list()
                        .size();
    }

    /** Runs the due jobs, removes the orders, and returns the journal with the final state. */
    List<String> finish() {
        ORDERS.forEach(order -> note(stateOf(order)));
        var jobs = engine.getManagementService();
        while (jobs.createJobQuery().count() > 0) {
            jobs.executeJob(jobs.createJobQuery().list().get(0).getId());
        }
        ORDERS.forEach(order -> note(stateOf(order)));
        var history = engine.getHistoryService();
        note("activities "
                + sorted(
                        history.createHistoricActivityInstanceQuery().list(),
                        activity -> activity.getActivityId() + " " + (activity.getEndTime() != null)));
        note("history of variables "
                + sorted(
                        history.createHistoricVariableInstanceQuery().list().stream()
                                .filter(variable -> variable.getVariableName().matches("x|items"))
                                .toList(),
                        variable -> variable.getVariableName() + " " + variable.getValue()));
        note("timers " + jobs.createTimerJobQuery().count() + ", suspended "
                + jobs.createSuspendedJobQuery().count());
        runtime.createProcessInstanceQuery()
                .processDefinitionKey("order")
                .list()
                .forEach(order -> runtime.deleteProcessInstance(order.getId(), ""));
        engine.getRepositoryService().deleteDeployment(deployment, true);
        return journal;
    }

    String stateOf(String order) {
        long known = engine.getHistoryService()
                .createHistoricProcessInstanceQuery()
                .processInstanceBusinessKey(order)
                .count();
        return order + " known " + known + " times, running: "
                + sorted(
                        query(order).list(),
                        instance -> sorted(tokensOf(instance.getId()), Execution::getActivityId)
                                + " " + new TreeMap<>(runtime.getVariables(instance.getId()))
                                + sorted(
                                        tasks.createTaskQuery()
                                                .processInstanceId(instance.getId())
                                                .list(),
                                        task -> task.getTaskDefinitionKey() + " " + task.getAssignee()));
    }

    private ProcessInstance instanceOf(String order) {
        return query(order).singleResult();
    }

    private ProcessInstanceQuery query(String order) {
        return runtime.createProcessInstanceQuery().processInstanceBusinessKey(order);
    }

    private List<Execution> tokensOf(String instance) {
        return runtime.createExecutionQuery()
                .rootProcessInstanceId(instance)
                .onlyChildExecutions()
                .list();
    }

    private static <T> List<String> sorted(List<T> items, Function<T, String> text) {
        return items.stream().map(text).sorted().toList();
    }
}
