package io.github.flowablepubsub.relay;

import io.github.flowablepubsub.inbox.MessageState;
import org.jspecify.annotations.Nullable;

/** @deprecated use {@code io.github.flowablepubsub.operations.RepairResult}, whose records implement these interfaces */
@Deprecated
public interface RepairResult {

    long id();

    interface Done extends RepairResult {
        MessageState state();
    }

    interface NotAsSeen extends RepairResult {
        @Nullable
        MessageState state();
    }

    interface Refused extends RepairResult {
        String why();
    }

    interface Busy extends RepairResult {
        String why();
    }
}
