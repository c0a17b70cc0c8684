package io.github.flowablepubsub.pipelining;

import static io.github.flowablepubsub.lab.Models.flow;

import io.github.flowablepubsub.lab.Models;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;

/**
 * A generated model, and what happens while its one message is delivered.
 *
 * @param parameter whether the wait writes a variable
 * @param variables the number of the instance's further variables
 */
record GeneratedDelivery(
        String key,
        Wait kind,
        boolean parameter,
        boolean timer,
        boolean inSubProcess,
        Next next,
        int variables,
        Disturbance disturbance,
        Place place) {

    enum Wait {
        CATCH_EVENT,
        RECEIVE_TASK,
        MESSAGE,
        BOUNDARY_EVENT,
        START_EVENT,
        LOOKUP
    }

    enum Next {
        USER_TASK,
        ASYNC_STEP,
        GATEWAY,
        FORK,
        END,
        /** Returns to the wait, which reads its key again. */
        LOOP,
        /** Writes more statements and parameters than one batch takes. */
        MANY_TASKS,
        LARGE_VARIABLES
    }

    /** What the bean {@code app} does, once. */
    enum Disturbance {
        NONE,
        /** Another transaction raises the revision of the instance's executions. */
        RACE_FOR_EXECUTIONS,
        /** Another transaction raises the revision of the event subscription, which is deleted late in the flush. */
        RACE_FOR_SUBSCRIPTION,
        /** The same for the historic activities, whose update has no guard in some versions of Flowable. */
        RACE_FOR_HISTORY,
        /** It sets a variable whose name is too long for the column. */
        REFUSED_VALUE,
        /** It sets a text that the server refuses when it binds the parameter. */
        REFUSED_CHARACTER,
        /** It changes a variable by SQL, which a later step must see unless Flowable has already read it. */
        WRITES_BY_SQL
    }

    /** Where the model calls that bean. */
    enum Place {
        WAITS_LISTENER,
        FLOWS_LISTENER,
        FIRST_STEP
    }

    static GeneratedDelivery of(long seed) {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        Disturbance[] disturbances = Disturbance.values();
        return new GeneratedDelivery(
                "model" + seed,
                any(random, Wait.values()),
                random.nextBoolean(),
                random.nextInt(3) == 0,
                random.nextInt(4) == 0,
                any(random, Next.values()),
                random.nextInt(5) * 5,
                disturbances[(int) (seed % disturbances.length)],
                any(random, Place.values()));
    }

    private static <T> T any(Random random, T[] values) {
        return values[random.nextInt(values.length)];
    }

    Map<String, Object> startVariables() {
        Map<String, Object> all = new HashMap<>(Map.of("auftragId", key, "price", "old"));
        for (int i = 0; i < variables; i++) {
            all.put("v" + i, i % 3 == 0 ? i : i % 3 == 1 ? (Object) ("text " + i) : new byte[] {(byte) i});
        }
        return all;
    }

    String bpmn() {
        String steps = waitXml() + "<sequenceFlow id=\"out\" sourceRef=\"wait\" targetRef=\"" + firstStep() + "\">"
                + (place == Place.FLOWS_LISTENER
                        ? "<extensionElements>" + listener("take") + "</extensionElements>"
                        : "")
                + "</sequenceFlow>"
                + (place == Place.FIRST_STEP ? Models.service("step", "app") + flow("step", "next") : "")
                + nextXml();
        if (inSubProcess && kind != Wait.START_EVENT) {
            steps = "<startEvent id=\"begin\"/><subProcess id=\"sub\">" + steps + "</subProcess>"
                    + flow("begin", "sub");
        }
        int[] flows = {0}; // Flowable would give each flow a random id
        return Pattern.compile("<sequenceFlow sourceRef")
                .matcher(Models.withMessage(key, steps))
                .replaceAll(found -> "<sequenceFlow id=\"f" + flows[0]++ + "\" sourceRef");
    }

    private String firstStep() {
        return place == Place.FIRST_STEP ? "step" : "next";
    }

    private static String listener(String event) {
        return "<flowable:executionListener event=\"" + event + "\" delegateExpression=\"${app}\"/>";
    }

    private String waitXml() {
        String listener = place == Place.WAITS_LISTENER ? listener("end") : "";
        String event = "<flowable:eventType>" + key + "</flowable:eventType>"
                + (kind == Wait.START_EVENT
                        ? "<flowable:eventOutParameter source=\"auftragId\" target=\"price\"/>"
                                + "<flowable:eventOutParameter source=\"auftragId\" target=\"auftragId\"/>"
                        : "<flowable:eventCorrelationParameter name=\"auftragId\" value=\"${auftragId}\"/>")
                + (parameter ? "<flowable:eventOutParameter source=\"text\" target=\"text\"/>" : "");
        String extensions = "<extensionElements>" + (kind == Wait.MESSAGE || kind == Wait.LOOKUP ? "" : event)
                + listener + "</extensionElements>";
        String start = "<startEvent id=\"start\"/>";
        return switch (kind) {
            case CATCH_EVENT -> start + flow("start", "wait") + element("intermediateCatchEvent", extensions);
            case MESSAGE ->
                start
                        + flow("start", "wait")
                        + element("intermediateCatchEvent", extensions + "<messageEventDefinition messageRef=\"m\"/>");
            case RECEIVE_TASK, LOOKUP ->
                start + flow("start", "wait") + element("receiveTask", extensions) + timerAt("wait");
            case BOUNDARY_EVENT ->
                start + flow("start", "work") + Models.userTask("work") + timerAt("work")
                        + "<boundaryEvent id=\"wait\" attachedToRef=\"work\">" + extensions + "</boundaryEvent>";
            case START_EVENT -> element("startEvent", extensions);
        };
    }

    private static String element(String name, String content) {
        return "<%s id=\"wait\">%s</%s>".formatted(name, content, name);
    }

    private String timerAt(String task) {
        return !timer
                ? ""
                : """
                  <boundaryEvent id="timer" attachedToRef="%s">
                    <timerEventDefinition><timeDuration>P3000D</timeDuration></timerEventDefinition>
                  </boundaryEvent>
                  """
                                .formatted(task)
                        + Models.userTask("remind")
                        + flow("timer", "remind");
    }

    private String nextXml() {
        String copy =
                "<serviceTask id=\"next\" flowable:expression=\"${price}\" flowable:resultVariableName=\"booked\"";
        String task = Models.userTask("task");
        return switch (next) {
            case USER_TASK -> "<userTask id=\"next\" name=\"${price}\"/>";
            case ASYNC_STEP -> copy + " flowable:async=\"true\"/>" + task + flow("next", "task");
            case GATEWAY ->
                """
                    <exclusiveGateway id="next" default="other"/><userTask id="changed"/>
                    <sequenceFlow id="other" sourceRef="next" targetRef="changed"/>
                    <sequenceFlow sourceRef="next" targetRef="task">
                      <conditionExpression>${price == 'old'}</conditionExpression>
                    </sequenceFlow>
                    """
                        + task;
            case FORK ->
                "<parallelGateway id=\"next\"/><endEvent id=\"end\"/>" + task + flow("next", "task")
                        + flow("next", "end");
            case END -> "<endEvent id=\"next\"/>";
            case LOOP ->
                copy + "/>"
                        + switch (kind) {
                            case START_EVENT -> task + flow("next", "task");
                            case BOUNDARY_EVENT -> flow("next", "work");
                            default -> flow("next", "wait");
                        };
            case MANY_TASKS ->
                """
                    <userTask id="next"><multiInstanceLoopCharacteristics isSequential="false">
                      <loopCardinality>110</loopCardinality>
                    </multiInstanceLoopCharacteristics></userTask>
                    """;
            case LARGE_VARIABLES -> Models.service("next", "large") + task + flow("next", "task");
        };
    }
}
