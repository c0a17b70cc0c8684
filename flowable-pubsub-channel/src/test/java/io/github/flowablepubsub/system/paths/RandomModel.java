package io.github.flowablepubsub.system.paths;

import static io.github.flowablepubsub.lab.Models.flow;

import io.github.flowablepubsub.lab.Models;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RepositoryService;

/**
 * A random process of nested blocks. Each wait has an event of its own, and is followed by a step that marks the
 * {@link Trail}.
 *
 * <p>It has only what the rule orders. So it has no asynchronous step, and its deadlines are dates: a duration would
 * begin with a delivery, and thus depend on the load. A timer is ordered only with the waits that it ends, so no
 * deadline lies in a block that something else can interrupt.
 */
final class RandomModel {

    static final String KEY = "order";

    private static final int DEPTH = 3;

    /** Elements that are entered at {@code first}, and left at {@code last}. */
    private record Block(String first, String last, String xml, String text) {}

    /** What ends a wait: an event or a deadline. */
    private record Trigger(String name, String definition) {}

    private record Place(int depth, boolean interruptible, boolean parallel, boolean called) {
        Place inside() {
            return new Place(depth - 1, interruptible, parallel, called);
        }

        Place interrupted() {
            return new Place(depth - 1, true, parallel, called);
        }

        Place inBranch() {
            return new Place(depth - 1, interruptible, true, called);
        }

        Place inCall() {
            return new Place(depth - 1, interruptible, parallel, true);
        }
    }

    private final Random random;
    private final String name;
    private final List<Event> unused = new ArrayList<>(Event.ALL);
    private final List<Event> events = new ArrayList<>();
    private final StringBuilder processes = new StringBuilder();
    private final String text;
    private boolean hasDeadlineInBranch;
    private int ids;

    RandomModel(String name, Random random) {
        this.name = name;
        this.random = random;
        Collections.shuffle(unused, random);
        Block all = block(new Place(DEPTH, false, false, false));
        addProcess(KEY, all);
        text = all.text();
    }

    /** Returns the events for which the model waits, roughly in the sequence of their waits. */
    List<Event> events() {
        return List.copyOf(events);
    }

    /** Returns whether a timer can fire before or after a message of another branch, to the same effect. */
    boolean hasDeadlineInBranch() {
        return hasDeadlineInBranch;
    }

    /** Deploys the model as a new version of {@link #KEY}, and returns the id of that definition. */
    String deployTo(ProcessEngine engine) {
        String messages = events.stream()
                .filter(Event::isBpmnMessage)
                .map("<message id='%1$s' name='%1$s'/>"::formatted)
                .collect(Collectors.joining());
        String file = Models.definitions("none", "").replace("<process id=\"none\"></process>", messages + processes);
        RepositoryService repository = engine.getRepositoryService();
        String deployment = repository
                .createDeployment()
                .addString(name + ".bpmn", file)
                .deploy()
                .getId();
        return repository
                .createProcessDefinitionQuery()
                .deploymentId(deployment)
                .processDefinitionKey(KEY)
                .singleResult()
                .getId();
    }

    private Block block(Place place) {
        if (place.depth() == 0) {
            return random.nextInt(4) == 0 ? eventGateway(place) : waitFor(event(place));
        }
        return switch (random.nextInt(9)) {
            case 0, 1 -> sequence(block(place.inside()), block(place.inside()));
            case 2, 3 -> parallel(block(place.inBranch()), block(place.inBranch()));
            case 4 -> boundaryEvent(block(place.interrupted()), eventOrDeadline(place));
            case 5 -> eventSubProcess(block(place.interrupted()), eventOrDeadline(place));
            case 6 -> race(block(place.interrupted()), block(place.interrupted()));
            case 7 -> call(block(place.inCall()));
            default -> sequence(eventGateway(place), block(place.inside()));
        };
    }

    /** The channel of the BPMN messages serves only the process {@link #KEY}. */
    private Trigger event(Place place) {
        Event event = unused.stream()
                .filter(each -> !(place.called() && each.isBpmnMessage()))
                .findFirst()
                .orElseThrow();
        unused.remove(event);
        events.add(event);
        return new Trigger(event.toString(), event.definition());
    }

    private Trigger eventOrDeadline(Place place) {
        if (place.interruptible() || random.nextInt(3) == 0) {
            return event(place);
        }
        hasDeadlineInBranch |= place.parallel();
        int deadline = random.nextInt(Deadlines.COUNT);
        return new Trigger(
                "deadline" + deadline,
                "<timerEventDefinition><timeDate>${deadlines.dateOf(%s)}</timeDate></timerEventDefinition>"
                        .formatted(deadline));
    }

    private Block waitFor(Trigger trigger) {
        return marked("intermediateCatchEvent", "", trigger);
    }

    private Block marked(String element, String attributes, Trigger trigger) {
        String event = id();
        String mark = trigger.name() + "_" + id();
        String xml = "<%1$s id='%2$s' %3$s>%4$s</%1$s>".formatted(element, event, attributes, trigger.definition());
        return new Block(event, mark, xml + Models.service(mark, "trail") + flow(event, mark), trigger.name());
    }

    private static Block sequence(Block one, Block other) {
        String xml = one.xml() + other.xml() + flow(one.last(), other.first());
        return new Block(one.first(), other.last(), xml, one.text() + " then " + other.text());
    }

    private Block parallel(Block one, Block other) {
        return split("parallelGateway", "parallelGateway", one, other, "both");
    }

    private Block eventGateway(Place place) {
        Block one = waitFor(event(place));
        return split("eventBasedGateway", "exclusiveGateway", one, waitFor(eventOrDeadline(place)), "gateway");
    }

    private Block split(String forkElement, String joinElement, Block one, Block other, String word) {
        String fork = id();
        String join = id();
        String xml = empty(forkElement, fork)
                + empty(joinElement, join)
                + between(fork, one, join)
                + between(fork, other, join);
        return new Block(fork, join, xml, text(word, one, other));
    }

    private Block boundaryEvent(Block inner, Trigger trigger) {
        String scope = id();
        String merge = id();
        Block handler = marked("boundaryEvent", "attachedToRef='" + scope + "'", trigger);
        String xml = subProcess(scope, fromStartToEnd(inner))
                + handler.xml()
                + empty("exclusiveGateway", merge)
                + flow(scope, merge)
                + flow(handler.last(), merge);
        return new Block(scope, merge, xml, text("boundary", inner, handler));
    }

    private Block eventSubProcess(Block inner, Trigger trigger) {
        String scope = id();
        String end = id();
        Block handler = marked("startEvent", "isInterrupting='true'", trigger);
        String xml = "<subProcess id='%s' triggeredByEvent='true'>%s</subProcess>"
                .formatted(id(), handler.xml() + empty("endEvent", end) + flow(handler.last(), end));
        return new Block(
                scope, scope, subProcess(scope, fromStartToEnd(inner) + xml), text("eventSubProcess", inner, handler));
    }

    /** Returns two branches, of which the first to end terminates the other. */
    private Block race(Block one, Block other) {
        String scope = id();
        String start = id();
        String fork = id();
        String end = id();
        String xml = empty("startEvent", start) + empty("parallelGateway", fork) + flow(start, fork)
                + "<endEvent id='" + end + "'><terminateEventDefinition/></endEvent>"
                + between(fork, one, end) + between(fork, other, end);
        return new Block(scope, scope, subProcess(scope, xml), text("terminate", one, other));
    }

    private Block call(Block inner) {
        String call = id();
        addProcess(name + call, inner);
        String xml = "<callActivity id='%s' calledElement='%s' flowable:inheritVariables='true'/>"
                .formatted(call, name + call);
        return new Block(call, call, xml, "call(" + inner.text() + ")");
    }

    private void addProcess(String key, Block content) {
        processes.append("<process id='%s'>%s</process>".formatted(key, fromStartToEnd(content)));
    }

    private String fromStartToEnd(Block inner) {
        String start = id();
        String end = id();
        return empty("startEvent", start) + empty("endEvent", end) + between(start, inner, end);
    }

    private static String between(String from, Block block, String to) {
        return block.xml() + flow(from, block.first()) + flow(block.last(), to);
    }

    private static String subProcess(String id, String content) {
        return "<subProcess id='%s'>%s</subProcess>".formatted(id, content);
    }

    private static String empty(String element, String id) {
        return "<%s id='%s'/>".formatted(element, id);
    }

    private static String text(String word, Block one, Block other) {
        return word + "(" + one.text() + ", " + other.text() + ")";
    }

    private String id() {
        return "n" + ++ids;
    }

    @Override
    public String toString() {
        return text;
    }
}
