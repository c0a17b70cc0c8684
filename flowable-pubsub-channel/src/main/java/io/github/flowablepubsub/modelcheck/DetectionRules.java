package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.channel.ChannelConfig.BpmnMessageTarget;
import io.github.flowablepubsub.channel.ChannelConfig.KeyDetection;
import io.github.flowablepubsub.modelcheck.ChannelFile.Inbound;
import io.github.flowablepubsub.modelcheck.ModelFinding.Code;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports a channel that is written for several events, but whose {@code fixedValue} reads all messages as one. */
record DetectionRules(Inbound channel) {

    Stream<Problem> check() {
        KeyDetection detection = channel.config().channelEventKeyDetection();
        if (detection == null || detection.fixedValue() == null || channel.isDecidedByBean()) {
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
