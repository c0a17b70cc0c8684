package io.github.flowablepubsub.support.version;

import io.github.flowablepubsub.Internal;
import java.util.function.Function;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.db.SchemaManager;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.db.ProcessDbSchemaManager;

/**
 * Makes Flowable manage further tables together with its own. Since 7.1 the root engine manages the tables of all
 * engines, and accepts additional managers. Before, each engine manages its own. Call both methods; the Flowable
 * version decides which takes effect.
 */
@Internal
public final class SchemaManagers {

    private SchemaManagers() {}

    /**
     * Adds the schema manager to the root engine on Flowable 7.1 or later. Call this before the engine is initialized.
     */
    public static void addToRoot(
            AbstractEngineConfiguration root, Function<AbstractEngineConfiguration, SchemaManager> manager) {
        if (FlowableVersion.hasAdditionalSchemaManagers()) {
            root.addAdditionalSchemaManager(manager.apply(root));
        }
    }

    /**
     * Adds the schema manager to the process engine on Flowable before 7.1. Call this after the engine is initialized.
     */
    public static void addToProcessEngine(
            ProcessEngineConfigurationImpl engine, Function<AbstractEngineConfiguration, SchemaManager> manager) {
        if (!FlowableVersion.hasAdditionalSchemaManagers()) {
            engine.setSchemaManager(new Both(engine.getSchemaManager(), manager.apply(engine)));
        }
    }

    /**
     * Runs the engine's schema manager and the added manager. Extends {@code ProcessDbSchemaManager}, because the
     * engine casts its manager to that class when it closes.
     */
    private static final class Both extends ProcessDbSchemaManager {
        private final SchemaManager engine;
        private final SchemaManager added;

        Both(SchemaManager engine, SchemaManager added) {
            this.engine = engine;
            this.added = added;
        }

        @Override
        public void schemaCreate() {
            engine.schemaCreate();
            added.schemaCreate();
        }

        @Override
        public String schemaUpdate() {
            String feedback = engine.schemaUpdate();
            added.schemaUpdate();
            return feedback;
        }

        @Override
        public void schemaCheckVersion() {
            engine.schemaCheckVersion();
            added.schemaCheckVersion();
        }

        @Override
        public void schemaDrop() {
            added.schemaDrop();
            engine.schemaDrop();
        }
    }
}
