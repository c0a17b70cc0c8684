package io.github.flowablepubsub.timeline;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import org.flowable.engine.interceptor.StartProcessInstanceAfterContext;
import org.flowable.engine.interceptor.StartProcessInstanceBeforeContext;
import org.flowable.engine.interceptor.StartProcessInstanceInterceptor;
import org.flowable.engine.interceptor.StartSubProcessInstanceAfterContext;
import org.flowable.engine.interceptor.StartSubProcessInstanceBeforeContext;

/**
 * Lets a millisecond pass before an instance starts. Flowable dates a start in whole milliseconds, and the database
 * dates a delivery in microseconds. On a fast machine, a start could otherwise seem older than its delivery.
 */
final class SlowStarts implements StartProcessInstanceInterceptor {
    @Override
    public void beforeStartProcessInstance(StartProcessInstanceBeforeContext context) {
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(1));
    }

    @Override
    public void afterStartProcessInstance(StartProcessInstanceAfterContext context) {}

    @Override
    public void beforeStartSubProcessInstance(StartSubProcessInstanceBeforeContext context) {}

    @Override
    public void afterStartSubProcessInstance(StartSubProcessInstanceAfterContext context) {}
}
