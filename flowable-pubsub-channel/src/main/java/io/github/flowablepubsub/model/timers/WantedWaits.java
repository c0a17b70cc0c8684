package io.github.flowablepubsub.model.timers;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.model.Expressions;
import java.util.function.Predicate;

/**
 * Selects waits by what the model says, so that a timer which ends none of them costs no query.
 *
 * @param events accepts the keys of events
 * @param messagesOf accepts the keys of the processes whose BPMN messages count
 * @param activities accepts the ids of the activities at which a token counts without an event subscription
 */
@Internal
public record WantedWaits(Predicate<String> events, Predicate<String> messagesOf, Predicate<String> activities) {

    /** Every token counts. */
    public static final WantedWaits ALL = new WantedWaits(event -> true, process -> true, activity -> true);

    public static final WantedWaits NONE = new WantedWaits(event -> false, process -> false, activity -> false);

    boolean mayBeEvent(String written) {
        return Expressions.isExpression(written) || events.test(written);
    }
}
