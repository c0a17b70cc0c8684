package io.github.flowablepubsub.operations.instances;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.delivery.correlation.KeyParts;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.model.definitions.LatestDefinitions;
import io.github.flowablepubsub.model.definitions.StoredEvents;
import io.github.flowablepubsub.store.InstanceMapper;
import io.github.flowablepubsub.store.StoredDefinition;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * Finds instances by correlation key, and correlation keys by instance. This takes extra work, because Flowable's event
 * subscriptions store only a hash of the key.
 */
@Internal
public final class InstanceKeys {
    private static final int HASHES_PER_QUERY = 1000;

    private final InstanceMapper mapper;
    private final Set<String> parameters = new TreeSet<>();

    /** Names of variables that probably hold a whole correlation key. */
    private final Set<String> variables;

    public InstanceKeys(InstanceMapper mapper, ChannelRegistry channels) {
        this.mapper = mapper;
        this.variables = new TreeSet<>(channels.correlationVariables());
        EventRegistryEngineConfiguration registry = CommandContextUtil.getEventRegistryEngineConfiguration();
        for (StoredDefinition event : LatestDefinitions.all(registry, Kind.EVENT)) {
            List<String> names = StoredEvents.correlationParameters(registry, event);
            parameters.addAll(names);
            if (names.size() == 1) {
                variables.addAll(names);
            }
        }
    }

    /**
     * Returns the ids of the instances that have an event subscription for a correlation key, given as a single value
     * or as {@code a=1,b=2}.
     */
    public List<String> subscribers(String key, int limit) {
        List<String> hashes = KeyParts.hashes(key, parameters);
        return hashes.isEmpty() ? List.of() : mapper.subscribers(hashes, limit);
    }

    /** Returns the given correlation keys for which an instance has an event subscription. */
    public List<String> subscribed(Collection<String> keys) {
        Map<String, String> keysByHash = new HashMap<>();
        keys.forEach(key -> KeyParts.hashes(key, parameters).forEach(hash -> keysByHash.put(hash, key)));
        List<String> subscribed = new ArrayList<>();
        for (List<String> hashes : Iterables.partition(keysByHash.keySet(), HASHES_PER_QUERY)) {
            mapper.subscribedConfigurations(hashes).forEach(hash -> subscribed.add(keysByHash.get(hash)));
        }
        return subscribed;
    }

    /** Returns the values of correlation variables that equal the key, ignoring case. */
    public List<String> variableSpellings(String key, int limit) {
        return variables.isEmpty() ? List.of() : mapper.variableSpellings(variables, key, limit);
    }

    public List<String> endedWithVariable(String key, int limit) {
        return variables.isEmpty()
                ? List.of()
                : exactly(key, mapper.endedWithVariable(variables, key, /* anyCase= */ false, limit));
    }

    /** Like {@link #variableSpellings}, for the instances that ended last. */
    public List<String> endedSpellings(String key, int limit) {
        return variables.isEmpty()
                ? List.of()
                : mapper.endedWithVariable(variables, key, /* anyCase= */ true, limit).stream()
                        .map(InstanceMapper.VariableMatch::text)
                        .distinct()
                        .toList();
    }

    public List<String> withVariable(String key, int limit) {
        return variables.isEmpty() ? List.of() : exactly(key, mapper.withVariable(variables, key, limit));
    }

    /**
     * Returns the instances whose variable equals the correlation key exactly. With a case-insensitive collation, the
     * database query also returns values that differ in case.
     */
    private static List<String> exactly(String key, List<InstanceMapper.VariableMatch> matches) {
        return matches.stream()
                .filter(match -> match.text().equals(key))
                .map(InstanceMapper.VariableMatch::instance)
                .toList();
    }

    /**
     * Returns a correlation key to display for each instance: the key of the first message that the instance received,
     * or else the value of a correlation variable. Instances with neither are left out.
     */
    public Map<String, String> keysByInstance(Collection<String> instances) {
        Map<String, String> keys = new TreeMap<>();
        if (!instances.isEmpty() && !variables.isEmpty()) {
            mapper.variableTexts(instances, variables, instances.size() * variables.size())
                    .forEach(variable -> keys.putIfAbsent(variable.instance(), Keys.column(variable.text())));
        }
        for (String instance : instances) {
            mapper.firstDeliveredKey(instance).ifPresent(key -> keys.put(instance, key));
        }
        return keys;
    }

    /** Like {@link #keysByInstance}, but prefers each row's business key. */
    public <T> Map<String, String> displayed(
            Collection<T> rows, Function<T, String> instance, Function<T, @Nullable String> businessKey) {
        Map<String, String> keys = keysByInstance(rows.stream()
                .filter(row -> businessKey.apply(row) == null)
                .map(instance)
                .distinct()
                .toList());
        rows.forEach(row ->
                Optional.ofNullable(businessKey.apply(row)).ifPresent(key -> keys.put(instance.apply(row), key)));
        return keys;
    }

    public List<String> keysOf(Collection<String> instances) {
        return variables.isEmpty() ? List.of() : mapper.variableValues(instances, variables);
    }
}
