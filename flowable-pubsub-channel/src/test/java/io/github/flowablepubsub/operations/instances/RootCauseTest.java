package io.github.flowablepubsub.operations.instances;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import org.junit.jupiter.api.Test;

class RootCauseTest {

    private static RootCause parse(String trace) {
        return new PrintedTrace(trace).rootCause();
    }

    private static RootCause of(Throwable failure) {
        return parse(Throwables.getStackTraceAsString(failure));
    }

    @Test
    void theRootCauseIsTheInnermostException_notASuppressedOneOrALineOfAMessage() {
        Exception root = new IllegalArgumentException("No card\nCaused by: DE893704: quoted");
        root.addSuppressed(new IllegalStateException("closing", new ArithmeticException("suppressed")));

        assertThat(of(new RuntimeException("Wrapper", root)))
                .isEqualTo(new RootCause("java.lang.IllegalArgumentException", "No card\nCaused by: DE893704: quoted"));
    }

    @Test
    void theRootCauseIsFoundEvenIfTheStackTraceListsASuppressedExceptionFirst() {
        Exception wrapper = new RuntimeException("Wrapper", new ArithmeticException("Root"));
        wrapper.addSuppressed(new IllegalStateException("closing"));

        assertThat(of(wrapper)).isEqualTo(new RootCause("java.lang.ArithmeticException", "Root"));
    }

    @Test
    void aStackTraceWithWindowsLineEndingsGivesTheSameRootCause() {
        String trace = "a.Wrapper: Outer\n\tat a.B.c(B.java:1)\nCaused by: a.Root: One\n\ttwo\n\t... 1 more\n";

        assertThat(parse(trace.replace("\n", "\r\n")))
                .isEqualTo(parse(trace))
                .isEqualTo(new RootCause("a.Root", "One\n\ttwo"));
    }

    @Test
    void aRootCauseWithoutAMessageIsReportedWithTheWrappingExceptionsMessage() {
        assertThat(of(new RuntimeException("Wrapper", new ArithmeticException())))
                .isEqualTo(new RootCause("java.lang.ArithmeticException", "Wrapper"));
        assertThat(of(new ArithmeticException())).isEqualTo(new RootCause("java.lang.ArithmeticException", null));
    }
}
