package io.github.flowablepubsub.lab;

import com.google.common.util.concurrent.Uninterruptibles;
import java.sql.Connection;
import java.sql.SQLTimeoutException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.apache.ibatis.executor.statement.StatementHandler;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;

/**
 * Lets chosen statements of an engine time out, or hang while they hold their connection. Unlike
 * {@code InterceptedDataSource}, it leaves the application's pool in place. Add it to the engine's MyBatis configuration.
 */
@Intercepts(
        @Signature(
                type = StatementHandler.class,
                method = "prepare",
                args = {Connection.class, Integer.class}))
public final class StatementHook implements Interceptor {

    public enum Fault {
        TIMES_OUT,
        HANGS
    }

    private record Rule(Fault fault, Predicate<String> appliesTo, CountDownLatch ended) {}

    private final AtomicInteger hanging = new AtomicInteger();
    private volatile Rule rule = new Rule(Fault.TIMES_OUT, sql -> false, new CountDownLatch(0));

    /** Applies the fault to each statement whose SQL the predicate accepts. It is asked on the statement's thread. */
    public void begin(Fault fault, Predicate<String> appliesTo) {
        Rule last = rule;
        rule = new Rule(fault, appliesTo, new CountDownLatch(1));
        last.ended().countDown();
    }

    /** Ends the fault, and lets the hanging statements run. */
    public void end() {
        begin(Fault.TIMES_OUT, sql -> false);
    }

    /** Returns the number of statements that hang now. */
    public int hanging() {
        return hanging.get();
    }

    @Override
    public Object intercept(Invocation invocation) throws Throwable {
        Rule now = rule;
        if (now.appliesTo()
                .test(((StatementHandler) invocation.getTarget()).getBoundSql().getSql())) {
            if (now.fault() == Fault.TIMES_OUT) {
                throw new SQLTimeoutException("canceling statement due to statement timeout", "57014");
            }
            hanging.incrementAndGet();
            Uninterruptibles.awaitUninterruptibly(now.ended());
            hanging.decrementAndGet();
        }
        return invocation.proceed();
    }
}
