package io.github.flowablepubsub.starter.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.ManyRows;
import io.github.flowablepubsub.lab.QueryLimits;
import io.github.flowablepubsub.operations.InboxBulk;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests bulk requests that concern more messages than one request may change. */
class RequestLimitsTest {

    private static final int MAX = QueryLimits.of("starter.endpoint.InboxParameters.MAX_MANY");

    @Test
    void aRequestForTooManyMessagesOrJobsIsRefused() {
        String ids = String.join(",", Collections.nCopies(MAX, "1"));

        assertThat(InboxParameters.max(MAX, 1)).isEqualTo(MAX);
        assertThat(InboxParameters.ids(ids)).hasSize(MAX);
        assertThat(InboxParameters.jobIds(ids)).hasSize(MAX);
        assertThatThrownBy(() -> InboxParameters.max(MAX + 1, 1)).hasMessageContaining("allowed: 1 to " + MAX);
        assertThatThrownBy(() -> InboxParameters.ids(ids + ",1")).hasMessageContaining("1 to " + MAX + " row ids");
        assertThatThrownBy(() -> InboxParameters.jobIds(ids + ",1")).hasMessageContaining("1 to " + MAX + " job ids");
    }

    @Test
    @Tag("extended")
    void aDiscardWithoutAMaximumStopsAtTheDefault_andTheNextRequestContinues() {
        int limit = QueryLimits.of("starter.endpoint.BulkResource.DEFAULT_MAX");
        try (Lab lab = Lab.start(TestDatabase.H2.create(), Map.of(), settings -> settings.setAutoStart(false))) {
            ManyRows rows = new ManyRows(lab.database);
            rows.messages("orders", limit + 1, "STATE_ = 'PARKED'");
            rows.insert("FLW_PUBSUB_LANE", limit + 1, "CHANNEL_KEY_ = 'orders'", "ORDER_KEY_ = 'k' || X");
            BulkResource resource = new BulkResource(lab.node.pubsub.inbox());
            InboxFilter filter = InboxFilter.PARKED.withChannel("orders");
            InboxBulk.Step unlimited = new InboxBulk.Step(null, null, null);

            InboxBulk first = resource.apply(
                    "discard",
                    filter,
                    new BulkResource.Range(null, null, null, null, null, unlimited),
                    "erika",
                    "obsolete");
            InboxBulk rest = resource.apply(
                    "discard",
                    filter,
                    new BulkResource.Range(null, first.next(), null, null, null, unlimited),
                    "erika",
                    "obsolete");

            assertThat(first.done()).isEqualTo(limit);
            assertThat(rest.done()).isOne();
            assertThat(rest.next()).isNull();
        }
    }
}
