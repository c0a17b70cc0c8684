package io.github.flowablepubsub.operations.retention;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ticker;
import io.github.flowablepubsub.channel.ChannelConfigReader;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests which data retention deletes and which data it keeps. Scheduled retention is off, and each test runs retention
 * directly.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RetentionScopeTest {

    private final Lab lab =
            Lab.start(TestDatabase.H2.create(), Map.of(), settings -> settings.setRetentionEnabled(false));
    private final PubSubInboxService service = lab.node.pubsub.inbox();
    private Duration elapsed = Duration.ZERO;
    private final Retention retention = new Retention(RetentionTest.transactions(lab.node), List.of(), new Ticker() {
        @Override
        public long read() {
            return elapsed.toNanos();
        }
    });

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void clearingTheBodyOfAnEditedMessageAlsoClearsItsOriginalBodyAndAttributes() {
        lab.channel("edited", "{\"buffer\": {\"timeToLive\": \"PT0S\"}}");
        startOrder("4711");
        InboxTable.Row typo = lab.complete("edited", "47l1", "PARKED");
        byte[] corrected = Models.completion("4711", 1).getBytes(UTF_8);
        service.editAndRetry(service.get(typo.id()).orElseThrow().seen(), corrected, Map.of(), "operator", "typo");
        finishedDaysAgo(lab.done(typo), 2);
        assertThat(service.original(typo.id())).isPresent();

        retention.step(new ChannelId("edited", ""), Duration.ofDays(1), Duration.ofDays(7));

        assertThat(lab.inbox.rows("ORIGINAL_BYTES_ is null and ORIGINAL_ATTRIBUTES_ is null and ID_ = " + typo.id()))
                .hasSize(1);
    }

    /**
     * Without its channel definitions, the node would delete rows after the default deduplication window, which may be
     * shorter than the channel's window.
     */
    @Test
    void aNodeThatHasNotLoadedItsChannelsRemovesNoMessage() {
        lab.channel("long-window", "{\"deduplication\": {\"window\": \"P30D\"}}");
        startOrder("4712");
        InboxTable.Row done = lab.complete("long-window", "4712", "DONE");
        finishedDaysAgo(done, 20);
        ChannelPolicy defaults = new ChannelConfigReader(text -> text, Map.of()).defaultPolicy();

        // After an hour, retention's search for rows of undeployed channels is due.
        elapsed = Duration.ofHours(1);
        retention.run(new ChannelRegistry(name -> name), defaults);

        assertThat(service.get(done.id())).isPresent();
    }

    @Test
    void anAuditEntryIsKeptForTheWholeRetentionPeriod() {
        lab.channel("audited", "{}");
        ChannelId channel = new ChannelId("audited", "");
        Lab.eventually("the channel", () -> service.inboundChannels().contains(channel));
        service.pause(channel, ChannelPause.Scope.DELIVERY, "operator", "older");
        service.resume(channel, "operator", "younger");
        lab.inbox.sql("update FLW_PUBSUB_AUDIT set AT_ = dateadd(day, -366, AT_) where WHY_ = 'older'");
        lab.inbox.sql("update FLW_PUBSUB_AUDIT set AT_ = dateadd(day, -364, AT_) where WHY_ = 'younger'");

        retention.purgeAudit(Duration.ofDays(365));

        assertThat(service.audit(Long.MAX_VALUE, 10))
                .extracting(AuditEntry::why)
                .contains("younger")
                .doesNotContain("older");
    }

    private void startOrder(String order) {
        lab.node.deployProcess(Models.chain("order", Models.catchEvent("wait")));
        lab.startOrder("order", order);
    }

    private void finishedDaysAgo(InboxTable.Row row, int days) {
        lab.inbox.sql("update FLW_PUBSUB_INBOX set FINISHED_AT_ = dateadd(day, -%d, FINISHED_AT_) where ID_ = %d"
                .formatted(days, row.id()));
    }
}
