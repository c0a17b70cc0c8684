package io.github.flowablepubsub.reading;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds the engine's JSON tree of one object or array of a body. */
final class TreeBuilder extends TreeVisitor {
    private static final int MAX_SHARED_VALUES = 4096;

    private record Scalar(Kind kind, String text) {}

    private final long firstToken;
    private final Deque<Object> open = new ArrayDeque<>();

    /** Value nodes to reuse. They are immutable, and large bodies repeat values such as units and prices. */
    private final Map<Scalar, Object> shared = new HashMap<>();

    private @Nullable Object root;

    private TreeBuilder(long firstToken) {
        super(Limits.NONE);
        this.firstToken = firstToken;
    }

    /**
     * Builds the object or array that starts at the given token. An earlier pass must have found it and checked the
     * limits.
     */
    static Object build(TreeSource source, long firstToken) {
        TreeBuilder builder = new TreeBuilder(firstToken);
        source.accept(builder);
        return Objects.requireNonNull(builder.root);
    }

    @Override
    void onBegin(@Nullable String name, Kind kind) {
        if (open.isEmpty() && tokens() != firstToken) {
            return;
        }
        Object node = kind == Kind.OBJECT ? FlowableJson.object() : FlowableJson.array();
        if (open.isEmpty()) {
            root = node;
        } else {
            FlowableJson.add(open.element(), name, node);
        }
        open.push(node);
    }

    @Override
    void onEnd() {
        open.poll();
    }

    @Override
    void onScalar(@Nullable String name, Kind kind, Supplier<String> text) {
        if (open.isEmpty()) {
            return;
        }
        if (shared.size() == MAX_SHARED_VALUES) {
            shared.clear();
        }
        Object node = shared.computeIfAbsent(
                new Scalar(kind, text.get()), value -> FlowableJson.scalar(value.kind(), value.text()));
        FlowableJson.add(open.element(), name, node);
    }
}
