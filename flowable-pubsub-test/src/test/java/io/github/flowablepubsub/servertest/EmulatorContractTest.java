package io.github.flowablepubsub.servertest;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.api.gax.rpc.CancelledException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/** Runs the contract tests against Google's Pub/Sub emulator, if the emulator is installed. */
@Tag("extended")
class EmulatorContractTest
        implements DeliveryContract,
                PullContract,
                OrderingContract,
                DeadLetterContract,
                RetryContract,
                ExactlyOnceContract,
                SeekContract,
                LifecycleContract {

    /** The emulator resets a call's stream on rare occasions. That says nothing about the contract. */
    @RegisterExtension
    static final TestExecutionExceptionHandler RUN_AGAIN_AFTER_RESET = (test, failure) -> {
        if (!(failure instanceof CancelledException && failure.toString().contains("RST_STREAM"))) {
            throw failure;
        }
        test.getExecutableInvoker().invoke(test.getRequiredTestMethod(), test.getRequiredTestInstance());
    };

    private static @Nullable Emulator emulator;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        Optional<Path> jar = Emulator.find();
        assumeTrue(
                jar.isPresent(),
                () -> "no Pub/Sub emulator: set " + Emulator.JAR_VARIABLE + " to its jar, looked in "
                        + Emulator.candidates());
        emulator = Emulator.start(jar.get());
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (emulator != null) {
            emulator.close();
        }
    }

    @Override
    public String endpoint() {
        return running().endpoint();
    }

    /**
     * Returns the deviations from Pub/Sub's documented behaviour that were seen in emulator 0.8.20. Since 0.8.32, the
     * emulator answers keep-alive pings.
     */
    @Override
    public Set<Gap> gaps() {
        Set<Gap> gaps = EnumSet.of(
                Gap.SUCCESSORS_NOT_REDELIVERED,
                Gap.NACKED_MESSAGE_NOT_FIRST,
                Gap.FIRST_RETRY_NOT_DELAYED,
                Gap.BACKOFF_COUNTS_TICKS,
                Gap.STREAM_DOES_NOT_CONFIRM,
                Gap.SEEK_DROPS_WHAT_IT_ACKS);
        if (running().isOlderThan(0, 8, 32)) {
            gaps.add(Gap.KEEP_ALIVE_NOT_ANSWERED);
        }
        return gaps;
    }

    private static Emulator running() {
        if (emulator == null) {
            throw new IllegalStateException("emulator was not started");
        }
        return emulator;
    }
}
