package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.support.CloseListener;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.jspecify.annotations.Nullable;

/**
 * Records the progress of a send job's command, for the exception handler that runs next on the same thread. Also keeps
 * the command's failure, because Spring throws the rollback's exception instead if the rollback fails too, as on a
 * closed connection.
 */
final class SendAttempt implements CloseListener {

    private static final ThreadLocal<SendAttempt> CURRENT = new ThreadLocal<>();

    private final String jobId;
    private @Nullable Throwable failure;

    /** Whether the event was sent, on any type of channel, so that the steps after the task may have run. */
    boolean sent;

    /** Whether the event went to Pub/Sub. Otherwise the job belongs to another kind of channel. */
    boolean published;

    boolean committing;

    private SendAttempt(String jobId) {
        this.jobId = jobId;
    }

    static SendAttempt begin(String jobId, CommandContext command) {
        SendAttempt attempt = new SendAttempt(jobId);
        command.addCloseListener(attempt);
        CURRENT.set(attempt);
        return attempt;
    }

    /** Marks the current thread's attempt as published, once Pub/Sub has accepted the job's own event. */
    static void confirmed() {
        SendAttempt attempt = CURRENT.get();
        if (attempt != null && !attempt.sent) {
            attempt.published = true;
        }
    }

    /**
     * Removes the job's attempt from the current thread, and returns it. Returns null if the job failed before its job
     * handler started.
     */
    static @Nullable SendAttempt take(String jobId) {
        SendAttempt attempt = CURRENT.get();
        CURRENT.remove();
        return attempt != null && attempt.jobId.equals(jobId) ? attempt : null;
    }

    Throwable firstFailure(Throwable thrown) {
        return failure == null ? thrown : failure;
    }

    @Override
    public void closeFailure(CommandContext command) {
        failure = command.getException();
    }

    @Override
    public void afterSessionsFlush(CommandContext command) {
        committing = true;
    }
}
