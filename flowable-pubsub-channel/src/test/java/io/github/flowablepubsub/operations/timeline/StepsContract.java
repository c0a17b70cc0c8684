package io.github.flowablepubsub.operations.timeline;

import static io.github.flowablepubsub.lab.Models.chainOf;
import static io.github.flowablepubsub.lab.Models.flow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.QueryLimits;
import io.github.flowablepubsub.operations.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.flowable.engine.ManagementService;
import org.flowable.engine.delegate.BpmnError;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.runtime.ExternalWorkerCompletionBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which steps a timeline lists. The lab needs {@link #BEANS}, and must not run jobs by itself. */
interface StepsContract {
    Map<Object, Object> BEANS = Map.of("book", (JavaDelegate) execution -> {
        int run = execution.hasVariable("runs") ? execution.getVariable("runs", Integer.class) + 1 : 1;
        execution.setVariable("runs", run);
        if (execution.hasVariable("unavailable")) {
            throw new IllegalStateException("Billing is unavailable");
        } else if (Integer.valueOf(run).equals(execution.getVariable("refusedRun"))) {
            throw new BpmnError("refused");
        }
    });

    String BOOK = "<serviceTask id=\"book\" name='Book' flowable:delegateExpression='${book}'></serviceTask>";
    String WORKER = "<serviceTask id=\"work\" flowable:type='external-worker' flowable:topic='work'></serviceTask>";
    String REST = Models.userTask("rest");
    String ERROR = "<errorEventDefinition/>";
    String TIMER = "<timerEventDefinition><timeDuration>PT1H</timeDuration></timerEventDefinition>";

    Lab lab();

    static String repeated(String activity, boolean sequential, int times) {
        String loop = "<multiInstanceLoopCharacteristics isSequential='" + sequential + "'><loopCardinality>" + times
                + "</loopCardinality></multiInstanceLoopCharacteristics>";
        int position =
                activity.startsWith("<subProcess") ? activity.indexOf("<startEvent") : activity.lastIndexOf("</");
        return new StringBuilder(activity).insert(position, loop).toString();
    }

    static String scope(String first, String content) {
        return "<subProcess id=\"scope\"><startEvent id='in'/>" + flow("in", first) + content + "</subProcess>";
    }

    private static String with(String attribute, String activity) {
        return activity.replaceFirst(">", " @>").replace("@", attribute);
    }

    private static String boundary(String activity, String trigger) {
        return "<boundaryEvent id='caught' attachedToRef='" + activity + "'>" + trigger + "</boundaryEvent>"
                + flow("caught", "rest");
    }

    private static String handler(String trigger) {
        return "<subProcess id='handler' triggeredByEvent='true'><startEvent id='caught' isInterrupting='true'>"
                + trigger + "</startEvent>" + flow("caught", "handle") + Models.userTask("handle") + "</subProcess>";
    }

    static Stream<Arguments> models() {
        String async = with("flowable:async='true'", BOOK);
        String beside = WORKER + flow("start", "work") + flow("work", "end");
        String loop = "<startEvent id='start'/>" + flow("start", "book") + BOOK + flow("book", "book");
        String terminate = "<endEvent id=\"stop\"><terminateEventDefinition/></endEvent>";
        String errorEnd = "<endEvent id='fail'><errorEventDefinition errorRef='refused'/></endEvent>";
        String compensation = "<boundaryEvent id='c' attachedToRef='book'><compensateEventDefinition/></boundaryEvent>"
                + "<serviceTask id='undo' isForCompensation='true' flowable:expression='${true}'/>"
                + "<association id='a' sourceRef='c' targetRef='undo' associationDirection='One'/>";
        String compensate = "<intermediateThrowEvent id=\"back\"><compensateEventDefinition/></intermediateThrowEvent>";
        String script = "<scriptTask id=\"sum\" scriptFormat='juel'><script>${1}</script></scriptTask>";
        String inner = "<subProcess id='inner'><startEvent id='deep'/>" + flow("deep", "book") + BOOK + "</subProcess>";
        String once = "book finished 1";
        String thrice = "book finished 3";
        String cut = "book interrupted 1";
        String thirdCut = "book finished 2, book interrupted 1";
        return Stream.of(
                arguments("plain", chainOf(BOOK, "<manualTask id=\"m\"/>", script, REST), 0, once + ", sum finished 1"),
                arguments("withoutFlow", chainOf(scope("book", BOOK), REST), 0, once),
                arguments("sequential", chainOf(repeated(BOOK, true, 3), REST), 0, thrice),
                arguments("parallel", chainOf(repeated(BOOK, false, 3), REST), 0, thrice),
                arguments("asyncSequential", chainOf(repeated(async, true, 3), REST), 0, thrice),
                arguments("asyncParallel", chainOf(repeated(async, false, 3), REST), 0, thrice),
                arguments("noElements", chainOf(repeated(BOOK, false, 0), REST), 0, ""),
                arguments("boundaryError", chainOf(BOOK, REST) + boundary("book", ERROR), 1, cut),
                arguments("scopeError", chainOf(scope("book", BOOK), REST) + boundary("scope", ERROR), 1, cut),
                arguments(
                        "sequentialError",
                        chainOf(repeated(BOOK, true, 3), REST) + boundary("book", ERROR),
                        3,
                        thirdCut),
                arguments(
                        "parallelError",
                        chainOf(repeated(BOOK, false, 3), REST) + boundary("book", ERROR),
                        3,
                        thirdCut),
                arguments("handledError", chainOf(BOOK, REST) + handler(ERROR), 1, cut),
                arguments("unusedHandler", chainOf(repeated(BOOK, true, 3), REST) + handler(ERROR), 0, thrice),
                arguments("handledInScope", chainOf(scope("book", BOOK + handler(ERROR)), REST), 1, cut),
                arguments("handledAboveScope", chainOf(scope("book", BOOK), REST) + handler(ERROR), 1, cut),
                arguments("handledInOuterScope", chainOf(scope("inner", inner + handler(ERROR)), REST), 1, cut),
                arguments("repeatedScope", chainOf(repeated(scope("book", BOOK), true, 3), REST), 0, thrice),
                arguments("handledInLoop", loop + handler(ERROR), 3, thirdCut),
                arguments("handledSequential", chainOf(repeated(BOOK, true, 3), REST) + handler(ERROR), 3, thirdCut),
                arguments("handledParallel", chainOf(repeated(BOOK, false, 3), REST) + handler(ERROR), 3, thirdCut),
                arguments(
                        "handledBeside",
                        chainOf(async, REST) + beside + handler(ERROR),
                        1,
                        cut + ", work interrupted 1"),
                arguments(
                        "handledLater",
                        chainOf(scope("book", BOOK + flow("book", "fail") + errorEnd)) + handler(ERROR),
                        0,
                        once),
                arguments("boundaryTimer", chainOf(WORKER, REST) + boundary("work", TIMER), 0, "work interrupted 1"),
                arguments(
                        "parallelTimer",
                        chainOf(repeated(WORKER, false, 3), REST) + boundary("work", TIMER),
                        0,
                        "work interrupted 3"),
                arguments("handledTimer", chainOf(BOOK, WORKER) + handler(TIMER), 0, once + ", work interrupted 1"),
                arguments("terminated", chainOf(async, terminate) + beside, 0, once + ", work interrupted 1"),
                arguments(
                        "compensated", chainOf(BOOK, compensate, REST) + compensation, 0, once + ", undo finished 1"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("models")
    default void stepsAreCountedByTheirOutcomeAlsoAfterTheInstanceIsDeleted(
            String key, String model, int refusedRun, String expected) {
        String instance = start(key, model, Map.of("refusedRun", refusedRun));
        runJobs(instance);
        assertThat(outcomes(instance)).isEqualTo(expected);

        if (timeline(instance).instances().get(0).ended() == null) {
            lab().node.engine.getRuntimeService().deleteProcessInstance(instance, "restarted");
            assertThat(outcomes(instance)).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({"withReason, restarted", "withoutReason,", "emptyReason, ''"})
    default void deletingAnInstanceInterruptsItsRunningStep(String key, String reason) {
        String instance = start(key, chainOf(BOOK, WORKER), Map.of());
        assertThat(outcomes(instance)).isEqualTo("book finished 1");

        lab().node.engine.getRuntimeService().deleteProcessInstance(instance, reason);

        assertThat(outcomes(instance)).isEqualTo("book finished 1, work interrupted 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"error", "timer", "deletion", "handler"})
    default void aCallerInterruptsTheStepOfTheCalledInstance(String cause) {
        lab().node.deployProcess(Models.chain("called", BOOK, WORKER));
        String call = "<callActivity id=\"call\" calledElement='called' flowable:inheritVariables='true'/>";
        boolean error = cause.equals("error");
        String catcher = cause.equals("handler") ? handler(TIMER) : boundary("call", error ? ERROR : TIMER);
        String instance = start("caller-" + cause, chainOf(call, REST) + catcher, Map.of("refusedRun", error ? 1 : 0));
        if (cause.equals("deletion")) {
            lab().node.engine.getRuntimeService().deleteProcessInstance(instance, null);
        }
        runJobs(instance);

        assertThat(outcomes(instance)).isEqualTo(error ? "book interrupted 1" : "book finished 1, work interrupted 1");
    }

    @Test
    default void aCallersErrorHandlerInterruptsTheStepOfTheCalledInstance() {
        lab().node.deployProcess(Models.chain("worker", WORKER));
        String call = "<callActivity id='call' calledElement='worker'/>" + flow("start", "call");
        String instance = start(
                "failingCaller",
                chainOf(with("flowable:async='true'", BOOK)) + call + handler(ERROR),
                Map.of("refusedRun", 1));
        runJobs(instance);

        assertThat(outcomes(instance)).isEqualTo("book interrupted 1, work interrupted 1");
    }

    @ParameterizedTest
    @CsvSource({"false, work finished 2", "true, 'work finished 1, work interrupted 1'"})
    default void anExternalWorkerFinishesAStepOrInterruptsItWithAnError(boolean refuses, String expected) {
        String topic = "worker-" + refuses;
        String work = repeated(WORKER.replace("topic='work'", "topic='" + topic + "'"), true, 2);
        String instance = start(topic, chainOf(work) + handler(ERROR), Map.of());
        for (boolean error : List.of(false, refuses)) {
            var completion = acquire(topic);
            if (error) {
                completion.bpmnError("refused");
            } else {
                completion.complete();
            }
            runJobs(instance);
        }

        assertThat(outcomes(instance)).isEqualTo(expected);
    }

    @Test
    default void aCompletionConditionInterruptsTheOtherRuns() {
        String firstWins = repeated(with("flowable:triggerable='true'", BOOK), false, 3)
                .replace("</loopCardinality>", "</loopCardinality><completionCondition>${true}</completionCondition>");
        String instance = start("firstWins", chainOf(firstWins, REST), Map.of());
        var runtime = lab().node.engine.getRuntimeService();
        runtime.trigger(runtime.createActivityInstanceQuery()
                .processInstanceId(instance)
                .activityId("book")
                .list()
                .get(0)
                .getExecutionId());
        runJobs(instance);

        assertThat(outcomes(instance)).isEqualTo("book finished 1, book interrupted 2");
    }

    @Test
    default void anErrorHandlerDoesNotInterruptAStepOutsideItsScope() {
        // Without an outgoing flow, only its scope shows that this step has finished.
        String outside = "<serviceTask id='ship' flowable:delegateExpression='${book}' flowable:triggerable='true'/>";
        String inside = scope("work", WORKER.replace("topic='work'", "topic='scoped'") + handler(ERROR));
        String instance = start("outsideScope", chainOf(inside, REST) + outside + flow("start", "ship"), Map.of());
        var runtime = lab().node.engine.getRuntimeService();
        runtime.trigger(runtime.createExecutionQuery()
                .processInstanceId(instance)
                .activityId("ship")
                .singleResult()
                .getId());

        acquire("scoped").bpmnError("refused");
        runJobs(instance);

        assertThat(outcomes(instance)).isEqualTo("ship finished 1, work interrupted 1");
    }

    @Test
    default void aSequentialStepStaysFinishedIfAMigrationRenamesItsFlow() {
        String model =
                chainOf(repeated(BOOK, true, 3), REST).replace("sourceRef=\"book\"", "id='old' sourceRef='book'");
        String instance = start("migrated", model, Map.of());
        lab().node.deployProcess(Models.definitions("migrated", model.replace("id='old'", "id='new'")));

        lab().node
                .engine
                .getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition("migrated", 2)
                .migrate(instance);

        assertThat(outcomes(instance)).isEqualTo("book finished 3");
    }

    @Test
    default void aFailedAttemptIsNotCounted() {
        String instance =
                start("retried", chainOf(with("flowable:async='true'", BOOK), REST), Map.of("unavailable", true));
        assertThatThrownBy(() -> runJobs(instance)).hasStackTraceContaining("Billing is unavailable");
        assertThat(outcomes(instance)).isEmpty();

        lab().node.engine.getRuntimeService().removeVariable(instance, "unavailable");
        runJobs(instance);

        assertThat(outcomes(instance)).isEqualTo("book finished 1");
    }

    @Test
    default void aStepWithASkipExpressionIsMarkedBecauseTheEngineRecordsASkippedRunAsFinished() {
        String model = chainOf(with("flowable:skipExpression='${true}'", BOOK), Models.service("ship", "book"), REST);
        String instance = start("skipped", model, Map.of("_FLOWABLE_SKIP_EXPRESSION_ENABLED", true));

        assertThat(lab().variable(instance, "runs")).isEqualTo(1);
        assertThat(outcomes(instance)).isEqualTo("book finished 1, ship finished 1");
        assertThat(steps(instance)).extracting(Timeline.Step::skippable).containsExactly(true, false);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    default void stepsFollowTheDeliveryThatTriggeredThem(boolean startsInstance) {
        String key = "sorted" + startsInstance;
        lab().node.deployEvents(Map.of(key + ".event", Models.event(key)));
        lab().channel(key, "{}", "{\"fixedValue\": \"" + key + "\"}");
        String archive = Models.service("archive", "book");
        if (startsInstance) {
            String start = "<startEvent id='start'><extensionElements><flowable:eventType>" + key
                    + "</flowable:eventType></extensionElements></startEvent>";
            lab().node.deployProcess(Models.chain(key, BOOK, archive).replace("<startEvent id=\"start\"/>", start));
        } else {
            start(
                    key,
                    chainOf(Models.service("check", "book"), Models.catchEvent("wait", key), BOOK, archive),
                    Map.of("auftragId", key));
        }
        lab().complete(key, key, "DONE");

        assertThat(timeline(key).entries())
                .map(entry -> entry instanceof Timeline.Step step
                        ? step.activity()
                        : entry.getClass().getSimpleName())
                .isEqualTo(
                        startsInstance
                                ? List.of("Received", "Delivered", "Started", "book", "archive", "Ended")
                                : List.of("Started", "check", "Received", "Delivered", "book", "archive", "Ended"));
        assertThat(timeline(key).instances().get(0).activityNames()).containsEntry("book", "Book");
    }

    @Test
    default void stepsOfOneMillisecondKeepTheirOrder() {
        var clock = lab().node.engine.getProcessEngineConfiguration().getClock();
        clock.setCurrentTime(Date.from(Instant.now()));
        try {
            assertThat(timeline(start("instant", chainOf(BOOK, Models.service("archive", "book")), Map.of()))
                            .entries())
                    .map(entry -> entry instanceof Timeline.Step step
                            ? step.activity()
                            : entry.getClass().getSimpleName())
                    .containsExactly("Started", "book", "archive", "Ended");
        } finally {
            clock.reset();
        }
    }

    @Test
    default void theCountIsExactBeyondTheRunsThatATimelineReads() {
        int runs = QueryLimits.of("operations.timeline.ActivityHistory.MAX_RUNS") + 1;
        String instance = start("many", chainOf(repeated(BOOK, true, runs)), Map.of());

        assertThat(steps(instance)).singleElement().satisfies(step -> {
            assertThat(step.count()).isEqualTo(runs);
            assertThat(step.first()).isBefore(step.at());
        });
        assertThat(timeline(instance).complete()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"none, true", "instance, true", "task, true", "activity, false"})
    default void stepsAreUnknownIfTheProcessKeepsNoActivityHistory(String level, boolean unknown) {
        String setting =
                "<extensionElements><flowable:historyLevel>" + level + "</flowable:historyLevel></extensionElements>";
        // At these levels, Flowable fails on a sequence flow without an id.
        String model = chainOf(BOOK, REST).replaceAll("sourceRef=\"(\\w+)\"", "id='from-$1' $0");
        String instance = start("level-" + level, setting + model, Map.of());

        assertThat(timeline(instance).instances().get(0).stepsUnknown()).isEqualTo(unknown);
        assertThat(outcomes(instance)).as("known while it runs").isEqualTo("book finished 1");
    }

    private String start(String key, String model, Map<String, Object> variables) {
        lab().node.deployProcess(Models.definitions(key, model));
        return lab().startProcess(key, variables);
    }

    private ExternalWorkerCompletionBuilder acquire(String topic) {
        ManagementService jobs = lab().node.engine.getManagementService();
        String job = jobs.createExternalWorkerJobAcquireBuilder()
                .topic(topic, Duration.ofHours(1))
                .acquireAndLock(1, "worker")
                .get(0)
                .getId();
        return jobs.createExternalWorkerCompletionBuilder(job, "worker");
    }

    /** Fires the instance's timers, and runs its jobs until none is left. */
    private void runJobs(String instance) {
        ManagementService jobs = lab().node.engine.getManagementService();
        jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .list()
                .forEach(timer -> jobs.moveTimerToExecutableJob(timer.getId()));
        var due = jobs.createJobQuery()
                .processInstanceId(instance)
                .orderByJobCreateTime()
                .asc();
        while (due.count() > 0) {
            jobs.executeJob(due.list().get(0).getId());
        }
    }

    private Timeline timeline(String search) {
        return lab().node.pubsub.inbox().search(search);
    }

    private Stream<Timeline.Step> steps(String instance) {
        return timeline(instance).entries().stream()
                .filter(Timeline.Step.class::isInstance)
                .map(Timeline.Step.class::cast);
    }

    private String outcomes(String instance) {
        return String.join(
                ", ",
                steps(instance)
                        .map(step ->
                                step.activity() + (step.interrupted() ? " interrupted " : " finished ") + step.count())
                        .sorted()
                        .toList());
    }
}
