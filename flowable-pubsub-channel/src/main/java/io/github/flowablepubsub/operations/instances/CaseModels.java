package io.github.flowablepubsub.operations.instances;

import com.google.common.base.Strings;
import io.github.flowablepubsub.model.Cmmn;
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
                        Cmmn.listeners(model).map(GenericEventListener::getEventType))),
                given(Cmmn.items(model, SendEventServiceTask.class)
                        .flatMap(task -> task.getExtensionElements().getOrDefault("channelKey", List.of()).stream())
                        .map(ExtensionElement::getElementText)),
                given(Cmmn.items(model, ProcessTask.class)
                        .flatMap(task -> Stream.of(
                                task.getProcess() == null
                                        ? task.getProcessRef()
                                        : task.getProcess().getExternalRef(),
                                task.getProcessRefExpression()))),
                given(Cmmn.items(model, CaseTask.class)
                        .flatMap(task -> Stream.of(task.getCaseRef(), task.getCaseRefExpression()))));
    }

    private static List<String> given(Stream<String> values) {
        return values.filter(Objects::nonNull).toList();
    }
}
