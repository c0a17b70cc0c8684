package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.flowable.common.engine.impl.util.ReflectUtil;
import org.flowable.task.api.Task;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that returned values and tasks are copies, which only {@code setVariable} and {@code saveTask} save. */
abstract class CopiesContract extends LookupFixture {

    private static final class Order implements Serializable {
        private static final long serialVersionUID = 1L;

        /** Measures the work on values without a clock. */
        static final AtomicInteger SERIALIZATIONS = new AtomicInteger();

        final ArrayList<String> items = new ArrayList<>(List.of("b", "a"));
        int total = 100;

        private void writeObject(ObjectOutputStream out) throws IOException {
            SERIALIZATIONS.incrementAndGet();
            out.defaultWriteObject();
        }

        @Override
        public String toString() {
            return items + " " + total;
        }
    }

    CopiesContract(TestDatabase kind) {
        super(kind);
    }

    private String startOrder(String... activities) {
        lab.node.deployProcess(Models.chain(name, activities));
        return runtime.startProcessInstanceByKey(name, name, Map.of("order", new Order()))
                .getId();
    }

    private Order orderOf(String instance) {
        return runtime.getVariable(instance, "order", Order.class);
    }

    private void assertStored(String instance, String variable, String value) {
        assertThat(runtime.getVariable(instance, variable)).hasToString(value);
        assertThat(lab.node
                        .engine
                        .getHistoryService()
                        .createHistoricVariableInstanceQuery()
                        .processInstanceId(instance)
                        .variableName(variable)
                        .singleResult()
                        .getValue())
                .hasToString(value);
    }

    /** By reflection, because the class of a JSON value depends on Flowable's version. */
    private static void setIban(Object json, String iban) {
        try {
            json.getClass().getMethod("put", String.class, String.class).invoke(json, "iban", iban);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"look-up", "action"})
    void anIbanThatIsMaskedForTheLogStaysStored(String where) {
        String instance = startOrder(receive("paid", ""), SHIP);
        Object mapper = ReflectUtil.invoke(configuration, "getObjectMapper", new Object[0]);
        Object payer = ReflectUtil.invoke(mapper, "createObjectNode", new Object[0]);
        setIban(payer, "DE02");
        runtime.setVariable(instance, "payer", payer);
        Runnable mask = () -> setIban(runtime.getVariable(instance, "payer"), "***");
        lookup = message -> {
            if (where.equals("look-up")) {
                mask.run();
            }
            return Optional.of(Delivery.toInstance(instance, () -> {
                if (where.equals("action")) {
                    mask.run();
                }
                runtime.trigger(waiting("paid").getId());
            }));
        };

        send("paid", "DONE");

        assertStored(instance, "payer", "{\"iban\":\"DE02\"}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"getVariable", "getVariables", "getVariableInstance", "query", "setVariable"})
    void anOrderThatIsSortedAndNegatedForARefundStaysStored(String source) {
        String instance = startOrder(receive("paid", ""), SHIP);
        deliverBy(() -> {
            Order refund = (Order)
                    switch (source) {
                        case "getVariable" -> orderOf(instance);
                        case "getVariables" -> runtime.getVariables(instance).get("order");
                        case "getVariableInstance" ->
                            runtime.getVariableInstance(instance, "order").getValue();
                        case "query" ->
                            runtime.createProcessInstanceQuery()
                                    .processInstanceId(instance)
                                    .includeProcessVariables()
                                    .singleResult()
                                    .getProcessVariables()
                                    .get("order");
                        default -> {
                            Order own = new Order();
                            runtime.setVariable(instance, "order", own);
                            yield own;
                        }
                    };
            Collections.sort(refund.items);
            runtime.trigger(waiting("paid").getId());
            refund.total = -refund.total;
            runtime.setVariable(instance, "refund", refund);
            refund.items.clear();
        });

        send("paid", "DONE");

        assertStored(instance, "order", "[b, a] 100");
        assertStored(instance, "refund", "[a, b] -100");
    }

    @Test
    void aCopyMayBeMarkedAfterAStepHasChangedItsVariable() {
        String instance = startOrder(receive("paid", ""), BILL, SHIP);
        inBilling = () -> orderOf(instance).items.add("fee");
        deliverBy(() -> {
            Order forMail = orderOf(instance);
            runtime.trigger(waiting("paid").getId());
            forMail.items.add("paid");
        });

        send("paid", "DONE");

        assertThat(billings).hasValue(1);
        assertStored(instance, "order", "[b, a, fee] 100");
    }

    @ParameterizedTest
    @CsvSource({"true, 90", "false, 50"})
    void onlySaveTaskSavesATasksSetters(boolean saves, int priority) {
        var query = tasks.createTaskQuery().processInstanceId(startOrder(SHIP));
        deliverBy(() -> {
            Task task = query.singleResult();
            task.setPriority(90);
            if (saves) {
                tasks.saveTask(task);
            }
            task.setCategory("express");
            tasks.claim(task.getId(), "sales");
        });

        send("paid", "DONE");

        assertThat(query.singleResult())
                .extracting(Task::getPriority, Task::getCategory, Task::getAssignee)
                .containsExactly(priority, null, "sales");
    }

    @Test
    void savingAnOutdatedTaskFailsAsInASubscriber() {
        var query = tasks.createTaskQuery().processInstanceId(startOrder(SHIP));
        deliverBy(() -> {
            Task task = query.singleResult();
            tasks.claim(task.getId(), "sales");
            task.setPriority(90);
            tasks.saveTask(task);
        });

        String message = "MESSAGE_ID_ = '" + publish("paid") + "'";

        eventually(
                "the failure",
                () -> !lab.inbox.rows(message + " and LAST_ERROR_ is not null").isEmpty());
        assertThat(lab.inbox.rows(message).get(0).error()).contains("FlowableOptimisticLockingException");
        assertThat(query.singleResult().getAssignee()).isNull();
    }

    @ParameterizedTest(name = "20 appends to {0} orders")
    @ValueSource(ints = {1, 20})
    void anActionSerializesValuesAsOftenAsASubscriber(int orders) {
        lab.node.deployProcess(Models.chain(name, SHIP));
        List<String> instances = IntStream.range(0, orders)
                .mapToObj(i -> lab.startProcess(name, Map.of("order", new Order())))
                .toList();
        Runnable append = () -> IntStream.range(0, 20).forEach(i -> {
            Order order = orderOf(instances.get(i % orders));
            order.items.add("c");
            runtime.setVariable(instances.get(i % orders), "order", order);
        });
        Order.SERIALIZATIONS.set(0);
        append.run();
        int inSubscriber = Order.SERIALIZATIONS.getAndSet(0);
        deliverBy(append);

        send("paid", "DONE");

        assertThat(Order.SERIALIZATIONS).hasPositiveValue().hasValue(inSubscriber);
    }

    @Test
    void aRunningActionKeepsNoValueThatItHasReadOrSet() {
        String instance = startOrder(SHIP);
        deliverBy(() -> {
            List<WeakReference<Order>> values = List.of(
                    new WeakReference<>(orderOf(instance)),
                    setNewOrder(instance),
                    new WeakReference<>(orderOf(instance)));
            eventually("the collection of the values", () -> {
                System.gc();
                return values.stream().allMatch(value -> value.refersTo(null));
            });
        });

        send("paid", "DONE");
    }

    private WeakReference<Order> setNewOrder(String instance) {
        Order order = new Order();
        runtime.setVariable(instance, "order", order);
        return new WeakReference<>(order);
    }
}
