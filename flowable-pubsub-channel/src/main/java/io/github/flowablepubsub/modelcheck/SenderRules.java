package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Wording.didYouMean;

import io.github.flowablepubsub.modelcheck.ChannelFile.Inbound;
import io.github.flowablepubsub.modelcheck.ChannelFile.Outbound;
import io.github.flowablepubsub.modelcheck.ModelFinding.Code;
import io.github.flowablepubsub.support.NearMiss;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks each task of a model that sends an event to Pub/Sub against the channels and the event's definition. */
record SenderRules(Deployed deployed, Model model) {

    private static final String SEND_FAILS = "The send fails.";

    Stream<Problem> check() {
        if (model.senders().isEmpty()) {
            return Stream.empty();
        }
        Map<String, ChannelFile> channels = deployed.channelsOf(model.tenantId()).stream()
                .collect(Collectors.toMap(
                        channel -> channel.origin().key(), channel -> channel, (own, fallback) -> own, TreeMap::new));
        return model.senders().stream().flatMap(sender -> check(sender, channels));
    }

    private Stream<Problem> check(Sender sender, Map<String, ChannelFile> channels) {
        List<Problem> problems = new ArrayList<>();
        if (sender.channelKey().isEmpty() && !sender.systemChannel() && sendsOnlyToPubSub(channels)) {
            problems.add(model.origin()
                    .problem(
                            Code.UNKNOWN_CHANNEL,
                            sender.id(),
                            "It names no channel.",
                            SEND_FAILS,
                            "Add <flowable:channelKey> with an outbound channel's key."));
        }
        sender.channelKeys().forEach(key -> channel(sender, key, channels).ifPresent(problems::add));
        if (!problems.isEmpty()
                || sender.channelKeys().stream().anyMatch(key -> channels.get(key) instanceof Outbound)) {
            problems.addAll(event(sender));
        }
        return problems.stream();
    }

    private static boolean sendsOnlyToPubSub(Map<String, ChannelFile> channels) {
        return channels.values().stream().anyMatch(channel -> !(channel instanceof ChannelFile.Other))
                && channels.values().stream()
                        .noneMatch(channel -> channel instanceof ChannelFile.Other && !channel.inbound());
    }

    private Optional<Problem> channel(Sender sender, String key, Map<String, ChannelFile> channels) {
        ChannelFile channel = channels.get(key);
        if (channel instanceof Inbound) {
            return Optional.of(model.origin()
                    .problem(
                            Code.UNKNOWN_CHANNEL,
                            sender.id(),
                            "Channel " + key + " is an inbound channel.",
                            SEND_FAILS,
                            "Name an outbound channel in channelKey."));
        } else if (channel != null) {
            return Optional.empty();
        }
        List<String> outbound = channels.keySet().stream()
                .filter(known -> !Objects.requireNonNull(channels.get(known)).inbound())
                .toList();
        Optional<String> meant =
                NearMiss.closest(key, outbound).filter(known -> channels.get(known) instanceof Outbound);
        if (meant.isEmpty() && !sendsOnlyToPubSub(channels)) {
            return Optional.empty();
        }
        Problem problem = model.origin()
                .problem(
                        Code.UNKNOWN_CHANNEL,
                        sender.id(),
                        "Channel \"" + key + "\" is not deployed.",
                        SEND_FAILS,
                        didYouMean(key, outbound) + "Correct channelKey, or deploy the .channel file.");
        return Optional.of(meant.isPresent() && !isUsed(meant.get()) ? problem : problem.until(FileKind.CHANNEL));
    }

    /** A similar channel that nothing sends to shows a typo, and not a file that is still to come. */
    private boolean isUsed(String channelKey) {
        return deployed.models().stream()
                .flatMap(other -> other.senders().stream())
                .anyMatch(sender -> sender.channelKeys().contains(channelKey));
    }

    private List<Problem> event(Sender sender) {
        String key = sender.eventType();
        if (Expressions.isExpression(key)) {
            return List.of();
        }
        EventFile event = deployed.event(key, model.tenantId()).orElse(null);
        if (event == null) {
            return List.of(model.origin()
                    .problem(
                            Code.UNKNOWN_EVENT,
                            sender.id(),
                            "Event " + key + " has no definition.",
                            SEND_FAILS,
                            didYouMean(key, deployed.eventKeys(model.tenantId()))
                                    + "Correct eventType, or deploy the event's .event file.")
                    .until(FileKind.EVENT));
        }
        return sender.inParameters().stream()
                .filter(field -> !event.fields().contains(field))
                .map(field -> model.origin()
                        .problem(
                                Code.UNKNOWN_FIELD,
                                sender.id(),
                                "An in parameter fills field " + field + ", which event " + key + " does not have.",
                                "The message is sent without the value.",
                                didYouMean(field, event.fields()) + "Correct its target, or add the field to "
                                        + event.origin().file() + "."))
                .toList();
    }
}
