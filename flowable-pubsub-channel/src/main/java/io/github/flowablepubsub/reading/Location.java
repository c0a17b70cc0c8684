package io.github.flowablepubsub.reading;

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
}
