package io.github.flowablepubsub.operations.instances;

import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelConfig.BpmnMessageTarget;
import io.github.flowablepubsub.delivery.correlation.NullKeys;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.model.KeyGuesses;
import io.github.flowablepubsub.store.InstanceMapper;
import io.github.flowablepubsub.store.InstanceMapper.VariableText;
import io.github.flowablepubsub.store.InstanceMapper.WaitRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.flowable.engine.impl.util.CommandContextUtil;

/**
 * Recovers the correlation keys of event subscriptions, for which the engine stores only a hash. Builds candidate keys
 * from the variables in the model's correlation expressions, and accepts the candidate with the stored hash. No
 * expression is evaluated, because that could call the application's beans.
 */
@Internal
public final class SubscriptionKeys {
    private static final int INSTANCES_PER_QUERY = 500;
    private static final int MAX_VARIABLES = 5000;

    private final InstanceMapper mapper;
    private final Function<WaitRow, Expectation> expectations;
    private final Map<String, Map<String, String>> parametersByGroup = new HashMap<>();

    SubscriptionKeys(InstanceMapper mapper, Function<WaitRow, Expectation> expectations) {
        this.mapper = mapper;
        this.expectations = expectations;
    }

    /** Returns the correlation keys by event subscription id. Keys that can't be recovered are left out. */
    Map<String, String> of(List<WaitRow> rows) {
        return Maps.transformValues(valuesOf(rows), values -> Objects.requireNonNull(Keys.correlationKey(values)));
    }

    /**
     * Returns the correlation values by event subscription id and parameter name. Values that can't be recovered are
     * left out. A plain BPMN message has a single value, under a placeholder name.
     */
    Map<String, Map<String, String>> valuesOf(List<WaitRow> rows) {
        Map<String, List<VariableText>> variables = variables(rows);
        Map<List<String>, Map<String, Map<String, String>>> guesses = new HashMap<>();
        Map<String, Map<String, String>> found = new HashMap<>();
        for (WaitRow row : rows) {
            List<VariableText> own = variables.getOrDefault(row.instance(), List.of());
            BpmnMessageTarget target = expectations.apply(row).target();
            if (target != null) {
                messageKey(target, row, own).ifPresent(key -> found.put(row.id(), Map.of("key", key)));
            } else if (row.configuration() != null) {
                Map<String, String> values = guesses.computeIfAbsent(
                                List.of(row.instance(), row.group()), unused -> guess(row, own))
                        .get(row.configuration());
                if (values != null) {
                    found.put(row.id(), values);
                }
            }
        }
        return found;
    }

    private static Optional<String> messageKey(BpmnMessageTarget target, WaitRow row, List<VariableText> variables) {
        if (target.findsByBusinessKey()) {
            return Optional.ofNullable(Strings.emptyToNull(row.businessKey()));
        }
        return variables.stream()
                .filter(each ->
                        each.name().equals(target.variable()) && each.scope().equals(row.instance()))
                .map(VariableText::text)
                .findFirst();
    }

    /**
     * Returns the event subscriptions whose instance's current variables yield this correlation key, even if the
     * instance subscribed with another key.
     */
    public List<WaitRow> havingValuesOf(String key, List<WaitRow> rows) {
        Map<String, List<VariableText>> variables = variables(rows);
        return rows.stream()
                .filter(row -> guess(row, variables.getOrDefault(row.instance(), List.of())).values().stream()
                        .anyMatch(values -> key.equals(Keys.correlationKey(values))))
                .toList();
    }

    boolean isNullKey(WaitRow row) {
        return NullKeys.isNullKey(parameters(row), row.configuration());
    }

    private Map<String, String> parameters(WaitRow row) {
        return parametersByGroup.computeIfAbsent(
                row.group(), group -> expectations.apply(row).point().parameters());
    }

    private Map<String, List<VariableText>> variables(List<WaitRow> rows) {
        Set<String> names = new TreeSet<>();
        for (WaitRow row : rows) {
            BpmnMessageTarget target = expectations.apply(row).target();
            if (target == null) {
                names.addAll(KeyGuesses.variableNames(parameters(row)));
            } else if (target.variable() != null) {
                names.add(target.variable());
            }
        }
        if (names.isEmpty()) {
            return Map.of();
        }
        List<String> instances = rows.stream().map(WaitRow::instance).distinct().toList();
        return Lists.partition(instances, INSTANCES_PER_QUERY).stream()
                .flatMap(some -> mapper.variableTexts(some, names, MAX_VARIABLES).stream())
                .collect(Collectors.groupingBy(VariableText::instance));
    }

    /** Returns the correlation values that the instance may have subscribed with, by their hash. */
    private Map<String, Map<String, String>> guess(WaitRow row, List<VariableText> variables) {
        Map<String, Map<String, String>> byHash = new HashMap<>();
        for (Map<String, String> values : KeyGuesses.combinations(parameters(row), variables, row.businessKey())) {
            byHash.put(CommandContextUtil.getEventRegistry().generateKey(new HashMap<>(values)), values);
        }
        return byHash;
    }
}
