package io.github.flowablepubsub.starter.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.lab.Recipes;
import io.github.flowablepubsub.modelcheck.deployments.ExampleMessage;
import io.github.flowablepubsub.modelcheck.deployments.ExampleMessages;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.ModelAssertions;
import java.util.List;
import java.util.Objects;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.history.HistoricProcessInstance;
import org.flowable.eventsubscription.api.EventSubscription;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;

/** Checks that the recipes do not disturb each other in one app. */
class CombinedRecipesTest extends AllRecipes {

    @Autowired
    ProcessEngine engine;

    @Test
    void eachModelHasItsOwnProcessId_andGetsNoHint() {
        int models = Recipes.folders().stream()
                .mapToInt(folder -> Recipes.models(folder).size())
                .sum();

        assertThat(engine.getRepositoryService()
                        .createProcessDefinitionQuery()
                        .latestVersion()
                        .list())
                .hasSize(models);
        ModelAssertions.assertNoHints(engine);
    }

    @Test
    void noEventStartsTwoProcesses() {
        assertThat(runtime.createEventSubscriptionQuery().list())
                .extracting(EventSubscription::getEventType)
                .isNotEmpty()
                .doesNotHaveDuplicates();
    }

    @Test
    void aPlacedOrderStartsOnlyTheProcessWithTheBusinessKey() {
        pubSub.publish("placed-orders", "{\"orderId\": \"4711\", \"amount\": 100}");

        assertThat(startedProcesses()).containsExactly("businessKey");
        assertThat(billing.calls()).isEmpty();
    }

    @Test
    void anOrderOfABatchStartsOnlyTheBatchsProcess() {
        pubSub.publish("batches", "{\"orders\": [{\"orderId\": \"A-1\", \"amount\": 5}]}");

        assertThat(startedProcesses()).containsExactlyInAnyOrder("splitBatch", "singleOrder");
        assertThat(billing.calls()).containsExactly("book A-1 5");
    }

    @ParameterizedTest
    @CsvSource({"shipments, orderShipped, parcels", "batches, orderBatch, splitBatch"})
    void localModesExampleOfAListRunsItsProcessToTheEnd(
            String topic, String event, String process, @Autowired PubSubInboxService operator) {
        ExampleMessage example = new ExampleMessages(engine)
                .of(topic + "-sub").stream()
                        .filter(each -> each.eventKey().equals(event))
                        .findFirst()
                        .orElseThrow();

        pubSub.publish(topic, Objects.requireNonNull(example.body()), example.attributes());

        assertThat(startedProcesses()).containsExactly(process);
        assertThat(runtime.createProcessInstanceQuery().list()).isEmpty();
        assertThat(operator.find(InboxFilter.UNFINISHED, 0, 10).messages()).isEmpty();
    }

    private List<String> startedProcesses() {
        inbox.awaitIdle();
        return history.createHistoricProcessInstanceQuery().list().stream()
                .map(HistoricProcessInstance::getProcessDefinitionKey)
                .toList();
    }
}
