package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.InboxCount;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxGroups;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.ManyRows;
import io.github.flowablepubsub.lab.QueryLimits;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests the counts of an inbox that has more parked messages, and more channels, than are counted. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class CountLimitsTest {

    private static final int CHANNELS = QueryLimits.of("operations.PubSubInboxService.MAX_CHANNELS");
    private static final InboxFilter LARGE = InboxFilter.PARKED.withChannel("large");

    private final Lab lab =
            Lab.start(TestDatabase.POSTGRES.create(), Map.of(), settings -> settings.setAutoStart(false));
    private final PubSubInboxService service = lab.node.pubsub.inbox();

    @BeforeAll
    void fill() {
        ManyRows rows = new ManyRows(lab.database);
        rows.messages("large", Math.max(InboxGroups.LIMIT, TableState.MAX_ROWS) + 1, "STATE_ = 'PARKED'");
        rows.messages("", CHANNELS, "CHANNEL_KEY_ = 'small' || X", "STATE_ = 'PARKED'");
        lab.inbox.sql("analyze FLW_PUBSUB_INBOX");
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void aSelectionSaysThatItIsIncomplete() {
        InboxSelection selection = service.select(LARGE, true);

        assertThat(selection.complete()).isFalse();
        assertThat(selection.ids().size()).isEqualTo(InboxGroups.LIMIT);
    }

    @Test
    void theGroupsSayThatTheyAreIncomplete() {
        InboxGroups groups = service.groups();

        assertThat(groups.complete()).isFalse();
        assertThat(groups.groups()).hasSize(CHANNELS);
        assertThat(groups.groups().get(0).messages()).isEqualTo(InboxGroups.LIMIT);
    }

    @Test
    void theCountsStopAtTheirLimits() {
        assertThat(service.count(LARGE)).extracting(InboxCount::messages).containsExactly((long) InboxGroups.LIMIT);
        assertThat(service.lastDay().stream()
                        .mapToLong(InboxGroups.Hour::messages)
                        .sum())
                .isEqualTo(InboxGroups.LIMIT);
        assertThat(lab.node.pubsub.table().look(Duration.ofMinutes(1)).rows("large", MessageState.PARKED))
                .isEqualTo(TableState.MAX_ROWS);
    }
}
