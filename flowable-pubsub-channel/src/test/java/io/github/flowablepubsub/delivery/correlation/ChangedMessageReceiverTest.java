package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.runtime.ProcessInstance;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests plain BPMN messages for an instance that was migrated, or that moves on during the delivery. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChangedMessageReceiverTest {

    /** Flowable keeps the subscription of a boundary event in a migration, with the id of the old definition. */
    private static final String WITH_BOUNDARY_EVENT = Models.chainOf(Models.userTask("work"))
            + "<boundaryEvent id='wait' attachedToRef='work'><messageEventDefinition messageRef='m'/></boundaryEvent>"
            + Models.flow("wait", "afterwards")
            + Models.userTask("afterwards");

    private final AtomicReference<@Nullable Runnable> afterSearch = new AtomicReference<>();
    private final AtomicInteger billings = new AtomicInteger();
    private final Database database = TestDatabase.H2.create();
    private final Lab lab = Lab.start(
            database,
            Map.of("billing", (JavaDelegate) execution -> billings.incrementAndGet()),
            settings -> settings.setSweepInterval(Duration.ofMillis(100)),
            engine -> engine.setDataSource(InterceptedDataSource.wrap(database.pool(), this::intercept)));
    private final RuntimeService runtime = lab.node.engine.getRuntimeService();

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void aBusinessKeyFindsAMigratedInstanceWhoseOldDefinitionWasDeleted() {
        String instance = migrated("migrated", "A-1");

        assertThat(attempted(lab.publish("migrated", Models.completion("A-1", 1)))
                        .state())
                .isEqualTo("DONE");
        assertThat(runtime.getActiveActivityIds(instance)).containsExactly("afterwards");
    }

    @Test
    @Tag("no-missed-wake-up")
    void aWaitingMessageIsWokenForAMigratedInstanceThatGetsItsBusinessKeyLater() {
        String instance = migrated("renamed", "provisional");
        InboxTable.Row row = lab.complete("renamed", "A-2", "WAITING");
        lab.node.pubsub.stop();
        runtime.updateBusinessKey(instance, "A-2");

        lab.node.pubsub.start();

        lab.done(row);
        assertThat(runtime.getActiveActivityIds(instance)).containsExactly("afterwards");
    }

    @Test
    @Tag("one-transaction")
    void anInstanceThatMovesOnToAnotherKeyDuringTheDeliveryDoesNotGetTheMessage() {
        lab.deployWithMessage(
                "moving",
                Models.chainOf(
                        Models.catchMessage("first"),
                        Models.catchMessage("second"),
                        Models.service("bill", "billing")));
        lab.messageChannel("moving", "moving", "{}");
        String instance = lab.startOrder("moving", "A-3");
        String execution = runtime.createExecutionQuery()
                .activityId("first")
                .singleResult()
                .getId();
        afterSearch.set(() -> runtime.messageEventReceived(Models.MESSAGE, execution, Map.of("auftragId", "B-3")));

        InboxTable.Row row = attempted(lab.publish("moving", Models.completion("A-3", 1)));

        assertThat(afterSearch).hasNullValue();
        assertThat(billings).as("runs of the step, even if rolled back").hasValue(0);
        assertThat(runtime.getActiveActivityIds(instance)).containsExactly("second");
        assertThat(row.state()).isEqualTo("WAITING");
        assertThat(row.reason()).isEqualTo("NO_MATCH");
    }

    /** Runs {@code afterSearch} in a transaction of its own, once a delivery has loaded the event subscription. */
    private void intercept(InterceptedDataSource.Call call) {
        boolean loaded = call.done() && call.isStatement("select * from act_ru_event_subscr where id_ = ?");
        Runnable once = loaded ? afterSearch.getAndSet(null) : null;
        if (once != null) {
            CompletableFuture.runAsync(once, task -> new Thread(task).start()).join();
        }
    }

    /** Starts an instance, migrates it, and deletes its old definition. Its channel finds it by its business key. */
    private String migrated(String key, String businessKey) {
        RepositoryService repository = lab.node.engine.getRepositoryService();
        lab.deployWithMessage(key, WITH_BOUNDARY_EVENT);
        lab.server.createTopic(key);
        lab.server.createSubscription(key + "-sub", key);
        String correlation = ", 'correlation': {'messageName': '%s', 'processDefinitionKey': '%s', 'businessKey': true}"
                .formatted(Models.MESSAGE, key)
                .replace('\'', '"');
        lab.node.deployEvents(
                Map.of(key + ".channel", Models.channel(key, key + "-sub", "{}", Lab.FIXED, correlation)));
        ProcessInstance instance = runtime.startProcessInstanceByKey(key, businessKey);
        String old = instance.getProcessDefinitionId();
        lab.deployWithMessage(key, WITH_BOUNDARY_EVENT);
        lab.node
                .engine
                .getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition(key, 2)
                .migrate(instance.getId());
        repository.deleteDeployment(repository.getProcessDefinition(old).getDeploymentId());
        return instance.getId();
    }

    private InboxTable.Row attempted(String message) {
        String where = "STATE_ <> 'OPEN' and MESSAGE_ID_ = '" + message + "'";
        return BillingLab.soon()
                .until(() -> lab.inbox.rows(where), rows -> !rows.isEmpty())
                .get(0);
    }
}
