package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.InboxCount;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxGroups;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.InboxFixture;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.assertj.core.groups.Tuple;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The queries with which operators list and count messages. */
public interface InboxQueryContract {

    InboxFixture fixture();

    private PubSubInboxService service() {
        return fixture().node.pubsub.inbox();
    }

    private long stored(ChannelId channel, String id, String set) {
        long row = fixture().stored(channel, id, "k-" + id, "e");
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set " + set + " where ID_ = " + row);
        return row;
    }

    private List<Long> find(InboxFilter filter) {
        return service().find(filter, 0, 100).messages().stream()
                .map(InboxMessage::id)
                .toList();
    }

    @Test
    default void eachFilterCriterionNarrowsTheResult() {
        ChannelId channel = fixture().newChannel();
        long open = stored(channel, "o", "ATTEMPTS_ = 2");
        long old = stored(
                channel,
                "p",
                "STATE_ = 'PARKED', REASON_ = 'NO_MATCH', EVENT_KEY_ = 'f', LAST_ERROR_ = '50% of_it! Lost',"
                        + " RECEIVED_AT_ = timestamp '2020-01-01 00:00:00'");
        long done = stored(channel, "d", "STATE_ = 'DONE', FINISHED_AT_ = CURRENT_TIMESTAMP");
        long mended = stored(channel, "q", "STATE_ = 'PARKED', REASON_ = 'von Hand', LAST_ERROR_ = '50 of its lost'");
        InboxFilter all = InboxFilter.UNFINISHED.withChannel(channel.key());
        assertThat(find(all)).containsExactly(open, old, mended);
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set CORRELATION_KEY_ = null where ID_ = " + mended);
        for (boolean withoutKey : List.of(false, true)) {
            InboxFilter recent = new InboxFilter(
                    all.states(), null, null, null, null, null, null, null, null, Duration.ofDays(2), withoutKey);
            assertThat(find(recent.withChannel(channel.key())))
                    .isEqualTo(withoutKey ? List.of(mended) : List.of(open, mended));
        }
        assertThat(find(filter(channel, "", null, null, null, null))).containsExactly(open, old, mended);
        assertThat(find(filter(channel, "other", null, null, null, null))).isEmpty();
        assertThat(find(all.withStates(List.of(MessageState.DONE, MessageState.OPEN))))
                .containsExactly(open, done);
        assertThat(find(all.withReason(Reason.NO_MATCH))).containsExactly(old);
        assertThat(find(all.withCorrelationKey("k-p"))).containsExactly(old);
        assertThat(find(filter(channel, null, "f", null, null, null))).containsExactly(old);
        assertThat(find(filter(channel, null, null, "o", null, null))).containsExactly(open);
        assertThat(find(filter(channel, null, null, null, Duration.ofDays(1), null)))
                .containsExactly(old);
        assertThat(find(filter(channel, null, null, null, Duration.ofDays(10_000), null)))
                .isEmpty();
        assertThat(find(filter(channel, null, null, null, null, "50% OF_it! l")))
                .containsExactly(old);
        assertThat(find(filter(channel, null, null, null, null, "50_of"))).isEmpty();
        assertThat(find(filter(channel, null, null, null, null, "of"))).containsExactly(old, mended);
    }

    @Test
    default void theErrorTextMatchesAsIfThereWereNoFrames() {
        ChannelId channel = fixture().newChannel();
        String error = "Given up: Stack trace:\n\tat com.shop.Billing.book(Billing.java:42)\n\t... 7 more\nError:"
                + " a.Failure at activity pay ‖ Refused\n\tat the bank\nError: 51";
        long failed = stored(channel, "f", "LAST_ERROR_ = '" + error + "'");
        stored(channel, "n", "LAST_ERROR_ = null");
        InboxFilter all = InboxFilter.UNFINISHED.withChannel(channel.key());

        assertThat(List.of("billing", "stack trace", "7 more"))
                .allMatch(text -> find(all.withErrorText(text)).isEmpty());
        assertThat(List.of("up: a.failure", "PAY ‖ refused", "at the bank"))
                .allMatch(text -> find(all.withErrorText(text)).equals(List.of(failed)));
    }

    private static InboxFilter filter(
            ChannelId channel,
            @Nullable String tenant,
            @Nullable String event,
            @Nullable String message,
            @Nullable Duration age,
            @Nullable String text) {
        return new InboxFilter(
                InboxFilter.UNFINISHED.states(),
                channel.key(),
                tenant,
                null,
                event,
                null,
                message,
                age,
                text,
                null,
                false);
    }

    @Test
    default void eachPageContinuesWhereThePreviousOneEnded_inBothDirections() {
        ChannelId channel = fixture().newChannel();
        List<Long> rows = new ArrayList<>();
        for (int i = 0; i < 7; i++) {
            rows.add(stored(channel, "m" + i, i % 2 == 0 ? "STATE_ = 'PARKED'" : "STATE_ = 'WAITING'"));
        }
        InboxFilter filter = InboxFilter.UNFINISHED.withChannel(channel.key());
        assertThat(walk(filter, false)).isEqualTo(rows);
        List<Long> newest = new ArrayList<>(rows);
        Collections.reverse(newest);
        assertThat(walk(filter, true)).isEqualTo(newest);
        assertThatThrownBy(() -> service().find(filter, 0, PubSubInboxService.MAX_PAGE + 1))
                .hasMessage("A page has a limit of 1001, allowed: 1 to 1000");
        assertThatThrownBy(() -> filter.withStates(List.of())).hasMessageContaining("names no state");
    }

    private List<Long> walk(InboxFilter filter, boolean newest) {
        List<Long> walked = new ArrayList<>();
        Long next = newest ? Long.MAX_VALUE : 0;
        while (next != null) {
            InboxPage page =
                    newest ? service().findNewest(filter, next, 3) : service().find(filter, next, 3);
            page.messages().forEach(message -> walked.add(message.id()));
            next = page.next();
        }
        return walked;
    }

    @Test
    default void aMessageIsLoadedWithoutItsBodyUnlessThatIsRequested() {
        ChannelId channel = fixture().newChannel();
        long row = stored(
                channel,
                "m",
                "STATE_ = 'PARKED', REASON_ = 'AMBIGUOUS', FINISHED_BY_ = 'erika', ATTRIBUTES_ = '{\"a\":\"b\"}'");
        InboxMessage message = service().get(row).orElseThrow();
        assertThat(message)
                .extracting(
                        InboxMessage::channel,
                        InboxMessage::messageId,
                        InboxMessage::state,
                        InboxMessage::reason,
                        InboxMessage::finishedBy,
                        m -> m.publishedAt().toInstant())
                .containsExactly(
                        channel, "m", MessageState.PARKED, "AMBIGUOUS", "erika", InboxFixture.NOON.toInstant());
        assertThat(message.seen()).isEqualTo(new InboxMessage.Seen(row, MessageState.PARKED, 0, message.nextAttempt()));
        InboxContent content = service().content(row).orElseThrow();
        assertThat(content.text()).isEqualTo("body of m");
        assertThat(content.attributes()).isEqualTo("{\"a\":\"b\"}");
        assertThat(service().get(-1)).isEmpty();
        assertThat(service().content(-1)).isEmpty();
        assertThat(service().explain(-1)).isEmpty();
    }

    @Test
    default void unfinishedMessagesAreCountedByChannelStateAndReason() {
        ChannelId channel = fixture().newChannel();
        stored(channel, "a", "STATE_ = 'PARKED', REASON_ = 'NO_MATCH'");
        stored(channel, "b", "STATE_ = 'PARKED', REASON_ = 'NO_MATCH'");
        stored(channel, "c", "STATE_ = 'PARKED', REASON_ = null");
        stored(channel, "d", "STATE_ = 'WAITING', REASON_ = 'HELD_BACK'");
        stored(channel, "e", "ATTEMPTS_ = 0");
        stored(channel, "f", "STATE_ = 'DONE', FINISHED_AT_ = CURRENT_TIMESTAMP");
        InboxGroups groups = service().groups();
        assertThat(groups.complete()).isTrue();
        assertThat(groups.groups().stream().filter(group -> group.channel().equals(channel)))
                .extracting(InboxGroups.Group::state, InboxGroups.Group::reason, InboxGroups.Group::messages)
                .containsExactlyInAnyOrder(
                        Tuple.tuple(MessageState.PARKED, "NO_MATCH", 2L),
                        Tuple.tuple(MessageState.PARKED, null, 1L),
                        Tuple.tuple(MessageState.WAITING, "HELD_BACK", 1L),
                        Tuple.tuple(MessageState.OPEN, null, 1L));
        assertThat(groups.in(MessageState.PARKED)).isGreaterThanOrEqualTo(3);
        assertThat(groups.groups().get(0).oldest()).isNotNull();
    }

    @Test
    default void countingOrSelectingByFilterGroupsTheUnfinishedMessagesByEventStateAndReason() {
        ChannelId channel = fixture().newChannel();
        String old = "STATE_ = 'PARKED', REASON_ = 'NO_MATCH', RECEIVED_AT_ = timestamp '2020-01-01 00:00:00'";
        long first = stored(channel, "a", old);
        long second = stored(channel, "b", old);
        long waiting = stored(channel, "c", "STATE_ = 'WAITING', EVENT_KEY_ = null");
        stored(channel, "d", "STATE_ = 'DONE', FINISHED_AT_ = CURRENT_TIMESTAMP");
        InboxFilter all = InboxFilter.UNFINISHED.withChannel(channel.key()).withStates(List.of(MessageState.values()));
        List<InboxCount> counts = List.of(
                new InboxCount("e", MessageState.PARKED, "NO_MATCH", 2L),
                new InboxCount(null, MessageState.WAITING, null, 1L));
        assertThat(service().count(all)).isEqualTo(counts);
        List<Long> ids = List.of(waiting, second, first);
        List<String> versions = ids.stream()
                .map(id -> service().get(id).orElseThrow().version())
                .toList();
        assertThat(service().select(all, true)).isEqualTo(new InboxSelection(ids, versions, counts, true, null));
        assertThat(service().selectWithCopies(all, 0, Long.MAX_VALUE).versions())
                .isEqualTo(Lists.reverse(versions));
        InboxFilter aged = filter(channel, "", "e", null, Duration.ofDays(1), null);
        assertThat(service().count(aged)).containsExactly(counts.get(0));
        assertThat(service().select(aged, false).ids()).containsExactly(first, second);
    }

    @Test
    default void aBulkDiscardSkipsSelectedMessagesOutsideTheFilter_andIsAuditedAsOneOperation() {
        ChannelId channel = fixture().newChannel();
        List<Long> rows = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            rows.add(stored(
                    channel, "m" + i, "STATE_ = 'PARKED', REASON_ = '" + (i == 2 ? "AMBIGUOUS" : "NO_MATCH") + "'"));
        }
        InboxFilter filter = InboxFilter.PARKED.withChannel(channel.key()).withReason(Reason.NO_MATCH);
        InboxBulk first = service().discardSelected(filter, rows.subList(2, 5), null, "erika", "stale");
        assertThat(first.done()).isEqualTo(2);
        assertThat(first.examples()).containsExactly(new RepairResult.NotAsSeen(rows.get(2), MessageState.PARKED));
        service().discard(service().get(rows.get(2)).orElseThrow().seen(), "kermit", "in between");
        assertThatThrownBy(() -> service().discardSelected(filter, rows, first.operation(), "kermit", "stale"))
                .hasMessageContaining("no bulk operation with this action, actor and reason");
        service().discardSelected(filter, rows.subList(0, 2), first.operation(), "erika", "stale");
        assertThat(find(filter)).containsExactly(rows.get(5));

        assertThat(service().auditOperations(Long.MAX_VALUE, 2))
                .extracting(operation -> operation.first().why(), AuditOperation::entries, AuditOperation::channels)
                .containsExactly(
                        Tuple.tuple("in between", 1L, List.of(channel.key())),
                        Tuple.tuple("stale", 4L, List.of(channel.key())));
        assertThat(service().auditOf(first.operation(), Long.MAX_VALUE, 10))
                .extracting(AuditEntry::row)
                .containsExactly(rows.get(0), rows.get(1), rows.get(3), rows.get(4));
    }

    @Test
    default void theMessagesOfTheLastDayAreCountedByHourAndState() {
        ChannelId channel = fixture().newChannel();
        stored(channel, "a", "STATE_ = 'PARKED', RECEIVED_AT_ = timestamp '2020-01-01 00:00:00'");
        stored(channel, "b", "STATE_ = 'DISCARDED', FINISHED_AT_ = CURRENT_TIMESTAMP");
        List<InboxGroups.Hour> day = service().lastDay();
        assertThat(day)
                .allSatisfy(hour -> assertThat(hour.begin())
                        .isEqualTo(hour.begin().truncatedTo(ChronoUnit.HOURS))
                        .isAfter(OffsetDateTime.now(ZoneOffset.UTC).minusHours(26)))
                .anySatisfy(hour -> {
                    assertThat(hour.state()).isEqualTo(MessageState.DISCARDED);
                    assertThat(hour.messages()).isPositive();
                });
    }
}
