package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;
import java.util.Locale;

/** What advice about a message's content tells its reader to fix. Prints as the noun in "fix the publisher". */
@Internal
public enum FixTarget {
    /** For a message from Pub/Sub. */
    PUBLISHER,
    /** For a message that an operator has typed. */
    MESSAGE;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
