package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.store.OutboxMapper.Row;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of one publish request for outbox rows of one lane.
 *
 * @param failure null if Pub/Sub has confirmed the rows. Otherwise it counts against the first one
 */
record PublishAttempt(List<Row> rows, @Nullable Throwable failure) {

    static PublishAttempt of(List<Row> rows, Runnable publish) {
        try {
            publish.run();
            return new PublishAttempt(rows, null);
        } catch (RuntimeException | Error e) {
            return new PublishAttempt(rows, e);
        }
    }

    List<Long> ids() {
        return rows.stream().map(Row::id).toList();
    }
}
