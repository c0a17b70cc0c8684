package io.github.flowablepubsub.operations.instances;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.ModelVersion;
import io.github.flowablepubsub.store.InstanceMapper;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Looks up the model versions of many rows with one query, within a transaction. */
@Internal
public final class ModelVersions {
    private ModelVersions() {}

    /** Returns the versions of the rows' process and case definitions by definition id, without deleted ones. */
    public static <T> Map<String, ModelVersion> byDefinition(
            InstanceMapper mapper, Collection<T> rows, Function<T, String> definition) {
        Set<String> ids = rows.stream().map(definition).collect(Collectors.toSet());
        Map<String, ModelVersion> versions = new HashMap<>();
        if (!ids.isEmpty()) {
            mapper.versions(ids, Definitions.hasCases())
                    .forEach(row -> versions.put(row.definition(), new ModelVersion(row.number(), row.latest())));
        }
        return versions;
    }

    /** Returns the versions of the rows' definitions by instance id. */
    static <T> Map<String, ModelVersion> byInstance(
            InstanceMapper mapper, Collection<T> rows, Function<T, String> instance, Function<T, String> definition) {
        Map<String, ModelVersion> byDefinition = byDefinition(mapper, rows, definition);
        Map<String, ModelVersion> versions = new HashMap<>();
        for (T row : rows) {
            ModelVersion version = byDefinition.get(definition.apply(row));
            if (version != null) {
                versions.put(instance.apply(row), version);
            }
        }
        return versions;
    }
}
