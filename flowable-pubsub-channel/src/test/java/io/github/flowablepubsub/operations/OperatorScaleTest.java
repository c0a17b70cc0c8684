package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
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

    /** The first 10,000 messages share a scan for copies. The others are looked up by their keys. */
    @Test
    void aLargeBulkRetryLeavesOutEachMessageThatWasSentAgain() {
        String insert =
                """
                insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, BODY_HASH_, EVENT_KEY_, CORRELATION_KEY_, ORDER_KEY_,
                    STATE_, ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_)
                select 'many', '%1$s' || n, '', 'orderCompleted', n, n, '%1$s', '{}', now(), now()
                from generate_series(1, 10200) n where %2$s
                """;
        try (Lab lab = Lab.start(TestDatabase.POSTGRES, Map.of())) {
            lab.channel("many", "{\"parking\": {\"deadLetterJob\": false}}");
            lab.complete("many", "shows-that-the-channel-is-loaded", "WAITING");
            PubSubInboxService service = lab.node.pubsub.inbox();
            service.pause(new ChannelId("many", ""), ChannelPause.Scope.DELIVERY, "erika", "repair");
            lab.inbox.sql(insert.formatted("PARKED", "true"));
            lab.inbox.sql(insert.formatted("DONE", "n not in (1, 10000, 10001)"));

            InboxBulk bulk = service.retryAll(InboxFilter.PARKED.withChannel("many"), "erika");

            assertThat(bulk.leftOut()).hasSize(10_197);
            assertThat(lab.database.strings("select CORRELATION_KEY_ from FLW_PUBSUB_INBOX where STATE_ = 'OPEN'"))
                    .containsExactlyInAnyOrder("1", "10000", "10001");
        }
    }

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
