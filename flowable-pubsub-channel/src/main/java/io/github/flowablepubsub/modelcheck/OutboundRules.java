package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Wording.didYouMean;

import io.github.flowablepubsub.channel.OutboundChannelConfig;
import io.github.flowablepubsub.modelcheck.ChannelFile.Outbound;
import io.github.flowablepubsub.modelcheck.ModelFinding.Code;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks that the fields which an outbound channel's options name exist in the events that are sent through it. */
record OutboundRules(Deployed deployed, Outbound channel) {

    Stream<Problem> check() {
        OutboundChannelConfig config = channel.config();
        return Stream.concat(
                field(
                        "orderingKey.eventField",
                        config.orderingKey() == null
                                ? null
                                : config.orderingKey().eventField(),
                        "messages have no ordering key"),
                field(
                        "cloudEvents.subjectField",
                        config.cloudEvents() == null
                                ? null
                                : config.cloudEvents().subjectField(),
                        "messages have no subject"));
    }

    private Stream<Problem> field(String option, @Nullable String name, String effect) {
        if (name == null) {
            return Stream.empty();
        }
        List<EventFile> sent = deployed.models().stream()
                .flatMap(this::eventsSentBy)
                .distinct()
                .toList();
        List<String> fields =
                sent.stream().flatMap(event -> event.fields().stream()).toList();
        if (sent.isEmpty() || fields.contains(name)) {
            return Stream.empty();
        }
        return Stream.of(channel.origin()
                .problem(
                        Code.INEFFECTIVE_OPTION,
                        option,
                        "Field " + name + " is in no event that is sent through the channel ("
                                + sent.stream().map(EventFile::key).distinct().collect(Collectors.joining(", ")) + ").",
                        "The option has no effect: " + effect + ".",
                        didYouMean(name, fields) + "Correct the name, or add the field to the event."));
    }

    private Stream<EventFile> eventsSentBy(Model model) {
        String key = channel.origin().key();
        return model.senders().stream()
                .filter(sender -> sender.channelKeys().contains(key))
                .filter(sender -> deployed.channelsOf(model.tenantId()).stream()
                        .filter(visible -> visible.origin().key().equals(key))
                        .findFirst()
                        .equals(Optional.of(channel)))
                .flatMap(sender -> deployed.event(sender.eventType(), model.tenantId()).stream());
    }
}
