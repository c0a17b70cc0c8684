package io.github.flowablepubsub.reading;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds JSON trees for selected objects and arrays of a body, in one pass, with the engine's Jackson version. */
final class TreeBuilder extends TreeVisitor {
    private static final int MAX_SHARED_VALUES = 4096;

    /** The characters of a node's name and value that {@link #bytes} covers. */
    private static final int SHORT_TEXT = 32;

    /** Storing a variable writes its JSON into a buffer, and copies that to a string and to bytes. */
    private static final int BYTES_PER_CHARACTER = 6;

    private record Scalar(Kind kind, String text) {}

    /** The parser token positions at which the objects and arrays that are yet to be built start. */
    private final PriorityQueue<Long> starts;

    private final Map<Long, Object> trees = new HashMap<>();

    /**
     * A stack of unfinished nodes for each tree that is being built. If one selected value is nested in another, the
     * two trees share no object or array nodes, because these nodes are mutable.
     */
    private final List<Deque<Object>> building = new ArrayList<>();

    /** Value nodes to reuse. They are immutable, and large bodies repeat values such as units and prices. */
    private final Map<Scalar, Object> shared = new HashMap<>();

    /** Member names to reuse, because the parser makes a new string for each occurrence. */
    private final Map<String, String> sharedNames = new HashMap<>();

    private final LongConsumer moreBytes;

    private final boolean lastNameWins;

    private TreeBuilder(Set<Long> firstTokens, LongConsumer moreBytes, boolean lastNameWins) {
        super(Limits.NONE);
        this.lastNameWins = lastNameWins;
        this.moreBytes = moreBytes;
        this.starts = new PriorityQueue<>(firstTokens);
    }

    /**
     * Builds the objects and arrays that start at the given token positions, and returns them by position. An earlier
     * pass must have found these positions and checked the limits.
     *
     * @param moreBytes gets the estimated heap of each long name or value, and throws to end the build. The earlier
     *     pass decodes no values, and a few bytes of a body can stand for a thousand digits or a schema's default
     */
    static Map<Long, Object> build(TreeSource source, Set<Long> firstTokens, LongConsumer moreBytes) {
        TreeBuilder builder = new TreeBuilder(firstTokens, moreBytes, source.lastNameWins());
        source.accept(builder);
        return builder.trees;
    }

    /**
     * Estimates the heap that a node takes without its children. That includes the copy of objects and arrays which
     * Flowable keeps to detect changes of a variable.
     */
    static int bytes(@Nullable String name, Kind kind) {
        int inParent = name == null ? 8 : 80;
        return inParent
                + switch (kind) {
                    case OBJECT -> 272;
                    case ARRAY -> 120;
                    case TEXT -> 64;
                    case NUMBER -> 16;
                    default -> 0;
                };
    }

    @Override
    void onBegin(@Nullable String name, Kind kind) {
        if (!starts.isEmpty() && starts.element() == tokens()) {
            starts.remove();
            building.add(new ArrayDeque<>());
        }
        countText(name, "");
        for (Deque<Object> open : building) {
            Object node = kind == Kind.OBJECT ? FlowableJson.object() : FlowableJson.array();
            if (open.isEmpty()) {
                trees.put(tokens(), node);
            } else {
                add(open.element(), name, kind, node);
            }
            open.push(node);
        }
    }

    @Override
    void onEnd() {
        building.forEach(Deque::pop);
        building.removeIf(Deque::isEmpty);
    }

    @Override
    void onScalar(@Nullable String name, Kind kind, Supplier<String> text) {
        if (building.isEmpty()) {
            return;
        }
        if (shared.size() == MAX_SHARED_VALUES) {
            shared.clear();
        }
        Scalar scalar = new Scalar(kind, text.get());
        countText(name, scalar.text());
        Object node = shared.computeIfAbsent(scalar, value -> FlowableJson.scalar(value.kind(), value.text()));
        building.forEach(open -> add(open.element(), name, kind, node));
    }

    private void add(Object parent, @Nullable String name, Kind kind, Object node) {
        Object replaced = FlowableJson.add(parent, share(name), node);
        if (name != null
                && replaced != null
                && !lastNameWins
                && (kind == Kind.OBJECT || kind == Kind.ARRAY || !replaced.equals(node))) {
            throw UniqueNames.repeated(name);
        }
    }

    private void countText(@Nullable String name, String value) {
        long excess = (name == null ? 0L : name.length()) + value.length() - SHORT_TEXT;
        if (excess > 0) {
            moreBytes.accept(excess * BYTES_PER_CHARACTER * building.size());
        }
    }

    private @Nullable String share(@Nullable String name) {
        if (sharedNames.size() == MAX_SHARED_VALUES) {
            sharedNames.clear();
        }
        return name == null ? null : sharedNames.computeIfAbsent(name, first -> first);
    }
}
