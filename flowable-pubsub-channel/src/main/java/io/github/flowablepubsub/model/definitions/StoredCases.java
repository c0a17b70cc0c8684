package io.github.flowablepubsub.model.definitions;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import java.util.Optional;
import org.flowable.cmmn.api.repository.CaseDefinition;
import org.flowable.cmmn.engine.CmmnEngineConfiguration;
import org.flowable.cmmn.engine.impl.persistence.entity.deploy.CaseDefinitionCacheEntry;
import org.flowable.cmmn.engine.impl.repository.CaseDefinitionUtil;
import org.flowable.cmmn.engine.impl.util.CommandContextUtil;
import org.flowable.cmmn.model.Case;

/**
 * Reads case definitions by id, for code that can do without a model. Needs a command context. This class is loaded only
 * if there is a CMMN engine.
 */
@Internal
public final class StoredCases {

    private StoredCases() {}

    /** Returns a definition's key, name, version and tenant, without loading its model; empty if it was deleted. */
    public static Optional<CaseDefinition> definition(String id) {
        CmmnEngineConfiguration engine = CommandContextUtil.getCmmnEngineConfiguration();
        CaseDefinitionCacheEntry cached = engine.getCaseDefinitionCache().get(id);
        return Optional.ofNullable(
                cached == null ? engine.getCaseDefinitionEntityManager().findById(id) : cached.getCaseDefinition());
    }

    /** Returns a definition's case; empty if the definition can't be read, or no case has this id. */
    public static Optional<Case> model(String id) {
        CmmnEngineConfiguration engine = CommandContextUtil.getCmmnEngineConfiguration();
        return UnreadableDefinitions.load(
                engine, Kind.CASE, id, engine.getCaseDefinitionCache(), () -> CaseDefinitionUtil.getCase(id));
    }
}
