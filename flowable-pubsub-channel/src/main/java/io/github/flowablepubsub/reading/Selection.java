package io.github.flowablepubsub.reading;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Finds the values at several JSON pointers in one pass, and keeps nothing else. */
final class Selection extends TreeVisitor {

    /** One segment of the requested JSON pointers, and the value that the body has there. */
    static final class Slot {
        private final Map<String, Slot> children = new HashMap<>();
        private final Set<String> soughtItems = new HashSet<>();
        private final Set<String> foundItems = new HashSet<>();
        private int nextIndex;

        /** The name under which the body has the value, which may be an alias; null for an item of an array. */
        private @Nullable String sentAs;

        Value.Origin origin = Value.Origin.SENT;

        @Nullable
        Kind kind;

        @Nullable
        String text;

        /** A warning that the value read, or a part of it, may differ from what the publisher meant. */
        @Nullable
        String doubt;

        /** The members that may have been renamed: this one, or any inside its value. */
        final Set<Rename> renames = new LinkedHashSet<>();

        long firstToken;
        long lastToken;

        /** The estimated heap size, in bytes, of this object or array as a JSON tree. */
        long treeBytes;

        boolean built;
        private long bytesBefore;

        Value.@Nullable Items items() {
            return kind == Kind.ARRAY ? new Value.Items(nextIndex, foundItems) : null;
        }

        private void noteItem(Supplier<String> item) {
            if (kind == Kind.ARRAY && !soughtItems.isEmpty() && soughtItems.contains(item.get())) {
                foundItems.add(item.get());
            }
        }

        private void clear() {
            sentAs = null;
            kind = null;
            text = null;
            nextIndex = 0;
            foundItems.clear();
            children.values().forEach(Slot::clear);
        }
    }

    private final TreeSource source;
    private final Slot root = new Slot();
    private final Deque<List<Slot>> open = new ArrayDeque<>();
    private int skippedDepth;
    private long treeBytes;
    private long unwantedNames;

    Selection(TreeSource source, Limits limits) {
        super(limits);
        this.source = source;
    }

    /** Registers a location to read, and returns the slot that receives its value when the body is parsed. */
    Slot want(Location location) {
        Slot slot = root;
        for (String step : location.steps()) {
            slot = slot.children.computeIfAbsent(step, name -> new Slot());
        }
        slot.soughtItems.addAll(location.soughtItems());
        return slot;
    }

    /** Returns whether the location is one of the selected JSON pointers, or an ancestor of a selected pointer. */
    boolean covers(Location location) {
        Slot slot = root;
        for (String step : location.steps()) {
            slot = slot.children.get(step);
            if (slot == null) {
                return false;
            }
        }
        return slot.soughtItems.containsAll(location.soughtItems());
    }

    /** Returns a hash of the member names that were encountered but not requested; see {@link Body#otherNames}. */
    long unwantedNames() {
        return unwantedNames;
    }

    @Override
    void onBegin(@Nullable String name, Kind kind) {
        List<Slot> slots = enter(name, kind, null);
        treeBytes += TreeBuilder.bytes(name, kind);
        if (slots.isEmpty()) {
            skippedDepth++;
        } else {
            open.push(slots);
        }
    }

    @Override
    void onEnd() {
        if (skippedDepth > 0) {
            skippedDepth--;
        } else {
            for (Slot slot : open.pop()) {
                slot.lastToken = tokens();
                slot.treeBytes = treeBytes - slot.bytesBefore;
            }
        }
    }

    @Override
    void onScalar(@Nullable String name, Kind kind, Supplier<String> text) {
        treeBytes += TreeBuilder.bytes(name, kind);
        if (skippedDepth == 0) {
            enter(name, kind, text).forEach(slot -> slot.text = text.get());
        }
        if (name == null && kind != Kind.NULL) {
            for (Slot parent : parents()) {
                parent.noteItem(text);
            }
        }
    }

    /** Returns the slots of the object or array whose members are being visited. */
    private List<Slot> parents() {
        return skippedDepth > 0 || open.isEmpty() ? List.of() : open.element();
    }

    @Override
    void doubt(@Nullable String name, String hint) {
        mark(name, slot -> slot.doubt = hint);
    }

    @Override
    void renamed(String name, Rename rename) {
        mark(name, slot -> {
            slot.doubt = rename.hint();
            slot.renames.add(rename);
        });
    }

    /** Marks the slots of a member of the current object, and those of all values that contain it. */
    private void mark(@Nullable String name, Consumer<Slot> mark) {
        open.forEach(slots -> slots.forEach(mark));
        if (skippedDepth == 0 && name != null && !open.isEmpty()) {
            children(name).forEach(mark);
        }
    }

    private List<Slot> enter(@Nullable String name, Kind kind, @Nullable Supplier<String> text) {
        if (skippedDepth > 0) {
            return List.of();
        }
        List<Slot> slots = open.isEmpty() ? List.of(root) : children(name);
        if (slots.isEmpty() && name != null) {
            unwantedNames += Body.hash(name);
        }
        for (Slot slot : slots) {
            if (name != null
                    && name.equals(slot.sentAs)
                    && !source.lastNameWins()
                    && !(text != null && slot.kind == kind && text.get().equals(slot.text))) {
                throw UniqueNames.repeated(name);
            }
            slot.clear();
            slot.sentAs = name;
            slot.kind = kind;
            slot.origin = origin();
            slot.firstToken = tokens();
            slot.bytesBefore = treeBytes;
        }
        return slots;
    }

    /**
     * Returns the slots that receive a member's value. There are several if the requested pointers use both the
     * member's name and an alias.
     */
    private List<Slot> children(@Nullable String name) {
        List<Slot> slots = new ArrayList<>();
        for (Slot parent : open.element()) {
            String key = name == null ? Integer.toString(parent.nextIndex++) : name;
            Slot named = parent.children.get(key);
            if (named != null) {
                slots.add(named);
            }
            addAliased(parent.children.get(source.alias(key)), slots);
            for (String other : otherNames()) {
                addAliased(parent.children.get(other), slots);
            }
        }
        return slots;
    }

    private static void addAliased(@Nullable Slot aliased, List<Slot> slots) {
        if (aliased != null && aliased.kind == null && !slots.contains(aliased)) {
            slots.add(aliased);
        }
    }
}
