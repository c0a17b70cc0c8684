package io.github.flowablepubsub.engine.timers;

import io.github.flowablepubsub.delivery.correlation.ServedWaits;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.model.KeyGuesses;
import io.github.flowablepubsub.model.definitions.LatestDefinitions;
import io.github.flowablepubsub.model.definitions.StoredEvents;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper.VariableText;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import io.github.flowablepubsub.store.TimerMapper.Token;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;

/**
 * Only its bean knows for which key a look-up's token waits. Each correlation value is taken to be the instance's
 * business key, or a variable that is named like the parameter.
 */
final class LookupKeys {

    private static final int MAX_VARIABLES = 5000;

    private LookupKeys() {}

    /** Returns the correlation keys that the waits may have, for each event that has any. */
    static Map<String, Set<String>> byEvent(ServedWaits served, InboxSession session) {
        Map<String, Set<String>> instancesByEvent = new HashMap<>();
        for (Token wait : served.waits()) {
            for (String event : served.channel().config().eventsAwaitedAt(Objects.requireNonNull(wait.activity()))) {
                instancesByEvent.computeIfAbsent(event, any -> new HashSet<>()).add(wait.instance());
            }
        }
        Map<String, Set<String>> keys = new HashMap<>();
        instancesByEvent.forEach((event, instances) -> keys.put(event, keys(event, instances, session)));
        keys.values().removeIf(Set::isEmpty);
        return keys;
    }

    private static Set<String> keys(String event, Set<String> instances, InboxSession session) {
        EventRegistryEngineConfiguration registry = CommandContextUtil.getEventRegistryEngineConfiguration();
        Map<String, String> parameters = LatestDefinitions.withKey(registry, Kind.EVENT, event).stream()
                .flatMap(definition -> StoredEvents.correlationParameters(registry, definition).stream())
                .distinct()
                .collect(Collectors.toMap(name -> name, name -> "${" + name + "}"));
        if (parameters.isEmpty()) {
            return new HashSet<>();
        }
        Map<String, List<VariableText>> variables =
                session.instances().variableTexts(instances, parameters.keySet(), MAX_VARIABLES).stream()
                        .collect(Collectors.groupingBy(VariableText::instance));
        Set<String> keys = new HashSet<>();
        for (String id : instances) {
            ExecutionEntity instance =
                    CommandContextUtil.getExecutionEntityManager().findById(id);
            String businessKey = instance == null ? null : instance.getBusinessKey();
            KeyGuesses.combinations(parameters, variables.getOrDefault(id, List.of()), businessKey)
                    .forEach(values -> keys.add(Objects.requireNonNull(Keys.correlationKey(values))));
        }
        return keys;
    }
}
