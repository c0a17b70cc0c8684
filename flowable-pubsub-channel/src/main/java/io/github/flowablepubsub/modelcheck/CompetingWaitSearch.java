package io.github.flowablepubsub.modelcheck;

import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.Expressions;
import io.github.flowablepubsub.model.Receiver;
import io.github.flowablepubsub.modelcheck.UpcomingWaits.Wait;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.flowable.bpmn.model.Activity;
import org.flowable.bpmn.model.BoundaryEvent;
import org.flowable.bpmn.model.EventGateway;
import org.flowable.bpmn.model.ExclusiveGateway;
import org.flowable.bpmn.model.FlowElementsContainer;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.MultiInstanceLoopCharacteristics;
import org.flowable.bpmn.model.Process;
import org.flowable.bpmn.model.SequenceFlow;
import org.flowable.bpmn.model.SubProcess;
import org.jspecify.annotations.Nullable;

/**
 * Finds two event subscriptions of one process instance that exist at the same time and match the same message.
 *
 * <p>The search visits each flow node once, from the end of the process to its start, and derives the node's
 * {@link UpcomingWaits} from those of its successors. They are compared wherever event subscriptions can coexist: at a
 * fork, an event-based gateway and a multi-instance activity, and in a scope that has a <i>guard</i> (a boundary event
 * or event sub-process).
 */
final class CompetingWaitSearch {

    /** What runs between the creation of two event subscriptions, and so may change their correlation key. */
    private enum Gap {
        /** Nothing runs in between: Flowable creates the two event subscriptions one right after the other. */
        NONE,
        /**
         * Other process steps of the same transaction run between the two event subscriptions, interleaved with the
         * steps of parallel tokens.
         */
        STEPS,
        /** A wait state, or a condition that may lead into a loop, lies between the two event subscriptions. */
        TIME
    }

    /**
     * Two waits that may match the same message. The conflict is certain if the model's paths prove that the waits
     * coexist, and nothing changes the correlation key between the start of one wait and the other.
     *
     * @param at the flow node at which the pair was found; null for the process itself
     */
    private record Candidate(Wait one, Wait other, boolean certain, Gap gap, @Nullable FlowNode at) {}

    private final Process process;
    private final Map<FlowNode, Receiver> receivers;
    private final Map<FlowNode, Wait> waits = new HashMap<>();
    private final Map<Receiver, Integer> positions = new HashMap<>();
    private final Assignments assignments;
    private final Map<FlowNode, UpcomingWaits> upcomingByNode = new HashMap<>();
    private final List<Candidate> candidates = new ArrayList<>();

    /**
     * The bit mask of the variables that parallel tokens or earlier loop iterations may change. Following a single path
     * through the model does not reveal these changes.
     */
    private long changesElsewhere;

    /**
     * For each flow node, the bit mask of the variables that parallel tokens may change during the transaction in which
     * a token enters that node.
     */
    private final Map<FlowNode, Long> changesBeside = new HashMap<>();

    private @Nullable FlowNode visiting;

    private CompetingWaitSearch(Process process, Map<FlowNode, Receiver> receivers) {
        this.process = process;
        this.receivers = receivers;
        Map<FlowNode, WaitKey> keys = new LinkedHashMap<>();
        receivers.forEach((node, receiver) -> {
            positions.put(receiver, positions.size());
            if (WaitKey.isKnown(receiver)) {
                keys.put(node, WaitKey.of(receiver));
            }
        });
        assignments = new Assignments(keys.values());
        keys.forEach((node, key) -> waits.put(
                node,
                new Wait(
                        Objects.requireNonNull(receivers.get(node)),
                        key,
                        assignments.affecting(key),
                        true,
                        true,
                        true)));
    }

    /**
     * Returns the pairs of elements that may wait for the same message at the same time. Each pair lists its elements
     * in model order, and may occur more than once.
     */
    static List<CompetingWaits> find(Process process, List<FlowNode> nodes, Map<FlowNode, Receiver> receivers) {
        CompetingWaitSearch search = new CompetingWaitSearch(process, receivers);
        return search.waits.isEmpty() ? List.of() : search.find(nodes);
    }

    private List<CompetingWaits> find(List<FlowNode> nodes) {
        List<FlowNode> roots =
                new ArrayList<>(nodes.stream().filter(TokenPaths::isLinkTarget).toList());
        changesElsewhere = roots.isEmpty() ? 0 : Assignments.ANY;
        roots.addAll(TokenPaths.starts(process));
        roots.addAll(TokenPaths.eventSubProcessStarts(process));
        List<FlowNode> lastToFirst = TokenPaths.lastToFirst(roots);
        for (FlowNode node : lastToFirst) {
            visiting = node;
            upcomingByNode.put(node, entering(node));
        }
        visiting = null;
        inside(process, assignments.listeners(process.getExecutionListeners()));

        for (FlowNode node : Lists.reverse(lastToFirst)) {
            if (!TokenPaths.isWaitState(node)) {
                TokenPaths.following(node).forEach(next -> addBeside(next, changesBeside.getOrDefault(node, 0L)));
            }
        }
        return candidates.stream().map(this::judge).toList();
    }

    private CompetingWaits judge(Candidate pair) {
        long changes =
                switch (pair.gap) {
                    case NONE -> 0;
                    case STEPS -> changesBeside.getOrDefault(pair.at, 0L);
                    case TIME -> changesElsewhere;
                };
        if (!process.getEventListeners().isEmpty()) { // an event listener may change variables at any step
            changes |= Assignments.ANY;
        }
        List<Receiver> both = Stream.of(pair.one.receiver(), pair.other.receiver())
                .sorted(Comparator.comparingInt(receiver -> positions.getOrDefault(receiver, 0)))
                .toList();
        return new CompetingWaits(both.get(0), both.get(1), pair.certain && (pair.one.affectedBy() & changes) == 0);
    }

    private void addBeside(FlowNode node, long changes) {
        changesBeside.merge(node, changes, (some, others) -> some | others);
    }

    /**
     * Returns the event subscriptions and variable changes that may follow when a token enters the node. A start or
     * boundary event is entered when it is triggered.
     */
    private UpcomingWaits entering(FlowNode node) {
        UpcomingWaits next = leaving(node);
        if (Bpmn.isProcessStart(node)) {
            // A start event sets its out parameters before any event subscription is created, so only its execution
            // listeners can change a correlation key.
            return next.after(assignments.listeners(node.getExecutionListeners()));
        }
        Receiver receiver = receivers.get(node);
        next = next.after(assignments.onLeaving(node, receiver != null && !receiver.plainMessage()));
        UpcomingWaits upcoming;
        if (node instanceof Activity activity) {
            upcoming = atActivity(activity, next);
        } else if (TokenPaths.isWaitState(node)) {
            upcoming = UpcomingWaits.together(List.of(subscription(node), next.afterWaiting()));
        } else {
            // The steps after a join run after the joined branches, and not in parallel with them.
            upcoming = TokenPaths.isJoin(node) ? next.later().optional() : next;
        }
        return upcoming.after(assignments.onEntry(node));
    }

    private UpcomingWaits leaving(FlowNode node) {
        List<SequenceFlow> flows = TokenPaths.flows(node);
        if (node instanceof ExclusiveGateway) {
            return UpcomingWaits.either(flows.stream().map(this::taking).toList());
        } else if (node instanceof EventGateway) {
            return atEventGateway(flows);
        }
        List<UpcomingWaits> branches = flows.stream()
                .map(flow -> TokenPaths.isAlwaysTaken(node, flow)
                        ? taking(flow)
                        : taking(flow).optional())
                .toList();
        if (branches.size() < 2) {
            return UpcomingWaits.together(branches);
        }
        UpcomingWaits all = UpcomingWaits.together(branches);
        changesElsewhere |= all.changesEver();
        noteChangesBeside(flows, branches);
        compareNeighbours(flows, branches);
        // Flowable interleaves the branches, so any branch may change a correlation key after one event subscription is
        // created and before the next.
        compare(branches.stream().map(each -> each.after(all.changesAtOnce())).toList(), Gap.STEPS, false);
        return all.after(all.changesAtOnce());
    }

    /** Records for each parallel branch which variables the other branches may change. */
    private void noteChangesBeside(List<SequenceFlow> flows, List<UpcomingWaits> branches) {
        long byAny = 0;
        long bySeveral = 0;
        for (UpcomingWaits branch : branches) {
            bySeveral |= byAny & branch.changesAtOnce();
            byAny |= branch.changesAtOnce();
        }
        for (int i = 0; i < flows.size(); i++) {
            addBeside(
                    TokenPaths.target(flows.get(i)),
                    bySeveral | (byAny & ~branches.get(i).changesAtOnce()));
        }
    }

    /**
     * Checks whether waits at adjacent targets of a fork match the same message. Flowable enters the targets in the
     * order of their flows, so no step runs between two adjacent targets.
     */
    private void compareNeighbours(List<SequenceFlow> flows, List<UpcomingWaits> branches) {
        List<UpcomingWaits> neighbours = new ArrayList<>();
        for (int i = 0; i < flows.size(); i++) {
            FlowNode target = TokenPaths.target(flows.get(i));
            if (branches.get(i).changesAtOnce() != 0) {
                compare(neighbours, Gap.NONE, false);
                neighbours.clear();
            } else if (!target.isAsynchronous()) {
                neighbours.add(at(target, branches.get(i)));
            }
        }
        compare(neighbours, Gap.NONE, false);
    }

    private UpcomingWaits atEventGateway(List<SequenceFlow> flows) {
        UpcomingWaits chosen =
                UpcomingWaits.either(flows.stream().map(this::taking).toList());
        List<UpcomingWaits> events = new ArrayList<>(flows.stream()
                .map(flow -> at(TokenPaths.target(flow), taking(flow)).after(chosen.changesAtOnce()))
                .toList());
        compare(events, Gap.NONE, true);
        events.add(chosen.later());
        return UpcomingWaits.together(events);
    }

    private UpcomingWaits atActivity(Activity activity, UpcomingWaits next) {
        UpcomingWaits content = activity instanceof SubProcess scope ? inside(scope, 0) : subscription(activity);
        boolean stops = content.stops() || TokenPaths.isWaitState(activity);
        int instances = instances(activity, content.after(assignments.onEntry(activity)));

        List<BoundaryEvent> guards = activity.getBoundaryEvents();
        // A multi-instance activity's instances and its boundary events may have different correlation keys. The
        // boundary events subscribe after the activity has begun, and outside the instances' variable scope.
        long ofInstances =
                activity.getLoopCharacteristics() == null ? 0 : assignments.onEntry(activity) | content.changesAtOnce();
        UpcomingWaits guarded = guarded(guards, content.after(ofInstances), stops, receivers.get(activity));

        List<UpcomingWaits> exits = new ArrayList<>(List.of(next));
        guards.stream().filter(Bpmn::interrupts).forEach(guard -> exits.add(upcoming(guard)));
        UpcomingWaits exit = UpcomingWaits.either(exits).after(content.changesEver());
        if (TokenPaths.mayBeSkipped(activity) || instances == 0) {
            return UpcomingWaits.together(List.of(guarded.optional(), exit.later()));
        } else if (stops) {
            return UpcomingWaits.together(List.of(guarded, exit.afterWaiting()));
        }
        return UpcomingWaits.together(List.of(guarded.optional(), TokenPaths.isPassed(activity) ? exit : exit.later()));
    }

    /**
     * Checks whether the parallel instances of a multi-instance activity wait for the same message. Returns the minimum
     * number of instances.
     */
    private int instances(Activity activity, UpcomingWaits content) {
        MultiInstanceLoopCharacteristics loop = activity.getLoopCharacteristics();
        if (loop == null) {
            return 1;
        }
        String cardinality = Objects.requireNonNullElse(loop.getLoopCardinality(), "");
        Integer count = Ints.tryParse(Expressions.bare(cardinality));
        changesElsewhere |= content.changesEver();
        if (!loop.isSequential() && (count == null || count > 1) && !TokenPaths.mayBeSkipped(activity)) {
            content.waits().stream()
                    .filter(Wait::always)
                    .forEach(wait -> add(
                            wait,
                            wait,
                            count != null && wait.isCertain(),
                            activity instanceof SubProcess ? Gap.STEPS : Gap.NONE));
            addBeside(activity, content.changesAtOnce());
        }
        return count == null ? 0 : count;
    }

    private UpcomingWaits inside(FlowElementsContainer scope, long changesAtStart) {
        UpcomingWaits main = UpcomingWaits.either(
                TokenPaths.starts(scope).stream().map(this::upcoming).toList());
        return guarded(TokenPaths.eventSubProcessStarts(scope), main.after(changesAtStart), main.stops(), null);
    }

    /**
     * Compares a scope's boundary events and event sub-processes (its guards) with each other, and with the waits
     * inside the scope. A guard stays subscribed while any token is in the scope, so it also competes with later and
     * conditional waits.
     *
     * @param stops whether a token certainly stays in the scope
     * @param host the receiver to which the guards are attached, if any
     * @return the waits and variable changes that may occur in the scope, including those of its guards
     */
    private UpcomingWaits guarded(
            List<? extends FlowNode> guards, UpcomingWaits content, boolean stops, @Nullable Receiver host) {
        if (guards.isEmpty()) {
            return content;
        }
        List<UpcomingWaits> subscriptions =
                guards.stream().map(this::subscription).toList();
        compare(subscriptions, Gap.NONE, true);
        List<UpcomingWaits> parts = new ArrayList<>(List.of(content));
        for (FlowNode guard : guards) {
            if (!Bpmn.interrupts(guard)) {
                changesElsewhere |= upcoming(guard).changesEver();
                parts.add(upcoming(guard).afterWaiting().optional());
            }
        }
        UpcomingWaits spanned = UpcomingWaits.together(parts);
        UpcomingWaits all = UpcomingWaits.together(subscriptions);
        Map<WaitKey, Wait> byKey = all.byKey();
        for (Wait wait : spanned.waits()) {
            Gap gap = wait.receiver().equals(host) ? Gap.NONE : wait.always() && wait.atOnce() ? Gap.STEPS : Gap.TIME;
            broader(wait, byKey).forEach(guard -> add(guard, wait, wait.keyKept(), gap));
        }
        // A wait with fewer correlation parameters may end before the message for the boundary event or event
        // sub-process comes. The conflict is certain only for a boundary event attached to that wait.
        Map<WaitKey, Wait> waiting = content.only(Wait::always).byKey();
        for (Wait guard : all.waits()) {
            broader(guard, waiting)
                    .forEach(wait ->
                            add(guard, wait, wait.isCertain() && wait.receiver().equals(host), Gap.NONE));
        }
        return UpcomingWaits.together(List.of(spanned, stops ? all : all.optional()));
    }

    /**
     * Checks whether tokens that start at the same moment may wait for the same message.
     *
     * @param endTogether whether the waits also end at the same moment. If not, a wait with fewer correlation
     *     parameters may end before the message for the other wait arrives
     */
    private void compare(List<UpcomingWaits> parts, Gap gap, boolean endTogether) {
        Map<WaitKey, Wait> seen = new LinkedHashMap<>();
        Map<WaitKey, Integer> seenIn = new HashMap<>();
        for (int part = 0; part < parts.size(); part++) {
            for (Wait wait : parts.get(part).only(Wait::always).waits()) {
                Wait other = seen.get(wait.key());
                if (other != null) {
                    add(other, wait, other.isCertain() && wait.isCertain(), gap);
                }
                if (other == null || (wait.isCertain() && !other.isCertain())) {
                    seen.put(wait.key(), wait);
                    seenIn.put(wait.key(), part);
                }
            }
        }
        for (Wait wait : seen.values()) {
            broader(wait, seen)
                    .filter(other -> !Objects.equals(seenIn.get(other.key()), seenIn.get(wait.key())))
                    .forEach(other -> add(other, wait, endTogether && other.isCertain() && wait.isCertain(), gap));
        }
    }

    /**
     * Returns the waits in {@code others} that match every message that {@code wait} matches, because they have the
     * same correlation parameters or a subset.
     */
    private static Stream<Wait> broader(Wait wait, Map<WaitKey, Wait> others) {
        return wait.key().withBroaderKeys().stream().flatMap(key -> Stream.ofNullable(others.get(key)));
    }

    private void add(Wait one, Wait other, boolean certain, Gap gap) {
        candidates.add(new Candidate(one, other, certain, gap, visiting));
    }

    private UpcomingWaits taking(SequenceFlow flow) {
        return upcoming(TokenPaths.target(flow)).after(assignments.onEntry(flow));
    }

    private UpcomingWaits upcoming(FlowNode node) {
        UpcomingWaits known = upcomingByNode.get(node);
        if (known == null) { // not analyzed yet, because a loop leads back to this flow node
            changesElsewhere |= Assignments.ANY;
            return UpcomingWaits.UNKNOWN;
        }
        return known;
    }

    private UpcomingWaits subscription(FlowNode node) {
        Wait wait = waits.get(node);
        return wait == null ? UpcomingWaits.NOTHING : new UpcomingWaits(List.of(wait), 0, 0, true);
    }

    /** Keeps only the waits at the flow node itself, without the waits at later nodes. */
    private UpcomingWaits at(FlowNode node, UpcomingWaits upcoming) {
        return upcoming.only(wait -> wait.receiver().equals(receivers.get(node)));
    }
}
