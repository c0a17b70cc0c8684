package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.InboxTable;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every column returns exactly what was written, to the byte and to the microsecond. */
interface ColumnContract {

    InboxFixture fixture();

    /**
     * Returns times that are easily misread when the database session uses Newfoundland's time zone and the JVM uses
     * New Zealand's: hours that daylight saving repeats or skips, and extreme fractions of a second.
     */
    static List<OffsetDateTime> trickyTimes() {
        return Stream.of(
                        "1970-01-01T00:00:01Z",
                        "2026-03-08T02:30:00.000001Z",
                        "2026-03-08T06:00:00Z",
                        "2026-04-04T13:30:00.999999Z",
                        "2026-04-04T14:30:00.999998Z",
                        "2026-09-26T14:30:00.1Z",
                        "2026-09-27T02:30:00.1Z",
                        "2026-11-01T01:40:00.123456Z",
                        "2026-11-01T04:10:00.123457Z",
                        "2026-11-01T05:10:00.123456Z",
                        "2038-01-19T03:14:05.999999Z")
                .map(OffsetDateTime::parse)
                .toList();
    }

    /** A message body to store, with a name that says what is unusual about the body. */
    // An array component is safe here, because these records are never compared.
    @SuppressWarnings("ArrayRecordComponent")
    record Body(String name, byte[] bytes) {
        @Override
        public String toString() {
            return name;
        }
    }

    static List<Body> bodies() {
        byte[] random = new byte[10_000_000];
        new Random(1).nextBytes(random);
        return List.of(
                text("empty", ""),
                text("blanks", "  \t\r\n "),
                text("emoji", "😀👩‍👩‍👧 \uD83C\uDFF4\uDB40\uDC67 \uDBFF\uDFFF"),
                text("quotes and backslashes", "\\ \\\\ \\n \\0 \\u0000 ' '' \" ` % _ ; -- /* ? :x #{x} ${prefix} \\'"),
                text("NUL", "a\0b"),
                text("byte order mark and not-a-character", "\uFEFF\uFFFF\uFFFE\u2028"),
                text("combining", "e\u0301 \u00E9 \u1E9E ß ı İ"),
                new Body("lone surrogate", new byte[] {(byte) 0xED, (byte) 0xA0, (byte) 0x80}),
                new Body("all bytes", allBytes()),
                text("10 MB of two-byte characters", "ü".repeat(5_000_000)),
                // JDBC drivers escape quotes and backslashes, which doubles this body's size. A larger body would
                // exceed MariaDB's default packet limit; see HarmfulMessageTest.
                text("8 MB of quotes and backslashes", "'\\".repeat(4_000_000)),
                new Body("10 MB of anything", random));
    }

    private static byte[] allBytes() {
        byte[] bytes = new byte[256];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) i;
        }
        return bytes;
    }

    private static Body text(String name, String text) {
        return new Body(name, text.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @MethodSource("io.github.flowablepubsub.store.ColumnContract#bodies")
    default void aBodyIsReadBackByteForByte(Body body) {
        ChannelId channel = fixture().newChannel();
        fixture()
                .store(
                        channel,
                        List.of(InboxFixture.message(channel, "1", "key", "event", InboxFixture.NOON, body.bytes())));
        assertThat(fixture().call(fixture().head(channel, "key")::incoming).body())
                .isEqualTo(body.bytes());
    }

    @Test
    default void everyColumnOfAMessageIsReadBackUnchanged() {
        String any = "Grüße '😀' \"\\\" %_ #{x} ${prefix} 漢字";
        ChannelId channel = new ChannelId(any, "tenant " + any);
        Map<String, String> attributes = Map.of("a\0b", any, "empty", "", "lonely\ud800", "\\u0000");
        fixture()
                .store(
                        channel,
                        List.of(new NewMessage(
                                channel,
                                "event's tenant",
                                "id " + any,
                                "event " + any,
                                "correlation " + any,
                                "order " + any,
                                InboxContent.of(any.getBytes(StandardCharsets.UTF_8), attributes),
                                Keys.sha256(any.getBytes(StandardCharsets.UTF_8)),
                                "o".repeat(1024),
                                InboxFixture.NOON,
                                null,
                                null,
                                null)));
        InboxRow row = fixture().head(channel, "order " + any);
        assertThat(row.channelKey()).isEqualTo(channel.key());
        assertThat(row.channelTenantId()).isEqualTo(channel.tenantId());
        assertThat(row.orderKey()).isEqualTo("order " + any);
        assertThat(row.messageId()).isEqualTo("id " + any);
        assertThat(row.eventKey()).isEqualTo("event " + any);
        assertThat(row.correlationKey()).isEqualTo("correlation " + any);
        assertThat(row.content().text()).isEqualTo(any);
        assertThat(row.content().attributeMap()).isEqualTo(attributes);
        assertThat(row.attempts()).isZero();
        assertThat(row.reason()).isNull();
        assertThat(row.expiresAt()).isNull();
        assertThat(row.failedSince()).isNull();
        assertThat(row.isBehindSameEvent() || row.hasSuccessor()).isFalse();
        assertThat(fixture()
                        .database
                        .strings("select TENANT_ID_ from FLW_PUBSUB_INBOX where ORDERING_KEY_ = '" + "o".repeat(1024)
                                + "'"))
                .containsExactly("event's tenant");
    }

    @Test
    default void publishTimesKeepTheirMicrosecondsAndSortOrder() {
        ChannelId channel = fixture().newChannel();
        List<OffsetDateTime> times = new ArrayList<>(trickyTimes());
        Collections.shuffle(times, new Random(1));
        List<NewMessage> messages = new ArrayList<>();
        for (OffsetDateTime time : times) {
            // the same instant in another time zone
            OffsetDateTime written = time.withOffsetSameInstant(ZoneOffset.ofHours(messages.size() % 12));
            messages.add(InboxFixture.message(channel, time.toString(), "key", "event", written));
        }
        fixture().store(channel, messages);
        for (OffsetDateTime expected : trickyTimes()) {
            InboxRow head = fixture().head(channel, "key");
            assertThat(head.messageId()).isEqualTo(expected.toString());
            assertThat(fixture().moment("PUBLISHED_AT_", head.id())).isEqualTo(expected.toInstant());
            finish(head);
        }
    }

    private void finish(InboxRow row) {
        RowChange done = RowChange.done(null);
        assertThat((int) fixture().call(session -> InboxFixture.change(session, row.id(), row.attempts(), done)))
                .isEqualTo(1);
    }

    @Test
    default void updatedTimesKeepTheirMicroseconds() {
        ChannelId channel = fixture().newChannel();
        fixture().store(channel, List.of(InboxFixture.message(channel, "1", "key")));
        List<OffsetDateTime> times = trickyTimes();
        for (int i = 0; i < times.size(); i++) {
            InboxRow row = fixture().head(channel, "key");
            RowChange change = RowChange.open(Reason.NO_MATCH, times.get(i), times.get((i + 1) % times.size()), null)
                    .failingSince(times.get((i + 2) % times.size()));
            assertThat((int) fixture().call(session -> InboxFixture.change(session, row.id(), row.attempts(), change)))
                    .isEqualTo(1);
            InboxRow changed = fixture().head(channel, "key");
            assertThat(Stream.of(changed.nextAttempt(), changed.expiresAt(), changed.failedSince()))
                    .as("with %s", times.get(i))
                    .usingElementComparator(OffsetDateTime.timeLineOrder())
                    .containsExactly(change.nextAttempt(), change.expiresAt(), change.failedSince());
        }
    }

    /**
     * A time to live of a thousand years gives an expiry time beyond the range of some databases' columns. Updating the
     * inbox row must still succeed.
     */
    @Test
    default void aTimeBeyondTheColumnsRangeIsClamped() {
        ChannelId channel = fixture().newChannel();
        fixture().store(channel, List.of(InboxFixture.message(channel, "1", "key")));
        for (String far : List.of("2038-01-19T03:14:08Z", "2300-01-01T00:00:00Z", "9999-01-01T00:00:00Z")) {
            InboxRow row = fixture().head(channel, "key");
            OffsetDateTime time = OffsetDateTime.parse(far);
            OffsetDateTime end = fixture().endOfTime();
            RowChange change = RowChange.open(Reason.NO_MATCH, time, time, null);
            fixture().call(session -> InboxFixture.change(session, row.id(), row.attempts(), change));
            InboxRow changed = fixture().head(channel, "key");
            assertThat(changed.nextAttempt()).isEqualTo(time.isAfter(end) ? end : time);
            assertThat(changed.expiresAt()).isEqualTo(time.isAfter(end) ? end : time);
        }
    }

    @Test
    default void updatingARowsStateKeepsItsErrorAndNextAttemptTimeIfTheUpdateSetsNeither() {
        ChannelId channel = fixture().newChannel();
        fixture().store(channel, List.of(InboxFixture.message(channel, "1", "key")));
        InboxRow row = fixture().head(channel, "key");
        String error = "😀\\'".repeat(500); // the longest error that a change stores
        RowChange failed = RowChange.open(
                        Reason.INFRASTRUCTURE_FAILED, InboxFixture.NOON, null, ErrorText.ofDetails(error))
                .failingSince(InboxFixture.NOON);
        fixture().call(session -> InboxFixture.change(session, row.id(), 0, failed));
        RowChange waiting = RowChange.waiting(Reason.NO_MATCH, null, InboxFixture.NOON, null);
        fixture().call(session -> InboxFixture.change(session, row.id(), 1, waiting));
        InboxTable.Row changed = fixture().row(row.id());
        assertThat(changed.state()).isEqualTo("WAITING");
        assertThat(changed.reason()).isEqualTo("NO_MATCH");
        assertThat(changed.attempts()).isEqualTo(2);
        assertThat(changed.error()).isEqualTo(error);
        assertThat(fixture().moment("NEXT_ATTEMPT_", row.id())).isEqualTo(InboxFixture.NOON.toInstant());
        assertThat(fixture().database.count("FLW_PUBSUB_INBOX", "FAILED_SINCE_ is null and ID_ = " + row.id()))
                .isEqualTo(1);
    }

    /** A lenient collation would treat these keys as equal. */
    @Test
    default void keysThatDifferOnlyInCaseAccentsOrSpacesAreStoredAsDifferentKeys() {
        ChannelId channel = fixture().newChannel();
        List<String> alike = Stream.of(
                        "a", "A", "á", "ä", "a ", " a", "ａ", "a\0", "ss", "ß", "SS", "i", "İ", "ı", "1", "01")
                .map(Keys::column)
                .toList();
        List<NewMessage> messages = alike.stream()
                .map(key -> InboxFixture.message(channel, key, key, key, InboxFixture.NOON))
                .toList();
        assertThat(fixture().store(channel, messages).fresh()).hasSameSizeAs(alike);
        for (String key : alike) {
            InboxRow head = fixture().head(channel, key);
            assertThat(head.messageId()).isEqualTo(key);
            assertThat(head.eventKey()).isEqualTo(key);
            assertThat(head.hasSuccessor())
                    .as("another row in the lane of " + key)
                    .isFalse();
        }
        List<String> walked = new ArrayList<>();
        for (String key = next(channel, ""); key != null; key = next(channel, key)) {
            walked.add(key);
        }
        assertThat(walked).containsExactlyInAnyOrderElementsOf(alike);
    }

    private @Nullable String next(ChannelId channel, String after) {
        return fixture().call(session -> session.inbox().nextOrderKey(channel, after));
    }
}
