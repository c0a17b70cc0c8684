package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.ManyRows;
import io.github.flowablepubsub.lab.QueryLimits;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the comparison of parked messages with their dead-letter jobs gets past its first pages. */
@Tag("extended")
class DeadLetterJobPagesTest {

    private static final int PAGE = QueryLimits.of("operations.DeadLetterJobs.PAGE");
    private static final String PARKED = "STATE_ = 'PARKED'";

    private final Lab lab = Lab.start(TestDatabase.H2);
    private final ManyRows rows = new ManyRows(lab.database);

    @BeforeEach
    void deploy() {
        lab.channel("with-job", "{\"buffer\": {\"timeToLive\": \"PT0S\"}}");
        lab.channel("no-job", "{\"parking\": {\"deadLetterJob\": false}}");
        Lab.eventually(
                "both channels", () -> lab.node.pubsub.inbox().inboundChannels().size() == 2);
    }

    @AfterEach
    void stop() {
        lab.close();
    }

    @Test
    void aRowThatWasParkedBySqlGetsItsJobBehindMoreRowsThanOneComparisonReads() {
        rows.messages("no-job", PAGE * QueryLimits.of("operations.DeadLetterJobs.MAX_PAGES"), PARKED);

        rows.messages("with-job", 1, PARKED);

        Lab.eventually("the job", () -> !rowsWithJobs().isEmpty());
        assertThat(rowsWithJobs())
                .isEqualTo(lab.database.strings("select ID_ from FLW_PUBSUB_INBOX where CHANNEL_KEY_ = 'with-job'"));
    }

    @Test
    void theJobOfARowThatWasDeletedBySqlIsRemovedBehindAPageOfOtherJobs() {
        long first = lab.complete("with-job", "first", "PARKED").id();
        lab.node.pubsub.stop();
        String row = "(X + " + first + ")";
        rows.messages("with-job", PAGE, PARKED, "ID_ = " + row);
        rows.copy(
                "ACT_RU_DEADLETTER_JOB",
                "1 = 1",
                PAGE + 1,
                "CORRELATION_ID_ = 'flwpubsub' || lpad(" + row + ", 19, '0')",
                "HANDLER_CFG_ = " + row,
                "EXCEPTION_STACK_ID_ = null");

        lab.node.pubsub.start();

        Lab.eventually("one job less", () -> rowsWithJobs().size() == PAGE + 1);
        assertThat(rowsWithJobs()).hasSameElementsAs(lab.database.strings("select ID_ from FLW_PUBSUB_INBOX"));
    }

    private List<String> rowsWithJobs() {
        return lab.database.strings("select HANDLER_CFG_ from ACT_RU_DEADLETTER_JOB");
    }
}
