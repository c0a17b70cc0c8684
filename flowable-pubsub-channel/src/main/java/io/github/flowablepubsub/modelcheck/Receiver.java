package io.github.flowablepubsub.modelcheck;

import java.util.List;
import java.util.Map;

/**
 * An element of a process or case that an event or a plain BPMN message triggers.
 *
 * @param name the event type, or the name of the BPMN message
 * @param plainMessage whether it receives a BPMN message, as opposed to an event of the event registry
 * @param correlation the correlation values as written, by parameter name
 * @param outParameters the event fields that it copies to variables
 */
record Receiver(
        String id,
        Role role,
        String name,
        boolean plainMessage,
        Map<String, String> correlation,
        List<String> outParameters) {

    enum Role {
        /** A running instance waits here. */
        WAITS,
        /** Each matching message starts an instance. */
        STARTS,
        /** Starts an instance only for the keys that the application has subscribed through Flowable's API. */
        STARTS_ON_REQUEST;

        /** Returns the role of a start with the given {@code startEventCorrelationConfiguration}. */
        static Role ofStart(String configuration) {
            return configuration.equals("manualSubscription") ? STARTS_ON_REQUEST : STARTS;
        }
    }

    /** Returns whether it is known from the model which event of the event registry this element receives. */
    boolean receivesFixedEvent() {
        return !plainMessage && !Expressions.isExpression(name);
    }

    /** Returns whether the element receives this event or message, or an expression decides. */
    boolean mayReceive(String wanted, boolean asPlainMessage) {
        return plainMessage == asPlainMessage && (name.equals(wanted) || Expressions.isExpression(name));
    }
}
