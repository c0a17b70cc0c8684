package io.github.flowablepubsub.publisher;

import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.common.engine.impl.interceptor.CommandContextCloseListener;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the exception that failed a send job's command, for the exception handler that runs next on the same thread. If
 * the rollback fails too, as on a closed connection, Spring throws that failure in place of the first.
 */
final class FirstFailure implements CommandContextCloseListener {
    private static final ThreadLocal<FirstFailure> KEPT = new ThreadLocal<>();

    private final String jobId;
    private @Nullable Throwable failure;

    private FirstFailure(String jobId) {
        this.jobId = jobId;
    }

    static void keepFor(String jobId, CommandContext command) {
        command.addCloseListener(new FirstFailure(jobId));
    }

    /**
     * Returns and forgets the failure. Returns null if the job failed before its handler began, or in a commit by
     * Spring.
     */
    static @Nullable Throwable take(String jobId) {
        FirstFailure kept = KEPT.get();
        KEPT.remove();
        return kept != null && kept.jobId.equals(jobId) ? kept.failure : null;
    }

    @Override
    public void closeFailure(CommandContext command) {
        failure = command.getException();
        KEPT.set(this);
    }

    @Override
    public void closing(CommandContext command) {}

    @Override
    public void afterSessionsFlush(CommandContext command) {}

    @Override
    public void closed(CommandContext command) {}

    /** Puts this listener before the one that rolls back, because a failure there would skip it. */
    @Override
    public Integer order() {
        return Integer.MIN_VALUE;
    }

    @Override
    public boolean multipleAllowed() {
        return false;
    }
}
