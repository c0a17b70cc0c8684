package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.modelcheck.ChannelFile.Inbound;
import io.github.flowablepubsub.modelcheck.ChannelFile.Outbound;
import io.github.flowablepubsub.modelcheck.ModelFinding.Code;
import io.github.flowablepubsub.modelcheck.ModelFinding.Severity;
import java.util.List;
import java.util.stream.Stream;
import org.flowable.eventregistry.model.EventPayload;

/**
 * Reports the fields of type {@code "null"} in the events of Pub/Sub channels. Any other unknown type may be the
 * application's own.
 */
record FieldTypeRules(Deployed deployed) {

    Stream<Problem> check() {
        Stream<EventFile> received =
                deployed.channels(Inbound.class).flatMap(channel -> deployed.expectedEvents(channel).stream());
        Stream<EventFile> sent =
                deployed.channels(Outbound.class).flatMap(channel -> new OutboundRules(deployed, channel).sentEvents());
        return Stream.concat(received, sent).distinct().flatMap(FieldTypeRules::typeNull);
    }

    private static Stream<Problem> typeNull(EventFile event) {
        List<String> fields = event.model().getPayload().stream()
                .filter(field -> "null".equals(field.getType()))
                .map(EventPayload::getName)
                .toList();
        if (fields.isEmpty()) {
            return Stream.empty();
        }
        return Stream.of(event.origin()
                .problem(
                        Severity.HINT,
                        Code.INEFFECTIVE_SETTING,
                        event.key(),
                        "Event " + event.key() + " has the type \"null\" for " + String.join(", ", fields)
                                + ", as Flowable's Modeler generates it for an app's .bar file.",
                        "A number in such a field is sent and received as text, and an array or object parks its message.",
                        "Deploy your own .event file with a type for each field, and export only the BPMN; see"
                                + " docs/modelling.md#an-apps-bar-file-replaces-your-events."));
    }
}
