package io.github.flowablepubsub.reading;

import com.google.common.base.CharMatcher;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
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

    private final Set<String> wanted;
    private final List<String> path = new ArrayList<>();
    private final Map<String, List<String>> found = new HashMap<>();

    FieldSearch(Collection<String> fields) {
        wanted = fields.stream().map(FieldSearch::normalize).collect(Collectors.toSet());
    }

    /** Normalizes a name, so that {@code orderId}, {@code OrderID} and {@code order_id} are equal. */
    static String normalize(String name) {
        return SEPARATORS.removeFrom(name).toLowerCase(Locale.ROOT);
    }

    /** Descends into a member, or into an array element if the name is null. The first call is for the body itself. */
    void enter(@Nullable String name) {
        path.add(name == null ? "*" : name);
        String key = name == null ? "" : normalize(name);
        if (wanted.contains(key)) {
            List<String> earlier = found.get(key);
            if (earlier == null || earlier.size() > path.size()) {
                found.put(key, List.copyOf(path));
            }
        }
    }

    void leave() {
        path.remove(path.size() - 1);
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
