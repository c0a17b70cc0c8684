package io.github.flowablepubsub.delivery.correlation;

import static com.google.common.base.Strings.nullToEmpty;

import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.pipeline.MessageKeys;
import io.github.flowablepubsub.delivery.correlation.Fanout.Target;
import io.github.flowablepubsub.delivery.correlation.Ignored.Code;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.delivery.correlation.TriggerChecks.Subject;
import io.github.flowablepubsub.delivery.correlation.WaitingModels.Wait;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.model.Expressions;
import io.github.flowablepubsub.model.Receiver;
import java.util.List;
import java.util.Map;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a message in the buffer if only start events match it, although another model will wait for it. An audit
 * process thus gets a payment together with the order. The model check reports such models, but can't refuse the channel
 * that is deployed after them.
 */
record EarlyMessages(Receivers receivers, Findings findings, WaitingModels models) {

    @Nullable
    Undelivered check(Subject subject, Target target) {
        EventSubscription to = target.to();
        RegisteredChannel channel = subject.channel();
        if (!(target.route() instanceof RegistryRoute route)
                || Receivers.execution(to) != null
                || !ReceiverSelection.hasTimeToLive(channel.config().policy(route.event.getEventKey()))) {
            return null;
        }
        List<EventSubscription> matches = subject.found().targets().stream()
                .filter(each -> each.route().equals(route))
                .map(Target::to)
                .toList();
        if (matches.stream().anyMatch(match -> Receivers.execution(match) != null)) {
            return null;
        }
        List<Wait> waits = models.of(route.event.getEventKey(), channel);
        Receiver start = waits.isEmpty() ? null : receivers.receiver(to);
        if (start == null || findings.isIgnored(Code.START_TAKES_MESSAGES, to, start.id())) {
            return null;
        }
        return waits.stream()
                .filter(wait -> start.takesAllMessagesOf(wait.element()) && mayTake(wait, route, to))
                .filter(wait -> matches.stream().noneMatch(match -> starts(match, wait)))
                .findFirst()
                .map(wait -> buffered(route, to, start, wait))
                .orElse(null);
    }

    private static boolean mayTake(Wait wait, Route route, EventSubscription start) {
        String tenant = wait.definition().tenantId();
        Map<String, Object> values = MessageKeys.correlationValues(route.event);
        return (tenant.equals(nullToEmpty(start.getTenantId())) || tenant.equals(route.event.getTenantId()))
                && wait.element().correlation().entrySet().stream().allMatch(parameter -> {
                    Object value = values.get(parameter.getKey());
                    return value != null && Expressions.mayBeEqual(parameter.getValue(), value.toString());
                });
    }

    private boolean starts(EventSubscription start, Wait wait) {
        return Receivers.isCase(start) == wait.ofCase()
                && receivers.definitionKey(start).equals(wait.definition().key());
    }

    private Undelivered buffered(RegistryRoute route, EventSubscription to, Receiver start, Wait wait) {
        String text = "Only the start event of " + name(Receivers.isCase(to), receivers.definitionKey(to))
                + " matches, but " + name(wait.ofCase(), wait.definition().key()) + " waits for event "
                + route.event.getEventKey() + " at " + wait.element().id()
                + ". Both get the message when an instance waits there. If the start event may take it alone, "
                + findings.howToIgnore(Code.START_TAKES_MESSAGES, to, start.id()) + " and retry the message";
        return Outcome.undelivered(Reason.NO_MATCH, ErrorText.of(text), route.awaited(/* despiteStarts= */ true));
    }

    private static String name(boolean ofCase, String key) {
        return (ofCase ? "case " : "process ") + key;
    }
}
