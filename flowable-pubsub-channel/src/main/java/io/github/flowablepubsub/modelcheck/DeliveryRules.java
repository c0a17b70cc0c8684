package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Wording.didYouMean;

import io.github.flowablepubsub.channel.ChannelConfig.BpmnMessageTarget;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.modelcheck.ChannelFile.Inbound;
import io.github.flowablepubsub.modelcheck.ModelFinding.Code;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks that what an inbound channel delivers has a definition and a receiver. */
record DeliveryRules(Deployed deployed, Inbound channel) {

    Stream<Problem> check() {
        if (channel.isDecidedByBean() || channel.config().policy().parking().onArrival()) {
            return Stream.empty();
        }
        String event = channel.fixedEvent();
        BpmnMessageTarget target = channel.config().correlation();
        if (event != null && deployed.events(channel, event).isEmpty()) {
            // Beside eventKeyAttribute, an undefined fixed event is a way to park the messages that lack the attribute.
            return channel.onlyEvent() == null ? Stream.empty() : Stream.of(unknownEvent(event));
        } else if (target != null) {
            return plainMessage(target);
        }
        return channel.onlyEvent() == null ? Stream.empty() : noReceiver(Objects.requireNonNull(event));
    }

    private Problem unknownEvent(String event) {
        List<String> known =
                deployed.events(channel).stream().map(EventFile::key).toList();
        return problem(
                        Code.UNKNOWN_EVENT,
                        "Event " + event + " has no definition.",
                        undelivered(),
                        didYouMean(event, known)
                                + "Correct channelEventKeyDetection.fixedValue, or deploy the event's .event file.")
                .until(FileKind.EVENT);
    }

    private Stream<Problem> noReceiver(String event) {
        if (deployed.isReceivedElsewhere(event) || models().anyMatch(model -> model.mayReceive(event, false))) {
            return Stream.empty();
        }
        return Stream.of(problem(
                        Code.NO_RECEIVER,
                        "No deployed process or case receives event " + event + ".",
                        undelivered(),
                        "Deploy the model that receives it, correct that model's eventType, or undeploy the channel.")
                .until(FileKind.MODEL));
    }

    private Stream<Problem> plainMessage(BpmnMessageTarget target) {
        String key = target.processDefinitionKey();
        List<Model> processes = models().filter(model -> !model.isCase()).toList();
        List<Model> named = processes.stream()
                .filter(process -> process.origin().key().equals(key))
                .toList();
        if (named.isEmpty()) {
            List<String> keys =
                    processes.stream().map(process -> process.origin().key()).toList();
            return Stream.of(problem(
                            Code.NO_RECEIVER,
                            "Process " + key + " is not deployed.",
                            undelivered(),
                            didYouMean(key, keys) + "Correct correlation.processDefinitionKey, or deploy the process.")
                    .until(FileKind.MODEL));
        }
        List<Receiver> messages = named.stream()
                .flatMap(process -> process.receivers().stream())
                .filter(Receiver::plainMessage)
                .toList();
        List<Receiver> receivers = messages.stream()
                .filter(receiver -> receiver.mayReceive(target.messageName(), true))
                .toList();
        if (receivers.isEmpty()) {
            return deployed.isReceivedElsewhere(target.messageName())
                    ? Stream.empty()
                    : Stream.of(problem(
                            Code.NO_RECEIVER,
                            "Process " + key + " receives no BPMN message " + target.messageName() + ".",
                            undelivered(),
                            didYouMean(
                                            target.messageName(),
                                            messages.stream()
                                                    .map(Receiver::name)
                                                    .toList())
                                    + "Set correlation.messageName to the message's name, not its id."));
        }
        String event = channel.onlyEvent();
        return event == null
                ? Stream.empty()
                : deployed.events(channel, event).stream()
                        .flatMap(definition -> oneParameter(definition, target, receivers));
    }

    /** A BPMN message is correlated by exactly one value. Only a start event needs none. */
    private Stream<Problem> oneParameter(EventFile event, BpmnMessageTarget target, List<Receiver> receivers) {
        int count = event.correlationParameters().size();
        Optional<Receiver> waiting =
                receivers.stream().filter(receiver -> receiver.role().waits()).findFirst();
        if (count == 1 || (count == 0 && waiting.isEmpty())) {
            return Stream.empty();
        }
        return Stream.of(problem(
                Code.UNKNOWN_CORRELATION_PARAMETER,
                "Event " + event.key() + " has " + count + " correlation parameters, but "
                        + waiting.orElse(receivers.get(0)).id() + " needs exactly one to compare with variable "
                        + target.variable() + ".",
                "It never matches a message.",
                "Set \"correlationParameter\": true on one field in "
                        + event.origin().file() + "."));
    }

    private Stream<Model> models() {
        return deployed.models().stream().filter(model -> deployed.reaches(channel, model));
    }

    private String undelivered() {
        return channel.config().policy().ack() == ChannelPolicy.Ack.AFTER_CORRELATION
                ? "Messages are nacked and redelivered until they expire."
                : "Messages wait until they expire.";
    }

    private Problem problem(Code code, String problem, String consequence, String fix) {
        return channel.origin().problem(code, channel.origin().key(), problem, consequence, fix);
    }
}
