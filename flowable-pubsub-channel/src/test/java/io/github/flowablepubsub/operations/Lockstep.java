package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.lab.Lab;
import java.sql.Statement;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
import java.util.function.Supplier;
import org.apache.ibatis.executor.statement.StatementHandler;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.ResultHandler;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;

/** Lets two threads wait for each other after each try to take a lock, until one of them has finished. */
@Intercepts(
        @Signature(
                type = StatementHandler.class,
                method = "query",
                args = {Statement.class, ResultHandler.class}))
final class Lockstep implements Interceptor {

    private final Phaser steps = new Phaser(2);
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    Lockstep(Lab lab) {
        ((AbstractEngineConfiguration) lab.node.engine.getProcessEngineConfiguration())
                .getSqlSessionFactory()
                .getConfiguration()
                .addInterceptor(this);
    }

    <T> T run(Supplier<T> action) {
        threads.add(Thread.currentThread());
        try {
            return action.get();
        } finally {
            steps.forceTermination();
        }
    }

    @Override
    public Object intercept(Invocation invocation) throws Throwable {
        Object rows = invocation.proceed();
        String sql = ((StatementHandler) invocation.getTarget()).getBoundSql().getSql();
        if (threads.contains(Thread.currentThread()) && sql.contains("skip locked")) {
            steps.arriveAndAwaitAdvance();
        }
        return rows;
    }
}
