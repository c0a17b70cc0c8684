package compatibility;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Throwables;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;

/** Runs only when named, on a combination that is not supported. The POM's {@code refusal} is a part of the expected message. */
class RefusalCheck {

    @Test
    void theStartFailsWithTheFix() {
        RuntimeException failure = assertThrows(RuntimeException.class, () -> SpringApplication.run(
                        App.class, "--flowable.pubsub.emulator-host=127.0.0.1:1")
                .close());

        String cause = Throwables.getRootCause(failure).toString();
        assertTrue(cause.contains(System.getProperty("refusal")), cause);
    }
}
