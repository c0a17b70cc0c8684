package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.delivery.correlation.SubscriptionListener.Change;
import io.github.flowablepubsub.delivery.correlation.SubscriptionListener.Kind;
import io.github.flowablepubsub.store.AfterCommit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.migration.ProcessInstanceMigrationCallback;

/**
 * Reports migrated process instances after the commit. An instance that moves to another definition key can receive
 * other BPMN messages. The instance may keep its event subscriptions, so {@link SubscriptionListener} does not notice
 * the migration.
 */
@Internal
public final class MigrationListener {

    private MigrationListener() {}

    /**
     * Adds the listener to the engine's migration callbacks.
     *
     * @param target receives the changes on the committing thread; must neither block nor throw
     */
    public static void addTo(ProcessEngineConfigurationImpl engine, Consumer<Change> target) {
        List<ProcessInstanceMigrationCallback> callbacks =
                new ArrayList<>(Objects.requireNonNullElse(engine.getProcessInstanceMigrationCallbacks(), List.of()));
        callbacks.add((instance, definition, document, command) ->
                AfterCommit.run(() -> target.accept(new Change(Kind.INSTANCE, instance.getId()))));
        engine.setProcessInstanceMigrationCallbacks(callbacks);
    }
}
