package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.lab.ManyRows;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Test;

class HoldBackTest {

    /** More than two of the pages that {@link InboxSession#holdBack} updates. */
    private static final int MANY = 1001;

    @Test
    void allLaterRowsOfALaneAreHeldBackEvenIfTheyFillSeveralPages() {
        try (InboxFixture fixture = new InboxFixture(TestDatabase.H2.create())) {
            ChannelId channel = fixture.newChannel();
            new ManyRows(fixture.database).messages(channel.key(), MANY, "ORDER_KEY_ = 'one'");
            InboxRow head = fixture.head(channel, "one");

            fixture.call(session -> {
                session.holdBack(head);
                return head;
            });

            assertThat(fixture.database.count("FLW_PUBSUB_INBOX", "STATE_ = 'WAITING' and REASON_ = 'HELD_BACK'"))
                    .isEqualTo(MANY);
        }
    }
}
