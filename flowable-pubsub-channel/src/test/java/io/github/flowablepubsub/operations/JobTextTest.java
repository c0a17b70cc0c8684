package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import java.time.OffsetDateTime;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JobTextTest {

    private static final OffsetDateTime NOON = OffsetDateTime.parse("2026-06-01T12:00:00Z");

    private static final String QUOTING =
            "java.lang.IllegalStateException, caused by a.b.ParseException at activity x" + Reason.MESSAGES + "secret";

    private static JobText text(
            @Nullable String reason,
            @Nullable String error,
            @Nullable String payload,
            byte @Nullable [] bytes,
            boolean showPayload) {
        return ofMessage("m1", "A-1", reason, error, new InboxContent(payload, bytes, "{}"), showPayload);
    }

    private static JobText ofMessage(
            String messageId,
            @Nullable String key,
            @Nullable String reason,
            @Nullable String error,
            InboxContent content,
            boolean showPayload) {
        InboxMessage message = new InboxMessage(
                4711L,
                "c",
                "",
                "t",
                messageId,
                "e",
                key,
                "A-1",
                null,
                MessageState.PARKED,
                reason,
                3,
                2,
                NOON,
                NOON,
                null,
                null,
                NOON,
                null,
                null,
                null,
                null,
                error,
                false,
                null,
                NOON);
        return new JobText(message, content, false, showPayload, "https://a/console");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyTheReportShowsTheFrames_toEveryReader(boolean showPayload) {
        String frame = "at com.shop." + "billing.".repeat(12) + "Billing.book(Billing.java:42)";
        String error = new ErrorText("a.Failure", "secret", "\n\t" + frame, 0).stored();

        JobText text = text("PROCESS_FAILED", error, "{}", null, showPayload);

        assertThat(text.record()).contains("\n    " + frame + "\n");
        assertThat(text.record().contains("secret")).isEqualTo(showPayload);
        assertThat(text.message()).contains("a.Failure").doesNotContain("Billing");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theReportHasTheAttributesOnlyWithShowPayload(boolean showPayload) {
        InboxContent content = new InboxContent("{}", null, "{\"iban\": \"DE89\"}");

        String report =
                ofMessage("m1", "A-1", "NO_MATCH", "x", content, showPayload).record();

        assertThat(report.contains("DE89")).isEqualTo(showPayload);
        assertThat(report.contains("see ATTRIBUTES_ of row 4711")).isEqualTo(!showPayload);
    }

    @Test
    void theReportOfAFailedLookupAdvisesFixingTheLookup() {
        String error = "Given up: The look-up ${orders} failed: " + QUOTING;

        assertThat(text("PROCESS_FAILED", error, "{}", null, false).record())
                .contains("Fix the look-up")
                .doesNotContain("Fix the process");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"|c", "orderId=4711,request=2|4711,2", "NDcxMQ==|NDcxMQ==", "a,b=c|a,b=c"})
    void aDeadLetterJobsExceptionMessageStartsWithTheCorrelationValuesOrElseTheChannel(
            @Nullable String key, String shown) {
        assertThat(ofMessage("m1", key, "NO_MATCH", "x", new InboxContent("x", null, "{}"), false)
                        .message())
                .isEqualTo(shown + " NO_MATCH: x");
    }

    @Test
    void aDeadLetterJobsExceptionMessageShowsTheParkingReasonAfterTheCorrelationKey() {
        assertThat(text("AMBIGUOUS", "two\n tokens", null, null, false).message())
                .isEqualTo("A-1 AMBIGUOUS: two tokens");
        assertThat(text(null, null, null, null, false).message()).isEqualTo("A-1 PARKED: no error is known");
    }

    @Test
    void aDeadLetterJobsDetailsShowTheMessagesIdsReasonAttemptsTenantAndBody() {
        assertThat(text("PROCESS_FAILED", "x", "{\"a\": 1}", null, true).record())
                .contains("4711", "c", "m1", "A-1", "PROCESS_FAILED", "2026-06-01T12:00Z", "{\"a\": 1}")
                .containsPattern("Attempts +3")
                .containsPattern("Redeliveries +2")
                .containsPattern("Tenant +t\n")
                .doesNotContain("Ordering key");
    }

    @Test
    void aDeadLetterJobsDetailsGiveRepairAdviceWrappedIntoShortLines() {
        String two =
                "2 tokens of one instance: process instance " + "1".repeat(36) + " activity wait execution a since t"
                        + "; process instance " + "1".repeat(36) + " activity wait execution b since t";
        assertThat(text("AMBIGUOUS", two, "{}", null, true).record().lines())
                .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(102))
                .anyMatch(line -> line.startsWith("  process instance") && line.endsWith("execution b since t"))
                .anyMatch(line -> line.contains("if they are surplus"))
                .anyMatch(line -> line.contains("move this job"))
                .anyMatch(line -> line.endsWith("https://a/console?at=/4711"));
        assertThat(Arrays.stream(Reason.values()).map(Reason::name).map(Reason::advice))
                .doesNotContainNull();
        assertThat(Reason.advice("by hand")).contains("by hand");
        assertThat(Reason.advice(null)).isNotBlank();
    }

    @Test
    void theDeadLetterJobQuotesNoPayloadIfPayloadsAreConfiguredAsHidden() {
        JobText hidden = text("PROCESS_FAILED", QUOTING, "secret", null, false);
        assertThat(hidden.message() + hidden.record())
                .doesNotContain("secret")
                .contains("java.lang.IllegalStateException, caused by a.b.ParseException", "LAST_ERROR_ of row 4711");
        JobText shown = text("PROCESS_FAILED", QUOTING, "secret", null, true);
        assertThat(shown.message()).contains(QUOTING.replace(Reason.MESSAGES, ": "));
        assertThat(text("NO_MATCH", "no subscription", null, null, false).record())
                .contains("no subscription");
    }

    @Test
    void aDeadLetterJobsDetailsTruncateALargeBodyAndShowOnlyTheSizeOfABinaryBody() {
        assertThat(text("NO_MATCH", "x", "y".repeat(JobText.MAX_BODY + 1), null, true)
                        .record())
                .hasSizeLessThan(JobText.MAX_BODY + 2000)
                .contains("cut after 100000 of 100001 characters");
        assertThat(text("NO_MATCH", "x", null, new byte[7], true).record()).contains("7 bytes that are not text");
    }

    @Test
    void lineBreaksAndEmojisFromAMessageAreReplacedInTheTextOfItsDeadLetterJob() {
        JobText forged = ofMessage(
                "m\n  Reason           DONE", "A-1", "🚀", "a\n\nPayload\nb", new InboxContent("x", null, "{}"), true);
        assertThat(forged.record().lines())
                .doesNotContain("  Reason           DONE")
                .containsOnlyOnce("Payload");
        assertThat(forged.message()).isEqualTo("A-1 \uFFFD: a Payload b");
    }
}
