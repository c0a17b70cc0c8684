package io.github.flowablepubsub.inbox;

import com.google.common.base.Strings;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the error text of a {@link Reason#FILTERED} row, which tells what discarded the message. A message
 * that the channel's {@code eventFilter} discarded can be retried. A discard by a custom bean of the channel, or by an
 * operator, is final.
 */
@Internal
public final class FilterVerdict {

    // Stored format: both texts are read back from LAST_ERROR_, BY_BEAN also by OperatorMapper.xml. Never reword.
    private static final String BY_CONDITION = "Discarded by eventFilter: ";
    private static final String BY_BEAN = "Discarded by a bean of the channel";

    private static final int MAX_CONDITION = 1500;

    private FilterVerdict() {}

    /**
     * Returns the error text for a filtered row.
     *
     * @param condition the condition of {@code eventFilter} that the message fails; null if a bean dropped it
     */
    public static ErrorText error(@Nullable String condition) {
        return ErrorText.of(condition == null ? BY_BEAN : BY_CONDITION + Texts.storable(condition, MAX_CONDITION));
    }

    /**
     * Returns whether a discarded message can be retried: {@code eventFilter} discarded it, not a bean or an operator,
     * and retention has not cleared its body.
     */
    public static boolean mayBeRevised(InboxMessage row) {
        return row.state() == MessageState.DISCARDED
                && Reason.named(row.reason()) == Reason.FILTERED
                && !row.cleared()
                && row.finishedBy() == null
                && !Strings.nullToEmpty(row.error()).startsWith(BY_BEAN);
    }

    /**
     * Returns whether the row's error names the {@code eventFilter} condition that discarded the message. False for
     * rows of earlier releases, which did not record what filtered a message.
     */
    public static boolean namesCondition(InboxMessage row) {
        return Strings.nullToEmpty(row.error()).startsWith(BY_CONDITION);
    }
}
