package io.github.flowablepubsub.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Spells the stored phrases out. Writer and reader share them, so a round trip alone would not notice a rewording. */
class FailureTextTest {

    @Test
    void aFailureIsWrittenAndParsedInAFixedFormat() {
        Throwable failure = new IllegalStateException("outer", new SQLException("inner", "23505"));
        String stored =
                "java.lang.IllegalStateException, caused by java.sql.SQLException [23505] at activity pay ‖ outer; inner";

        ErrorText written =
                new ErrorText(FailureText.chain(failure, "pay"), "").withMessages(List.of("outer", "inner"));

        assertThat(written.stored()).isEqualTo(stored);
        assertThat(FailureText.parse(ErrorText.parse("PROCESS_FAILED", stored)))
                .isEqualTo(new FailureText("pay", "java.sql.SQLException", "inner"));
    }

    @Test
    void aFailureWithoutDetailsIsWrittenAndParsedInAFixedFormat() {
        String stored = "The node died ‖ none";

        assertThat(ErrorText.withoutDetails("The node died").stored()).isEqualTo(stored);
        assertThat(ErrorText.parse("IN_WORK", stored)).isEqualTo(new ErrorText("The node died", ""));
    }
}
