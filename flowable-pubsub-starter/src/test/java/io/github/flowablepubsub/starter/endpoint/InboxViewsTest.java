package io.github.flowablepubsub.starter.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.InboxGroups;
import io.github.flowablepubsub.inbox.MessageState;
import java.time.OffsetDateTime;
import java.util.List;
import org.junit.jupiter.api.Test;

class InboxViewsTest {

    @Test
    void aGroupOfFailuresIsNotBlamedOnTheProcess() {
        InboxGroups.Group failed = new InboxGroups.Group(
                "orders",
                "",
                MessageState.PARKED,
                "PROCESS_FAILED",
                2L,
                OffsetDateTime.parse("2026-06-01T12:00Z"),
                7L,
                0L);

        InboxViews.Groups groups = InboxViews.groups(new InboxGroups(List.of(failed), true));

        assertThat(groups.groups().get(0).advice()).contains("Open a message").doesNotContain("process", "migrate");
    }
}
