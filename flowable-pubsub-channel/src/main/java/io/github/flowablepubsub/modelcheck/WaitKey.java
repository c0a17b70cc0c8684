package io.github.flowablepubsub.modelcheck;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** What a receiver waits for. Receivers with equal keys match the same messages, unless a variable changes between them. */
record WaitKey(String name, boolean plainMessage, Map<String, String> correlation) {

    /** Groups the waiting receivers by key, and returns the groups of several. Leaves out those whose key is not known from the model. */
    static List<List<Receiver>> shared(Iterable<Receiver> receivers) {
        Map<WaitKey, List<Receiver>> groups = new LinkedHashMap<>();
        for (Receiver receiver : receivers) {
            if (receiver.role() == Receiver.Role.WAITS
                    && !Expressions.isExpression(receiver.name())
                    && receiver.correlation().values().stream().allMatch(Expressions::isSameForAllTokens)) {
                groups.computeIfAbsent(of(receiver), key -> new ArrayList<>()).add(receiver);
            }
        }
        return groups.values().stream().filter(group -> group.size() > 1).toList();
    }

    static WaitKey of(Receiver receiver) {
        return new WaitKey(receiver.name(), receiver.plainMessage(), receiver.correlation());
    }

    /** Returns the variables that the correlation values read. */
    Set<String> variables() {
        return correlation.values().stream()
                .flatMap(value -> Expressions.variable(value).stream())
                .collect(Collectors.toSet());
    }
}
