package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Document;

/** The body of one message. Decoded on demand, and only as far as needed. Not thread safe. */
@Internal
public abstract class Body {
    /** Why values that were read may not be what the publisher means: cause and fix, without the value. */
    final Map<Location, String> doubts = new HashMap<>();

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
        };
    }

    /** Returns the whole body as Flowable's beans expect it: a JSON node, a document, text or bytes. */
    public abstract Object whole();

    /** Throws {@link UnreadableException} if the body is malformed or past a limit. */
    public void validate() {}

    /** Returns whether the body is a Protobuf message that sets no field of its type, so that all values are defaults. */
    public boolean hasOnlyDefaults() {
        return false;
    }

    /** Returns the event key at a location; null if there is no single value. */
    public @Nullable String text(Location location) {
        Value value = find(List.of(location)).get(location);
        return value == null ? null : value.text();
    }

    /** Returns the tenant at a location; null if there is none. As in Flowable, a JSON pointer only finds strings. */
    public @Nullable String tenant(Location location) {
        Value value = find(List.of(location)).get(location);
        return value == null || value.kind() != Kind.TEXT ? null : value.text();
    }

    /** Returns the values at the given locations, without entries for those that do not exist. */
    Map<Location, Value> find(Collection<Location> locations) {
        return Map.of();
    }

    /** Throws {@link UnreadableException} if the value at the path exists but is not an object with fields. */
    void requireObject(String path) {}

    /** Returns the limits for JSON that is embedded in a text of this message. */
    Limits limits() {
        return Limits.NONE;
    }

    /** Feeds the names in the body to a search for missing fields. */
    void search(FieldSearch search) {}
}
