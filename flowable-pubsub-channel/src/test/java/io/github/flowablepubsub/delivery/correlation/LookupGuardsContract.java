package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.QueryLimits;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that code which was right in a subscriber is safe in a look-up, where all its calls share one transaction. */
abstract class LookupGuardsContract extends LookupCallsContract {

    LookupGuardsContract(TestDatabase kind) {
        super(kind);
    }

    // ---- an action that catches

    @Tag("one-transaction")
    @ParameterizedTest
    @ValueSource(strings = {"trigger", "start", "signal", "message", "task"})
    void aCaughtFailureOfAStepRollsTheDeliveryBack(String call) {
        Runnable reachBilling = prepare(call);
        List<String> before = tokens();
        breakBilling();
        deliverBy(() -> ignoringFailure(reachBilling));

        Row parked = send("paid", "PARKED");

        assertThat(parked.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(parked.error()).contains("Billing is down");
        assertThat(Reason.withoutPayload(parked.reason(), parked.error()))
                .contains("The action of the look-up ${lookup} caught", "IllegalStateException at activity bill")
                .doesNotContain("Billing is down");
        assertThat(tokens()).isEqualTo(before);

        inBilling = () -> {};
        retry(parked, "DONE");
        assertThat(tokens()).containsExactly("ship");
    }

    /** Deploys and starts what the call needs, and returns the call. */
    private Runnable prepare(String call) {
        if (call.equals("start")) {
            lab.node.deployProcess(Models.chain(name, BILL, SHIP));
            return this::start;
        }
        String wait =
                switch (call) {
                    case "trigger" -> receive("paid", "");
                    case "task" -> Models.userTask("paid");
                    case "message" -> Models.catchMessage("paid");
                    default ->
                        "<intermediateCatchEvent id=\"paid\"><signalEventDefinition signalRef=\"go\"/></intermediateCatchEvent>";
                };
        lab.node.deployProcess(Models.withMessage(name, Models.chainOf(wait, BILL, SHIP))
                .replace("<process ", "<signal id=\"go\" name=\"go\"/><process "));
        String instance = start();
        String token = waiting("paid").getId();
        return switch (call) {
            case "trigger" -> () -> runtime.trigger(token);
            case "task" ->
                () -> tasks.complete(tasks.createTaskQuery()
                        .processInstanceId(instance)
                        .singleResult()
                        .getId());
            case "message" -> () -> runtime.messageEventReceived(Models.MESSAGE, token);
            default -> () -> runtime.signalEventReceived("go");
        };
    }

    @Tag("one-transaction")
    @Test
    void noCallRunsAfterAHalfDoneOne() {
        Runnable trigger = prepare("trigger");
        breakBilling();
        deliverBy(() -> {
            ignoringFailure(trigger);
            ignoringFailure(trigger);
            start();
        });

        assertThat(send("paid", "PARKED").error()).contains("Billing is down");

        assertThat(billings).hasValue(1);
        assertThat(tokens()).containsExactly("paid");
    }

    @Tag("one-transaction")
    @Test
    void aCaughtFailureAfterALoopRollsTheDeliveryBack() {
        String listener =
                "<extensionElements><flowable:executionListener event=\"start\" delegateExpression=\"${bill}\"/></extensionElements>";
        lab.node.deployProcess(Models.definitions(
                name,
                "<startEvent id=\"start\"/><receiveTask id=\"paid\">" + listener + "</receiveTask><task id=\"book\"/>"
                        + Models.flow("start", "paid") + Models.flow("paid", "book") + Models.flow("book", "paid")));
        start();
        String token = waiting("paid").getId();
        breakBilling();
        deliverBy(() -> ignoringFailure(() -> runtime.trigger(token)));

        assertThat(send("paid", "PARKED").error()).contains("Billing is down");
    }

    @Tag("one-transaction")
    @ParameterizedTest
    @CsvSource({"missing, DONE", "paid, PARKED"})
    void aCaughtFailureIsJudgedAlikeAfterManyCalls(String token, String state) {
        Runnable trigger = prepare("trigger");
        lab.node.deployProcess(Models.chain(name + "-other", SHIP));
        breakBilling();
        deliverBy(() -> {
            assertThat(waiting("paid")).isNotNull();
            for (int i = 0; i < QueryLimits.of("guard.EntityChanges.MAX_COPIED_STATES") / 2; i++) {
                runtime.startProcessInstanceByKey(name + "-other");
            }
            ignoringFailure(token.equals("paid") ? trigger : () -> runtime.trigger(token));
        });

        send("paid", state);

        assertThat(tokens()).containsExactly("paid");
    }

    @Test
    void aCallThatChangedNothingMayBeCaught() {
        lab.node.deployProcess(Models.chain(name, BILL, SHIP));
        deliverBy(() -> {
            ignoringFailure(() -> runtime.trigger("missing"));
            String instance = start();
            ignoringFailure(() -> runtime.trigger(instance));
        });

        assertThat(send("paid", "DONE").error()).isNull();

        assertThat(billings).hasValue(1);
        assertThat(tokens()).containsExactly("ship");
    }

    @Tag("one-transaction")
    @ParameterizedTest
    @ValueSource(strings = {"number", "list"})
    void aRefusedTriggerCommitsNoVariable(String type) {
        IntFunction<Object> value = n -> type.equals("list") ? new ArrayList<>(List.of(n)) : n;
        lab.node.deployProcess(Models.chain(name, SHIP));
        String instance = lab.startProcess(name, Map.of("sum", value.apply(1)));
        deliverBy(() -> ignoringFailure(() -> runtime.trigger(instance, Map.of("sum", value.apply(2)))));

        assertThat(send("paid", "PARKED").error()).contains("half-done call");
        assertThat(runtime.getVariable(instance, "sum")).isEqualTo(value.apply(1));
    }

    @Test
    void aListenersVetoMayBeCaught() {
        lab.node.deployProcess(Models.chain(
                name,
                "<userTask id=\"ship\"><extensionElements><flowable:taskListener event=\"complete\""
                        + " expression=\"${veto}\"/></extensionElements></userTask>"));
        String instance = start();
        String task = tasks.createTaskQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId();
        deliverBy(() -> {
            ignoringFailure(() -> tasks.complete(task));
            runtime.setVariable(instance, "vetoed", true);
        });

        send("paid", "DONE");

        assertThat(tokens()).containsExactly("ship");
        assertThat(runtime.getVariable(instance, "vetoed")).isEqualTo(true);
    }

    @Test
    void aRefusedClaimMayBeCaught() {
        lab.node.deployProcess(Models.chain(name, SHIP));
        var query = tasks.createTaskQuery().processInstanceId(start());
        String task = query.singleResult().getId();
        tasks.setAssignee(task, "audit");
        deliverBy(() -> ignoringFailure(() -> tasks.claim(task, "sales")));

        send("paid", "DONE");

        assertThat(query.singleResult().getClaimTime()).isNull();
    }

    @Test
    void aProcessStepMayCatchAsOnStockFlowable() {
        lab.node.deployProcess(Models.chain(name + "-other", Models.service("broken", "noSuchBean")));
        Runnable trigger = prepare("trigger");
        inBilling = () -> ignoringFailure(() -> runtime.startProcessInstanceByKey(name + "-other"));
        assertThatThrownBy(() -> runtime.startProcessInstanceByKey(name + "-other"))
                .hasMessageContaining("noSuchBean");
        String onStock = runtime.startProcessInstanceByKey(name).getId();
        String outcomeOnStock;
        try {
            runtime.trigger(runtime.createExecutionQuery()
                    .processInstanceId(onStock)
                    .activityId("paid")
                    .singleResult()
                    .getId());
            outcomeOnStock = "DONE";
        } catch (RuntimeException e) {
            outcomeOnStock = "PARKED";
        }
        deliverBy(trigger);

        assertThat(String.valueOf(send("paid", outcomeOnStock).error())).doesNotContain("caught");

        assertThat(tokens()).isEqualTo(runtime.getActiveActivityIds(onStock));
    }

    // ---- asynchronous waits

    @ParameterizedTest
    @CsvSource({
        "receiveTask, counts",
        "serviceTask, counts",
        "catch event, counts",
        "receiveTask, no counts",
        "receiveTask, eager"
    })
    void aMessageIsEarlyUntilItsWaitsJobHasRun(String element, String setting) {
        configure(setting);
        lab.node.deployProcess(Models.withMessage(name, Models.chainOf(asynchronous(element), BILL, SHIP)));
        String instance = start();

        Row early = send("paid", "WAITING");
        assertThat(early.error()).contains("found no receiver", "The asynchronous job at activity paid");

        jobs.executeJob(jobOf(instance));
        retry(early, "DONE");
        assertThat(billings).hasValue(1);
        assertThat(tokens()).containsExactly("ship");
    }

    @ParameterizedTest
    @ValueSource(strings = {"counts", "no counts"})
    void aTokenThatLeavesAsynchronouslyTakesNoFurtherMessage(String setting) {
        configure(setting);
        lab.node.deployProcess(Models.chain(name, receive("paid", "flowable:asyncLeave=\"true\""), BILL, SHIP));
        String instance = start();
        send("paid", "DONE");

        send("paid", "WAITING");

        jobs.executeJob(jobOf(instance));
        assertThat(billings).hasValue(1);
        assertThat(tokens()).containsExactly("ship");
    }

    @ParameterizedTest
    @CsvSource({"async, counts", "async, no counts", "asyncLeave, counts", "asyncLeave, no counts"})
    void aJobThatEndsDuringTheLookupBillsOnce(String attribute, String setting) {
        configure(setting);
        lab.node.deployProcess(Models.chain(name, receive("paid", "flowable:" + attribute + "=\"true\""), BILL, SHIP));
        String instance = start();
        if (attribute.equals("asyncLeave")) {
            runtime.trigger(waiting("paid").getId());
        }
        AtomicBoolean first = new AtomicBoolean(true);
        lookup = message -> {
            Optional<Delivery> found = byActivity(message);
            if (first.getAndSet(false)) {
                CompletableFuture.runAsync(() -> jobs.executeJob(jobOf(instance)))
                        .join();
            }
            return found;
        };

        String id = publish("paid");
        eventually("the attempt", () -> !first.get() && !isOpen(id));
        Row row = lab.inbox.rows("MESSAGE_ID_ = '" + id + "'").get(0);
        if (attribute.equals("async") && row.state().equals("WAITING")) {
            retry(row, "DONE");
        }

        assertThat(billings).hasValue(1);
        assertThat(tokens()).containsExactly("ship");
    }

    @Test
    void aJobsRetryTimerKeepsTheMessageEarly() {
        lab.node.deployProcess(Models.chain(
                name,
                "<receiveTask id=\"paid\" flowable:async=\"true\"><extensionElements>"
                        + "<flowable:executionListener event=\"start\" delegateExpression=\"${bill}\"/>"
                        + "</extensionElements></receiveTask>",
                SHIP));
        String instance = start();
        breakBilling();
        ignoringFailure(() -> jobs.executeJob(jobOf(instance)));
        String timer = jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId();
        // The token of a failed job is inactive, so a query by activity would not find it.
        var token = runtime.createExecutionQuery().parentId(instance);
        lookup = message -> Optional.of(trigger(token.singleResult()));

        Row early = send("paid", "WAITING");

        assertThat(early.error()).contains("The asynchronous job at activity paid");
        inBilling = () -> {};
        jobs.executeJob(jobs.moveTimerToExecutableJob(timer).getId());
        retry(early, "DONE");
        assertThat(tokens()).containsExactly("ship");
    }

    @Test
    void aMessageIsEarlyUntilACalledProcessesJobHasRun() {
        lab.node.deployProcess(Models.chain(name + "-called", asynchronous("receiveTask"), BILL));
        lab.node.deployProcess(
                Models.chain(name, "<callActivity id=\"call\" calledElement=\"" + name + "-called\"/>", SHIP));
        String caller = start();
        var query = runtime.createExecutionQuery().rootProcessInstanceId(caller).activityId("paid");
        lookup = message -> Optional.of(
                Delivery.toInstance(caller, trigger(query.singleResult()).action()));

        Row early = send("paid", "WAITING");

        jobs.executeJob(jobOf(query.singleResult().getProcessInstanceId()));
        retry(early, "DONE");
        assertThat(billings).hasValue(1);
        assertThat(tokens()).containsExactly("ship");
    }

    /** Returns the wait "paid" with a job before it. */
    private static String asynchronous(String element) {
        String wait =
                switch (element) {
                    case "receiveTask" -> receive("paid", "");
                    case "serviceTask" ->
                        Models.service("paid", "triggerable").replace("/>", " flowable:triggerable=\"true\"/>");
                    case "catch event" -> Models.catchMessage("paid");
                    default -> Models.service("paid", "customWait");
                };
        return wait.replace("id=\"paid\"", "id=\"paid\" flowable:async=\"true\"");
    }

    @ParameterizedTest
    @CsvSource({"receiveTask, counts", "catch event, eager", "custom behaviour, counts", "custom behaviour, no counts"})
    void aTriggerBeforeTheWaitsJobFailsTheDelivery(String element, String setting) {
        configure(setting);
        lab.node.deployProcess(Models.withMessage(name, Models.chainOf(asynchronous(element), BILL, SHIP)));
        String instance = start();
        String token = waiting("paid").getId();
        deliverBy(() -> runtime.trigger(token));

        Row parked = send("paid", "PARKED");
        assertThat(parked.error()).contains("before its asynchronous job had finished");

        jobs.executeJob(jobOf(instance));
        retry(parked, "DONE");
        assertThat(billings).hasValue(1);
    }

    private boolean isOpen(String messageId) {
        return !lab.inbox
                .rows("STATE_ = 'OPEN' and MESSAGE_ID_ = '" + messageId + "'")
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"one token", "all tokens", "all tokens, or else ignore"})
    void aFailingJobHoldsBackNoMessageOfAnotherToken(String query) {
        lab.node.deployProcess(parallel(receive("paid", "flowable:async=\"true\""), receive("cancelled", "")));
        String instance = start();
        jobs.moveJobToDeadLetterJob(jobOf(instance));
        if (query.startsWith("all")) {
            lookup = message -> runtime.createExecutionQuery().processInstanceId(instance).list().stream()
                    .filter(token -> message.eventKey().equals(token.getActivityId()))
                    .findFirst()
                    .map(this::trigger)
                    .or(() -> query.endsWith("ignore")
                            ? Optional.of(Delivery.withoutInstance(() -> {}))
                            : Optional.empty());
        }
        Row paid = send("paid", "WAITING");

        send("cancelled", "DONE");

        assertThat(tokens()).containsExactlyInAnyOrder("paid", "join");
        retry(paid, "WAITING");
    }

    // ---- the entity cache, the timeout and the instance lock

    @Test
    void aQueryByIdIsNotAnsweredForANewerMessage() {
        lab.node.deployProcess(Models.chain(name, receive("signed", ""), receive("shipped", ""), BILL, SHIP));
        start();
        String token = waiting("signed").getId();
        lookup = message -> Optional.ofNullable(runtime.createExecutionQuery()
                        .executionId(token)
                        .activityId(message.eventKey())
                        .singleResult())
                .map(this::trigger);
        Row shipped = send("shipped", "WAITING");

        send("signed", "DONE");

        lab.done(shipped);
        assertThat(billings).hasValue(1);
    }

    @Test
    void aQueryByIdKeepsItsConditionsAfterAnotherCall() {
        Runnable trigger = prepare("trigger");
        String token = waiting("paid").getId();
        lookup = message -> {
            runtime.getVariables(token);
            var query = runtime.createExecutionQuery().executionId(token).activityId(message.eventKey());
            return Optional.ofNullable(query.singleResult()).map(found -> Delivery.withoutInstance(trigger));
        };

        send("shipped", "WAITING");
    }

    @Test
    void noActionStartsAfterTheTimeout() {
        AtomicInteger actions = new AtomicInteger();
        ReceiverLookup deaf = message -> {
            while (!Thread.interrupted()) {
                LockSupport.park();
            }
            return Optional.of(Delivery.withoutInstance(actions::incrementAndGet));
        };
        try (Lab strict = Lab.start(
                kind.create(),
                Map.of("lookup", deaf),
                settings -> settings.setDeliveryTimeout(Duration.ofSeconds(1)))) {
            deployEvents(strict);
            deployChannel(strict);

            Row parked = strict.inbox.messageInState(strict.publish(name, body("paid", name)), "PARKED");

            assertThat(parked.error()).contains("The delivery exceeded");
            assertThat(actions).hasValue(0);
        }
    }

    @Tag("one-per-instance")
    @Test
    void aMessageSkipsNoWaitIfAnotherMovesItsInstanceFirst() {
        lab.node.deployProcess(Models.chain(name, receive("paid", ""), receive("shipped", ""), BILL, SHIP));
        start();
        AtomicBoolean first = new AtomicBoolean(true);
        lookup = message -> {
            Optional<Delivery> found = byActivity(message);
            if (first.getAndSet(false)) {
                String rival = lab.publish(name, body("paid", "another key"));
                lab.inbox.messageInState(rival, "DONE");
            }
            return found;
        };

        send("paid", "WAITING");

        assertThat(billings).hasValue(0);
        assertThat(tokens()).containsExactly("shipped");
    }

    @Tag("one-per-instance")
    @Test
    void calledInstancesOfOneCallerGetMessagesOneAtATime() {
        lab.node.deployProcess(Models.chain(name + "-paid", receive("paid", ""), BILL));
        lab.node.deployProcess(Models.chain(name + "-signed", receive("signed", ""), BILL));
        String call =
                "<callActivity id=\"%s\" calledElement=\"" + name + "-%<s\" flowable:inheritBusinessKey=\"true\"/>";
        lab.node.deployProcess(parallel(call.formatted("paid"), call.formatted("signed")));
        String caller = start();
        List<String> offered = new CopyOnWriteArrayList<>();
        lookup = message -> {
            offered.add(message.eventKey());
            return Optional.ofNullable(runtime.createExecutionQuery()
                            .processDefinitionKey(name + "-" + message.eventKey())
                            .activityId(message.eventKey())
                            .singleResult())
                    .map(this::trigger);
        };
        CountDownLatch open = new CountDownLatch(1);
        inBilling = () -> Uninterruptibles.awaitUninterruptibly(open);
        String paid = lab.publish(name, body("paid", "one key"));
        String signed;
        try {
            eventually("the first step", () -> billings.get() == 1);
            signed = lab.publish(name, body("signed", "another key"));
            eventually("the second look-up", () -> offered.contains("signed"));
            send("cancelled", "WAITING");
            assertThat(billings).hasValue(1);
        } finally {
            open.countDown();
        }

        lab.inbox.messageInState(paid, "DONE");
        lab.inbox.messageInState(signed, "DONE");
        assertThat(billings).hasValue(2);
        assertThat(lab.tasks(caller)).isEqualTo(1);
    }
}
