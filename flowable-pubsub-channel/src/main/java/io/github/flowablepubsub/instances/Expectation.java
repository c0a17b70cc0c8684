package io.github.flowablepubsub.instances;

import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.store.InstanceMapper;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import org.flowable.bpmn.model.BoundaryEvent;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.engine.impl.util.ProcessDefinitionUtil;
import org.jspecify.annotations.Nullable;

/**
 * The channel that a group of subscriptions waits for, and the time after which the wait is overdue.
 *
 * @param within null if the wait never becomes overdue
 * @param ofEvent whether the event has its own {@code expectWithin}
 * @param dedicated whether the channel names this event, as opposed to detecting any event
 */
record Expectation(
        String channel, String event, boolean optional, @Nullable Duration within, boolean ofEvent, boolean dedicated) {

    private static final Comparator<Expectation> MOST_SPECIFIC_FIRST = Comparator.comparing(Expectation::ofEvent)
            .thenComparing(Expectation::dedicated)
            .reversed()
            .thenComparing(Expectation::within, Comparator.nullsLast(Comparator.naturalOrder()))
            .thenComparing(Expectation::channel);

    /**
     * Finds the most specific channel that can produce the awaited event; empty if there is none. Needs a command
     * context.
     */
    static Optional<Expectation> find(Collection<RegisteredChannel> channels, InstanceMapper.WaitGroup group) {
        return channels.stream()
                .filter(channel -> serves(channel, group))
                .map(channel -> of(channel.config(), group))
                .min(MOST_SPECIFIC_FIRST);
    }

    private static boolean serves(RegisteredChannel channel, InstanceMapper.WaitGroup group) {
        String tenant = channel.id().tenantId();
        if (!tenant.isEmpty()
                && !tenant.equals(group.tenantId())
                && channel.config().channelEventTenantIdDetection() == null) {
            return false;
        }
        if (!group.eventType().equals("message")) {
            return channel.config().mayBring(group.eventType());
        }
        var target = channel.config().correlation();
        return target != null
                && target.messageName().equals(group.messageName())
                && target.processDefinitionKey()
                        .equals(ProcessDefinitionUtil.getProcessDefinition(group.processDefinition())
                                .getKey());
    }

    private static Expectation of(ChannelConfig channel, InstanceMapper.WaitGroup group) {
        var detection = channel.channelEventKeyDetection();
        String fixedEvent = detection == null ? null : detection.fixedValue();
        String awaited = group.eventType();
        String eventKey = awaited;
        if (channel.correlation() != null) {
            awaited = channel.correlation().messageName();
            eventKey = Objects.requireNonNullElse(fixedEvent, awaited);
        }
        ChannelPolicy eventPolicy = channel.policy().events().get(Keys.indexed(eventKey));
        Duration within = eventPolicy == null ? null : eventPolicy.expectWithin();
        boolean ofEvent = within != null;
        boolean optional = isOptional(group);
        if (!ofEvent && !optional) {
            within = channel.policy().expectWithin();
        }
        if (Duration.ZERO.equals(within)) {
            within = null;
        }
        return new Expectation(channel.key(), awaited, optional, within, ofEvent, eventKey.equals(fixedEvent));
    }

    /**
     * Returns whether the wait is at a boundary event or an event sub-process, the only start event at which a running
     * instance subscribes.
     */
    private static boolean isOptional(InstanceMapper.WaitGroup group) {
        if (group.processDefinition() == null || group.activity() == null) {
            return false;
        }
        FlowElement element =
                ProcessDefinitionUtil.getProcess(group.processDefinition()).getFlowElement(group.activity(), true);
        return element instanceof BoundaryEvent || element instanceof StartEvent;
    }
}
