package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.store.AfterCommit;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Texts;
import java.time.Instant;
import java.util.List;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.eventsubscription.api.EventSubscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when a send task receives a reply that arrived before the task began. Such a reply may belong to an earlier
 * request.
 */
final class LateReplies {

    private static final Logger log = LoggerFactory.getLogger(LateReplies.class);

    private static final String WARNING =
            "Send task {} of instance {} took message {} as its reply, although the message was received before the"
                    + " task began. It may answer an earlier request, so check the instance. If the task can ask more"
                    + " than once, give each request its own key; see docs/sending.md#one-key-per-request";

    private final ProcessEngineConfigurationImpl engine;
    private final Receivers receivers;
    private final LogLimit<String> byTask = LogLimit.perMinute(10);

    LateReplies(ProcessEngineConfigurationImpl engine, Receivers receivers) {
        this.engine = engine;
        this.receivers = receivers;
    }

    /**
     * Logs a warning, after the commit, for each receiving send task that began after the message arrived. Call this
     * method before triggering the receivers.
     */
    void check(PendingMessage message, List<EventSubscription> subscriptions) {
        // Event subscriptions are timestamped by the engine's clock, which may differ from the database's clock.
        Instant received = engine.getClock().getCurrentTime().toInstant().minus(message.age());
        String messageId = message.parsed().incoming().messageId();
        for (EventSubscription to : subscriptions) {
            if (to.getExecutionId() != null
                    && to.getCreated().toInstant().isAfter(received)
                    && Receivers.awaitsReply(receivers.findExecution(to.getExecutionId()))) {
                AfterCommit.run(() -> warn(to, Texts.printable(messageId)));
            }
        }
    }

    private void warn(EventSubscription to, String messageId) {
        String task = Texts.printable(to.getActivityId());
        if (byTask.allows(task)) {
            log.warn(WARNING, task, to.getProcessInstanceId(), messageId);
        } else {
            log.debug(WARNING, task, to.getProcessInstanceId(), messageId);
        }
    }
}
