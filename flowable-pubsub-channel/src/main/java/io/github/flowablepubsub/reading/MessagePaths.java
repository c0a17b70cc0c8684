package io.github.flowablepubsub.reading;

import com.google.common.base.Splitter;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.github.flowablepubsub.support.NearMiss;
import io.github.flowablepubsub.support.Texts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A bounded list of a message's paths, for guessing where a missing field has gone. Takes one pass over the body. */
final class MessagePaths {

    /** How much two names may differ. */
    enum Tolerance {
        /** Only in case and separators. */
        NOTATION,
        /** Also in one letter, or in words at the start or end. */
        CLOSE,
        /** Also in several letters. */
        LOOSE
    }

    /** A path as a channel file has it. {@code *} stands for an array's item, or for a name that may be data. */
    record Place(String path, boolean inList) {
        String exists() {
            return path.replaceFirst("^" + Source.ATTRIBUTE, "attribute ") + " exists";
        }
    }

    /** Names that are safe to show in a hint. Other names may be data, such as the keys of a map. */
    private static final Pattern IDENTIFIER = Pattern.compile("@?[A-Za-z_][A-Za-z_-]{0,40}[0-9]?");

    private static final int MAX_MEMBERS = 1000;

    /** Beyond this many paths, or this depth, only the members of objects that the channel reads from are listed. */
    private static final int MAX_PATHS = 10_000;

    private static final int MAX_DEPTH = 32;

    /** Beyond this many pairs of names, only a difference in notation is found, which needs no comparison. */
    private static final int MAX_COMPARISONS = 10_000;

    private static final class Node {
        final Map<String, Node> children = new HashMap<>();

        /** The names of the children that the channel does not read, by normalized name. */
        final Map<String, String> unread = new LinkedHashMap<>();

        boolean read;
        boolean present;
        boolean repeated;
    }

    private record Member(List<String> steps, Node node) {}

    private final boolean xml;
    private final List<Source> read;
    private final Node top = new Node();
    private final Map<String, String> unreadAttributes = new LinkedHashMap<>();

    /** The outermost unread member of each normalized name. */
    private final Map<String, Member> outermost = new HashMap<>();

    /** The names that the channel reads, by normalized name. */
    private final SetMultimap<String, String> readNames = HashMultimap.create();

    private final List<@Nullable Node> open = new ArrayList<>();
    private final List<String> openNames = new ArrayList<>();
    private String rootElement = PathTree.ANY;
    private @Nullable String otherSpelling;
    private int paths;
    private int comparisons;
    private long size;

    /** Lists the paths. The places that the channel reads are never suggested. */
    MessagePaths(List<Source> read, Body body, Set<String> attributes) {
        this.xml = body instanceof XmlBody;
        this.read = read;
        read.stream().map(Source::attribute).filter(Objects::nonNull).forEach(this::addReadName);
        for (String name : attributes) {
            if (!read.contains(new Source(name, null))) {
                String normalized = NearMiss.normalize(name);
                noteSpelling(name, normalized);
                unreadAttributes.putIfAbsent(normalized, Texts.printable(name));
            }
        }
        body.list(this);
    }

    /** Descends into a member, or into an array's item if the name is null. The first call is for the body itself. */
    void enter(@Nullable String name) {
        size++;
        if (open.size() == (xml ? 1 : 0)) {
            rootElement = name == null ? PathTree.ANY : name;
            read.forEach(this::markAsRead);
        }
        openNames.add(name == null ? PathTree.ANY : name);
        open.add(open.isEmpty() ? top : visit(open.get(open.size() - 1), name));
    }

    void leave() {
        open.remove(open.size() - 1);
        openNames.remove(openNames.size() - 1);
    }

    private void markAsRead(Source source) {
        Node node = top;
        for (String step : steps(source)) {
            addReadName(step);
            node.read = true;
            node = node.children.computeIfAbsent(key(step), any -> new Node());
        }
        node.read = true;
    }

    private void addReadName(String name) {
        readNames.put(NearMiss.normalize(name), name);
    }

    private void noteSpelling(String name, String normalized) {
        if (readNames.get(normalized).stream().anyMatch(spelling -> !spelling.equals(name))) {
            otherSpelling = name;
        }
    }

    /** Returns a name, anywhere in the message, that is another spelling of one that the channel reads; or null. */
    @Nullable
    String otherSpelling() {
        return otherSpelling;
    }

    /** Returns whether a name may be shown in an error. */
    static boolean isIdentifier(String name) {
        return IDENTIFIER.matcher(name).matches();
    }

    private @Nullable Node visit(@Nullable Node parent, @Nullable String name) {
        if (parent == null) {
            return null;
        }
        Node node = parent.children.get(key(name));
        if (node == null) {
            boolean full = paths >= MAX_PATHS || open.size() > MAX_DEPTH;
            if (parent.children.size() >= MAX_MEMBERS + read.size() || (full && !parent.read)) {
                return null;
            }
            paths++;
            node = new Node();
            parent.children.put(key(name), node);
            if (name != null) {
                String normalized = NearMiss.normalize(name);
                Member earlier = outermost.get(normalized);
                if (earlier == null || earlier.steps().size() > open.size()) {
                    outermost.put(normalized, new Member(List.copyOf(openNames.subList(1, openNames.size())), node));
                }
                noteSpelling(name, normalized);
                if (isIdentifier(name) || readNames.containsKey(normalized)) {
                    parent.unread.putIfAbsent(normalized, name);
                }
            }
        }
        node.repeated |= node.present || parent.repeated || name == null;
        node.present = true;
        return node;
    }

    /** All items of a list share one node. */
    private static String key(@Nullable String step) {
        return step == null || Location.isIndex(step) ? PathTree.ANY : step;
    }

    /** Returns how many members and items the body has. */
    long size() {
        return size;
    }

    /** Returns the first attribute or path that is spelled almost like one of the expected sources. */
    Optional<Place> beside(List<Source> expected, Tolerance tolerance) {
        return expected.stream()
                .map(source -> source.attribute() == null
                        ? resembling(steps(source), tolerance)
                        : attribute(source.attribute(), tolerance))
                .flatMap(Optional::stream)
                .findFirst();
    }

    Optional<Place> attribute(String name, Tolerance tolerance) {
        return similar(name, unreadAttributes, tolerance).map(found -> new Place(Source.ATTRIBUTE + found, false));
    }

    /** Returns the outermost member that has a field's name, in any notation. */
    Optional<Place> member(String field) {
        return Optional.ofNullable(outermost.get(NearMiss.normalize(field))).map(member -> {
            List<String> shown = new ArrayList<>(member.steps());
            shown.replaceAll(name -> name.equals(field) || isIdentifier(name) ? name : PathTree.ANY);
            return new Place("/" + String.join("/", shown), member.node().repeated);
        });
    }

    /** Follows a path, and replaces each step that the body lacks, or else the last step, by a similar name. */
    private Optional<Place> resembling(List<String> expected, Tolerance tolerance) {
        List<String> steps = new ArrayList<>(expected);
        Node node = top;
        for (int i = 0; i < steps.size() && node != null; i++) {
            Node child = node.children.get(key(steps.get(i)));
            if (child == null || !child.present || (i == steps.size() - 1 && steps.equals(expected))) {
                steps.set(i, similar(steps.get(i), node.unread, tolerance).orElse(""));
                child = steps.get(i).isEmpty() ? null : node.children.get(steps.get(i));
            }
            node = child;
        }
        return node == null || steps.isEmpty() ? Optional.empty() : Optional.of(new Place(shown(steps), false));
    }

    /** Joins the steps to a path. Masks the name of an XML root element if it may be data. */
    String shown(List<String> steps) {
        List<String> shown = new ArrayList<>(steps);
        if (shown.indexOf(rootElement) == 0 && !isIdentifier(rootElement)) {
            shown.set(0, PathTree.ANY);
        }
        return "/" + String.join("/", shown);
    }

    private Optional<String> similar(String name, Map<String, String> names, Tolerance tolerance) {
        Optional<String> respelt = Optional.ofNullable(names.get(NearMiss.normalize(name)));
        if (respelt.isPresent() || tolerance == Tolerance.NOTATION || comparisons > MAX_COMPARISONS) {
            return respelt;
        }
        comparisons += names.size();
        Optional<String> close = NearMiss.renamed(name, names.values());
        return tolerance == Tolerance.CLOSE
                ? close
                : close.or(() -> NearMiss.closest(name, names.values(), NearMiss::normalize));
    }

    /** Returns the steps of a path in the body; none for an attribute, or an XPath that is more than a list of names. */
    List<String> steps(Source source) {
        Location location = source.location();
        if (location != null && !xml) {
            return Splitter.on('/').splitToStream(location.pointer()).skip(1).toList();
        }
        XmlPath path = location == null ? null : XmlPath.parse(location.path());
        if (location == null || path == null) {
            return List.of();
        }
        List<String> steps = new ArrayList<>(path.child(location.child()).steps());
        steps.replaceAll(step -> step.replaceFirst("[^@]*:", ""));
        if (steps.indexOf(PathTree.ANY) == 0) {
            steps.set(0, rootElement);
        }
        return List.copyOf(steps);
    }
}
