package io.github.flowablepubsub.operations;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The BPMN layout of a running process instance, with its tokens. Names are plain text from the model. */
public record Diagram(String name, List<Shape> shapes, List<List<Point>> flows) {

    public enum Kind {
        START,
        END,
        EVENT,
        GATEWAY,
        TASK,
        CONTAINER
    }

    /**
     * An element of the process. Containers come before what lies on them.
     *
     * @param tokens how many executions are at it now
     */
    public record Shape(
            String id, @Nullable String name, Kind kind, double x, double y, double width, double height, int tokens) {}

    public record Point(double x, double y) {}
}
