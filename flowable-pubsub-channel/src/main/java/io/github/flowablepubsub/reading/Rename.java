package io.github.flowablepubsub.reading;

import java.util.Collection;
import java.util.List;

/**
 * A field of the channel's schema that a message lacks, and may have under another name.
 *
 * @param hint the cause and the fix
 * @param otherNames the names under which the channel can read the value instead; none if its schema lacks them
 */
record Rename(String hint, List<String> otherNames) {

    /** Returns whether the channel reads all other names too, so that the process gets the value in any case. */
    boolean isCoveredBy(Collection<Location> read) {
        return !otherNames.isEmpty()
                && otherNames.stream().map(ProtobufFields::camelCase).allMatch(name -> read.stream()
                        .flatMap(location -> location.steps().stream())
                        .anyMatch(step -> ProtobufFields.camelCase(step).equals(name)));
    }
}
