package io.github.flowablepubsub.reading;

import com.google.common.collect.Maps;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A body in JSON's data model: JSON, Avro or Protobuf. */
class TreeBody extends Body {
    static final Location TOP = Location.at("");

    /** Each item that {@link #mayDifferByItem} compares takes memory. */
    private static final int MAX_COMPARED_ITEMS = 10_000;

    private final TreeSource source;
    private final Limits limits;
    private Selection.@Nullable Slot top;
    private @Nullable Object whole;
    private int hashWhenBuilt;
    private long treeTokens;
    private long treeBytes;
    private long otherNames;

    /** The values that the last pass over the body has found. */
    private @Nullable Selection passed;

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
            whole = tree(TOP, Objects.requireNonNull(top), Map.of(TOP, top), new HashMap<>());
            hashWhenBuilt = whole.hashCode();
        }
        return whole;
    }

    @Override
    final Value wholeAsValue() {
        // Take only the kind from find(), which may decode values: a full payload stays as it was published.
        return new Value(kind(), null, this::whole);
    }

    @Override
    Map<Location, Value> find(Collection<Location> locations) {
        Selection selection = passed != null && locations.stream().allMatch(passed::covers) ? passed : pass(locations);
        Map<Location, Selection.Slot> slots = Maps.toMap(locations, selection::want);
        Map<Location, Value> found = new HashMap<>();
        Map<Long, Object> unclaimed = new HashMap<>();
        slots.forEach((location, slot) -> {
            if (slot.doubt != null) {
                doubts.put(location, slot.doubt);
                renames.putAll(location, slot.renames);
            }
            if (slot.kind != null) {
                String text = slot.kind == Kind.NULL ? null : slot.text;
                Value value = new Value(slot.kind, text, () -> tree(location, slot, slots, unclaimed));
                found.put(location, value.with(slot.origin, slot.items()));
            }
        });
        return isChangedByBean() ? changedByBean(whole(), locations) : found;
    }

    private Selection pass(Collection<Location> locations) {
        Selection selection = new Selection(source, limits);
        locations.forEach(selection::want);
        source.accept(selection);
        top = selection.want(TOP);
        passed = selection;
        otherNames = selection.unwantedNames();
        return selection;
    }

    @Override
    long otherNames() {
        return otherNames;
    }

    final boolean isChangedByBean() {
        return whole != null && whole.hashCode() != hashWhenBuilt;
    }

    /**
     * Finds values in a tree that an application's filter or detector bean has changed, because Flowable also takes the
     * fields from the changed tree.
     */
    private static Map<Location, Value> changedByBean(Object tree, Collection<Location> locations) {
        return Body.deserialized(tree).find(locations);
    }

    /**
     * Returns the JSON tree of a selected object or array. The first call builds the trees of all selected values in
     * one pass. Each tree is returned only once, because a process may change it.
     */
    private Object tree(
            Location location, Selection.Slot slot, Map<Location, Selection.Slot> all, Map<Long, Object> unclaimed) {
        Object part = partOfWhole(location);
        if (part != null) {
            return part;
        } else if (slot.text != null) {
            return FlowableJson.scalar(Objects.requireNonNull(slot.kind), slot.text);
        } else if (!unclaimed.containsKey(slot.firstToken)) {
            List<Selection.Slot> wanted = slot.built
                    ? List.of(slot)
                    : all.keySet().stream()
                            .filter(other -> partOfWhole(other) == null)
                            .map(all::get)
                            .distinct()
                            .toList();
            unclaimed.putAll(build(wanted));
        }
        return Objects.requireNonNull(unclaimed.remove(slot.firstToken));
    }

    private @Nullable Object partOfWhole(Location location) {
        return whole == null ? null : FlowableJson.at(whole, location);
    }

    private Map<Long, Object> build(List<Selection.Slot> slots) {
        Set<Long> starts = new HashSet<>();
        for (Selection.Slot slot : slots) {
            slot.built = true;
            if ((slot.kind == Kind.OBJECT || slot.kind == Kind.ARRAY) && starts.add(slot.firstToken)) {
                treeTokens += slot.lastToken - slot.firstToken + 1;
                treeBytes += slot.treeBytes;
            }
        }
        limits.checkTreeTokens(treeTokens);
        limits.checkTreeBytes(treeBytes);
        return TreeBuilder.build(source, starts, bytes -> {
            treeBytes += bytes;
            limits.checkTreeBytes(treeBytes);
        });
    }

    @Override
    void requireObject(String path) {
        Location root = Location.at(path);
        Map<Location, Value> found = find(List.of(TOP, root));
        Value value = found.getOrDefault(root, Objects.requireNonNull(found.get(TOP)));
        boolean nested = !path.isEmpty() && found.containsKey(root);
        if (value.kind() != Kind.OBJECT && !(nested && value.kind() == Kind.NULL)) {
            String problem = (nested ? "The value at mapping.root " + path : "The body") + " is "
                    + value.kind().description + ", but the event's fields need an object; ";
            String fix = value.kind() == Kind.ARRAY
                    ? MappingAdvice.SPLIT
                    : "publish one object per message, or set mapping.fields";
            throw new UnreadableException(target -> problem + (target.isOperator() ? "fix the " + target : fix));
        }
    }

    @Override
    Map<String, String> positions(String path) {
        Location item = Location.at(path);
        List<String> steps = item.steps();
        Map<String, String> positions = new HashMap<>();
        if (steps.stream().anyMatch(Location::isIndex)) {
            find(item.parents()).forEach((parent, value) -> {
                if (value.items() != null && value.items().count() > 1) {
                    positions.put(parent.path(), steps.get(parent.steps().size()));
                }
            });
        }
        return positions;
    }

    @Override
    boolean mayDifferByItem(Location location, String list, String position) {
        Value all = find(List.of(Location.at(list))).get(Location.at(list));
        Value.Items items = all == null ? null : all.items();
        if (items == null || items.count() > MAX_COMPARED_ITEMS) {
            return true;
        }
        String inItem = location.path().substring((list + "/" + position).length());
        List<Location> inEach = IntStream.range(0, items.count())
                .mapToObj(index -> new Location(list + "/" + index + inItem, location.child()))
                .toList();
        return differ(find(inEach).values().stream().map(Value::text));
    }

    /** Returns the kind of the whole body. */
    final Kind kind() {
        return Objects.requireNonNull(find(List.of(TOP)).get(TOP)).kind();
    }

    @Override
    void list(MessagePaths paths) {
        source.accept(new TreeVisitor(limits) {
            @Override
            void onBegin(@Nullable String name, Kind kind) {
                paths.enter(name);
            }

            @Override
            void onEnd() {
                paths.leave();
            }

            @Override
            void onScalar(@Nullable String name, Kind kind, Supplier<String> text) {
                paths.enter(name);
                paths.leave();
            }
        });
    }
}
