package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.MessageState;
import org.jspecify.annotations.Nullable;

/** What became of what an operator wanted of one message. */
@SuppressWarnings("deprecation") // the supertypes keep older applications compiling
public sealed interface RepairResult extends io.github.flowablepubsub.relay.RepairResult {

    /** The message's row. */
    @Override
    long id();

    /** Done, and committed; right after it the message has this state. */
    record Done(long id, MessageState state)
            implements RepairResult, io.github.flowablepubsub.relay.RepairResult.Done {}

    /** The message has changed since it was seen, into this state, or its row is gone (null); nothing was done. Look again. */
    record NotAsSeen(long id, @Nullable MessageState state)
            implements RepairResult, io.github.flowablepubsub.relay.RepairResult.NotAsSeen {}

    /** It can't be done, and nothing was. Says why, without anything of the body. */
    record Refused(long id, String why) implements RepairResult, io.github.flowablepubsub.relay.RepairResult.Refused {}

    /** Messages of its key are in work for too long, or the database gave way; nothing was done. Try again. */
    record Busy(long id, String why) implements RepairResult, io.github.flowablepubsub.relay.RepairResult.Busy {}
}
