package io.github.flowablepubsub.server.interleavings;

import io.github.flowablepubsub.server.broker.ResourceNames;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.bpmn.model.EventSubProcess;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.Process;

/**
 * Notes which of the listed messages, user tasks and timers have taken effect in any run. One that never has is
 * untested, as after a typing error, so a pass would mislead. Also notes which elements the runs have reached.
 */
final class Coverage {

    private final Scenario scenario;
    private final Set<String> elements = new HashSet<>();

    /** The messages are compared by content, because only one copy of a message that is listed twice may be wanted. */
    private final Set<Scenario.Publication> done = new HashSet<>();

    private final Map<Scenario.Publication, String> unmatched = new LinkedHashMap<>();

    /** A partner's messages are compared by event, because their content depends on the request. */
    private final Set<String> doneAnswers = new HashSet<>();

    private final Map<String, String> unmatchedAnswers = new TreeMap<>();
    private final Set<String> arrived = new HashSet<>();
    private final Set<String> answeredTopics = new HashSet<>();

    /** The processes that any run has started, by their key. */
    private final Map<String, Process> processes = new TreeMap<>();

    private final Set<RunObserver.Element> reached = new HashSet<>();

    Coverage(Scenario scenario) {
        this.scenario = scenario;
    }

    void addElement(String elementId) {
        elements.add(elementId);
    }

    void addRequest(String topic) {
        answeredTopics.add(topic);
    }

    void addRun(List<RunMessage> messages, ModelNames names) {
        names.processes().forEach(process -> processes.put(process.getId(), process));
        reached.addAll(names.observer().reached());
        for (RunMessage message : messages) {
            arrived.add(message.key);
            for (InboxRow row : message.rows) {
                if (message.kind == Step.Kind.ANSWER) {
                    addAnswer(message, row);
                } else if (row.is("DONE")) {
                    done.add(message.publication);
                } else if (isUnmatched(row) && scenario.messages.contains(message.publication)) {
                    unmatched.putIfAbsent(
                            message.publication,
                            "Message " + message.nameAndBody() + " has found no receiver in any run. Check its"
                                    + " correlation values, and the element that should receive it. If that is"
                                    + " intended, add .allowUndelivered(\"" + row.event() + "\").");
                }
            }
        }
    }

    private void addAnswer(RunMessage answer, InboxRow row) {
        String event = String.valueOf(row.event());
        if (row.is("DONE")) {
            done.add(answer.publication);
            doneAnswers.add(event);
        } else if (isUnmatched(row)) {
            unmatchedAnswers.putIfAbsent(
                    event,
                    "No answer " + event + " has found a receiver in any run. Check the correlation values of "
                            + answer.nameAndBody() + ", and the element that should receive it. If that is intended,"
                            + " add .allowUndelivered(\"" + event + "\").");
        }
    }

    private boolean isUnmatched(InboxRow row) {
        return (row.is("WAITING") || row.hasReason("NO_MATCH") || row.hasReason("LEFTOVER"))
                && !scenario.allowedUndelivered.contains(String.valueOf(row.event()));
    }

    /** Returns a sentence for each gap; empty if there is none. */
    List<String> gaps() {
        return Stream.of(
                        Stream.of("No run has started a process instance.").filter(unused -> processes.isEmpty()),
                        unmatched.keySet().stream()
                                .filter(message -> !done.contains(message))
                                .map(unmatched::get),
                        unmatchedAnswers.keySet().stream()
                                .filter(event -> !doneAnswers.contains(event))
                                .map(unmatchedAnswers::get),
                        missing(scenario.userTasks.keySet().stream(), "No run has reached a user task with the id %s."),
                        missing(
                                scenario.timers.stream().distinct(),
                                "No run has fired a timer with the id %s. Name the timer event itself. Timer start"
                                        + " events of a process can't be played."),
                        scenario.requiredElements.stream()
                                .filter(id -> reached.stream()
                                        .noneMatch(element -> element.id().equals(id)))
                                .map(id -> "No run has reached the required element " + id + "."),
                        scenario.partners.keySet().stream()
                                .filter(topic -> !answeredTopics.contains(topic))
                                .map(topic ->
                                        "No run has sent a message to the topic " + ResourceNames.id(topic) + "."),
                        scenario.predecessors.entrySet().stream()
                                .filter(after -> !arrived.contains(RunMessage.listedKey(after.getKey())))
                                .map(after -> "Message " + RunMessage.listedKey(after.getKey())
                                        + " has arrived in no run. It follows \"" + after.getValue()
                                        + "\", which must be the id of an element that is reached, the name of an"
                                        + " action, or a listed message such as m1."))
                .flatMap(sentences -> sentences)
                .toList();
    }

    /** Returns a sentence that names the elements which no run has reached, in the processes that the runs have started. */
    String describeUnreached() {
        String unreached = processes.values().stream()
                .flatMap(process -> process.findFlowElementsOfType(FlowNode.class).stream()
                        .filter(node -> !(node instanceof EventSubProcess)) // its start event stands for it
                        .filter(node -> !reached.contains(new RunObserver.Element(process.getId(), node.getId())))
                        .map(node -> ModelNames.name(node.getName(), node.getId())
                                + (processes.size() > 1 ? " in " + process.getId() : "")))
                .collect(Collectors.joining(", "));
        return unreached.isEmpty() ? "They have reached every element." : "No run has reached: " + unreached;
    }

    private Stream<String> missing(Stream<String> listed, String sentence) {
        return listed.filter(id -> !elements.contains(id)).map(id -> sentence.replace("%s", id));
    }
}
