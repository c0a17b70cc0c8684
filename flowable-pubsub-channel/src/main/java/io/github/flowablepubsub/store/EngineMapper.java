package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Subscription;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the engine's own tables where its services can't answer: subscriptions, process variables and dead-letter jobs, as last
 * committed. Changes nothing there. Used inside an engine command; the SQL is in {@code EngineMapper.xml}.
 */
@Internal
public interface EngineMapper {

    // ---- subscriptions

    /** Counts this subscription: one if it is still there. */
    int stillThere(String subscriptionId);

    /** Finds the jobs that have yet to send the event of this execution, in whatever state. */
    List<String> sendJobs(String executionId);

    /** Finds those of these configurations that several subscriptions of this event have. */
    List<String> shared(String eventKey, Collection<String> configurations);

    /** Finds subscriptions with this event and configuration, which compete for the same messages; any of them up to the limit. */
    List<Subscription> twins(String eventKey, String configuration, int limit);

    /** Finds some of the process and case definitions that a message of this one's event starts. */
    List<String> startedBy(InboxMessage message);

    /** Finds what these executions wait for; the configuration is {@code *} where it is every message of an event. */
    List<MatchKey> subscribed(Collection<String> executionIds);

    /** Finds what the start events of these process definitions wait for. */
    List<MatchKey> subscribedStarts(Collection<String> definitionIds);

    /** Tells when an event or channel was deployed last, by the clock of the node that did it; null when none was. */
    @Nullable
    Instant lastEventDeployment();

    // ---- receivers of plain BPMN messages, and the variables they are found by

    /** A subscription, and the variable's text, to be compared once more: the engine's columns may fold case and trailing blanks. */
    record Receiver(String subscriptionId, @Nullable String text) {}

    /** A process variable of an instance that waits for a message. */
    record Variable(
            String messageName,
            String processDefinitionKey,
            String name,
            String type,
            @Nullable String text,
            @Nullable Long number,
            @Nullable Double decimal) {
        public MatchKey awaiting() {
            VariableValue value = new VariableValue(type, text, number, decimal);
            return new MatchKey(messageName, MatchKeys.ofVariable(processDefinitionKey, name, value));
        }
    }

    /** A message start event. */
    record Start(String messageName, String processDefinitionKey) {
        public MatchKey awaiting() {
            return new MatchKey(messageName, MatchKeys.ofStart(processDefinitionKey));
        }
    }

    /** What a row that waits for a receiver is known by, see {@link MatchKeys}. */
    record MatchKey(String eventKey, String configuration) {}

    /** Finds subscriptions of instances that have this variable; those of a sub-process, an execution or a task do not count. */
    List<Receiver> receivers(
            String messageName,
            String processDefinitionKey,
            String variable,
            VariableValue value,
            @Nullable String tenantId);

    /** Finds subscriptions of message start events; only the newest version of a definition has one. */
    List<String> starts(String messageName, String processDefinitionKey, @Nullable String tenantId);

    /** Finds the process variables of these instances, for each message that they wait for and that rows wait for, too. */
    List<Variable> variables(Collection<String> instances);

    /** Finds message start events of these process definitions. */
    List<Start> startsOf(Collection<String> definitionIds);

    /** Finds those of these configurations that rows wait for. */
    List<String> awaited(String messageName, Collection<String> configurations);

    /** Finds the last id of a page of message subscriptions; null when there is none after this one. */
    @Nullable
    String messagePageEnd(String after, int limit);

    /** As {@link #variables}, of a page of subscriptions of active executions, and only variables of these names. */
    List<Variable> variablesWithin(String after, String end, Collection<String> names);

    /** Finds message start events of a page of subscriptions, of active definitions. */
    List<Start> startsWithin(String after, String end);

    // ---- dead-letter jobs of parked messages; what another transaction holds is never waited for

    /** Reads the correlation ids of dead-letter jobs, which name their rows, in their order. */
    List<String> deadLetterJobs(String after, String last, int limit);

    /** Locks a dead-letter job if it is there and nobody holds it; returns its id, or null. */
    @Nullable
    String lockDeadLetterJob(String correlationId);

    /** Finds the jobs of a row in all of the engine's tables: one that was moved is in another. */
    List<String> jobsOf(String correlationId);
}
