package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.lab.Models;
import java.util.List;
import java.util.SplittableRandom;

/** Generates the process {@code order} from a seed. The id of a wait begins with the kind of call that ends it. */
final class GeneratedOrderProcess {

    static final String CALLED = Models.definitions(
            "called",
            "<startEvent id=\"start\"/><receiveTask id=\"receive\"/>" + Models.service("step", "step")
                    + flow("start", "receive") + flow("receive", "step"));

    private record Block(String first, String last, String xml) {
        Block(String id, String xml) {
            this(id, id, xml.formatted(id));
        }

        Block then(Block next) {
            return new Block(first, next.last, xml + next.xml + flow(last, next.first));
        }
    }

    private final SplittableRandom random;
    private int ids;
    private boolean hasCall;

    GeneratedOrderProcess(int seed) {
        random = new SplittableRandom(seed);
    }

    String xml() {
        return Models.withMessage(
                        "order",
                        startEvent()
                                .then(block(2))
                                .then(block(1))
                                .then(block(1))
                                .xml())
                .replace("<process ", "<signal id=\"go\" name=\"go\"/><process ");
    }

    private Block block(int depth) {
        Block block =
                switch (random.nextInt(depth == 0 ? 9 : 15)) {
                    case 0 -> receive();
                    case 1 -> new Block(id("task"), Models.userTask("%s"));
                    case 2 -> new Block(id("message"), Models.catchMessage("%s"));
                    case 3 ->
                        new Block(
                                id("signal"),
                                "<intermediateCatchEvent id=\"%s\"><signalEventDefinition signalRef=\"go\"/></intermediateCatchEvent>");
                    case 4, 5 ->
                        new Block(
                                id("task"),
                                """
                    <userTask id="%1$s"/>
                    <boundaryEvent id="timer-%1$s" attachedToRef="%1$s">
                      <timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition>
                    </boundaryEvent>
                    """);
                    case 6 ->
                        new Block(
                                id("receive"),
                                "<receiveTask id=\"%s\"><multiInstanceLoopCharacteristics isSequential=\""
                                        + random.nextBoolean()
                                        + "\"><loopCardinality>2</loopCardinality></multiInstanceLoopCharacteristics></receiveTask>");
                    case 7 -> call();
                    case 8 ->
                        receive()
                                .then(
                                        new Block(
                                                id("step"),
                                                "<serviceTask id=\"%s\" flowable:async=\"true\" flowable:delegateExpression=\"${step}\"/>"));
                    case 9, 10 -> branches("parallelGateway", depth);
                    case 11, 12 -> branches("inclusiveGateway", depth);
                    case 13 -> branches("exclusiveGateway", depth);
                    default ->
                        new Block(
                                id("sub"),
                                "<subProcess id=\"%s\">"
                                        + startEvent().then(block(depth - 1)).xml() + "</subProcess>");
                };
        return block.then(new Block(id("step"), Models.service("%s", "step")));
    }

    /** The tokens of two calls would look alike, so a model has only one. */
    private Block call() {
        if (hasCall) {
            return receive();
        }
        hasCall = true;
        return new Block(id("call"), "<callActivity id=\"%s\" calledElement=\"called\"/>");
    }

    private Block branches(String gateway, int depth) {
        Block fork = new Block(id("fork"), "<" + gateway + " id=\"%s\"/>");
        Block join = new Block(id("join"), "<" + gateway + " id=\"%s\"/>");
        StringBuilder xml = new StringBuilder(fork.xml() + join.xml());
        for (String condition : List.of("left", "true")) {
            Block branch = block(depth - 1);
            xml.append(branch.xml())
                    .append(flow(fork.last(), branch.first())
                            .replace(
                                    "/>",
                                    "><conditionExpression>${" + condition + "}</conditionExpression></sequenceFlow>"))
                    .append(flow(branch.last(), join.first()));
        }
        return new Block(fork.first(), join.last(), xml.toString());
    }

    private Block startEvent() {
        return new Block(id("start"), "<startEvent id=\"%s\"/>");
    }

    private Block receive() {
        return new Block(id("receive"), "<receiveTask id=\"%s\"/>");
    }

    private String id(String kind) {
        return kind + ++ids;
    }

    private static String flow(String from, String to) {
        return "<sequenceFlow id=\"%1$s-%2$s\" sourceRef=\"%1$s\" targetRef=\"%2$s\"/>".formatted(from, to);
    }
}
