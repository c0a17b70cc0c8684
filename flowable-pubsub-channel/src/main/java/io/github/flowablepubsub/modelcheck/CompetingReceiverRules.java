package io.github.flowablepubsub.modelcheck;

import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import io.github.flowablepubsub.channel.ChannelConfig.BpmnMessageTarget;
import io.github.flowablepubsub.channel.ChannelPolicy.Cardinality;
import io.github.flowablepubsub.model.Expressions;
import io.github.flowablepubsub.model.Receiver;
import io.github.flowablepubsub.model.Receiver.Role;
import io.github.flowablepubsub.modelcheck.ChannelFile.Inbound;
import io.github.flowablepubsub.modelcheck.ModelFinding.Code;
import io.github.flowablepubsub.modelcheck.ModelFinding.Severity;
import io.github.flowablepubsub.modelcheck.Step.Interrupter;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds receivers that take messages away from each other, or that get one message twice. */
final class CompetingReceiverRules {

    private record Element(Model model, Receiver receiver) {}

    private final Deployed deployed;

    /** The channels by event and model. Each pair of models asks for them. */
    private final Map<List<Object>, List<Inbound>> sources = new HashMap<>();

    /** The called processes that an event ends, by event and calling model. */
    private final Map<List<Object>, Set<Origin>> endedCalls = new HashMap<>();

    CompetingReceiverRules(Deployed deployed) {
        this.deployed = deployed;
    }

    Stream<Problem> check() {
        Map<String, List<Element>> byEvent = deployed.models().stream()
                .flatMap(model -> model.receivers().stream()
                        .filter(Receiver::receivesFixedEvent)
                        .map(receiver -> new Element(model, receiver)))
                .collect(
                        Collectors.groupingBy(element -> element.receiver().name(), TreeMap::new, Collectors.toList()));
        return Streams.concat(
                deployed.models().stream().flatMap(this::ambiguous),
                byEvent.values().stream().flatMap(this::sharedWaits),
                byEvent.values().stream().flatMap(elements -> elements.stream()
                        .filter(element -> element.receiver().role().startsByItself())
                        .flatMap(start -> Stream.concat(acrossModels(start, elements), obsolete(start, elements)))));
    }

    /**
     * Reports the elements that compete with another receiver for the same message. Each element is reported once,
     * preferring a certain conflict to a possible one.
     */
    private Stream<Problem> ambiguous(Model model) {
        Map<Receiver, CompetingWaits> byFirst = new LinkedHashMap<>();
        Stream.concat(model.competingWaits().stream(), withStartEvents(model))
                .forEach(pair -> byFirst.merge(
                        pair.first(), pair, (one, other) -> other.certain() && !one.certain() ? other : one));
        return byFirst.values().stream()
                .filter(pair -> isAmbiguous(model, pair.first()))
                .map(pair -> ambiguous(model, pair));
    }

    /**
     * Finds the receivers that compete with a start event of their own model, which is always subscribed. A unique
     * start does not compete with the waits of its running instance.
     */
    private static Stream<CompetingWaits> withStartEvents(Model model) {
        Map<WaitKey, Receiver> starts = new HashMap<>();
        List<Receiver> receivers =
                model.receivers().stream().filter(Receiver::receivesFixedEvent).toList();
        receivers.stream()
                .filter(receiver -> receiver.role().startsByItself() && !receiver.readsVariables())
                .forEach(start -> starts.putIfAbsent(WaitKey.of(start), start));
        return receivers.stream().flatMap(other -> WaitKey.of(other).withBroaderKeys().stream()
                .flatMap(key -> Stream.ofNullable(starts.get(key)))
                .filter(start -> !start.equals(other))
                .filter(start -> other.role().waits()
                        ? start.role() == Role.STARTS
                        : other.role().startsByItself())
                .map(start -> new CompetingWaits(start, other, true)));
    }

    /** Returns whether a Pub/Sub channel delivers what the receiver waits for, and allows only one receiver. */
    private boolean isAmbiguous(Model model, Receiver receiver) {
        if (receiver.plainMessage()) {
            return deployed.inboundFor(model).anyMatch(channel -> {
                BpmnMessageTarget target = channel.config().correlation();
                return target != null
                        && target.processDefinitionKey().equals(model.origin().key())
                        && channel.knownEventsOf(target, receiver.name()).stream()
                                .anyMatch(event -> !channel.allowsSeveralReceivers(event));
            });
        }
        List<Inbound> channels = sources(receiver.name(), model);
        return !channels.isEmpty()
                && channels.stream().noneMatch(channel -> channel.allowsSeveralReceivers(receiver.name()));
    }

    private static Problem ambiguous(Model model, CompetingWaits pair) {
        Receiver first = pair.first();
        Receiver second = pair.second();
        boolean certain = pair.certain();
        String awaited = (first.plainMessage() ? "message " : "event ") + first.name();
        String problem;
        String fix = "Wait at one of them only, or set policy.cardinality to all.";
        String parked = "every message";
        if (first.equals(second)) {
            problem = "Several tokens " + (certain ? "wait" : "may wait") + " here side by side for " + awaited
                    + " and the same key.";
            fix = "Give each token its own key, wait only once, or set policy.cardinality to all.";
        } else {
            problem = (certain ? "It waits" : "It may wait") + " side by side with " + second.id() + " for " + awaited;
            if (first.correlation().equals(second.correlation())) {
                problem += " and the same key.";
            } else {
                problem += ", and one key is a part of the other.";
                parked += " for "
                        + (first.correlation().size() > second.correlation().size() ? first : second).id();
                fix = "Give both the same parameters with different values, or set policy.cardinality to all.";
            }
        }
        return model.origin()
                .problem(
                        certain ? Severity.ERROR : Severity.HINT,
                        Code.AMBIGUOUS_RECEIVERS,
                        first.id(),
                        problem,
                        (certain ? "While both wait, " : "If that happens, ") + parked + " is parked as AMBIGUOUS.",
                        fix);
    }

    /**
     * Reports a start event that would consume the early messages of a receiver in another model, or make that
     * receiver's messages ambiguous. Reports only the first such receiver.
     */
    private Stream<Problem> acrossModels(Element start, List<Element> ofEvent) {
        return ofEvent.stream()
                .filter(other -> takesAllOf(start, other))
                .flatMap(other -> commonSources(start, other).flatMap(channel -> harm(start, other, channel)))
                .limit(1);
    }

    private static Stream<Problem> harm(Element start, Element other, Inbound channel) {
        String event = start.receiver().name();
        String problem = "It starts an instance for event " + event + ", which "
                + other.receiver().id() + " in " + other.model().name() + " waits for.";
        Origin origin = start.model().origin();
        if (channel.buffers(event) && other.receiver().role() != Role.AWAITS_REPLY) {
            return Stream.of(origin.problem(
                    Code.START_TAKES_MESSAGES,
                    start.receiver().id(),
                    problem,
                    "The start event gets a message only when that receiver waits, so a message without one expires.",
                    "Give the start event its own subscription, channel and event key."));
        } else if (channel.config().policy(event).cardinality() == Cardinality.ONE) {
            return Stream.of(origin.problem(
                    Code.AMBIGUOUS_RECEIVERS,
                    start.receiver().id(),
                    problem,
                    "The channel allows one receiver in total, so each of its messages is parked as AMBIGUOUS.",
                    "Set policy.cardinality to onePerDefinition."));
        }
        return Stream.empty();
    }

    /** Returns whether a start event matches every message of a wait in another model. */
    private static boolean takesAllOf(Element start, Element other) {
        return !other.model().name().equals(start.model().name())
                && start.receiver().takesAllMessagesOf(other.receiver());
    }

    /**
     * Reports the models whose wait shares its messages with a wait in another model. Of two such models, only the later
     * one in alphabetical order is reported, so that the finding does not depend on the order of their deployments.
     */
    private Stream<Problem> sharedWaits(List<Element> ofEvent) {
        List<Element> waits = ofEvent.stream()
                .filter(each -> each.receiver().role().waits())
                .sorted(Comparator.comparing(each -> each.model().name()))
                .toList();
        Map<Origin, Problem> byModel = new LinkedHashMap<>();
        for (Element wait : waits) {
            String name = wait.model().name();
            byModel.computeIfAbsent(wait.model().origin(), origin -> waits.stream()
                    .takeWhile(other -> !other.model().name().equals(name))
                    .filter(other -> mayMissAMessage(wait, other))
                    .findFirst()
                    .map(other -> sharedWait(wait, other, ofEvent))
                    .orElse(null));
        }
        return byModel.values().stream();
    }

    private boolean mayMissAMessage(Element one, Element other) {
        // A request's wait begins before its reply can come.
        boolean mayBeLate =
                one.receiver().role() == Role.WAITS || other.receiver().role() == Role.WAITS;
        return mayBeLate
                && mayMatchOneMessage(one.receiver(), other.receiver())
                && promisesBoth(one, other)
                && !endedCalls(one).contains(other.model().origin())
                && !endedCalls(other).contains(one.model().origin())
                && !deployed.isDropped(one.model())
                && !deployed.isDropped(other.model());
    }

    /**
     * Returns the processes that the wait's event ends by interrupting a call activity, and those that they call. They
     * run only while their caller waits for that event, and never after it has come, so neither misses a message.
     */
    private Set<Origin> endedCalls(Element wait) {
        String event = wait.receiver().name();
        return endedCalls.computeIfAbsent(List.of(event, wait.model().origin()), key -> {
            Set<Interrupter> ofEvent = wait.model().receivers().stream()
                    .filter(receiver -> receiver.mayReceive(event, /* asPlainMessage= */ false))
                    .map(receiver -> new Interrupter(receiver.id(), false))
                    .collect(Collectors.toSet());
            Deque<Model> open = new ArrayDeque<>(
                    calledBy(wait.model(), call -> call.interrupters().stream().anyMatch(ofEvent::contains)));
            Set<Origin> ended = new HashSet<>();
            while (!open.isEmpty()) {
                Model child = open.remove();
                if (ended.add(child.origin())) {
                    open.addAll(calledBy(child, call -> true));
                }
            }
            return ended;
        });
    }

    private List<Model> calledBy(Model caller, Predicate<Step> counts) {
        return caller.steps().byKey().values().stream()
                .filter(counts)
                .flatMap(step -> deployed.called(caller, step).stream())
                .toList();
    }

    private static boolean mayMatchOneMessage(Receiver one, Receiver other) {
        return one.correlation().entrySet().stream()
                .allMatch(own -> Expressions.mayBeEqual(
                        own.getValue(), other.correlation().getOrDefault(own.getKey(), own.getValue())));
    }

    /**
     * Returns whether a channel's policy suggests that both models get each message, even an early one. If no channel
     * names the event, any of them may be the one that brings it, so all must suggest that.
     */
    private boolean promisesBoth(Element one, Element other) {
        String event = one.receiver().name();
        Predicate<Inbound> promises = channel -> channel.buffers(event)
                && channel.config().policy(event).cardinality() == Cardinality.ONE_PER_DEFINITION;
        List<Inbound> channels = Stream.concat(commonSources(one, other), commonSources(other, one))
                .toList();
        return channels.stream()
                .filter(promises)
                .anyMatch(channel -> channel.names(event) || channels.stream().allMatch(promises));
    }

    private static Problem sharedWait(Element wait, Element other, List<Element> ofEvent) {
        String event = wait.receiver().name();
        // A start event counts as a receiver, so one receiver in total would make every message ambiguous.
        String otherwise = ofEvent.stream().anyMatch(start -> takesAllOf(start, wait) || takesAllOf(start, other))
                ? "Otherwise ignore this finding."
                : "If each message is for only one of them, set policy.cardinality to one. If both always wait before"
                        + " it comes, ignore this finding.";
        return wait.model()
                .origin()
                .problem(
                        Code.WAIT_TAKES_MESSAGES,
                        event,
                        "Its element " + wait.receiver().id() + " waits for event " + event + ", as "
                                + other.receiver().id() + " in " + other.model().name() + " does.",
                        "If only one of them waits when a message comes, the other never gets that message.",
                        "If both need each message, give one of them its own subscription, channel and event key. "
                                + otherwise);
    }

    /**
     * Reports a start event that matches the same messages as another start event, if its model was removed from its
     * file but is still deployed.
     */
    private Stream<Problem> obsolete(Element start, List<Element> ofEvent) {
        return ofEvent.stream()
                .filter(other -> startOnOneMessage(start, other) && deployed.isDropped(start.model()))
                .flatMap(other -> commonSources(start, other).map(channel -> obsolete(start, other, channel)))
                .limit(1);
    }

    private static Problem obsolete(Element start, Element other, Inbound channel) {
        Model model = start.model();
        String event = start.receiver().name();
        return model.origin()
                .problem(
                        Code.OBSOLETE_START,
                        start.receiver().id(),
                        "The latest version of the file no longer has " + model.name()
                                + ", but it still starts on event " + event + ", as "
                                + other.model().name() + " does.",
                        channel.config().policy(event).cardinality() == Cardinality.ONE
                                ? "A message for both is parked as AMBIGUOUS."
                                : "One message starts both.",
                        "Deploy a last version of " + model.name()
                                + (model.isCase() ? " without an eventType" : " that has only a plain start event")
                                + ", best in the same file; its running instances continue. Do not delete its deployment.");
    }

    /**
     * Returns whether two start events can match the same message. They can unless they have different constants for
     * one parameter.
     */
    private static boolean startOnOneMessage(Element start, Element other) {
        return other.receiver().role().startsByItself()
                && !other.model().name().equals(start.model().name())
                && !start.receiver().readsVariables()
                && !other.receiver().readsVariables()
                && Maps.difference(
                                start.receiver().correlation(), other.receiver().correlation())
                        .entriesDiffering()
                        .isEmpty();
    }

    /** Returns the channels that can deliver an element's messages to both its own model and the other model. */
    private Stream<Inbound> commonSources(Element one, Element other) {
        String event = one.receiver().name();
        return sources(event, other.model()).stream()
                .filter(channel -> reachesBoth(channel, one, other)
                        && sources(event, one.model()).contains(channel));
    }

    private List<Inbound> sources(String event, Model model) {
        return sources.computeIfAbsent(List.of(event, model.origin()), key -> deployed.sources(event, model));
    }

    /**
     * Returns whether one message of the channel can reach both models. A message with a tenant reaches only that
     * tenant's models.
     */
    private boolean reachesBoth(Inbound channel, Element one, Element other) {
        return one.model().tenantId().equals(other.model().tenantId())
                || (channel.detectsTenant()
                        ? deployed.standsIn(one.model().origin(), other.model().tenantId())
                        : channel.fixedTenant() != null);
    }
}
