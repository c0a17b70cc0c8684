package io.github.flowablepubsub.store.transactions;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.guard.NestedCommand;
import io.github.flowablepubsub.store.InboxCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.AbstractCommandInterceptor;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.common.engine.impl.interceptor.CommandConfig;
import org.flowable.common.engine.impl.interceptor.CommandExecutor;
import org.flowable.common.engine.impl.interceptor.CommandInterceptor;

/**
 * Rolls the plugin's transactions back after an {@link Error}. Flowable 6.8.0 and 7.0.0 notice only exceptions, and
 * would commit the steps that have run so far. This class is an interceptor, because the engine runs some steps after
 * the command has returned. The application's own commands pass unchanged.
 */
@Internal
public final class RollbackOnError extends AbstractCommandInterceptor {

    private RollbackOnError() {}

    /** Adds the interceptor to an engine that is not initialized yet. */
    public static void install(AbstractEngineConfiguration engine) {
        List<CommandInterceptor> interceptors = new ArrayList<>(List.of(new RollbackOnError()));
        interceptors.addAll(Objects.requireNonNullElse(engine.getCustomPostCommandInterceptors(), List.of()));
        engine.setCustomPostCommandInterceptors(interceptors);
    }

    @Override
    public <T> T execute(CommandConfig config, Command<T> command, CommandExecutor executor) {
        try {
            return next.execute(config, command, executor);
        } catch (Error e) {
            if (command instanceof InboxCommand || command instanceof NestedCommand) {
                Context.getCommandContext().exception(e);
            }
            throw e;
        }
    }
}
