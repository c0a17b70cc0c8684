package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.lab.Models;
import java.time.Duration;
import java.util.Map;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.repository.ProcessDefinition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests delivery to migrated process instances. Flowable leaves the old process definition id on the event subscription
 * of a migrated receive task or boundary event.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MigrationTest {

    private static final String RECEIVE_TASK = Models.chainOf(
            "<receiveTask id=\"wait\" name=\"Wait\">" + Models.eventOf("paid") + "</receiveTask>",
            Models.userTask("after"));

    private static final String MESSAGE_BOUNDARY = Models.chainOf(Models.userTask("work"))
            + "<boundaryEvent id=\"wait\" attachedToRef=\"work\"><messageEventDefinition messageRef=\"m\"/></boundaryEvent>"
            + Models.flow("wait", "after")
            + Models.userTask("after");

    // The sweep is off, so it can't hide a failure to wake up a waiting message.
    private final BillingLab lab = new BillingLab(settings -> settings.setSweepInterval(Duration.ofHours(1)));
    private final RuntimeService runtime = lab.node.engine.getRuntimeService();
    private final RepositoryService repository = lab.node.engine.getRepositoryService();

    @AfterAll
    void close() {
        lab.close();
    }

    @Test
    void aBpmnMessageReachesAMigratedInstanceWhoseOldProcessDefinitionWasDeleted() {
        messageChannel("sameKey");
        String instance = start(deploy("sameKey", MESSAGE_BOUNDARY), "M-1");
        migrateAndDelete(instance, deploy("sameKey", MESSAGE_BOUNDARY));

        assertThat(attempt("sameKey", "M-1").reason()).isNull();
        assertThat(runtime.getActiveActivityIds(instance)).containsExactly("after");
    }

    @Test
    void aBpmnMessageReachesAnInstanceThatWasMigratedToAnotherProcessKey() {
        messageChannel("from");
        messageChannel("onto");
        String instance = start(deploy("from", MESSAGE_BOUNDARY), "M-2");
        migrate(instance, deploy("onto", MESSAGE_BOUNDARY));

        assertThat(attempt("from", "M-2").reason()).isEqualTo("NO_MATCH");
        assertThat(attempt("onto", "M-2").reason()).isNull();
        assertThat(runtime.getActiveActivityIds(instance)).containsExactly("after");
    }

    @Test
    void migratingAnInstanceWakesABpmnMessageThatWaitsForTheTargetProcess() {
        messageChannel("awaited");
        ProcessDefinition target = deploy("awaited", MESSAGE_BOUNDARY);
        String instance = start(deploy("other", MESSAGE_BOUNDARY), "M-4");
        InboxMessage early = attempt("awaited", "M-4");
        // The relay looks for a receiver once more just after it buffers a message. Wait until that check is over, so
        // that only the migration can cause the delivery.
        BillingLab.soon().during(Duration.ofMillis(300)).until(() -> lab.done("awaited") == 0);

        migrate(instance, target);

        BillingLab.soon().until(() -> lab.done("awaited") == 1);
        assertThat(early.reason()).isEqualTo("NO_MATCH");
    }

    @Test
    void activatingASuspendedMigratedInstanceDeliversItsBufferedBpmnMessage() {
        messageChannel("resting");
        String instance = start(deploy("resting", MESSAGE_BOUNDARY), "M-3");
        migrateAndDelete(instance, deploy("resting", MESSAGE_BOUNDARY));
        runtime.suspendProcessInstanceById(instance);

        InboxMessage message = attempt("resting", "M-3");
        assertThat(message.reason()).isEqualTo("SUSPENDED");
        runtime.activateProcessInstanceById(instance);
        lab.message(message.messageId(), "DONE");
    }

    @Test
    void anEventReachesBothAMigratedReceiverAndASecondReceiver() {
        lab.channel("two", "{}");
        String instance = start(deploy("two", RECEIVE_TASK), "E-1");
        migrateAndDelete(instance, deploy("two", RECEIVE_TASK));
        lab.start("E-1");

        assertThat(attempt("two", "E-1").reason()).isNull();
        assertThat(runtime.getActiveActivityIds(instance)).containsExactly("after");
        assertThat(lab.billed).contains("E-1 paid");
    }

    @Test
    void anEventWaitsForASuspendedMigratedReceiver() {
        lab.channel("suspended", "{}");
        String instance = start(deploy("before", RECEIVE_TASK), "E-2");
        migrateAndDelete(instance, deploy("afterwards", RECEIVE_TASK));
        runtime.suspendProcessInstanceById(instance);

        InboxMessage message = attempt("suspended", "E-2");
        assertThat(message.reason()).isEqualTo("SUSPENDED");
        assertThat(message.error()).contains("afterwards").doesNotContain("before");
        runtime.activateProcessInstanceById(instance);
        lab.message(message.messageId(), "DONE");
    }

    @Test
    void aMessageIsParkedAsAmbiguousIfMigrationPutsBothItsReceiversInOneProcessDefinition() {
        lab.channel("merged", "{}");
        ProcessDefinition target = deploy("target", RECEIVE_TASK);
        start(target, "E-3");
        migrate(start(deploy("source", RECEIVE_TASK), "E-3"), target);

        InboxMessage message = attempt("merged", "E-3");
        assertThat(message.reason()).isEqualTo("AMBIGUOUS");
        assertThat(lab.operator.candidates(message.id()))
                .extracting(Subscription::definition)
                .containsExactly("target", "target");
    }

    /**
     * Creates a channel that delivers BPMN messages. {@code key} is both the channel key and the process definition
     * key.
     */
    private void messageChannel(String key) {
        lab.server.createTopic(key);
        lab.server.createSubscription(key + "-sub", key);
        String correlation =
                """
                , "correlation": {"messageName": "%s", "processDefinitionKey": "%s", "variable": "auftragId"}
                """
                        .formatted(Models.MESSAGE, key);
        lab.node.deployEvents(Map.of(
                key + ".channel", Models.channel(key, key + "-sub", "{}", "{\"fixedValue\": \"paid\"}", correlation)));
    }

    /** Publishes a payment, and returns its row after the first delivery attempt. */
    private InboxMessage attempt(String channel, String order) {
        String attempted = "STATE_ <> 'OPEN' and MESSAGE_ID_ = '" + lab.publish(channel, "paid", order) + "'";
        long row = BillingLab.soon()
                .until(() -> lab.inbox.rows(attempted), rows -> !rows.isEmpty())
                .get(0)
                .id();
        return lab.operator.get(row).orElseThrow();
    }

    private ProcessDefinition deploy(String key, String content) {
        lab.node.deployProcess(Models.withMessage(key, content));
        return repository
                .createProcessDefinitionQuery()
                .processDefinitionKey(key)
                .latestVersion()
                .singleResult();
    }

    private String start(ProcessDefinition definition, String order) {
        return runtime.startProcessInstanceById(definition.getId(), Map.of("auftragId", order))
                .getId();
    }

    private void migrate(String instance, ProcessDefinition target) {
        lab.node
                .engine
                .getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition(target.getId())
                .migrate(instance);
    }

    private void migrateAndDelete(String instance, ProcessDefinition target) {
        String old = runtime.createProcessInstanceQuery()
                .processInstanceId(instance)
                .singleResult()
                .getDeploymentId();
        migrate(instance, target);
        repository.deleteDeployment(old);
    }
}
