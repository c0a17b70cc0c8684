package io.github.flowablepubsub.pipelining;

import io.github.flowablepubsub.Internal;
import java.util.List;
import java.util.function.Supplier;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.jspecify.annotations.Nullable;

/** The pipelining of one command. If the command is not pipelined, each statement runs at once. */
@Internal
public final class Pipeline {

    /** The class that a stack trace shows instead of Flowable's session, if a write of a flush was deferred. */
    public static final String FLUSH_CLASS = DeferredWrites.class.getName();

    private static final String ATTRIBUTE = Pipeline.class.getName();
    private static final Pipeline OFF = new Pipeline(null);

    private final @Nullable PipelinedExecutor executor;

    Pipeline(@Nullable PipelinedExecutor executor) {
        this.executor = executor;
    }

    public static Pipeline current() {
        return of(Context.getCommandContext());
    }

    public static Pipeline of(CommandContext command) {
        return command.getAttribute(ATTRIBUTE) instanceof Pipeline pipeline ? pipeline : OFF;
    }

    public boolean isOn() {
        return executor != null;
    }

    /** Pipelines the flush of a command context that uses this pipeline's session. */
    public void joinTo(CommandContext command) {
        if (executor != null) {
            command.addAttribute(ATTRIBUTE, this);
            forgetReads();
            FlushListener.addTo(command, executor.writes);
        }
    }

    /** Sends these reads together with the next query, and drops the results of earlier ones. */
    public void expect(Supplier<List<ExpectedRead>> reads) {
        if (executor != null) {
            executor.prefetch.expect(reads.get(), /* onlyNext= */ false);
        }
    }

    /**
     * Like {@link #expect}, but the read is given up after a second, and its result is dropped unless the very next query
     * after that one asks for it.
     */
    public void expectNext(ExpectedRead read) {
        if (executor != null) {
            executor.prefetch.expect(List.of(read), /* onlyNext= */ true);
        }
    }

    /** Drops what was read early, because a row may change before Flowable asks for it. */
    public void forgetReads() {
        expect(List::of);
    }

    /**
     * Runs the work, but sends its guarded update only with the flush, or before the next statement. The work is told
     * that the update has changed its row. If it then changes none, or fails, the work runs again without delay.
     *
     * @param update the id of the statement, which must be the work's last one
     */
    public void sendWithFlush(String update, Runnable work) {
        if (executor == null) {
            work.run();
        } else {
            executor.writes.deferring(update, work);
        }
    }
}
