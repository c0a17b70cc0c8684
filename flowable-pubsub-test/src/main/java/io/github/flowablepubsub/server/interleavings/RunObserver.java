package io.github.flowablepubsub.server.interleavings;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.flowable.common.engine.api.delegate.event.AbstractFlowableEventListener;
import org.flowable.common.engine.api.delegate.event.FlowableEngineEventType;
import org.flowable.common.engine.api.delegate.event.FlowableEntityEvent;
import org.flowable.common.engine.api.delegate.event.FlowableEvent;
import org.flowable.common.engine.impl.cfg.TransactionState;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.delegate.event.FlowableActivityEvent;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.impl.util.ProcessDefinitionUtil;
import org.flowable.engine.runtime.ProcessInstance;
import org.flowable.eventsubscription.api.EventSubscription;
import org.flowable.job.api.Job;
import org.flowable.task.api.Task;
import org.jspecify.annotations.Nullable;

/** Records what the engine creates, reaches and cancels during one run. Thread safe. */
final class RunObserver extends AbstractFlowableEventListener implements AutoCloseable {

    /** The type of the jobs that deliver an asynchronous signal. Flowable gives them no process instance. */
    static final String SIGNAL_HANDLER = "event";

    /** Ends a loop without a wait state, which would otherwise never return to the run. */
    private static final int MAX_ACTIVITIES = 2_000;

    private static final String ACTIVITIES = RunObserver.class.getName() + ".activities";
    private static final String RUNNING_JOB = RunObserver.class.getName() + ".job";

    /** The job that a command executes, and the code to call whenever the job has completed an activity. */
    private record RunningJob(String id, Runnable afterActivity) {}

    /** An element of the process with this key. */
    record Element(String process, String id) {}

    /**
     * An event subscription of an instance.
     *
     * @param configuration the hash of its correlation values; null if it has none
     * @param root the instance that has called its instance, directly or not; otherwise its own
     */
    record Wait(
            String id, String event, @Nullable String configuration, Element element, String instance, String root) {}

    private final ProcessEngine engine;

    /** The definition id of each instance, oldest first. Includes instances whose start was rolled back. */
    private final Map<String, String> instances = new LinkedHashMap<>();

    /** The ids of the jobs and tasks, oldest first. Their own ids and times do not give a repeatable sequence. */
    private final List<String> created = new ArrayList<>();

    private final List<Job> cancelled = new ArrayList<>();

    /** Has an element once for each committed visit. */
    private final List<Element> reached = new ArrayList<>();

    private final List<Wait> waits = new ArrayList<>();

    private RunObserver(ProcessEngine engine) {
        this.engine = engine;
    }

    static RunObserver listeningTo(ProcessEngine engine) {
        RunObserver observer = new RunObserver(engine);
        engine.getRuntimeService()
                .addEventListener(
                        observer,
                        FlowableEngineEventType.PROCESS_CREATED,
                        FlowableEngineEventType.ENTITY_CREATED,
                        FlowableEngineEventType.JOB_CANCELED,
                        FlowableEngineEventType.ACTIVITY_STARTED,
                        FlowableEngineEventType.ACTIVITY_COMPLETED);
        return observer;
    }

    static void runsJob(CommandContext command, String jobId, Runnable afterActivity) {
        command.addAttribute(RUNNING_JOB, new RunningJob(jobId, afterActivity));
    }

    @Override
    public void onEvent(FlowableEvent event) {
        CommandContext command = Context.getCommandContext();
        if (command == null) {
            return;
        }
        RunningJob running = (RunningJob) command.getAttribute(RUNNING_JOB);
        if (event instanceof FlowableActivityEvent activity && isVisit(activity)) {
            Element element = element(activity.getProcessDefinitionId(), activity.getActivityId());
            Context.getTransactionContext()
                    .addTransactionListener(TransactionState.COMMITTED, unused -> addReached(element));
        }
        if (event.getType() == FlowableEngineEventType.ACTIVITY_COMPLETED) {
            countActivity(command);
            if (running != null) {
                running.afterActivity().run();
            }
        } else if (event instanceof FlowableEntityEvent about) {
            onEntity(about, running);
        }
    }

    private static Element element(String definition, String id) {
        return new Element(ProcessDefinitionUtil.getProcess(definition).getId(), id);
    }

    /** Flowable reports no start for a boundary event, nor for the start event of an event sub-process. */
    private static boolean isVisit(FlowableActivityEvent activity) {
        boolean onlyCompletes =
                Set.of("boundaryEvent", "startEvent").contains(String.valueOf(activity.getActivityType()));
        return onlyCompletes == (activity.getType() == FlowableEngineEventType.ACTIVITY_COMPLETED);
    }

    private synchronized void addReached(Element element) {
        reached.add(element);
    }

    /** Returns the elements that tokens have reached, once for each visit, oldest first. */
    synchronized List<Element> reached() {
        return List.copyOf(reached);
    }

    private static void countActivity(CommandContext command) {
        int count = Objects.requireNonNullElse((Integer) command.getAttribute(ACTIVITIES), 0) + 1;
        if (count > MAX_ACTIVITIES) {
            throw new IllegalStateException(
                    "One transaction has run " + MAX_ACTIVITIES + " activities. The model may have an endless loop");
        }
        command.addAttribute(ACTIVITIES, count);
    }

    private synchronized void onEntity(FlowableEntityEvent event, @Nullable RunningJob running) {
        Object entity = event.getEntity();
        if (event.getType() == FlowableEngineEventType.JOB_CANCELED) {
            // The last job of a multi-instance task cancels itself.
            if (entity instanceof Job job && (running == null || !running.id().equals(job.getId()))) {
                Context.getTransactionContext()
                        .addTransactionListener(TransactionState.COMMITTED, unused -> addCancelled(job));
            }
        } else if (event.getType() == FlowableEngineEventType.PROCESS_CREATED) {
            ProcessInstance instance = (ProcessInstance) entity;
            instances.put(instance.getId(), instance.getProcessDefinitionId());
        } else if (entity instanceof Job job) {
            created.add(job.getId());
        } else if (entity instanceof Task task) {
            created.add(task.getId());
        } else if (entity instanceof EventSubscription subscription && subscription.getExecutionId() != null) {
            onWait(subscription);
        }
    }

    private void onWait(EventSubscription subscription) {
        ExecutionEntity execution =
                CommandContextUtil.getExecutionEntityManager().findById(subscription.getExecutionId());
        if (execution != null && subscription.getActivityId() != null) {
            String instance = execution.getProcessInstanceId();
            Wait wait = new Wait(
                    subscription.getId(),
                    subscription.getEventType(),
                    subscription.getConfiguration(),
                    element(execution.getProcessDefinitionId(), subscription.getActivityId()),
                    instance,
                    Objects.requireNonNullElse(execution.getRootProcessInstanceId(), instance));
            Context.getTransactionContext().addTransactionListener(TransactionState.COMMITTED, unused -> addWait(wait));
        }
    }

    private synchronized void addWait(Wait wait) {
        waits.add(wait);
    }

    /** Returns the committed waits, oldest first, including those that have ended. */
    synchronized List<Wait> waits() {
        return List.copyOf(waits);
    }

    private synchronized void addCancelled(Job job) {
        cancelled.add(job);
    }

    /** Returns the jobs whose cancellation was committed since the last call. */
    synchronized List<Job> takeCancelled() {
        List<Job> taken = List.copyOf(cancelled);
        cancelled.clear();
        return taken;
    }

    synchronized Set<String> instances() {
        return Set.copyOf(instances.keySet());
    }

    synchronized boolean isOfRun(@Nullable String instance) {
        return instances.containsKey(instance);
    }

    synchronized @Nullable String definitionOf(String instance) {
        return instances.get(instance);
    }

    /** Returns 1 for the run's first instance of a definition, 2 for its second, and so on. */
    synchronized int numberOf(String instance) {
        String definition = instances.get(instance);
        return instances.keySet().stream()
                        .filter(id -> Objects.equals(instances.get(id), definition))
                        .toList()
                        .indexOf(instance)
                + 1;
    }

    synchronized boolean isSignalOfRun(Job job) {
        return SIGNAL_HANDLER.equals(job.getJobHandlerType()) && created.contains(job.getId());
    }

    synchronized int positionOf(String jobOrTask) {
        return created.indexOf(jobOrTask);
    }

    @Override
    public boolean isFailOnException() {
        return true;
    }

    @Override
    public void close() {
        engine.getRuntimeService().removeEventListener(this);
    }
}
