package io.github.flowablepubsub.reading;

import com.fasterxml.jackson.core.JsonPointer;
import io.github.flowablepubsub.Internal;
import org.jspecify.annotations.Nullable;

/**
 * Where a value is in a body.
 *
 * @param path JSON pointer or XPath; empty for the top level
 * @param child name to look up under the path; null for the value at the path itself
 */
@Internal
public record Location(String path, @Nullable String child) {
    /** Returns the location of the value at the path itself. */
    public static Location at(String path) {
        return new Location(path, null);
    }

    /** Returns the location in a JSON body as one pointer. */
    String pointer() {
        return child == null
                ? path
                : JsonPointer.compile(path).appendProperty(child).toString();
    }

    /** Returns whether this location in a JSON body is at or below a pointer. */
    boolean isWithin(String pointer) {
        return path.isEmpty() ? pointer.equals("/" + child) : (path + "/").startsWith(pointer + "/");
    }

    /** Returns whether this location in a JSON body is at or below a member of the given name. */
    boolean hasStep(String name) {
        return name.equals(child) || (path + "/").contains("/" + name + "/");
    }
}
