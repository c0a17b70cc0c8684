package io.github.flowablepubsub.operations.instances;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import io.github.flowablepubsub.support.StackFrames;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PrintedTraceTest {
    private static final String STEP = "com.shop.Step";
    private static final String ENGINE = "org.flowable.job.service.impl.cmd.ExecuteJobCmd";

    static Stream<Throwable> failures() {
        Throwable plain =
                at(new IllegalStateException("No card\nCaused by: a.Quote"), "java.util.Objects", STEP, ENGINE);
        Throwable wrapped = at(new RuntimeException(at(new RuntimeException(plain), STEP, ENGINE)), ENGINE);
        wrapped.addSuppressed(at(new Exception(at(new Exception(), "com.shop.Nested")), "com.shop.Closing", ENGINE));
        Throwable joined = at(new CompletionException(at(new Exception(), "io.netty.Channel")), STEP, ENGINE);
        Throwable reactive = at(new Exception(), "reactor.core.Mono");
        reactive.addSuppressed(at(new Exception("checkpoint")));
        reactive.addSuppressed(at(new Exception("blocked"), STEP, ENGINE));
        return Stream.of(plain, wrapped, joined, reactive, new RuntimeException(new Exception("with real frames")));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void aPrintedTraceGivesTheSameFramesAsItsException(Throwable failure) {
        String trace = Throwables.getStackTraceAsString(failure);

        assertThat(select(trace))
                .startsWith("at ")
                .isEqualTo(StackFrames.unindented(StackFrames.of(failure)))
                .isEqualTo(select(trace.replaceAll("\r?\n", "\r\n")));
    }

    @Test
    void aSuppressedExceptionsMessageDoesNotBecomeTheCauseWhoseFramesAreShown() {
        Throwable failure = at(new IllegalStateException(), STEP, ENGINE);
        Throwable quoting = at(new Exception("No card\nCaused by: a.Quote"), "com.shop.Nested");
        failure.addSuppressed(at(new Exception("closing", quoting), "com.shop.Closing"));

        assertThat(select(Throwables.getStackTraceAsString(failure))).startsWith("at " + STEP);
    }

    @Test
    void aFailureOfAnotherThreadReachesTheWaitingCode_althoughBothThreadsEndInTheSameFrame() {
        Throwable root = at(new Exception(), "io.netty.Channel", "java.lang.Thread");
        Throwable joined = at(new CompletionException(root), STEP, ENGINE, "java.lang.Thread");

        assertThat(select(Throwables.getStackTraceAsString(joined))).containsSubsequence("io.netty", STEP);
    }

    @Test
    void theApplicationsWrapperReplacesAMissingTrace() {
        Throwable wrapper = at(new IllegalStateException(at(new Exception())), STEP, ENGINE);

        assertThat(select(Throwables.getStackTraceAsString(wrapper))).contains(STEP);
    }

    @Test
    void anExternalWorkersTextHasNoFrames() {
        assertThat(select("")).isNull();
        assertThat(select("Failed\n\tat noon\n\t... 99999999999 more\n\t... 7 more"))
                .isNull();
    }

    @Test
    void imitatedCausesGiveAShortText() {
        String trace = "a.Outer" + "\n\tat a.B.c(B.java:1)\n\t... 999999 more\nCaused by: a.Inner".repeat(50_000);

        assertThat(String.valueOf(select(trace))).hasSizeLessThanOrEqualTo(StackFrames.MAX_LENGTH);
    }

    private static @Nullable String select(String trace) {
        return new PrintedTrace(trace).selectedFrames();
    }

    private static Throwable at(Throwable failure, String... classes) {
        failure.setStackTrace(Stream.of(classes)
                .map(name -> new StackTraceElement("app", "shop", "1.0", name, "run", "Source.java", 7))
                .toArray(StackTraceElement[]::new));
        return failure;
    }
}
