package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import java.util.List;
import java.util.function.Function;
import org.apache.ibatis.annotations.Param;
import org.apache.ibatis.session.Configuration;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.jspecify.annotations.Nullable;

/** Reads the rows of Flowable's definitions, without loading a model. */
@Internal
public interface DefinitionMapper {

    /** Registers this mapper ahead of the others, because Flowable may load channels before the process engine exists. */
    static void register(AbstractEngineConfiguration engine) {
        Configuration configuration = engine.getSqlSessionFactory().getConfiguration();
        if (!configuration.hasMapper(DefinitionMapper.class)) {
            configuration.addMapper(DefinitionMapper.class);
        }
    }

    /** Runs a query in the caller's command, or else in a new one. All engines share one MyBatis configuration. */
    static <T extends @Nullable Object> T query(
            AbstractEngineConfiguration engine, Function<DefinitionMapper, T> query) {
        return engine.getCommandExecutor()
                .execute(command ->
                        query.apply(command.getSession(DbSqlSession.class).getCustomMapper(DefinitionMapper.class)));
    }

    /**
     * Returns the latest version for each key and tenant, sorted by both. Channels are sorted by their creation first.
     *
     * @param key null for all keys
     */
    List<StoredDefinition> latest(@Param("kind") Kind kind, @Param("key") @Nullable String key);

    @Nullable
    StoredDefinition latestOfTenant(@Param("kind") Kind kind, @Param("key") String key, @Param("tenant") String tenant);

    @Nullable
    StoredDefinition find(@Param("kind") Kind kind, @Param("id") String id);

    List<StoredDefinition> inDeployment(@Param("kind") Kind kind, @Param("deployment") String deployment);
}
