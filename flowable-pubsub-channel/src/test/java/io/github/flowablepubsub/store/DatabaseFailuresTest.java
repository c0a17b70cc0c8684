package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.FailureKind;
import io.github.flowablepubsub.support.Causes;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import org.flowable.common.engine.api.FlowableException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatabaseFailuresTest {

    private static Throwable wrapped(SQLException failure) {
        return new FlowableException("x", new RuntimeException(failure));
    }

    /**
     * A missing table counts as a database failure in the plugin's own SQL, which this test covers. In a service task's
     * SQL, a missing table counts as a process failure.
     */
    @ParameterizedTest
    @CsvSource(
            nullValues = "null",
            value = {
                "null, true",
                "'', true",
                "X, true",
                "42, true",
                "42P01, true",
                "42S02, true",
                "HYT00, true",
                "3D000, true",
                "3F000, true",
                "28P01, true",
                "08006, true",
                "40P01, true",
                "22001, false",
                "23505, false",
                "54000, false",
                "XX000, true",
                "0A000, true",
                "HY000, true"
            })
    void databaseFailuresAreDistinguishedFromProcessFailures(String state, boolean away) {
        assertThat(DatabaseFailures.isDatabasesFault(wrapped(new SQLException("x", state))))
                .isEqualTo(away);
    }

    @ParameterizedTest
    @CsvSource({"1366, false", "3819, false", "9001, true"})
    void mySqlsErrorForARejectedValueIsNotADatabaseFailureDespiteItsGenericSqlState(int code, boolean databasesFault) {
        assertThat(DatabaseFailures.isDatabasesFault(wrapped(new SQLException("x", "HY000", code))))
                .isEqualTo(databasesFault);
    }

    @Test
    void anExceptionWithoutAnSqlCauseIsClassifiedAsAProcessFailure() {
        assertThat(DatabaseFailures.isDatabasesFault(new IllegalStateException()))
                .isFalse();
        assertThat(DatabaseFailures.isDuplicateKey(new IllegalStateException())).isFalse();
        assertThat(DatabaseFailures.kind(new IllegalStateException())).isEqualTo(FailureKind.PROCESS);
    }

    @Test
    void aConnectionThatThePoolHasClosedIsBroken_butKeepsItsKind_andSuggestsNoPacketLimit() {
        SQLException closed = new SQLException("Connection is closed");
        Throwable declaredTransient = new SQLRecoverableException("x", closed);

        assertThat(DatabaseFailures.breaksConnection(wrapped(closed))).isTrue();
        assertThat(DatabaseFailures.kind(wrapped(closed))).isEqualTo(FailureKind.PROCESS);
        assertThat(DatabaseFailures.kind(declaredTransient)).isEqualTo(FailureKind.INFRASTRUCTURE);
        assertThat(DatabaseAdvice.of(closed).orElseThrow()).doesNotContain("max_allowed_packet");
        assertThat(DatabaseFailures.breaksConnection(new IllegalStateException("Connection is closed")))
                .isFalse();
        assertThat(DatabaseFailures.breaksConnection(new SQLException("x"))).isFalse();
    }

    @Test
    void onlyAViolatedUniqueKeyIsADuplicateKey() {
        assertThat(DatabaseFailures.isDuplicateKey(wrapped(new SQLException("x", "23505"))))
                .isTrue();
        assertThat(DatabaseFailures.isDuplicateKey(wrapped(new SQLException("x", "23000", 1062))))
                .isTrue();
        assertThat(DatabaseFailures.isDuplicateKey(wrapped(new SQLException("a foreign key", "23000", 1452))))
                .isFalse();
        assertThat(DatabaseFailures.isDuplicateKey(wrapped(new SQLException("x", "23502"))))
                .isFalse();
        assertThat(DatabaseFailures.isDuplicateKey(wrapped(new SQLException("x"))))
                .isFalse();
    }

    @Test
    void sqlStatesDistinguishRacesOutagesAndProcessFailures() {
        assertThat(DatabaseFailures.kind(wrapped(new SQLException("x", "40P01"))))
                .isNotEqualTo(FailureKind.PROCESS);
        assertThat(DatabaseFailures.kind(wrapped(new SQLException("x", "08006"))))
                .isNotEqualTo(FailureKind.PROCESS);
        assertThat(DatabaseFailures.kind(wrapped(new SQLException("x", "22001"))))
                .isEqualTo(FailureKind.PROCESS);
        assertThat(DatabaseFailures.kind(wrapped(new SQLException("x", "40P01"))))
                .isEqualTo(FailureKind.RACE);
        assertThat(DatabaseFailures.kind(wrapped(new SQLException("x", "08006"))))
                .isNotEqualTo(FailureKind.RACE);
    }

    /**
     * The summary leaves out text that may quote the message body: all lines after the first, and the whole text of an
     * error about a rejected value.
     */
    @Test
    void theSummaryIsTheRootCausesFirstLine_unlessThatMayQuoteTheBody() {
        assertThat(DatabaseFailures.summary(wrapped(new SQLException("first\nsecond", "08006"))))
                .isEqualTo("SQLException [08006]: first");
        assertThat(DatabaseFailures.summary(wrapped(new SQLException("too long: '4711'", "22001"))))
                .isEqualTo("SQLException [22001]");
        assertThat(DatabaseFailures.summary(new IllegalStateException("4711"))).isEqualTo("IllegalStateException");
        assertThat(DatabaseFailures.summary(new SQLException("l".repeat(1000), "08006")))
                .hasSizeLessThan(350);
    }

    @Test
    void classifyingAFailureInspectsAtMostAHundredCauses() {
        Exception outermost = new SQLException("at the end", "08006");
        for (int links = 1; links < 100; links++) {
            outermost = new RuntimeException(outermost);
        }
        assertThat(Causes.chain(outermost)).hasSize(100);
        assertThat(DatabaseFailures.kind(outermost)).isNotEqualTo(FailureKind.PROCESS);
        assertThat(Causes.chain(new RuntimeException(outermost))).hasSize(100);
        assertThat(DatabaseFailures.kind(new RuntimeException(outermost))).isEqualTo(FailureKind.PROCESS);
    }
}
