package io.github.flowablepubsub.pipelining;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.session.Configuration;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.LogSqlExecutionTimePlugin;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.junit.jupiter.api.Test;

class PipelineInterceptorTest {

    private record Delivering(boolean isPipelined) implements Command<Void>, PipelinedCommand {
        @Override
        public Void execute(CommandContext context) {
            return null;
        }
    }

    private final Configuration configuration = new Configuration();

    private boolean isPipelined() {
        configuration.setDatabaseId("postgres");
        PipelineInterceptor.addTo(configuration);
        Context.setCommandContext(new CommandContext(new Delivering(true)));
        try {
            Executor unused = configuration.newExecutor(null);
            return Pipeline.current().isOn();
        } finally {
            Context.removeCommandContext();
        }
    }

    @Test
    void aDeliveryIsPipelined() {
        assertThat(isPipelined()).isTrue();
    }

    @Test
    void flowablesLogOfExecutionTimesSeesEachStatement() {
        configuration.addInterceptor(new LogSqlExecutionTimePlugin());

        assertThat(isPipelined()).isFalse();
    }
}
