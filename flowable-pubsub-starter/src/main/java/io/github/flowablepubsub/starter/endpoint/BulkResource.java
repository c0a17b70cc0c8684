package io.github.flowablepubsub.starter.endpoint;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.operations.InboxBulk;
import io.github.flowablepubsub.operations.PubSubInboxService;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Serves the endpoint's bulk operations on the messages that match a filter. */
record BulkResource(PubSubInboxService service, DiscardCursors cursors) {
    private static final int DEFAULT_MAX = 1000;

    /** The cursor at which a bulk request continues, and the most messages that it processes. */
    record Range(@Nullable Long after, @Nullable Long before, @Nullable Integer max) {}

    InboxBulk apply(String action, InboxFilter filter, Range range, String actor, String why) {
        if (range.before() != null && (action.equals("retry") || range.after() != null)) {
            throw new IllegalArgumentException("A retry goes on with after, a discard with before");
        }
        int max = InboxParameters.max(range.max(), DEFAULT_MAX);
        return switch (action) {
            case "retry" -> service.retryAll(filter, Objects.requireNonNullElse(range.after(), 0L), max, actor, why);
            case "discard" -> {
                InboxBulk bulk = service.discardAll(
                        filter, cursors.before(filter, range.before(), range.after()), max, actor, why);
                cursors.returned(filter, bulk.next());
                yield bulk;
            }
            default -> throw InboxParameters.unknown(action, List.of("retry", "discard"));
        };
    }
}
