package io.github.flowablepubsub.reading;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A trie of path segments, so that matching a name costs the same however many paths there are. */
final class PathTree {

    /** The path segment that matches any name. */
    static final String ANY = "*";

    private final Map<String, PathTree> children = new HashMap<>();
    private boolean target;

    /** Returns the child node for a path segment, and creates the child if necessary. */
    PathTree child(String step) {
        return children.computeIfAbsent(step, any -> new PathTree());
    }

    /** Marks this node as the end of a wanted path, so that all descendants in the body match too. */
    void markAsTarget() {
        target = true;
    }

    boolean isTarget() {
        return target;
    }

    /**
     * Returns the children of the given nodes that match the path segment {@code name}, which is null for an array
     * element. If one of the given nodes is marked as a target, returns only that node.
     */
    @SuppressWarnings("MixedMutabilityReturnType")
    static List<PathTree> descend(List<PathTree> nodes, @Nullable String name) {
        if (nodes.isEmpty()) {
            return nodes;
        }
        List<PathTree> next = new ArrayList<>();
        for (PathTree node : nodes) {
            if (node.target) {
                return List.of(node);
            }
            PathTree any = node.children.get(ANY);
            PathTree named = name == null || name.equals(ANY) ? null : node.children.get(name);
            if (any != null) {
                next.add(any);
            }
            if (named != null) {
                next.add(named);
            }
        }
        return next;
    }
}
