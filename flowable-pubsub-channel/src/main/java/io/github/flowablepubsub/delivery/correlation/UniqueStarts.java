package io.github.flowablepubsub.delivery.correlation;

import com.google.common.base.Strings;
import io.github.flowablepubsub.channel.pipeline.MessageKeys;
import io.github.flowablepubsub.guard.NestedCommand;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.Expressions;
import io.github.flowablepubsub.model.Extensions;
import io.github.flowablepubsub.model.Receiver.Role;
import io.github.flowablepubsub.store.InboxMapper;
import io.github.flowablepubsub.store.InboxSession;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.common.engine.api.constant.ReferenceTypes;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.engine.impl.util.ProcessDefinitionUtil;
import org.flowable.engine.runtime.ProcessInstance;
import org.flowable.engine.runtime.ProcessInstanceQuery;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.consumer.CorrelationKey;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * The rules for start events with {@code storeAsUniqueReferenceId}: at most one instance runs per definition key,
 * tenant and correlation key. Use it only inside an engine command.
 */
final class UniqueStarts {

    /*
     * The query for a running instance uses different page sizes before and after locking. H2 would answer an identical
     * query from its cache, and could miss an instance that the lock's previous holder has just committed.
     */
    private static final int PAGE_SIZE_BEFORE_LOCK = 1;
    private static final int PAGE_SIZE_UNDER_LOCK = 2;

    private final Receivers receivers;

    UniqueStarts(Receivers receivers) {
        this.receivers = receivers;
    }

    /**
     * Returns whether the event subscription belongs to a unique start. Reads the setting from the subscription's own
     * process or case, whereas Flowable reads it from the first process or case in the model file.
     */
    boolean isUnique(EventSubscription subscription) {
        if (Receivers.execution(subscription) != null) {
            return false;
        }
        Role role = Receivers.isCase(subscription)
                ? CmmnReceivers.startRole(subscription.getScopeDefinitionId())
                : startRole(subscription);
        return role == Role.STARTS_UNIQUE;
    }

    private static @Nullable Role startRole(EventSubscription start) {
        return ProcessDefinitionUtil.getProcess(start.getProcessDefinitionId())
                .findFlowElementsOfType(StartEvent.class)
                .stream()
                .filter(element -> start.getEventType().equals(Bpmn.event(element)))
                .map(Bpmn::extensions)
                .filter(extensions -> extensions.has(Extensions.START_CONFIGURATION))
                .findFirst()
                .map(Extensions::startRole)
                .orElse(null);
    }

    /**
     * Starts the instance of a unique start.
     *
     * @return false if the instance already exists
     * @throws LostRaceException if another transaction is starting the same instance
     */
    boolean start(EventSubscription start, EventInstance event) {
        CorrelationKey unique = receivers.wholeKey(event);
        // An instance is unique within its own tenant, whichever tenant's definition starts it.
        String tenant = Strings.isNullOrEmpty(event.getTenantId()) ? start.getTenantId() : event.getTenantId();
        String name = Keys.indexed(receivers.definition(start, tenant) + "#" + unique.getValue());
        lock(name);
        CommandContext delivery = NestedCommand.outermost(Context.getCommandContext());
        if (delivery.getAttribute(name) instanceof String started) {
            if (mayReceive(start, started, event)) {
                throw new FlowableException("An event of this message has just started the unique instance " + name
                        + ", which may receive the next one later; publish them one by one");
            }
            return false;
        }
        String running = runningDefinition(start, event, unique, PAGE_SIZE_UNDER_LOCK);
        if (running != null && mayReceive(start, running, event)) {
            throw new LostRaceException("Another transaction has just started the unique instance " + name);
        } else if (running != null) {
            return false;
        }
        String id = Receivers.isCase(start) ? start.getScopeDefinitionId() : start.getProcessDefinitionId();
        delivery.addAttribute(name, id);
        receivers.start(start, event, unique);
        return true;
    }

    /**
     * Returns the event subscriptions, leaving out a unique start of the default tenant if the event's tenant has its
     * own version of that start.
     */
    List<EventSubscription> withoutOverridden(List<EventSubscription> found, EventInstance event) {
        return found.stream().filter(each -> !isOverridden(each, found, event)).toList();
    }

    /**
     * Returns whether a unique start of the default tenant is overridden by the event's tenant, which has its own
     * version of the definition. Both start events would create the same instance, and Flowable's query returns both if
     * the default tenant's id is not empty.
     */
    private boolean isOverridden(EventSubscription start, List<EventSubscription> found, EventInstance event) {
        String tenant = Receivers.tenant(start, event);
        return !tenant.equals(Strings.nullToEmpty(start.getTenantId()))
                && isUnique(start)
                && found.stream()
                        .anyMatch(own -> tenant.equals(own.getTenantId())
                                && receivers.definition(own).equals(receivers.definition(start, tenant))
                                && isUnique(own));
    }

    /**
     * Locks a unique start until the commit, with the same kind of database row that locks a lane. Flowable's own lock
     * needs a second connection and is released before the commit, so two channels' messages with the same correlation
     * key would start two instances. A missing lock row is not created here, because other transactions would block on
     * the uncommitted row for the whole process step.
     */
    private static void lock(String start) {
        InboxMapper locks = InboxSession.of(Context.getCommandContext()).inbox();
        Lane lane = new Lane(ChannelId.UNIQUE_STARTS, start);
        if (locks.lockLane(lane).isEmpty()) {
            throw new LostRaceException("Another transaction is starting the unique instance " + start, lane);
        }
    }

    /** Returns the definition id of the running instance of a unique start; null if none is running. */
    private @Nullable String runningDefinition(
            EventSubscription start, EventInstance event, CorrelationKey unique, int pageSize) {
        String running = runningWithReference(start, event, unique, pageSize);
        Collection<EventPayloadInstance> present = MessageKeys.present(event);
        if (running != null || present.size() == unique.getParameterInstances().size()) {
            return running;
        }
        // Instances started by earlier releases have a reference id without the blank parameters.
        return runningWithReference(start, event, receivers.keyOf(present), pageSize);
    }

    private @Nullable String runningWithReference(
            EventSubscription start, EventInstance event, CorrelationKey unique, int pageSize) {
        if (Receivers.isCase(start)) {
            return receivers.cases().runningDefinition(start, event, unique, pageSize);
        }
        ProcessInstanceQuery query = receivers
                .engine()
                .getRuntimeService()
                .createProcessInstanceQuery()
                .processDefinitionKey(receivers.definitionKey(start))
                .processInstanceReferenceId(unique.getValue())
                .processInstanceReferenceType(ReferenceTypes.EVENT_PROCESS);
        String tenant = Receivers.tenant(start, event);
        query = tenant.isEmpty() ? query.processInstanceWithoutTenantId() : query.processInstanceTenantId(tenant);
        return query.listPage(0, pageSize).stream()
                .map(ProcessInstance::getProcessDefinitionId)
                .findFirst()
                .orElse(null);
    }

    /** Returns whether the event subscription belongs to a unique start whose instance is running. */
    boolean isRunning(EventSubscription subscription, EventInstance event) {
        return runningDefinition(subscription, event) != null;
    }

    private @Nullable String runningDefinition(EventSubscription subscription, EventInstance event) {
        return isUnique(subscription)
                ? runningDefinition(subscription, event, receivers.wholeKey(event), PAGE_SIZE_BEFORE_LOCK)
                : null;
    }

    /**
     * Returns whether a unique start's instance is running and may receive the event later. The message then waits for
     * that instance.
     */
    boolean isForRunningInstance(EventSubscription subscription, EventInstance event) {
        String running = runningDefinition(subscription, event);
        return running != null && mayReceive(subscription, running, event);
    }

    /**
     * Returns whether any element of the definition can receive the event, wherever the instance is now. Called
     * processes are not inspected.
     */
    private boolean mayReceive(EventSubscription start, String definitionId, EventInstance event) {
        Stream<@Nullable String> awaited = Receivers.isCase(start)
                ? receivers.cases().awaitedEvents(definitionId)
                : ProcessDefinitionUtil.getProcess(definitionId).findFlowElementsOfType(FlowElement.class).stream()
                        .filter(element -> !Bpmn.isProcessStart(element))
                        .map(Bpmn::declaredEvent);
        // An event type with an expression may match: only the instance can evaluate it.
        return awaited.anyMatch(
                type -> type != null && (type.equals(event.getEventKey()) || Expressions.isExpression(type)));
    }
}
