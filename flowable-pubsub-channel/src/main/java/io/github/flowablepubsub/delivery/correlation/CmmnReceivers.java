package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.delivery.correlation.SubscriptionListener.Change;
import io.github.flowablepubsub.delivery.correlation.SubscriptionListener.Kind;
import io.github.flowablepubsub.model.Cmmn;
import io.github.flowablepubsub.model.Receiver;
import io.github.flowablepubsub.model.definitions.StoredCases;
import io.github.flowablepubsub.store.Triggered;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.flowable.cmmn.api.repository.CaseDefinition;
import org.flowable.cmmn.api.runtime.CaseInstance;
import org.flowable.cmmn.api.runtime.CaseInstanceBuilder;
import org.flowable.cmmn.api.runtime.CaseInstanceQuery;
import org.flowable.cmmn.api.runtime.PlanItemInstanceState;
import org.flowable.cmmn.engine.CmmnEngineConfiguration;
import org.flowable.cmmn.engine.impl.eventregistry.CmmnEventRegistryEventConsumer;
import org.flowable.cmmn.engine.impl.persistence.entity.CaseInstanceEntity;
import org.flowable.cmmn.engine.impl.persistence.entity.PlanItemInstanceEntity;
import org.flowable.cmmn.engine.impl.repository.CaseDefinitionUtil;
import org.flowable.cmmn.model.Case;
import org.flowable.cmmn.model.ChildTask;
import org.flowable.cmmn.model.EventListener;
import org.flowable.cmmn.model.GenericEventListener;
import org.flowable.common.engine.api.constant.ReferenceTypes;
import org.flowable.common.engine.impl.persistence.cache.EntityCache;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.impl.constant.EventConstants;
import org.flowable.eventregistry.impl.consumer.CorrelationKey;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/** The CMMN part of {@link Receivers}. This class is loaded only if there is a CMMN engine. */
final class CmmnReceivers extends CmmnEventRegistryEventConsumer {

    CmmnReceivers(Object engine) {
        super((CmmnEngineConfiguration) engine);
    }

    private @Nullable PlanItemInstanceEntity planItemInstance(String id) {
        return cmmnEngineConfiguration.getPlanItemInstanceEntityManager().findById(id);
    }

    /** Returns the id of a plan item instance's case instance; null if the plan item instance is gone. */
    @Nullable
    String caseInstanceOf(String planItemInstanceId) {
        PlanItemInstanceEntity item = planItemInstance(planItemInstanceId);
        return item == null ? null : item.getCaseInstanceId();
    }

    Callers.Callback callback(String caseInstanceId) {
        CaseInstanceEntity instance =
                cmmnEngineConfiguration.getCaseInstanceEntityManager().findById(caseInstanceId);
        return instance == null
                ? new Callers.Callback(null, null)
                : new Callers.Callback(instance.getCallbackType(), instance.getCallbackId());
    }

    /** Returns the facts of a case instance, whether or not it has a caller. */
    Callers.Root asRoot(String caseInstanceId) {
        CaseInstanceEntity instance =
                cmmnEngineConfiguration.getCaseInstanceEntityManager().findById(caseInstanceId);
        return instance == null
                ? Callers.Root.ended(caseInstanceId)
                : new Callers.Root(
                        caseInstanceId,
                        instance.getCaseDefinitionId(),
                        instance.getStartTime(),
                        instance.getBusinessKey(),
                        instance.getTenantId());
    }

    @Nullable
    String businessKey(String caseInstanceId) {
        return asRoot(caseInstanceId).businessKey();
    }

    /** Returns the case definition id of a plan item instance; null if the plan item instance has just ended. */
    @Nullable
    String definitionId(String planItemInstanceId) {
        PlanItemInstanceEntity item = planItemInstance(planItemInstanceId);
        return item == null ? null : item.getCaseDefinitionId();
    }

    @Nullable
    Receiver receiver(EventSubscription subscription) {
        if (subscription.getSubScopeId() == null) {
            return StoredCases.model(subscription.getScopeDefinitionId())
                    .map(Cmmn::start)
                    .orElse(null);
        }
        PlanItemInstanceEntity item = planItemInstance(subscription.getSubScopeId());
        return item != null && item.getPlanItemDefinition() instanceof GenericEventListener listener
                ? Cmmn.receiver(listener)
                : null;
    }

    /** Returns the events that the listeners of a waiting case await, except that of this subscription. */
    List<String> otherEvents(EventSubscription waiting) {
        return Optional.ofNullable(definitionId(waiting.getSubScopeId())).flatMap(StoredCases::model).stream()
                .flatMap(Cmmn::listeners)
                .map(GenericEventListener::getEventType)
                .filter(event -> !event.equals(waiting.getEventType()))
                .toList();
    }

    static String definitionKey(String caseDefinitionId) {
        return StoredCases.definition(caseDefinitionId)
                .map(CaseDefinition::getKey)
                .orElse(caseDefinitionId);
    }

    /**
     * Returns whether a plan item instance takes events now: it is active, or an available event listener. A listener
     * subscribes even while its {@code availableCondition} is false.
     */
    boolean receives(String planItemInstanceId) {
        PlanItemInstanceEntity item = planItemInstance(planItemInstanceId);
        return item != null
                && (PlanItemInstanceState.ACTIVE.equals(item.getState())
                        || (PlanItemInstanceState.AVAILABLE.equals(item.getState())
                                && item.getPlanItemDefinition() instanceof EventListener));
    }

    void trigger(EventSubscription waiting, EventInstance event) {
        cmmnEngineConfiguration
                .getCmmnRuntimeService()
                .createPlanItemInstanceTransitionBuilder(waiting.getSubScopeId())
                .transientVariable(EventConstants.EVENT_INSTANCE, event)
                .trigger();
    }

    void start(EventSubscription start, EventInstance event, @Nullable CorrelationKey unique) {
        CaseInstanceBuilder instance = cmmnEngineConfiguration
                .getCmmnRuntimeService()
                .createCaseInstanceBuilder()
                .caseDefinitionId(start.getScopeDefinitionId())
                .transientVariable(EventConstants.EVENT_INSTANCE, event);
        Receivers.ofTenant(event.getTenantId(), instance::overrideCaseDefinitionTenantId);
        if (unique != null) {
            instance.referenceId(unique.getValue()).referenceType(ReferenceTypes.EVENT_CASE);
        }
        if (cmmnEngineConfiguration.isEventRegistryStartCaseInstanceAsync()) {
            instance.startAsync();
        } else {
            instance.start();
        }
    }

    static Receiver.Role startRole(String caseDefinitionId) {
        Case model = CaseDefinitionUtil.getCmmnModel(caseDefinitionId).getCaseById(definitionKey(caseDefinitionId));
        return Cmmn.extensions(model).startRole();
    }

    @Nullable
    String runningDefinition(EventSubscription start, EventInstance event, CorrelationKey unique, int pageSize) {
        CaseInstanceQuery query = cmmnEngineConfiguration
                .getCmmnRuntimeService()
                .createCaseInstanceQuery()
                .caseDefinitionKey(definitionKey(start.getScopeDefinitionId()))
                .caseInstanceReferenceId(unique.getValue())
                .caseInstanceReferenceType(ReferenceTypes.EVENT_CASE);
        String tenant = Receivers.tenant(start, event);
        query = tenant.isEmpty() ? query.caseInstanceWithoutTenantId() : query.caseInstanceTenantId(tenant);
        return query.listPage(0, pageSize).stream()
                .map(CaseInstance::getCaseDefinitionId)
                .findFirst()
                .orElse(null);
    }

    Stream<@Nullable String> awaitedEvents(String caseDefinitionId) {
        return Cmmn.listeners(CaseDefinitionUtil.getCase(caseDefinitionId)).map(GenericEventListener::getEventType);
    }

    /** Returns whether a case may await an event, itself or in what it calls; also if its model can't be read. */
    static boolean mayAwait(String caseDefinitionId, Predicate<@Nullable String> isEvent) {
        return StoredCases.model(caseDefinitionId)
                .map(model -> Cmmn.items(model, ChildTask.class).findAny().isPresent()
                        || Cmmn.listeners(model)
                                .map(GenericEventListener::getEventType)
                                .anyMatch(isEvent))
                .orElse(true);
    }

    /**
     * Reports the end of a case that a unique start created, so that a waiting message with the same correlation key
     * can start a new case.
     */
    static void ended(Object entity, Consumer<Change> change) {
        CaseInstance instance = (CaseInstance) entity;
        String reference = instance.getReferenceId();
        if (reference != null && ReferenceTypes.EVENT_CASE.equals(instance.getReferenceType())) {
            String event =
                    CaseDefinitionUtil.getCase(instance.getCaseDefinitionId()).getStartEventType();
            change.accept(new Change(Kind.SUBSCRIPTION, event, reference));
        }
    }

    static List<Triggered.Receiver> triggered(EventSubscription subscription, EntityCache entities, Callers callers) {
        if (subscription.getSubScopeId() != null) {
            PlanItemInstanceEntity item =
                    entities.findInCache(PlanItemInstanceEntity.class, subscription.getSubScopeId());
            return List.of(callers.of(subscription).triggeredAt(item == null ? null : item.getPlanItemDefinitionId()));
        }
        return entities.findInCache(CaseInstanceEntity.class).stream()
                .filter(instance -> instance.isInserted()
                        && subscription.getScopeDefinitionId().equals(instance.getCaseDefinitionId()))
                .map(instance ->
                        Triggered.Receiver.withoutCaller(instance.getId(), null, instance.getCaseDefinitionId()))
                .toList();
    }
}
