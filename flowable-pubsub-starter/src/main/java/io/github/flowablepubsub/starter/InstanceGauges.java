package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.engine.PubSubRuntime;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.operations.CheckStatus;
import io.github.flowablepubsub.operations.CheckStatus.Kind;
import io.github.flowablepubsub.operations.FailedJob;
import io.github.flowablepubsub.operations.FailedJobs;
import io.github.flowablepubsub.operations.InstanceStatus;
import io.github.flowablepubsub.operations.Sends;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Gauges for stuck instances, unsent events, jobs and paused channels, read from this node's cached state. */
final class InstanceGauges {
    private final PubSubRuntime runtime;
    private final MultiGauge overdue;
    private final MultiGauge sends;
    private final MultiGauge pendingAge;
    private final MultiGauge paused;

    InstanceGauges(MeterRegistry registry, PubSubRuntime runtime) {
        this.runtime = runtime;
        this.overdue = MultiGauge.builder("flowable.pubsub.instances.overdue")
                .description("instances that have waited for longer than policy.expectWithin, or wait with a null key")
                .register(registry);
        this.sends = MultiGauge.builder("flowable.pubsub.sends")
                .description("events that send tasks have not published yet")
                .register(registry);
        this.pendingAge = MultiGauge.builder("flowable.pubsub.sends.pending.age")
                .description("for how long the oldest pending send has waited for its first attempt")
                .baseUnit("seconds")
                .register(registry);
        this.paused = MultiGauge.builder("flowable.pubsub.channel.paused")
                .description("1 while an operator has paused the channel")
                .register(registry);
        Gauge.builder(
                        "flowable.pubsub.instances.without.token",
                        figure(Kind.STRANDED_INSTANCES, InstanceStatus::withoutToken))
                .description(
                        "running instances whose process or sub-process has no token, or only tokens at parallel joins")
                .register(registry);
        failedJobs(registry, FailedJob.State.FAILING, FailedJobs.Counts::failing);
        failedJobs(registry, FailedJob.State.DEAD_LETTERED, FailedJobs.Counts::deadLettered);
        Gauge.builder("flowable.pubsub.jobs.pending.age", figure(Kind.LATE_JOBS, status -> status.jobBacklog()
                        .age()
                        .toSeconds()))
                .description(
                        "for how long the oldest job has been due without finishing, without failed jobs and sends")
                .baseUnit("seconds")
                .register(registry);
        for (Kind check : Kind.values()) {
            Gauge.builder(
                            "flowable.pubsub.check.unanswered",
                            () -> runtime.checkStatus(check).unanswered().toSeconds())
                    .description(
                            "for how long a periodic check of this node has been running or failing since its last result")
                    .baseUnit("seconds")
                    .tag("check", check.name())
                    .register(registry);
        }
    }

    /**
     * Reads a gauge's value from the last result of a check. If that result is not recent, a zero becomes NaN, because
     * it would claim that nothing is stalled. Other values stay, so that their alerts keep firing.
     */
    private Supplier<Number> figure(Kind check, ToLongFunction<InstanceStatus> figure) {
        return () -> {
            boolean recent = runtime.checkStatus(check).state() == CheckStatus.State.CURRENT;
            long value = figure.applyAsLong(runtime.instanceStatus());
            return recent || value != 0 ? (double) value : Double.NaN;
        };
    }

    private void failedJobs(MeterRegistry registry, FailedJob.State state, ToLongFunction<FailedJobs.Counts> count) {
        Gauge.builder(
                        "flowable.pubsub.jobs.failed",
                        figure(Kind.FAILED_JOBS, status -> count.applyAsLong(status.failedJobs())))
                .description("failed jobs of the processes and cases that use a Pub/Sub channel, without sends")
                .tag("state", state.name())
                .register(registry);
    }

    /** Adds and removes gauges as channels come and go. */
    void followChannels() {
        List<MultiGauge.Row<?>> overdueRows = new ArrayList<>();
        List<MultiGauge.Row<?>> pausedRows = new ArrayList<>();
        for (String channel : runtime.table().channels().stream()
                .map(ChannelId::key)
                .distinct()
                .toList()) {
            overdueRows.add(overdueRow(channel));
            pausedRows.add(MultiGauge.Row.of(Tags.of("channel", channel), () -> isPaused(channel) ? 1 : 0));
        }
        if (overdueRows.size() > 1) {
            // Add a gauge with an empty channel tag. With several channels, it may be unknown on which channel an
            // overdue instance expects its event.
            overdueRows.add(overdueRow(""));
        }
        overdue.register(overdueRows);
        paused.register(pausedRows);

        List<MultiGauge.Row<?>> sendRows = new ArrayList<>();
        List<MultiGauge.Row<?>> ageRows = new ArrayList<>();
        for (Sends.Channel outbound : runtime.instanceStatus().outbound()) {
            ageRows.add(MultiGauge.Row.of(
                    Tags.of("channel", outbound.channel()),
                    figure(Kind.UNSENT_EVENTS, status -> pendingSeconds(status, outbound.channel()))));
            for (Sends.State state : Sends.State.values()) {
                sendRows.add(MultiGauge.Row.of(
                        Tags.of("channel", outbound.channel(), "state", state.name()),
                        figure(Kind.UNSENT_EVENTS, status -> count(status, outbound.channel(), state))));
            }
        }
        sends.register(sendRows);
        pendingAge.register(ageRows);
    }

    private static long pendingSeconds(InstanceStatus status, String channel) {
        return status.pendingAges().getOrDefault(channel, Duration.ZERO).toSeconds();
    }

    private MultiGauge.Row<?> overdueRow(String channel) {
        return MultiGauge.Row.of(Tags.of("channel", channel), figure(Kind.OVERDUE_INSTANCES, status -> status.overdue()
                .getOrDefault(channel, 0L)));
    }

    private boolean isPaused(String channel) {
        return runtime.pausedChannels().stream()
                .anyMatch(pause -> pause.channel().equals(channel));
    }

    private static long count(InstanceStatus status, String channel, Sends.State state) {
        return status.outbound().stream()
                .filter(each -> each.channel().equals(channel))
                .mapToLong(each -> each.count(state))
                .sum();
    }
}
