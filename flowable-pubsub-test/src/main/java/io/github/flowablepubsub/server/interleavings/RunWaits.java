package io.github.flowablepubsub.server.interleavings;

import io.github.flowablepubsub.server.interleavings.IgnoredMessages.Evidence;
import io.github.flowablepubsub.server.interleavings.IgnoredMessages.Pair;
import io.github.flowablepubsub.server.interleavings.IgnoredMessages.Suspect;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.eventsubscription.api.EventSubscription;

/**
 * Compares the keys of one run's waits with those of the messages that may be left over, as evidence for
 * {@link IgnoredMessages}. A look-up and a BPMN message are left out, because their waits have no key.
 */
final class RunWaits {

    private final Stage stage;
    private final Scenario scenario;
    private final Arrivals arrivals;
    private final Deliveries deliveries;
    private final ModelNames names;

    /** The ids of the event subscriptions that existed while a message waited, by its row's id. */
    private final Map<Long, Set<String>> passedOver = new HashMap<>();

    RunWaits(Stage stage, Scenario scenario, Arrivals arrivals, Deliveries deliveries, ModelNames names) {
        this.stage = stage;
        this.scenario = scenario;
        this.arrivals = arrivals;
        this.deliveries = deliveries;
        this.names = names;
    }

    void noteStep() {
        List<InboxRow> waiting = allowed()
                .map(Deliveries.Stored::row)
                .filter(row -> row.is("WAITING"))
                .toList();
        if (!waiting.isEmpty()) {
            List<String> waits = stage.engine.getRuntimeService().createEventSubscriptionQuery().list().stream()
                    .map(EventSubscription::getId)
                    .toList();
            waiting.forEach(row ->
                    passedOver.computeIfAbsent(row.id(), id -> new HashSet<>()).addAll(waits));
        }
    }

    private Stream<Deliveries.Stored> allowed() {
        return deliveries.all().filter(stored -> {
            InboxRow row = stored.row();
            return (scenario.allowedLeftovers.contains(row.event()) || stage.plugin.discardsLeftovers(row))
                    && !scenario.allowedUndelivered.contains(row.event());
        });
    }

    /** Returns what the finished run shows. */
    Evidence evidence() {
        Evidence evidence = new Evidence();
        allowed().forEach(stored -> compare(stored, evidence));
        return evidence;
    }

    private void compare(Deliveries.Stored stored, Evidence evidence) {
        InboxRow row = stored.row();
        Set<String> keys = new LinkedHashSet<>();
        arrivals.sourcesOf(stored.message()).stream()
                .filter(row::isOf)
                .forEach(source -> keys.addAll(stage.plugin.matchKeys(
                        source, stored.message().publication.content())));
        if (keys.isEmpty()) {
            return;
        }
        Map<RunObserver.Wait, String> waits = new LinkedHashMap<>();
        names.observer().waits().stream()
                .filter(wait -> wait.event().equals(row.event()))
                .forEach(wait -> waits.put(wait, stage.plugin.waitKey(wait.event(), wait.configuration())));
        List<RunObserver.Wait> own = waits.keySet().stream()
                .filter(wait -> wait.configuration() == null || keys.contains(waits.get(wait)))
                .toList();
        Set<RunObserver.Element> ownElements =
                own.stream().map(RunObserver.Wait::element).collect(Collectors.toSet());
        Set<String> ownRoots = own.stream().map(RunObserver.Wait::root).collect(Collectors.toSet());

        evidence.messageKeys.addAll(keys);
        evidence.waitKeys.addAll(waits.values());
        evidence.fittingElements.addAll(ownElements);
        waits.forEach((wait, key) -> {
            Pair pair = new Pair(keys.iterator().next(), wait.element(), key);
            if (ownElements.contains(wait.element())) {
                evidence.siblings.add(pair);
            } else if (!own.isEmpty() && !ownRoots.contains(wait.root())) {
                evidence.strangers.add(pair);
            } else if (wasIgnoredBy(row, wait)) {
                evidence.suspects.add(new Suspect(pair, !own.isEmpty(), problem(stored, wait)));
            }
        });
    }

    private boolean wasIgnoredBy(InboxRow row, RunObserver.Wait wait) {
        return !row.is("DONE") && passedOver.getOrDefault(row.id(), Set.of()).contains(wait.id());
    }

    private Problem problem(Deliveries.Stored stored, RunObserver.Wait wait) {
        String element = names.ofElement(wait.instance(), wait.element().id());
        return new Problem(
                "A message " + wait.event() + " is left over, although " + element + " waited for its event.",
                "Message " + stored.message().nameAndBody() + " was ignored, because that wait had another key.\n"
                        + "Compare the element's correlation values with the message's. allowLeftover allows only a"
                        + " message that comes too late.\nIf the wait is meant for another message, list that message"
                        + " too, or add .allowUndelivered(\"" + wait.event() + "\").");
    }
}
