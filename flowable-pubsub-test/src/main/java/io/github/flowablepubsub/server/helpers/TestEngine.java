package io.github.flowablepubsub.server.helpers;

import io.github.flowablepubsub.server.support.Internal;
import io.github.flowablepubsub.server.support.Polling;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.flowable.cmmn.api.CmmnEngineConfigurationApi;
import org.flowable.common.engine.api.query.Query;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.common.engine.impl.persistence.entity.Entity;
import org.flowable.engine.HistoryService;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.ProcessEngines;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.history.HistoricProcessInstance;
import org.flowable.engine.runtime.ProcessInstance;
import org.flowable.job.api.Job;
import org.flowable.job.service.impl.persistence.entity.JobEntity;

/** The process engine under test. Also gives access to the CMMN engine, if one is configured. */
@Internal
public record TestEngine(ProcessEngine engine) {

    /**
     * A query for one kind of instance, such as running process instances, and a function that deletes such an instance
     * by its id.
     */
    private record Instances(String name, Query<?, ?> query, Consumer<String> delete) {}

    /** Finds the engine in Flowable's {@code ProcessEngines} registry that uses this data source. */
    public static Optional<TestEngine> on(DataSource database) {
        return ProcessEngines.getProcessEngines().values().stream()
                .filter(engine ->
                        Objects.equals(engine.getProcessEngineConfiguration().getDataSource(), database))
                .findFirst()
                .map(TestEngine::new);
    }

    /** Returns the time of the engine's clock, which a test may have moved. */
    public Instant now() {
        return engine.getProcessEngineConfiguration()
                .getClock()
                .getCurrentTime()
                .toInstant();
    }

    /**
     * Deletes all process and case instances, with their jobs and history. Returns false if there were no instances.
     *
     * @throws IllegalStateException if a deletion keeps failing until the timeout
     */
    public boolean deleteInstances(Duration timeout) {
        boolean found = false;
        for (Instances kind : kinds()) {
            for (long left = kind.query().count(); left > 0; left--) {
                found = true;
                Optional<RuntimeException> failure = Polling.until(timeout, () -> deleteOne(kind), Optional::isEmpty);
                if (failure.isPresent()) {
                    throw new IllegalStateException(
                            "Can't delete the instances within " + timeout + ": "
                                    + failure.get().getMessage(),
                            failure.get());
                }
            }
        }
        return found;
    }

    /** Describes the instances that exist, as in {@code running process instances (2)}; empty if there are none. */
    public List<String> contents() {
        List<String> contents = new ArrayList<>();
        for (Instances kind : kinds()) {
            long count = kind.query().count();
            if (count > 0) {
                contents.add(kind.name() + " (" + count + ")");
            }
        }
        return contents;
    }

    /** Returns whether a stored message holds the timer with this job id. */
    public boolean isHeldByMessage(String jobId) {
        PluginObject runtime = PluginObject.runtimeOf(engine);
        return runtime.create("engine.TestKitAccess", runtime)
                .call("holdsTimer", jobId)
                .as(Boolean.class);
    }

    public boolean hasCases() {
        return caseKinds().stream().anyMatch(kind -> kind.query().count() > 0);
    }

    /** Deletes these process instances, as far as they exist, with their jobs and history. No job may be running. */
    public void deleteProcessInstances(Set<String> ids) {
        if (ids.isEmpty()) {
            return;
        }
        RuntimeService runtime = engine.getRuntimeService();
        for (ProcessInstance instance : runtime.createProcessInstanceQuery()
                .processInstanceIds(ids)
                .excludeSubprocesses(true)
                .list()) {
            runtime.deleteProcessInstance(instance.getId(), "The test has ended");
        }
        HistoryService history = engine.getHistoryService();
        for (HistoricProcessInstance instance : history.createHistoricProcessInstanceQuery()
                .processInstanceIds(ids)
                .excludeSubprocesses(true)
                .finished()
                .list()) {
            history.deleteHistoricProcessInstance(instance.getId());
        }
    }

    /** Returns the kinds of instances in the order of their deletion: running instances before their history. */
    private List<Instances> kinds() {
        List<Instances> kinds = new ArrayList<>();
        kinds.add(new Instances(
                "running process instances",
                engine.getRuntimeService().createProcessInstanceQuery().excludeSubprocesses(true),
                id -> engine.getRuntimeService().deleteProcessInstance(id, "The test has ended")));
        kinds.addAll(caseKinds());
        kinds.add(new Instances(
                "ended process instances in the history",
                engine.getHistoryService().createHistoricProcessInstanceQuery().finished(),
                engine.getHistoryService()::deleteHistoricProcessInstance));
        return kinds;
    }

    private List<Instances> caseKinds() {
        List<Instances> kinds = new ArrayList<>();
        Object cases = engine.getProcessEngineConfiguration()
                .getEngineConfigurations()
                .get(EngineConfigurationConstants.KEY_CMMN_ENGINE_CONFIG);
        if (cases instanceof CmmnEngineConfigurationApi cmmn) {
            kinds.add(new Instances(
                    "running case instances",
                    cmmn.getCmmnRuntimeService().createCaseInstanceQuery(),
                    cmmn.getCmmnRuntimeService()::deleteCaseInstance));
            kinds.add(new Instances(
                    "case instances in the history",
                    cmmn.getCmmnHistoryService().createHistoricCaseInstanceQuery(),
                    cmmn.getCmmnHistoryService()::deleteHistoricCaseInstance));
        }
        return kinds;
    }

    /**
     * Deletes one instance, and returns the failure, if any. Fails while a job is running, because the job could
     * outlive its instance and publish during the next test. The jobs are read in the deleting transaction, so the
     * deletion also fails if the async executor acquires a job of the instance meanwhile.
     */
    private Optional<RuntimeException> deleteOne(Instances kind) {
        try {
            return engine.getManagementService().executeCommand(context -> {
                for (Job job : engine.getManagementService().createJobQuery().list()) {
                    JobEntity entity = (JobEntity) job;
                    if (entity.getLockExpirationTime() != null && !PendingWork.HOLD.equals(entity.getLockOwner())) {
                        return Optional.of(new IllegalStateException(
                                "job " + job.getId() + " at " + job.getElementId() + " is still running"));
                    }
                }
                kind.query().listPage(0, 1).forEach(found -> kind.delete().accept(((Entity) found).getId()));
                return Optional.empty();
            });
        } catch (RuntimeException e) {
            return Optional.of(e); // most likely a race with the executor
        }
    }
}
