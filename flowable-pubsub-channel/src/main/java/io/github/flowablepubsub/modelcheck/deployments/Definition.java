package io.github.flowablepubsub.modelcheck.deployments;

import io.github.flowablepubsub.modelcheck.FileKind;
import io.github.flowablepubsub.modelcheck.Origin;
import io.github.flowablepubsub.store.StoredDefinition;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One version of a deployed process, case, event or channel, not yet parsed.
 *
 * @param id changes with each deployment
 * @param parser reads the definition; returns empty if it can't be read, or has been deleted
 * @param <T> the type of the parsed definition
 */
record Definition<T>(FileKind kind, String id, Origin origin, Function<Origin, Optional<T>> parser) {

    /** Identifies one version of a definition across all engines. */
    record Version(FileKind kind, String id) {}

    static <T> Definition<T> of(FileKind kind, StoredDefinition stored, Function<Origin, Optional<T>> parser) {
        return new Definition<>(kind, stored.id(), origin(stored.resource(), stored.tenantId(), stored.key()), parser);
    }

    Version version() {
        return new Version(kind, id);
    }

    /**
     * Returns a definition's file name, tenant and key. Strips the directory from the resource name, because Spring's
     * auto-deployment names resources by their full path.
     */
    static Origin origin(@Nullable String resource, @Nullable String tenantId, String key) {
        String path = Objects.requireNonNullElse(resource, key);
        return new Origin(
                path.substring(Math.max(path.lastIndexOf('/'), path.lastIndexOf('\\')) + 1),
                Objects.requireNonNullElse(tenantId, ""),
                key);
    }
}
