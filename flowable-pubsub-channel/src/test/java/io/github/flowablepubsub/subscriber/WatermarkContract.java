package io.github.flowablepubsub.subscriber;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.store.InboxFixture;
import io.github.flowablepubsub.subscriber.SubscriptionProgress.Contact;
import io.github.flowablepubsub.subscriber.SubscriptionProgress.Seen;
import io.github.flowablepubsub.subscriber.Watermark.State;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests the table of watermarks, and how a node judges the silence of another. */
public interface WatermarkContract {

    InboxFixture fixture();

    /** A silent row is dead after 4 writes. */
    private WatermarkTable table() {
        return new WatermarkTable(fixture().transactions, Duration.ofSeconds(1));
    }

    private static Watermark expired(String consumer) {
        Instant then = Instant.parse("2020-01-01T00:00:00.123456Z");
        return new Watermark(consumer, "projects/p/subscriptions/s", State.PULLING, then, null, then, then);
    }

    private static List<Seen> read(WatermarkTable table, String consumer) {
        return table.read().rows().stream()
                .filter(seen -> seen.mark().consumer().equals(consumer))
                .toList();
    }

    @Test
    default void aWatermarkIsReplacedAndRemoved() {
        WatermarkTable table = table();
        Watermark first = expired("replaced");
        Instant time = first.recordedAt();
        Watermark second = new Watermark(
                "replaced",
                first.subscription(),
                State.PAUSED,
                Instant.EPOCH,
                time.plusSeconds(1),
                time.plusSeconds(2),
                time.plusSeconds(3));

        table.write(List.of(first), List.of());
        assertThat(read(table, "replaced")).extracting(Seen::mark).containsExactly(first);
        table.write(List.of(second, expired("kept")), List.of());
        assertThat(read(table, "replaced")).extracting(Seen::mark).containsExactly(second);
        table.write(List.of(), List.of("replaced"));

        assertThat(read(table, "replaced")).isEmpty();
        assertThat(read(table, "kept")).hasSize(1);
        assertThat(table.instant())
                .isBetween(Instant.now().minusSeconds(600), Instant.now().plusSeconds(600));
    }

    @Test
    default void aSilentConsumerIsDeadOnlyAfterItsLeasesAndAfterTheDatabaseHasTakenWrites() {
        WatermarkTable table = table();
        Watermark old = expired("leasing");
        Instant later = Instant.now().plus(Duration.ofDays(1));
        Watermark leasing = new Watermark(
                "leasing", old.subscription(), old.state(), old.receivedUntil(), null, old.recordedAt(), later);
        table.write(List.of(expired("silent"), leasing), List.of());

        for (int reads = 0; reads < 10; reads++) {
            assertThat(read(table, "silent")).extracting(Seen::contact).containsExactly(Contact.SILENT);
        }
        for (int writes = 0; writes < 4; writes++) {
            assertThat(read(table, "silent")).extracting(Seen::contact).containsExactly(Contact.SILENT);
            table.write(List.of(), List.of());
        }

        assertThat(read(table, "silent")).extracting(Seen::contact).containsExactly(Contact.DEAD);
        assertThat(read(table, "leasing")).extracting(Seen::contact).containsExactly(Contact.SILENT);
    }

    @Test
    default void aWatermarkMustPassOnlyTheYieldingMessagesOfAStalledChannel() {
        ChannelId channel = fixture().newChannel();
        long row = fixture().stored(channel, "late", "late", "e");
        Supplier<Optional<Instant>> oldest = () -> fixture()
                .call(session -> Optional.ofNullable(session.watermarks().oldestYielding(channel)))
                .map(Watermark::time);
        assertThat(oldest.get()).isEmpty();

        fixture().inbox.sql("update FLW_PUBSUB_INBOX set REASON_ = 'YIELDING' where ID_ = " + row);

        assertThat(oldest.get()).contains(InboxFixture.NOON.toInstant());
    }

    @Test
    default void aWatermarkThatADeadNodeHasLockedHoldsUpNoOtherNode() {
        WatermarkTable table = table();
        table.write(List.of(expired("locked")), List.of());

        fixture().transactions.call(session -> {
            assertThat(session.watermarks().lock(List.of("locked"))).hasSize(1);
            CompletableFuture.runAsync(() -> table.write(List.of(expired("living")), List.of("locked")))
                    .join();
            return true;
        });

        assertThat(read(table, "living")).hasSize(1);
        assertThat(read(table, "locked")).hasSize(1);
    }
}
