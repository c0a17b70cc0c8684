package io.github.flowablepubsub.pipelining;

import io.github.flowablepubsub.Internal;
import org.apache.ibatis.executor.CachingExecutor;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.ExecutorType;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;

/** Replaces the executor of a {@link PipelinedCommand}'s session. All other sessions keep theirs, without a wrapper. */
@Internal
public final class PipelineInterceptor implements Interceptor {

    private final Configuration configuration;
    private final BulkInserts inserts = new BulkInserts();

    private PipelineInterceptor(Configuration configuration) {
        this.configuration = configuration;
    }

    /** Idempotent. Only PostgreSQL's driver takes several statements at once with its default settings. */
    public static void addTo(Configuration configuration) {
        if ("postgres".equals(configuration.getDatabaseId())
                && configuration.getInterceptors().stream().noneMatch(PipelineInterceptor.class::isInstance)) {
            configuration.addInterceptor(new PipelineInterceptor(configuration));
        }
    }

    @Override
    public Object plugin(Object target) {
        if (!(target instanceof Executor plain)) {
            return target;
        }
        CommandContext context = Context.getCommandContext();
        if (context == null
                || !(context.getCommand() instanceof PipelinedCommand command && command.isPipelined())
                || Pipeline.of(context).isOn()
                // Other interceptors, also Flowable's own, expect to see, and perhaps to change, each statement.
                || !configuration.getInterceptors().stream().allMatch(each -> AppCode.isOfPlugin(each.getClass()))
                || configuration.getDefaultExecutorType() != ExecutorType.SIMPLE) {
            return target;
        }
        PipelinedExecutor executor = new PipelinedExecutor(configuration, plain.getTransaction(), inserts);
        new Pipeline(executor).joinTo(context);
        return configuration.isCacheEnabled() ? new CachingExecutor(executor) : executor;
    }

    @Override
    public Object intercept(Invocation invocation) {
        throw new UnsupportedOperationException("plugin() creates no proxy that could call this");
    }
}
