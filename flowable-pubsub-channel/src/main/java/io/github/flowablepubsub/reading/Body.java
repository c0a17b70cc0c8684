package io.github.flowablepubsub.reading;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.github.flowablepubsub.Internal;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Document;

/** The body of one message. Decoded on demand, and only as far as needed. Not thread safe. */
@Internal
public abstract class Body {
    /**
     * Warnings about values that may not be what the publisher means. Each warning states a cause and a fix, but does
     * not quote the value.
     */
    final Map<Location, String> doubts = new HashMap<>();

    /** The doubts that concern a renamed field of an Avro or Protobuf schema. */
    final SetMultimap<Location, Rename> renames = LinkedHashMultimap.create();

    Body() {}

    /** Wraps the result of an application's deserializer, so that mapping applies to JSON and XML trees. */
    public static Body deserialized(Object tree) {
        if (tree instanceof Document document) {
            return new XmlBody(document);
        } else if (FlowableJson.isNode(tree)) {
            return new TreeBody(visitor -> JsonSource.of(tree.toString()).accept(visitor), Limits.NONE, tree);
        }
        return new Body() {
            @Override
            public Object whole() {
                return tree;
            }

            @Override
            boolean hasPaths() {
                return false;
            }
        };
    }

    /** Returns a stand-in for a body that can't be decoded. It has no values. */
    public static Body unopened() {
        return new Body() {
            @Override
            public Object whole() {
                throw new UnreadableException("The body can't be opened");
            }
        };
    }

    /**
     * Returns whether values can be read by path. They can't if an application's deserializer has produced neither a
     * JSON nor an XML tree.
     */
    boolean hasPaths() {
        return true;
    }

    /** Returns the whole body as Flowable's beans expect it: a JSON node, a document, text or bytes. */
    public abstract Object whole();

    /**
     * Returns the whole body as a value that can become a JSON list; null for an object of the application's
     * deserializer, which is passed on as it is.
     */
    @Nullable
    Value wholeAsValue() {
        return null;
    }

    /** Throws {@link UnreadableException} if the body is malformed or past a limit. */
    public void validate() {}

    /**
     * Returns whether the body is a Protobuf message that sets no field of its type, so that all values are defaults.
     */
    public boolean hasOnlyDefaults() {
        return false;
    }

    /** Returns the text at a location, for use as the event key; null if the location has no single scalar value. */
    public @Nullable String text(Location location) {
        Value value = find(List.of(location)).get(location);
        return value == null ? null : value.text();
    }

    /** Returns the tenant at a location; null if there is none. As in Flowable, a JSON pointer only finds strings. */
    public @Nullable String tenant(Location location) {
        Value value = find(List.of(location)).get(location);
        return value == null || value.kind() != Kind.TEXT ? null : value.text();
    }

    /** Returns the {@linkplain CloudEvents#identity identity} of a structured CloudEvent; null for any other body. */
    public @Nullable String cloudEventIdentity() {
        return null;
    }

    /** Returns the values at the given locations, without entries for those that do not exist. */
    Map<Location, Value> find(Collection<Location> locations) {
        return Map.of();
    }

    /**
     * Looks up several locations in one pass over the body, and caches the values for later lookups.
     *
     * @return the locations that exist; an empty set if any value can't be read
     */
    Set<Location> prefetch(Collection<Location> locations) {
        try {
            return find(locations).keySet();
        } catch (UnreadableException e) {
            return Set.of(); // the exception is thrown again if the unreadable value is needed later
        }
    }

    /**
     * Returns the index that a path selects in each list with several items, keyed by the list's path. For example,
     * {@code /items/0/id} gives the entry {@code /items=0} if {@code items} has more than one element.
     */
    Map<String, String> positions(String path) {
        return Map.of();
    }

    /**
     * Returns whether the items of a list have different values at a location, or can't be compared.
     *
     * @param list with {@code position}, one of the location's {@link #positions}
     */
    boolean mayDifferByItem(Location location, String list, String position) {
        return true;
    }

    static boolean differ(Stream<@Nullable String> values) {
        return values.filter(text -> text != null && !text.isBlank()).distinct().count() > 1;
    }

    /**
     * Returns whether a {@linkplain #prefetch prefetched} path points into embedded text or bytes, which have no
     * fields, such as a CloudEvent's non-JSON {@code data_base64}.
     */
    boolean isOpaque(Source place) {
        return false;
    }

    /**
     * Returns a hash of the member names that the last pass over the body encountered but was not looking for. Bodies
     * with the same hash have the same candidates for a renamed field.
     */
    long otherNames() {
        return 0;
    }

    /** Hashes a name so that sums of such hashes rarely collide. */
    static long hash(String name) {
        long mixed = name.hashCode() * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 32);
    }

    /** Throws {@link UnreadableException} if the value at the path exists but is not an object with fields. */
    void requireObject(String path) {}

    /** Returns the limits for JSON that is embedded in a string value of this message. */
    Limits limits() {
        return Limits.NONE;
    }

    /** Adds the body's members to the list of the message's paths. */
    void list(MessagePaths paths) {}
}
