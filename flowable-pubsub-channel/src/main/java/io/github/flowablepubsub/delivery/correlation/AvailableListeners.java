package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.delivery.correlation.SubscriptionListener.Change;
import io.github.flowablepubsub.store.AfterCommit;
import java.util.function.Consumer;
import org.flowable.cmmn.api.delegate.DelegatePlanItemInstance;
import org.flowable.cmmn.api.listener.PlanItemInstanceLifecycleListener;
import org.flowable.cmmn.api.runtime.PlanItemInstanceState;
import org.flowable.cmmn.engine.CmmnEngineConfiguration;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;

/**
 * Reports a CMMN event listener whose {@code availableCondition} has become true, after the commit, so that messages
 * waiting for it are woken. Its event subscription was created earlier, so {@link SubscriptionListener} does not notice
 * this change. Loaded only if there is a CMMN engine.
 */
@Internal
public final class AvailableListeners implements PlanItemInstanceLifecycleListener {

    private final CmmnEngineConfiguration engine;
    private final Consumer<Change> target;

    private AvailableListeners(CmmnEngineConfiguration engine, Consumer<Change> target) {
        this.engine = engine;
        this.target = target;
    }

    /**
     * Adds the listener to a CMMN engine.
     *
     * @param target receives the changes on the committing thread; must neither block nor throw
     */
    public static void addTo(AbstractEngineConfiguration cmmnEngine, Consumer<Change> target) {
        CmmnEngineConfiguration engine = (CmmnEngineConfiguration) cmmnEngine;
        engine.addPlanItemInstanceLifeCycleListener(new AvailableListeners(engine, target));
    }

    @Override
    public String getSourceState() {
        return PlanItemInstanceState.UNAVAILABLE;
    }

    @Override
    public String getTargetState() {
        return PlanItemInstanceState.AVAILABLE;
    }

    @Override
    public void stateChanged(DelegatePlanItemInstance listener, String oldState, String newState) {
        engine
                .getEventSubscriptionServiceConfiguration()
                .getEventSubscriptionService()
                .findEventSubscriptionsBySubScopeId(listener.getId())
                .stream()
                .map(Change::of)
                .forEach(change -> AfterCommit.run(() -> target.accept(change)));
    }
}
