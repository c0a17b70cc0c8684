package io.github.flowablepubsub.operations.timeline;

import static io.github.flowablepubsub.lab.Models.chainOf;
import static io.github.flowablepubsub.lab.Models.flow;
import static io.github.flowablepubsub.operations.timeline.StepsContract.repeated;
import static io.github.flowablepubsub.operations.timeline.StepsContract.scope;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.inbox.WaitingInstance.EndingTimer;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.flowable.engine.ManagementService;
import org.flowable.job.api.Job;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the timer that a timeline names for each wait with the timer at which the engine ends that wait. */
interface EndingTimersContract {
    String WAIT = "<receiveTask id=\"wait\">" + Models.eventOf("orderCompleted") + "</receiveTask>";

    Lab lab();

    private static String timer(String tag, String id, String attributes, Object hours) {
        return "<%s id='%s' name='The %s' %s><timerEventDefinition><timeDuration>PT%sH</timeDuration></timerEventDefinition></%s>"
                        .formatted(tag, id, id, attributes, hours, tag)
                + flow(id, id + "-task")
                + Models.userTask(id + "-task");
    }

    static String boundary(String id, String activity, Object hours, boolean interrupting) {
        return timer(
                "boundaryEvent", id, "attachedToRef='" + activity + "' cancelActivity='" + interrupting + "'", hours);
    }

    private static String handler(boolean interrupting) {
        return "<subProcess id='handler' triggeredByEvent='true'>"
                + timer("startEvent", "deadline", "isInterrupting='" + interrupting + "'", 1) + "</subProcess>";
    }

    private static String gateway(Object hours) {
        return "<eventBasedGateway id='race'/>" + flow("race", "reply") + Models.catchEvent("reply")
                + flow("race", "deadline") + timer("intermediateCatchEvent", "deadline", "", hours);
    }

    private static String listener(String activity) {
        return "<boundaryEvent id='listen' attachedToRef='" + activity + "'>" + Models.eventOf("orderCompleted")
                + "</boundaryEvent>" + flow("listen", "end");
    }

    static Stream<Arguments> deadlines() {
        String deadline = boundary("deadline", "wait", 2, true);
        String other = Models.userTask("other") + flow("start", "other");
        String perRun = "${loopCounter + 1}";
        String call = "<callActivity id=\"call\" calledElement='awaiting' flowable:inheritVariables='true'/>";
        return Stream.of(
                arguments("onActivity", chainOf(WAIT) + deadline + boundary("reminder", "wait", 1, false), 1),
                arguments("reminders", chainOf(WAIT) + boundary("reminder", "wait", 2, false) + handler(false), 0),
                arguments("onScope", chainOf(scope("wait", WAIT + deadline)) + boundary("outer", "scope", 1, true), 1),
                arguments("onOtherActivity", chainOf(WAIT) + other + boundary("deadline", "other", 1, true), 0),
                arguments("onAllRuns", chainOf(repeated(WAIT, false, 3)) + deadline, 3),
                arguments(
                        "onEachRun",
                        chainOf(repeated(scope("wait", WAIT + boundary("deadline", "wait", perRun, true)), false, 3)),
                        3),
                arguments("onCall", chainOf(call) + boundary("deadline", "call", 1, true), 1),
                arguments("besideListener", chainOf(Models.userTask("wait")) + listener("wait") + deadline, 1),
                arguments("inHandler", chainOf(scope("wait", WAIT)) + handler(true), 1),
                arguments("inScopesHandler", chainOf(scope("wait", WAIT + handler(true))) + listener("scope"), 2),
                arguments("behindGateway", chainOf(WAIT) + flow("start", "race") + gateway(1), 1),
                arguments("behindEachGateway", chainOf(repeated(scope("race", gateway(perRun)), false, 3)), 3));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("deadlines")
    default void aWaitNamesTheTimerThatEndsIt(String key, String model, int endedWaits) {
        lab().node.deployProcess(Models.chain("awaiting", WAIT)).deployProcess(Models.definitions(key, model));
        String instance = lab().startOrder(key, key);
        List<WaitingInstance> waits = waits(instance);

        Map<String, EndingTimer> endedBy = new HashMap<>();
        ManagementService jobs = lab().node.engine.getManagementService();
        var timers = jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .orderByJobDuedate()
                .asc();
        while (timers.count() > 0) {
            Job next = timers.list().get(0);
            EndingTimer fired = new EndingTimer(
                    next.getElementId(),
                    "The " + next.getElementId(),
                    next.getDuedate().toInstant(),
                    /* overdue= */ false);
            jobs.executeJob(jobs.moveTimerToExecutableJob(next.getId()).getId());
            List<String> left =
                    waits(instance).stream().map(WaitingInstance::subscription).toList();
            waits.stream()
                    .map(WaitingInstance::subscription)
                    .filter(id -> !left.contains(id))
                    .forEach(id -> endedBy.putIfAbsent(id, fired));
        }

        assertThat(endedBy).hasSize(endedWaits);
        assertThat(waits).isNotEmpty().allSatisfy(wait -> assertThat(wait.endingTimer())
                .isEqualTo(endedBy.get(wait.subscription())));
    }

    @Test
    default void aSuspendedOrDueTimerCountsButOnlyInATimeline() {
        lab().node.deployProcess(Models.definitions("due", chainOf(WAIT) + boundary("deadline", "wait", 1, true)));
        String instance = lab().startOrder("due", "due");
        EndingTimer timer = waits(instance).get(0).endingTimer();
        assertThat(timer).isNotNull();
        assertThat(lab().node.pubsub.inbox().waiting(100).instances())
                .extracting(WaitingInstance::endingTimer)
                .containsOnlyNulls();

        lab().node.engine.getRuntimeService().suspendProcessInstanceById(instance);
        assertThat(waits(instance).get(0).endingTimer()).isEqualTo(timer);

        lab().node.engine.getRuntimeService().activateProcessInstanceById(instance);
        ManagementService jobs = lab().node.engine.getManagementService();
        jobs.moveTimerToExecutableJob(jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId());
        assertThat(waits(instance).get(0).endingTimer()).isEqualTo(timer);
    }

    private List<WaitingInstance> waits(String instance) {
        return lab().node.pubsub.inbox().search(instance).waiting();
    }
}
