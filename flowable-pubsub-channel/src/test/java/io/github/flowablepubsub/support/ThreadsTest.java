package io.github.flowablepubsub.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.LogLines;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ThreadsTest {
    @Test
    void aLoopThatThrowsAnErrorIsReportedAndStartsOver() throws InterruptedException {
        AtomicInteger runs = new AtomicInteger();
        try (LogLines log = new LogLines()) {
            Thread thread = Threads.thread("worker", () -> {
                if (runs.incrementAndGet() == 1) {
                    throw new OutOfMemoryError();
                }
            });
            thread.start();
            thread.join();
            assertThat(runs).hasValue(2);
            assertThat(log.all()).contains("ERROR Thread worker failed, and starts over: java.lang.OutOfMemoryError");
        }
    }
}
