package io.github.flowablepubsub.reading;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A body in JSON's data model: JSON, Avro or Protobuf. */
class TreeBody extends Body {
    static final Location TOP = Location.at("");

    private final TreeSource source;
    private final Limits limits;
    private Selection.@Nullable Slot top;
    private @Nullable Object whole;
    private int hashWhenBuilt;
    private long treeTokens;

    TreeBody(TreeSource source, Limits limits) {
        this(source, limits, null);
    }

    TreeBody(TreeSource source, Limits limits, @Nullable Object whole) {
        this.source = source;
        this.limits = limits;
        this.whole = whole;
        this.hashWhenBuilt = Objects.hashCode(whole);
    }

    @Override
    public void validate() {
        if (top == null && whole == null) {
            find(List.of());
        }
    }

    @Override
    final Limits limits() {
        return limits;
    }

    @Override
    public boolean hasOnlyDefaults() {
        return source.hasOnlyDefaults();
    }

    @Override
    public Object whole() {
        if (whole == null) {
            validate();
            whole = build(Objects.requireNonNull(top));
            hashWhenBuilt = whole.hashCode();
        }
        return whole;
    }

    @Override
    Map<Location, Value> find(Collection<Location> locations) {
        Selection selection = new Selection(source, limits);
        Map<Location, Selection.Slot> slots = new HashMap<>();
        locations.forEach(location -> slots.put(location, selection.want(location)));
        source.accept(selection);
        top = selection.want(TOP);
        Map<Location, Value> found = new HashMap<>();
        slots.forEach((location, slot) -> {
            if (slot.doubt != null) {
                doubts.put(location, slot.doubt);
            }
            if (slot.kind != null) {
                String text = slot.kind == Kind.NULL ? null : slot.text;
                found.put(location, new Value(slot.kind, text, () -> tree(location, slot)));
            }
        });
        return isChangedByBean() ? changedByBean(whole(), locations) : found;
    }

    final boolean isChangedByBean() {
        return whole != null && whole.hashCode() != hashWhenBuilt;
    }

    /**
     * Finds values in a tree that a filter or detector has changed, because Flowable also takes the fields from the
     * changed tree.
     */
    private static Map<Location, Value> changedByBean(Object tree, Collection<Location> locations) {
        return Body.deserialized(tree).find(locations);
    }

    private Object tree(Location location, Selection.Slot slot) {
        Object built = whole == null ? null : FlowableJson.at(whole, location);
        return built == null ? build(slot) : built;
    }

    private Object build(Selection.Slot slot) {
        if (slot.text != null) {
            return FlowableJson.scalar(Objects.requireNonNull(slot.kind), slot.text);
        }
        treeTokens += slot.lastToken - slot.firstToken + 1;
        limits.checkTreeTokens(treeTokens);
        return Objects.requireNonNull(
                TreeBuilder.build(source, Set.of(slot.firstToken)).get(slot.firstToken));
    }

    @Override
    void requireObject(String path) {
        Location root = Location.at(path);
        Map<Location, Value> found = find(List.of(TOP, root));
        Value value = found.getOrDefault(root, Objects.requireNonNull(found.get(TOP)));
        boolean nested = !path.isEmpty() && found.containsKey(root);
        if (value.kind() != Kind.OBJECT && !(nested && value.kind() == Kind.NULL)) {
            throw new UnreadableException(
                    (nested ? "The value at mapping.root " + path : "The body") + " is " + value.kind().description
                            + ", but the event's fields need an object; publish one object per message, or set mapping.fields");
        }
    }

    @Override
    void search(FieldSearch search) {
        source.accept(new TreeVisitor(limits) {
            @Override
            void onBegin(@Nullable String name, Kind kind) {
                search.enter(name);
            }

            @Override
            void onEnd() {
                search.leave();
            }

            @Override
            void onScalar(@Nullable String name, Kind kind, Supplier<String> text) {
                search.enter(name);
                search.leave();
            }
        });
    }
}
