package io.github.flowablepubsub.operations;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What became of what an operator wanted of many messages.
 *
 * @param done messages it was done to; each is committed
 * @param others messages it was not done to: they have changed meanwhile, it was refused, or their keys were in work
 * @param examples the first of those, at most {@value #MAX_EXAMPLES}
 * @param next what to go on with, null when it went through everything that fits
 */
public record InboxBulk(int done, int others, List<RepairResult> examples, @Nullable Long next) {

    public static final int MAX_EXAMPLES = 20;

    /** @deprecated always false, because a bulk operation does not wait for the relay; {@link #next()} says whether more is left */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
    public boolean stalled() {
        return false;
    }
}
