package io.github.flowablepubsub.starter.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Interrupts the external-worker task of {@code docs/modelling.md} with a message, while a worker holds its job. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExternalWorkerRecipeTest {

    private final List<String> cancelled = new CopyOnWriteArrayList<>();
    private final Lab lab = Lab.start(
            TestDatabase.H2.create(),
            Map.of("cancelled", cancelled),
            settings -> settings,
            engine -> engine.setAsyncExecutorActivate(true));

    @BeforeAll
    void deployChannel() {
        lab.channel("orders", "{}");
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void theNextAsyncStepDoesNotWaitForTheWorkersLock() throws IOException {
        String order = interrupt(documentedTask(), "W-1");

        Lab.eventually(
                "the instance to end", () -> lab.database.count("ACT_RU_EXECUTION", "ID_ = '" + order + "'") == 0);
        assertThat(cancelled).containsOnlyOnce("W-1");
    }

    @Test
    void anExclusiveTaskLeavesTheInstanceLockedByTheWorker() throws IOException {
        String order = interrupt(documentedTask().replace("flowable:exclusive=\"false\"", ""), "W-2");

        assertThat(lab.database.strings("select LOCK_OWNER_ from ACT_RU_EXECUTION where ID_ = '" + order + "'"))
                .containsExactly("worker");
        assertThat(cancelled).doesNotContain("W-2");
    }

    private String interrupt(String task, String orderId) {
        lab.node.deployProcess(Models.definitions(
                "invoicing",
                """
                <startEvent id="start"/>
                <sequenceFlow sourceRef="start" targetRef="createInvoice"/>
                %s
                <boundaryEvent id="interrupted" attachedToRef="createInvoice">%s</boundaryEvent>
                <sequenceFlow sourceRef="interrupted" targetRef="cancel"/>
                <serviceTask id="cancel" flowable:async="true" flowable:expression="${cancelled.add(auftragId)}"/>"""
                        .formatted(task, Models.eventOf("orderCompleted"))));
        String order = lab.startOrder("invoicing", orderId);
        var acquisition = lab.node
                .engine
                .getManagementService()
                .createExternalWorkerJobAcquireBuilder()
                .topic("create-invoice", Duration.ofHours(1));
        assertThat(acquisition.acquireAndLock(1, "worker")).hasSize(1);
        lab.complete("orders", orderId, "DONE");
        return order;
    }

    private static String documentedTask() throws IOException {
        return Manual.block("docs/modelling.md", "file: worker.bpmn");
    }
}
