package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that each call of a look-up or action sees the writes of earlier calls, and loses none of other transactions. */
abstract class LookupCallsContract extends CopiesContract {

    LookupCallsContract(TestDatabase kind) {
        super(kind);
    }

    @Test
    void anOrderThatAListRepeatsIsBilledOnce() {
        lab.node.deployProcess(Models.chain(name, BILL));
        var history = lab.node.engine.getHistoryService();
        deliverBy(() -> List.of("a", "b", "a").forEach(order -> {
            if (history.createHistoricProcessInstanceQuery()
                            .processInstanceBusinessKey(name + order)
                            .count()
                    == 0) {
                runtime.startProcessInstanceByKey(name, name + order);
            }
        }));

        send("paid", "DONE");

        assertThat(billings).hasValue(2);
    }

    @Test
    void aRemovedVariableCanBeSetAgain() {
        lab.node.deployProcess(Models.chain(name, SHIP));
        String instance = lab.startProcess(name, Map.of("sum", 1));
        deliverBy(() -> {
            runtime.removeVariable(instance, "sum");
            runtime.setVariable(instance, "sum", 2);
        });

        send("paid", "DONE");

        assertThat(runtime.getVariable(instance, "sum")).isEqualTo(2);
    }

    @Test
    void aCancelledOrderCanBeRestarted() {
        lab.node.deployProcess(Models.chain(name, SHIP));
        String instance = start();
        deliverBy(() -> {
            runtime.deleteProcessInstance(instance, "cancelled");
            if (waiting("ship") == null) {
                start();
            }
        });

        send("paid", "DONE");

        assertThat(lab.tasks(instance)).isZero();
        assertThat(tokens()).containsExactly("ship");
    }

    @Test
    void anActionsQueriesByIdKeepTheirConditions() {
        lab.node.deployProcess(Models.chain(name, SHIP));
        String instance = start();
        List<Object> found = new CopyOnWriteArrayList<>();
        deliverBy(() -> {
            String task = tasks.createTaskQuery()
                    .processInstanceId(instance)
                    .singleResult()
                    .getId();
            tasks.setAssignee(task, "audit");
            found.addAll(
                    tasks.createTaskQuery().taskId(task).taskAssignee("sales").list());
            found.addAll(runtime.createProcessInstanceQuery()
                    .processInstanceId(instance)
                    .suspended()
                    .list());
        });

        send("paid", "DONE");

        assertThat(found).isEmpty();
    }

    @Test
    void aRefusalMayBeCaughtAfterAnUnrelatedOrderHasEnded() {
        lab.node.deployProcess(Models.chain(name, SHIP));
        deliverBy(() -> {
            String other = CompletableFuture.supplyAsync(this::start).join();
            assertThat(tokens()).containsExactly("ship");
            CompletableFuture.runAsync(() -> runtime.deleteProcessInstance(other, ""))
                    .join();
            ignoringFailure(() -> runtime.trigger("missing"));
        });

        assertThat(send("paid", "DONE").error()).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"moves", "ends"})
    void aMessageWaitsIfItsTokenGoesAfterTheQuery(String how) {
        lab.node.deployProcess(Models.chain(name, receive("paid", ""), receive("shipped", ""), BILL, SHIP));
        String instance = start();
        String token = waiting("paid").getId();
        Runnable rival =
                how.equals("moves") ? () -> runtime.trigger(token) : () -> runtime.deleteProcessInstance(instance, "");
        lookup = message -> byActivity(message)
                .map(found -> Delivery.toInstance(instance, () -> {
                    CompletableFuture.runAsync(rival).join();
                    ignoringFailure(found.action());
                }));

        send("paid", "WAITING");

        assertThat(billings).hasValue(0);
    }

    @Test
    void aLookupsChangeThroughAnEntityIsNotHiddenByItsNextCall() {
        lab.node.deployProcess(Models.chain(name, SHIP));
        String instance = start();
        lookup = message -> {
            ((DelegateExecution) waiting("ship")).setVariable("polled", true);
            return Optional.ofNullable(waiting("paid")).map(this::trigger);
        };

        assertThat(send("paid", "PARKED").error()).contains("changed an instance");

        assertThat(runtime.getVariables(instance)).isEmpty();
    }

    /** The rival ends its branch as a node without instance locks does: it also updates the branch's scope. */
    @Test
    void anInstanceEndsIfARivalEndsItsOtherBranchDuringTheAction() {
        lab.node.deployProcess(Models.definitions(
                name,
                "<startEvent id=\"start\"/><parallelGateway id=\"fork\"/>" + receive("paid", "")
                        + receive("signed", "") + BILL + Models.flow("start", "fork") + Models.flow("fork", "paid")
                        + Models.flow("fork", "signed") + Models.flow("paid", "bill")));
        String instance = start();
        String signed = waiting("signed").getId();
        AtomicBoolean first = new AtomicBoolean(true);
        inBilling = () -> {
            if (first.getAndSet(false)) {
                // Loads both branches now, so that each transaction takes the other's branch for active.
                assertThat(scope(instance).getExecutions()).hasSize(2);
                CompletableFuture.runAsync(() -> jobs.executeCommand(context -> {
                            runtime.trigger(signed);
                            scope(instance).forceUpdate();
                            return null;
                        }))
                        .join();
            }
        };
        deliverBy(() -> runtime.trigger(waiting("paid").getId()));

        send("paid", "DONE");

        assertThat(runtime.createProcessInstanceQuery()
                        .processInstanceId(instance)
                        .count())
                .isZero();
    }

    private static ExecutionEntity scope(String instance) {
        return CommandContextUtil.getExecutionEntityManager().findById(instance);
    }

    @Test
    void anUpdateBetweenTwoCallsIsNotLost() {
        lab.node.deployProcess(Models.chain(name, SHIP));
        String instance = start();
        runtime.setVariable(instance, "sum", 0);
        deliverBy(() -> {
            int sum = runtime.getVariable(instance, "sum", Integer.class);
            if (sum == 0) {
                CompletableFuture.runAsync(() -> runtime.setVariable(instance, "sum", 5))
                        .join();
            }
            runtime.setVariable(instance, "sum", sum + 10);
        });

        send("paid", "DONE");

        assertThat(runtime.getVariable(instance, "sum")).isEqualTo(15);
    }
}
