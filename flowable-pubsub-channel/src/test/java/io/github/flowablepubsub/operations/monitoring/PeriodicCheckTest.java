package io.github.flowablepubsub.operations.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.operations.CheckStatus;
import io.github.flowablepubsub.operations.CheckStatus.Kind;
import io.github.flowablepubsub.operations.CheckStatus.State;
import io.github.flowablepubsub.operations.monitoring.Check.Findings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests what all periodic checks share. The starter's {@code PeriodicChecksTest} runs the real ones. */
@Timeout(60)
class PeriodicCheckTest {
    private static final Duration LONG = Duration.ofHours(1);

    private final List<Set<String>> alreadyReported = new ArrayList<>();
    private Supplier<Set<String>> stalls = Set::of;
    private final PeriodicCheck<Integer> check = new PeriodicCheck<>(Kind.LATE_JOBS, this::find, 0);

    private Findings<Integer> find(Set<String> reported) {
        alreadyReported.add(reported);
        Set<String> found = stalls.get();
        return new Findings<>(found.size(), found);
    }

    @Test
    void aFailureKeepsTheLastResult_andWhatWasReported() {
        assertThat(check.status(LONG).state()).isEqualTo(State.PENDING);
        stalls = () -> Set.of("a", "b");
        check.run();

        stalls = () -> {
            throw new NoClassDefFoundError("Rates");
        };
        assertThatThrownBy(check::run).isInstanceOf(NoClassDefFoundError.class);
        CheckStatus first = check.status(Duration.ZERO);
        assertThat(first.state()).isEqualTo(State.FAILING);
        assertThat(first.error()).startsWith("NoClassDefFoundError");
        assertThat(check.result()).isEqualTo(2);

        stalls = () -> Set.of("b");
        check.run();
        assertThat(check.status(Duration.ZERO))
                .isEqualTo(new CheckStatus(Kind.LATE_JOBS, State.CURRENT, Duration.ZERO, null));
        assertThat(check.result()).isEqualTo(1);
        assertThat(alreadyReported).containsExactly(Set.of(), Set.of("a", "b"), Set.of("a", "b"));
    }

    @Test
    void aCheckWaitsForTheRunningOne() throws Exception {
        CheckLock lock = new CheckLock(LONG);
        CountDownLatch end = hold(lock);
        FutureTask<Void> second = task(lock, () -> {});
        Thread waiting = new Thread(second);
        waiting.start();
        await().until(() -> waiting.getState() == Thread.State.TIMED_WAITING);
        assertThat(second).isNotDone();

        end.countDown();

        second.get(1, TimeUnit.MINUTES);
    }

    @Test
    void theTurnOfAHangingCheckExpires() throws Exception {
        CheckLock lock = new CheckLock(Duration.ofMillis(50));
        CountDownLatch end = hold(lock);

        lock.run(check::run);

        assertThat(check.status(LONG).state()).isEqualTo(State.CURRENT);
        end.countDown();
    }

    /** Takes a turn on another thread, which hangs until the returned latch is released. */
    private static CountDownLatch hold(CheckLock lock) throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch end = new CountDownLatch(1);
        new Thread(task(lock, () -> {
                    begun.countDown();
                    Uninterruptibles.awaitUninterruptibly(end);
                }))
                .start();
        begun.await();
        return end;
    }

    private static FutureTask<Void> task(CheckLock lock, Runnable work) {
        return new FutureTask<>(() -> {
            lock.run(work);
            return null;
        });
    }
}
