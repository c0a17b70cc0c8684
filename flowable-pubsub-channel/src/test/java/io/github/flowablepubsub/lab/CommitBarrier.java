package io.github.flowablepubsub.lab;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.support.CloseListener;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;

/** A step that holds its command after all following elements have run, and before anything is written. */
public final class CommitBarrier implements JavaDelegate {
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicInteger arrivals = new AtomicInteger();
    private volatile CountDownLatch opened = new CountDownLatch(0);

    public void close() {
        calls.set(0);
        arrivals.set(0);
        opened = new CountDownLatch(1);
    }

    public void open() {
        opened.countDown();
    }

    /** Returns how often the step has run since the barrier was closed. */
    public int calls() {
        return calls.get();
    }

    /** Returns how many commands have reached the barrier since it was closed. */
    public int arrivals() {
        return arrivals.get();
    }

    @Override
    public void execute(DelegateExecution execution) {
        calls.incrementAndGet();
        Context.getCommandContext().addCloseListener(new CloseListener() {
            @Override
            public void closing(CommandContext context) {
                arrivals.incrementAndGet();
                Uninterruptibles.awaitUninterruptibly(opened);
            }
        });
    }
}
