package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.channel.ChannelConfig.BpmnMessageTarget;
import io.github.flowablepubsub.modelcheck.ChannelFile.Inbound;
import io.github.flowablepubsub.modelcheck.Model.Rivals;
import io.github.flowablepubsub.modelcheck.ModelFinding.Code;
import io.github.flowablepubsub.modelcheck.Receiver.Role;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds receivers that take messages away from each other. */
record RivalRules(Deployed deployed) {

    private record Element(Model model, Receiver receiver) {}

    Stream<Problem> check() {
        Map<String, List<Element>> byEvent = deployed.models().stream()
                .flatMap(model -> model.receivers().stream()
                        .filter(Receiver::receivesFixedEvent)
                        .map(receiver -> new Element(model, receiver)))
                .collect(
                        Collectors.groupingBy(element -> element.receiver().name(), TreeMap::new, Collectors.toList()));
        return Stream.concat(
                deployed.models().stream().flatMap(model -> model.rivals().stream()
                        .filter(rivals -> isAmbiguous(model, rivals.first()))
                        .map(rivals -> ambiguous(model, rivals))),
                byEvent.values().stream().flatMap(elements -> elements.stream()
                        .filter(element -> element.receiver().role() == Role.STARTS)
                        .flatMap(start -> earlyMessages(start, elements))));
    }

    /** Returns whether a Pub/Sub channel brings what the receiver waits for, and allows only one receiver. */
    private boolean isAmbiguous(Model model, Receiver receiver) {
        if (receiver.plainMessage()) {
            return deployed.inboundFor(model).anyMatch(channel -> {
                BpmnMessageTarget target = channel.config().correlation();
                String event = channel.onlyEvent();
                return target != null
                        && event != null
                        && target.processDefinitionKey().equals(model.origin().key())
                        && target.messageName().equals(receiver.name())
                        && !channel.allowsSeveralReceivers(event);
            });
        }
        List<Inbound> sources = deployed.sources(receiver.name(), model);
        return !sources.isEmpty()
                && sources.stream().noneMatch(channel -> channel.allowsSeveralReceivers(receiver.name()));
    }

    private static Problem ambiguous(Model model, Rivals rivals) {
        Receiver first = rivals.first();
        return model.origin()
                .problem(
                        Code.AMBIGUOUS_RECEIVERS,
                        first.id(),
                        "It waits side by side with " + rivals.second().id() + " for "
                                + (first.plainMessage() ? "message " : "event ") + first.name() + " and the same key.",
                        "While both wait, every message is parked as AMBIGUOUS.",
                        "Wait at one of them only, or set policy.cardinality to all.");
    }

    private Stream<Problem> earlyMessages(Element start, List<Element> ofEvent) {
        String event = start.receiver().name();
        List<Inbound> sources = deployed.sources(event, start.model());
        List<Element> deprived = ofEvent.stream()
                .filter(other -> takesAllOf(start, other))
                .filter(other -> deployed.sources(event, other.model()).stream()
                        .anyMatch(channel -> sources.contains(channel) && reachesBoth(channel, start, other)))
                .limit(1)
                .toList();
        return deprived.stream().map(other -> start.model()
                .origin()
                .problem(
                        Code.START_TAKES_MESSAGES,
                        start.receiver().id(),
                        "It starts an instance for event " + event + ", which "
                                + other.receiver().id() + " in " + other.model().name() + " waits for.",
                        "A message that comes before that receiver waits is not buffered, and the receiver never gets it.",
                        "Give the start event its own subscription, channel and event key."));
    }

    /** A start event's correlation values are constants. It takes all of a receiver's messages if the receiver has the same ones. */
    private static boolean takesAllOf(Element start, Element other) {
        Map<String, String> filter = start.receiver().correlation();
        return other.receiver().role() == Role.WAITS
                && !other.model().name().equals(start.model().name())
                && filter.values().stream().noneMatch(Expressions::isExpression)
                && other.receiver().correlation().entrySet().containsAll(filter.entrySet());
    }

    /** Returns whether one message of the channel can reach both models. A message that has a tenant stays with it. */
    private boolean reachesBoth(Inbound channel, Element start, Element other) {
        return start.model().tenantId().equals(other.model().tenantId())
                || (channel.detectsTenant()
                        ? deployed.standsIn(
                                start.model().origin(), other.model().tenantId())
                        : channel.fixedTenant() != null);
    }
}
