package io.github.flowablepubsub.instances;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import org.junit.jupiter.api.Test;

class RootCauseTest {

    private static RootCause of(Throwable failure) {
        return RootCause.parse(Throwables.getStackTraceAsString(failure));
    }

    @Test
    void theInnermostMessageCounts_andNeitherASuppressedExceptionNorALineOfAMessage() {
        Exception root = new IllegalArgumentException("No card\nCaused by: DE893704: quoted");
        root.addSuppressed(new IllegalStateException("closing", new ArithmeticException("suppressed")));

        assertThat(of(new RuntimeException("Wrapper", root)))
                .isEqualTo(new RootCause("java.lang.IllegalArgumentException", "No card\nCaused by: DE893704: quoted"));
    }

    @Test
    void aCauseWithoutAMessageKeepsThatOfItsWrapper() {
        assertThat(of(new RuntimeException("Wrapper", new ArithmeticException())))
                .isEqualTo(new RootCause("java.lang.ArithmeticException", "Wrapper"));
        assertThat(of(new ArithmeticException())).isEqualTo(new RootCause("java.lang.ArithmeticException", null));
    }
}
