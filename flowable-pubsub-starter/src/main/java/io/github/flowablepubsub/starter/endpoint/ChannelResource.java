package io.github.flowablepubsub.starter.endpoint;

import io.github.flowablepubsub.delivery.StuckDelivery;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubRuntime;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.operations.CheckStatus;
import io.github.flowablepubsub.operations.InstanceStatus;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.subscriber.ConsumerStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/** Serves the endpoint's routes for inbound channels: their state on this node, pause and resume. */
record ChannelResource(PubSubInboxService service, PubSubEngineConfigurator plugin) {

    record Channels(
            @Nullable String user,
            boolean relay,
            List<Record> channels,
            List<ChannelPause> pauses,
            List<Stuck> stuckDeliveries,
            @Nullable Stranded stranded,
            List<Check> checks) {}

    record Check(String check, String state, long unansweredSeconds, @Nullable String error) {
        static Check of(CheckStatus status) {
            return new Check(
                    status.check().name(),
                    status.state().name(),
                    status.unanswered().toSeconds(),
                    status.error());
        }
    }

    /** This node's last count of stranded instances. A request must not count them, because that reads all executions. */
    record Stranded(long count, Instant countedAt, List<InstanceStatus.StrandedInstance> instances) {
        static @Nullable Stranded of(InstanceStatus status) {
            InstanceStatus.TokenCheck check = status.tokenCheck();
            return check == null ? null : new Stranded(status.withoutToken(), check.at(), check.instances());
        }
    }

    record Consumed(
            String channel,
            @Nullable String channelTenant,
            String state,
            @Nullable String why,
            boolean up,
            String subscription,
            Instant since,
            @Nullable Instant lastMessage,
            long stored,
            List<String> findings) {
        static Consumed of(ConsumerStatus status) {
            return new Consumed(
                    status.channel().key(),
                    InboxViews.text(status.channel().tenantId()),
                    status.state().name(),
                    status.error(),
                    status.isUp(),
                    status.subscription(),
                    status.since(),
                    status.lastMessage(),
                    status.stored(),
                    status.findings());
        }
    }

    record NotConsumed(String channel, @Nullable String channelTenant, String state, @Nullable String why) {
        static NotConsumed of(ChannelId channel, String state, @Nullable String why) {
            return new NotConsumed(channel.key(), InboxViews.text(channel.tenantId()), state, why);
        }
    }

    record Stuck(
            String channel,
            @Nullable Long row,
            @Nullable String correlationKey,
            @Nullable String activity,
            long seconds,
            String thread,
            @Nullable String lookup) {
        static Stuck of(StuckDelivery stuck) {
            var message = stuck.message();
            return new Stuck(
                    message.channel().key(),
                    message.row(),
                    message.correlationKey(),
                    stuck.activity(),
                    stuck.running().toSeconds(),
                    stuck.thread(),
                    stuck.lookup());
        }
    }

    Channels list(@Nullable String user) {
        PubSubRuntime runtime = plugin.runtime();
        List<Record> channels = new ArrayList<>();
        Set<ChannelId> others = new LinkedHashSet<>(service.inboundChannels());
        for (ConsumerStatus consumer : runtime.consumers()) {
            channels.add(Consumed.of(consumer));
            others.remove(consumer.channel());
        }
        runtime.restingChannels()
                .forEach((resting, owner) -> channels.add(
                        NotConsumed.of(resting, "RESTING", "Channel " + owner + " consumes its subscription")));
        runtime.unusableChannels().forEach((broken, why) -> {
            channels.add(NotConsumed.of(broken, "UNUSABLE", why));
            others.remove(broken);
        });
        others.removeAll(runtime.restingChannels().keySet());
        others.forEach(channel -> channels.add(NotConsumed.of(channel, "NOT_CONSUMED", null)));
        // The states are read before the count, so that a count is never older than its state says.
        List<Check> checks = Stream.of(CheckStatus.Kind.values())
                .map(runtime::checkStatus)
                .map(Check::of)
                .toList();
        return new Channels(
                user,
                runtime.isRelayRunning(),
                channels,
                runtime.pausedChannels(),
                runtime.stuckDeliveries().stream().map(Stuck::of).toList(),
                Stranded.of(runtime.instanceStatus()),
                checks);
    }

    WebEndpointResponse<Object> pause(ChannelId channel, @Nullable String scope, String actor, String why) {
        ChannelPause.Scope wanted = InboxParameters.constant(
                "scope", ChannelPause.Scope.class, Objects.requireNonNullElse(scope, "DELIVERY"));
        ChannelPause earlier = service.pause(channel, wanted, actor, why).orElse(null);
        if (earlier == null) {
            return Responses.done();
        }
        String paused = "Channel " + channel + " was already paused ("
                + earlier.scope().name().toLowerCase(Locale.ROOT) + ") at "
                + earlier.since().toInstant() + " by " + earlier.actor() + ": " + earlier.why();
        return earlier.covers(wanted)
                ? Responses.refused(paused)
                : Responses.ok(new Responses.Outcome("done", paused + ". Now consumption is paused too"));
    }

    WebEndpointResponse<Object> resume(ChannelId channel, String actor, @Nullable String why) {
        return service.resume(channel, actor, why)
                ? Responses.done()
                : Responses.refused("Channel " + channel + " is not paused");
    }
}
