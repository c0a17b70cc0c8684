package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.delivery.correlation.LostRaceException;
import io.github.flowablepubsub.inbox.FailureKind;
import java.sql.SQLException;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.common.engine.api.FlowableObjectNotFoundException;
import org.junit.jupiter.api.Test;

class CompositeFailureClassifierTest {

    private final Exception process = new IllegalStateException("of the process");
    private final Exception deadlock = new FlowableException("x", new SQLException("deadlock", "40P01"));

    private final CompositeFailureClassifier standard = new CompositeFailureClassifier(FailureClassifier.standard());

    @Test
    void theBuiltInRulesApplyIfTheApplicationsClassifierReturnsNull() {
        CompositeFailureClassifier without = new CompositeFailureClassifier(failure -> null);
        assertThat(without.kind(process)).isEqualTo(FailureKind.PROCESS);
        assertThat(without.kind(deadlock)).isEqualTo(FailureKind.RACE);
        assertThat(standard.kind(new SQLException("gone", "08006"))).isEqualTo(FailureKind.INFRASTRUCTURE);
    }

    @Test
    void theAppsClassifierOverridesTheBuiltInRules() {
        CompositeFailureClassifier own = new CompositeFailureClassifier(failure -> FailureKind.INFRASTRUCTURE);
        assertThat(own.kind(process)).isEqualTo(FailureKind.INFRASTRUCTURE);
        assertThat(own.isWorthAnotherTry(deadlock, true)).isFalse();
    }

    @Test
    void theBuiltInRulesApplyIfTheAppsClassifierThrows() {
        CompositeFailureClassifier broken = new CompositeFailureClassifier(failure -> {
            throw new StackOverflowError();
        });
        assertThat(broken.kind(deadlock)).isEqualTo(FailureKind.RACE);
    }

    /** An app's classifier can't override the meaning of the plugin's own exceptions. */
    @Test
    void theAppCannotReclassifyThePluginsOwnExceptions() {
        CompositeFailureClassifier own = new CompositeFailureClassifier(failure -> FailureKind.PROCESS);
        assertThat(own.kind(new LostRaceException("gone"))).isEqualTo(FailureKind.RACE);
        assertThat(own.isWorthAnotherTry(new LostRaceException("gone"), true)).isTrue();
        assertThat(own.isWorthAnotherTry(new FlowableObjectNotFoundException("gone"), true))
                .isTrue();
        assertThat(own.isWorthAnotherTry(process, true)).isFalse();
        assertThat(standard.isWorthAnotherTry(deadlock, true)).isTrue();
    }

    @Test
    void aUniqueConstraintViolationIsRetriedAsALostRaceOnlyIfItComesFromThePluginsOwnSql() {
        Exception duplicate = new SQLException("duplicate", "23505");

        assertThat(standard.isWorthAnotherTry(duplicate, false)).isTrue();
        assertThat(standard.isWorthAnotherTry(duplicate, true)).isFalse();
    }

    @Test
    void aPermanentFailureIsNotRetried() {
        CompositeFailureClassifier own = new CompositeFailureClassifier(failure -> FailureKind.PERMANENT);

        assertThat(own.isWorthAnotherTry(new FlowableObjectNotFoundException("no such customer"), true))
                .isFalse();
    }
}
