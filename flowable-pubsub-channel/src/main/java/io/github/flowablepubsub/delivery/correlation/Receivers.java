package io.github.flowablepubsub.delivery.correlation;

import com.google.common.base.Strings;
import com.google.common.collect.Sets;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.pipeline.MessageKeys;
import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.Receiver;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.model.definitions.StoredCases;
import io.github.flowablepubsub.model.definitions.StoredProcesses;
import io.github.flowablepubsub.model.definitions.UnreadableDefinitions;
import io.github.flowablepubsub.pipelining.ExpectedRead;
import io.github.flowablepubsub.pipelining.TriggerReads;
import io.github.flowablepubsub.store.EngineMapper;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import io.github.flowablepubsub.support.version.TenantFallback;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.common.engine.api.FlowableIllegalStateException;
import org.flowable.common.engine.api.constant.ReferenceTypes;
import org.flowable.common.engine.api.scope.ScopeTypes;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.eventregistry.BpmnEventRegistryEventConsumer;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.persistence.entity.ExecutionEntityImpl;
import org.flowable.engine.impl.persistence.entity.ProcessDefinitionEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.impl.util.ProcessDefinitionUtil;
import org.flowable.engine.repository.ProcessDefinition;
import org.flowable.engine.runtime.ProcessInstanceBuilder;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.constant.EventConstants;
import org.flowable.eventregistry.impl.consumer.CorrelationKey;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * Flowable's BPMN event consumer, split into finding and triggering, so that the number of matches is known before
 * anything is triggered. {@link CmmnReceivers} handles cases, and {@link UniqueStarts} handles unique starts. Use it
 * only inside an engine command.
 */
@Internal
public final class Receivers extends BpmnEventRegistryEventConsumer {

    private static final String WAITING = EngineMapper.class.getName() + ".waiting";
    private static final String SEARCH = EngineMapper.class.getName() + ".subscriptions";

    public Receivers(ProcessEngineConfigurationImpl engine) {
        super(engine);
    }

    ProcessEngineConfigurationImpl engine() {
        return processEngineConfiguration;
    }

    /**
     * Returns one correlation key per subset of the event's parameters. As in Flowable a key may have blank values, but
     * keys with only blank values are left out.
     */
    Collection<CorrelationKey> correlationKeys(EventInstance event) {
        Collection<EventPayloadInstance> present = MessageKeys.present(event);
        Collection<EventPayloadInstance> all = event.getCorrelationParameterInstances();
        if (all.size() == present.size() || all.size() > RegistryRoute.MAX_PARAMETERS) {
            return generateCorrelationKeys(present);
        }
        return generateCorrelationKeys(all).stream()
                .filter(key -> !Collections.disjoint(key.getParameterInstances(), present))
                .toList();
    }

    /**
     * Returns a correlation key for each subset of the correlation parameters. Overridden because Flowable 7.0 combines
     * only adjacent parameters.
     */
    @Override
    protected Collection<CorrelationKey> generateCorrelationKeys(Collection<EventPayloadInstance> parameters) {
        return Sets.powerSet(new LinkedHashSet<>(parameters)).stream()
                .filter(subset -> !subset.isEmpty())
                .map(this::keyOf)
                .toList();
    }

    /**
     * Returns the correlation key built from all of the event's correlation parameters. At least one parameter must
     * have a value.
     */
    CorrelationKey wholeKey(EventInstance event) {
        return correlationKeys(event).stream()
                .max(Comparator.comparingInt(key -> key.getParameterInstances().size()))
                .orElseThrow(() -> new FlowableIllegalStateException(
                        "Event " + event.getEventKey() + " has no correlation parameter, which a unique start needs"));
    }

    /** Returns the correlation key built from exactly the given parameters. */
    CorrelationKey keyOf(Collection<EventPayloadInstance> parameters) {
        return new CorrelationKey(generateCorrelationKey(parameters), parameters);
    }

    /** Finds all BPMN and CMMN event subscriptions that match the event, including start events. */
    List<EventSubscription> find(EventInstance event) {
        return candidates(event).stream()
                .filter(each -> !isCase(each) || each.getSubScopeId() == null || cases().receives(each.getSubScopeId()))
                .toList();
    }

    /** Like {@link #find}, but loads no model, and so includes plan items that take no event now. */
    List<EventSubscription> candidates(EventInstance event) {
        Collection<CorrelationKey> keys = correlationKeys(event);
        List<String> scopeTypes = hasCases() ? List.of(ScopeTypes.BPMN, ScopeTypes.CMMN) : List.of(ScopeTypes.BPMN);
        return Strings.isNullOrEmpty(event.getTenantId()) && !keys.isEmpty()
                ? findWithoutTenant(event, keys)
                : scopeTypes.stream()
                        .flatMap(scopeType -> findWithFlowable(scopeType, event, keys).stream())
                        .toList();
    }

    private List<EventSubscription> findWithFlowable(
            String scopeType, EventInstance event, Collection<CorrelationKey> keys) {
        List<EventSubscription> found = findEventSubscriptions(scopeType, event, keys);
        return Strings.isNullOrEmpty(event.getTenantId())
                ? found
                : TenantFallback.withoutOverriddenStarts(found, this::definitionKey);
    }

    /**
     * Finds the event subscriptions that Flowable would find for an event without a tenant, but with a single prepared
     * statement.
     */
    @SuppressWarnings("unchecked") // the statement maps its rows to event subscriptions
    private List<EventSubscription> findWithoutTenant(EventInstance event, Collection<CorrelationKey> keys) {
        ExpectedRead search = searchFor(
                event.getEventKey(), keys.stream().map(CorrelationKey::getValue).toList());
        return Context.getCommandContext()
                .getSession(DbSqlSession.class)
                .selectListWithRawParameter(search.statement(), search.parameter());
    }

    /** Returns the query for the subscriptions to an event without a tenant. Only that for one key can be pipelined. */
    ExpectedRead searchFor(String event, List<String> configurations) {
        String scopeType = hasCases() ? ScopeTypes.CMMN : ScopeTypes.BPMN;
        return configurations.size() == 1
                ? new ExpectedRead(
                        SEARCH + "OfKey",
                        Map.of("event", event, "scopeType", scopeType, "key", configurations.get(0)),
                        () -> true)
                : new ExpectedRead(
                        SEARCH, Map.of("event", event, "scopeType", scopeType, "many", configurations), () -> true);
    }

    boolean hasCases() {
        return Definitions.cmmnEngine(engine()) != null;
    }

    CmmnReceivers cases() {
        return new CmmnReceivers(Objects.requireNonNull(Definitions.cmmnEngine(engine())));
    }

    static boolean isCase(EventSubscription subscription) {
        return ScopeTypes.CMMN.equals(subscription.getScopeType());
    }

    /** Returns the id of the subscribing process or case instance; null for a start event. */
    static @Nullable String instance(EventSubscription subscription) {
        return isCase(subscription) ? subscription.getScopeId() : subscription.getProcessInstanceId();
    }

    /** Returns the id of the subscribing execution or plan item instance; null for a start event. */
    static @Nullable String execution(EventSubscription subscription) {
        return isCase(subscription) ? subscription.getSubScopeId() : subscription.getExecutionId();
    }

    /** Identifies the event subscription's process or case definition by key and tenant. */
    String definition(EventSubscription subscription) {
        return definition(subscription, subscription.getTenantId());
    }

    String definition(EventSubscription subscription, @Nullable String tenant) {
        return (isCase(subscription) ? "case " : "") + definitionKey(subscription) + "@" + tenant;
    }

    String definitionKey(EventSubscription subscription) {
        String id = definitionId(subscription);
        // If the receiver has just ended, its definition may be deleted. Return the definition id instead.
        if (id == null) {
            return isCase(subscription) ? subscription.getScopeDefinitionId() : subscription.getProcessDefinitionId();
        }
        return isCase(subscription)
                ? CmmnReceivers.definitionKey(id)
                : StoredProcesses.definition(id).map(ProcessDefinition::getKey).orElse(id);
    }

    /**
     * Returns the id of the receiver's process or case definition; null if the receiver has just ended. The definition
     * id on the event subscription is used only for a start event, because it can be stale after an instance migration.
     */
    private @Nullable String definitionId(EventSubscription subscription) {
        String receiver = execution(subscription);
        if (isCase(subscription)) {
            return receiver == null ? subscription.getScopeDefinitionId() : cases().definitionId(receiver);
        } else if (receiver == null) {
            return subscription.getProcessDefinitionId();
        }
        ExecutionEntity execution = findExecution(receiver);
        return execution == null ? null : execution.getProcessDefinitionId();
    }

    /** Says why the receiver's model can't be read; empty if it can. */
    Optional<String> whyUnreadable(EventSubscription subscription) {
        String id = definitionId(subscription);
        boolean ofCase = isCase(subscription);
        if (id == null
                || (ofCase
                        ? StoredCases.model(id).isPresent()
                        : StoredProcesses.process(id).isPresent())) {
            return Optional.empty();
        }
        return UnreadableDefinitions.problem(processEngineConfiguration, ofCase ? Kind.CASE : Kind.PROCESS, id);
    }

    /** Loads the details of an event subscription that are shown to operators. */
    Subscription details(EventSubscription subscription) {
        String instance = instance(subscription);
        FlowElement element = isCase(subscription)
                ? null
                : StoredProcesses.element(definitionId(subscription), subscription.getActivityId());
        return new Subscription(
                subscription.getId(),
                subscription.getEventType(),
                String.valueOf(subscription.getConfiguration()),
                definitionKey(subscription),
                subscription.getTenantId(),
                instance,
                execution(subscription),
                subscription.getActivityId(),
                instance == null ? null : businessKey(subscription, instance),
                subscription.getCreated().toInstant(),
                Bpmn.name(element),
                Bpmn.isNonInterrupting(element));
    }

    /**
     * Returns the element that a trigger would run; null if the receiver has just ended, or
     * its model can't be read.
     */
    @Nullable
    Receiver receiver(EventSubscription subscription) {
        if (isCase(subscription)) {
            return cases().receiver(subscription);
        } else if (subscription.getExecutionId() == null) {
            return receiver(subscription.getProcessDefinitionId(), subscription.getActivityId());
        }
        ExecutionEntity waiting = findExecution(subscription.getExecutionId());
        return waiting == null ? null : receiver(waiting.getProcessDefinitionId(), waiting.getActivityId());
    }

    private static @Nullable Receiver receiver(String definition, @Nullable String activity) {
        return StoredProcesses.process(definition)
                .map(process -> Strings.isNullOrEmpty(activity)
                        ? process.getInitialFlowElement()
                        : process.getFlowElement(activity, true))
                .map(Bpmn::receiver)
                .orElse(null);
    }

    private @Nullable String businessKey(EventSubscription waiting, String instanceId) {
        if (isCase(waiting)) {
            return cases().businessKey(instanceId);
        }
        ExecutionEntity instance = findExecution(instanceId);
        return instance == null ? null : instance.getBusinessKey();
    }

    /**
     * Returns whether the receiver is suspended. As elsewhere in Flowable, a suspended definition blocks only starts,
     * not its running instances. Loads the receiver, so that optimistic locking fails the commit if it is suspended
     * later.
     */
    boolean isSuspended(EventSubscription subscription) {
        if (isCase(subscription)) {
            return false; // Flowable does not suspend case instances
        }
        if (subscription.getExecutionId() != null) {
            ExecutionEntity execution = waitingExecution(subscription);
            return execution != null && execution.isSuspended();
        }
        ProcessDefinitionEntity definition = processEngineConfiguration
                .getProcessDefinitionEntityManager()
                .findById(subscription.getProcessDefinitionId());
        return definition != null && definition.isSuspended();
    }

    /** Loads the execution that owns a BPMN event subscription; null if the execution has ended. */
    @Nullable
    ExecutionEntity waitingExecution(EventSubscription subscription) {
        String id = subscription.getExecutionId();
        if (mayPreload() && CommandContextUtil.getEntityCache().findInCache(ExecutionEntityImpl.class, id) == null) {
            // One query caches the execution and its process instance, which the engine reads next.
            Context.getCommandContext().getSession(DbSqlSession.class).selectList(WAITING, subscription);
        }
        return findExecution(id);
    }

    /** With eager fetching, Flowable takes one cached execution as proof that the whole tree is loaded. */
    private boolean mayPreload() {
        return !processEngineConfiguration.getPerformanceSettings().isEnableEagerExecutionTreeFetching();
    }

    /** Returns the queries that a delivery to this receiver will probably make, once it has the instance's lock. */
    List<ExpectedRead> readsOf(EventSubscription receiver) {
        return !isCase(receiver) && mayPreload() ? TriggerReads.of(receiver, WAITING) : List.of();
    }

    /** Loads an execution; null if it has ended. */
    @Nullable
    ExecutionEntity findExecution(String id) {
        try {
            return processEngineConfiguration.getExecutionEntityManager().findById(id);
        } catch (NullPointerException e) {
            // With eager fetching, Flowable throws a NullPointerException if the execution no longer exists.
            if (CommandContextUtil.getDbSqlSession().selectById(ExecutionEntityImpl.class, id) == null) {
                return null;
            }
            throw e;
        }
    }

    /**
     * Returns whether the receiver is a triggerable send-event task whose job has not succeeded yet. If the task were
     * triggered now, it would never send its request.
     */
    boolean hasUnsentRequest(EventSubscription subscription) {
        String execution = subscription.getExecutionId();
        return execution != null
                && awaitsReply(findExecution(execution))
                && !InboxSession.of(Context.getCommandContext())
                        .engine()
                        .sendJobs(execution)
                        .isEmpty();
    }

    static boolean awaitsReply(@Nullable ExecutionEntity execution) {
        return execution != null
                && execution.getCurrentFlowElement() instanceof SendEventServiceTask task
                && task.isTriggerable();
    }

    /**
     * Starts an instance.
     *
     * @param reference the correlation key to store as the instance's reference id; null unless the start is unique
     */
    void start(EventSubscription start, EventInstance event, @Nullable CorrelationKey reference) {
        if (isCase(start)) {
            cases().start(start, event, reference);
            return;
        }
        ProcessInstanceBuilder instance = processEngineConfiguration
                .getRuntimeService()
                .createProcessInstanceBuilder()
                .processDefinitionId(start.getProcessDefinitionId())
                .startEventId(Strings.emptyToNull(start.getActivityId()))
                .transientVariable(EventConstants.EVENT_INSTANCE, event);
        ofTenant(event.getTenantId(), instance::overrideProcessDefinitionTenantId);
        if (reference != null) {
            instance.referenceId(reference.getValue()).referenceType(ReferenceTypes.EVENT_PROCESS);
        }
        if (processEngineConfiguration.isEventRegistryStartProcessInstanceAsync()) {
            instance.startAsync();
        } else {
            instance.start();
        }
    }

    /**
     * Triggers a waiting execution or plan item instance.
     *
     * @throws LostRaceException if another transaction has advanced the receiver
     */
    void trigger(EventSubscription to, EventInstance event) {
        requireSubscribed(to);
        if (isCase(to)) {
            cases().trigger(to, event);
        } else {
            processEngineConfiguration
                    .getRuntimeService()
                    .trigger(to.getExecutionId(), null, Map.of(EventConstants.EVENT_INSTANCE, event));
        }
    }

    /**
     * Throws a {@link LostRaceException} if another transaction has ended the event subscription. Loads the receiver
     * first, so that optimistic locking fails the commit if that happens later.
     */
    void requireSubscribed(EventSubscription subscription) {
        boolean subscribed = isCase(subscription)
                ? cases().receives(subscription.getSubScopeId())
                : waitingExecution(subscription) != null
                        // This query costs nothing extra: the engine repeats it next, and hits MyBatis' cache.
                        && CommandContextUtil.getDbSqlSession()
                                .selectList("selectEventSubscriptionsByExecution", subscription.getExecutionId())
                                .contains(subscription);
        if (!subscribed) {
            throw new LostRaceException("Instance " + instance(subscription)
                    + " moved on before the delivery: execution " + execution(subscription) + " waits no longer");
        }
    }

    /**
     * Returns the tenant for a new instance: the event's tenant, or else the start event's tenant; empty if neither has
     * a tenant.
     */
    static String tenant(EventSubscription start, EventInstance event) {
        String tenant = Strings.isNullOrEmpty(event.getTenantId()) ? start.getTenantId() : event.getTenantId();
        return Strings.nullToEmpty(tenant);
    }

    /**
     * Sets the tenant on a query or instance builder, unless the tenant id is empty: an event without a tenant reaches
     * all tenants.
     */
    static void ofTenant(@Nullable String tenantId, Consumer<String> query) {
        if (!Strings.isNullOrEmpty(tenantId)) {
            query.accept(tenantId);
        }
    }

    /** Returns the keys of the events that start an instance of this process definition. */
    static List<String> startEvents(String processDefinitionId) {
        return ProcessDefinitionUtil.getProcess(processDefinitionId)
                .findFlowElementsOfType(StartEvent.class, false)
                .stream()
                .map(Bpmn::event)
                .filter(Objects::nonNull)
                .toList();
    }
}
