package io.github.flowablepubsub.engine.cancellation;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.github.flowablepubsub.delivery.correlation.CurrentDelivery;
import io.github.flowablepubsub.engine.cancellation.JobChanges.Work;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.events.Measures;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Logs;
import io.github.flowablepubsub.support.Texts;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Counts and logs cancelled work. Thread safe. */
final class CancellationReporter {

    /** The manual documents this name, so it does not follow the class. */
    private static final Logger log = LoggerFactory.getLogger("io.github.flowablepubsub.instances.CancelledJobs");

    private static final String SEE = " See docs/troubleshooting.md#a-job-was-cancelled";
    private static final int MAX_SUMMARIZED = 200;

    private final EventPublisher events;
    private final LogLimit<String> byActivity = LogLimit.perMinute(10);

    /** The instances whose warnings the limit has left out, by activity. */
    private final SetMultimap<String, String> omitted = LinkedHashMultimap.create();

    CancellationReporter(EventPublisher events) {
        this.events = events;
    }

    void report(Work work, @Nullable CurrentDelivery delivery) {
        String activity = Texts.printable(work.activity());
        Level level = allowsWarning(activity, work.instance()) ? Level.WARN : Level.DEBUG;
        if (work.event() != null) {
            events.measure(Measures::sendCancelled);
            Logs.at(
                    level,
                    log,
                    "Send cancelled: event {} of task {} in instance {} may not have been published, because its job"
                            + " was deleted." + SEE,
                    Texts.printable(work.event()),
                    activity,
                    work.instance());
        } else if (delivery != null) {
            events.measure(Measures::stepCancelled);
            Logs.at(
                    level,
                    log,
                    "Step cancelled: asynchronous step {} in instance {} may not have completed, because message {} of"
                            + " channel {} deleted its job." + SEE,
                    activity,
                    work.instance(),
                    Texts.printable(delivery.messageId()),
                    delivery.channel());
        }
    }

    private synchronized boolean allowsWarning(String activity, String instance) {
        boolean allowed = byActivity.allows(activity);
        if (!allowed && omitted.get(activity).size() < MAX_SUMMARIZED) {
            omitted.put(activity, instance);
        }
        return allowed;
    }

    synchronized void summarize() {
        byActivity
                .reset()
                .forEach((activity, jobs) -> log.warn(
                        "{} more jobs of activity {} were cancelled; each is logged at DEBUG. Their instances, up to {}: {}."
                                + SEE,
                        jobs,
                        activity,
                        MAX_SUMMARIZED,
                        String.join(", ", omitted.removeAll(activity))));
    }
}
