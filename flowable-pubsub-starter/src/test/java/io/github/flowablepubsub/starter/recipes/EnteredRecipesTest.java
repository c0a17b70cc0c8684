package io.github.flowablepubsub.starter.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.gson.Gson;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.operations.MessageDraft;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.starter.recipes.Story.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.history.HistoricProcessInstance;
import org.flowable.eventsubscription.api.EventSubscription;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.springframework.beans.factory.annotation.Autowired;

/**
 * An operator can finish every recipe by hand. Each story is played with the publisher's messages, and again with
 * messages that the operator enters. Where the channel has a deduplication key, the publisher's message follows each
 * entry.
 */
@Tag("slow")
class EnteredRecipesTest extends AllRecipes {

    /** No channel's file names this event, so the console may have to ask the operator for the channel. */
    private static final String UNNAMED_EVENT = "quoteCreated";

    /** The model itself sends the message for this wait, just before it. */
    private static final String ANSWERED_BY_THE_MODEL = "contract/awaitDecline";

    private record Ending(String end, List<String> calls, Map<String, String> variables) {}

    @Autowired
    ProcessEngine engine;

    @Autowired
    PubSubInboxService operator;

    private int plays;

    @Test
    void theStoriesPassEveryWaitOfEveryRecipe() {
        var repository = engine.getRepositoryService();
        Set<String> waits = repository.createProcessDefinitionQuery().list().stream()
                .map(definition -> repository.getBpmnModel(definition.getId()).getMainProcess())
                .flatMap(process -> process.findFlowElementsOfType(FlowNode.class).stream()
                        .filter(node -> node.getExtensionElements().containsKey("eventType"))
                        .filter(node -> !(node instanceof StartEvent || node instanceof SendEventServiceTask))
                        .map(node -> process.getId() + "/" + node.getId()))
                .filter(wait -> !wait.equals(ANSWERED_BY_THE_MODEL))
                .collect(Collectors.toSet());

        assertThat(Story.all().stream().flatMap(story -> story.waits().stream().map(id -> story.process() + "/" + id)))
                .hasSameElementsAs(waits);
    }

    @TestFactory
    Stream<DynamicTest> anInstanceEndsAsWithThePublishersMessages() {
        return Story.all().stream()
                .map(story -> dynamicTest(story.process() + " " + story.waits(), () -> {
                    Ending published = play(story, /* enters= */ false);
                    assertThat(published.end()).isEqualTo(story.end());
                    assertThat(published.calls()).isEqualTo(story.calls());

                    assertThat(play(story, /* enters= */ true)).isEqualTo(published);
                }));
    }

    private Ending play(Story story, boolean enters) {
        plays++;
        billing.clear();
        for (Story.Step step : story.steps()) {
            if (step instanceof Story.Start start) {
                runtime.createProcessInstanceBuilder()
                        .processDefinitionKey(story.process())
                        .predefineProcessInstanceId(withIds("#I"))
                        .variables(variables(start))
                        .start();
            } else if (step instanceof Story.Publish start) {
                publish(start.message());
            } else if (step instanceof Story.Complete task) {
                complete(instanceOf(story).getId(), task.userTask());
            } else if (step instanceof Story.Fire timer) {
                fire(instanceOf(story).getId(), timer.timer());
            } else if (step instanceof Story.At wait) {
                if (enters) {
                    enter(instanceOf(story).getId(), wait);
                    publishLate(wait.message());
                } else {
                    publish(wait.message());
                }
            }
            inbox.awaitIdle();
        }
        return endingOf(instanceOf(story));
    }

    private void publish(Message message) {
        String body = withIds(new Gson().toJson(new TreeMap<>(message.fields())));
        pubSub.publish(message.topic(), body, Map.of("eventType", message.event()));
    }

    /** Publishes the real message after its entry. If it is parked as a conflict, the manual says to discard it. */
    private void publishLate(Message message) {
        inbox.awaitIdle();
        publish(message);
        inbox.awaitIdle();
        for (InboxMessage parked : operator.find(InboxFilter.PARKED, 0, 10).messages()) {
            assertThat(parked.reason()).isEqualTo(Reason.DUPLICATE_CONFLICT.name());
            assertThat(operator.discard(parked.seen(), "operator", "was entered"))
                    .isInstanceOf(RepairResult.Done.class);
        }
    }

    /** Does what the console's form does: drafts the message, fills in its fields, previews it, and enters it. */
    private void enter(String instance, Story.At wait) {
        Message message = wait.message();
        Map<String, String> values = new HashMap<>();
        message.fields().forEach((name, value) -> values.put(name, withIds(value.toString())));
        List<String> subscriptions =
                runtime
                        .createEventSubscriptionQuery()
                        .processInstanceId(instance)
                        .activityId(wait.element())
                        .list()
                        .stream()
                        .map(EventSubscription::getId)
                        .filter(id -> hasKeyOf(
                                values,
                                operator.draft(instance, id, null, Map.of()).orElseThrow()))
                        .toList();
        assertThat(subscriptions)
                .as("the drafts at %s with the key of %s", wait.element(), values)
                .isNotEmpty();

        MessageDraft draft =
                operator.draft(instance, subscriptions.get(0), null, values).orElseThrow();
        if (draft.channelGuessed()) {
            assertThat(message.event()).as("an event whose channel is a guess").isEqualTo(UNNAMED_EVENT);
            draft = operator.draft(instance, subscriptions.get(0), new ChannelId(message.topic(), ""), values)
                    .orElseThrow();
        }

        byte[] body = draft.body().getBytes(UTF_8);
        assertThat(operator.preview(draft.channel(), draft.id(), body, draft.attributes())
                        .problem())
                .isNull();
        assertThat(operator.enter(draft.channel(), draft.id(), body, draft.attributes(), "operator", "by phone"))
                .isInstanceOf(RepairResult.Done.class);
    }

    /** A draft leaves a key empty if the model computes it, and the operator then fills it in. */
    private static boolean hasKeyOf(Map<String, String> values, MessageDraft draft) {
        return draft.fields().stream()
                .filter(MessageDraft.Field::key)
                .allMatch(field -> field.value() == null || field.value().equals(values.get(field.name())));
    }

    private void complete(String instance, String userTask) {
        var tasks = engine.getTaskService();
        tasks.complete(tasks.createTaskQuery()
                .processInstanceId(instance)
                .taskDefinitionKey(userTask)
                .singleResult()
                .getId());
    }

    private void fire(String instance, String timer) {
        var jobs = engine.getManagementService();
        jobs.moveTimerToExecutableJob(jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .elementId(timer)
                .singleResult()
                .getId());
    }

    private HistoricProcessInstance instanceOf(Story story) {
        String id =
                switch (story.process()) {
                    case "parcels", "parcelPickups" -> "shipmentId";
                    case "contract", "monthlyInvoice" -> "contractId";
                    default -> "orderId";
                };
        return history.createHistoricProcessInstanceQuery()
                .processDefinitionKey(story.process())
                .variableValueLike(id, withIds("#%"))
                .singleResult();
    }

    /** Leaves out the variables of sub-processes and branches, which have no fixed sequence. */
    private Ending endingOf(HistoricProcessInstance instance) {
        assertThat(instance.getEndTime()).as("the instance's end").isNotNull();
        Map<String, String> variables = new HashMap<>();
        history.createHistoricVariableInstanceQuery()
                .executionId(instance.getId())
                .list()
                .forEach(variable ->
                        variables.put(variable.getVariableName(), withoutIds(String.valueOf(variable.getValue()))));
        return new Ending(
                instance.getEndActivityId(),
                billing.calls().stream().map(this::withoutIds).toList(),
                variables);
    }

    private Map<String, Object> variables(Story.Start start) {
        Map<String, Object> variables = new HashMap<>(start.variables());
        variables.replaceAll((name, value) -> value instanceof List<?> ids
                ? ids.stream().map(id -> withIds(id.toString())).toList()
                : value instanceof String id ? withIds(id) : value);
        return variables;
    }

    private String withIds(String text) {
        return text.replace("#", "play" + plays + "-");
    }

    private String withoutIds(String text) {
        return text.replace(withIds("#"), "#");
    }
}
