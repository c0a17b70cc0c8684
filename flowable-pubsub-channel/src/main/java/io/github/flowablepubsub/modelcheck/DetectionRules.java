package io.github.flowablepubsub.modelcheck;

import com.fasterxml.jackson.core.JsonPointer;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelConfig.BpmnMessageTarget;
import io.github.flowablepubsub.channel.ChannelConfig.KeyDetection;
import io.github.flowablepubsub.modelcheck.ChannelFile.Inbound;
import io.github.flowablepubsub.modelcheck.ModelFinding.Code;
import java.util.Collections;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports a channel that is written for several events, but whose {@code fixedValue} or {@code messageName} treats them as one. */
record DetectionRules(Inbound channel) {

    Stream<Problem> check() {
        return channel.isDecidedByBean() ? Stream.empty() : Stream.concat(fixedValue(), messageName());
    }

    private Stream<Problem> messageName() {
        BpmnMessageTarget target = channel.config().correlation();
        if (target == null || target.messageName() == null || channel.onlyEvent() != null || mayFilterOneEvent()) {
            return Stream.empty();
        }
        return Stream.of(channel.origin()
                .problem(
                        Code.INEFFECTIVE_OPTION,
                        "correlation.messageName",
                        "The channel detects the event of each message, but has one BPMN message for all events.",
                        "Every event, even a declined payment, is delivered as " + target.messageName() + ".",
                        "Replace it with correlation.messageNames, which maps each event key to its message; see"
                                + " docs/modelling.md#several-messages-on-one-channel."));
    }

    /** Returns whether a bean filters the messages, or a condition allows only one value at the event key's place. */
    private boolean mayFilterOneEvent() {
        ChannelConfig config = channel.config();
        Set<String> places = placesOfEventKey();
        return config.eventFilterDelegateExpression() != null
                || config.eventFilter().stream()
                        .filter(condition ->
                                condition.in() != null && condition.in().size() == 1)
                        .anyMatch(condition -> !Collections.disjoint(condition.path(), places));
    }

    private Set<String> placesOfEventKey() {
        Set<String> places = new HashSet<>();
        KeyDetection detection = channel.config().channelEventKeyDetection();
        if (channel.config().eventKeyAttribute() != null) {
            places.add("attribute:" + channel.config().eventKeyAttribute());
        }
        if (detection != null) {
            Stream.of(detection.jsonPointerExpression(), detection.xmlXPathExpression())
                    .filter(Objects::nonNull)
                    .forEach(places::add);
            if (detection.jsonField() != null) {
                places.add(JsonPointer.empty()
                        .appendProperty(detection.jsonField())
                        .toString());
            }
        }
        return places;
    }

    private Stream<Problem> fixedValue() {
        KeyDetection detection = channel.config().channelEventKeyDetection();
        if (detection == null || detection.fixedValue() == null) {
            return Stream.empty();
        }
        String overridden = overridden(detection);
        BpmnMessageTarget target = channel.config().correlation();
        if (overridden != null) {
            return problem("fixedValue overrides " + overridden + ".", "Remove fixedValue.");
        } else if (channel.onlyEvent() != null
                && target != null
                && target.messageNames().size() > 1) {
            return problem(
                    "correlation.messageNames lists several events, but the channel has a fixedValue.",
                    "Remove fixedValue, and name the place of the event type, as with \"jsonField\": \"type\".");
        }
        return Stream.empty();
    }

    private static @Nullable String overridden(KeyDetection detection) {
        if (detection.jsonField() != null) {
            return "jsonField";
        } else if (detection.jsonPointerExpression() != null) {
            return "jsonPointerExpression";
        } else if (detection.xmlXPathExpression() != null) {
            return "xmlXPathExpression";
        }
        return detection.delegateExpression() == null ? null : "delegateExpression";
    }

    private Stream<Problem> problem(String problem, String fix) {
        return Stream.of(channel.origin()
                .problem(
                        Code.INEFFECTIVE_OPTION,
                        "channelEventKeyDetection.fixedValue",
                        problem,
                        "A message of another type is delivered as event " + channel.fixedEvent() + ".",
                        fix));
    }
}
