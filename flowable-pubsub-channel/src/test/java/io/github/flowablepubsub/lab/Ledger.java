package io.github.flowablepubsub.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;

/**
 * A service task that records the messages delivered to each order, and whether two deliveries to one order overlapped.
 * It throws on demand, and blocks for orders whose id starts with "slow".
 */
public final class Ledger implements JavaDelegate {
    private final Map<String, List<Object>> lines = new ConcurrentHashMap<>();
    private final Map<String, AtomicInteger> inside = new ConcurrentHashMap<>();
    public final CountDownLatch begun = new CountDownLatch(1);
    public final CountDownLatch open = new CountDownLatch(1);
    public final List<String> overlaps = new CopyOnWriteArrayList<>();
    private final Map<String, AtomicInteger> failures = new ConcurrentHashMap<>();

    public void fail(String order, int position, int times) {
        failures.put(order + "/" + position, new AtomicInteger(times));
    }

    @Override
    public void execute(DelegateExecution execution) {
        String order = String.valueOf(execution.getVariable("auftragId"));
        Object position = execution.getVariable("completedItems");
        AtomicInteger entered = inside.computeIfAbsent(order, key -> new AtomicInteger());
        if (entered.incrementAndGet() > 1) {
            overlaps.add(order);
        }
        try {
            if (order.startsWith("slow")) {
                begun.countDown();
                assertThat(open.await(3, TimeUnit.MINUTES)).isTrue();
            }
            AtomicInteger failing = failures.get(order + "/" + position);
            if (failing != null && failing.decrementAndGet() >= 0) {
                throw new IllegalStateException("secret-body of " + order);
            }
            lines.computeIfAbsent(order, key -> new CopyOnWriteArrayList<>()).add(position);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        } finally {
            entered.decrementAndGet();
        }
    }

    public List<Object> of(String order) {
        return lines.getOrDefault(order, List.of());
    }
}
