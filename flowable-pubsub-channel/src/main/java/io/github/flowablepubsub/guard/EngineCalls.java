package io.github.flowablepubsub.guard;

import io.github.flowablepubsub.Internal;
import java.util.function.Supplier;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.AbstractCommandInterceptor;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.common.engine.impl.interceptor.CommandConfig;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.interceptor.CommandExecutor;
import org.flowable.common.engine.impl.interceptor.CommandInterceptor;

/**
 * Passes the calls that application code makes to Flowable, inside one of the plugin's commands, through a
 * {@link Guard}. All other commands pass unchanged, including those that a process step makes during such a call.
 */
@Internal
public final class EngineCalls extends AbstractCommandInterceptor {

    private static final String GUARD = EngineCalls.class.getName();

    /** Runs around each of the application's calls, and may move the call into a {@link NestedCommand}. */
    interface Guard {
        <T> T around(Command<T> command, Supplier<T> call);
    }

    private final CommandInterceptor opener;

    private EngineCalls(CommandInterceptor opener) {
        this.opener = opener;
    }

    /**
     * Adds the interceptor to an engine, unless it is there already. It goes into the finished chain, because the case
     * engine is built before the plugin learns of it.
     */
    public static void install(AbstractEngineConfiguration engine) {
        CommandInterceptor opener = NestedCommand.contextInterceptor(engine.getCommandExecutor());
        if (opener != null && !(opener.getNext() instanceof EngineCalls)) {
            EngineCalls calls = new EngineCalls(opener);
            calls.setNext(opener.getNext());
            opener.setNext(calls);
        }
    }

    /** Runs application code in the current command, with the guard around its calls. */
    static <T> T under(Guard guard, Supplier<T> code) {
        CommandContext context = Context.getCommandContext();
        context.addAttribute(GUARD, guard);
        try {
            return code.get();
        } finally {
            context.removeAttribute(GUARD);
        }
    }

    @Override
    public <T> T execute(CommandConfig config, Command<T> command, CommandExecutor executor) {
        CommandContext context = Context.getCommandContext();
        if (!(context.getAttribute(GUARD) instanceof Guard guard)) {
            return next.execute(config, command, executor);
        }
        context.removeAttribute(GUARD);
        try {
            // In another command context, the call must pass the opener again, to join that context.
            return guard.around(command, () -> (context.equals(Context.getCommandContext()) ? next : opener)
                    .execute(config, command, executor));
        } finally {
            context.addAttribute(GUARD, guard);
        }
    }
}
