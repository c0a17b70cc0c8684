package io.github.flowablepubsub.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ErrorTextTest {

    @Test
    void theNoteOfAnEarlierBuildIsParsed() {
        String stored = "Note: One item was read ‖ ";

        assertThat(ErrorText.parse(null, stored).note()).isEqualTo("One item was read");
    }

    @Test
    void framesAreWrittenAndParsedInAFixedFormat() {
        ErrorText error =
                new ErrorText("a.Failure at activity pay", "secret", "\n\tat a.B.c(B.java:1)\n\t... 7 more", 0);
        String stored = "Stack trace:\n\tat a.B.c(B.java:1)\n\t... 7 more\nError: a.Failure at activity pay ‖ secret";

        assertThat(error.stored()).isEqualTo(stored);
        assertThat(ErrorText.parse("PROCESS_FAILED", stored)).isEqualTo(error);
    }

    @ParameterizedTest
    @CsvSource({"PROCESS_FAILED, secret. Messages of the exceptions: more", "FILTERED, ''", ", secret"})
    void theAsciiSeparatorSplitsAnErrorAtTheSamePlace(@Nullable String reason, String details) {
        ErrorText error = new ErrorText("a.Failure", details, "\n\tat a.B.c(B.java:1)", 0);

        String stored = ErrorText.withAsciiSeparator(error.stored());

        assertThat(stored).contains("Error: a.Failure. Messages of the exceptions: ");
        assertThat(ErrorText.parse(reason, stored)).isEqualTo(error);
    }

    @Test
    void theReasonDecidesWhetherTheStoredFormHasASeparator() {
        assertThat(ErrorText.of("Two ‖ receivers").stored(Reason.AMBIGUOUS)).isEqualTo("Two ‖ receivers");
        assertThat(ErrorText.of("No ‖ key").stored(Reason.UNREADABLE)).isEqualTo("No || key ‖ ");
        assertThat(ErrorText.withoutDetails("No key").stored(Reason.UNREADABLE)).isEqualTo("No key ‖ none");
        assertThat(ErrorText.ofDetails("Duplicate of message 1").stored(null)).isEqualTo("Duplicate of message 1");
    }

    @ParameterizedTest
    @EnumSource(Reason.class)
    void detailsStayHiddenUnderEveryReason(Reason reason) {
        for (String summary : List.of("", "a.Failure")) {
            for (String details : List.of("secret", "secret ‖ b", "secret. Messages of the exceptions: b")) {
                String stored = new ErrorText(summary, details).stored(reason);

                assertThat(ErrorText.parse(reason.name(), stored).summary()).isEqualTo(summary);
            }
        }
    }

    @Test
    void thePlaceholderForDetailsIsNotShown() {
        ErrorText error = ErrorText.withoutDetails("No key");

        assertThat(error.whole()).isEqualTo("No key");
        assertThat(error.reported(7)).isEqualTo("No key");
        assertThat(error.withDetails("secret").reported(7))
                .isEqualTo("No key. The rest may quote the message: see LAST_ERROR_ of row 7");
    }

    @Test
    void framesAreNeverTakenFromTheDetails() {
        String stored = "a.Failure ‖ Stack trace:\n\tat secret\nError: b";

        assertThat(ErrorText.parse("PROCESS_FAILED", stored).frames()).isEmpty();
        assertThat(ErrorText.withoutFrames("PROCESS_FAILED", stored)).isEqualTo(stored);
    }

    @ParameterizedTest
    @CsvSource({"100, 0", "100, 1200", "1500, 0", "1840, 0"})
    void framesLeaveRoomForTheSummaryAndLongDetails(int summary, int details) {
        ErrorText plain = new ErrorText("s".repeat(summary), "d".repeat(details));

        String stored = plain.withFramesOf(new IllegalStateException()).stored();

        assertThat(stored).hasSizeLessThan(1900).endsWith(plain.stored());
        assertThat(stored.length() - plain.stored().length()).isLessThanOrEqualTo(1000);
    }
}
