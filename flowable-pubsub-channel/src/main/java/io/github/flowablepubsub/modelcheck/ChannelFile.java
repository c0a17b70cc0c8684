package io.github.flowablepubsub.modelcheck;

import com.google.common.base.Strings;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.OutboundChannelConfig;
import io.github.flowablepubsub.channel.PubSubInboundChannelModel;
import io.github.flowablepubsub.channel.PubSubOutboundChannelModel;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.ChannelId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.model.ChannelEventKeyDetection;
import org.flowable.eventregistry.model.ChannelModel;
import org.flowable.eventregistry.model.InboundChannelModel;
import org.jspecify.annotations.Nullable;

/** A deployed channel of any type. */
@Internal
public sealed interface ChannelFile {

    Origin origin();

    boolean inbound();

    /**
     * Wraps a parsed channel model as {@code Inbound} or {@code Outbound} if it is a usable Pub/Sub channel, and as
     * {@code Other} otherwise.
     */
    static ChannelFile of(EventRegistryEngineConfiguration registry, Origin origin, ChannelModel model) {
        ChannelConfig inbound = model instanceof PubSubInboundChannelModel pubSub ? pubSub.usableConfig() : null;
        OutboundChannelConfig outbound =
                model instanceof PubSubOutboundChannelModel pubSub ? pubSub.usableConfig() : null;
        if (inbound != null) {
            ChannelId id = new ChannelId(origin.key(), origin.tenantId());
            return new Inbound(
                    origin,
                    RegisteredChannel.of(registry, id, inbound, (PubSubInboundChannelModel) model, Set.of(), false));
        } else if (outbound != null) {
            return new Outbound(origin, outbound);
        }
        return model instanceof InboundChannelModel other
                ? new Other(origin, true, fixedEvent(other))
                : new Other(origin, false, null);
    }

    private static @Nullable String fixedEvent(InboundChannelModel model) {
        boolean decidedByBean = !Strings.isNullOrEmpty(model.getPipelineDelegateExpression())
                || !Strings.isNullOrEmpty(model.getEventTransformerDelegateExpression());
        ChannelEventKeyDetection detection = model.getChannelEventKeyDetection();
        return decidedByBean || detection == null ? null : Strings.emptyToNull(detection.getFixedValue());
    }

    /** A usable outbound Pub/Sub channel. */
    record Outbound(Origin origin, OutboundChannelConfig config) implements ChannelFile {
        @Override
        public boolean inbound() {
            return false;
        }
    }

    /**
     * A channel whose type is not {@code pubsub}, or a Pub/Sub channel that can't be used. Its events are not checked.
     *
     * @param fixedEvent the only event that the channel produces; null if it may produce any
     */
    record Other(Origin origin, boolean inbound, @Nullable String fixedEvent) implements ChannelFile {}

    /** A usable inbound Pub/Sub channel. */
    record Inbound(Origin origin, RegisteredChannel registered) implements ChannelFile {
        public ChannelConfig config() {
            return registered.config();
        }

        @Override
        public boolean inbound() {
            return true;
        }

        /** Returns whether a custom pipeline or transformer bean converts the channel's messages to events. */
        boolean isDecidedByBean() {
            return config().pipelineDelegateExpression() != null
                    || config().eventTransformerDelegateExpression() != null;
        }

        /** Returns whether a bean may add fields that the event does not declare. */
        boolean mayAddFields() {
            return isDecidedByBean() || config().payloadExtractorDelegateExpression() != null;
        }

        /**
         * Returns the channel's fixed event key, which a Pub/Sub message attribute may override. Returns null if the
         * event key is read from the body.
         */
        @Nullable
        String fixedEvent() {
            return config().fixedEvent();
        }

        /**
         * Returns the key of the only event that the channel produces, or null if the event key is read from each
         * message.
         */
        @Nullable
        String onlyEvent() {
            return config().onlyEvent();
        }

        /**
         * Returns the channel's fixed tenant; null if its messages have no tenant, or the tenant is read from each
         * message.
         */
        @Nullable
        String fixedTenant() {
            return registered.fixedTenant();
        }

        boolean listsMessageFor(String eventKey) {
            ChannelConfig.BpmnMessageTarget target = config().correlation();
            return target != null && target.messageNames().containsKey(eventKey);
        }

        /**
         * Returns the keys of the events that the channel delivers as this BPMN message. Includes only events that the
         * channel file names.
         */
        List<String> knownEventsOf(ChannelConfig.BpmnMessageTarget target, String message) {
            String only = onlyEvent();
            return only == null ? target.listedEvents(message) : config().eventsOfMessage(message, only);
        }

        boolean detectsTenant() {
            return config().hasTenants() && fixedTenant() == null;
        }

        boolean allowsSeveralReceivers(String eventKey) {
            return config().policy(eventKey).cardinality() == ChannelPolicy.Cardinality.ALL;
        }

        /** Returns whether a message of the event may wait for a receiver that subscribes later. */
        boolean buffers(String eventKey) {
            ChannelPolicy.BufferPolicy buffer = config().policy(eventKey).buffer();
            return !buffer.timeToLive().isZero() || buffer.timeToLiveAttribute() != null;
        }

        /**
         * Returns the per-event options of a section of the channel file, such as {@code policy.events}, by event key.
         * Defaults are not included.
         */
        Map<String, Object> eventSections(String section) {
            Map<String, Object> byKey = new LinkedHashMap<>();
            if (registered.model().file().get(section) instanceof Map<?, ?> options
                    && options.get("events") instanceof Map<?, ?> events) {
                events.forEach((key, value) -> byKey.put(String.valueOf(key), value));
            }
            return byKey;
        }

        /** Returns whether the channel file explicitly names this event as an event that the channel produces. */
        boolean names(String eventKey) {
            return config().namesEvent(eventKey)
                    || (onlyEvent() == null
                            && OptionRules.EVENT_SECTIONS.stream()
                                    .anyMatch(section -> eventSections(section).containsKey(eventKey)));
        }
    }
}
