package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.channel.FieldOption;
import io.github.flowablepubsub.modelcheck.ChannelFile.Inbound;
import io.github.flowablepubsub.modelcheck.ModelFinding.Code;
import io.github.flowablepubsub.modelcheck.ModelFinding.Severity;
import java.util.List;
import java.util.stream.Stream;

/**
 * Guesses whether a channel with several events lacks its deduplication key where it matters. {@link OptionRules}
 * reports an error only if no deployed event at all has the key, so an unrelated event hides the mistake from it.
 */
record DeduplicationRules(Deployed deployed, Inbound channel) {

    private static final String OPTION = "policy.deduplication.key";

    Stream<Problem> check() {
        if (channel.onlyEvent() != null || channel.mayAddFields()) {
            return Stream.empty();
        }
        return FieldOption.ofKeys(channel.registered()).stream()
                .filter(key -> key.path().equals(OPTION))
                .flatMap(this::check);
    }

    private Stream<Problem> check(FieldOption key) {
        List<EventFile> withKey = deployed.events(channel).stream()
                .filter(event -> has(event, key))
                .toList();
        List<EventFile> expected = deployed.expectedEvents(channel);
        if (withKey.isEmpty() || expected.isEmpty()) {
            return Stream.empty();
        } else if (withKey.stream().noneMatch(event -> expected.contains(event) || channel.names(event.key()))) {
            List<String> names =
                    expected.stream().map(EventFile::key).distinct().toList();
            String problem =
                    "The channel seems to bring only " + String.join(", ", names) + ", without a " + key.needs() + ".";
            return Stream.of(hint(key, problem).until(FileKind.MODEL));
        }
        // A named field, such as a payment's reference, is often meant for only some of the events.
        return key.field() != null ? Stream.empty() : deployed.models().stream().flatMap(model -> starts(model, key));
    }

    /** A start event works without a correlation parameter, so no other rule notices that it has lost its key. */
    private Stream<Problem> starts(Model model, FieldOption key) {
        return model.startEvents().stream()
                .filter(event -> deployed.sources(event, model).contains(channel))
                .flatMap(event -> deployed.event(channel, event, model).stream())
                .filter(event -> !has(event, key))
                .map(event -> hint(
                        key, "Event " + event.key() + " starts " + model.name() + ", but has no " + key.needs() + "."));
    }

    private static boolean has(EventFile event, FieldOption key) {
        return key.appliesTo(event.model().getPayload());
    }

    private Problem hint(FieldOption key, String problem) {
        return channel.origin()
                .problem(
                        Severity.HINT,
                        Code.INEFFECTIVE_OPTION,
                        OPTION,
                        problem,
                        "A message that is published again counts as new, and may start a second instance or repeat a step.",
                        "Correct the option, or add the " + key.needs() + " to the event. If an app's .bar file has"
                                + " replaced the event, deploy your own .event file again; see docs/modelers.md.");
    }
}
