package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import java.util.function.Supplier;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.jspecify.annotations.Nullable;

/** Records whether a delivery is inside its channel's look-up, so that a failure or a hang is not blamed on a step. */
@Internal
public final class RunningLookup {

    private static final String ATTRIBUTE = RunningLookup.class.getName();

    private volatile @Nullable String expression;

    private RunningLookup() {}

    /** Returns the record of the current engine command. Other threads may read it. */
    public static RunningLookup ofCurrentCommand() {
        CommandContext command = Context.getCommandContext();
        if (command.getAttribute(ATTRIBUTE) instanceof RunningLookup known) {
            return known;
        }
        RunningLookup created = new RunningLookup();
        command.addAttribute(ATTRIBUTE, created);
        return created;
    }

    /** Returns the expression of the look-up that is running or has thrown; null if there is none. */
    public @Nullable String expression() {
        return expression;
    }

    <T> T run(String expression, Supplier<T> lookup) {
        this.expression = expression;
        T answer = lookup.get();
        this.expression = null; // not after a failure, which is yet to be recorded
        return answer;
    }
}
