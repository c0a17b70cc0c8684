package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.lab.Node;
import java.util.concurrent.CountDownLatch;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.ResultHandler;
import org.apache.ibatis.session.RowBounds;

/**
 * Holds a delivery between its wait for a late lock and its query for the scope's tokens. A test can thus let another
 * delivery commit in time, however slow the machine is.
 */
@Intercepts(
        @Signature(
                type = Executor.class,
                method = "query",
                args = {MappedStatement.class, Object.class, RowBounds.class, ResultHandler.class}))
final class TokenQueryBarrier implements Interceptor {
    private volatile CountDownLatch opened = new CountDownLatch(0);
    private volatile boolean reached;

    void watch(Node node) {
        node.engine
                .getProcessEngineConfiguration()
                .getSqlSessionFactory()
                .getConfiguration()
                .addInterceptor(this);
    }

    void close() {
        reached = false;
        opened = new CountDownLatch(1);
    }

    void open() {
        opened.countDown();
    }

    /** Returns whether a delivery has reached the barrier since it was closed. */
    boolean isReached() {
        return reached;
    }

    @Override
    public Object intercept(Invocation query) throws Throwable {
        if (((MappedStatement) query.getArgs()[0]).getId().endsWith(".childrenAnd")) {
            reached = true;
            opened.await();
        }
        return query.proceed();
    }
}
