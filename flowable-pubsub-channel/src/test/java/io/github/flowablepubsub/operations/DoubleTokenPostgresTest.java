package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.junit.jupiter.api.Tag;

/** Runs the double token tests on PostgreSQL, with history, and with the execution tree fetched eagerly. */
@Tag("slow")
class DoubleTokenPostgresTest extends DoubleTokenTest {

    @Override
    TestDatabase database() {
        return TestDatabase.POSTGRES;
    }

    @Override
    void configure(ProcessEngineConfigurationImpl engine) {
        engine.setAsyncExecutorActivate(false);
        engine.getPerformanceSettings().setEnableEagerExecutionTreeFetching(true);
    }
}
