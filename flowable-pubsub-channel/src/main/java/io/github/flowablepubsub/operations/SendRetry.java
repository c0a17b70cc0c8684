package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.store.ActionMapper;
import io.github.flowablepubsub.store.AfterCommit;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.support.Texts;
import org.flowable.common.engine.api.FlowableObjectNotFoundException;
import org.flowable.common.engine.api.FlowableOptimisticLockingException;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the job of a failed send executable. The event keeps its id. */
final class SendRetry {
    private static final Logger log = LoggerFactory.getLogger(SendRetry.class);

    private final InboxTransactions transactions;
    private final InstanceQueries instances;

    SendRetry(InboxTransactions transactions, InstanceQueries instances) {
        this.transactions = transactions;
        this.instances = instances;
    }

    boolean retry(String job, OperatorAction action) {
        try {
            return transactions.call(session -> retry(session, job, action));
        } catch (FlowableOptimisticLockingException | FlowableObjectNotFoundException e) {
            log.debug("The job executor or another operator moved job {} first", job, e);
            return false;
        }
    }

    private boolean retry(InboxSession session, String job, OperatorAction action) {
        Sends.Send send = instances.unsent(session, job);
        if (send == null) {
            return false;
        }
        ProcessEngineConfigurationImpl engine = CommandContextUtil.getProcessEngineConfiguration();
        var jobs = engine.getManagementService();
        if (send.state() == Sends.State.DEAD_LETTERED) {
            jobs.moveDeadLetterJobToExecutableJob(job, Math.max(1, engine.getAsyncExecutorNumberOfRetries()));
        } else if (jobs.createTimerJobQuery().jobId(job).count() > 0) {
            jobs.moveTimerToExecutableJob(job);
        } else {
            return false;
        }
        ChannelId channel = new ChannelId(Keys.column(send.channel()), send.tenant());
        action.audit(
                session,
                ActionMapper.Subject.of(channel, send.instance()),
                "event " + send.event() + " was " + send.state());
        AfterCommit.run(() -> log.info(
                "Send retried by {} (channel {}, instance {}, job {})",
                Texts.printable(action.actor()),
                channel,
                send.instance(),
                job));
        return true;
    }
}
