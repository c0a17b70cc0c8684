package io.github.flowablepubsub.publisher;

import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.flowable.common.engine.api.delegate.event.FlowableEngineEntityEvent;
import org.flowable.common.engine.api.delegate.event.FlowableEngineEventType;
import org.flowable.common.engine.impl.cfg.TransactionContext;
import org.flowable.common.engine.impl.cfg.TransactionState;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.engine.delegate.event.AbstractFlowableEngineEventListener;
import org.flowable.job.service.impl.persistence.entity.JobEntity;

/**
 * Notices a new send job that is committed but never reaches the executor. Flowable inserts the job locked, and hands it
 * over in a callback after the commit. That callback is skipped if an earlier one throws, or if the connection is lost
 * before the database has confirmed the commit.
 */
final class SendJobHandover extends AbstractFlowableEngineEventListener {
    private final SendJobLocks locks;

    SendJobHandover(SendJobLocks locks) {
        super(Set.of(FlowableEngineEventType.ENTITY_CREATED));
        this.locks = locks;
    }

    @Override
    protected void entityCreated(FlowableEngineEntityEvent event) {
        TransactionContext transaction = Context.getTransactionContext();
        if (transaction != null
                && event.getEntity() instanceof JobEntity job
                && SendJobs.isSend(job)
                && job.getLockOwner() != null) {
            AtomicBoolean handedOver = new AtomicBoolean();
            AtomicBoolean failed = new AtomicBoolean();
            Future<?> release = locks.releaseNew(job, handedOver::get, () -> !failed.get());
            // Flowable registers its callback next, so both run or neither does.
            transaction.addTransactionListener(TransactionState.COMMITTED, context -> {
                handedOver.set(true);
                release.cancel(false);
            });
            // A commit that was not confirmed is reported as a rollback too, so the job may still exist.
            transaction.addTransactionListener(TransactionState.ROLLED_BACK, context -> failed.set(true));
        }
    }
}
