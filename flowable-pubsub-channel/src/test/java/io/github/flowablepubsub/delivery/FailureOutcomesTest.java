package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.delivery.DeliveryAttempt.Phase;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.inbox.FailureKind;
import io.github.flowablepubsub.inbox.Reason;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailureOutcomesTest {

    @ParameterizedTest
    @ValueSource(ints = {1200, 1600, 100_000})
    void aLongOuterMessageYieldsToFramesAndRootCause(int length) {
        Throwable failure = new IllegalStateException("x".repeat(length), new IllegalArgumentException("No account"));

        Undelivered outcome = FailureOutcomes.of(failure, FailureKind.PROCESS, Phase.DELIVERING, "bill", null);

        assertThat(outcome.error().stored())
                .contains("(FailureOutcomesTest.java:", "x".repeat(1000))
                .endsWith("; No account")
                .hasSizeLessThan(1900);
    }

    @Test
    void aLookupIsNamedIfItsDatabaseIsUnavailable() {
        Throwable failure = new IllegalStateException(new SQLException("No connection", "08001"));

        Undelivered outcome =
                FailureOutcomes.of(failure, FailureKind.INFRASTRUCTURE, Phase.DELIVERING, null, "${orders}");

        assertThat(outcome.reason()).isEqualTo(Reason.INFRASTRUCTURE_FAILED);
        assertThat(outcome.error().stored()).contains("The look-up ${orders} failed: ");
    }
}
