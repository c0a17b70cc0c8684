package io.github.flowablepubsub.operations.instances;

import com.google.common.base.Strings;
import io.github.flowablepubsub.model.definitions.StoredCases;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.flowable.cmmn.api.repository.CaseDefinition;
import org.flowable.cmmn.model.Case;
import org.flowable.cmmn.model.CaseTask;
import org.flowable.cmmn.model.ExtensionElement;
import org.flowable.cmmn.model.GenericEventListener;
import org.flowable.cmmn.model.PlanItemDefinition;
import org.flowable.cmmn.model.ProcessTask;
import org.flowable.cmmn.model.SendEventServiceTask;

/** The CMMN part of {@link PubSubProcesses}. This class is loaded only if there is a CMMN engine. */
final class CaseModels {

    private CaseModels() {}

    /** Returns what a case definition receives, sends and calls; empty if it can't be read, or no case has this id. */
    static Optional<ModelOutline> outline(String id) {
        return StoredCases.definition(id)
                .flatMap(definition -> StoredCases.model(id).map(model -> outline(definition, model)));
    }

    private static ModelOutline outline(CaseDefinition definition, Case model) {
        return new ModelOutline(
                null,
                Strings.nullToEmpty(definition.getTenantId()),
                given(Stream.concat(
                        Stream.of(model.getStartEventType()),
                        items(model, GenericEventListener.class).map(GenericEventListener::getEventType))),
                given(items(model, SendEventServiceTask.class)
                        .flatMap(task -> task.getExtensionElements().getOrDefault("channelKey", List.of()).stream())
                        .map(ExtensionElement::getElementText)),
                given(items(model, ProcessTask.class)
                        .flatMap(task -> Stream.of(
                                task.getProcess() == null
                                        ? task.getProcessRef()
                                        : task.getProcess().getExternalRef(),
                                task.getProcessRefExpression()))),
                given(items(model, CaseTask.class)
                        .flatMap(task -> Stream.of(task.getCaseRef(), task.getCaseRefExpression()))));
    }

    private static <T extends PlanItemDefinition> Stream<T> items(Case model, Class<T> type) {
        return model.getPlanModel().findPlanItemDefinitionsOfType(type, true).stream();
    }

    private static List<String> given(Stream<String> values) {
        return values.filter(Objects::nonNull).toList();
    }
}
