package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.InboxMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of inbox messages, read by a single statement.
 *
 * @param messages the messages in order of receipt, oldest or newest first as requested
 * @param next the cursor for the next page; null if this is the last page
 */
public record InboxPage(List<InboxMessage> messages, @Nullable Long next) {}
