package io.github.flowablepubsub.operations.timeline;

import static io.github.flowablepubsub.lab.Models.chainOf;
import static io.github.flowablepubsub.lab.Models.flow;
import static io.github.flowablepubsub.operations.timeline.StepsContract.REST;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.LoopItem;
import io.github.flowablepubsub.operations.Timeline;
import java.util.List;
import java.util.Map;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.migration.ActivityMigrationMapping;
import org.flowable.job.api.Job;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests when a timeline says that an asynchronous step has lost its job. The lab needs {@link StepsContract#BEANS}, and
 * must not run jobs by itself.
 */
interface DroppedStepsContract {
    String STEP = StepsContract.BOOK.replace("name=", "flowable:async='true' name=");
    String WAIT = "<receiveTask id=\"wait\"/>";
    String CANCELLATION =
            "<subProcess id='handler' triggeredByEvent='true'><startEvent id='cancel' isInterrupting='true'>"
                    + StepsContract.TIMER + "</startEvent>" + flow("cancel", "refund") + Models.userTask("refund")
                    + "</subProcess>";

    Lab lab();

    @Test
    default void aCancelledStepIsDropped_whileItsInstanceRunsAndAfterItHasEnded() {
        String instance = begin("dropped", chainOf(STEP, REST) + CANCELLATION);
        assertThat(dropped(instance)).isEmpty();

        cancel(instance);
        assertThat(dropped(instance)).containsExactly("book 1");

        var tasks = lab().node.engine.getTaskService();
        tasks.complete(tasks.createTaskQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId());
        assertThat(dropped(instance)).containsExactly("book 1");
        assertThat(search(instance).instances()).singleElement().satisfies(ended -> {
            assertThat(ended.ended()).isNotNull();
            assertThat(ended.activityNames()).containsEntry("book", "Book");
        });
    }

    @Test
    default void aStepIsNotDroppedWhileItHasAJobInAnyState_norAfterItsRetry() {
        String instance = begin("dropped-retried", chainOf(STEP, REST));
        runtime().setVariable(instance, "unavailable", true);
        assertThatThrownBy(() -> runOneJob(instance)).hasStackTraceContaining("Billing is unavailable");
        Job retry = jobs().createTimerJobQuery().processInstanceId(instance).singleResult();
        assertThat(dropped(instance)).as("retrying").isEmpty();

        runtime().suspendProcessInstanceById(instance);
        assertThat(dropped(instance)).as("suspended").isEmpty();
        runtime().activateProcessInstanceById(instance);
        Job dead = jobs().moveJobToDeadLetterJob(retry.getId());
        assertThat(dropped(instance)).as("dead-lettered").isEmpty();

        runtime().removeVariable(instance, "unavailable");
        jobs().moveDeadLetterJobToExecutableJob(dead.getId(), 1);
        runOneJob(instance);
        runtime().deleteProcessInstance(instance, "cancelled");
        assertThat(dropped(instance)).as("finished").isEmpty();
    }

    @Test
    default void aStepIsDroppedIfOnlyItsJobIsDeleted() {
        String instance = begin("dropped-job", chainOf(STEP, REST));

        jobs().deleteJob(dueJobs(instance).get(0).getId());

        assertThat(dropped(instance)).containsExactly("book 1");
    }

    /** A program may cast an entry to the last of the kinds that it knows. */
    @Test
    default void aDroppedStepAddsNoKindOfEntry() {
        String instance = begin("dropped-kinds", chainOf(STEP, REST));

        runtime().deleteProcessInstance(instance, "cancelled");

        assertThat(dropped(instance)).containsExactly("book 1");
        assertThat(search(instance).entries()).hasExactlyElementsOfTypes(Timeline.Started.class, Timeline.Ended.class);
    }

    @Test
    default void onlyTheLastRoundOfALoopIsDropped() {
        String loop = "<startEvent id='start'/>" + WAIT + STEP + flow("start", "wait") + flow("wait", "book")
                + flow("book", "wait");
        String instance = begin("dropped-loop", loop + CANCELLATION);
        for (int round = 0; round < 2; round++) {
            trigger(instance);
            runOneJob(instance);
        }
        trigger(instance);
        assertThat(dropped(instance)).isEmpty();

        cancel(instance);

        assertThat(dropped(instance)).containsExactly("book 1");
    }

    @Test
    default void droppedStepsAreCountedOverTheRunsOfASubProcess() {
        String parcels = StepsContract.repeated(StepsContract.scope("book", STEP), false, 4);
        String instance = begin("dropped-parcels", chainOf(parcels, REST) + CANCELLATION);
        runOneJob(instance);
        jobs().deleteJob(dueJobs(instance).get(0).getId());
        assertThat(dropped(instance)).as("beside two pending jobs").containsExactly("book 1");

        cancel(instance);

        assertThat(dropped(instance)).containsExactly("book 3");
    }

    @ParameterizedTest
    @CsvSource({"false, 20", "true, 1"})
    default void droppedSteps_failedJobs_andVariablesNameTheirItems(boolean sequential, int atOnce) {
        String parcels = StepsContract.repeated(StepsContract.scope("book", STEP), sequential, 27);
        String instance = begin("dropped-items" + atOnce, chainOf(parcels, REST) + CANCELLATION);
        for (int i = 0; i < 7; i++) {
            runOneJob(instance);
        }
        Map<String, Long> numbers = dueJobs(instance).stream()
                .collect(toMap(
                        Job::getId,
                        job -> runtime().getVariable(job.getExecutionId(), "loopCounter", Integer.class) + 1L));
        assertThat(numbers).hasSize(atOnce);
        Job failed = jobs().moveJobToDeadLetterJob(dueJobs(instance).get(0).getId());
        assertThat(search(instance).failedJobs())
                .extracting(job -> job.item().number())
                .containsExactly(numbers.get(failed.getId()));

        cancel(instance);
        assertThat(droppedItems(instance)).containsExactlyInAnyOrderElementsOf(numbers.values());
        runtime().deleteProcessInstance(instance, "refunded");
        assertThat(droppedItems(instance)).containsExactlyInAnyOrderElementsOf(numbers.values());
        assertThat(lab().node.pubsub.inbox().variables(instance).variables())
                .filteredOn(variable -> variable.name().equals("loopCounter"))
                .isNotEmpty()
                .allMatch(variable -> variable.item().number() == Long.parseLong(variable.value()) + 1);
    }

    private List<Long> droppedItems(String instance) {
        return search(instance).droppedSteps().get(0).items().stream()
                .map(LoopItem::number)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "false, 3", "true, 0", "true, 3"})
    default void aMultiInstanceStepIsNeverCalledDropped(boolean sequential, int items) {
        String step = StepsContract.repeated(STEP, sequential, items);
        String instance = begin("dropped-" + sequential + items, chainOf(step, REST));
        assertThat(dropped(instance)).isEmpty();

        runtime().deleteProcessInstance(instance, "cancelled");

        assertThat(dropped(instance)).isEmpty();
    }

    /** The history of the lower levels has only the elements that the model asks for. */
    @ParameterizedTest
    @CsvSource({"instance, 0", "activity, 1"})
    default void anEndedInstanceHasDroppedStepsOnlyWithActivityHistory(String level, int entries) {
        String setting =
                "<extensionElements><flowable:historyLevel>" + level + "</flowable:historyLevel></extensionElements>";
        String recorded = "><extensionElements><flowable:includeInHistory>true</flowable:includeInHistory>"
                + "</extensionElements></sequenceFlow>";
        String model =
                withFlowIds(chainOf(STEP, REST)).replace("targetRef=\"book\"/>", "targetRef=\"book\"" + recorded);
        String finished = begin("dropped-" + level, setting + model);
        String cancelled = lab().startProcess("dropped-" + level, Map.of());
        runOneJob(finished);

        List.of(finished, cancelled).forEach(instance -> runtime().deleteProcessInstance(instance, "cancelled"));

        assertThat(dropped(finished)).isEmpty();
        assertThat(dropped(cancelled)).hasSize(entries);
    }

    /** In each model, the flow {@code from-start} leads to the step only after the migration. */
    @ParameterizedTest
    @ValueSource(strings = {"task", "loop", "subProcess", "removed"})
    default void aStepThatAMigrationInsertsBehindTheTokenIsNotDropped(String passed) {
        String key = "dropped-inserted-" + passed;
        String first = passed.equals("task") || passed.equals("loop")
                ? "<manualTask id=\"scope\"/>"
                : StepsContract.scope("inner", "<manualTask id='inner'/>");
        String loop = passed.equals("loop") ? flow("wait", "scope") : "";
        String instance = begin(key, withFlowIds(chainOf(first, WAIT, REST)) + loop);
        if (!loop.isEmpty()) {
            trigger(instance);
        }

        migrate(
                instance,
                key,
                withFlowIds(passed.equals("removed") ? chainOf(STEP, WAIT, REST) : chainOf(STEP, first, WAIT, REST))
                        + loop);

        assertThat(dropped(instance)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"book", "renamed"})
    default void aPendingStepIsNotDroppedByItsMigration(String id) {
        String key = "dropped-migrated-" + id;
        String instance = begin(key, withFlowIds(chainOf(STEP, REST)));

        migrate(
                instance,
                key,
                withFlowIds(chainOf(STEP.replace("\"book\"", '"' + id + '"'), REST)),
                ActivityMigrationMapping.createMappingFor("book", id));
        assertThat(dropped(instance)).isEmpty();
        dueJobs(instance).forEach(job -> jobs().executeJob(job.getId()));

        assertThat(lab().tasks(instance)).isOne();
        assertThat(dropped(instance)).isEmpty();
    }

    @Test
    default void aPendingStepIsNotDroppedIfItsTokenIsReplaced() {
        String instance = begin("dropped-replaced", chainOf(STEP, REST));

        runtime()
                .createChangeActivityStateBuilder()
                .processInstanceId(instance)
                .moveActivityIdTo("book", "book")
                .changeState();
        assertThat(dropped(instance)).isEmpty();
        dueJobs(instance).forEach(job -> jobs().executeJob(job.getId()));

        assertThat(lab().tasks(instance)).isOne();
        assertThat(dropped(instance)).isEmpty();
    }

    @Test
    default void aStepIsDroppedAfterAMigrationThatKeepsThePath() {
        String model = withFlowIds(chainOf(WAIT, STEP, REST));
        String instance = begin("dropped-later", model);
        migrate(instance, "dropped-later", model + Models.userTask("unused"));
        trigger(instance);

        runtime().deleteProcessInstance(instance, "cancelled");

        assertThat(dropped(instance)).containsExactly("book 1");
    }

    private static String withFlowIds(String model) {
        return model.replaceAll("sourceRef=\"(\\w+)\"", "id='from-$1' $0");
    }

    private String begin(String key, String model) {
        lab().node.deployProcess(Models.definitions(key, model));
        return lab().startProcess(key, Map.of());
    }

    private void migrate(String instance, String key, String model, ActivityMigrationMapping... mappings) {
        lab().node.deployProcess(Models.definitions(key, model));
        var migration = lab().node
                .engine
                .getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition(key, 2);
        List.of(mappings).forEach(migration::addActivityMigrationMapping);
        migration.migrate(instance);
    }

    private void trigger(String instance) {
        runtime()
                .trigger(runtime()
                        .createExecutionQuery()
                        .processInstanceId(instance)
                        .activityId("wait")
                        .singleResult()
                        .getId());
    }

    private void cancel(String instance) {
        String timer = jobs().createTimerJobQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId();
        jobs().executeJob(jobs().moveTimerToExecutableJob(timer).getId());
    }

    private List<Job> dueJobs(String instance) {
        return jobs().createJobQuery()
                .processInstanceId(instance)
                .handlerType("async-continuation")
                .list();
    }

    private void runOneJob(String instance) {
        jobs().executeJob(dueJobs(instance).get(0).getId());
    }

    private ManagementService jobs() {
        return lab().node.engine.getManagementService();
    }

    private RuntimeService runtime() {
        return lab().node.engine.getRuntimeService();
    }

    private Timeline search(String instance) {
        return lab().node.pubsub.inbox().search(instance);
    }

    private List<String> dropped(String instance) {
        return search(instance).droppedSteps().stream()
                .map(step -> step.activity() + " " + step.count())
                .toList();
    }
}
