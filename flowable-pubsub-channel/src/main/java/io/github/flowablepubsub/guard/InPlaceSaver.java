package io.github.flowablepubsub.guard;

import io.github.flowablepubsub.Internal;
import org.flowable.common.engine.impl.interceptor.Command;
import org.jspecify.annotations.Nullable;

/** Saves what an action changes in the values and entities that calls have returned. The defaults save nothing. */
@Internal
public interface InPlaceSaver {

    /** Leaves returned values and tasks as copies, as they are in a subscriber. */
    InPlaceSaver NONE = new InPlaceSaver() {};

    /** Notes what a call has returned or set. Runs in the call's command, after its flush. */
    default void noteCall(Command<?> command, @Nullable Object result) {}

    /** Notes what the getters of returned entities have loaded since the last call. Runs in the delivery's command. */
    default void noteLazyLoads() {}

    /** Saves the changes before a call of the action. Runs in the delivery's command. */
    default void saveBefore(Command<?> command) {}

    /** Updates the entities that the action passes to a call. Runs in the call's command. */
    default void refreshArgumentsOf(Command<?> command) {}

    /** Saves the remaining changes when the action has ended. Runs in the delivery's command. */
    default void saveAtEnd() {}
}
