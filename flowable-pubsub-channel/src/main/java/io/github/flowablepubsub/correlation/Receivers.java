package io.github.flowablepubsub.correlation;

import com.google.common.base.Strings;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.pipeline.MessageKeys;
import io.github.flowablepubsub.store.EngineMapper;
import io.github.flowablepubsub.store.InboxMapper;
import io.github.flowablepubsub.store.InboxSession;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.flowable.bpmn.constants.BpmnXMLConstants;
import org.flowable.bpmn.model.ExtensionElement;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.common.engine.api.constant.ReferenceTypes;
import org.flowable.common.engine.api.scope.ScopeTypes;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.common.engine.impl.persistence.cache.EntityCache;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.eventregistry.BpmnEventRegistryEventConsumer;
import org.flowable.engine.impl.persistence.entity.ActivityInstanceEntity;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.persistence.entity.ProcessDefinitionEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.impl.util.ProcessDefinitionUtil;
import org.flowable.engine.runtime.ActivityInstance;
import org.flowable.engine.runtime.ProcessInstance;
import org.flowable.engine.runtime.ProcessInstanceQuery;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.constant.EventConstants;
import org.flowable.eventregistry.impl.consumer.CorrelationKey;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * Flowable's own consumer for BPMN, with look-up and delivery taken apart: so the number of matches is known before anything is
 * triggered. {@link CmmnReceivers} has what differs for cases. Used inside an engine command only.
 */
@Internal
public final class Receivers extends BpmnEventRegistryEventConsumer {

    public Receivers(ProcessEngineConfigurationImpl engine) {
        super(engine);
    }

    /** Where a process was when it has just failed in this command: the activity that began last. Null when none did. */
    public static @Nullable String lastActivity() {
        return lastActivity(CommandContextUtil.getEntityCache(Context.getCommandContext()));
    }

    /** The same of the command that has these entities. */
    public static @Nullable String lastActivity(EntityCache entities) {
        return entities.findInCache(ActivityInstanceEntity.class).stream()
                .filter(activity -> activity.getEndTime() == null)
                .max(Comparator.comparing(ActivityInstance::getStartTime)
                        .thenComparing(
                                ActivityInstance::getTransactionOrder,
                                Comparator.nullsFirst(Comparator.naturalOrder())))
                .map(ActivityInstance::getActivityId)
                .orElse(null);
    }

    /**
     * Has one of two deliveries fail, and be repeated, that end the last two tokens of a scope at the same moment. Neither sees what the
     * other does, so the scope would never end. Flowable counts the elements of a multi-instance activity itself.
     */
    static void updateScopesOfEndedTokens() {
        CommandContextUtil.getEntityCache(Context.getCommandContext()).findInCache(ExecutionEntity.class).stream()
                .filter(token -> token.isDeleted()
                        && token.getCurrentFlowElement() instanceof FlowNode last
                        && last.getOutgoingFlows().isEmpty())
                .map(ExecutionEntity::getParent)
                .filter(scope -> scope != null && !scope.isDeleted() && !scope.isMultiInstanceRoot())
                .forEach(ExecutionEntity::forceUpdate);
    }

    ProcessEngineConfigurationImpl engine() {
        return processEngineConfiguration;
    }

    /** Correlation keys: one per subset of the parameters. As in Flowable a part may be blank, but here not all of them. */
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

    /** The key of all parameters; one must have a value. */
    CorrelationKey wholeKey(EventInstance event) {
        return getCorrelationKeyWithAllParameters(correlationKeys(event), event);
    }

    /** Everything that could receive this event: waiting executions, start events, and the same of cases. */
    List<EventSubscription> find(EventInstance event) {
        Collection<CorrelationKey> keys = correlationKeys(event);
        List<EventSubscription> found = new ArrayList<>(findEventSubscriptions(ScopeTypes.BPMN, event, keys));
        if (cmmnEngine() != null) {
            found.addAll(findEventSubscriptions(ScopeTypes.CMMN, event, keys));
        }
        return found.stream().filter(each -> !isOverridden(each, found, event)).toList();
    }

    /**
     * Returns whether a unique start of the default tenant gives way to the tenant's own version of the definition. Both would start the
     * same instance, and Flowable's query returns both if the default tenant has a name.
     */
    private boolean isOverridden(EventSubscription start, List<EventSubscription> found, EventInstance event) {
        String tenant = tenant(start, event);
        return !tenant.equals(Strings.nullToEmpty(start.getTenantId()))
                && isUniqueStart(start)
                && found.stream()
                        .anyMatch(own -> tenant.equals(own.getTenantId())
                                && definition(own).equals(definition(start, tenant))
                                && isUniqueStart(own));
    }

    /** It may be built after the process engine; null when there is none. */
    private @Nullable Object cmmnEngine() {
        return processEngineConfiguration
                .getEngineConfigurations()
                .get(EngineConfigurationConstants.KEY_CMMN_ENGINE_CONFIG);
    }

    private CmmnReceivers cases() {
        return new CmmnReceivers(Objects.requireNonNull(cmmnEngine()));
    }

    static boolean isCase(EventSubscription subscription) {
        return ScopeTypes.CMMN.equals(subscription.getScopeType());
    }

    /** Id of the instance that waits; null for a start. */
    static @Nullable String instance(EventSubscription subscription) {
        return isCase(subscription) ? subscription.getScopeId() : subscription.getProcessInstanceId();
    }

    /** Id of the execution or plan item instance that waits; null for a start. */
    static @Nullable String execution(EventSubscription subscription) {
        return isCase(subscription) ? subscription.getSubScopeId() : subscription.getExecutionId();
    }

    /** Key and tenant of the process or case definition that a receiver is of. */
    String definition(EventSubscription subscription) {
        return definition(subscription, subscription.getTenantId());
    }

    private String definition(EventSubscription subscription, @Nullable String tenant) {
        return (isCase(subscription) ? "case " : "") + definitionKey(subscription) + "@" + tenant;
    }

    private String definitionKey(EventSubscription subscription) {
        return isCase(subscription)
                ? CmmnReceivers.definitionKey(subscription)
                : ProcessDefinitionUtil.getProcessDefinition(subscription.getProcessDefinitionId())
                        .getKey();
    }

    /** Loads what a person wants to know of a subscription. */
    Subscription details(EventSubscription subscription) {
        String instance = instance(subscription);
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
                subscription.getCreated().toInstant());
    }

    private @Nullable String businessKey(EventSubscription waiting, String instanceId) {
        if (isCase(waiting)) {
            return cases().businessKey(instanceId);
        }
        ExecutionEntity instance =
                processEngineConfiguration.getExecutionEntityManager().findById(instanceId);
        return instance == null ? null : instance.getBusinessKey();
    }

    /**
     * Whether the engine would refuse to move it. A suspended definition stops starts only: its running instances go on, as
     * elsewhere in Flowable. Loads the receiver, so that optimistic locking covers it: if it is suspended later, the commit fails.
     */
    boolean isSuspended(EventSubscription subscription) {
        if (isCase(subscription)) {
            return false; // CMMN knows no suspended instances
        }
        String executionId = subscription.getExecutionId();
        if (executionId != null) {
            // Loads its process instance, too: the engine asks for that next.
            Context.getCommandContext()
                    .getSession(DbSqlSession.class)
                    .selectList(EngineMapper.class.getName() + ".waiting", subscription);
            ExecutionEntity execution =
                    processEngineConfiguration.getExecutionEntityManager().findById(executionId);
            return execution != null && execution.isSuspended();
        }
        ProcessDefinitionEntity definition = processEngineConfiguration
                .getProcessDefinitionEntityManager()
                .findById(subscription.getProcessDefinitionId());
        return definition != null && definition.isSuspended();
    }

    /** Whether it is a triggerable send-event task whose job has not run. Triggered now, it would never send its request. */
    boolean hasUnsentRequest(EventSubscription subscription) {
        String execution = subscription.getExecutionId();
        return execution != null
                && awaitsReply(execution)
                && !InboxSession.of(Context.getCommandContext())
                        .engine()
                        .sendJobs(execution)
                        .isEmpty();
    }

    static boolean awaitsReply(String executionId) {
        ExecutionEntity execution =
                CommandContextUtil.getExecutionEntityManager().findById(executionId);
        return execution != null
                && execution.getCurrentFlowElement() instanceof SendEventServiceTask task
                && task.isTriggerable();
    }

    /**
     * Delivers to one receiver.
     *
     * @return false when a unique start found its instance
     * @throws LostRaceException when it moved on since the look-up
     */
    boolean deliver(EventSubscription to, EventInstance event) {
        if (execution(to) == null) {
            return start(to, event);
        }
        requireStillThere(to);
        if (isCase(to)) {
            cases().trigger(to, event);
        } else {
            processEngineConfiguration
                    .getRuntimeService()
                    .trigger(to.getExecutionId(), null, Map.of(EventConstants.EVENT_INSTANCE, event));
        }
        return true;
    }

    /**
     * Loads the receiver first, so that optimistic locking covers it. If another transaction moved the instance before, this throws.
     * If one does so later, the commit fails.
     */
    void requireStillThere(EventSubscription subscription) {
        CommandContext command = Context.getCommandContext();
        Object receiver = isCase(subscription)
                ? cases().planItemInstance(subscription.getSubScopeId())
                : processEngineConfiguration.getExecutionEntityManager().findById(subscription.getExecutionId());
        boolean there = receiver instanceof ExecutionEntity execution
                // The engine asks the same next, and has MyBatis' answer then.
                ? command.getSession(DbSqlSession.class)
                        .selectList("selectEventSubscriptionsByExecution", execution.getId())
                        .contains(subscription)
                : receiver != null && InboxSession.of(command).engine().stillThere(subscription.getId()) == 1;
        if (!there) {
            throw new LostRaceException("Instance " + instance(subscription)
                    + " moved on before the delivery: execution " + execution(subscription) + " waits no longer");
        }
    }

    /** Starts an instance, unless the start is a unique one and has its instance. */
    private boolean start(EventSubscription start, EventInstance event) {
        CorrelationKey unique = uniqueKey(start, event);
        if (unique != null) {
            // An instance is unique within its own tenant, whichever tenant's definition starts it.
            String tenant = Strings.isNullOrEmpty(event.getTenantId()) ? start.getTenantId() : event.getTenantId();
            String name = Keys.indexed(definition(start, tenant) + "#" + unique.getValue());
            lock(name);
            if (Context.getCommandContext().getAttribute(name) instanceof String started) {
                if (mayReceive(start, started, event)) {
                    throw new FlowableException("An event of this message has just started the unique instance " + name
                            + ", which may receive the next one later; publish them one by one");
                }
                return false;
            }
            String running = runningDefinition(start, event, unique);
            if (running != null && mayReceive(start, running, event)) {
                throw new LostRaceException("Another transaction has just started the unique instance " + name);
            } else if (running != null) {
                return false;
            }
            String id = isCase(start) ? start.getScopeDefinitionId() : start.getProcessDefinitionId();
            Context.getCommandContext().addAttribute(name, id);
        }
        if (isCase(start)) {
            cases().start(start, event, unique);
        } else {
            startProcessInstance(processEngineConfiguration.getRuntimeService(), start, event, unique);
        }
        return true;
    }

    /**
     * Locks a unique start until the commit, by a row of our own. The engine gives its lock back before that, so two messages of one
     * key in different channels would start two instances; and it takes a second connection for it. The row must be there: others would
     * wait for one that this transaction makes, as long as the process step takes.
     */
    private static void lock(String start) {
        InboxMapper locks = InboxSession.of(Context.getCommandContext()).inbox();
        Lane lane = new Lane(ChannelId.UNIQUE_STARTS, start);
        if (locks.lockLane(lane).isEmpty()) {
            throw new LostRaceException("Another transaction is starting the unique instance " + start, lane);
        }
    }

    /** What a unique start gives its instance as reference; null when it is none. */
    private @Nullable CorrelationKey uniqueKey(EventSubscription start, EventInstance event) {
        return isUniqueStart(start) ? wholeKey(event) : null;
    }

    boolean isUniqueStart(EventSubscription start) {
        if (execution(start) != null) {
            return false;
        }
        String configured = isCase(start)
                ? cases().getStartCorrelationConfiguration(start)
                : getStartCorrelationConfiguration(start);
        return BpmnXMLConstants.START_EVENT_CORRELATION_STORE_AS_UNIQUE_REFERENCE_ID.equals(configured);
    }

    /** Id of the definition that the instance of a unique start has; null when none is running. */
    private @Nullable String runningDefinition(EventSubscription start, EventInstance event, CorrelationKey unique) {
        String running = runningWithReference(start, event, unique);
        Collection<EventPayloadInstance> present = MessageKeys.present(event);
        if (running != null || present.size() == unique.getParameterInstances().size()) {
            return running;
        }
        // Instances that release 9ca2565 started have a reference without the blank parts.
        return runningWithReference(start, event, new CorrelationKey(generateCorrelationKey(present), present));
    }

    private @Nullable String runningWithReference(EventSubscription start, EventInstance event, CorrelationKey unique) {
        if (isCase(start)) {
            return cases().runningDefinition(start, event, unique);
        }
        ProcessInstanceQuery query = processEngineConfiguration
                .getRuntimeService()
                .createProcessInstanceQuery()
                .processDefinitionKey(definitionKey(start))
                .processInstanceReferenceId(unique.getValue())
                .processInstanceReferenceType(ReferenceTypes.EVENT_PROCESS);
        String tenant = tenant(start, event);
        query = tenant.isEmpty() ? query.processInstanceWithoutTenantId() : query.processInstanceTenantId(tenant);
        return query.listPage(0, 1).stream()
                .map(ProcessInstance::getProcessDefinitionId)
                .findFirst()
                .orElse(null);
    }

    /** The tenant whose instance a start makes; empty for none. */
    static String tenant(EventSubscription start, EventInstance event) {
        String tenant = Strings.isNullOrEmpty(event.getTenantId()) ? start.getTenantId() : event.getTenantId();
        return Strings.nullToEmpty(tenant);
    }

    /** Narrows a query, or a start, to a tenant; an event without one is for all. */
    static void ofTenant(@Nullable String tenantId, Consumer<String> query) {
        if (!Strings.isNullOrEmpty(tenantId)) {
            query.accept(tenantId);
        }
    }

    /**
     * Whether a unique start has its instance already, and that one can receive the event later on: then the message is for the
     * instance, and waits.
     */
    boolean isForRunningInstance(EventSubscription subscription, EventInstance event) {
        CorrelationKey unique = uniqueKey(subscription, event);
        String running = unique == null ? null : runningDefinition(subscription, event, unique);
        return running != null && mayReceive(subscription, running, event);
    }

    /** As far as the definition of the instance tells, at any time; not what a call activity of it starts. */
    private boolean mayReceive(EventSubscription start, String definitionId, EventInstance event) {
        Stream<@Nullable String> awaited = isCase(start)
                ? cases().awaitedEvents(definitionId)
                : ProcessDefinitionUtil.getProcess(definitionId).findFlowElementsOfType(FlowElement.class).stream()
                        .map(Receivers::awaitedEvent);
        // Only the instance can read an expression.
        return awaited.anyMatch(type -> type != null && (type.equals(event.getEventKey()) || type.contains("{")));
    }

    /** The event that a token waits for at this element of a process; null when it waits for none. */
    private static @Nullable String awaitedEvent(FlowElement element) {
        if (element instanceof SendEventServiceTask task) {
            String answer = task.getTriggerEventType();
            return !task.isTriggerable() ? null : answer == null || answer.isEmpty() ? task.getEventType() : answer;
        }
        boolean startsProcess = element instanceof StartEvent && element.getSubProcess() == null;
        return startsProcess ? null : eventType(element);
    }

    private static @Nullable String eventType(FlowElement element) {
        List<ExtensionElement> types = element.getExtensionElements().get(BpmnXMLConstants.ELEMENT_EVENT_TYPE);
        return types == null || types.isEmpty() ? null : types.get(0).getElementText();
    }

    /** The events that start a process of this definition. */
    static List<String> startEvents(String processDefinitionId) {
        return ProcessDefinitionUtil.getProcess(processDefinitionId)
                .findFlowElementsOfType(StartEvent.class, false)
                .stream()
                .map(Receivers::eventType)
                .filter(Objects::nonNull)
                .toList();
    }
}
