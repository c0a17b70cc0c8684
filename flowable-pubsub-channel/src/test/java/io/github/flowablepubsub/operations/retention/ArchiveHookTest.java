package io.github.flowablepubsub.operations.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Ticker;
import com.shop.Billing;
import io.github.flowablepubsub.inbox.ArchiveHook;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.FinishedMessage;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.store.InboxFixture;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("extended")
class ArchiveHookTest {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final Map<TestDatabase, InboxFixture> fixtures = new HashMap<>();

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger calls = new AtomicInteger();
    private Predicate<String> failsFor = id -> false;
    private InboxFixture fixture;
    private ChannelId channel;

    @AfterAll
    static void stop() {
        fixtures.values().forEach(InboxFixture::close);
    }

    @ParameterizedTest
    @EnumSource(names = {"H2", "POSTGRES", "MARIADB"})
    void aMessageWhoseArchivingFailsKeepsItsBodyUntilARetryArchivesItOnce(TestDatabase kind) {
        finished(kind, 3);
        Retention retention = retention(this::archive);
        failsFor = "m1"::equals;
        try (LogLines log = new LogLines()) {
            retention.step(channel, Duration.ZERO, HOUR);
            assertThat(log.all())
                    .anyMatch(line -> line.startsWith("WARN Can't archive row"))
                    .noneMatch(line -> line.contains("body of"));
        }
        assertThat(archived()).containsExactly("body of m0", "body of m2");

        failsFor = id -> false;
        retention.step(channel, Duration.ZERO, Duration.ZERO);
        assertThat(left()).as("during its backoff").containsExactly("body of m1");

        advance(Duration.ofMinutes(1));
        retention.step(channel, Duration.ZERO, Duration.ZERO);
        assertThat(archived()).containsExactly("body of m0", "body of m1", "body of m2");
        assertThat(left()).isEmpty();
    }

    @Test
    void theWarningNamesTheHooksLine() {
        finished(TestDatabase.H2, 1);
        Retention retention = retention((messages, connection) -> Billing.book(Object.class));
        try (LogLines log = new LogLines()) {
            retention.step(channel, Duration.ZERO, HOUR);

            assertThat(String.join("\n", log.all()))
                    .containsPattern(Billing.FRAME)
                    .doesNotContain(Billing.SECRET);
        }
    }

    @Test
    void manyFailuresSuspendArchivingForAWhile_butALaterMessageIsStillArchived() {
        finished(TestDatabase.H2, 26);
        Retention retention = retention(this::archive);
        failsFor = id -> !id.equals("m25");

        retention.step(channel, Duration.ZERO, HOUR);
        assertThat(calls.getAndSet(0)).isLessThan(26);
        retention.step(channel, Duration.ZERO, HOUR);
        assertThat(calls).hasValue(0);

        for (int round = 0; round < 2; round++) {
            advance(HOUR);
            retention.step(channel, Duration.ZERO, HOUR);
        }
        assertThat(archived()).containsExactly("body of m25");
    }

    @Test
    void aMessageWhoseArchivingTimesOutDoesNotPreventTheArchivingOfOtherMessages() {
        finished(TestDatabase.H2, 3);
        Retention retention = retention((messages, connection) -> {
            if (messages.stream().anyMatch(one -> one.message().messageId().equals("m1"))) {
                throw new SQLException("statement timeout", "57014");
            }
            archive(messages, connection);
        });

        retention.step(channel, Duration.ZERO, HOUR);

        assertThat(archived()).containsExactly("body of m0", "body of m2");
    }

    @Test
    void anUnavailableArchiveIsRetriedWithBackoffOfUpToAnHour() {
        finished(TestDatabase.H2, 4);
        List<Long> minutes = new ArrayList<>();
        Retention retention = retention((messages, connection) -> {
            minutes.add(TimeUnit.NANOSECONDS.toMinutes(nanos.get()));
            throw new SQLTransientConnectionException("refused", "08001");
        });

        for (int minute = 0; minute < 200; minute++) {
            retention.step(channel, Duration.ZERO, Duration.ZERO);
            advance(Duration.ofMinutes(1));
        }

        assertThat(minutes).containsExactly(0L, 1L, 3L, 7L, 15L, 31L, 63L, 123L, 183L);
        assertThat(left()).hasSize(4);
    }

    @Test
    void aMessageThatAnotherNodeArchivedMeanwhileIsNotArchivedAgain() {
        finished(TestDatabase.POSTGRES, 2);
        Retention splitting = retention((messages, connection) -> {
            if (messages.size() > 1) {
                throw new IllegalStateException("one at a time");
            }
            fixture.elsewhere(() -> retention(this::archive).step(channel, Duration.ZERO, HOUR))
                    .get();
            archive(messages, connection);
        });

        splitting.step(channel, Duration.ZERO, HOUR);

        assertThat(archived()).containsExactly("body of m0", "body of m1");
    }

    @Test
    void aMessageBodyCannotBeReadAfterTheArchiveHookHasReturned() {
        finished(TestDatabase.H2, 1);
        List<FinishedMessage> kept = new ArrayList<>();

        retention((messages, connection) -> kept.addAll(messages)).step(channel, Duration.ZERO, HOUR);

        assertThatThrownBy(kept.get(0)::body).hasMessageContaining("before the archive hook returns");
    }

    private void archive(List<FinishedMessage> messages, Connection connection) throws SQLException {
        calls.incrementAndGet();
        try (PreparedStatement insert = connection.prepareStatement("insert into ARCHIVED values (?)")) {
            for (FinishedMessage finished : messages) {
                String body = new String(finished.body(), StandardCharsets.UTF_8);
                insert.setString(1, body);
                insert.executeUpdate();
                if (failsFor.test(finished.message().messageId())) {
                    throw new IllegalArgumentException(body);
                }
            }
        }
    }

    private void finished(TestDatabase kind, int messages) {
        fixture = fixtures.computeIfAbsent(kind, InboxFixture::new);
        channel = fixture.newChannel();
        fixture.database.update("drop table if exists ARCHIVED");
        fixture.database.update("create table ARCHIVED (BODY_ varchar(255))");
        for (int i = 0; i < messages; i++) {
            fixture.stored(channel, "m" + i, "key", "event");
        }
        fixture.database.update("update FLW_PUBSUB_INBOX set STATE_ = 'DONE', FINISHED_AT_ = RECEIVED_AT_");
    }

    private Retention retention(ArchiveHook hook) {
        return new Retention(fixture.transactions, List.of(hook), new Ticker() {
            @Override
            public long read() {
                return nanos.get();
            }
        });
    }

    private void advance(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    private List<String> archived() {
        return fixture.database.strings("select BODY_ from ARCHIVED order by 1");
    }

    private List<String> left() {
        return fixture.database.strings(
                "select PAYLOAD_ from FLW_PUBSUB_INBOX where CHANNEL_KEY_ = '" + channel.key() + "'");
    }
}
