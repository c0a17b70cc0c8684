package io.github.flowablepubsub.channel.pipeline;

import com.google.common.base.Strings;
import io.github.flowablepubsub.channel.RegisteredChannel;
import java.util.Collection;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;

/**
 * An event that has its channel's {@linkplain RegisteredChannel#impliedTenant implied tenant}. Its definition may have
 * no tenant. Its order and deduplication keys need no tenant prefix, because they are kept per channel, and must not get
 * one, because earlier releases store them without.
 */
final class EventOfChannelTenant extends EventInstanceImpl {

    private EventOfChannelTenant(String key, Collection<EventPayloadInstance> payload, String tenant) {
        super(key, payload, tenant);
    }

    /** Gives an event its channel's tenant, unless the channel's beans have given it one. */
    static EventInstance unlessNamed(EventInstance event, RegisteredChannel channel) {
        return channel.impliedTenant().isEmpty() || !Strings.isNullOrEmpty(event.getTenantId())
                ? event
                : new EventOfChannelTenant(event.getEventKey(), event.getPayloadInstances(), channel.impliedTenant());
    }

    /** Copies any event with other fields. */
    static EventInstance withPayload(EventInstance event, Collection<EventPayloadInstance> payload) {
        return event instanceof EventOfChannelTenant
                ? new EventOfChannelTenant(event.getEventKey(), payload, event.getTenantId())
                : new EventInstanceImpl(event.getEventKey(), payload, event.getTenantId());
    }
}
