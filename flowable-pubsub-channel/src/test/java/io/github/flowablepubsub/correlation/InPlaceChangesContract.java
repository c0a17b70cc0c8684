package io.github.flowablepubsub.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.common.engine.impl.history.HistoryLevel;
import org.flowable.common.engine.impl.util.ReflectUtil;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.task.api.Task;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the deprecated {@code Delivery.to} and {@code Delivery.of}: what their action changes in a returned value or
 * task is saved, or else fails the delivery.
 */
@SuppressWarnings("deprecation")
abstract class InPlaceChangesContract extends LookupFixture {

    private String instance;

    InPlaceChangesContract(TestDatabase kind) {
        super(kind);
    }

    private void deliverByDeprecatedMethod(Runnable action) {
        lookup = message -> Optional.of(Delivery.of(action));
    }

    private void startWithItems(String... activities) {
        lab.node.deployProcess(Models.chain(name, activities));
        instance = start();
        runtime.setVariable(instance, "items", new ArrayList<>(List.of("a")));
    }

    private void startWithJson() {
        startWithItems(SHIP);
        // By reflection, because the class of a JSON value depends on Flowable's version.
        Object mapper = ReflectUtil.invoke(configuration, "getObjectMapper", new Object[0]);
        runtime.setVariable(instance, "json", ReflectUtil.invoke(mapper, "createArrayNode", new Object[0]));
    }

    private List<String> items() {
        return list(runtime.getVariable(instance, "items"));
    }

    @SuppressWarnings("unchecked")
    private static List<String> list(Object value) {
        return (List<String>) value;
    }

    private Object inHistory(String variable) {
        return lab.node
                .engine
                .getHistoryService()
                .createHistoricVariableInstanceQuery()
                .processInstanceId(instance)
                .variableName(variable)
                .singleResult()
                .getValue();
    }

    private Task task() {
        return tasks.createTaskQuery().processInstanceId(instance).singleResult();
    }

    @ParameterizedTest
    @ValueSource(strings = {"getVariable", "getVariables", "getVariableInstance", "query", "setVariable"})
    void aListChangedInPlaceIsSavedBeforeTheNextStep(String source) {
        startWithItems(receive("paid", ""), BILL, SHIP);
        List<String> billed = new CopyOnWriteArrayList<>();
        inBilling = () -> billed.addAll(items());
        deliverByDeprecatedMethod(() -> {
            List<String> items = list(
                    switch (source) {
                        case "getVariable" -> items();
                        case "getVariables" -> runtime.getVariables(instance).get("items");
                        case "getVariableInstance" ->
                            runtime.getVariableInstance(instance, "items").getValue();
                        case "query" ->
                            runtime.createProcessInstanceQuery()
                                    .processInstanceId(instance)
                                    .includeProcessVariables()
                                    .singleResult()
                                    .getProcessVariables()
                                    .get("items");
                        default -> {
                            List<String> own = new ArrayList<>(List.of("a"));
                            runtime.setVariable(instance, "items", own);
                            yield own;
                        }
                    });
            items.add("b");
            runtime.trigger(waiting("paid").getId());
            items.add("c");
        });

        send("paid", "DONE");

        assertThat(billed).containsExactly("a", "b");
        assertThat(items()).containsExactly("a", "b", "c").isEqualTo(inHistory("items"));
    }

    /** Flowable moves a long text to a row of its own. */
    @ParameterizedTest
    @ValueSource(ints = {1, 5000})
    void jsonFromTheLookupMayBeChangedInTheAction(int length) {
        startWithJson();
        String text = "x".repeat(length);
        lookup = message -> {
            Object json = runtime.getVariable(instance, "json");
            return Optional.of(Delivery.to(instance, () -> ReflectUtil.invoke(json, "add", new Object[] {text})));
        };

        send("paid", "DONE");

        assertThat(runtime.getVariable(instance, "json"))
                .hasToString("[\"" + text + "\"]")
                .isEqualTo(inHistory("json"));
    }

    @Test
    void jsonThatAQueryIncludesIsNotSaved() {
        startWithJson();
        deliverByDeprecatedMethod(() -> {
            var order = runtime.createProcessInstanceQuery()
                    .processInstanceBusinessKey(name)
                    .includeProcessVariables()
                    .singleResult();
            ReflectUtil.invoke(order.getProcessVariables().get("json"), "add", new Object[] {"for a request"});
        });

        send("paid", "DONE");

        assertThat(runtime.getVariable(instance, "json")).hasToString("[]");
    }

    @Test
    void aChangeInTheLookupIsSavedOnceWithItsAction() {
        startWithItems(receive("signed", ""), receive("paid", ""), SHIP);
        lookup = message -> {
            items().add(message.eventKey());
            return byActivity(message).map(found -> Delivery.to(instance, found.action()));
        };

        var early = send("paid", "WAITING");
        send("signed", "DONE");
        lab.done(early);

        assertThat(items()).containsExactly("a", "signed", "paid");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOutdatedListIsSavedOnlyBySetVariable(boolean sets) {
        startWithItems(receive("paid", ""), BILL, SHIP);
        inBilling = () -> items().add("billed");
        deliverByDeprecatedMethod(() -> {
            List<String> items = items();
            runtime.trigger(waiting("paid").getId());
            items.add("b");
            if (sets) {
                runtime.setVariable(instance, "items", items);
            }
        });

        if (sets) {
            send("paid", "DONE");
            assertThat(items()).containsExactly("a", "b");
            return;
        }
        var parked = send("paid", "PARKED");
        assertThat(parked.error())
                .contains("outdated value of the variable items", "setVariable", "Delivery.toInstance");
        deliverByDeprecatedMethod(() -> {
            runtime.trigger(waiting("paid").getId());
            List<String> items = items();
            items.add("b");
            runtime.setVariable(instance, "items", items);
        });
        retry(parked, "DONE");
        assertThat(items()).containsExactly("a", "billed", "b");
    }

    @ParameterizedTest
    @CsvSource({"replaced, other", "ended, []"})
    void aListMayBeChangedAfterItsVariableIsGone(String how, String expected) {
        startWithItems(receive("paid", ""));
        deliverByDeprecatedMethod(() -> {
            List<String> items =
                    list(runtime.getVariableInstance(instance, "items").getValue());
            if (how.equals("replaced")) {
                runtime.setVariable(instance, "items", "other");
            } else {
                runtime.trigger(waiting("paid").getId());
            }
            items.clear();
        });

        send("paid", "DONE");

        assertThat(inHistory("items")).hasToString(expected);
    }

    @Test
    void aListMayBeRefilledForTheNextStart() {
        lab.node.deployProcess(Models.chain(name, SHIP));
        List<String> instances = new CopyOnWriteArrayList<>();
        deliverByDeprecatedMethod(() -> {
            List<String> items = new ArrayList<>();
            for (String item : List.of("a", "b")) {
                items.clear();
                items.add(item);
                assertThat(lab.tasksOf(name)).isEqualTo(instances.size());
                instances.add(lab.startProcess(name, Map.of("items", items)));
            }
        });

        send("paid", "DONE");

        assertThat(instances)
                .map(order -> runtime.getVariable(order, "items"))
                .containsExactly(List.of("a"), List.of("b"));
    }

    @ParameterizedTest
    @CsvSource({"true, DONE", "false, PARKED"})
    void aChangedListMustBeSetBeforeAnotherVariableGetsIt(boolean sets, String state) {
        startWithItems(SHIP);
        deliverByDeprecatedMethod(() -> {
            List<String> own = new ArrayList<>();
            runtime.setVariable(instance, "items", own);
            own.add("b");
            if (sets) {
                runtime.setVariable(instance, "items", own);
            }
            runtime.setVariable(instance, "copy", own);
        });

        String error = send("paid", state).error();

        assertThat(items()).containsExactly(sets ? "b" : "a");
        assertThat(String.valueOf(error)).contains(sets ? "null" : "Pass a new object");
    }

    @Test
    void aListIsSavedAfterAnEqualCopyWasSet() {
        startWithItems(SHIP);
        deliverByDeprecatedMethod(() -> {
            List<String> items = items();
            runtime.setVariables(instance, runtime.getVariables(instance));
            items.add("b");
        });

        send("paid", "DONE");

        assertThat(items()).containsExactly("a", "b");
    }

    @Test
    void anOlderCopyOverwritesNoChangeInPlace() {
        startWithItems(SHIP);
        deliverByDeprecatedMethod(() -> {
            Map<String, Object> older = runtime.getVariables(instance);
            items().add("b");
            runtime.setVariables(instance, older);
        });

        assertThat(send("paid", "PARKED").error()).contains("outdated value of the variable items");
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "FULL"})
    void aListIsSavedAtAnyHistoryLevel(HistoryLevel level) {
        configuration.setHistoryLevel(level);
        startWithItems(SHIP);
        deliverByDeprecatedMethod(() -> items().add("b"));

        send("paid", "DONE");

        assertThat(items()).containsExactly("a", "b");
    }

    @Test
    void aSetterMayUndoAClaim() {
        startWithItems(SHIP);
        deliverByDeprecatedMethod(() -> {
            Task task = task();
            tasks.claim(task.getId(), "sales");
            task.setAssignee(null);
            tasks.saveTask(task);
        });

        send("paid", "DONE");

        assertThat(task().getAssignee()).isNull();
    }

    @Test
    void aChangeInPlaceLosesNoConcurrentUpdate() {
        startWithItems(SHIP);
        deliverByDeprecatedMethod(() -> {
            List<String> items = items();
            if (items.size() == 1) {
                CompletableFuture.runAsync(
                                () -> runtime.setVariable(instance, "items", new ArrayList<>(List.of("a", "rival"))))
                        .join();
            }
            items.add("b");
        });

        send("paid", "DONE");

        assertThat(items()).containsExactly("a", "rival", "b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTasksSettersAndOtherCallsAllTakeEffect(boolean saves) {
        startWithItems(SHIP);
        deliverByDeprecatedMethod(() -> {
            Task task = task();
            task.setPriority(90);
            tasks.claim(task.getId(), "sales");
            task.setDescription("urgent");
            if (saves) {
                tasks.saveTask(task);
            }
            task.setCategory("express");
        });

        send("paid", "DONE");

        assertThat(task())
                .extracting(Task::getPriority, Task::getAssignee, Task::getDescription, Task::getCategory)
                .containsExactly(90, "sales", "urgent", "express");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void saveTaskCallsTheAssignmentListenerOnce(boolean afterAnotherCall) {
        startWithItems("<userTask id=\"ship\"><extensionElements><flowable:taskListener event=\"assignment\""
                + " expression=\"${items.add(task.assignee)}\"/></extensionElements></userTask>");
        deliverByDeprecatedMethod(() -> {
            Task task = task();
            task.setAssignee("sales");
            if (afterAnotherCall) {
                runtime.setVariable(instance, "assigned", true);
            }
            tasks.saveTask(task);
        });

        send("paid", "DONE");

        assertThat(task().getAssignee()).isEqualTo("sales");
        assertThat(items()).containsExactly("a", "sales");
    }

    @Test
    void variablesSetThroughReturnedEntitiesAreSaved() {
        lab.node.deployProcess(Models.chain(name, SHIP));
        deliverByDeprecatedMethod(() -> {
            var started = (DelegateExecution) runtime.startProcessInstanceByKey(
                    name, Map.of("sum", 1, "note", "old", "items", new ArrayList<>()));
            instance = started.getId();
            started.setVariable("sum", 2);
            started.setVariable("added", true);
            runtime.getVariableInstance(instance, "note").setValue("new");
            runtime.getVariableInstance(instance, "items").setValue(new ArrayList<>(List.of("b")));
        });

        send("paid", "DONE");

        assertThat(runtime.getVariables(instance))
                .isEqualTo(Map.of("sum", 2, "added", true, "note", "new", "items", List.of("b")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"another type", "transient", "added meanwhile"})
    void aChangeThatCannotBeSavedFailsTheDelivery(String change) {
        lab.node.deployProcess(Models.chain(name, SHIP));
        deliverByDeprecatedMethod(() -> {
            var started = (DelegateExecution) runtime.startProcessInstanceByKey(name, Map.of("sum", 1));
            runtime.setVariable(started.getId(), "added", 1);
            switch (change) {
                case "another type" -> started.setVariable("sum", "text");
                case "transient" -> started.setTransientVariable("sum", 2);
                default -> started.setVariable("added", 2);
            }
        });

        assertThat(send("paid", "PARKED").error())
                .contains("can't be saved", "setVariable", "Delivery.withoutInstance");
    }
}
