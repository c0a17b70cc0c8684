package io.github.flowablepubsub.support.version;

import com.google.common.base.Strings;
import io.github.flowablepubsub.Internal;
import java.util.List;
import java.util.stream.Stream;
import org.flowable.bpmn.model.Event;
import org.flowable.bpmn.model.EventDefinition;
import org.flowable.bpmn.model.ExtensionElement;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.ReceiveTask;
import org.flowable.bpmn.model.SequenceFlow;
import org.jspecify.annotations.Nullable;

/** Reads the settings of BPMN elements that Flowable's versions keep in different places. */
@Internal
public final class BpmnElements {

    private BpmnElements() {}

    /**
     * Returns the element's {@code flowable:eventType}; null if it has none. Flowable 8.0 keeps it as an extension
     * element. Later versions replace an event's extension element with an {@code EventRegistryEventDefinition}.
     */
    public static @Nullable String eventType(FlowElement element) {
        if (element instanceof Event event) {
            for (EventDefinition definition : event.getEventDefinitions()) {
                if (isOfEventRegistry(definition)) {
                    return text(definition, "getEventDefinitionKey");
                }
            }
        }
        List<ExtensionElement> types = element.getExtensionElements().getOrDefault("eventType", List.of());
        return types.isEmpty() ? null : Strings.emptyToNull(types.get(0).getElementText());
    }

    /**
     * Returns whether the definition stands for a {@code flowable:eventType}, and not for a timer, message or the like.
     */
    public static boolean isOfEventRegistry(EventDefinition definition) {
        return definition.getClass().getSimpleName().equals("EventRegistryEventDefinition");
    }

    /** Returns the task's skip expression; null if it has none, or this version of Flowable ignores it. */
    public static @Nullable String skipExpression(ReceiveTask task) {
        return text(task, "getSkipExpression");
    }

    /** Returns whether a message event maps its message to variables, which only later versions of Flowable can do. */
    public static boolean hasInParameters(FlowElement element) {
        return element instanceof Event && get(element, "getInParameters") instanceof List<?> all && !all.isEmpty();
    }

    private static @Nullable String text(Object element, String getter) {
        return Strings.emptyToNull((String) get(element, getter));
    }

    private static @Nullable Object get(Object element, String getter) {
        try {
            return element.getClass().getMethod(getter).invoke(element);
        } catch (NoSuchMethodException e) {
            return null;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Can't call " + getter + " of " + element.getClass(), e);
        }
    }

    /**
     * Returns the ids under which Flowable may record a sequence flow: its own id, or the id generated if it has none.
     */
    public static Stream<String> recordedIds(SequenceFlow flow) {
        return Stream.of(flow.getId(), "_flow_" + flow.getSourceRef() + "__" + flow.getTargetRef());
    }
}
