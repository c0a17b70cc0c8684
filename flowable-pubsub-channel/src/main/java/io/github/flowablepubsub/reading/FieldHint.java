package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;

/**
 * Why a field is missing.
 *
 * @param text cause and fix, without values
 * @param elsewhere whether the text names another place in the message where the field may be
 */
@Internal
public record FieldHint(String text, boolean elsewhere) {
    @Override
    public String toString() {
        return text;
    }
}
