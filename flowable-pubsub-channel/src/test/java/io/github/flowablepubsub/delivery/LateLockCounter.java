package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.lab.Node;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;

/** Counts how often a node asks the database for a late lock. Unlike the time, that does not grow on a slow machine. */
@Intercepts(
        @Signature(
                type = Executor.class,
                method = "update",
                args = {MappedStatement.class, Object.class}))
final class LateLockCounter implements Interceptor {
    private final AtomicInteger attempts = new AtomicInteger();

    LateLockCounter(Node node) {
        node.engine
                .getProcessEngineConfiguration()
                .getSqlSessionFactory()
                .getConfiguration()
                .addInterceptor(this);
    }

    int attempts() {
        return attempts.get();
    }

    @Override
    public Object intercept(Invocation update) throws Throwable {
        if (((MappedStatement) update.getArgs()[0]).getId().endsWith(".setSavepoint")) {
            attempts.incrementAndGet();
        }
        return update.proceed();
    }
}
