package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.interceptor.CommandContextCloseListener;

/** A listener for the end of an engine command, which overrides only the calls that it needs. */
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

    /** Puts this listener before the one that commits or rolls back, because a failure there would skip it. */
    @Override
    default Integer order() {
        return Integer.MIN_VALUE;
    }

    @Override
    default boolean multipleAllowed() {
        return true;
    }
}
