package io.github.flowablepubsub.server.interleavings;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Notes which of the listed messages, user tasks and timers have taken effect in any run. One that never has is
 * untested, as after a typing error, so a pass would mislead.
 */
final class Coverage {

    private final Scenario scenario;
    private final Set<String> elements = new HashSet<>();

    /** The messages are compared by content, because only one copy of a message that is listed twice may be wanted. */
    private final Set<Scenario.Publication> done = new HashSet<>();

    private final Map<Scenario.Publication, String> unmatched = new LinkedHashMap<>();
    private boolean anyInstance;

    Coverage(Scenario scenario) {
        this.scenario = scenario;
    }

    void addElement(String elementId) {
        elements.add(elementId);
    }

    void addRun(List<RunMessage> messages, boolean hadInstance) {
        anyInstance |= hadInstance;
        for (RunMessage message : messages) {
            for (InboxRow row : message.rows) {
                if (row.is("DONE")) {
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

    private boolean isUnmatched(InboxRow row) {
        return (row.is("WAITING") || row.hasReason("NO_MATCH"))
                && !scenario.allowedUndelivered.contains(String.valueOf(row.event()));
    }

    /** Returns a sentence for each gap; empty if there is none. */
    List<String> gaps() {
        return Stream.of(
                        Stream.of("No run has started a process instance.").filter(unused -> !anyInstance),
                        unmatched.keySet().stream()
                                .filter(message -> !done.contains(message))
                                .map(unmatched::get),
                        missing(scenario.userTasks.keySet().stream(), "No run has reached a user task with the id %s."),
                        missing(
                                scenario.timers.stream().distinct(),
                                "No run has fired a timer with the id %s. Name the timer event itself. Timer start"
                                        + " events of a process can't be played."))
                .flatMap(sentences -> sentences)
                .toList();
    }

    private Stream<String> missing(Stream<String> listed, String sentence) {
        return listed.filter(id -> !elements.contains(id)).map(id -> sentence.replace("%s", id));
    }
}
