package io.github.flowablepubsub.delivery;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.github.flowablepubsub.delivery.correlation.InstanceBusyException;
import io.github.flowablepubsub.events.Tracing;
import io.github.flowablepubsub.inbox.ChannelId;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.flowable.common.engine.impl.interceptor.AbstractCommandInterceptor;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.common.engine.impl.interceptor.CommandConfig;
import org.flowable.common.engine.impl.interceptor.CommandExecutor;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.slf4j.MDC;

/**
 * Counts delivery attempts by message id. {@code traced} counts attempts that reached the tracing hook, and
 * {@code steppedAside} counts attempts that were postponed because another delivery had locked the process instance.
 */
final class Attempts implements Tracing {

    final Multiset<String> traced = ConcurrentHashMultiset.create();
    final Multiset<String> steppedAside = ConcurrentHashMultiset.create();

    @Override
    public <T> T correlate(ChannelId channel, String messageId, Map<String, String> attributes, Supplier<T> work) {
        traced.add(messageId);
        return work.get();
    }

    /**
     * Installs a command interceptor that counts attempts postponed by a locked process instance. Such attempts create
     * no tracing span and change no inbox row.
     */
    void watch(ProcessEngineConfigurationImpl engine) {
        engine.setCustomPreCommandInterceptors(List.of(new AbstractCommandInterceptor() {
            @Override
            public <T> T execute(CommandConfig config, Command<T> command, CommandExecutor executor) {
                try {
                    return next.execute(config, command, executor);
                } catch (InstanceBusyException e) {
                    steppedAside.add(String.valueOf(MDC.get("pubsub.messageId")));
                    throw e;
                }
            }
        }));
    }

    int tries(String messageId) {
        return traced.count(messageId) + steppedAside.count(messageId);
    }

    /** Returns the number of threads whose stack trace contains the given method name. */
    static long threadsIn(String method) {
        return Thread.getAllStackTraces().values().stream()
                .filter(stack -> List.of(stack).toString().contains(method))
                .count();
    }
}
