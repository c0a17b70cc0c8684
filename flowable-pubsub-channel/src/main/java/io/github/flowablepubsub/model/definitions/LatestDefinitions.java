package io.github.flowablepubsub.model.definitions;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.store.DefinitionMapper;
import io.github.flowablepubsub.store.StoredDefinition;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import java.util.List;
import java.util.Optional;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;

/**
 * Finds the latest versions of definitions. Use it instead of {@code latestVersion} of Flowable's queries, with which
 * MySQL reads all versions of a key, in all tenants, once for each of them.
 *
 * <p>Each method runs in the caller's command, or else in a new one. Any of the application's engines will do.
 */
@Internal
public final class LatestDefinitions {

    private LatestDefinitions() {}

    /**
     * Returns each tenant's latest version of each key. Channels come in the order of their deployment, and other
     * definitions in the order of their keys.
     */
    public static List<StoredDefinition> all(AbstractEngineConfiguration engine, Kind kind) {
        return DefinitionMapper.query(engine, mapper -> mapper.latest(kind, null));
    }

    /** Returns each tenant's latest version of one key. */
    public static List<StoredDefinition> withKey(AbstractEngineConfiguration engine, Kind kind, String key) {
        return DefinitionMapper.query(engine, mapper -> mapper.latest(kind, key));
    }

    /**
     * Returns one tenant's latest version of one key. This is cheap enough for each message.
     *
     * @param tenantId empty for the definition without a tenant
     */
    public static Optional<StoredDefinition> ofTenant(
            AbstractEngineConfiguration engine, Kind kind, String key, String tenantId) {
        return Optional.ofNullable(
                DefinitionMapper.query(engine, mapper -> mapper.latestOfTenant(kind, key, tenantId)));
    }
}
