package io.github.flowablepubsub.system.paths;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.flowable.common.engine.impl.cfg.TransactionState;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;

/** The step after each wait of a {@link RandomModel}. It records each order's committed steps, and can be slow. */
final class Trail implements JavaDelegate {

    private static final Duration SLOW_STEP = Duration.ofMillis(150);

    /** The channels whose messages lead to a slow step. */
    final Set<String> slowChannels = ConcurrentHashMap.newKeySet();

    private final AtomicLong steps = new AtomicLong();
    private final Map<String, Map<Long, String>> paths = new ConcurrentHashMap<>();

    @Override
    public void execute(DelegateExecution execution) {
        String order = execution.getVariable("order", String.class);
        String mark = execution.getCurrentActivityId();
        long position = steps.incrementAndGet();
        if (slowChannels.contains(mark.replaceAll("\\d.*", ""))) {
            Uninterruptibles.sleepUninterruptibly(SLOW_STEP);
        }
        Context.getTransactionContext()
                .addTransactionListener(TransactionState.COMMITTED, command -> paths.computeIfAbsent(
                                order, unused -> new ConcurrentSkipListMap<>())
                        .put(position, mark));
    }

    List<String> of(String order) {
        return List.copyOf(paths.getOrDefault(order, Map.of()).values());
    }

    void clear() {
        paths.clear();
        slowChannels.clear();
    }
}
