package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;

/**
 * What each delivery attempt of a row checks first, stored in {@code RECHECK_}. Every value includes reading the row's
 * keys again. The column is empty for an ordinary message, which therefore costs no further statement.
 */
@Internal
public enum Recheck {
    /** The row was stored without its keys, and has not got them yet. */
    KEYS,
    /** An operator has reopened the row, so a copy may have taken its place. */
    COPIES,
    /**
     * An operator has reopened a leftover message. The messages that an earlier instance had got are the reason why it
     * was parked, so only other copies count.
     */
    NEW_COPIES,
    /** An operator has reopened a conflict, which is delivered whatever became of its copies. */
    ACCEPTED;

    /** Returns whether a copy keeps the row from being delivered. */
    public boolean searchesCopies() {
        return this == COPIES || this == NEW_COPIES;
    }
}
