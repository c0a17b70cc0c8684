package io.github.flowablepubsub.inbox;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A process or case instance that waits for a message of a Pub/Sub channel.
 *
 * @param subscription id of the engine's event subscription
 * @param definition id of the process or case definition
 * @param event event key, or the name of a plain BPMN message
 * @param optional whether it waits at a boundary event or an event sub-process
 * @param expectedBy when the wait becomes overdue; null if no {@code policy.expectWithin} applies
 */
public record WaitingInstance(
        String subscription,
        String instance,
        String definition,
        @Nullable String businessKey,
        @Nullable String activity,
        String event,
        String channel,
        Instant since,
        boolean optional,
        @Nullable Instant expectedBy,
        boolean overdue) {}
