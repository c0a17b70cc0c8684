package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.lab.Models;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** A generated process in which one element waits for a message while the asynchronous step {@link #BOOK} runs. */
final class RunningJobModel {
    static final String BOOK = "book";
    static final String EVENT = "cancelled";

    /** The key of the process that holds the waiting element, which a channel for plain BPMN messages must name. */
    static final String RECEIVER = "receiver";

    /** Starts the step, in the models that have it behind a non-interrupting event. */
    static final String SIGNAL = "paid";

    private static final String ON_SIGNAL = "<signalEventDefinition signalRef='s'/>";

    private record Element(String id, String xml) {}

    private final SplittableRandom random;
    private final String onMessage;
    private final StringBuilder processes = new StringBuilder();
    private final String key;
    private int ids;

    RunningJobModel(long seed, String order, boolean plainMessage) {
        random = new SplittableRandom(seed);
        // A called process subscribes its event sub-process before it inherits the variables.
        onMessage = plainMessage
                ? "<messageEventDefinition messageRef='m'/>"
                : Bpmn.eventOf(EVENT).replace("${auftragId}", order);
        String scope =
                switch (random.nextInt(8)) {
                    case 0 -> forkAndJoin();
                    case 1 -> withBoundaryEvent(nested(book()), onMessage, random.nextBoolean(), step());
                    case 2 -> withEventSubProcess(nested(book()), onMessage, random.nextBoolean(), step());
                    case 3 -> withBoundaryEvent(subProcess(sequence(receiver())), ON_SIGNAL, false, nested(book()));
                    case 4 -> withEventSubProcess(nested(receiver()), ON_SIGNAL, false, nested(book()));
                    default -> fork();
                };
        for (int depth = random.nextInt(3); depth > 0; depth--) {
            scope = sequence(enclosed(scope), step());
        }
        key = process(scope);
    }

    /** Returns the key of the topmost process. */
    String key() {
        return key;
    }

    String xml() {
        return """
                <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                    xmlns:flowable="http://flowable.org/bpmn" targetNamespace="test">
                <message id="m" name="%s"/><signal id="s" name="%s"/>
                %s</definitions>
                """
                .formatted(Models.MESSAGE, SIGNAL, processes);
    }

    private String fork() {
        Element fork = element("parallelGateway", "", "");
        return fromStart(fork) + branch(fork, nested(book())) + branch(fork, nested(receiver()));
    }

    private String forkAndJoin() {
        Element fork = element("parallelGateway", "", "");
        Element join = element(random.nextBoolean() ? "parallelGateway" : "inclusiveGateway", "", "");
        StringBuilder xml = new StringBuilder(fromStart(fork) + join.xml() + branch(join, step()));
        for (Element each : List.of(nested(book()), nested(receiver()))) {
            xml.append(each.xml()).append(Bpmn.path(fork.id(), each.id(), join.id()));
        }
        return xml.toString();
    }

    private String withBoundaryEvent(Element activity, String trigger, boolean interrupting, Element handler) {
        Element event = element(
                "boundaryEvent",
                "attachedToRef='%s' cancelActivity='%s'".formatted(activity.id(), interrupting),
                trigger);
        return sequence(activity) + event.xml() + branch(event, handler);
    }

    private String withEventSubProcess(Element activity, String trigger, boolean interrupting, Element handler) {
        Element start = element("startEvent", "isInterrupting='" + interrupting + "'", trigger);
        return sequence(activity)
                + element("subProcess", "triggeredByEvent='true'", start.xml() + branch(start, handler))
                        .xml();
    }

    private String fromStart(Element first) {
        Element start = element("startEvent", "", "");
        return start.xml() + first.xml() + Models.flow(start.id(), first.id());
    }

    private String sequence(Element... elements) {
        Element start = element("startEvent", "", "");
        return start.xml() + branch(start, elements);
    }

    /** Returns the elements in sequence, sometimes with a further step, and mostly with an end event. */
    private String branch(Element from, Element... elements) {
        List<Element> path = new ArrayList<>(List.of(elements));
        if (oneIn(3)) {
            path.add(step());
        }
        if (!oneIn(5)) {
            path.add(element("endEvent", oneIn(8) ? async() : "", ""));
        }
        StringBuilder xml = new StringBuilder();
        Element previous = from;
        for (Element next : path) {
            xml.append(next.xml()).append(Models.flow(previous.id(), next.id()));
            previous = next;
        }
        return xml.toString();
    }

    private Element nested(Element element) {
        return oneIn(3) ? enclosed(sequence(element)) : element;
    }

    private Element enclosed(String scope) {
        return random.nextBoolean()
                ? subProcess(scope)
                : element(
                        "callActivity", "calledElement='" + process(scope) + "' flowable:inheritVariables='true'", "");
    }

    private Element subProcess(String scope) {
        return element("subProcess", "", scope);
    }

    private String process(String scope) {
        String id = scope.contains(onMessage) ? RECEIVER : "process" + ++ids;
        processes.append("<process id='%s'>%n%s</process>%n".formatted(id, scope));
        return id;
    }

    private Element receiver() {
        return element("intermediateCatchEvent", "", onMessage);
    }

    private Element book() {
        return new Element(
                BOOK, "<serviceTask id='%s' flowable:delegateExpression='${trace}' %s/>%n".formatted(BOOK, async()));
    }

    private Element step() {
        return element("serviceTask", "flowable:delegateExpression='${trace}' " + (oneIn(6) ? async() : ""), "");
    }

    private String async() {
        return "flowable:async='true' flowable:exclusive='" + random.nextBoolean() + "'";
    }

    private Element element(String tag, String attributes, String content) {
        String id = tag + ++ids;
        return new Element(id, "<%s id='%s' %s>%s</%s>%n".formatted(tag, id, attributes, content, tag));
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }
}
