package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.guard.NestedCommand;
import io.github.flowablepubsub.inbox.ChannelId;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.jspecify.annotations.Nullable;

/** The message that an engine command delivers, for engine listeners that report the effects of a delivery. */
@Internal
public record CurrentDelivery(ChannelId channel, String messageId) {

    private static final String ATTRIBUTE = CurrentDelivery.class.getName();

    /** Marks the rest of the current command as the delivery of this message. */
    static void begin(ChannelId channel, String messageId) {
        NestedCommand.outermost(Context.getCommandContext())
                .addAttribute(ATTRIBUTE, new CurrentDelivery(channel, messageId));
    }

    /** Returns the delivery that the command is a part of; null if there is none. */
    public static @Nullable CurrentDelivery of(CommandContext command) {
        return (CurrentDelivery) NestedCommand.outermost(command).getAttribute(ATTRIBUTE);
    }
}
