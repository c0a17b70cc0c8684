package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.Keys;
import java.util.Set;

/**
 * What a row waits for, so that a subscription that comes finds it.
 *
 * @param key the event's key, or the name of a BPMN message
 * @param configurations what a subscription that matches is known by: for events the engine's hash of its correlation, or
 *     {@link #ANY}
 */
@Internal
public record MatchKeys(String key, Set<String> configurations) {

    /** What a subscription without correlation is known by: it takes every message of the event. */
    public static final String ANY = "*";

    /**
     * The same for a message whose unique instance runs. The definition's start, which has no correlation either, stands all the
     * time: it must not look like a wake-up that was missed.
     */
    public static final String ANY_INSTANCE = "+";

    /** What an instance that waits for a plain BPMN message is known by. */
    public static String ofVariable(String processDefinitionKey, String variable, VariableValue value) {
        return Keys.column("message:" + processDefinitionKey + "/" + variable + "=" + value);
    }

    /** What a message start event is known by. */
    public static String ofStart(String processDefinitionKey) {
        return Keys.column("message:" + processDefinitionKey + "/start");
    }
}
