package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Wording.didYouMean;

import io.github.flowablepubsub.channel.DeduplicationKey;
import io.github.flowablepubsub.modelcheck.ChannelFile.Inbound;
import io.github.flowablepubsub.modelcheck.ModelFinding.Code;
import io.github.flowablepubsub.modelcheck.ModelFinding.Severity;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that events have the fields of their deduplication key. A channel's key may be meant for only some of its
 * events, so it is an error only if no deployed event has it. Where an unrelated event may hide the mistake, it is a hint.
 */
record DeduplicationRules(Deployed deployed, Inbound channel) {

    private static final String OPTION = "policy.deduplication.key";
    private static final String BOOKED_AGAIN =
            "A message that is published again counts as new, and may start a second instance or repeat a step.";

    Stream<Problem> check() {
        if (channel.mayAddFields()) {
            return Stream.empty();
        }
        String only = channel.onlyEvent();
        Map<String, List<EventFile>> byOption = (only == null
                        ? deployed.events(channel)
                        : deployed.events(channel, only))
                .stream().collect(Collectors.groupingBy(this::option, TreeMap::new, Collectors.toList()));
        return byOption.entrySet().stream().flatMap(group -> check(group.getKey(), group.getValue()));
    }

    /** Returns the path of the option that sets an event's key. */
    private String option(EventFile event) {
        boolean written = channel.eventSections("policy").get(event.key()) instanceof Map<?, ?> policy
                && policy.get("deduplication") instanceof Map<?, ?> section
                && section.get("key") != null;
        return written || key(event).ofEvent() ? "policy.events." + event.key() + ".deduplication.key" : OPTION;
    }

    private Stream<Problem> check(String option, List<EventFile> events) {
        boolean eventIsKnown = channel.onlyEvent() != null || !option.equals(OPTION);
        List<EventFile> withKey = events.stream().filter(this::hasKey).toList();
        if (withKey.isEmpty()) {
            Problem error = error(option, events);
            return Stream.of(eventIsKnown ? error : error.until(FileKind.EVENT));
        }
        List<EventFile> expected = deployed.expectedEvents(channel).stream()
                .filter(events::contains)
                .toList();
        if (eventIsKnown || expected.isEmpty()) {
            return Stream.empty();
        } else if (withKey.stream().noneMatch(event -> expected.contains(event) || channel.names(event.key()))) {
            List<String> names =
                    expected.stream().map(EventFile::key).distinct().toList();
            String needed = lacks(expected.get(0));
            String problem =
                    "The channel seems to bring only " + String.join(", ", names) + ", without a " + needed + ".";
            return Stream.of(hint(needed, problem).until(FileKind.MODEL));
        }
        // A named field, such as a payment's reference, is often meant for only some of the events.
        return key(events.get(0)).type() == DeduplicationKey.Type.PAYLOAD
                ? Stream.empty()
                : deployed.models().stream().flatMap(model -> starts(model, events));
    }

    /** Reports a key that none of the events has. */
    private Problem error(String option, List<EventFile> events) {
        EventFile closest = Collections.min(
                events, Comparator.comparingInt(event -> undeclared(event).size()));
        Set<String> keys = events.stream().map(EventFile::key).collect(Collectors.toSet());
        List<String> names = key(closest).fields(closest.model().getPayload());
        String needed = lacks(closest);
        String text;
        if (keys.size() == 1) {
            text = "Event " + closest.key() + " has no " + needed + ".";
        } else if (names.size() > 1) {
            text = "No deployed event has all of the fields " + String.join(", ", names) + ".";
        } else {
            text = "No deployed event has a " + needed + ".";
        }
        List<String> others = events.stream()
                .flatMap(event -> event.fields().stream())
                .filter(field -> !names.contains(field))
                .toList();
        String name = undeclared(closest).stream().findFirst().orElse(null);
        String fix = (name == null ? "" : didYouMean(name, others)) + "Correct the option, or add the " + needed
                + " to the event.";
        Problem problem = channel.origin()
                .problem(Code.INEFFECTIVE_OPTION, option, text, BOOKED_AGAIN, fix)
                .withEventsWithoutKey(keys);
        return name == null ? problem.untilEventChanges() : problem.untilEventHas(name, others);
    }

    /** A start event works without a correlation parameter, so no other rule notices that it has lost its key. */
    private Stream<Problem> starts(Model model, List<EventFile> events) {
        return model.startEvents().stream()
                .filter(event -> deployed.sources(event, model).contains(channel))
                .flatMap(event -> deployed.event(channel, event, model).stream())
                .filter(event -> events.contains(event) && !hasKey(event))
                .map(event -> hint(
                        lacks(event),
                        "Event " + event.key() + " starts " + model.name() + ", but has no " + lacks(event) + "."));
    }

    private DeduplicationKey key(EventFile event) {
        return channel.registered().options().deduplication(event.key());
    }

    private boolean hasKey(EventFile event) {
        return key(event).appliesTo(event.model().getPayload());
    }

    private List<String> undeclared(EventFile event) {
        return key(event).undeclared(event.model().getPayload());
    }

    /** Describes what an event without its key must declare, such as "field refundId". */
    private String lacks(EventFile event) {
        List<String> fields = undeclared(event);
        return fields.isEmpty() ? "correlation parameter" : "field " + fields.get(0);
    }

    private Problem hint(String needed, String problem) {
        return channel.origin()
                .problem(
                        Severity.HINT,
                        Code.INEFFECTIVE_OPTION,
                        OPTION,
                        problem,
                        BOOKED_AGAIN,
                        "Correct the option, or add the " + needed + " to the event. If an app's .bar file has"
                                + " replaced the event, deploy your own .event file again; see"
                                + " docs/modelling.md#an-apps-bar-file-replaces-your-events.");
    }
}
