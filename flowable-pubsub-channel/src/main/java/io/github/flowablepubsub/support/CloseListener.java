package io.github.flowablepubsub.support;

import io.github.flowablepubsub.Internal;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.interceptor.CommandContextCloseListener;

/**
 * A listener for the end of an engine command. All callbacks are empty by default, so an implementation overrides only
 * those that it needs.
 */
@Internal
public interface CloseListener extends CommandContextCloseListener {

    @Override
    default void closing(CommandContext context) {}

    @Override
    default void afterSessionsFlush(CommandContext context) {}

    @Override
    default void closed(CommandContext context) {}

    @Override
    default void closeFailure(CommandContext context) {}

    /**
     * Orders this listener before Flowable's listener that commits or rolls back. If that listener fails, later
     * listeners are skipped.
     */
    @Override
    default Integer order() {
        return Integer.MIN_VALUE;
    }

    @Override
    default boolean multipleAllowed() {
        return true;
    }
}
