package io.github.flowablepubsub.system;

import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.StoreHook;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;

/**
 * The application code that both test nodes run: a service task and a store hook. Records deliveries, and simulates the
 * {@link Fault} of each message.
 */
final class Application implements JavaDelegate, StoreHook {
    private static final long SLOW_MILLIS = 60;

    /**
     * The state of one message's simulated fault: whether the test has ended the fault, how many calls have hit it, and
     * how many are blocked now.
     */
    private record Armed(
            ChannelSpec channel, Message message, CountDownLatch released, AtomicInteger calls, AtomicInteger hanging) {
        boolean isActive() {
            return released.getCount() > 0;
        }
    }

    /**
     * The fault of each message, by message name. Until a message is edited, its name is also its
     * {@code Content.label}.
     */
    private final Map<String, Armed> faults = new ConcurrentHashMap<>();

    private final Set<String> keysInStep = ConcurrentHashMap.newKeySet();
    private final Set<String> instancesInStep = ConcurrentHashMap.newKeySet();
    private final Set<String> overlappingKeys = ConcurrentHashMap.newKeySet();
    private final Map<String, Instant> lastFailure = new ConcurrentHashMap<>();
    private final Map<String, Instant> lastReturn = new ConcurrentHashMap<>();

    void arm(ChannelSpec channel, Message message) {
        if (message.fault() != Fault.NONE) {
            faults.put(
                    message.name(),
                    new Armed(channel, message, new CountDownLatch(1), new AtomicInteger(), new AtomicInteger()));
        }
    }

    void release(Message message) {
        faults.get(message.name()).released().countDown();
    }

    void releaseAll() {
        faults.values().forEach(armed -> armed.released().countDown());
    }

    /** Returns the channel's messages whose process step is blocked now, or will block on delivery. */
    List<Message> setToHang(ChannelSpec channel) {
        return armedOn(channel)
                .filter(Armed::isActive)
                .map(Armed::message)
                .filter(message -> message.fault().hangs())
                .toList();
    }

    int hangingSteps(ChannelSpec channel) {
        return armedOn(channel).mapToInt(armed -> armed.hanging().get()).sum();
    }

    private Stream<Armed> armedOn(ChannelSpec channel) {
        return faults.values().stream().filter(armed -> armed.channel().equals(channel));
    }

    /**
     * Returns the correlation keys for which a message was processed concurrently with another message of the same key
     * or process instance.
     */
    Set<String> overlappingKeys() {
        return Set.copyOf(overlappingKeys);
    }

    /** Returns when the process step or look-up last threw for this message, or {@code Instant.MIN} if neither did. */
    Instant lastFailure(String messageId) {
        return lastFailure.getOrDefault(messageId, Instant.MIN);
    }

    /** Returns when the process step last succeeded for this message, or {@code Instant.MIN} if it never did. */
    Instant lastReturn(String messageId) {
        return lastReturn.getOrDefault(messageId, Instant.MIN);
    }

    void clear() {
        faults.clear();
        overlappingKeys.clear();
        lastFailure.clear();
        lastReturn.clear();
    }

    @Override
    public void execute(DelegateExecution execution) {
        // The processes of MessageModel have the order id only as their business key.
        String order = Objects.requireNonNullElse(
                execution.getVariable("receivedOrder", String.class), execution.getProcessInstanceBusinessKey());
        var entry = new DeliveryLedger.Entry(
                execution.getVariable("messageId", String.class),
                execution.getVariable("label", String.class),
                Tenants.key(order, execution.getTenantId()));
        if (execution.getCurrentActivityId().startsWith(Deployments.AUDIENCE)) {
            DeliveryLedger.write(entry.ofAudience());
            return;
        }
        boolean aloneInKey = keysInStep.add(entry.key());
        boolean aloneInInstance = instancesInStep.add(execution.getProcessInstanceId());
        if (!aloneInKey || !aloneInInstance) {
            overlappingKeys.add(entry.key());
        }
        try {
            // Record the delivery before the simulated failure. If the record wrongly survives the rollback, the test
            // sees a second delivery.
            DeliveryLedger.write(entry);
            Armed armed = faults.get(entry.label());
            if (armed != null && delaysThenFails(armed)) {
                DeliveryLedger.write(entry); // shows as a second delivery if an action that catches lets it commit
                throw failure("The step", entry.messageId(), armed);
            }
            lastReturn.put(entry.messageId(), Instant.now());
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        } finally {
            keysInStep.remove(entry.key());
            instancesInStep.remove(execution.getProcessInstanceId());
        }
    }

    /** Lets the look-up fail instead of the process step, for half of the messages that keep failing. */
    void lookUp(String messageId, String label) {
        Armed armed = faults.get(label);
        if (armed != null
                && armed.message().fault().keepsFailingStep()
                && armed.isActive()
                && label.hashCode() % 2 == 0) {
            throw failure("The look-up", messageId, armed);
        }
    }

    private IllegalStateException failure(String code, String messageId, Armed armed) {
        lastFailure.put(messageId, Instant.now());
        return new IllegalStateException(
                code + " fails for " + armed.message().name(),
                armed.message().fault() == Fault.STEP_TIMES_OUT ? timeout() : null);
    }

    private static SQLException timeout() {
        return new SQLException("The application's statement has timed out", "57014");
    }

    private static boolean delaysThenFails(Armed armed) throws InterruptedException {
        Fault fault = armed.message().fault();
        if (fault == Fault.SLOW) {
            Thread.sleep(SLOW_MILLIS);
        } else if (fault.hangs()) {
            armed.hanging().incrementAndGet();
            try {
                armed.released().await();
            } finally {
                armed.hanging().decrementAndGet();
            }
        }
        return fault.keepsFailingStep()
                ? armed.isActive()
                : fault.failsStep() && armed.calls().getAndIncrement() == 0;
    }

    @Override
    public void storing(List<NewMessage> messages, Connection connection) throws InterruptedException, SQLException {
        for (NewMessage message : messages) {
            Armed armed = faults.get(message.attributeMap().get(Message.NAME));
            if (armed != null && armed.message().fault() == Fault.HOOK_TIMES_OUT && armed.isActive()) {
                throw timeout();
            }
            if (armed != null
                    && armed.message().fault() == Fault.HOOK_FAILS_ONCE
                    && armed.calls().get() == 0) {
                // Counts only single-message calls: a failed batch is split and retried, and a message is nacked only
                // when it fails alone.
                if (messages.size() == 1) {
                    armed.calls().incrementAndGet();
                    Thread.sleep(SLOW_MILLIS); // lets later messages arrive before the failure
                }
                throw new IllegalStateException(
                        "The hook fails for " + armed.message().name());
            }
        }
    }
}
