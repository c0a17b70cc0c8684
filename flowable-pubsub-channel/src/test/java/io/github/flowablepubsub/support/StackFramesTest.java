package io.github.flowablepubsub.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StackFramesTest {

    private static final List<String> ENGINE = List.of(
            "jdk.internal.reflect.DirectMethodHandleAccessor",
            "org.flowable.engine.impl.delegate.invocation.JavaDelegateInvocation",
            "io.github.flowablepubsub.delivery.DeliveryAttempt",
            "java.lang.Thread");

    @Test
    void theFramesEndWithTheApplicationsCode() {
        Throwable root = thrownAt(List.of("java.util.Objects", "com.shop.Billing", "com.shop.Step"), ENGINE);

        assertThat(StackFrames.of(new IllegalStateException("secret", root)))
                .isEqualTo("\n\tat java.util.Objects.run(Source.java:1)"
                        + "\n\tat com.shop.Billing.run(Source.java:1)"
                        + "\n\tat com.shop.Step.run(Source.java:1)"
                        + "\n\t... 4 more");
    }

    @Test
    void theApplicationIsReachedBelowManyUnknownLibraries() {
        List<String> libraries = IntStream.range(0, 200)
                .mapToObj(i -> "net.vendor" + i / 5 + ".client.internal.Connection")
                .toList();

        assertThat(StackFrames.of(thrownAt(libraries, List.of("com.shop.Billing", "com.shop.Step"), ENGINE)))
                .startsWith("\n\tat net.vendor0.")
                .contains(" more\n\tat com.shop.Billing.run", "com.shop.Step")
                .hasSizeLessThanOrEqualTo(1000);
    }

    @Test
    void theApplicationIsReachedAboveAnUnknownProxy() {
        Throwable failure = thrownAt(
                Collections.nCopies(50, "okhttp3.internal.Call"),
                List.of("com.shop.Billing"),
                Collections.nCopies(50, "io.github.resilience4j.Retry"),
                ENGINE);

        assertThat(StackFrames.of(failure)).contains("com.shop.Billing");
    }

    @Test
    void anActionIsReachedIfFlowableThrows() {
        Throwable failure = thrownAt(
                Collections.nCopies(50, "org.flowable.engine.impl.cmd.TriggerCmd"),
                List.of("org.flowable.examples.Orders"),
                ENGINE);

        assertThat(StackFrames.of(failure)).contains("TriggerCmd", "org.flowable.examples.Orders");
    }

    @Test
    void aFailureOfAnotherThreadReachesTheWaitingCode() {
        Throwable root = thrownAt(Collections.nCopies(50, "io.netty.channel.Channel"));
        Throwable joined = new CompletionException(root);
        joined.setStackTrace(thrownAt(List.of("java.util.concurrent.CompletableFuture", "com.shop.Billing"), ENGINE)
                .getStackTrace());

        assertThat(StackFrames.of(joined)).containsSubsequence("io.netty", "com.shop.Billing");
    }

    @Test
    void aSuppressedExceptionRevealsTheWaitingCode() {
        Throwable root = thrownAt(Collections.nCopies(50, "reactor.core.publisher.Mono"));
        root.addSuppressed(thrownAt(List.of("reactor.core.publisher.Mono", "com.shop.Billing"), ENGINE));

        assertThat(StackFrames.of(root)).contains("com.shop.Billing");
    }

    @Test
    void anExceptionWithoutATraceHasNoFrames() {
        assertThat(StackFrames.of(thrownAt())).isEmpty();
    }

    @Test
    void theEnginesWrapperDoesNotReplaceAMissingTrace() {
        Throwable wrapper = new IllegalStateException(thrownAt());
        wrapper.setStackTrace(thrownAt(ENGINE).getStackTrace());

        assertThat(StackFrames.of(wrapper)).isEmpty();
    }

    @Test
    void theApplicationsWrapperReplacesAMissingTrace() {
        Throwable wrapper = new IllegalStateException(thrownAt());
        wrapper.setStackTrace(thrownAt(List.of("com.shop.Billing"), ENGINE).getStackTrace());

        assertThat(StackFrames.of(wrapper)).contains("com.shop.Billing");
    }

    @Test
    void aMockedExceptionHasNoFrames() {
        Throwable mock = new IllegalStateException() {
            @Override
            public StackTraceElement[] getStackTrace() {
                return null;
            }
        };

        assertThat(StackFrames.of(mock)).isEmpty();
    }

    @Test
    void aFramesNameCannotForgeALine() {
        assertThat(StackFrames.of(thrownAt(List.of("a\nError: b ‖ c"))))
                .isEqualTo("\n\tat a?Error: b | c.run(Source.java:1)");
    }

    @SafeVarargs
    private static Throwable thrownAt(List<String>... classes) {
        Stream.Builder<String> names = Stream.builder();
        for (List<String> part : classes) {
            part.forEach(names);
        }
        Throwable failure = new IllegalArgumentException("secret");
        failure.setStackTrace(names.build()
                .map(name -> new StackTraceElement(name, "run", "Source.java", 1))
                .toArray(StackTraceElement[]::new));
        return failure;
    }
}
