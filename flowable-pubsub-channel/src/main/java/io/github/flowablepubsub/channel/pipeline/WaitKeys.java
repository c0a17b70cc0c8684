package io.github.flowablepubsub.channel.pipeline;

import com.google.common.collect.Sets;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelConfig.BpmnMessageTarget;
import io.github.flowablepubsub.store.KeyedMessage;
import io.github.flowablepubsub.store.MatchKeys;
import io.github.flowablepubsub.store.VariableValue;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;

/** Computes the keys of a {@link KeyedMessage}: those of the waits that would take the message. */
final class WaitKeys {

    /** Each subset of the parameters costs a row. Of an event with more parameters, only single ones count. */
    private static final int MAX_COMBINED = 5;

    private WaitKeys() {}

    static List<String> of(ChannelConfig channel, ReadResult reading, EventDefinitions definitions) {
        BpmnMessageTarget target = channel.correlation();
        return channel.hasLookup()
                ? List.of()
                : events(reading)
                        .flatMap(event -> target == null ? ofEvent(event, definitions) : ofBpmnMessage(event, target))
                        .distinct()
                        .toList();
    }

    /** An unreadable message counts with the correlation values that could be read, because it may be repaired. */
    private static Stream<EventInstance> events(ReadResult reading) {
        if (reading instanceof ReadResult.Events read) {
            return read.events().stream();
        }
        return reading instanceof ReadResult.Unreadable unreadable
                ? Stream.ofNullable(unreadable.event())
                : Stream.empty();
    }

    private static Stream<String> ofEvent(EventInstance event, EventDefinitions definitions) {
        Collection<EventPayloadInstance> present = MessageKeys.present(event);
        if (present.isEmpty()) {
            return Stream.of(KeyedMessage.ofEvent(event.getEventKey(), MatchKeys.ANY));
        }
        Set<EventPayloadInstance> all = new LinkedHashSet<>(event.getCorrelationParameterInstances());
        Stream<? extends Collection<EventPayloadInstance>> parts;
        if (all.size() == 1) {
            parts = Stream.empty();
        } else if (all.size() > MAX_COMBINED) {
            parts = present.stream().map(List::of);
        } else {
            parts = Sets.powerSet(all).stream().filter(part -> !Collections.disjoint(part, present));
        }
        return Stream.concat(Stream.of(present), parts).map(parameters -> {
            Map<String, Object> values = new HashMap<>();
            parameters.forEach(parameter -> values.put(parameter.getDefinitionName(), parameter.getValue()));
            return KeyedMessage.ofEvent(event.getEventKey(), definitions.hashOf(values));
        });
    }

    private static Stream<String> ofBpmnMessage(EventInstance event, BpmnMessageTarget target) {
        String message = target.messageOf(event.getEventKey());
        String process = target.processDefinitionKey();
        String variable = target.variable();
        if (message == null) {
            return Stream.empty();
        }
        Stream<Object> value =
                MessageKeys.correlationValues(event).values().stream().limit(1);
        return variable == null
                ? value.map(key -> KeyedMessage.ofBusinessKey(message, process, key.toString()))
                : value.flatMap(key -> Stream.ofNullable(VariableValue.of(key)))
                        .map(key -> KeyedMessage.ofVariable(message, process, variable, key));
    }
}
