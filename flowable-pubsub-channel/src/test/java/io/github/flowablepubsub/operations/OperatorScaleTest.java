package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.flowable.eventregistry.api.InboundEventFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator retries thousands of parked messages. {@code PlanContract} measures the cost of listing them. */
@Tag("flat-cost")
@Tag("extended")
class OperatorScaleTest {

    private static final int MANY = 2_000;

    private static final String PARKED =
            """
            insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, BODY_HASH_, EVENT_KEY_, CORRELATION_KEY_, ORDER_KEY_,
                STATE_, REASON_, ATTEMPTS_, NEXT_ATTEMPT_, PAYLOAD_, ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_)
            select 'many', 'm' || n, 'h' || n, null, 'v' || n, 'v' || n, 'PARKED', 'NO_MATCH', 1,
                CURRENT_TIMESTAMP, '{"auftragId": "v' || n || '"}', '{"old": "yes"}', CURRENT_TIMESTAMP, CURRENT_TIMESTAMP
            from generate_series(1, %d) n
            """;

    private static final String LANES =
            "insert into FLW_PUBSUB_LANE (CHANNEL_KEY_, ORDER_KEY_) select 'many', 'v' || n from generate_series(1, %d) n";

    /**
     * The retried rows have no event key, so the relay applies the channel's filter to them, and the filter drops them.
     * The test thus spends no time on triggering processes for these rows.
     */
    @Test
    void aLargeBulkRetryDoesNotBlockTheDeliveryOfANewMessage() {
        InboundEventFilter<Object> onlyNew = (key, event) -> !event.getHeaders().containsKey("old");
        try (Lab lab = Lab.start(TestDatabase.POSTGRES, Map.of("onlyNew", onlyNew))) {
            lab.node.deployProcess(Models.PROCESS);
            lab.server.createTopic("many");
            lab.server.createSubscription("many-sub", "many");
            lab.node.deployEvents(Map.of(
                    "many.channel",
                    Models.channel(
                            "many",
                            "many-sub",
                            "{\"parking\": {\"deadLetterJob\": false}}",
                            Lab.FIXED,
                            ", \"eventFilterDelegateExpression\": \"${onlyNew}\"")));
            lab.inbox.sql(PARKED.formatted(MANY));
            lab.inbox.sql(LANES.formatted(MANY));
            PubSubInboxService service = lab.node.pubsub.inbox();
            InboxFilter filter = InboxFilter.PARKED.withChannel("many");
            String instance = lab.startOrder("order-fulfilment", "new");
            CompletableFuture<InboxBulk> all = CompletableFuture.supplyAsync(() -> service.retryAll(filter, "erika"));
            Lab.eventually("some are looked at", () -> lab.database.rows("DISCARDED") > MANY / 10);
            String fresh = lab.publish("many", Models.completion("new", 1));
            lab.inbox.messageInState(fresh, "DONE");
            assertThat(lab.database.rows("DISCARDED"))
                    .as("delivered before the retried messages")
                    .isLessThan(MANY / 2);
            assertThat(lab.tasks(instance)).isEqualTo(1);
            InboxBulk done = all.orTimeout(120, TimeUnit.SECONDS).join();
            assertThat(done.done()).isEqualTo(MANY);
            Lab.eventually("all are looked at", () -> lab.database.rows("DISCARDED") == MANY);
        }
    }
}
