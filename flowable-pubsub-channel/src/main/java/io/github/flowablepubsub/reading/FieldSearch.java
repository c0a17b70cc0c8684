package io.github.flowablepubsub.reading;

import com.google.common.base.CharMatcher;
import io.github.flowablepubsub.support.NearMiss;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Searches a body for fields that are not where the channel expects them. */
final class FieldSearch {

    /** Names that are safe to show in a hint. Others may be data, such as the keys of a map, and are masked. */
    private static final Pattern IDENTIFIER = Pattern.compile("@?[A-Za-z_][A-Za-z_-]{0,40}[0-9]?");

    private static final CharMatcher SEPARATORS = CharMatcher.anyOf("_-@ ");
    private static final CharMatcher DIGITS = CharMatcher.inRange('0', '9');

    /** The most names kept for one object, which may be a large map. */
    private static final int MAX_MEMBERS = 1000;

    private final Set<String> wanted;
    private final List<String> path = new ArrayList<>();
    private final Map<String, List<String>> found = new HashMap<>();

    /** The names of the members at each beginning of the expected paths. */
    private final Map<PathTree, Set<String>> members = new HashMap<>();

    private final PathTree expected = new PathTree();

    /** The nodes of the expected paths that match each level of the current path. */
    private final Deque<List<PathTree>> matching = new ArrayDeque<>();

    FieldSearch(Collection<String> fields) {
        wanted = fields.stream().map(FieldSearch::normalize).collect(Collectors.toSet());
    }

    /** Normalizes a name, so that {@code orderId}, {@code OrderID} and {@code order_id} are equal. */
    static String normalize(String name) {
        return SEPARATORS.removeFrom(name).toLowerCase(Locale.ROOT);
    }

    /** Registers a path, by its steps, for which {@link #nearMiss} will be asked. */
    void expect(List<String> steps) {
        PathTree parent = expected;
        for (String step : steps) {
            members.putIfAbsent(parent, new LinkedHashSet<>());
            parent = child(parent, step);
        }
    }

    private static PathTree child(PathTree parent, String step) {
        return parent.child(isAnyElement(step) ? PathTree.ANY : step);
    }

    /** Descends into a member, or into an array element if the name is null. The first call is for the body itself. */
    void enter(@Nullable String name) {
        List<PathTree> parents = matching.isEmpty() ? List.of() : matching.element();
        for (PathTree parent : parents) {
            Set<String> names = members.get(parent);
            if (name != null && names != null && names.size() < MAX_MEMBERS) {
                names.add(name);
            }
        }
        matching.push(matching.isEmpty() ? List.of(expected) : PathTree.descend(parents, name));
        path.add(name == null ? "*" : name);
        String key = name == null ? "" : normalize(name);
        if (wanted.contains(key)) {
            List<String> earlier = found.get(key);
            if (earlier == null || earlier.size() > path.size()) {
                found.put(key, List.copyOf(path));
            }
        }
    }

    private static boolean isAnyElement(String step) {
        return step.equals("*") || DIGITS.matchesAllOf(step);
    }

    /** Returns the path up to its first step that the body lacks, with a similar name in its place; null if none is. */
    @Nullable
    String nearMiss(List<String> steps, Set<String> except) {
        PathTree parent = expected;
        for (int i = 0; i < steps.size(); i++) {
            Set<String> names = members.getOrDefault(parent, Set.of());
            parent = child(parent, steps.get(i));
            if (!isAnyElement(steps.get(i)) && !names.contains(steps.get(i))) {
                String prefix = steps.stream().limit(i).map(step -> "/" + step).collect(Collectors.joining());
                List<String> candidates = names.stream()
                        .filter(name -> IDENTIFIER.matcher(name).matches() && !except.contains(name))
                        .toList();
                return NearMiss.closest(steps.get(i), candidates, FieldSearch::normalize)
                        .map(name -> prefix + "/" + name)
                        .orElse(null);
            }
        }
        return null;
    }

    void leave() {
        path.remove(path.size() - 1);
        matching.pop();
    }

    /** Returns the shortest path to a member whose name resembles the field's; null if there is none. */
    @Nullable
    String pathOf(String field) {
        List<String> names = found.get(normalize(field));
        if (names == null) {
            return null;
        }
        return names.stream()
                .skip(1)
                .map(name -> name.equals(field) || IDENTIFIER.matcher(name).matches() ? name : "*")
                .collect(Collectors.joining("/", "/", ""));
    }
}
